/** All invariants of sharded mode: Raft's within each group, shard ownership across groups, and those of controllers and transactions. */
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { Settings } from '../../../../protocol/mode.ts'
import { MS, SECOND } from '../../../../protocol/time.ts'
import type { NodeStep, SimNodeView } from '../../../../sim/invariants/invariant-checker.ts'
import { START_WALL_MS } from '../../../../sim/world/clock.ts'
import { parseRaftOptions as readRaftOptions } from '../../../raft/settings.ts'
import { requireRaftStatus } from '../../../raft/sim/node-status.ts'
import { controllerIds } from '../../controller/controller-ids.ts'
import type { ShardControllerStatus } from '../../controller/shard-controller.ts'
import { ShardStateMachine } from '../../group/shard-state-machine.ts'
import { parseShardOptions } from '../../settings.ts'
import { type AssignedShard, groupOf, groupsOf } from '../../shard-map/shard-map.ts'
import type { Outcome, TransactionReply } from '../../transactions/messages.ts'
import type { PeerMessage } from '../../transactions/server/peer-messages.ts'
import { replayDecisions } from '../../transactions/server/single-coordinator.ts'
import { coordinatorIds, SINGLE_COORDINATOR } from '../../transactions/settings.ts'
import { DecisionTable } from '../../transactions/state/decision-table.ts'
import { TRANSACTIONS_QUERY, type TransactionReport } from '../../transactions/status.ts'
import { asShardControllerStatus } from '../../view.ts'
import { ControllerInvariants } from './controller-invariants.ts'
import { GroupRaftInvariants, REPLICAS } from './group-raft-invariants.ts'
import { type InspectNode, ReferenceReplica } from './reference-replica.ts'
import { ShardLedger } from './shard-ownership.ts'

/** A version is collected by its timestamp, so a group whose timestamps are further ahead of its leader's clock may keep old versions. */
const MAX_FLOOR_AHEAD_US = 2 * SECOND

export class ShardedInvariantChecker extends GroupRaftInvariants {
  readonly ledger: ShardLedger
  /** Whether the cluster counts as settled only once it has collected its old versions. */
  expectsCollection = false
  readonly #replicas: ReadonlyMap<string, ReferenceReplica>
  readonly #controllers: readonly EndpointId[]
  readonly #controllerInvariants: ControllerInvariants
  readonly #coordinators: readonly EndpointId[]
  readonly #clockSpreadMs: number
  #inspect: InspectNode = () => null

