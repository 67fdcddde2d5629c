/** Writes `history-tail.jsonl`. A file that is empty tells `--resume` that anything may be missing from the history. */
import { appendFileSync, closeSync, ftruncateSync, openSync } from 'node:fs'
import type { TailStart, UnwrittenWrites } from '../../../history/history-tail.ts'
import { attempt } from '../../../util/attempt.ts'

export class HistoryTailLog {
  #file: number | null
  /** The length of the history, as long as the file lists nothing beyond it. */
  #completeBytes: number | null = null

  constructor(path: string) {
    this.#file = openSync(path, 'a')
    this.restart(0)
  }

  /** The line is not synced, since the kernel keeps it when the process is killed. */
  add(line: UnwrittenWrites | TailStart): void {
    if (this.#file === null) return
    this.#completeBytes = line.kind === 'start' ? line.bytes : null
    try {
      appendFileSync(this.#file, `${JSON.stringify(line)}\n`)
    } catch {
      this.giveUp()
    }
  }

  /** Call this when the history's file has all operations so far. */
  restart(bytes: number): void {
    if (bytes === this.#completeBytes) return
    this.#empty()
    this.add({ kind: 'start', bytes })
  }

  /** Leaves the file empty for good, which is possible on a full disk too. */
  giveUp(): void {
    this.#empty()
    this.close()
  }

  close(): void {
    if (this.#file !== null) closeSync(this.#file)
    this.#file = null
  }

  #empty(): void {
    const file = this.#file
    if (file !== null) attempt(() => ftruncateSync(file, 0))
  }
}
