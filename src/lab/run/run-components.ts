/** Opens the components of a run in order: driver, node processes, clients, health monitor and load generator. */

import { Cluster } from '../../cluster/cluster.ts'
import type { ClusterEvent } from '../../cluster/cluster-types.ts'
import type { MonitoredCluster } from '../../cluster/health/fault-view.ts'
import { type HealthEvent, HealthMonitor } from '../../cluster/health/health-monitor.ts'
import type { Driver } from '../../drivers/driver.ts'
import { openDriver } from '../../drivers/registry.ts'
import type { NetworkPlan } from '../../network/fault-plan.ts'
import { PROBE } from '../../protocol/endpoint-ids.ts'
import { helperKindOf } from '../../protocol/helper-process-kinds.ts'
import type { EndpointId, MachineEvent } from '../../protocol/machine.ts'
import type { Mode, NodeView, RunObserver, Settings } from '../../protocol/mode.ts'
import { isReasonEvent } from '../../protocol/recorded-reason.ts'
import type { Credentials } from '../../secrets/credentials.ts'
import type { RunClock } from '../../util/io/run-clock.ts'
import type { ConnectionOptions } from '../../workload/client-connection.ts'
import type { ClientEventListener, LoadGenerator, LoadOptions, LoadPlan } from '../../workload/types.ts'
import { ClientIncarnations } from './clients/client-incarnations.ts'
import { ClientPool } from './clients/client-pool.ts'
import { LoadRunner } from './clients/load-runner.ts'
import { HostMonitor, nodeDrops } from './host/host-monitor.ts'
import type { EventStream } from './recording/event-stream.ts'
import type { HistoryLog } from './recording/history-log.ts'
import type { RunFolder } from './recording/run-folder.ts'
import { FIRST_CLIENT, type RunOptions } from './run-options.ts'
import { reportEveryMs } from './sampling/run-sampler.ts'

export interface RunComponents {
  readonly driver: Driver
  readonly watch: HostMonitor
  readonly cluster: Cluster
  readonly clients: ClientPool
  readonly health: HealthMonitor
  readonly load: LoadRunner
}

export interface RunContext {
  readonly options: RunOptions
  readonly folder: Pick<RunFolder, 'path'>
  readonly clock: RunClock
  readonly credentials: Credentials
  readonly events: EventStream
  readonly history: HistoryLog
  readonly plan: NetworkPlan
  readonly runId: number
  /** The current settings, including changes by `set`. */
  readonly settings: Settings
  readonly observer: RunObserver | undefined
  /** Called before the first process starts. */
  onDriver(driver: Driver): void
  /** Called with the zone of each client that is about to send its first request. */
  placeClients(zones: Readonly<Record<EndpointId, string>>): void
  onKilled(id: EndpointId): void
  onCluster(event: ClusterEvent): void
  onHealth(event: HealthEvent): void
  onFailure(error: Error): void
}

/** The cluster's health is reported as a problem once it has been worse than predicted for this long. A mode may set a longer delay. */
const MIN_FINDING_DELAY_MS = 5_000

/** Registers each component in `closers` as it opens, so that all are closed even if a later one fails. */
export async function openRunComponents(context: RunContext, closers: AsyncDisposableStack, signal?: AbortSignal): Promise<RunComponents> {
  const { options, events, history, plan, clock, folder, runId, credentials } = context
  const { mode, nodes, settings, bug, bugNodes, sync, command, resumeFrom } = options
  const common = { mode, settings, seed: String(options.seed), runDir: folder.path, clock }
  const driver = await openDriver({
    ...common,
    ...{ nodes, bug, sync, runId, credentials, endpoints: [FIRST_CLIENT, PROBE] },
    ...(command !== undefined && { command }),
    ...(bugNodes.length > 0 && { bugNodes }),
  })
  if (driver.secrets !== undefined) events.hide(driver.secrets)
  context.onDriver(driver)
  const { network } = driver
  let open: Cluster | null = null
  const watch = new HostMonitor(
    network,
    events,
    () => (open === null ? [] : nodeDrops(open, history.recorder.faults(), clock.nowNs())),
    reportEveryMs(options.nodes),
  )
  closers.defer(() => driver.close())
  closers.defer(() => watch.close())
  network.onFailure((error) => context.onFailure(error))
  const cluster = await Cluster.open(
    {
      ...common,
      nodes: driver.nodes,
      ...(resumeFrom !== undefined && { before: resumeFrom.members }),
      createLauncher: (launcherContext) => driver.createLauncher(launcherContext),
      onEvent: (event) => context.onCluster(event),
      onKilled: context.onKilled,
    },
    signal,
  )
  open = cluster
  closers.defer(() => cluster.close())
  for (const id of [...cluster.ids, ...cluster.helperIds, ...(mode.topology?.services ?? [])]) plan.addEndpoint(id)
  for (const id of cluster.helperIds) if (helperKindOf(mode, id)?.besideNode === true) plan.placeBeside(id, `n${id.slice(1)}`)
  const current = () => ({ nodes: cluster.ids, settings: context.settings })
  const connect = (connection: ConnectionOptions) => driver.connect(connection)
  const incarnations = new ClientIncarnations(folder.path, options.resumeFrom?.clientLives)
  const onPrint = (node: string, event: MachineEvent): void => void events.emit('node', `${node} ${event.text}`, { node, event })
  const onClientEvent: ClientEventListener = (origin, event) => {
    if (isReasonEvent(event)) events.recordReason(origin.id, event.reason, Math.round(origin.atMs * 1e6))
    else context.observer?.onEvent(origin, event)
  }
  const clientOptions = () => ({ ...current(), clock, connect, recorder: history.recorder, onPrint, onEvent: onClientEvent })
  const clients = new ClientPool(clientOptions, plan, network, () => incarnations.next('clients'), context.placeClients)
  closers.defer(() => clients.close())
  await clients.get(FIRST_CLIENT)
  const onFailure = (error: Error): void => context.onFailure(error)
  const load = new LoadRunner(
    (loadPlan, loadOptions) => startLoad(context, driver, loadPlan, { ...loadOptions, ...current(), onFailure, onEvent: onClientEvent }),
    history.recorder,
    () => incarnations.next('loads'),
    (operation) => health.onOperation(operation),
    mode.load?.nextRequest !== undefined,
  )
  const health: HealthMonitor = await openHealth(context, driver, cluster, () => [...clients.ids, ...load.clientIds])
  closers.defer(() => health.close())
  closers.defer(async () => {
    if (load.running) await load.stop()
  })
  return { driver, watch, cluster, clients, health, load }
}

