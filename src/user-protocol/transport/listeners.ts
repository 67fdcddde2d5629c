/** The listeners of a connection. Libraries expect either the methods of Node's EventEmitter or those of an EventTarget, so it has both. */

type Listener = CallableFunction | { handleEvent(event: object): void }

interface Entry {
  readonly type: string
  readonly listener: Listener
  readonly isOnce: boolean
  /** Whether it came from `addEventListener`, and so takes an event object. */
  readonly takesEvent: boolean
}

export class Listeners {
  /** Replaced at each change, so a listener may add or remove others while an event is dispatched. */
  #entries: readonly Entry[] = []

  on(type: string, listener: CallableFunction): this {
    return this.#add({ type, listener, isOnce: false, takesEvent: false })
  }

  addListener(type: string, listener: CallableFunction): this {
    return this.on(type, listener)
  }

  once(type: string, listener: CallableFunction): this {
    return this.#add({ type, listener, isOnce: true, takesEvent: false })
  }

  addEventListener(type: string, listener: Listener, options?: { once?: boolean }): void {
    if (this.#find(type, listener) === undefined) this.#add({ type, listener, isOnce: options?.once === true, takesEvent: true })
  }

  off(type: string, listener: Listener): this {
    return this.#remove(this.#find(type, listener))
  }

  removeListener(type: string, listener: Listener): this {
    return this.off(type, listener)
  }

  removeEventListener(type: string, listener: Listener): void {
    this.off(type, listener)
  }

  removeAllListeners(type?: string): this {
    this.#entries = this.#entries.filter((entry) => type !== undefined && entry.type !== type)
    return this
  }

  listenerCount(type: string): number {
    return this.#entries.filter((entry) => entry.type === type).length
  }

  setMaxListeners(): this {
    return this
  }

  /** Calls the listeners of `on` with `args`, and the others with `event`. As in a browser, an error without a listener is not thrown. */
  protected notify(type: string, args: readonly unknown[], event: object): void {
    for (const entry of this.#entries) {
      if (entry.type !== type) continue
      const { listener, isOnce, takesEvent } = entry
      if (isOnce) this.#remove(entry)
      if (typeof listener === 'function') Reflect.apply(listener, this, takesEvent ? [event] : args)
      else listener.handleEvent(event)
    }
  }

  #find(type: string, listener: Listener): Entry | undefined {
    return this.#entries.findLast((entry) => entry.type === type && entry.listener === listener)
  }

  #add(entry: Entry): this {
    this.#entries = [...this.#entries, entry]
    return this
  }

  #remove(removed: Entry | undefined): this {
    this.#entries = this.#entries.filter((entry) => entry !== removed)
    return this
  }
}
