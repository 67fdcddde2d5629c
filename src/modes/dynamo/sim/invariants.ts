/**
 * Dynamo's safety invariants, checked on every record that a node writes and every result that a client gets. Node state is rebuilt from
 * the records, and causality comes from the clients' reports (causality-graph.ts), never from the clocks under test.
 */
import type { EndpointId, Input, InspectQuery, OperationResult, Stream } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import { type InvariantChecker, type NodeStep, type SimNodeView, Violation } from '../../../sim/invariants/invariant-checker.ts'
import type { DynamoRecord } from '../core/node-context.ts'
import { parseMembershipHistory, removedNodesOf } from '../ring/membership-history.ts'
import { buildRing } from '../ring/ring-builder.ts'
import type { DynamoOptions } from '../settings.ts'
import { situations } from '../situations.ts'
import type { KeyCopy } from '../versions/version-types.ts'
import type { CausalityGraph, GraphWrite } from './causality-graph.ts'
import { whyNotConverged } from './convergence-check.ts'
import { decodeTrustedRecord, NodeDiskModel, writeIdsOf } from './disk-model.ts'
import { formatDynamoStatusLine, requireDynamoStatus } from './status-line.ts'
import { SuspicionTracker } from './suspicion-tracker.ts'
import { ClockInvariants } from './vector-clock-invariants.ts'
import { WriteLossChecker, type WriteRequirement } from './write-loss-checker.ts'

export interface CheckedScenario {
  readonly nodes: readonly EndpointId[]
  readonly spares: readonly EndpointId[]
  readonly keys: readonly string[]
  /** Whether a scripted fault makes members leave. If so, membership maps can differ even in a run that has no extra nodes to join. */
  readonly changesMembers?: boolean
}

export class DynamoInvariantChecker implements InvariantChecker {
  readonly needsStatus = false
  readonly #graph: CausalityGraph
  readonly #keys: readonly string[]
  readonly #options: DynamoOptions
  readonly #nodes: ReadonlyMap<EndpointId, NodeDiskModel>
  readonly #losses: WriteLossChecker
  readonly #clocks: ClockInvariants
  readonly #suspicions = new SuspicionTracker()
  /** Whether nodes can have different membership maps in this run, through joins, leaves or separate initial rings. */
  readonly #mapsMayDiffer: boolean
  /** Every tombstone that a node has stored in its own copy of a key, as the string `NODE_ID WRITE_ID`. */
  readonly #tombstones = new Set<string>()
  /** The nodes whose forced removal was requested. Only they may delete data that nobody else has. */
  readonly #removed = new Set<EndpointId>()
  readonly #counts = { joins: 0, leaves: 0, hints: 0, drops: 0, cleanings: 0 }
  #inspect: (node: EndpointId, query: InspectQuery) => unknown = () => null

  constructor({ nodes, spares, keys, changesMembers = false }: CheckedScenario, options: DynamoOptions, graph: CausalityGraph) {
    this.#mapsMayDiffer = changesMembers || spares.length > 0 || options.founders !== null
    this.#graph = graph
    this.#keys = keys
    this.#options = options
    this.#nodes = new Map([...nodes, ...spares].map((id) => [id, new NodeDiskModel(id)]))
    this.#losses = new WriteLossChecker(this.#nodes, options, graph)
    this.#clocks = new ClockInvariants(options.versions)
  }

