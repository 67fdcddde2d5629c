/**
 * The three rules of the observed health, for every mode:
 * 1. It is never `healthy` while the lab knows of a failure.
 * 2. What clients get can lower it, whatever the probe gets.
 * 3. The reason names the known failure first, and then what the source that decides the state has seen.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import type { HealthState } from '../../protocol/mode.ts'
import type { KnownFailure } from './known-failure.ts'

export interface ObservedHealth {
  readonly state: HealthState
  /** The reason for this health state, in about ten words at most. */
  readonly why: string
}

/** What the probe and the nodes' own reports show. */
export interface ProbedHealth extends ObservedHealth {
  /** Why the probe cannot yet show a return to `healthy`, as when its answers predate a repair. */
  readonly doubt?: string | undefined
  /** The nodes that do not answer, if `why` says no more than that. */
  readonly silent?: readonly EndpointId[]
  /** What the probe adds to the name of a failure. */
  readonly note?: string | undefined
  /** Whether `why` is only what the processes report of themselves, while the probe of the whole service is answered. */
  readonly isSelfReport?: boolean
}

export interface HealthSources {
  readonly failure: KnownFailure | null
  /** The best health that the clients get; null if nothing limits it. */
  readonly clients: ObservedHealth | null
  /** Whether a client's read has been served since the latest change. */
  readonly readsSucceed: boolean
  readonly probe: ProbedHealth
  readonly previous: HealthState
}

export function judgeHealth({ failure, clients, readsSucceed, probe, previous }: HealthSources): ObservedHealth {
  // The probe's silence would be a misleading reason for an outage in which clients still read.
  if (clients?.state === 'unhealthy' && readsSucceed) return clients
  if (failure !== null && probe.silent?.every((id) => failure.ids.includes(id)))
    return worseOf({ state: 'degraded', why: failure.why }, clients)
  // A report such as "5 chunks with too few replicas" would hide that the clients' requests fail.
  if (probe.isSelfReport === true && clients?.state === 'degraded') return { state: 'degraded', why: `${probe.why}; ${clients.why}` }
  const doubt = previous === 'healthy' ? undefined : probe.doubt
  // That the probe is answered would be a misleading reason while the clients' requests fail.
  const seen = probe.note === undefined ? undefined : (clients?.why ?? probe.note)
  return [degraded(failure && (seen ?? failure.why)), clients, degraded(doubt)].reduce(worseOf, {
    state: probe.state,
    why: probe.why,
  })
}

export function withFailureFirst({ state, why }: ObservedHealth, failure: KnownFailure | null): ObservedHealth {
  return { state, why: failure === null || why.includes(failure.why) ? why : `${failure.why}; ${why}` }
}

function degraded(why: string | null | undefined): ObservedHealth | null {
  return why == null ? null : { state: 'degraded', why }
}

const SEVERITY: Readonly<Record<HealthState, number>> = { healthy: 0, degraded: 1, unhealthy: 2 }

export function isWorse(state: HealthState, than: HealthState): boolean {
  return SEVERITY[state] > SEVERITY[than]
}

/** Returns `other` if its state is worse than that of `health`, and `health` otherwise. */
export function worseOf(health: ObservedHealth, other: ObservedHealth | null): ObservedHealth {
  return other !== null && isWorse(other.state, health.state) ? { state: other.state, why: other.why } : health
}
