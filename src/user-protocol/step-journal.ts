/**
 * Tells the lab which events of a process a crash can still undo. The simulator forgets the events of a step whose log record is lost
 * before any message has revealed it, and a lab needs these entries to do the same.
 */
import { JOURNAL_EVENT, type Output } from '../protocol/machine.ts'
import type { DurableState } from './durable-state.ts'
import type { Effects } from './process-state.ts'

export type JournalEntry =
  /** The process has recovered a log with this `DurableState.tip`. */
  | { readonly kind: 'recovered'; readonly tip: string }
  /** The events that follow depend on the log up to this position, which is not synced yet. */
  | { readonly kind: 'unsynced'; readonly position: number; readonly tip: string }
  /** No crash can undo the steps up to this position any more. */
  | { readonly kind: 'settled'; readonly position: number }

export class StepJournal {
  readonly #durable: DurableState
  /** The position of the newest `unsynced` entry, or null once it is settled. */
  #newest: number | null = null

  constructor(durable: DurableState) {
    this.#durable = durable
  }

  onRecovered(output: Output): void {
    add(output, { kind: 'recovered', tip: this.#durable.tip })
  }

  /** Call it after a handler's changes are stored, and before its events are added to the output. */
  beforeEvents({ events }: Effects, output: Output): void {
    const position = this.#durable.unsynced
    if (position === null || position === this.#newest) return
    // A record without events is reported too while earlier events are unsettled, since the recovered log may end with it.
    if (events.length === 0 && this.#newest === null) return
    this.#newest = position
    add(output, { kind: 'unsynced', position, tip: this.#durable.tip })
  }

  /** A message that does not wait for the sync reveals all steps so far. */
  afterEvents({ sends }: Effects, output: Output): void {
    if (this.#newest !== null && sends.some(({ waits }) => !waits)) this.settle(this.#newest, output)
  }

  settle(position: number, output: Output): void {
    if (this.#newest === null) return
    if (position >= this.#newest) this.#newest = null
    add(output, { kind: 'settled', position })
  }
}

function add(output: Output, entry: JournalEntry): void {
  output.events.push({ type: JOURNAL_EVENT, ...entry })
}
