/** Checks that an acknowledged write stays on some disk until it is superseded, or faults destroy every disk that held it. */
import type { EndpointId } from '../../../protocol/machine.ts'
import { SECOND } from '../../../protocol/time.ts'
import { Violation } from '../../../sim/invariants/invariant-checker.ts'
import { buildRing } from '../ring/ring-builder.ts'
import type { Ring } from '../ring/ring-types.ts'
import type { DynamoOptions } from '../settings.ts'
import type { KeyCopy } from '../versions/version-types.ts'
import type { CausalityGraph, GraphWrite } from './causality-graph.ts'
import { type NodeDiskModel, writeIdsOf } from './disk-model.ts'
import { ClusterDisks } from './durable-write-tracker.ts'
import { RunningTimeTracker } from './running-time-tracker.ts'

/**
 * For this long after a replica's disk loss, a node may still trust that replica's handoff confirmation: the protocol's 10 s plus one sync
 * session.
 */
const TRANSFER_ACK_VALID_US = 20 * SECOND
/**
 * For this long after a replica's disk loss, a node may still delete a hint that the replica acknowledged: the protocol's 1 s plus
 * processing time.
 */
const HINT_ACK_VALID_US = 2 * SECOND

/**
 * A write that vanished from a node's copy. A write still in progress may have superseded it, so it is checked again when that write ends.
 */
interface SuspectedLoss {
  readonly node: EndpointId
  readonly old: string
  readonly ops: readonly string[]
  readonly how: string
}

/** The number of nodes that a write had to reach (W), and the checker's logical time (`era`) when the write was invoked. */
export interface WriteRequirement {
  readonly needed: number
  readonly era: number
}

export class WriteLossChecker {
  readonly #nodes: ReadonlyMap<EndpointId, NodeDiskModel>
  readonly #options: DynamoOptions
  readonly #graph: CausalityGraph
  readonly #disks: ClusterDisks
  /** The deletes whose tombstone some node has dropped. */
  readonly #purged = new Set<string>()
  readonly #suspicions = new Map<string, SuspectedLoss[]>()
  readonly #droppedEra = new Map<string, number>()
  /** The writes that each node held as durable hints and has delivered, by node and key. */
  readonly #deliveredHints = new Map<string, Set<string>>()
  readonly #lostWithDisk = new Map<EndpointId, Set<string>>()
  readonly #runningTime = new RunningTimeTracker()
  #era = 0
  /** The checker's logical time (`era`) at the last disk loss or crash. */
  #lossEra = 0

  constructor(nodes: ReadonlyMap<EndpointId, NodeDiskModel>, options: DynamoOptions, graph: CausalityGraph) {
    this.#nodes = nodes
    this.#options = options
    this.#graph = graph
    this.#disks = new ClusterDisks([...nodes.values()], graph)
  }

  /** A logical clock that ticks on each disk loss, crash and dropped key. */
  get era(): number {
    return this.#era
  }

  get excused(): number {
    return this.#disks.excused
  }

  /** Whether the versioning scheme promises to lose no write. Last-write-wins and classic vector clocks lose writes by design. */
  get losesNothing(): boolean {
    return this.#options.versions === 'dotted' || this.#options.versions === 'merged'
  }

  isExcused(op: string): boolean {
    return this.#disks.isExcused(op)
  }

  wasLostByReplicas(op: string): boolean {
    return this.#disks.wasLostByReplicas(op)
  }

  wasPurged(op: string): boolean {
    return this.#graph.covers(this.#purged, op)
  }

  stepped(node: EndpointId, nowUs: number): void {
    this.#runningTime.stepped(node, nowUs)
  }