  get counters(): Readonly<Record<'joins' | 'leaves' | 'hints' | 'drops' | 'cleanings' | 'excused', number>> {
    return { ...this.#counts, excused: this.#losses.excused }
  }

  attach(inspect: (node: EndpointId, query: InspectQuery) => unknown): void {
    this.#inspect = inspect
  }

  onStep({ node: id, input, output }: NodeStep): void {
    const node = this.#diskOf(id)
    this.#suspicions.stepped(id, input, output.events)
    this.#losses.stepped(id, input.nowUs)
    const start = input.inputs.find((event) => event.kind === 'start')
    if (start !== undefined) this.#onStart(node, start)
    const written = output.store.map(({ stream, bytes }) => ({ stream, record: decodeTrustedRecord(bytes) }))
    for (const { to, message } of output.send) this.#checkReadReply(node, to, message, written)
    for (const { to, message } of output.sendAfter) this.#checkReadReply(node, to, message, written)
    const discards = this.#removed.has(id) && output.events.some(({ type }) => type === 'removed')
    if (discards) reached(situations.removedNodeEmptied)
    for (const { stream, record } of written) {
      if (discards && (record.kind === 'drop' || record.kind === 'hint-gone'))
        this.#losses.discarded(node, record.key, () => node.write(stream, record))
      else this.#onRecord(node, stream, record)
    }
    // The node's status describes the end of the step, in which it may already have deleted hints. So the records come first.
    if (start !== undefined) this.#checkHintsRecovered(node)
    for (const { stream, upTo } of output.compact) {
      this.#counts.cleanings++
      node.compact(stream, upTo)
    }
  }

  onSend(from: EndpointId, to: EndpointId, message: unknown): void {
    const { type, id, key } = message as Readonly<Record<string, unknown>>
    if (typeof id === 'string') this.#suspicions.recordRequest(from, to, id, type === 'read' && typeof key === 'string' ? key : null)
  }

  /**
   * Checks that a node's read reply covers all copies and hints that the node held before this step. The check runs when the reply is
   * created, because sending it may be delayed. `written` holds the records of this step, whose keys are not checked.
   */
  #checkReadReply(node: NodeDiskModel, to: EndpointId, message: unknown, written: readonly { readonly record: DynamoRecord }[]): void {
    const { type, re, copy } = message as Readonly<Record<string, unknown>>
    if (type !== 'copy' || typeof re !== 'string') return
    const from = node.node
    const key = this.#suspicions.readKeyOf(to, from, re)
    if (key === null || !this.#losses.losesNothing) return
    if (written.some(({ record }) => 'key' in record && record.key === key)) return
    const returned = copy === null ? [] : writeIdsOf(copy as KeyCopy)
    for (const { versions } of node.written.copiesOf(key))
      for (const { op } of versions) {
        if (this.#graph.coverage(returned, op) !== 'uncovered' || this.#graph.get(op) === undefined) continue
        throw new Violation(
          'hints are served',
          `${from} answered a read of the key "${key}" with ${returned.join(' ') || 'nothing'}, although it stores the write ${op}`,
        )
      }
  }

  onDurable(id: EndpointId, stream: Stream, upTo: number): void {
    this.#diskOf(id).sync(stream, upTo)
  }

  onCrash(id: EndpointId): void {
    this.#suspicions.crashed(id)
    this.#losses.crashed()
  }

  onWipe(id: EndpointId): void {
    this.#losses.wiped(this.#diskOf(id))
  }

  formatStatus(node: EndpointId, status: unknown): string {
    return formatDynamoStatusLine(node, requireDynamoStatus(status))
  }

  unsettledReason(nodes: readonly SimNodeView[]): string | null {
    return whyNotConverged(nodes, [...new Set([...this.#keys, ...this.#graph.keys()])], this.#options)
  }

  recordMembershipChange(what: 'join' | 'leave', outcome: OperationResult['outcome']): void {
    if (outcome === 'ok') this.#counts[what === 'join' ? 'joins' : 'leaves']++
  }

  recordRemoval(node: EndpointId): void {
    this.#removed.add(node)
  }

  /** A logical clock that ticks on each disk loss, crash and dropped key. */
  get era(): number {
    return this.#losses.era
  }

  recordResult(write: GraphWrite, requirement: WriteRequirement): void {
    this.#losses.recordResult(write, requirement)
  }

  isExcused(op: string): boolean {
    return this.#losses.isExcused(op)
  }

  wasLostByReplicas(op: string): boolean {
    return this.#losses.wasLostByReplicas(op)
  }

  wasPurged(op: string): boolean {
    return this.#losses.wasPurged(op)
  }

  hasDuplicates(op: string): boolean {
    return this.#clocks.countDots(op) > 1
  }

  #diskOf(id: EndpointId): NodeDiskModel {
    const node = this.#nodes.get(id)
    if (node === undefined) throw new Violation('message', `${id} is not a node of this cluster`)
    return node
  }

  #onStart(node: NodeDiskModel, { log, bulk, lostDisk }: Extract<Input, { kind: 'start' }>): void {
    node.start('log', log, lostDisk)
    node.start('bulk', bulk, lostDisk)
  }

  /** Checks that a restarted node knows of all the hints on its disk. Otherwise the intended replicas would never get them. */
  #checkHintsRecovered({ node, written }: NodeDiskModel): void {
    if (written.hints.size === 0) return
    const { hints } = requireDynamoStatus(this.#inspect(node, { what: 'status' }))
    const onDisk = [...written.hints.values()].reduce((sum, ofKey) => sum + ofKey.size, 0)
    const found = Object.values(hints).reduce((sum, count) => sum + count, 0)
    if (found < onDisk)
      throw new Violation('no hint forgotten', `${node} has ${onDisk} hints on its disk, but recovered ${found} after its restart`)
  }

  #onRecord(node: NodeDiskModel, stream: Stream, record: DynamoRecord): void {
    switch (record.kind) {
      case 'copy': {
        const before = node.written.copies.get(record.key) ?? null
        this.#clocks.checkCopy(node.node, record.key, record.copy, before)
        for (const { op, value } of record.copy.versions) if (value === null) this.#tombstones.add(`${node.node} ${op}`)
        this.#checkSiblingsConcurrent(node.node, record.key, record.copy)
        node.write(stream, record)
        if (before !== null) this.#losses.checkUpdate(node.node, record.key, before, record.copy, 'copy')
        return
      }
      case 'hint': {
        this.#counts.hints++
        const before = node.written.hints.get(record.key)?.get(record.home) ?? null
        this.#clocks.checkCopy(node.node, record.key, record.copy, null)
        if (before === null) this.#checkHintIsJustified(node.node, record)
        node.write(stream, record)
        if (before !== null) this.#losses.checkUpdate(node.node, record.key, before, record.copy, `hint for ${record.home}`)
        return
      }
      case 'drop': {
        this.#counts.drops++
        if (record.reaped !== null) this.#checkReplicasHadTombstone(node.node, record.key, record.reaped)
        const before = node.written.copies.get(record.key) ?? null
        node.write(stream, record)
        this.#losses.dropped(node, record.key, before)
        return
      }
      case 'hint-gone': {
        const before = node.written.hints.get(record.key)?.get(record.home) ?? null
        node.write(stream, record)
        if (before !== null) this.#losses.hintDeleted(node, record.key, record.home, before)
        return
      }
      case 'map': {
        const before = removedNodesOf(node.history ?? [])
        node.write(stream, record)
        if (this.#removed.has(node.node) && !before.has(node.node)) this.#checkEmptyIfRemoved(node)
        return
      }
      case 'reaped':
      case 'made':
        node.write(stream, record)
        return
    }
  }

  /** Checks that a node deletes all its data before it records its forced removal. It may have missed a delete that is purged by now. */
  #checkEmptyIfRemoved({ node, history, written }: NodeDiskModel): void {
    const [key] = [...written.copies.keys(), ...written.hints.keys()]
    if (key !== undefined && removedNodesOf(history ?? []).has(node))
      throw new Violation('a removed node keeps nothing', `${node} records that it was removed, but still stores the key ${key}`)
  }

  /** Checks that every replica had a tombstone before it was purged. A replica that never got it would resurrect the value. */
  #checkReplicasHadTombstone(node: EndpointId, key: string, tombstone: KeyCopy): void {
    // Skip the check if the ring may have changed since the replicas agreed to the purge.
    if (this.#mapsMayDiffer) return
    const { history } = requireDynamoStatus(this.#inspect(node, { what: 'status' }))
    const ring = buildRing(parseMembershipHistory(history), this.#options, { distinct: true })
    for (const replica of ring.replicasOf(ring.partitionOf(key)))
      for (const op of writeIdsOf(tombstone))
        if (!this.#tombstones.has(`${replica} ${op}`))
          throw new Violation(
            'all homes before reaping',
            `${node} purged the tombstone ${op} of the key "${key}", but the replica ${replica} never received that delete`,
          )
  }

  #checkHintIsJustified(node: EndpointId, { home, key }: { readonly home: EndpointId; readonly key: string }): void {
    const name = 'hints only for absent homes'
    if (home === node) throw new Violation(name, `${node} keeps a hint of the key "${key}" for itself`)
    // A hint is justified if its replica was suspected to be down. With SWIM or differing membership maps the checker cannot tell, so it
    // accepts the hint.
    if (this.#options.detector === 'swim' || this.#mapsMayDiffer || this.#suspicions.isSuspected(home)) return
    throw new Violation(name, `${node} keeps a hint of the key "${key}" for ${home}, which no node considers down`)
  }

  /**
   * Checks that siblings are concurrent: no sibling's write had another in its causal context. Applies only to dotted version vectors, and
   * skips retried writes.
   */
  #checkSiblingsConcurrent(node: EndpointId, key: string, copy: KeyCopy): void {
    // The check needs `durability=all`. Otherwise a retry's second version could be lost in a write buffer, and the checker would not know
    // of the retry.
    if (this.#options.versions !== 'dotted' || this.#options.durability !== 'all' || copy.versions.length < 2) return
    const ops = writeIdsOf(copy)
    for (const older of ops) {
      // Look only for a sibling that superseded `older` directly, because a causal context may omit events that were superseded long ago.
      const newer = ops.find((op) => this.#graph.isDirectlySupersededBy(older, op))
      if (newer === undefined || this.hasDuplicates(older)) continue
      throw new Violation(
        'siblings are concurrent',
        `${node} keeps the write ${older} of the key ${key} as a sibling, although the newer write ${newer} should have replaced it`,
      )
    }
  }
}
