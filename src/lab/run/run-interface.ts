/** The interface through which a run's components call the `Run`. It avoids an import cycle, because `Run` imports them. */

import type { Cluster } from '../../cluster/cluster.ts'
import type { HealthMonitor } from '../../cluster/health/health-monitor.ts'
import type { Driver } from '../../drivers/driver.ts'
import type { Fault } from '../../history/event-types.ts'
import type { NetworkPlan } from '../../network/fault-plan.ts'
import type { Network } from '../../network/types.ts'
import type { EndpointId, ProcessQuery } from '../../protocol/machine.ts'
import type { ClusterSummary, Mode, NodeView, RunObserver, Settings } from '../../protocol/mode.ts'
import type { Credentials } from '../../secrets/credentials.ts'
import type { KeyedMutex } from '../../util/io/mutexes.ts'
import type { RunClock } from '../../util/io/run-clock.ts'
import type { Client } from '../../workload/types.ts'
import type { LoadRunner } from './clients/load-runner.ts'
import type { InjectedFaults } from './injected-faults.ts'
import type { LabRecord } from './lab-record.ts'
import type { EventStream } from './recording/event-stream.ts'
import type { HistoryLog } from './recording/history-log.ts'
import type { RunFolder } from './recording/run-folder.ts'
import type { RunOptions } from './run-options.ts'

/** The part of the class `Run` that its components use. The members are documented in run.ts. */
export interface RunPort {
  readonly options: RunOptions
  readonly mode: Mode
  readonly settings: Settings
  readonly folder: RunFolder
  readonly clock: RunClock
  readonly credentials: Credentials
  readonly events: EventStream
  readonly history: HistoryLog
  readonly record: LabRecord
  readonly plan: NetworkPlan
  readonly injected: InjectedFaults
  readonly network: Network
  readonly driver: Driver
  readonly cluster: Cluster
  readonly health: HealthMonitor
  readonly load: LoadRunner
  readonly turns: KeyedMutex
  readonly ending: AbortSignal
  readonly observer: RunObserver | undefined
  readonly clientIds: readonly EndpointId[]
  views(): readonly NodeView[]
  processViews(): readonly NodeView[]
  lostForGood(id: EndpointId): boolean
  summary(): ClusterSummary
  faults(): readonly string[]
  refresh(): Promise<void>
  inspect(id: EndpointId, query: ProcessQuery): Promise<unknown>
  client(id: EndpointId): Promise<Client>
  applyNetwork(fault: Fault): Promise<void>
}
