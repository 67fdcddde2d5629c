/** The interface of a mode's invariant checker, which observes every step, sent message, fsync and crash of a simulated run. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { EndpointId, InspectQuery, Output, StepInput, Stream } from '../../protocol/machine.ts'

/** A violated invariant. Ends the run, which its seed reproduces. */
export class Violation extends Error {
  static override readonly name = 'Violation'
  readonly code = 'violation'
  readonly invariant: string
  /** When the invariant broke, if that was before the violation was noticed. */
  readonly atUs: number | undefined
  /** The operations that show a violation in the history. */
  readonly witness: readonly HistoryEvent[]
  constructor(invariant: string, why: string, atUs?: number, witness: readonly HistoryEvent[] = []) {
    super(why)
    this.witness = witness
    this.atUs = atUs
    this.invariant = invariant
  }
}

/** A violation of liveness: something did not happen within its time limit. */
export class Stall extends Violation {}

export interface NodeStep {
  readonly node: EndpointId
  readonly input: StepInput
  readonly output: Output
  /** The machine's status after the step; null unless the checker sets `needsStatus`. */
  readonly status: unknown
}

/** Direct access to a simulated node's internal state, for invariant checkers. */
export interface SimNodeView {
  readonly id: EndpointId
  readonly state: 'up' | 'asleep' | 'down'
  /** The machine's status, null while down. */
  readonly status: unknown
  /** Returns the node's local copy of a key. */
  peek(key: string): unknown
  /** Queries the machine. Returns null while the node is down. */
  inspect(query: InspectQuery): unknown
}

/** Observes a simulated run. Every method throws Violation if an invariant is broken. */
export interface InvariantChecker {
  /**
   * Whether the checker needs each node's status after each step, which is expensive. Also enables status rows in the trace. With `brief`,
   * `onStep` and `formatStatus` get the machine's brief status, and node views still have the full one.
   */
  readonly needsStatus: boolean | 'brief'
  /** Called before the run, with a function that queries any node at any time, and one that reads the simulator's clock. */
  attach?(inspect: (node: EndpointId, query: InspectQuery) => unknown, nowUs: () => number): void
  /**
   * Turns off the checks that abort a run just before a node sends a wrong vote or reply, so that a test can show the consequences.
   */
  skipEarlyChecks?(): void
  onStep(step: NodeStep): void
  /** Called after each step of a helper process, such as a controller. `step.status` is null; to query the process, use `attach`. */
  onHelperStep?(step: NodeStep): void
  /** Called after each step of a client. `step.status` is null. */
  onClientStep?(step: NodeStep): void
  /**
   * Called when a message between nodes enters the network, that is, after any fsync that it had to wait for. The receiver may get this
   * same object, so the checker must neither change nor keep it.
   */
  onSend?(from: EndpointId, to: EndpointId, message: unknown): void
  /** Called when all records up to and including this position are durable. */
  onDurable?(node: EndpointId, stream: Stream, upTo: number): void
  onCrash?(node: EndpointId): void
  /** Called when a node starts to lie in this way, or stops (null). The mode's test must pass that on to the node's machine. */
  onLie?(node: EndpointId, how: string | null): void
  onWipe?(node: EndpointId): void
  /** Whether the cluster could still make progress if this node lost its disk too. If omitted, that is unknown. */
  canLoseDisk?(node: EndpointId): boolean
  /** Whether a node that lost its disk counts towards quorums again. */
  hasRecoveredFromDiskLoss?(node: EndpointId): boolean
  /** Whether this node, which lost its disk, may restart as a new node. That is safe once nothing depends on its earlier promises. */
  canRejoinAsNew?(node: EndpointId): boolean
  /** Whether this node holds all data once the cluster has settled. Default: true. */
  isFullReplica?(node: EndpointId): boolean
  formatStatus(node: EndpointId, status: unknown): string
  /** Returns why the cluster has not yet settled after the faults, or null if it has. */
  unsettledReason(nodes: readonly SimNodeView[]): string | null
  /** How often each mode-specific event occurred, by name. Reported in the run's statistics. */
  readonly counters: Readonly<Record<string, number>>
}

export function createNoopChecker(): InvariantChecker {
  return {
    needsStatus: true,
    onStep: () => undefined,
    formatStatus: (node, status) => `${node} ${JSON.stringify(status)}`,
    unsettledReason: (nodes) => nodes.find((node) => node.state !== 'up')?.id ?? null,
    counters: {},
  }
}
