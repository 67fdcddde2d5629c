/** Translates samples, cluster events and health events into events of the run's stream. */

import type { Cluster } from '../../../cluster/cluster.ts'
import type { ClusterEvent } from '../../../cluster/cluster-types.ts'
import type { HealthEvent, HealthMonitor } from '../../../cluster/health/health-monitor.ts'
import type { Driver } from '../../../drivers/driver.ts'
import type { SampleEvent } from '../../../events/event-types.ts'
import type { InvariantRow } from '../../../protocol/display-types.ts'
import type { DisplayLabels } from '../../../protocol/leader-labels.ts'
import type { EndpointId, MachineEvent } from '../../../protocol/machine.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { labComputer } from '../host/lab-computer.ts'
import type { RunOptions } from '../run-options.ts'
import type { EventStream } from './event-stream.ts'

export function emitSample(events: EventStream, { type, ...fields }: SampleEvent): void {
  events.emit(type, undefined, fields)
}

/** Emits an event for a violated invariant. The event alone does not fail a lab, which runs its own checks and may expect the violation. */
export function emitViolation(events: EventStream, { name, why, details }: InvariantRow): void {
  const { writes, state } = details ?? {}
  events.emit('broken', `BROKEN ${name}: ${why}`, { rule: name, why, ...(writes && { writes }), ...(state && { state }) })
}

export function emitClusterEvent(
  events: EventStream,
  mode: Mode,
  event: Exclude<ClusterEvent, { type: 'stall' }>,
  isStarting = false,
): void {
  switch (event.type) {
    case 'node':
      events.emit('node', mode.display?.describeEvent?.(event.node, event.event) ?? describeRuntimeEvent(event.node, event.event), {
        node: event.node,
        event: event.event,
        // The screen does not listen yet while an application starts.
        ...(isStarting && event.event.type === 'output' && { isAnnouncement: true }),
      })
      return
    case 'exit':
      events.emit('exit', `${event.node} ${event.reason}: ${event.why}`, {
        node: event.node,
        reason: event.reason,
        ...(event.fatal && { fatal: event.fatal }),
      })
      return
    case 'watchdog':
      events.emit('note', event.why)
      return
  }
}

/** Returns the fields of the `started` event, from which the UI's view model is initialized. */
export function startedFields(
  options: RunOptions,
  { cluster, health, driver }: { readonly cluster: Cluster; readonly health: HealthMonitor; readonly driver: Driver },
  maskedSettings: readonly string[],
) {
  const { mode, nodes, seed, settings, bug, bugNodes, sync } = options
  const { boundMs, readyMs } = cluster.start
  const { serverVersion, hosts } = driver
  const { display: { banner } = {}, topology: { leaderLabels } = {} } = mode
  const tolerates = mode.health.faultTolerance?.(nodes) ?? null
  const simulation = labComputer().simulation()
  const fields = {
    nodes,
    ...(mode.topology?.nodeIds && { ids: mode.topology?.nodeIds(nodes, settings) }),
    seed,
    settings,
    bug,
    bugNodes,
    sync,
    boundMs,
    readyMs,
    tolerates,
    observed: health.observed,
    operations: mode.operations,
    ...(mode.display?.messageLabels && { messageLabels: [...mode.display.messageLabels] }),
    ...(mode.display?.probeMessages && { probeMessages: mode.display.probeMessages }),
    ...(mode.faults?.refused && { refusedFaults: Object.keys(mode.faults?.refused) }),
    ...(mode.driver !== undefined && { driver: mode.driver, maskedSettings }),
    ...(serverVersion !== undefined && { serverVersion }),
    ...(hosts !== undefined && { hosts }),
    ...(hosts !== undefined && { folder: options.labDir ?? process.cwd() }),
    ...(simulation !== null && { timing: simulation.timing }),
    ...(mode.source && { source: mode.source.path }),
  }
  return {
    mode: mode.name,
    ...fields,
    ...(banner === undefined ? {} : { banner }),
    ...(leaderLabels === undefined ? {} : { led: roleLabels(leaderLabels) }),
  }
}

function roleLabels({ lead, term }: DisplayLabels): DisplayLabels {
  return { lead, term }
}

function describeRuntimeEvent(node: EndpointId, event: MachineEvent): string | undefined {
  if (event.type !== 'torn-tail') return undefined
  return `${node} removed an incomplete write of ${event.bytes} bytes from its ${event.stream}, because it was never synced`
}

export function emitHealthEvent(events: EventStream, event: Exclude<HealthEvent, { type: 'probe-failed' }>): void {
  switch (event.type) {
    case 'health':
      events.emit(
        'health',
        `${event.which === 'predicted' ? 'the lab predicts that the cluster will be ' : ''}${event.state}: ${event.why}`,
        { ...event },
      )
      return
    case 'finding':
      events.emit('finding', `FINDING ${event.text}`)
      return
  }
}
