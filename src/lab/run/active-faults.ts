/** Describes the active faults, one per line, for `status` and the TUI. */
import type { Cluster } from '../../cluster/cluster.ts'
import type { FaultTimer } from '../../events/fault-timers.ts'
import type { NetworkPlan } from '../../network/fault-plan.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { NodeView } from '../../protocol/mode.ts'
import type { ClockFault, DiskFault } from '../../runtime/process/ipc-messages.ts'
import type { TimedFault } from './undo-stack.ts'

/** Returns one line per active fault. The callback `lost` tells whether a node cannot vote because it lost its disk. */
export function describeActiveFaults(cluster: Cluster, plan: NetworkPlan, lost: (id: EndpointId) => boolean): string[] {
  const views = [...cluster.views(), ...cluster.helperViews()]
  return [...views.flatMap((view) => faultsOf(cluster, view, lost)), ...plan.describe()]
}

/** Returns the timers of the faults that are still in force, the next one first. */
export function activeTimers(timedFaults: Iterable<TimedFault>): FaultTimer[] {
  return [...timedFaults]
    .filter(({ fault }) => fault.isActive())
    .map(({ fault, endNs }) => ({ fault: fault.text, endNs }))
    .sort((a, b) => a.endNs - b.endNs)
}

function faultsOf(cluster: Cluster, { id, state, lie }: NodeView, lost: (id: EndpointId) => boolean): string[] {
  const process = activeLabels(
    [state !== 'live', state],
    [state === 'live' && lost(id), 'lost its disk'],
    [lie !== undefined, `lies: ${lie}`],
  )
  return [...process, ...describeClockFaults(cluster.clockOf(id)), ...describeDiskFaults(cluster.diskOf(id))].map((label) =>
    faultLine(id, label),
  )
}

/** Returns the line that lists a process which is down, whether a fault or its own crash has ended it. */
export function deadProcessLine(id: EndpointId): string {
  return faultLine(id, 'dead' satisfies NodeView['state'])
}

function faultLine(id: EndpointId, label: string): string {
  return `${id} ${label}`
}

export function describeClockFaults({ skewMs, drift }: ClockFault): readonly string[] {
  return activeLabels(
    [skewMs !== 0, `clock ${skewMs > 0 ? '+' : ''}${skewMs} ms`],
    [drift !== 0, `clock drift ${(drift * 100).toFixed(2)} %`],
  )
}

export function describeDiskFaults({ slowMs, full, fail }: DiskFault): readonly string[] {
  return activeLabels([slowMs > 0, `disk slow ${slowMs} ms`], [full, 'disk full'], [fail, 'disk fails'])
}

function activeLabels(...lines: readonly (readonly [boolean, string])[]): readonly string[] {
  return lines.flatMap(([isActive, label]) => (isActive ? [label] : []))
}
