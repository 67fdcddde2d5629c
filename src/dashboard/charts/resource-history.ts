/** Keeps a per-second history of the nodes' CPU, memory and replication lag, because a lab's snapshots hold only current values. */
import type { DashboardScene } from '../../lab/attach/attach-protocol.ts'
import type { TimeSeries } from './time-series.ts'

/** The names of the node metrics that measure a backlog: log entries to catch up on, or hints to hand off. */
const BACKLOG_FACTS = ['lag', 'hints']
const MAX_SECONDS = 300
const SECOND_NS = 1_000_000_000

interface GaugeReading {
  readonly highest: number
  readonly mean: number
  readonly node: string
}

interface ResourceSample {
  readonly second: number
  readonly cpu: GaugeReading | null
  readonly memory: GaugeReading | null
  readonly behind: GaugeReading | null
}

export type GaugeName = 'cpu' | 'memory' | 'behind'

export interface GaugeCurves {
  readonly highest: TimeSeries
  readonly mean: TimeSeries
  /** The newest reading; null if no node has reported a value. */
  readonly now: GaugeReading | null
}

export class ResourceHistory {
  #samples: readonly ResourceSample[] = []
  #folder = ''
  backlogName = 'lag'

  /** Records a snapshot. `folder` identifies the run, and a new run clears the history. */
  add(folder: string, { nowNs, nodes }: Pick<DashboardScene, 'nowNs' | 'nodes'>): void {
    const second = Math.floor(nowNs / SECOND_NS)
    if (folder !== this.#folder) this.#samples = []
    this.#folder = folder
    const name = BACKLOG_FACTS.find((candidate) => nodes.some(({ facts }) => facts.some((fact) => fact.name === candidate)))
    if (name !== undefined) this.backlogName = name
    const sample: ResourceSample = {
      second,
      cpu: aggregate(nodes, ({ cpuPercent }) => cpuPercent),
      memory: aggregate(nodes, ({ rssMb }) => rssMb),
      behind: aggregate(nodes, ({ facts }) => parseCount(facts.find((fact) => fact.name === name)?.value)),
    }
    this.#samples = [...this.#samples.filter((candidate) => candidate.second < second), sample].slice(-MAX_SECONDS)
  }

  /** Returns a metric's value for each of the `seconds` before `nowNs`. While the display is frozen, `nowNs` is in the past. */
  curves(gauge: GaugeName, nowNs: number, seconds: number): GaugeCurves {
    const last = Math.floor(nowNs / SECOND_NS)
    const first = last - seconds + 1
    const highest = Array.from({ length: seconds }, (): number | null => null)
    const mean = [...highest]
    for (const { second, [gauge]: reading } of this.#samples) {
      if (second < first || second - first >= seconds) continue
      highest[second - first] = reading?.highest ?? null
      mean[second - first] = reading?.mean ?? null
    }
    return { highest, mean, now: this.#samples.findLast(({ second }) => second <= last)?.[gauge] ?? null }
  }
}

type SnapshotNode = DashboardScene['nodes'][number]

function aggregate(nodes: readonly SnapshotNode[], read: (node: SnapshotNode) => number | null): GaugeReading | null {
  const values = nodes.flatMap((node) => {
    const value = node.state === 'live' ? read(node) : null
    return value === null ? [] : [{ node: node.id, value }]
  })
  const first = values[0]
  if (first === undefined) return null
  const top = values.reduce((best, candidate) => (candidate.value > best.value ? candidate : best), first)
  return { highest: top.value, node: top.node, mean: values.reduce((sum, { value }) => sum + value, 0) / values.length }
}

function parseCount(text: string | undefined): number | null {
  return text !== undefined && /^\d+$/.test(text) ? Number(text) : null
}
