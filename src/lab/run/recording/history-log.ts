/** The operation history of a run: kept in memory for `expect`, and written to history.jsonl for checkers and reports. */

import { appendFileSync, closeSync, openSync } from 'node:fs'
import type { EventColumns } from '../../../history/event-columns.ts'
import { HistoryRecorder, type RecorderOptions } from '../../../history/recorder.ts'
import { messageOf } from '../../../util/error-message.ts'
import { EnvironmentFailure } from '../../../util/io/environment-errors.ts'
import type { HistoryTailLog } from './history-tail-log.ts'

const WRITE_EVERY_MS = 200

export interface HistoryLogOptions extends Omit<RecorderOptions, 'sink' | 'onUnwritten'> {
  /** Learns of each write before the history's file does. The log closes it. */
  readonly tail?: HistoryTailLog
  /** Called once, on the first write error. The history file is then incomplete, so later verdicts cannot be trusted. */
  onUnwritable(error: Error): void
}

export class HistoryLog {
  readonly path: string
  readonly recorder: HistoryRecorder
  readonly #timer: NodeJS.Timeout
  readonly #file: number
  readonly #onUnwritable: (error: Error) => void
  readonly #tail: HistoryTailLog | undefined
  #lines = ''
  #bytes = 0
  #bytesUpToNs = 0
  #writeError: Error | null = null

  constructor(path: string, { onUnwritable, tail, ...options }: HistoryLogOptions) {
    this.path = path
    this.#file = openSync(path, 'w')
    this.#onUnwritable = onUnwritable
    this.#tail = tail
    this.recorder = new HistoryRecorder({
      ...options,
      sink: { write: (line) => this.#bufferLine(line) },
      onUnwritten: (writes) => tail?.add(writes),
    })
    this.#timer = setInterval(() => this.#tick(), WRITE_EVERY_MS)
  }

  /** Returns the events in time order, up to the point that the slowest recording thread has reported. */
  events(): EventColumns {
    return this.recorder.events()
  }

  /**
   * Returns the events written so far, as a list that keeps growing. Unlike `events()`, it does not flush, so it may lag but polling it
   * does not affect the history.
   */
  writtenEvents(): EventColumns {
    return this.recorder.written()
  }

  /** Like `events`, but also writes everything to the file. Throws on a write error. */
  settle(): EventColumns {
    const events = this.recorder.events()
    this.#write()
    return events
  }

  /** Number of bytes in the file, counting only complete lines. */
  get bytes(): number {
    return this.#bytes
  }

  /** The time before which all events are among those `bytes`. */
  get bytesUpToNs(): number {
    return this.#bytesUpToNs
  }

  /** Writes the remaining lines and closes the file. Throws on a write error. */
  close(): void {
    clearInterval(this.#timer)
    this.recorder.close()
    try {
      this.#write()
    } finally {
      closeSync(this.#file)
      this.#tail?.close()
    }
  }

  #bufferLine(line: string): void {
    if (this.#writeError !== null) return
    this.#lines += `${line}\n`
  }

  #tick(): void {
    this.recorder.flush()
    if (this.#writeError !== null) return
    try {
      this.#write()
    } catch (error) {
      if (error instanceof Error) this.#onUnwritable(error)
    }
  }

  #write(): void {
    if (this.recorder.full) this.#tail?.giveUp()
    this.#append()
    if (this.recorder.isWritten) this.#tail?.restart(this.#bytes)
  }

  /** Appends the pending lines to the file. After one write error it gives up for good, as the file may end in a partial line. */
  #append(): void {
    if (this.#writeError !== null) throw this.#writeError
    if (this.#lines === '') return
    try {
      appendFileSync(this.#file, this.#lines)
    } catch (error) {
      this.#writeError = new EnvironmentFailure(`${this.path} cannot be written: ${messageOf(error)}`, error)
      throw this.#writeError
    }
    this.#bytes += Buffer.byteLength(this.#lines)
    if (!this.recorder.full) this.#bytesUpToNs = this.recorder.completeUpToNs
    this.#lines = ''
  }
}