  /** Records a crash, which loses the write buffer. Unless `durability=all`, marks the writes that are on no disk as allowed losses. */
  crashed(): void {
    this.#lossEra = ++this.#era
    if (this.#options.durability === 'all') return
    this.#disks.excuseIfOnNoDisk(this.#graph.keys().flatMap((key) => this.#graph.frontier(key).map(({ op }) => [key, op] as const)))
  }

  wiped(node: NodeDiskModel): void {
    const had = this.#writesOnDisk(node)
    this.#lossEra = ++this.#era
    node.wipe(this.#era)
    this.#lose(node.node, had)
  }

  /** Runs `discard`, which deletes data of a node that was removed by force. That may lose writes, just as the loss of its disk would. */
  discarded(node: NodeDiskModel, key: string, discard: () => void): void {
    const had = this.#writesOnDisk(node)
    this.#lossEra = ++this.#era
    this.#droppedEra.set(`${node.node} ${key}`, this.#era)
    discard()
    this.#lose(node.node, had)
  }

  #lose(node: EndpointId, had: readonly (readonly [key: string, op: string])[]): void {
    this.#runningTime.mark(node)
    const lostWrites = this.#lostWithDisk.getOrInsertComputed(node, () => new Set())
    for (const [, op] of had) lostWrites.add(op)
    this.#disks.excuseIfOnNoDisk(had)
  }

  /**
   * Returns the writes on the node's disk. Also includes acknowledged writes that may have been superseded by a write on that disk that is
   * still in progress.
   */
  #writesOnDisk(node: NodeDiskModel): readonly (readonly [key: string, op: string])[] {
    const ops = new Map<string, string[]>()
    for (const [key, { op }] of node.allVersions()) ops.set(key, [...(ops.get(key) ?? []), op])
    return [...ops].flatMap(([key, own]) => {
      const maybeSuperseded = this.#graph.frontier(key).filter(({ op }) => this.#graph.coverage(own, op) === 'unknown')
      return [...own, ...maybeSuperseded.map(({ op }) => op)].map((op) => [key, op] as const)
    })
  }

  recordResult(write: GraphWrite, how: WriteRequirement): void {
    if (write.outcome === 'ok' && this.losesNothing) this.#checkDurable(write, how)
    const waiting = this.#suspicions.get(write.key) ?? []
    this.#suspicions.delete(write.key)
    for (const suspicion of waiting) this.#checkSuspectedLoss(write.key, suspicion)
  }

