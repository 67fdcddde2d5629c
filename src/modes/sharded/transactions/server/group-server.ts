/** A server of a group: a Raft node that holds shards and, while it is the leader, serves transactions. */

import type { KvStore } from '../../../../models/kv-store.ts'
import { TRANSACTION_STEP } from '../../../../models/operations.ts'
import { assert } from '../../../../protocol/assert.ts'
import type { EndpointId, InspectQuery, Machine, MachineTimer, Output, StepInput, Work } from '../../../../protocol/machine.ts'
import type { NodeMachineOptions } from '../../../../protocol/mode.ts'
import type { NodeProgress } from '../../../../protocol/node-progress.ts'
import { MS } from '../../../../protocol/time.ts'
import { type RaftExtension, RaftNode } from '../../../raft/node.ts'
import { isTransferring, type LeaderState, type RaftState } from '../../../raft/node-state.ts'
import { NO_SESSION } from '../../../shared/replication/client-command.ts'
import { ShardStateMachine } from '../../group/shard-state-machine.ts'
import { listedRows } from '../../listed-rows.ts'
import { parseShardOptions } from '../../settings.ts'
import { groupOf } from '../../shard-map/shard-map.ts'
import { FragmentScanner } from '../../tables/fragment-scanner.ts'
import { parseTransactionRequest } from '../messages.ts'
import { parsePlainWaitRequest } from '../plain-wait-messages.ts'
import type { TransactionCommand } from '../state/commands.ts'
import type { TransactionState } from '../state/transaction-state.ts'
import { MAX_REPORTED, type TransactionCounts, type TransactionReport } from '../status.ts'
import { shortActivity } from '../view/activity.ts'
import { shownCommits, shownTransactions } from '../view/shown-state.ts'
import { DelayedReplies } from './delayed-replies.ts'
import { GroupLeader } from './group-leader.ts'
import { parsePeerMessage } from './peer-messages.ts'
import { Site } from './site.ts'

export class GroupServer implements Machine, RaftExtension {
  readonly #node: RaftNode
  readonly #raft: RaftState
  readonly #keys: KvStore
  readonly #shards: ShardStateMachine
  readonly #state: TransactionState
  readonly #site: Site
  readonly #delayedReplies: DelayedReplies
  #term: { readonly leadership: LeaderState; readonly leader: GroupLeader } | null = null