async function startLoad(context: RunContext, driver: Driver, plan: LoadPlan, options: LoadOptions): Promise<LoadGenerator> {
  const { clock } = context
  // The first request must already cross the distance of its client.
  if (plan.zones !== undefined) {
    context.placeClients(plan.zones)
    await driver.network.apply(context.plan.takeUpdates())
  }
  if (driver.startLoad !== undefined) return driver.startLoad(plan, options)
  const { RunningLoad } = await import('../../workload/load/running-load.ts')
  const sources = driver.createOperationSources?.(plan, options)
  return RunningLoad.start({ ...options, plan, clock, sources, connect: (connection) => driver.connect(connection) })
}

function openHealth(context: RunContext, driver: Driver, cluster: Cluster, clients: () => readonly EndpointId[]): Promise<HealthMonitor> {
  const { mode, patience, sync, probe = true } = context.options
  return HealthMonitor.open({
    clock: context.clock,
    connect: (connection) =>
      driver.connectProbe({
        ...connection,
        onEvent: (event) => context.observer?.onEvent({ id: PROBE, incarnation: 1, atMs: context.clock.nowMs() }, event),
      }),
    // A getter, because `set` may change the quorum sizes that the prediction uses.
    get settings() {
      return context.settings
    },
    mode: probe ? mode : { ...mode, health: { ...mode.health, serviceProbe: 'none' } },
    cluster: healthSubjectOf(cluster, mode, (id) => isExcludedByDiskLoss(context.options, cluster, id)),
    network: context.plan,
    sync,
    clients,
    findingAfterMs: () => Math.max(MIN_FINDING_DELAY_MS, mode.health.settleTimeMs?.(context.settings) ?? 0) * patience,
    onEvent: (event) => context.onHealth(event),
  })
}

/** Whether the node lost its disk and does not count towards quorums, permanently or until it has caught up. */
export function isExcludedByDiskLoss(
  { mode }: Pick<RunOptions, 'mode'>,
  cluster: Pick<Cluster, 'lostDisk' | 'views' | 'helperViews'>,
  id: EndpointId,
): boolean {
  if (mode.health.refillsAfterDiskLoss === true || !cluster.lostDisk(id)) return false
  const view = [...cluster.views(), ...cluster.helperViews()].find((candidate) => candidate.id === id)
  return mode.health.hasRecoveredFromDiskLoss?.(view?.status ?? view?.lastStatus) !== true
}

/** Adapts the cluster for the health monitor, leaving out nodes that have not joined yet or are leaving: they serve no requests. */
function healthSubjectOf(cluster: Cluster, mode: Mode, lostForGood: (id: EndpointId) => boolean): MonitoredCluster {
  const isLeaving = ({ state, status }: NodeView): boolean =>
    state === 'live' && (mode.membership?.leaveProgress?.(status) ?? null) !== null
  return {
    get ids() {
      if (mode.membership?.leaveProgress === undefined && mode.membership?.current === undefined) return cluster.ids
      const views = cluster.views()
      const members = mode.membership?.current?.(views)?.members ?? cluster.ids
      const serving = views.filter((view) => members.includes(view.id) && !isLeaving(view))
      return serving.length === 0 ? cluster.ids : serving.map(({ id }) => id)
    },
    views: () => cluster.views(),
    helperViews: () => cluster.helperViews(),
    lostDisk: lostForGood,
    diskOf: (id) => cluster.diskOf(id),
    get isImpaired() {
      return cluster.isImpaired
    },
  }
}
