/**
 * A worker does the tasks that the coordinator gives it. What a map task made stays here, in one piece for each reduce task; a reduce task fetches its
 * pieces from the workers that have them. The work itself is done by `Hands`: here in memory, or by the host over files.
 */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import type { Timers } from '../timers.ts'
import { type Ended, type Order, parseForWorker, type Terms, type ToCoordinator, type ToWorker } from './messages.ts'
import { situations } from './situations.ts'

/** How a task ended: what it made, if that is small, or why it cannot be done. */
export type Outcome = Pick<Ended, 'output' | 'failure'>

export interface Hands {
  /** `done` is called later, unless the task was called off by the function returned. */
  run(terms: Terms, order: Order, done: (outcome: Outcome) => void): () => void
  /** A part of what a map task made here; null: it is not here. */
  read(attempt: number, piece: number, at: number, got: (bytes: Uint8Array | null, size: number) => void): void
  /** A part of a piece for this reduce task, in order; `then` when it is kept, or with the reason why it cannot be. */
  take(reduce: number, map: number, at: number, bytes: Uint8Array, then: (failure: string | null) => void): void
  /** The job is over, and nothing of it is needed. */
  forget(terms: Terms): void
}

export interface WorkerOptions {
  readonly id: EndpointId
  readonly coordinators: readonly EndpointId[]
  readonly timers: Timers
  readonly silenceUs: () => number
  /** Who does the work of this job. */
  readonly handsFor: (terms: Terms) => Hands
  send(to: EndpointId, message: ToWorker | ToCoordinator): void
}

interface Running {
  order: Order
  callOff: () => void
  /** Of a reduce task: so many pieces are here, each whole. */
  fetched: number
  /** So many bytes of the next one are here, from this attempt. */
  at: number
  from: number | null
  /** They are on their way from here to where pieces are kept. */
  isTaking: boolean
  /** When it was asked for the next bytes first, and last. */
  sinceUs: number
  askedUs: number
}

export interface WorkerStatus {
  /** `map 3`, and what it waits for. */
  readonly doing: readonly string[]
  /** Map tasks of which it has what they made. */
  readonly holds: readonly number[]
  /** The execution of a job that it takes part in. */
  readonly execution: string | null
}

export class Worker {
  readonly #options: WorkerOptions
  #life = 0
  #terms: Terms | null = null
  #hands: Hands | null = null
  readonly #running = new Map<number, Running>()
  /** Not told yet, or not heard by the coordinator. */
  readonly #ended = new Map<number, Ended>()
  /** Map tasks by attempt. */
  readonly #made = new Map<number, number>()
  readonly #over = new Set<number>()
  readonly #missing = new Set<number>()

  constructor(options: WorkerOptions) {
    this.#options = options
  }

