/** The monitor's status, as read by screens and checks. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { DeadEnd } from '../../../protocol/mode.ts'
import type { RoleMap } from '../role-map.ts'

export interface MonitorStatus {
  readonly role: 'monitor' | 'standby'
  readonly epoch: number
  readonly map: RoleMap
  /** The in-sync set: servers that have every acknowledged write. */
  readonly whole: readonly EndpointId[]
  /** Whether the role map (`map`) and the in-sync set (`whole`) are durable. */
  readonly isSafe: boolean
  readonly silent: readonly EndpointId[]
  /** Servers suspected of failure, because they have been silent for at least half the failure timeout. */
  readonly quiet: readonly EndpointId[]
  /** What is left of the last lease that it has granted, on its own clock. */
  readonly leaseMs?: number
  /** The server whose lease is running. During a failover, that is the deposed primary. */
  readonly leaseHolder?: EndpointId | null
  /** The servers whose lease has run out, and that have not reported since that they have stepped down. */
  readonly expiredLeases?: readonly EndpointId[]
  /** What the page's space-time diagram marks from the moment at which it becomes true. */
  readonly conditions?: readonly string[]
  /** Why no primary can be appointed yet; null if there is a primary. */
  readonly waitsFor: string | null
  /** Set if lost disks keep the cluster from having a primary until an operator acts. */
  readonly deadEnd: DeadEnd | null
  readonly lost: readonly EndpointId[]
}

export function standbyMonitorStatus(map: RoleMap): MonitorStatus {
  return {
    role: 'standby',
    epoch: map.epoch,
    map,
    whole: [],
    isSafe: true,
    silent: [],
    quiet: [],
    waitsFor: 'another monitor decides',
    deadEnd: null,
    lost: [],
  }
}
