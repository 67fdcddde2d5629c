import type { EndpointId, OperationResult } from '../protocol/machine.ts'
import { EARLIER_RUN_CLIENT, type EarlierWrite } from './earlier-run-writes.ts'
import { EventColumns } from './event-columns.ts'
import type { Fault, FaultEvent, HistoryEvent, OperationRequest } from './event-types.ts'
import type { UnwrittenWrites } from './history-tail.ts'
import { completionEvent, invokeEvent } from './operation-events.ts'
import type { OperationTexts } from './operation-texts.ts'
import { ProcessNumbering } from './process-numbering.ts'
import { type OpenTransaction, TransactionNumbering } from './transaction-numbering.ts'

/** The destination of history lines, which are passed without a newline. */
export interface HistorySink {
  write(line: string): void
}

export interface RecorderOptions {
  /** Returns nanoseconds since the run began. */
  readonly nowNs: () => number
  readonly sink?: HistorySink
  /** Maximum number of events kept for the checkers. Defaults to 2 million. */
  readonly limit?: number | undefined
  /** A failure with one of these codes is marked as `served`, so that the history can be judged without its protocol. */
  readonly answerCodes?: readonly string[] | undefined
  /** Adds the prompt's words to the events of a protocol's own operations. */
  readonly texts?: OperationTexts
  /** Called once when the limit is reached. All later events are dropped, so the history remains a valid prefix. */
  readonly onFull?: (why: string) => void
  /** Called before writes are sent, since the sink gets them only later. */
  readonly onUnwritten?: (writes: UnwrittenWrites) => void
}

/** A stream of events from another thread. Its watermark is the time up to which it has delivered all events. */
export interface RecorderSource {
  /**
   * Adds events, and promises that no more will follow before time `upToNs`. Each client's events must be in order, and none may precede
   * the previous call's `upToNs`.
   */
  push(events: readonly HistoryEvent[], upToNs: number): void
  /** Ends the stream, so that the recorder no longer waits for it before writing other threads' events. */
  close(): void
}

export interface StartedOperation {
  end(result: OperationResult, endNs?: number): void
}

type Entry = HistoryEvent | FaultEvent

/** Completions are reported slightly after they happen, so events are buffered this long before they are written. */
const GRACE_NS = 50_000_000
const DEFAULT_LIMIT = 2_000_000

/**
 * Merges the events of several threads into one history in time order. An event is written once every thread has reported up to its time.
 */
export class HistoryRecorder {
  readonly #options: RecorderOptions
  readonly #limit: number
  readonly #written = new EventColumns()
  readonly #faults: FaultEvent[] = []
  readonly #sources = new Set<{ upToNs: number }>()
  /** Receives the events and faults in time order, as they are written to the history. */
  onWritten: ((entry: HistoryEvent | FaultEvent) => void) | null = null
  readonly #processes = new ProcessNumbering()
  readonly #transactions = new TransactionNumbering()
  readonly #listeners = new Set<(event: HistoryEvent) => void>()
  #buffered: Entry[] = []
  /** All events before this time have been written. */
  #watermarkNs = 0
  #full = false

  constructor(options: RecorderOptions) {
    this.#options = options
    this.#limit = options.limit ?? DEFAULT_LIMIT
  }

  /** Whether the limit on recorded events was reached, so that the history covers only the start of the run. */
  get full(): boolean {
    return this.#full
  }

  /** The time before which all events have been written. */
  get completeUpToNs(): number {
    return this.#watermarkNs
  }

  /** Whether the sink has every event so far, and no other thread can have sent a request. */
  get isWritten(): boolean {
    return !this.#full && this.#buffered.length === 0 && this.#sources.size === 0
  }

  /** The interactive transactions that have begun and not ended, by client. */
  get openTransactions(): ReadonlyMap<EndpointId, OpenTransaction> {
    return this.#transactions.open
  }

