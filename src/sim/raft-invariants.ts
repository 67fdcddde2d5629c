/**
 * Raft's promises, checked after every step of the node that stepped (Ongaro & Ousterhout 2014, Figure 3, and what an
 * implementation adds: one vote a term, durable before reply, monotonic terms). They know the records that a node stored and
 * what of them is synced; a node's own word is only compared with that.
 */
import type { EndpointId, Input, Stream } from '../machine/contract.ts'
import { reached } from '../machine/situations.ts'
import type { DecodedEntry } from '../modes/raft/entry.ts'
import { promoted, without } from '../modes/raft/member-changes.ts'
import type { Membership } from '../modes/raft/membership.ts'
import type { RaftMessage } from '../modes/raft/messages.ts'
import { situations } from '../modes/raft/situations.ts'
import { type Monitor, type NodeStep, type NodeTruth, Violation } from './monitor.ts'
import { AnswerRules } from './raft-answers.ts'
import { RaftCanon } from './raft-canon.ts'
import { LogModel, readRecord } from './raft-log-model.ts'
import { isQuorum, MemberRules } from './raft-members.ts'
import { ReadRules } from './raft-reads.ts'
import { RaftRecords } from './raft-records.ts'
import { unsettled } from './raft-settled.ts'
import { type RaftStatus, raftRow, readRaftStatus } from './raft-status.ts'
import { heardIn, ledThroughout, type RaftStep, saidIn } from './raft-step.ts'
import { VoteRules } from './raft-votes.ts'

/** One node as watched from outside. */
interface Watched {
  readonly id: EndpointId
  readonly records: RaftRecords
  readonly votes: VoteRules
  readonly reads: ReadRules
  readonly answers: AnswerRules
  /** The last entries of the snapshots of which a leader has sent it a chunk in this life. */
  readonly offered: Set<number>
  life: number
  /**
   * Set while it does not count because it lost its disk: what it held synced until then. What it acknowledged before was true, and
   * those who remember are so few more than half that they still must meet it.
   */
  beforeLoss: LogModel | null
  /** How many disks it has had. With a new one it is another voter. */
  disks: number
  /** In this life, after its last step. */
  status: RaftStatus | null
}

export class RaftMonitor implements Monitor {
  readonly watchesStatus = true
  readonly #canon = new RaftCanon()
  readonly #nodes: ReadonlyMap<EndpointId, Watched>
  readonly #rules: MemberRules
  /** Somebody asked that these leave, and not that they join since. */
  readonly #leaving = new Set<EndpointId>()
  /** By term: the transfer that its leader began last. */
  readonly #transfers = new Map<number, { readonly to: EndpointId; readonly isAbandoned: boolean }>()
  /** Snapshots that followers took from a leader. */
  #installed = 0
  #checksEarly = true

