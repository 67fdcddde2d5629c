/** Orders the events of an imported history by their timestamps. */
import { BadHistory } from '../../bad-history-error.ts'
import type { HistoryEvent } from '../../event-types.ts'
import { mayStartInTie, orderTies } from './equal-times.ts'

/** An event that is still being imported. `value` and `was` (the value a failed cas found) may still hold EDN types (`Literal`). */
export type DraftEvent = { -readonly [Field in keyof HistoryEvent]: Field extends 'was' ? unknown : HistoryEvent[Field] }

export interface DraftHistory {
  readonly events: DraftEvent[]
  readonly lines: number[]
}

/**
 * Sorts the events by time if the timestamps contradict the line order, as in concatenated client logs. Every entry then needs a time,
 * ascending within each process. `orderTies` orders the events with equal times, and may need process numbers from `firstFreeProcess` up.
 */
export function orderByTime(
  draft: DraftHistory & { readonly timeless: readonly number[] },
  firstFreeProcess: number,
  file: string,
): DraftHistory & { readonly moved: boolean } {
  const { events, lines, timeless } = draft
  if (timeless.length === events.length) return { events, lines, moved: false }
  const missing = new Set(timeless)
  let sorted = true
  let latest = Number.NEGATIVE_INFINITY
  for (const [at, event] of events.entries()) {
    if (missing.has(at)) {
      // An event without a timestamp takes that of the previous event, so that the verdict has a time to show.
      event.time = Math.max(latest, 0)
      continue
    }
    if (event.time < latest) sorted = false
    latest = event.time
  }
  const [first] = timeless
  if (!sorted && first !== undefined) {
    const why =
      'has no time, and the other lines are not in time order: give each line a time, or put them in order and leave out the times'
    throw new BadHistory(lines[first] ?? 0, why, file)
  }
  if (sorted && !events.some((event, at) => mayStartInTie(event, events[at - 1]))) return { events, lines, moved: false }

  const order = Uint32Array.from(events.keys())
  if (!sorted) {
    rejectBackwardTimes(draft, file)
    order.sort((a, b) => (events[a]?.time ?? 0) - (events[b]?.time ?? 0) || a - b)
  }
  orderTies(events, order, missing, sorted ? null : firstFreeProcess)
  return { events: Array.from(order, (at) => events[at] as DraftEvent), lines: Array.from(order, (at) => lines[at] ?? 0), moved: !sorted }
}

function rejectBackwardTimes({ events, lines }: DraftHistory, file: string): void {
  const latest = new Map<number, number>()
  for (const [at, { process, time }] of events.entries()) {
    const before = latest.get(process) ?? at
    if (time < (events[before] as DraftEvent).time) {
      const why =
        `the time of process ${process} is earlier here than on line ${lines[before]}: put its lines in the order in which they happened, ` +
        'or give each client its own process number'
      throw new BadHistory(lines[at] ?? 0, why, file)
    }
    latest.set(process, at)
  }
}

/** Whether the file looks like concatenated client logs: each process's lines are contiguous, and two or more have several operations. */
export function looksConcatenated(events: Iterable<DraftEvent>): boolean {
  const lines = new Map<number, number>()
  let last = -1
  for (const { process } of events) {
    const before = lines.get(process) ?? 0
    if (before > 0 && process !== last) return false
    lines.set(process, before + 1)
    last = process
  }
  return [...lines.values()].filter((count) => count > 2).length > 1
}
