/** `MessageChannel` and `BroadcastChannel` within one node. Each message arrives in an immediate of the realm. */
import type { RealmParts } from './realm-parts.ts'

type Listener = (event: Event) => void
type Transfer = Iterable<unknown> | { readonly transfer?: Iterable<unknown> }

interface Message {
  readonly data: unknown
  readonly ports: readonly unknown[]
}

export function createMessaging({ global }: RealmParts) {
  const { setImmediate, structuredClone, Event, MessageEvent } = global
  const inboxes = new WeakMap<object, Message[]>()

  class Endpoint extends EventTarget {
    onmessageerror: Listener | null = null
    #onmessage: Listener | null = null
    #hasRef = true

    constructor() {
      super()
      inboxes.set(this, [])
    }

    get onmessage(): Listener | null {
      return this.#onmessage
    }

    set onmessage(listener: Listener | null) {
      if (this.#onmessage !== null) this.removeEventListener('message', this.#callHandler)
      this.#onmessage = listener ?? null
      if (this.#onmessage !== null) this.addEventListener('message', this.#callHandler)
    }

    readonly #callHandler = (event: Event): unknown => this.#onmessage?.call(this, event)

    hasRef(): boolean {
      return this.#hasRef
    }

    ref(): this {
      this.#hasRef = true
      return this
    }

    unref(): this {
      this.#hasRef = false
      return this
    }
  }

  function deliverNext(to: Endpoint): void {
    const message = inboxes.get(to)?.shift()
    if (message === undefined) return
    // Node's MessageEvent accepts only Node's ports, and replaces undefined by null.
    const members = { data: { value: message.data }, ports: { value: message.ports } }
    to.dispatchEvent(Object.defineProperties(new MessageEvent('message'), members))
  }

  let entangle: (first: MessagePort, second: MessagePort) => void

  class MessagePort extends Endpoint {
    #peer: MessagePort | null = null
    #isStarted = false
    /** The listeners of `on` and `once`, which get the data instead of the event. */
    readonly #wrappers: { readonly type: string; readonly listener: CallableFunction; readonly wrapper: Listener }[] = []

    static {
      entangle = (first, second) => {
        first.#peer = second
        second.#peer = first
      }
    }

    get [Symbol.toStringTag](): string {
      return 'MessagePort'
    }

    postMessage(value: unknown, options: Transfer = []): void {
      const transfer = [...(Symbol.iterator in options ? options : (options.transfer ?? []))]
      const data = structuredClone(value, { transfer: transfer as never })
      const peer = this.#peer
      if (peer === null) return
      inboxes.get(peer)?.push({ data, ports: global.Array.from(transfer.filter((one) => one instanceof MessagePort)) })
      if (peer.#isStarted) setImmediate(deliverNext, peer)
    }

    start(): void {
      if (!this.#isStarted) for (const _ of inboxes.get(this) ?? []) setImmediate(deliverNext, this)
      this.#isStarted = true
    }

    close(callback?: CallableFunction): void {
      if (this.#peer === null) return
      if (typeof callback === 'function') this.once('close', callback)
      inboxes.delete(this)
      for (const port of [this, this.#peer]) {
        port.#peer = null
        // The second immediate lets a listener that is added in this turn get the earlier messages first.
        setImmediate(() => setImmediate(() => port.dispatchEvent(new Event('close'))))
      }
    }

    override addEventListener(...args: Parameters<EventTarget['addEventListener']>): void {
      super.addEventListener(...args)
      if (args[0] === 'message') this.start()
    }

    on(type: string, listener: CallableFunction, { once = false } = {}): this {
      const wrapper = (event: Event): unknown => {
        if (once) this.off(type, listener)
        return Reflect.apply(listener, this, [Reflect.get(event, 'data')])
      }
      this.#wrappers.push({ type, listener, wrapper })
      this.addEventListener(type, wrapper)
      return this
    }

    once(type: string, listener: CallableFunction): this {
      return this.on(type, listener, { once: true })
    }

    off(type: string, listener: CallableFunction): this {
      const index = this.#wrappers.findIndex((one) => one.type === type && one.listener === listener)
      if (index >= 0) for (const { wrapper } of this.#wrappers.splice(index, 1)) this.removeEventListener(type, wrapper)
      return this
    }

    removeAllListeners(type?: string): this {
      for (const one of this.#wrappers.filter((one) => (type ?? one.type) === one.type)) this.off(one.type, one.listener)
      return this
    }
  }
  Object.assign(MessagePort.prototype, { addListener: MessagePort.prototype.on, removeListener: MessagePort.prototype.off })

  class MessageChannel {
    readonly port1 = new MessagePort()
    readonly port2 = new MessagePort()

    constructor() {
      entangle(this.port1, this.port2)
    }
  }

  const openChannels = new Set<BroadcastChannel>()

  class BroadcastChannel extends Endpoint {
    readonly name: string

    constructor(name: string) {
      super()
      this.name = String(name)
      openChannels.add(this)
    }

    postMessage(value: unknown): void {
      if (!openChannels.has(this)) throw new DOMException('BroadcastChannel is closed.', 'InvalidStateError')
      for (const channel of openChannels) {
        if (channel === this || channel.name !== this.name) continue
        inboxes.get(channel)?.push({ data: structuredClone(value), ports: [] })
        setImmediate(deliverNext, channel)
      }
    }

    close(): void {
      openChannels.delete(this)
      inboxes.delete(this)
    }
  }

  function receiveMessageOnPort(port: Endpoint): object | undefined {
    const next = inboxes.get(port)?.shift()
    return next && Object.assign(new global.Object(), { message: next.data })
  }

  return { MessageChannel, MessagePort, BroadcastChannel, receiveMessageOnPort }
}
