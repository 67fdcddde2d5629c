/** Node's `Timeout` and `Immediate` objects in virtual time. The engine decides when a timer fires. */

import type { PendingTimer } from '../../user-protocol/event-loop-types.ts'
import type { AsyncContext } from './event-loop-async-context.ts'

/** Node replaces a longer delay with 1 ms. */
const MAX_DELAY_MS = 2 ** 31 - 1

/** A node lives until it crashes, so `unref` changes only what `hasRef` returns. */
class Handle {
  #hasRef = true

  ref(): this {
    this.#hasRef = true
    return this
  }

  unref(): this {
    this.#hasRef = false
    return this
  }

  hasRef(): boolean {
    return this.#hasRef
  }
}

export class Immediate extends Handle {
  readonly #queue: Map<Immediate, unknown>

  constructor(queue: Map<Immediate, unknown>) {
    super()
    this.#queue = queue
  }

  [Symbol.dispose](): void {
    this.#queue.delete(this)
  }
}

interface TimerState {
  readonly id: number
  readonly label: string
  readonly ms: number
  readonly repeats: boolean
  readonly callback: () => void
  isCleared: boolean
  name: string | null
}

export class Timeout extends Handle {
  readonly #timers: Timers
  readonly #state: TimerState

  constructor(timers: Timers, state: TimerState) {
    super()
    this.#timers = timers
    this.#state = state
  }

  refresh(): this {
    this.#timers.arm(this.#state)
    return this
  }

  close(): this {
    this.#state.isCleared = true
    this.#timers.disarm(this.#state)
    return this
  }

  [Symbol.dispose](): void {
    this.close()
  }

  [Symbol.toPrimitive](): number {
    return this.#state.id
  }
}

export class Timers {
  readonly #nowMs: () => number
  readonly #asyncContext: AsyncContext
  /** The timers by name, in the order in which they were armed. */
  readonly #armed = new Map<string, { readonly state: TimerState; readonly pending: PendingTimer }>()
  /** For each label, a number below which all names are in use. It keeps setting many timers linear. */
  readonly #searchFrom = new Map<string, number>()
  #sorted: readonly PendingTimer[] | null = null
  #lastId = 0

  constructor(nowMs: () => number, asyncContext: AsyncContext) {
    this.#asyncContext = asyncContext
    this.#nowMs = nowMs
  }

  set(target: CallableFunction, delay: unknown, args: readonly unknown[], repeats: boolean): Timeout {
    const wantedMs = Number(delay)
    const name = /[A-Za-z]\w*$/.exec(target.name)?.[0]
    const state: TimerState = {
      id: ++this.#lastId,
      label: name ?? (repeats ? 'interval' : 'timeout'),
      ms: wantedMs >= 1 && wantedMs <= MAX_DELAY_MS ? Math.trunc(wantedMs) : 1,
      repeats,
      callback: this.#asyncContext.bind(() => Reflect.apply(target, timeout, args)),
      isCleared: false,
      name: null,
    }
    const timeout: Timeout = new Timeout(this, state)
    this.arm(state)
    return timeout
  }

  /** Takes a Timeout or its number. As in Node, any other value is ignored. */
  clear(timer: unknown): void {
    if (timer instanceof Timeout) timer.close()
    if (typeof timer !== 'number' && typeof timer !== 'string') return
    const found = [...this.#armed.values()].find(({ state }) => state.id === Number(timer))
    if (found !== undefined) new Timeout(this, found.state).close()
  }

  arm(state: TimerState): void {
    if (state.isCleared) return
    state.name ??= this.#freeName(state.label)
    const { name, ms, repeats } = state
    this.#armed.delete(name)
    this.#armed.set(name, { state, pending: { name, atMs: this.#nowMs() + ms, ms, repeats } })
    this.#sorted = null
  }

  disarm(state: TimerState): void {
    if (state.name === null) return
    this.#armed.delete(state.name)
    this.#searchFrom.delete(state.label)
    this.#sorted = null
    state.name = null
  }

  pending(): readonly PendingTimer[] {
    this.#sorted ??= [...this.#armed.values()].map(({ pending }) => pending).sort((a, b) => a.atMs - b.atMs)
    return this.#sorted
  }

  fire(name: string): void {
    const state = this.#armed.get(name)?.state
    if (state === undefined) return
    if (!state.repeats) this.disarm(state)
    try {
      state.callback()
    } finally {
      if (state.repeats) this.arm(state)
    }
  }

  #freeName(label: string): string {
    for (let number = this.#searchFrom.get(label) ?? 1; ; number++) {
      const name = number === 1 ? label : `${label}-${number}`
      if (this.#armed.has(name)) continue
      this.#searchFrom.set(label, number + 1)
      return name
    }
  }
}
