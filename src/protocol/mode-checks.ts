/** Defines `ModeCheck`, by which a mode judges a running cluster by its own rules. */
import type { ClusterInspector, Settings } from './cluster-view.ts'
import type { EndpointId, Operation, ResultFacts } from './machine.ts'

/** The name of the check that runs a protocol's `history` rules. */
export const HISTORY_CHECK = 'history'
/** The name of the check that reports what `ModeObservers.createInvariantWatch` has seen. */
export const INVARIANTS_CHECK = 'invariants'
/** The name of the check that runs the checker of a Maelstrom workload. */
export const WORKLOAD_CHECK = 'workload'

/** The name of the check that runs a service's actions again after the faults. It runs only on request. */
export const ACTIONS_RECOVER = 'actions-recover'

/** A request for a client to perform: the operation's name (`f`), its key and its value. */
export type ModeRequest = Pick<Operation, 'f' | 'key' | 'value' | 'via' | 'options'>

/** An operation of a live run. `begin` and `end` are positions in the history; `end` is Infinity if the outcome is unknown. */
export interface ModeOperation {
  readonly request: ModeRequest
  readonly client: EndpointId
  readonly outcome: 'ok' | 'fail' | 'info'
  /** The value recorded for the operation if it succeeded. */
  readonly result: unknown
  /** The note of a successful operation, or the code of a failed one. */
  readonly note?: string | undefined
  readonly code?: string | undefined
  readonly facts?: ResultFacts | undefined
  readonly begin: number
  readonly end: number
  /** The position of the event that completed the operation, also with an unknown outcome. */
  readonly completedAt?: number | undefined
}

export interface ModeCheck {
  readonly name: string
  readonly help: string
  /**
   * What the check looks at. A check of the `states` alone, such as `converged`, is a *live check*: it runs before the others, and `expect`
   * polls its liveness part. A check of the `history` alone runs after the final reads.
   */
  readonly reads: 'states' | 'history' | 'states-and-history'
  /** Judges what must hold at every moment. */
  readonly safety?: Judge
  /** Judges what must come to hold once all faults have ended. */
  readonly liveness?: Judge
  /** Returns how many milliseconds the lab waits for the liveness part to hold. Default: it does not wait. */
  withinMs?(settings: Settings, nodes: number): number
  /** Whether `check` without a name, and the end of a lab, run this live check now. Default: always. */
  appliesTo?(cluster: ClusterInspector): Promise<boolean>
  /** Set if this check tests that all replicas are equal. Before the lab reports a write as lost, it waits for such a check to pass. */
  readonly comparesReplicas?: true
}

/** A judge that reads both samples the states first, and then calls `history`, which returns operations that fit that sample. */
export type Judge = (cluster: ClusterInspector, history: () => Promise<readonly ModeOperation[]>) => Promise<Judgement>

export interface Judgement {
  /** Null if the check cannot tell. */
  readonly holds: boolean | null
  /** Names the offending node and key or, on success, what was checked. */
  readonly why: string
  /** Set if the check cannot tell only because a process did not answer, so that another sample may decide it. */
  readonly isRetryable?: boolean
  /** Set if the replicas agree at this moment, but not yet for long enough to pass. */
  readonly equalNow?: true
  /** Set if the check fails only because a replica is out of date, and the settings have turned off the repair in the background. */
  readonly remainingRepair?: RemainingRepair
}

/** `triggered` repairs run only on an occasion, such as a read or the return of a node. */
export type RemainingRepair = 'none' | 'triggered'

interface HasChecks {
  readonly checks: readonly (string | ModeCheck)[]
}

export function ownChecksOf({ checks }: HasChecks): readonly ModeCheck[] {
  return checks.filter((check) => typeof check !== 'string')
}

export function liveChecksOf(mode: HasChecks): readonly ModeCheck[] {
  return ownChecksOf(mode).filter(({ reads }) => reads === 'states')
}

/** Returns the names of all checks but the live checks. */
export function finalChecksOf({ checks }: HasChecks): readonly string[] {
  return checks.flatMap((check) => (typeof check === 'string' ? check : check.reads === 'states' ? [] : check.name))
}