  get status(): WorkerStatus {
    const doing = [...this.#running.values()].map(({ order: { kind, number } }) => `${kind} ${number}`)
    return { doing, holds: [...new Set(this.#made.values())].sort((a, b) => a - b), execution: this.#execution }
  }

  get #execution(): string | null {
    return this.#terms?.request ?? null
  }

  start(life: number): void {
    this.#life = life
  }

  /** True if it was for a worker. */
  receive(from: EndpointId, raw: unknown): boolean {
    const message = parseForWorker(raw)
    if (message?.type === 'orders') this.#obey(message)
    else if (message?.type === 'fetch') this.#give(from, message)
    else if (message?.type === 'piece') this.#got(message)
    return message !== null
  }

  // -- the coordinator

  #obey({ terms, tasks, over, retired }: Extract<ToWorker, { type: 'orders' }>): void {
    if (retired === this.#execution) this.#change(null)
    if (this.#terms === null) this.#change(terms)
    if (this.#terms === null) return
    if (terms?.request !== this.#execution) {
      // Either these orders or this worker is out of date. The coordinator knows which, and answers the report.
      reached(situations.foreignOrders)
      this.#report()
      return
    }
    for (const attempt of over) {
      this.#ended.delete(attempt)
      this.#over.add(attempt)
      this.#running.get(attempt)?.callOff()
      this.#running.delete(attempt)
    }
    for (const order of tasks) {
      const known = this.#running.get(order.attempt)
      if (known !== undefined) {
        known.order = order
        this.#fetch(known)
      } else if (!this.#over.has(order.attempt) && !this.#ended.has(order.attempt)) this.#begin(order)
    }
    this.#report()
  }

  #change(terms: Terms | null): void {
    for (const { callOff } of this.#running.values()) callOff()
    for (const kept of [this.#running, this.#ended, this.#made, this.#over, this.#missing]) kept.clear()
    if (this.#terms !== null) this.#hands?.forget(this.#terms)
    this.#terms = terms
    this.#hands = terms === null ? null : this.#options.handsFor(terms)
  }

  #report(): void {
    const { coordinators, send } = this.#options
    const report: ToCoordinator = {
      ...{ type: 'report', life: this.#life, execution: this.#execution },
      ...{ ended: [...this.#ended.values()], missing: [...this.#missing] },
    }
    // Only one of them decides, and the others do not listen.
    for (const to of coordinators) send(to, report)
    this.#missing.clear()
  }

  #begin(order: Order): void {
    const running: Running = {
      ...{ order, callOff: () => undefined, fetched: 0, at: 0, from: null },
      ...{ isTaking: false, sinceUs: 0, askedUs: 0 },
    }
    this.#running.set(order.attempt, running)
    if (order.kind === 'reduce') reached(situations.reduceStarted)
    if (order.kind === 'reduce') this.#fetch(running)
    else this.#work(running)
  }

  #work(running: Running): void {
    const terms = this.#terms
    const hands = this.#hands
    if (terms === null || hands === null) return
    const { attempt, kind, number } = running.order
    running.callOff = hands.run(terms, running.order, (outcome) => {
      if (kind === 'map' && outcome.failure === null) this.#made.set(attempt, number)
      this.#end(attempt, outcome)
    })
  }

  #end(attempt: number, outcome: Outcome): void {
    this.#running.delete(attempt)
    this.#ended.set(attempt, { attempt, ...outcome })
    this.#report()
  }

  // -- pieces

  /**
   * One piece after the other, each from the worker that made it. It is asked again with each call of the coordinator; and if it stays silent the
   * coordinator hears of it, and says later who has the piece instead.
   */
  #fetch(running: Running): void {
    const { order, isTaking } = running
    const source = order.sources[running.fetched] ?? null
    if (order.kind !== 'reduce' || isTaking || source === null) return
    const { timers, silenceUs, send, id } = this.#options
    const [attempt, worker] = source
    const { nowUs } = timers
    if (running.from !== attempt) {
      if (running.from !== null) reached(situations.sourceChanged)
      running.from = attempt
      running.at = 0
      this.#isNew(running)
    }
    if (nowUs - running.sinceUs >= silenceUs()) {
      this.#missing.add(attempt)
      running.sinceUs = nowUs
    }
    if (nowUs - running.askedUs < silenceUs() / 8) return
    running.askedUs = nowUs
    const [piece, { at }] = [order.number - 1, running]
    if (worker === id) this.#hands?.read(attempt, piece, at, (bytes, size) => this.#keep(running, attempt, at, bytes, size))
    else send(worker, { type: 'fetch', execution: this.#execution ?? '', attempt, piece, at })
  }

  #isNew(running: Running): void {
    running.sinceUs = this.#options.timers.nowUs
    running.askedUs = Number.NEGATIVE_INFINITY
  }

  #give(to: EndpointId, { execution, attempt, piece, at }: Extract<ToWorker, { type: 'fetch' }>): void {
    const { send } = this.#options
    const tell = (bytes: Uint8Array | null, size: number): void =>
      send(to, { type: 'piece', execution, attempt, piece, at, bytes: bytes ?? new Uint8Array(0), size: bytes === null ? null : size })
    if (execution !== this.#execution || !this.#made.has(attempt)) tell(null, 0)
    else this.#hands?.read(attempt, piece, at, tell)
  }

  #got({ execution, attempt, piece, at, bytes, size }: Extract<ToWorker, { type: 'piece' }>): void {
    if (execution !== this.#execution) return
    for (const running of this.#running.values())
      if (running.order.kind === 'reduce' && running.order.number - 1 === piece)
        this.#keep(running, attempt, at, size === null ? null : bytes, size ?? 0)
  }

  #keep(running: Running, attempt: number, at: number, bytes: Uint8Array | null, size: number): void {
    if (running.isTaking || running.from !== attempt || running.at !== at) return
    if (bytes === null) {
      this.#missing.add(attempt)
      this.#report()
      return
    }
    const { attempt: id } = running.order
    running.isTaking = true
    this.#hands?.take(id, running.fetched, at, bytes, (failure) => {
      if (this.#running.get(id) !== running) return
      if (failure !== null) {
        this.#end(id, { output: null, failure })
        return
      }
      running.isTaking = false
      running.at = at + bytes.length
      this.#isNew(running)
      if (running.at >= size) {
        running.fetched++
        running.from = null
      }
      if (running.fetched < running.order.sources.length) this.#fetch(running)
      else this.#work(running)
    })
  }
}
