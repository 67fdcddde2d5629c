/** Records a history of operations on one table and runs the `tables` checker on it. */
import { modeStoreChecker } from '../../../../src/checkers/mode-checker-adapter.ts'
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import { completionEvent, invokeEvent } from '../../../../src/history/operation-events.ts'
import { tables } from '../../../../src/models/tables/table-checker.ts'
import type { StatementResult } from '../../../../src/modes/sharded/tables/statements/statement-steps.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }

export class TableHistory {
  readonly #events: HistoryEvent[] = []

  /** Records an invocation and returns a function that records its completion. */
  invoke(f: string, value: string | null): (answer: StatementResult) => void {
    const process = this.#events.length
    const request = { f, key: 'users', value, timeoutMs: 1_000 }
    this.#events.push({ ...invokeEvent('c1', request, process), process })
    return (answer) => {
      this.#events.push({ ...completionEvent('c1', request, { id: process, attempts: 1, ...answer }, this.#events.length), process })
    }
  }

  verdict(): string {
    const { verdict, why } = modeStoreChecker(tables).check(this.#events, LIMITS)
    return verdict === 'valid' ? verdict : `${verdict}: ${why}`
  }
}
