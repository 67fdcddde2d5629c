/**
 * A MapReduce worker. It runs the tasks that the coordinator assigns, serves its map output to other workers, and fetches the partitions of
 * its reduce tasks. A `TaskExecutor` does the actual work, in memory or over files.
 */
import type { EndpointId } from '../../../../protocol/machine.ts'
import { reached } from '../../../../protocol/situations.ts'
import type { Timers } from '../../../shared/timers.ts'
import {
  type AttemptResult,
  type JobConfig,
  type MessageToCoordinator,
  type MessageToWorker,
  parseWorkerMessage,
  type TaskAssignment,
} from '../messages.ts'
import { situations } from '../situations.ts'

/** In failure timeouts. It is well above one, so that a worker which hears no coordinator still counts as failed. */
const REMINDER_SILENCES = 8

export type TaskOutcome = Pick<AttemptResult, 'output' | 'failure'>

export interface TaskExecutor {
  /** Starts a task and returns a function that cancels it. `done` is called later, unless the task is cancelled. */
  run(terms: JobConfig, order: TaskAssignment, done: (outcome: TaskOutcome) => void): () => void
  /** Reads a chunk of local map output from byte `at`. The bytes are null if this worker does not have it. */
  readChunk(attempt: number, piece: number, at: number, onChunk: (bytes: Uint8Array | null, size: number) => void): void
  /** Stores a fetched chunk for a reduce attempt; chunks arrive in order. `onStored` gets an error message or null. */
  storeChunk(reduce: number, map: number, at: number, bytes: Uint8Array, onStored: (failure: string | null) => void): void
  discardJob(terms: JobConfig): void
}

export interface MapReduceWorkerOptions {
  readonly id: EndpointId
  readonly coordinators: readonly EndpointId[]
  readonly timers: Timers
  readonly silenceUs: () => number
  readonly executorFor: (terms: JobConfig) => TaskExecutor
  send(to: EndpointId, message: MessageToWorker | MessageToCoordinator): void
}

interface RunningAttempt {
  order: TaskAssignment
  callOff: () => void
  /** Number of partitions that a reduce task has fetched completely. */
  fetched: number
  /** Bytes fetched so far of the partition now being fetched, which comes from the map attempt `from`. */
  at: number
  from: number | null
  isTaking: boolean
  /** When this worker first asked for the chunk that it is waiting for. `askedUs` is when it last repeated the request. */
  sinceUs: number
  askedUs: number
}

export interface MapReduceWorkerStatus {
  /** The running tasks, such as `map 3`. */
  readonly doing: readonly string[]
  /** The numbers of the map tasks whose output this worker holds. */
  readonly holds: readonly number[]
  readonly execution: string | null
}

/** Returns which piece of each source's output a task fetches. */
function pieceOf({ partition, number }: TaskAssignment): number {
  return partition ?? number - 1
}

export class MapReduceWorker {
  readonly #options: MapReduceWorkerOptions
  #incarnation = 0
  #jobConfig: JobConfig | null = null
  #executor: TaskExecutor | null = null
  readonly #running = new Map<number, RunningAttempt>()
  /** Results of finished attempts, repeated in every report until the coordinator acknowledges them. */
  readonly #unacknowledged = new Map<number, AttemptResult>()
  readonly #completedMaps = new Map<number, number>()
  readonly #closedAttempts = new Set<number>()
  readonly #missingOutputs = new Set<number>()
  #cancelReminder: () => void = () => undefined

  constructor(options: MapReduceWorkerOptions) {
    this.#options = options
  }