  /** Records an invocation on this thread. Call it just before sending the request, and call `end` with the result. */
  begin(client: EndpointId, request: OperationRequest): StartedOperation {
    const invocation = invokeEvent(client, request, this.#options.nowNs())
    const process = this.#processes.begin(client, invocation.time)
    const mark = this.#transactions.invoked(client, request)
    const invoke = { ...invocation, ...mark, process }
    if (request.f !== 'get' && request.about !== 'cluster') this.#options.onUnwritten?.({ kind: 'request', invoke })
    this.#buffer(invoke)
    return {
      end: (result, endNs) => {
        const event = completionEvent(client, request, result, endNs ?? this.#options.nowNs())
        const completion = this.#clampToWatermark({ ...event, ...mark, process })
        this.#transactions.ended(client, request, mark, result)
        this.#processes.end(client, process, completion.type, completion.time)
        this.#buffer(completion)
      },
    }
  }

  /**
   * Records the writes carried over from an earlier run, all with one timestamp so that they are concurrent. Listeners are not notified.
   */
  seedEarlierWrites(writes: readonly EarlierWrite[]): void {
    const time = Math.max(this.#options.nowNs(), this.#watermarkNs)
    if (writes.length > 0) this.#options.onUnwritten?.({ kind: 'anything' })
    for (const { answer, lineage, ...write } of writes) {
      const process = this.#processes.begin(EARLIER_RUN_CLIENT, time)
      const base = { ...write, process, time, client: EARLIER_RUN_CLIENT }
      const withLineage = lineage === undefined ? {} : { lineage }
      const completion: HistoryEvent =
        answer === undefined
          ? { ...base, ...withLineage, type: 'info', error: 'earlier-run' }
          : { ...base, ...withLineage, type: 'ok', value: answer }
      this.#processes.end(EARLIER_RUN_CLIENT, process, completion.type, time)
      this.#buffered.push({ ...base, type: 'invoke' }, completion)
    }
  }

  /**
   * Opens a stream for another thread's events. The recorder assigns new process numbers by client, so one client's operations must not
   * overlap. `writes` says what the thread may write.
   */
  source(name: string, writes: readonly UnwrittenWrites[] = [{ kind: 'anything' }]): RecorderSource {
    for (const one of writes) this.#options.onUnwritten?.(one)
    const watermark = { upToNs: this.#watermarkNs }
    this.#sources.add(watermark)
    return {
      push: (events, upToNs) => {
        for (const reported of events) {
          const event = this.#clampToWatermark(reported)
          this.#buffer({
            ...event,
            process: this.#processes.numberEvent(event.client ?? `${name}/${event.process}`, event.type, event.time),
          })
        }
        watermark.upToNs = Math.max(watermark.upToNs, upToNs)
        this.flush()
      },
      close: () => {
        this.#sources.delete(watermark)
        this.flush()
      },
    }
  }

  /**
   * Subscribes to all events, including those past the recording limit. They arrive in order only within each process. Returns a function
   * that unsubscribes.
   */
  listen(listener: (event: HistoryEvent) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Numbers the processes as a Jepsen test with this many workers does. Call it before the first operation. */
  numberProcessesByWorker(workers: number): void {
    this.#processes.numberByWorker(workers)
  }

  fault({ kind, nodes, sides, text }: Fault, timeNs = this.#options.nowNs()): FaultEvent {
    const fault: FaultEvent = { type: 'fault', time: Math.max(timeNs, this.#watermarkNs), text, kind, nodes }
    this.#faults.push(sides === undefined ? fault : { ...fault, sides })
    this.#buffer(fault)
    return fault
  }

  /** Writes the buffered events up to the time that all threads have reported. Call it a few times per second. */
  flush(): void {
    this.#writeUpTo(this.#options.nowNs() - GRACE_NS)
  }

  /** Writes all buffered events at the end of a run, without waiting for other threads. */
  close(): void {
    this.#sources.clear()
    this.#writeUpTo(Number.POSITIVE_INFINITY)
  }

  /** Flushes and returns the history, which is complete up to the time that the slowest thread has reported. */
  events(untilNs = this.#options.nowNs()): EventColumns {
    this.#writeUpTo(untilNs)
    return this.#written
  }

  /** Returns the events written so far, without flushing. The list is not a copy, so it keeps growing. */
  written(): EventColumns {
    return this.#written
  }

  faults(): readonly FaultEvent[] {
    return this.#faults
  }

  /**
   * If later events were already written, moves a completion's time forward to follow them. That is safe, as it only lengthens the
   * operation. An invocation that arrives so late throws.
   */
  #clampToWatermark(event: HistoryEvent): HistoryEvent {
    if (event.time >= this.#watermarkNs) return event
    if (event.type === 'invoke')
      throw new RangeError(`an invoke at ${event.time} ns arrived, but the history up to ${this.#watermarkNs} ns was already final`)
    return { ...event, time: this.#watermarkNs }
  }

  #buffer(given: Entry): void {
    const isAnswer = given.type === 'fail' && this.#options.answerCodes?.includes(given.error ?? '') === true
    const worded = given.type === 'fault' ? given : (this.#options.texts?.add(given) ?? given)
    const entry = isAnswer ? { ...worded, served: true as const } : worded
    if (entry.type !== 'fault') for (const listener of this.#listeners) listener(entry)
    if (!this.#full) this.#buffered.push(entry)
  }

  #writeUpTo(wantedNs: number): void {
    let upToNs = wantedNs
    for (const { upToNs: reported } of this.#sources) upToNs = Math.min(upToNs, reported)
    if (upToNs <= this.#watermarkNs) return
    const ready = this.#buffered.filter((entry) => entry.time < upToNs).sort(inTimeOrder)
    this.#buffered = this.#buffered.filter((entry) => entry.time >= upToNs)
    this.#watermarkNs = upToNs
    for (const entry of ready) this.#write(entry)
  }

  #write(entry: Entry): void {
    if (this.#full) return
    if (entry.type !== 'fault') {
      if (this.#written.length >= this.#limit) {
        this.#full = true
        this.#buffered = []
        this.#options.onFull?.(`the history is full at ${this.#limit} events: later events are neither recorded nor checked`)
        return
      }
      this.#written.push(entry)
    }
    this.#options.sink?.write(JSON.stringify(entry))
    this.onWritten?.(entry)
  }
}

/** Orders events by time. At equal times invocations come first, so an operation that starts just as another ends is concurrent with it. */
function inTimeOrder(a: Entry, b: Entry): number {
  return a.time - b.time || rank(a) - rank(b)
}

function rank(entry: Entry): number {
  return entry.type === 'invoke' ? 0 : 1
}