  /** `spares`: nodes that are not there at first. */
  constructor(founders: readonly EndpointId[], spares: readonly EndpointId[] = []) {
    this.#rules = new MemberRules(founders)
    this.#nodes = new Map(
      [...founders, ...spares].map((id) => {
        const rules = { votes: new VoteRules(), reads: new ReadRules(this.#canon), answers: new AnswerRules(this.#rules) }
        const records = new RaftRecords(id, this.#canon.upTo)
        return [id, { id, records, ...rules, offered: new Set<number>(), life: 0, beforeLoss: null, disks: 1, status: null }]
      }),
    )
  }

  get marks(): Readonly<Record<string, number>> {
    const { terms: elections, stores: snapshots, configurations } = this.#canon
    return { elections, snapshots, installed: this.#installed, configurations }
  }

  skipEarlyRules(): void {
    this.#checksEarly = false
  }

  stepped({ node: id, input, output, status }: NodeStep): void {
    const node = this.#watched(id)
    for (const one of input.inputs) if (one.kind === 'start') this.#starts(node, one)
    const heard = heardIn(input)
    for (const { message } of heard) this.#hears(node, message)
    const before = node.status
    const after = readRaftStatus(status)
    const { records } = node
    const { committed } = this.#canon
    // Only a record that it stores changes its log, and so how far that agrees with what is committed.
    const changesLog = output.store.some(({ stream }) => stream === 'log')
    const heldCommitted = changesLog ? this.#canon.agreement(records.stored) : 0
    // Before this step: what a leader changes at its end does not count for what it committed in it.
    const inForce = this.#rules.inForce(records.stored)
    const appended: DecodedEntry[] = []
    for (const { stream, bytes } of output.store) {
      if (stream === 'log') appended.push(...this.#stores(node, bytes, before, after))
      else records.bulk(bytes)
    }
    for (const { stream, upTo } of output.compact) records.compacts(stream, upTo)
    this.#agreesWithItsRecords(node, after)
    if (output.events.some(({ type }) => type === 'snapshot-installed')) this.#installs(node, after)
    if (changesLog || before === null) this.#rules.goesBy(id, records.stored, after)
    if (changesLog && this.#canon.agreement(records.stored) < heldCommitted) {
      throw new Violation('committed immutable', `${id} cut entry ${heldCommitted}, which is committed`)
    }
    this.#goesForward(node, before, after)
    // Until the change that takes it in anew is committed, what it held before counts: the others could not have more than they had.
    if (node.beforeLoss !== null && !after.lostDisk && records.stored.membershipIndex <= this.#canon.committed) {
      node.beforeLoss = null
      this.#onQuorum(this.#mayCommit(), `when ${id} was taken in anew`)
    }
    this.#canon.remembers(id, after.applied, after.sessionDigest)
    if (after.role === 'leader' && this.#canon.leads(id, node.life, after.term, voterOf(node)))
      this.#canon.elects(id, records.stored, after.term)
    if (after.role === 'leader') this.#canon.leadsWith(after.term, records.stored)
    if (after.commit > (before?.commit ?? 0)) this.#commits(node, inForce, before, after)
    if (after.role === 'leader') this.#knowsTheTruth(node, before, after)
    const memberships = [inForce, this.#rules.inForce(records.stored)]
    const { nowUs } = input
    const step: RaftStep = {
      id,
      nowUs,
      heard,
      said: saidIn(output),
      events: output.events,
      appended,
      committed,
      before,
      after,
      log: records.stored,
      memberships,
    }
    if (this.#checksEarly) for (const rules of [node.votes, node.reads, node.answers]) rules.stepped(step)
    this.#followsTransfers(step)
    node.status = after
  }

  /** The target of the newest transfer that this node began in its current term; null if there is none. */
  transferTarget(id: EndpointId): EndpointId | null {
    return this.#transfers.get(this.#watched(id).status?.term ?? 0)?.to ?? null
  }

  /** Only an onlooker can tell that an offer is late: its receiver does not know that the leader gave up. */
  #followsTransfers({ events, heard }: RaftStep): void {
    for (const { type, term, to } of events) {
      if (type === 'transfer-began' || type === 'transfer-given-up') {
        this.#transfers.set(Number(term), { to: String(to), isAbandoned: type === 'transfer-given-up' })
      }
      if (type !== 'election-started' || this.#transfers.get(Number(term) - 1)?.isAbandoned !== true) continue
      if (heard.some(({ message }) => message.type === 'timeout-now')) reached(situations.lateOfferAccepted)
    }
  }

  leaving(from: EndpointId, to: EndpointId, message: unknown): void {
    const said = message as RaftMessage
    const node = this.#watched(from)
    const { durable } = node.records
    if (said.type === 'vote-reply' && said.granted) {
      this.#canon.votes(voterOf(node), said.term, to)
      const safe = durable.term > said.term || (durable.term === said.term && durable.vote === to)
      if (!safe) this.#tooEarly(from, `its vote for ${to} in term ${said.term}`)
    } else if (said.type === 'vote-reply' || said.type === 'append-reply') {
      // An answer to a heartbeat promises nothing about the future, so it need not wait: it only says who led until now.
      if (durable.term < said.term) this.#tooEarly(from, `term ${said.term}, which its answer names,`)
      if (said.type === 'append-reply' && said.ok) this.#acknowledges(from, durable, said)
    } else if (said.type === 'heartbeat-reply') {
      const { promiseUs = 0 } = said
      if (durable.promiseUs < promiseUs) this.#tooEarly(from, `that it may promise to elect nobody else for ${promiseUs} µs`)
    } else if (said.type === 'vote') {
      this.#campaigns(from, durable, said)
    } else if (said.type === 'append' || said.type === 'heartbeat' || said.type === 'snapshot') {
      const leader = this.#canon.leaderOf(said.term)
      if (leader !== from)
        throw new Violation('election safety', `${from} speaks as leader of term ${said.term}, which ${leader ?? 'nobody'} leads`)
      if (durable.term < said.term) this.#tooEarly(from, `term ${said.term}, which it leads,`)
    }
  }

  /** A candidate asks with its own vote and its log on its disk (§5.4.1), or a crash could let it campaign in that term again with less. */
  #campaigns(from: EndpointId, durable: LogModel, { term, lastIndex, lastTerm }: Extract<RaftMessage, { type: 'vote' }>): void {
    if (durable.term > term) return
    if (durable.term < term || durable.vote !== from) this.#tooEarly(from, `its candidacy in term ${term}`)
    // The term's leader, once there is one, may have had it replace entries since: then nobody can win by the question any more.
    if (durable.termAt(lastIndex) !== lastTerm && this.#canon.leaderOf(term) === null) {
      this.#tooEarly(from, `a log that ends at ${lastIndex} in term ${lastTerm}, for which it asks for votes,`)
    }
  }

  /** What it says it has is on its disk, and is what the leader of that term has there (§5.3): length alone proves nothing. */
  #acknowledges(from: EndpointId, durable: LogModel, { term, index }: { readonly term: number; readonly index: number }): void {
    // A newer term may have replaced the entries since: then the answer, for the older leader, does no harm.
    if (durable.term !== term) return
    if (durable.last < index) this.#tooEarly(from, `entry ${index}, which it says it has,`)
    if (!this.#canon.isLeaders(term, index, durable.digestAt(index))) {
      throw new Violation('acknowledged log', `${from} says in term ${term} that its log matches up to ${index}, but the leader's differs`)
    }
  }

  durable(id: EndpointId, stream: Stream, upTo: number): void {
    const { records } = this.#watched(id)
    const before = this.#canon.agreement(records.durable)
    records.synced(stream, upTo)
    if (this.#canon.agreement(records.durable) < before) this.#onQuorum([this.#rules.inForce(this.#canon)], `after ${id} rewrote its log`)
  }

  crashed(id: EndpointId): void {
    const node = this.#watched(id)
    node.status = null
    node.records.crashed()
  }

  row(node: EndpointId, status: unknown): string {
    return raftRow(node, readRaftStatus(status))
  }

  wiped(id: EndpointId): void {
    this.#loses(this.#watched(id))
  }

  remembers(id: EndpointId): boolean {
    return this.#watched(id).beforeLoss === null
  }

  mayLose(id: EndpointId): boolean {
    // A learner may be promoted in this very moment, and then its disk is needed too. So may a voter leave, and then those that stay are needed.
    const soon = this.#inForce().flatMap((membership) => [
      membership,
      ...membership.rising.map((learner) => promoted(membership, learner)),
      ...[...this.#leaving].map((voter) => without(membership, voter)).filter(({ voters }) => voters.length > 0),
    ])
    return soon.every((membership) => isQuorum(membership, (voter) => voter !== id && this.remembers(voter)))
  }

  mayForget(id: EndpointId): boolean {
    return this.#inForce().every((membership) => !membership.has(id))
  }

  /** Every configuration that some node goes by: any of them may become the one that decides. */
  #inForce(): readonly Membership[] {
    return [this.#canon, ...[...this.#nodes.values()].map(({ records }) => records.stored)].map((log) => this.#rules.inForce(log))
  }

  /** The committed one, and those after it. What an older one held for a majority says nothing any more. */
  #mayCommit(): readonly Membership[] {
    const newer = [...this.#nodes.values()].filter(({ records }) => records.stored.membershipIndex > this.#canon.committed)
    return [this.#canon, ...newer.map(({ records }) => records.stored)].map((log) => this.#rules.inForce(log))
  }

  keepsAll(id: EndpointId): boolean {
    return this.#rules.inForce(this.#canon).has(id)
  }

  unsettled(nodes: readonly NodeTruth[]): string | null {
    return unsettled(nodes, (id, index) => this.#watched(id).records.stored.digestAt(index))
  }

  #watched(id: EndpointId): Watched {
    const node = this.#nodes.get(id)
    if (node === undefined) throw new Violation('message', `${id} is no node of this cluster`)
    return node
  }

  #hears(node: Watched, message: RaftMessage): void {
    if (message.type === 'snapshot') node.offered.add(message.about.index)
    if (message.type !== 'change') return
    if (message.f === 'leave' || message.f === 'remove') this.#leaving.add(message.node)
    if (message.f === 'join') this.#leaving.delete(message.node)
  }

  #starts(node: Watched, start: Extract<Input, { kind: 'start' }>): void {
    // It is said in each later life as well.
    const lostDisk = start.log.length === 0 && (start.lostDisk || node.beforeLoss !== null)
    if (lostDisk) this.#loses(node)
    node.records.starts({ ...start, lostDisk })
    node.offered.clear()
    node.life = start.incarnation
    node.status = null
  }

  #loses(node: Watched): void {
    node.votes.wiped()
    if (node.beforeLoss !== null) return
    node.disks++
    node.beforeLoss = new LogModel(this.#canon.upTo)
    node.beforeLoss.copyFrom(node.records.durable)
  }

  /** Answers the entry, if the record is one. */
  #stores(node: Watched, bytes: Uint8Array, before: RaftStatus | null, after: RaftStatus): readonly DecodedEntry[] {
    const record = readRecord(node.id, bytes)
    const { stored } = node.records
    if (record.kind === 'snapshot') this.#canon.snapshots(node.id, record.note.about)
    if (record.kind === 'entry') {
      const { index, term } = record.entry
      // Leader append-only (Figure 3): a leader never overwrites or deletes.
      if (ledThroughout({ before, after }) && index <= stored.last) {
        throw new Violation('leader append-only', `${node.id} rewrote entry ${index} while it led term ${term}`)
      }
      if (term < (stored.termAt(index - 1) ?? 0))
        throw new Violation('log matching', `${node.id} stored term ${term} at ${index} after a newer term`)
    }
    if (record.kind === 'entry' && record.entry.command.kind === 'members') {
      const { membership } = record.entry.command
      if (after.role === 'leader' && record.entry.term === after.term) this.#rules.begins(node.id, stored, after.commit, membership)
      this.#rules.changes(node.id, stored, membership)
    }
    node.records.log(record)
    if (record.kind === 'snapshot') this.#rules.snapshots(node.id, stored, record.note.about)
    if (record.kind !== 'entry') return []
    const { index, term } = record.entry
    this.#canon.holds(node.id, index, term, stored.digestAt(index) ?? 0)
    return [record.entry]
  }

  #installs({ id, offered }: Watched, after: RaftStatus): void {
    this.#installed++
    // A power cut can take the sender's term and leave its chunks. The node would then acknowledge them to an earlier leader.
    if (!offered.has(after.snapshot)) {
      throw new Violation('snapshot', `${id} installs a snapshot up to entry ${after.snapshot} that no leader has sent it since it started`)
    }
  }

  #agreesWithItsRecords(node: Watched, after: RaftStatus): void {
    if (after.term !== node.records.stored.term) {
      throw new Violation('records', `${node.id} is in term ${after.term}, but its records say ${node.records.stored.term}`)
    }
    if (after.vote !== node.records.stored.vote) {
      throw new Violation(
        'records',
        `${node.id} voted for ${after.vote} in term ${after.term}, but its records say ${node.records.stored.vote}`,
      )
    }
    if (after.last !== node.records.stored.last) {
      throw new Violation('records', `${node.id} has ${after.last} entries, but its records say ${node.records.stored.last}`)
    }
  }

  #goesForward(node: Watched, before: RaftStatus | null, after: RaftStatus): void {
    const { id } = node
    const { first, snapshot, applied, commit, last } = after
    if (applied > commit || commit > last) {
      throw new Violation('index order', `${id} applied ${applied}, committed ${commit}, last ${last}`)
    }
    if (first > snapshot + 1 || snapshot > applied) {
      throw new Violation('index order', `${id} begins with entry ${first}, its snapshot ends at ${snapshot}, and it applied ${applied}`)
    }
    if (before === null) return
    if (after.term < before.term) throw new Violation('monotonic term', `${id} went back from term ${before.term} to ${after.term}`)
    if (after.commit < before.commit)
      throw new Violation('monotonic commit', `${id} went back from commit ${before.commit} to ${after.commit}`)
    if (after.applied < before.applied)
      throw new Violation('monotonic commit', `${id} went back from applied ${before.applied} to ${after.applied}`)
  }

