/** Gives a check that uses durations the unit of a file's times, or asks for it. */
import { BadHistory } from '../../history/bad-history-error.ts'
import type { FieldNeeds } from '../../history/formats/fields/stand-ins.ts'
import type { ImportedHistory } from '../../history/formats/history-builder.ts'
import { isClient } from '../../protocol/endpoint-ids.ts'
import { percentile } from '../../util/percentile.ts'
import type { Verdict } from '../checker.ts'
import { NS_PER_UNIT, type TimeUnit } from './model-options.ts'

/** Hardly any request over a network is answered faster, so a shorter median suggests a coarser unit than nanoseconds. */
const FASTEST_MEDIAN_NS = 50_000

interface TimeReading {
  readonly unit: TimeUnit | undefined
  readonly needs: FieldNeeds
  readonly file: string
}

/** Without a `unit`, the times are nanoseconds. Throws BadHistory if that is in doubt, and another unit gives another verdict. */
export function judgeInTimeUnit(
  history: ImportedHistory,
  { unit, needs, file }: TimeReading,
  check: (history: ImportedHistory) => Verdict,
): Verdict {
  const verdict = check(inUnit(history, unit ?? 'ns'))
  if (unit !== undefined || needs.time === 'order' || !mayHaveCoarserUnit(history)) return verdict
  const other = (['us', 'ms', 's'] as const).find((coarser) => check(inUnit(history, coarser)).verdict !== verdict.verdict)
  if (other === undefined) return verdict
  const why = `the operations are too short for times in nanoseconds, and the verdict depends on the unit. Name it, as in --time-unit ms`
  throw new BadHistory(history.lines[0] ?? 0, why, file)
}

function inUnit(history: ImportedHistory, unit: TimeUnit): ImportedHistory {
  if (unit === 'ns') return history
  // Nanoseconds since 1970 exceed a number's precision.
  const origin = history.events[0]?.time ?? 0
  const scaled = <Entry extends { readonly time: number }>(entry: Entry): Entry => ({
    ...entry,
    time: Math.round((entry.time - origin) * NS_PER_UNIT[unit]),
  })
  return { ...history, events: history.events.map(scaled), faults: history.faults.map(scaled) }
}

function mayHaveCoarserUnit({ events, untimedLine }: ImportedHistory): boolean {
  if (untimedLine !== null || isClient(events[0]?.client ?? '')) return false
  const starts = new Map<number, number>()
  const durations: number[] = []
  for (const { type, process, time } of events) {
    if (type === 'invoke') starts.set(process, time)
    else if (type === 'ok') durations.push(time - (starts.get(process) ?? time))
  }
  const median = percentile(
    durations.sort((a, b) => a - b),
    0.5,
  )
  return (median ?? FASTEST_MEDIAN_NS) < FASTEST_MEDIAN_NS
}