  /** Checks that an updated copy still has each of its earlier writes, or a write that superseded it. */
  checkUpdate(node: EndpointId, key: string, before: KeyCopy, after: KeyCopy, what: string): void {
    if (!this.losesNothing) return
    const ops = writeIdsOf(after)
    for (const old of new Set(writeIdsOf(before)))
      if (!ops.includes(old) && !this.#graph.covers(ops, old))
        this.#checkSuspectedLoss(key, { node, old, ops, how: `its ${what} went from ${writeIdsOf(before)} to ${ops}` })
  }

  #checkSuspectedLoss(key: string, suspicion: SuspectedLoss): void {
    const { node, old, ops, how } = suspicion
    const coverage = this.#graph.coverage(ops, old)
    if (this.#graph.get(old)?.outcome === 'fail' || coverage === 'covered') return
    if (coverage === 'unknown' || this.#graph.get(old) === undefined) {
      const waiting = this.#suspicions.getOrInsert(key, [])
      waiting.push(suspicion)
      return
    }
    throw new Violation(
      'no acknowledged write lost',
      `${node} lost the write ${old} of the key ${key}, although no newer write replaced it on that node: ${how}`,
    )
  }

  dropped(node: NodeDiskModel, key: string, before: KeyCopy | null): void {
    this.#droppedEra.set(`${node.node} ${key}`, ++this.#era)
    if (before !== null) this.#checkDrop(node, key, before)
  }

  hintDeleted(holder: NodeDiskModel, key: string, replica: EndpointId, before: KeyCopy): void {
    const { node } = holder
    const synced = holder.synced.hints.get(key)?.get(replica)
    if (synced !== undefined)
      this.#deliveredHints.set(`${node} ${key}`, new Set([...(this.#deliveredHints.get(`${node} ${key}`) ?? []), ...writeIdsOf(synced)]))
    const ring = this.#ringOf(holder)
    // If the intended node is no longer a replica, the hint went to the current replicas.
    const recipients = [replica, ...(ring?.replicasOf(ring.partitionOf(key)) ?? [])]
    this.#excuseConfirmed(
      key,
      before,
      recipients.filter((candidate) => this.#runningTime.since(candidate, node) <= HINT_ACK_VALID_US),
    )
    this.#checkHeldElsewhere(node, key, before, `confirmed its hint for ${replica}`)
  }

  /** Checks that a node was allowed to drop its copy of a key: either it held only tombstones (a purge), or all replicas have it. */
  #checkDrop(node: NodeDiskModel, key: string, before: KeyCopy): void {
    if (before.versions.every(({ value }) => value === null)) {
      for (const { op } of before.versions) this.#purged.add(op)
      return
    }
    const ring = this.#ringOf(node)
    if (ring === null || !this.losesNothing || this.#options.durability !== 'all') return
    const replicas = ring.replicasOf(ring.partitionOf(key))
    const lost = replicas.filter((replica) => this.#runningTime.since(replica, node.node) <= TRANSFER_ACK_VALID_US)
    for (const replica of replicas) {
      const disk = this.#nodes.get(replica)
      if (replica === node.node || disk === undefined || lost.includes(replica) || this.#droppedEra.has(`${replica} ${key}`)) continue
      for (const op of writeIdsOf(before)) {
        if (this.#mustSurvive(key, op) && this.#disks.coverageOn(disk, key, op) === 'uncovered')
          throw new Violation(
            'source deletes last',
            `${node.node} dropped the key "${key}" before its replica ${replica} had the write "${op}" on its disk`,
          )
      }
    }
    this.#excuseConfirmed(key, before, lost)
    this.#checkHeldElsewhere(node.node, key, before, 'dropped it')
  }

  /** Marks writes as legitimately lost if a replica confirmed having them just before it lost its disk. */
  #excuseConfirmed(key: string, before: KeyCopy, lost: readonly EndpointId[]): void {
    const confirmed = writeIdsOf(before).filter((op) =>
      lost.some((replica) => this.#graph.covers(this.#lostWithDisk.get(replica) ?? new Set(), op)),
    )
    this.#disks.excuseIfOnNoDisk(confirmed.map((op) => [key, op] as const))
  }

  #checkHeldElsewhere(node: EndpointId, key: string, before: KeyCopy, how: string): void {
    if (!this.losesNothing || this.#options.durability !== 'all') return
    for (const op of writeIdsOf(before))
      if (this.#mustSurvive(key, op) && !this.#disks.isOnSomeDisk(key, op))
        throw new Violation(
          'no acknowledged write lost',
          `the write "${op}" of the key "${key}" is no longer on any disk, because ${node} ${how}`,
        )
  }

  #checkDurable({ op, key }: GraphWrite, { needed, era }: WriteRequirement): void {
    if (this.#options.durability !== 'all') {
      // If a crash or disk loss happened since the write began, it may have destroyed the only copy, so allow that loss.
      if (this.#lossEra > era) this.#disks.excuseIfOnNoDisk([[key, op]])
      return
    }
    const holders = [...this.#nodes.values()].filter(
      (node) =>
        this.#disks.coverageOn(node, key, op) !== 'uncovered' ||
        this.#hasLostKeySince(node, key, era) ||
        this.#hasDeliveredHint(node, key, op),
    )
    if (holders.length < needed && !this.isExcused(op))
      throw new Violation(
        'durable before reply',
        `the write "${op}" of the key "${key}" was acknowledged too early: it must be on ${needed} of the disks first (nodes that had it on disk: ${holders.map(({ node }) => node).join(' ') || 'none'})`,
      )
  }

  #hasLostKeySince(node: NodeDiskModel, key: string, era: number): boolean {
    return Math.max(node.wipedEra, this.#droppedEra.get(`${node.node} ${key}`) ?? 0) > era
  }

  /**
   * Whether the node held the write as a hint and has already delivered it. That can happen before the client gets its reply, or during a
   * leave.
   */
  #hasDeliveredHint({ node }: NodeDiskModel, key: string, op: string): boolean {
    return this.#graph.coverage(this.#deliveredHints.get(`${node} ${key}`) ?? [], op) !== 'uncovered'
  }

  #mustSurvive(key: string, op: string): boolean {
    const isInFrontier = this.#graph.frontier(key).some((write) => write.op === op)
    return isInFrontier && !this.isExcused(op) && !this.wasPurged(op)
  }

  /** Returns the ring of the node's last membership record, or null if it has written none. */
  #ringOf(node: NodeDiskModel): Ring | null {
    const { history } = node
    return history === null ? null : buildRing(history, this.#options, { distinct: true })
  }
}