  /** The true time is the middle of `clockSpreadMs`, the range of the processes' clocks. The reference replicas run `referenceBug`. */
  constructor(nodes: readonly EndpointId[], settings: Settings, clockSpreadMs = 0, referenceBug = 'none') {
    super(nodes)
    const { placement } = parseShardOptions(settings)
    this.ledger = new ShardLedger(placement, (keys) => new ShardStateMachine(keys, placement, referenceBug))
    const { sessions } = readRaftOptions(settings)
    this.#replicas = new Map(
      [...groupsOf(nodes, REPLICAS).keys()].map((group) => [group, new ReferenceReplica(group, this.ledger, sessions)]),
    )
    this.#controllers = controllerIds(settings)
    this.#coordinators = coordinatorIds(settings)
    this.#clockSpreadMs = clockSpreadMs
    this.#controllerInvariants = new ControllerInvariants(this.ledger)
  }

  attach(inspect: InspectNode, nowUs: () => number): void {
    this.#inspect = inspect
    this.ledger.transactions.trueTime = () => (START_WALL_MS + this.#clockSpreadMs / 2) * MS + nowUs()
  }

  override onStep(step: NodeStep): void {
    super.onStep(step)
    const group = groupOf(step.node, REPLICAS)
    this.#replicas.get(group)?.stepped(step, this.#inspect)
    this.#checkSent(group, step)
  }

  onHelperStep(step: NodeStep): void {
    if (step.node !== SINGLE_COORDINATOR) this.#controllerInvariants.stepped(step)
    else this.#noteRecoveredDecisions(step)
    for (const event of step.output.events)
      if (event.type === 'txn-decided') this.ledger.transactions.onDecision(step.node, String(event.id), event.outcome as Outcome)
    if (step.node === SINGLE_COORDINATOR) this.#checkSent(step.node, step)
  }

  /** A decision whose sync a crash interrupted has had no event. If it survives in the log, recovery makes it durable. */
  #noteRecoveredDecisions({ node, input }: NodeStep): void {
    const log = input.inputs.flatMap((item) => (item.kind === 'start' ? item.log : []))
    if (log.length === 0) return
    for (const { id, outcome } of replayDecisions(log, new DecisionTable())) this.ledger.transactions.onDecision(node, id, outcome)
  }

  #checkSent(site: string, { output }: NodeStep): void {
    for (const { message } of output.send) this.ledger.transactions.onSiteMessage(site, message as PeerMessage | TransactionReply)
  }

  onClientStep(step: NodeStep): void {
    this.ledger.transactions.onClientStep(step)
  }

  /** The controller with the newest map among those that believe they are active. */
  get activeController(): (ShardControllerStatus & { readonly id: EndpointId }) | null {
    const active = this.#controllers.flatMap((id) => {
      const status = asShardControllerStatus(this.#inspect(id, { what: 'status' }))
      return status?.role === 'controller' ? [{ ...status, id }] : []
    })
    return active.sort((a, b) => b.version - a.version)[0] ?? null
  }

  override unsettledReason(nodes: readonly SimNodeView[]): string | null {
    const why = this.#whyMapDiffers() ?? super.unsettledReason(nodes) ?? this.#whyTransactionsRemain(nodes)
    if (why !== null) return why
    this.ledger.transactions.commits.checkAllStored()
    for (const { id, status } of nodes)
      this.#replicas.get(groupOf(id, REPLICAS))?.compare(id, requireRaftStatus(status).applied, this.#inspect)
    return null
  }

  #whyTransactionsRemain(nodes: readonly SimNodeView[]): string | null {
    for (const id of [...nodes.map((node) => node.id), ...this.#coordinators]) {
      const report = this.#inspect(id, TRANSACTIONS_QUERY) as TransactionReport | null
      const why = report === null ? 'is down' : describeRemains(report, this.expectsCollection)
      if (why !== null) return `${id} ${why}`
    }
    return null
  }

  /**
   * Returns how the shard map and the groups disagree, or null if they agree. Once the cluster is idle, no migration may be pending, and
   * the map must list exactly the open shards.
   */
  #whyMapDiffers(): string | null {
    const { activeController } = this
    if (activeController === null || activeController.version === 0) return 'no controller has a shard map'
    if (activeController.moving !== null) return `the move of ${activeController.moving} is not finished`
    const show = ({ id, from, to }: Omit<AssignedShard, 'group'>, group: string, standing: string): string =>
      `${id} ("${from}" to "${to ?? ''}") ${standing} in ${group}`
    const mapped = new Set(activeController.map.parts.map((shard) => show(shard, shard.group, 'open')))
    const held = new Set(this.ledger.held.map(({ group, part: shard }) => show(shard, group, shard.standing)))
    const unmapped = [...held].find((shard) => !mapped.has(shard))
    if (unmapped !== undefined) return `the shard map does not list ${unmapped}`
    const missing = [...mapped].find((shard) => !held.has(shard))
    if (missing !== undefined) return `the shard map lists ${missing}, but the groups do not have it`
    const outsider = activeController.map.parts.find(({ group }) => !activeController.map.groups.includes(group))
    return outsider === undefined ? null : `${outsider.group} was drained, but still has the shard "${outsider.id}"`
  }
}

/** Returns what a server still keeps of transactions that should be gone in an idle cluster, or null. */
export function describeRemains(
  { holders: [holder], counts, isLeader, floorAheadUs }: Pick<TransactionReport, 'holders' | 'counts' | 'isLeader' | 'floorAheadUs'>,
  expectsCollection: boolean,
): string | null {
  if (holder !== undefined) return `still has the transaction "${holder.id}" ${holder.prepared === null ? 'holding locks' : 'prepared'}`
  if (counts.decisions > 0) return 'still stores the commit or abort decision of a transaction'
  return expectsCollection && isLeader && floorAheadUs <= MAX_FLOOR_AHEAD_US && counts.versions > 0
    ? 'has not yet garbage-collected its overwritten values'
    : null
}
