/** Renders one dashboard snapshot as plain text, for pipes and screen readers. */
import type { DashboardScene } from '../lab/attach/attach-protocol.ts'
import { formatLatencyMs } from '../tui/draw/number-format.ts'
import type { Area } from '../tui/screen/types.ts'
import { renderRow, type Style, type StyledRow, span } from '../tui/style/styled-text.ts'
import { throughputSeries } from './charts/time-series.ts'
import type { LabTarget } from './connection/lab-discovery.ts'
import { LabWatcher, type WatcherView } from './connection/lab-reconnector.ts'
import { formatRate, LIST_PANES, ruledRows } from './panes/list-panes.ts'
import { nodeTableRows } from './panes/node-table.ts'
import { titleRows } from './panes/title-bar.ts'

export interface TextSnapshotOptions {
  readonly folder: string
  readonly target: LabTarget
  readonly wait: boolean
  readonly style: Style
}

const COLUMNS = 110
const LINES = { messages: 12, faults: 20, log: 20, nodes: 130 } as const
const SECONDS = 10
/** How long to wait for the first snapshot. A lab sends one right after its hello, so a longer silence means that it is paused. */
const SNAPSHOT_TIMEOUT_MS = 5_000

export async function snapshotText({
  folder,
  target,
  wait,
  style,
}: TextSnapshotOptions): Promise<{ readonly text: string } | { readonly missing: string }> {
  let resolveFirst: (view: WatcherView) => void = () => {}
  const first = new Promise<WatcherView>((resolve) => {
    resolveFirst = resolve
  })
  const changed = (view: WatcherView): void => {
    if (view.snapshot !== null || (!wait && view.phase === 'waiting')) resolveFirst(view)
  }
  const watcher = new LabWatcher({ folder, target, now: () => performance.now(), changed })
  const missing = await watcher.connect()
  if (missing !== null && !wait) return { missing }
  if (missing !== null) watcher.pollUntilConnected(missing)
  const timer = wait ? undefined : setTimeout(() => resolveFirst(watcher.view), SNAPSHOT_TIMEOUT_MS)
  const { hello, snapshot, phase } = await first
  clearTimeout(timer)
  watcher.close()
  if (snapshot === null)
    return {
      missing:
        phase === 'waiting' ? 'the lab ended before it sent its state' : 'the lab has not sent its state; its process may be suspended',
    }
  const view = { hello, note: null, silentSeconds: 0, paused: false }
  const scene = snapshot.scene
  const rows = [...titleRows({ ...view, scene }, COLUMNS, style), ...bodyRows(scene, style)]
  return {
    text: rows.map((row) => renderRow(row, style).trimEnd()).join('\n'),
  }
}

function bodyRows(scene: DashboardScene, style: Style): readonly StyledRow[] {
  const area = (rows: number): Area => ({ columns: COLUMNS, rows })
  return [
    throughputRow(scene, style),
    [],
    ...nodeTableRows(scene, area(LINES.nodes), 0, style),
    ...LIST_PANES.flatMap(([name, title, draw]) => ruledRows(title, area(LINES[name] + 1), style, (inside) => draw(scene, inside, style))),
  ]
}

function throughputRow({ throughput, nowNs }: DashboardScene, style: Style): StyledRow {
  const { ok, failed, p50, p99 } = throughputSeries(throughput, nowNs, SECONDS)
  const measured = (series: readonly (number | null)[]): readonly number[] => series.filter((value) => value !== null)
  const rate = (series: readonly (number | null)[]): string => {
    const values = measured(series)
    return formatRate(values.length === 0 ? 0 : values.reduce((sum, value) => sum + value, 0) / values.length)
  }
  const worst = (series: readonly (number | null)[]): string =>
    measured(series).length === 0 ? '-' : formatLatencyMs(Math.max(...measured(series)))
  const dot = style.ascii ? '|' : '·'
  return [span(`last ${SECONDS} s: ${rate(ok)} ok/s, ${rate(failed)} not ok/s ${dot} p50 ${worst(p50)} ms, p99 ${worst(p99)} ms at worst`)]
}
