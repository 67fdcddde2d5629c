/** Words the totals of a load that has stopped: as the line that labs and scripts compare, and as a table for a person. */
import type { LoadShortfall } from '../../events/load-shortfall-types.ts'
import { describeShortfall } from '../../report/load-shortfall.ts'
import { plural } from '../../util/plural.ts'
import type { LoadReport } from '../../workload/types.ts'

const NO_SUCCESS = 'no request succeeded'

export function loadSummary(totals: LoadReport, shortfall: LoadShortfall | null): string {
  const parts = [countsOf(totals).join(', '), latenciesOf(totals)?.join(', ') ?? NO_SUCCESS]
  return [...parts, ...(shortfall === null ? [] : [describeShortfall(shortfall)])].join('; ')
}

/** The table has at most four rows, which fit below the views on a screen of 80x24. */
export function loadTable(totals: LoadReport, shortfall: LoadShortfall | null): string[][] {
  const rows = [
    ['requests', ...countsOf(totals)],
    ['latency', ...(latenciesOf(totals) ?? [NO_SUCCESS])],
  ]
  if (shortfall === null) return rows
  const { dueP99Ms, isDueP99LowerBound, unsent, reachedRate, wantedRate } = shortfall
  // The empty cell puts the two p99 one above the other.
  if (dueP99Ms !== null) rows.push(['since due', '', `p99 ${isDueP99LowerBound ? '> ' : ''}${formatMs(dueP99Ms)}`])
  rows.push(['rate', `${reachedRate} of ${wantedRate}/s`, ...(unsent === 0 ? [] : [`${unsent} never sent`])])
  return rows
}

/** Scripts read the first three counts, so the conflicts come last. */
function countsOf({ ok, fail, conflicts, info }: LoadReport): string[] {
  return [`${ok} ok`, `${fail - conflicts} fail`, `${info} unknown`, ...(conflicts === 0 ? [] : [plural(conflicts, 'conflict')])]
}

function latenciesOf({ latency }: LoadReport): string[] | null {
  return latency.count === 0 ? null : [`p50 ${formatMs(latency.p50Ms)}`, `p99 ${formatMs(latency.p99Ms)}`]
}

function formatMs(ms: number): string {
  return `${ms.toFixed(1)} ms`
}
