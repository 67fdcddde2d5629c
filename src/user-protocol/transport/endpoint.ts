/** What calls and connections need of their process: its messages, its event loop and its realm. */
import type { Id, Message } from '../../protocol/public/types.ts'
import type { Step } from '../handler-effects.ts'
import { SEQS_PER_INCARNATION } from '../operations.ts'
import { copyPlain } from '../plain-data.ts'
import { ProtocolMistake } from '../protocol-errors.ts'
import type { Realm } from '../realm.ts'

/** Node would replace a longer delay with 1 ms. */
const MAX_TIMER_MS = 2 ** 31 - 1

export interface Timer {
  close(): void
}

interface TimerFunctions {
  setTimeout(callback: () => void, ms: number): Timer
  setImmediate(callback: () => void): void
}

export class Endpoint {
  readonly realm: Realm
  /** The step that the process is taking. */
  step: Step
  /** The timer functions of the event loop, since the user's code may replace the globals. */
  readonly #timers: TimerFunctions
  readonly #counts = new Map<Id, number>()

  constructor(realm: Realm, step: Step) {
    this.realm = realm
    this.step = step
    this.#timers = realm.loop.globals as unknown as TimerFunctions
  }

  /** Returns an id such as `2.5`: the fifth for this peer in the second incarnation. No id is used twice, so a late message matches nothing. */
  nextId(peer: Id): string {
    const count = (this.#counts.get(peer) ?? 0) + 1
    this.#counts.set(peer, count)
    return `${this.step.environment.incarnation}.${count}`
  }

  /** Sends like `me.send`, also to a role without `receive`. */
  post<M extends Message>(to: Id, message: M): void {
    this.step.post([to], copyPlain(message, 'the message'), true)
  }

  /** Throws unless the process has an object role with this handler. */
  checkHandler(id: Id, handler: string, parameters: string): void {
    const { handlers, holdsObject } = this.step.roleOf(id)
    if (!holdsObject) throw new ProtocolMistake(`${id} has no object role, so it takes no calls or connections. Use me.send`)
    if (Reflect.get(handlers, handler) === undefined)
      throw new ProtocolMistake(`${id} has no handler "${handler}". Add ${handler}(${parameters}) to its role`)
  }

  /** Starts a timer with a name such as `resend_n2`. The name has no id, so it stays the same when the shrinker removes earlier steps. */
  after(purpose: string, peer: Id, ms: number, callback: () => void): Timer | null {
    if (ms > MAX_TIMER_MS) return null
    const named = Object.defineProperty(() => callback(), 'name', { value: `${purpose}_${peer}` })
    return this.#timers.setTimeout(named, ms)
  }

  /** Runs the callback later in this step, after the promise callbacks that are due. */
  soon(callback: () => void): void {
    this.#timers.setImmediate(callback)
  }

  error(message: string, code: string): Error {
    return Object.assign(new this.realm.global.Error(message), { code })
  }
}

export function incarnationOf(id: string): number {
  return Number.parseInt(id, 10)
}

/** Returns a number that grows with each id that a process makes for one peer, also across its restarts. */
export function ordinalOf(id: string): number {
  return (incarnationOf(id) - 1) * SEQS_PER_INCARNATION + Number(id.slice(id.indexOf('.') + 1))
}

/** Returns the options, after checking them against the known names. A name that ends in `Ms` is a duration. */
export function checkOptions<Options extends object>(method: string, options: Options, known: readonly string[]): Options {
  if (typeof options !== 'object' || options === null)
    throw new ProtocolMistake(`the options of ${method} must be an object, such as { timeoutMs: 1000 }`)
  for (const [name, value] of Object.entries(options)) {
    if (!known.includes(name)) throw new ProtocolMistake(`${method} has no option "${name}". Its options are ${known.join(', ')}`)
    if (name.endsWith('Ms') && value !== undefined && !(typeof value === 'number' && value > 0))
      throw new ProtocolMistake(`${name} of ${method} must be a number of milliseconds above 0, not ${String(value)}`)
  }
  return options
}