  get status(): MapReduceWorkerStatus {
    const doing = [...this.#running.values()].map(({ order: { kind, number } }) => `${kind} ${number}`)
    return { doing, holds: [...new Set(this.#completedMaps.values())].sort((a, b) => a - b), execution: this.#execution }
  }

  get jobConfig(): JobConfig | null {
    return this.#jobConfig
  }

  get runningTasks(): readonly { readonly order: TaskAssignment; readonly isFetching: boolean }[] {
    return [...this.#running.values()].map(({ order, fetched }) => ({ order, isFetching: fetched < order.sources.length }))
  }

  get incarnation(): number {
    return this.#incarnation
  }

  get #execution(): string | null {
    return this.#jobConfig?.request ?? null
  }

  start(incarnation: number): void {
    this.#incarnation = incarnation
  }

  /** Returns true if the message was a MapReduce message for a worker. */
  receive(from: EndpointId, raw: unknown): boolean {
    const message = parseWorkerMessage(raw)
    if (message?.type === 'orders') {
      this.#onAssignments(message)
      this.#reportAfterSilence()
    } else if (message?.type === 'fetch') this.#onFetch(from, message)
    else if (message?.type === 'piece') this.#onChunk(message)
    return message !== null
  }

  #onAssignments({ terms, tasks, over, retired }: Extract<MessageToWorker, { type: 'orders' }>): void {
    if (retired === this.#execution) this.#switchJob(null)
    if (this.#jobConfig === null) this.#switchJob(terms)
    if (this.#jobConfig === null) return
    if (terms?.request !== this.#execution) {
      // The assignments belong to a different run of a job than this worker's. Send a report, so that the coordinator can tell which side
      // is out of date.
      reached(situations.foreignOrders)
      this.#report()
      return
    }
    for (const attempt of over) {
      this.#unacknowledged.delete(attempt)
      this.#closedAttempts.add(attempt)
      this.#running.get(attempt)?.callOff()
      this.#running.delete(attempt)
    }
    for (const order of tasks) {
      const existing = this.#running.get(order.attempt)
      if (existing !== undefined) {
        existing.order = order
        this.#fetch(existing)
      } else if (!this.#closedAttempts.has(order.attempt) && !this.#unacknowledged.has(order.attempt)) this.#startAttempt(order)
    }
    this.#report()
  }

  /**
   * Reports if the heartbeats stop while a task runs. The coordinator announces the end of a job only once, and a task that waits for a
   * partition would never end if that message were lost.
   */
  #reportAfterSilence(): void {
    this.#cancelReminder()
    if (this.#running.size === 0) return
    this.#cancelReminder = this.#options.timers.after('coordinator-silence', REMINDER_SILENCES * this.#options.silenceUs(), () => {
      if (this.#running.size > 0) this.#report()
      this.#reportAfterSilence()
    })
  }

  #switchJob(terms: JobConfig | null): void {
    for (const { callOff } of this.#running.values()) callOff()
    for (const collection of [this.#running, this.#unacknowledged, this.#completedMaps, this.#closedAttempts, this.#missingOutputs])
      collection.clear()
    if (this.#jobConfig !== null) this.#executor?.discardJob(this.#jobConfig)
    this.#jobConfig = terms
    this.#executor = terms === null ? null : this.#options.executorFor(terms)
  }

  #report(): void {
    const { coordinators, send } = this.#options
    const report: MessageToCoordinator = {
      ...{ type: 'report', life: this.#incarnation, execution: this.#execution },
      ...{ ended: [...this.#unacknowledged.values()], missing: [...this.#missingOutputs] },
    }
    // Send to all coordinators; only the leader acts on the report.
    for (const to of coordinators) send(to, report)
    this.#missingOutputs.clear()
  }

  #startAttempt(order: TaskAssignment): void {
    const running: RunningAttempt = {
      ...{ order, callOff: () => undefined, fetched: 0, at: 0, from: null },
      ...{ isTaking: false, sinceUs: 0, askedUs: 0 },
    }
    this.#running.set(order.attempt, running)
    const hasShuffleInput = order.kind === 'reduce' || order.sources.length > 0
    if (hasShuffleInput) reached(situations.reduceStarted)
    if (hasShuffleInput) this.#fetch(running)
    else this.#execute(running)
  }

  #execute(running: RunningAttempt): void {
    const terms = this.#jobConfig
    const executor = this.#executor
    if (terms === null || executor === null) return
    const { attempt, kind, number } = running.order
    running.callOff = executor.run(terms, running.order, (outcome) => {
      if ((kind === 'map' || kind === 'round') && outcome.failure === null) this.#completedMaps.set(attempt, number)
      this.#finishAttempt(attempt, outcome)
    })
  }

  #finishAttempt(attempt: number, outcome: TaskOutcome): void {
    this.#running.delete(attempt)
    this.#unacknowledged.set(attempt, { attempt, ...outcome })
    this.#report()
  }

  /**
   * Fetches a reduce task's partitions one at a time. The request is retried on each coordinator heartbeat. If the source stays silent, its
   * output is reported as missing, and the coordinator later names a new source.
   */
  #fetch(running: RunningAttempt): void {
    const { order, isTaking } = running
    const source = order.sources[running.fetched] ?? null
    if (isTaking || source === null) return
    const { timers, silenceUs, send, id } = this.#options
    const [attempt, worker] = source
    const { nowUs } = timers
    if (running.from !== attempt) {
      if (running.from !== null) reached(situations.sourceChanged)
      running.from = attempt
      running.at = 0
      this.#resetFetchTimers(running)
    }
    if (nowUs - running.sinceUs >= silenceUs()) {
      this.#missingOutputs.add(attempt)
      running.sinceUs = nowUs
    }
    if (nowUs - running.askedUs < silenceUs() / 8) return
    running.askedUs = nowUs
    const [piece, { at }] = [pieceOf(order), running]
    if (worker === id) this.#executor?.readChunk(attempt, piece, at, (bytes, size) => this.#acceptChunk(running, attempt, at, bytes, size))
    else send(worker, { type: 'fetch', execution: this.#execution ?? '', attempt, piece, at })
  }

  #resetFetchTimers(running: RunningAttempt): void {
    running.sinceUs = this.#options.timers.nowUs
    running.askedUs = Number.NEGATIVE_INFINITY
  }

  #onFetch(to: EndpointId, { execution, attempt, piece, at }: Extract<MessageToWorker, { type: 'fetch' }>): void {
    const { send } = this.#options
    const reply = (bytes: Uint8Array | null, size: number): void =>
      send(to, { type: 'piece', execution, attempt, piece, at, bytes: bytes ?? new Uint8Array(0), size: bytes === null ? null : size })
    if (execution !== this.#execution || !this.#completedMaps.has(attempt)) reply(null, 0)
    else this.#executor?.readChunk(attempt, piece, at, reply)
  }

  #onChunk({ execution, attempt, piece, at, bytes, size }: Extract<MessageToWorker, { type: 'piece' }>): void {
    if (execution !== this.#execution) return
    for (const running of this.#running.values())
      if (pieceOf(running.order) === piece) this.#acceptChunk(running, attempt, at, size === null ? null : bytes, size ?? 0)
  }

  #acceptChunk(running: RunningAttempt, attempt: number, at: number, bytes: Uint8Array | null, size: number): void {
    if (running.isTaking || running.from !== attempt || running.at !== at) return
    if (bytes === null) {
      this.#missingOutputs.add(attempt)
      this.#report()
      return
    }
    const { attempt: id } = running.order
    running.isTaking = true
    this.#executor?.storeChunk(id, running.fetched, at, bytes, (failure) => {
      if (this.#running.get(id) !== running) return
      if (failure !== null) {
        this.#finishAttempt(id, { output: null, failure })
        return
      }
      running.isTaking = false
      running.at = at + bytes.length
      this.#resetFetchTimers(running)
      if (running.at >= size) {
        running.fetched++
        running.from = null
      }
      if (running.fetched < running.order.sources.length) this.#fetch(running)
      else this.#execute(running)
    })
  }
}
