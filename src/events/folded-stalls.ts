/** Folds the repeated reports of a busy computer, which would otherwise fill every list of events. */
import type { LabEvent } from './event-types.ts'

/** Stalls that took less lab time than this are normal on a busy machine, and explain nothing. */
const MIN_STALL_MS = 1000

export function isSmallStall(event: LabEvent): boolean {
  const { labMs } = event
  return isBusyReport(event) && typeof labMs === 'number' && labMs < MIN_STALL_MS
}

/** A suspension of the lab, and the explanation of an election, have the type `stall` too. */
export function isBusyReport({ type, ms, stopped }: LabEvent): boolean {
  return type === 'stall' && stopped !== true && typeof ms === 'number'
}

/** Returns one event that stands for both, at the time of the later. `earlier` may itself be such an event. */
export function mergeStalls(earlier: LabEvent, later: LabEvent): LabEvent {
  const count = Number(earlier.count ?? 1) + 1
  const sinceNs = Number(earlier.sinceNs ?? earlier.time)
  const ms = Math.max(Number(earlier.ms), Number(later.ms))
  const text = `your computer was busy: ${count} delays of up to ${Math.round(ms)} ms since ${(sinceNs / 1e9).toFixed(1)} s`
  return { time: later.time, type: 'stall', text, count, sinceNs, ms }
}

/** All small stalls become one event, in the place of the latest. A long stall may explain what follows it, so only neighbours are merged. */
export function foldStalls(events: readonly LabEvent[]): readonly LabEvent[] {
  const folded: LabEvent[] = []
  for (const event of events.filter((each) => !isSmallStall(each))) {
    const previous = folded.at(-1)
    if (previous !== undefined && isBusyReport(previous) && isBusyReport(event)) folded[folded.length - 1] = mergeStalls(previous, event)
    else folded.push(event)
  }
  const small = events.filter(isSmallStall)
  if (small.length === 0) return folded
  const merged = small.reduce(mergeStalls)
  return folded.toSpliced(folded.findLastIndex(({ time }) => time <= merged.time) + 1, 0, merged)
}
