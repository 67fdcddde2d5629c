/** Words the totals of a load that has stopped: as the line that labs and scripts compare, and as a table for a person. */
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import { describeLatency } from '../../report/figure-cells.ts'
import type { Latency } from '../../report/figures.ts'
import { plural } from '../../util/plural.ts'
import type { LoadReport } from '../../workload/types.ts'
import { countOf, measureLatency } from '../expect/figures/request-statistics.ts'
import { listRequests } from '../expect/figures/requests.ts'
import type { Run } from '../run/run.ts'

const NO_SUCCESS = 'no request succeeded'
const SHOWN = ['p50', 'p99'] as const

interface LoadFigures {
  /** Empty if the history reached its size limit. */
  readonly latencies: readonly (readonly [name: string, latency: Latency])[]
  readonly unsent: number
}

/** Measures the latest load as the comparison table does. */
export function measureLoad({ history, load: { schedule } }: Pick<Run, 'history' | 'load'>, { upToNs }: LoadReport): LoadFigures {
  const events = history.recorder.events(upToNs)
  const all = listRequests(events, schedule, schedule.loads.at(-1)?.fromNs ?? 0)
  const requests = all.filter(({ at }) => at === undefined || !isUserClient(events.clientAt(at) ?? ''))
  return {
    latencies: history.recorder.full || requests.length === 0 ? [] : SHOWN.map((name) => [name, measureLatency(requests, name)]),
    unsent: countOf(requests.filter(({ state }) => state === 'unsent')),
  }
}

export function loadSummary(totals: LoadReport, figures: LoadFigures): string {
  const parts = [countsOf(totals), latenciesOf(totals, figures), unsentOf(figures)]
  return parts.flatMap((cells) => (cells.length === 0 ? [] : cells.join(', '))).join('; ')
}

export function loadTable(totals: LoadReport, figures: LoadFigures): string[][] {
  const rows = [
    ['requests', ...countsOf(totals)],
    ['latency', ...latenciesOf(totals, figures)],
    ['behind', ...unsentOf(figures)],
  ]
  return rows.filter((row) => row.length > 1)
}

/** Scripts read the first three counts, so the others come last. */
function countsOf({ ok, fail, conflicts, info, retries }: LoadReport): string[] {
  const others = [
    ...(conflicts === 0 ? [] : [plural(conflicts, 'conflict')]),
    ...(retries === 0 ? [] : [plural(retries, 'retry', 'retries')]),
  ]
  return [`${ok} ok`, `${fail - conflicts} fail`, `${info} unknown`, ...others]
}

function latenciesOf({ ok }: LoadReport, { latencies }: LoadFigures): string[] {
  return ok === 0 ? [NO_SUCCESS] : latencies.map(([name, latency]) => `${name} ${describeLatency(latency, (ms) => `${ms.toFixed(1)} ms`)}`)
}

function unsentOf({ unsent }: LoadFigures): string[] {
  return unsent === 0 ? [] : [`${unsent} never sent`]
}
