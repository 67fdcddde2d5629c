/** Samples each process's row of the node table: mode-specific columns, state, resource usage, and disk and clock faults. */
import type { Cluster } from '../../../cluster/cluster.ts'
import type { SampledStatusRow, SampleEvent } from '../../../events/event-types.ts'
import type { NodeStatusRow } from '../../../protocol/display-types.ts'
import { helperKindOf } from '../../../protocol/helper-process-kinds.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Mode, NodeView, Settings } from '../../../protocol/mode.ts'
import type { ClockFault, DiskFault } from '../../../runtime/process/ipc-messages.ts'
import { formatShortDecimal } from '../../../util/short-decimal.ts'
import { ResourceUsageTracker } from './resource-usage.ts'

export interface StatusRowSource {
  readonly mode: Pick<Mode, 'display' | 'topology'>
  readonly settings: Settings
  readonly cluster: Pick<Cluster, 'usage' | 'diskOf' | 'clockOf' | 'hostStatus'>
  views(): readonly NodeView[]
  processViews(): readonly NodeView[]
  lostForGood(id: EndpointId): boolean
}

const EMPTY_STATUS_ROW: NodeStatusRow = { role: null, weight: 'none', facts: [], strip: null }

export class StatusRowSampler {
  readonly #resourceUsage = new ResourceUsageTracker()
  readonly #lastJson = new Map<EndpointId, string>()
  #ids = ''
  readonly #started = new Set<EndpointId>()

  sample(run: StatusRowSource, nowMs: number): Extract<SampleEvent, { type: 'faces' }> | null {
    const views = run.processViews()
    const ids = views.map(({ id }) => id)
    this.#forget(ids)
    const { settings } = run
    const nodes = run.views()
    const faces = views.map((view) => this.#statusRow(run, view, nodes, settings, nowMs)).filter((row) => this.#hasChanged(row))
    const listed = ids.join()
    if (faces.length === 0 && listed === this.#ids) return null
    this.#ids = listed
    return { type: 'faces', ids, faces }
  }

  #statusRow(run: StatusRowSource, view: NodeView, nodes: readonly NodeView[], settings: Settings, nowMs: number): SampledStatusRow {
    const { id, state } = view
    if (state !== 'restarting') this.#started.add(id)
    const { cluster, mode } = run
    const row = mode.display?.statusRow?.(view, nodes, settings) ?? EMPTY_STATUS_ROW
    return {
      id,
      state: state === 'restarting' && !this.#started.has(id) ? 'starting' : state,
      ...row,
      ...(state === 'live' && cluster.hostStatus(id)?.progress),
      // Every row gets the column, because the table aligns facts by position.
      ...(nodes.some(({ lie }) => lie !== undefined) && { facts: [{ name: 'lie', value: view.lie ?? '' }, ...row.facts] }),
      // A non-node process, such as a load balancer, has a fixed role, so show the role even while the process is down.
      role: row.role ?? helperKindOf(mode, id)?.name ?? null,
      ...this.#resourceUsage.read(id, state === 'dead' ? null : cluster.usage(id), nowMs),
      disk: run.lostForGood(id) ? 'lost' : diskFaultLabel(cluster.diskOf(id)),
      clock: clockFaultLabel(cluster.clockOf(id)),
    }
  }

  #hasChanged(row: SampledStatusRow): boolean {
    const json = JSON.stringify(row)
    if (this.#lastJson.get(row.id) === json) return false
    this.#lastJson.set(row.id, json)
    return true
  }

  #forget(ids: readonly EndpointId[]): void {
    this.#resourceUsage.retainOnly(ids)
    for (const id of this.#lastJson.keys()) if (!ids.includes(id)) this.#lastJson.delete(id)
    for (const id of this.#started) if (!ids.includes(id)) this.#started.delete(id)
  }
}

export function diskFaultLabel({ slowMs, full, fail }: DiskFault): string | null {
  const labels = [...(fail ? ['fails'] : []), ...(full ? ['full'] : []), ...(slowMs > 0 ? [`slow ${slowMs} ms`] : [])]
  return labels.length === 0 ? null : labels.join(', ')
}

export function clockFaultLabel({ skewMs, drift }: ClockFault): string | null {
  const skew = Math.abs(skewMs) >= 1_000 ? `${formatShortDecimal(skewMs / 1_000)} s` : `${skewMs} ms`
  const labels = [
    ...(skewMs === 0 ? [] : [`${skewMs > 0 ? '+' : ''}${skew}`]),
    ...(drift === 0 ? [] : [`drift ${formatShortDecimal(drift * 100)} %`]),
  ]
  return labels.length === 0 ? null : labels.join(', ')
}