  /** `raftBug` is the deliberate bug of the Raft layer, and `options.bug` that of the shards and transactions. */
  constructor(options: NodeMachineOptions, raftBug: string) {
    const { id, settings, bug } = options
    const { replicas, placement } = parseShardOptions(settings)
    const created: { shards: ShardStateMachine; keys: KvStore }[] = []
    this.#node = new RaftNode({ ...options, bug: raftBug }, (keys) => {
      const shards = new ShardStateMachine(keys, placement, bug)
      created.push({ shards, keys })
      return new FragmentScanner(shards, keys)
    })
    assert(created[0] !== undefined, 'a Raft node creates its store at once')
    this.#keys = created[0].keys
    this.#shards = created[0].shards
    this.#state = this.#shards.transactions
    const raft = this.#node.extend(this)
    this.#raft = raft
    this.#site = new Site({
      name: groupOf(id, replicas),
      settings,
      bug,
      send: (to, message) => raft.sendOther(to, message),
      emit: ({ type, ...fields }) => raft.emit(type, fields),
    })
    this.#delayedReplies = new DelayedReplies(this.#site, this.#state.versions)
    this.#state.observe = (change) => {
      if (change.kind === 'decided') this.#term?.leader.coordinator.onDecided(change.id, change.outcome)
    }
  }

  step(input: StepInput): Output {
    const site = this.#site
    site.nowUs = input.nowUs
    site.wallMs = input.wallMs
    // A strict write's timestamp must not be below the true time (Spanner §4.1.2, the start rule).
    const isStrict = site.options.isolation === 'strict'
    this.#raft.writeTimeMs = Math.max(1, isStrict ? Math.ceil(site.time.latest / MS) : Math.floor(input.wallMs))
    const output = this.#node.step(input)
    // During a leadership transfer the leader's timers do not advance, so their deadline would stay in the past.
    if (this.#term !== null && !isTransferring(this.#raft)) output.deadlineUs = Math.min(output.deadlineUs, this.#term.leader.deadlineUs)
    this.#delayedReplies.filter(output)
    this.#addFloorToReplies(output)
    return output
  }

  /**
   * A client's next snapshot must include what its plain operations wrote or read, even if the
   * group's timestamps are ahead of its clock. A separate `txn-floor` message could be lost.
   */
  #addFloorToReplies({ send: sends }: Output): void {
    const { floor } = this.#state
    if (floor === 0) return
    for (const [index, send] of sends.entries()) {
      const message = send.message as { readonly type: string }
      if (message.type !== 'reply') continue
      const reply = { ...message, floor }
      sends[index] = { ...send, message: reply }
    }
  }

  progress(nowUs: number): NodeProgress {
    return this.#node.progress(nowUs)
  }

  shownState(): object {
    const shards = this.#shards.heldShards.map(({ id, standing, version, from, to }) => [id, { standing, version, from, to }])
    const leader = this.#term?.leader
    return {
      group: this.#site.name,
      ...this.#node.shownState(),
      shards: Object.fromEntries(shards),
      ...shownTransactions(this.#state, leader?.waiters ?? []),
      ...shownCommits(this.#state.decisions, leader?.coordinator.report ?? []),
    }
  }

  pendingTimers(): readonly MachineTimer[] {
    return this.#node.pendingTimers()
  }

  get dropped(): ReadonlyMap<string, number> {
    return this.#node.dropped
  }

  workOf(from: EndpointId, message: unknown): Work | null {
    return this.#node.workOf(from, message)
  }

  inspect(query: InspectQuery): unknown {
    if (query.what === 'mode' && query.about === 'transactions') return this.#report()
    const answer = this.#node.inspect(query)
    if (query.what !== 'status' || query.brief) return answer
    const report = this.#report()
    const activity = shortActivity({ ...report, finished: this.#state.finished })
    return Object.assign(answer as object, { transactions: report.counts, activity, rows: listedRows(this.#keys) })
  }

  receive(from: EndpointId, raw: unknown): boolean {
    if (typeof raw !== 'object' || raw === null) return false
    if (this.#site.options.isolation === 'strict') this.#delayedReplies.noteRequest(from, raw)
    const { type } = raw as { readonly type?: unknown }
    if (typeof type !== 'string' || !type.startsWith('txn-')) return false
    const raft = this.#raft
    const leader = this.#activeLeader()
    const peerMessage = parsePeerMessage(raw)
    if (peerMessage !== null) {
      this.#site.noteLeader(peerMessage.site, from)
      leader?.onPeerMessage(peerMessage)
      return true
    }
    const wait = parsePlainWaitRequest(raw)
    if (wait !== null) {
      // A server that no longer leads reports the key as free, so that the client tries again and finds the new leader.
      if (leader === null) this.#site.reply(wait.request, { type: 'txn-plain-status', request: wait.request, isBlocked: false })
      else leader.plainWaiters.onRequest(wait)
      return true
    }
    const request = parseTransactionRequest(raw)
    if (request === null) return false
    const id = 'txn' in request ? request.txn.id : request.id
    if (leader !== null) leader.onRequest(request)
    else if (request.type === 'txn-heartbeat') return true
    else if (raft.leadership !== null) this.#site.reply(id, { type: 'txn-waiting', id, why: '' })
    else this.#site.reply(id, { type: 'txn-not-leader', id, leader: raft.leader, term: raft.term })
    return true
  }

  set(name: string, value: string): boolean {
    return this.#site.settings.set(name, value) === null
  }

  afterApply(): void {
    this.#activeLeader()?.advance()
  }

  /** Returns null unless this server leads, has applied all entries of earlier terms, and is not handing over its leadership. */
  #activeLeader(): GroupLeader | null {
    const raft = this.#raft
    const { leadership } = raft
    if (this.#term !== null && this.#term.leadership !== leadership) this.#term = null
    if (leadership === null || isTransferring(raft)) return null
    if (this.#term === null && raft.log.termAt(raft.applied) === raft.term) {
      const log = {
        propose: (command: TransactionCommand) => this.#propose(leadership, command),
        isApplied: (index: number) => index <= raft.applied,
      }
      this.#term = { leadership, leader: new GroupLeader(this.#site, this.#state, log) }
    }
    return this.#term?.leader ?? null
  }

  #propose(leadership: LeaderState, command: TransactionCommand): number {
    const { kind, ...details } = command
    const step = { f: TRANSACTION_STEP, key: kind, value: JSON.stringify(details) }
    const { index, bytes } = this.#raft.appendCommand({ kind: 'write', client: this.#raft.id, session: NO_SESSION, serial: 0, ...step })
    leadership.uncommittedBytes += bytes.length
    return index
  }

  #counts(): TransactionCounts {
    const { holders, locks, decisions, versions } = this.#state
    return {
      open: holders.length,
      prepared: holders.filter(({ prepared }) => prepared !== null).length,
      locks: locks.lockedKeyCount,
      waiting: this.#term?.leader.waiters.length ?? 0,
      decisions: decisions.unconfirmed.size,
      versions: versions.oldCount,
    }
  }

  #report(): TransactionReport {
    const { floor, holders } = this.#state
    const leader = this.#term?.leader
    return {
      site: this.#site.name,
      isLeader: leader !== undefined,
      counts: this.#counts(),
      floor,
      floorAheadUs: Math.max(0, floor - this.#site.time.latest),
      holders: holders.slice(0, MAX_REPORTED).map(({ writes: _, ...holder }) => holder),
      waiters: leader?.waiters.slice(0, MAX_REPORTED) ?? [],
      commits: leader?.coordinator.report.slice(0, MAX_REPORTED) ?? [],
    }
  }
}