  #commits(node: Watched, inForce: Membership, before: RaftStatus | null, after: RaftStatus): void {
    if (ledThroughout({ before, after }) && node.records.stored.termAt(after.commit) !== after.term) {
      throw new Violation(
        'commit only the current term',
        `${node.id} leads term ${after.term} and counted entry ${after.commit} of term ${node.records.stored.termAt(after.commit)}`,
      )
    }
    if (this.#canon.commits(node.id, node.records.stored, after.commit, after.term))
      this.#onQuorum([inForce], `when ${node.id} committed it`)
  }

  /** What a leader believes that a follower holds is on that follower's disk, unless a newer leader rules there already. */
  #knowsTheTruth(node: Watched, before: RaftStatus | null, after: RaftStatus): void {
    if (after.commit === after.last && after.uncommittedBytes !== 0) {
      throw new Violation('progress', `${node.id} has committed its whole log, but counts ${after.uncommittedBytes} uncommitted bytes`)
    }
    for (const { id, match, next } of after.peers) {
      if (match >= next) throw new Violation('progress', `${node.id} sends ${id} entry ${next} next, but holds ${match} for matched`)
      if (match === 0 || before?.peers.find((peer) => peer.id === id)?.match === match) continue
      const {
        records: { durable },
        beforeLoss,
      } = this.#watched(id)
      if (durable.term > after.term) continue
      const truth = node.records.stored.digestAt(match)
      if (durable.digestAt(match) === truth || beforeLoss?.digestAt(match) === truth) continue
      throw new Violation(
        'progress',
        `${node.id} believes that ${id} holds its log up to ${match}; the disk of ${id} ends at ${durable.last} or differs`,
      )
    }
  }

  /** Whatever is committed is on the disks of a majority, for good: no power cut may take it. */
  /** It is enough that one of them has its majority: a newer one counts from the moment that its leader has it. */
  #onQuorum(memberships: readonly Membership[], when: string): void {
    const tip = this.#canon.committed
    const holders = [...this.#nodes.values()]
      .filter(({ beforeLoss, records }) => [beforeLoss, records.durable].some((log) => log !== null && this.#canon.agreement(log) >= tip))
      .map((node) => node.id)
    if (!memberships.some((membership) => isQuorum(membership, (id) => holders.includes(id)))) {
      throw new Violation('committed on a quorum of disks', `entry ${tip} was synced on ${holders.join(' ') || 'no node'} only, ${when}`)
    }
  }

  #tooEarly(from: EndpointId, what: string): never {
    throw new Violation('durable before reply', `${from} let out ${what} before its disk had it`)
  }
}

function voterOf({ id, disks }: Watched): string {
  return disks === 1 ? id : `${id} with disk ${disks}`
}
