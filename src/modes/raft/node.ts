/** The Raft node's state machine. Each step handles its inputs in order, then commits, applies and replicates in one batch. */

import type { ShardOwnerFactory } from '../../models/composite-store.ts'
import { assert, unreachable } from '../../protocol/assert.ts'
import { QUORUM_LOST } from '../../protocol/leader-labels.ts'
import type { Control, EndpointId, Input, InspectQuery, Machine, MachineTimer, Output, StepInput, Work } from '../../protocol/machine.ts'
import type { NodeMachineOptions } from '../../protocol/mode.ts'
import type { NodeProgress } from '../../protocol/node-progress.ts'
import { reached } from '../../protocol/situations.ts'
import { LiveOptions } from '../shared/settings-reader.ts'
import { campaign, countOwnVote, requestVotes } from './election/election.ts'
import { advanceTransfer } from './election/leadership-transfer.ts'
import { becomeFollower, canCampaign, checkQuorumDeadlineUs, resetElectionTimer } from './election/role-transitions.ts'
import { advanceMembership } from './membership/reconfiguration.ts'
import { dispatchMessage, dispatchQueued } from './message-dispatch.ts'
import { RaftState } from './node-state.ts'
import { honourOldPromises } from './reads/leader-lease.ts'
import {
  assignReadsToRound,
  broadcastSlowReadRound,
  confirmReads,
  readIndexRetryUs,
  retryReadIndex,
  serveFollowerReads,
  startReadRound,
} from './reads/read-index.ts'
import { notifyRefusedClients } from './replication/client-refusals.ts'
import { applyCommitted } from './replication/client-writes.ts'
import { advanceCommit, replicate, sendHeartbeats } from './replication/log-replication.ts'
import { recordLeaderWaits, silentVoters } from './request-reasons.ts'
import type { RaftOptions } from './settings.ts'
import { parseRaftOptions, settings } from './settings.ts'
import { situations } from './situations.ts'
import { compactIfDurable } from './snapshot/snapshot-activation.ts'
import { installCompleteSnapshot } from './snapshot/snapshot-receiver.ts'
import { writeSnapshot } from './snapshot/snapshot-writer.ts'
import { recoverFromWal } from './storage/recovery.ts'
import { inspectRaft } from './view/node-queries.ts'
import { reachedQuorumsOf } from './view/quorums.ts'
import { raftTimers, shownRaftState } from './view/shown-state.ts'
import { workOf } from './work.ts'

/** The range of the first election timeout, which is short so that a new cluster gets a leader quickly. */
const FIRST_TIMEOUT_US = [20_000, 150_000] as const
/** Minimum interval between commit events, which are only for display. */
const COMMIT_EVENT_INTERVAL_US = 50_000

/** A protocol that runs inside a Raft node's steps and may append entries, as the transactions of sharded mode do. */
export interface RaftExtension {
  /** Returns true if the message was for the extension. */
  receive(from: EndpointId, message: unknown): boolean
  /** Returns true if the extension has taken the setting. */
  set(name: string, value: string): boolean
  /** Called in each step after committed entries are applied, and before new ones are sent to the followers. */
  afterApply(): void
}

export class RaftNode implements Machine {
  private readonly raft: RaftState
  private readonly liveOptions: LiveOptions<RaftOptions>
  private extension: RaftExtension | null = null

  constructor(options: NodeMachineOptions, makeOwner: ShardOwnerFactory | null = null) {
    this.raft = new RaftState(options, makeOwner)
    this.liveOptions = new LiveOptions(settings, parseRaftOptions, options.settings)
  }

  /** Installs an extension, and returns the state that it works on. */
  extend(extension: RaftExtension): RaftState {
    this.extension = extension
    return this.raft
  }

  step({ nowUs, inputs }: StepInput): Output {
    const { raft } = this
    this.detectStall(nowUs - raft.nowUs)
    raft.nowUs = nowUs
    for (const input of inputs) this.handleInput(input)
    advanceCommit(raft)
    applyCommitted(raft)
    this.extension?.afterApply()
    confirmReads(raft)
    startReadRound(raft)
    // In a one-node cluster the leader alone is a quorum, so the heartbeat round is already confirmed.
    confirmReads(raft)
    installCompleteSnapshot(raft)
    serveFollowerReads(raft)
    advanceMembership(raft)
    advanceTransfer(raft)
    writeSnapshot(raft)
    notifyRefusedClients(raft)
    replicate(raft)
    this.reportCommit()
    assert(raft.applied <= raft.log.commit && raft.log.commit <= raft.log.last, 'applied ≤ commit ≤ last')
    return raft.finishStep(this.deadline())
  }

  progress(nowUs: number): NodeProgress {
    const { electionDeadlineUs, options } = this.raft
    const reachedQuorums = reachedQuorumsOf(this.raft, nowUs)
    if (!Number.isFinite(electionDeadlineUs) || !canCampaign(this.raft)) return { reachedQuorums }
    const leftMs = Math.max(0, Math.ceil((electionDeadlineUs - nowUs) / 1000))
    return { reachedQuorums, electionTimer: { leftMs, maxMs: options.electionMaxUs / 1000 } }
  }

  /** The voters that have not answered this node's bid to lead; empty unless it is a candidate or a pre-candidate. */
  get silentVoters(): EndpointId[] {
    return silentVoters(this.raft)
  }

  shownState(): object {
    return shownRaftState(this.raft)
  }

  pendingTimers(): readonly MachineTimer[] {
    return raftTimers(this.raft)
  }

  get dropped(): ReadonlyMap<string, number> {
    return this.raft.dropped
  }

  workOf(_from: EndpointId, message: unknown): Work | null {
    return workOf(this.raft, message)
  }

  inspect(query: InspectQuery): unknown {
    return inspectRaft(this.raft, query)
  }

  /** The incarnation in which this node lost its disk; 0 if it never did or has been readmitted. */
  get lostIn(): number {
    return this.raft.lostDisk ? this.raft.lostIn : 0
  }

  /** Lets a wiped node vote again. Safe only if all nodes were wiped at once, so that no earlier vote or acknowledgement matters. */
  rebootstrap(): void {
    this.raft.clearDiskLoss()
    resetElectionTimer(this.raft)
  }

  /**
   * Restarts the leader's timeout for hearing from a quorum (CheckQuorum) if this process was stalled, since the silence was then not the
   * followers' fault.
   */
  private detectStall(gapUs: number): void {
    const { leadership, options } = this.raft
    if (leadership === null || gapUs <= Math.max(options.electionMinUs, 2 * options.heartbeatUs)) return
    leadership.listeningSinceUs = this.raft.nowUs + gapUs
  }

  private handleInput(input: Input): void {
    switch (input.kind) {
      case 'start':
        this.start(input)
        return
      case 'message':
        if (input.queue !== undefined) dispatchQueued(this.raft, input.from, input.message, input.queue)
        else if (this.extension?.receive(input.from, input.message) !== true) dispatchMessage(this.raft, input.from, input.message)
        return
      case 'stored':
        if (input.stream === 'log') this.handleSynced(input.upTo)
        else this.raft.bulkDurable = Math.max(this.raft.bulkDurable, input.upTo)
        return
      case 'tick':
        this.tick()
        return
      case 'control':
        this.control(input.control)
        return
      default:
        unreachable(input)
        return
    }
  }

  private start({ log, bulk, lostDisk, incarnation }: Extract<Input, { kind: 'start' }>): void {
    const { raft } = this
    assert(raft.position === 0, 'start comes first and once')
    raft.incarnation = incarnation
    const hasLegacyLoss = recoverFromWal(raft, log, bulk)
    raft.recoveredLast = raft.log.last
    honourOldPromises(raft)
    raft.bulkDurable = raft.bulkPosition
    this.handleSynced(raft.position)
    // If the stored term is below the log's last term, the term record was lost. Raise the term, so as never to vote in an old one.
    if (raft.term < raft.log.lastTerm) raft.setHardState(raft.log.lastTerm, null)
    // The runtime reports a lost disk in every later incarnation too, so record the loss only once.
    if ((lostDisk || hasLegacyLoss) && raft.lostIn === 0) {
      raft.recordDiskLoss()
      raft.emit('lost-disk')
    }
    if (!canCampaign(raft)) return
    if (log.length > 0) {
      resetElectionTimer(raft)
      return
    }
    raft.electionDeadlineUs = raft.nowUs + raft.random.between(FIRST_TIMEOUT_US[0], FIRST_TIMEOUT_US[1])
  }

  private handleSynced(upTo: number): void {
    const { raft } = this
    assert(upTo <= raft.position, () => `stored ${upTo} was never written (${raft.position})`)
    // Fsync completions may arrive out of order; a higher position covers the lower ones.
    raft.durable = Math.max(raft.durable, upTo)
    compactIfDurable(raft)
    raft.log.markDurable(raft.durable)
    countOwnVote(raft)
  }

  private tick(): void {
    const { raft } = this
    retryReadIndex(raft)
    if (raft.leadership !== null) {
      this.leaderTick()
      return
    }
    if (raft.candidacy !== null && raft.nowUs >= raft.candidacy.resendUs && raft.nowUs < raft.electionDeadlineUs) requestVotes(raft)
    if (raft.nowUs >= raft.electionDeadlineUs) campaign(raft)
  }

  private leaderTick(): void {
    const { raft } = this
    const { leadership, options } = raft
    if (leadership === null) return
    if (raft.nowUs >= checkQuorumDeadlineUs(raft)) {
      reached(situations.quorumLost)
      becomeFollower(raft, raft.term, null, QUORUM_LOST)
      return
    }
    if (raft.nowUs < leadership.nextHeartbeatUs) {
      broadcastSlowReadRound(raft)
      return
    }
    // Schedule the next heartbeat from the previous deadline, not from now. Otherwise timer delays accumulate, and nodes that share a
    // machine fall into lockstep.
    const next = leadership.nextHeartbeatUs + options.heartbeatUs
    leadership.nextHeartbeatUs = next > raft.nowUs ? next : raft.nowUs + options.heartbeatUs
    recordLeaderWaits(raft, leadership)
    sendHeartbeats(raft)
    assignReadsToRound(raft)
  }

  private control(control: Control): void {
    if (control.type !== 'set') {
      this.raft.drop('control-not-for-a-node')
      return
    }
    if (this.extension?.set(control.name, control.value) === true) return
    const { raft } = this
    const why = this.liveOptions.set(control.name, control.value)
    raft.options = this.liveOptions.now
    if (why === null) this.clampElectionDeadline()
    else raft.emit('setting-refused', { name: control.name, why })
  }

  /**
   * Brings the election deadline forward if the timeout setting was shortened. With no leader, no heartbeat would arrive to replace the old
   * deadline.
   */
  private clampElectionDeadline(): void {
    const { raft } = this
    const latest = raft.nowUs + raft.options.electionMaxUs
    if (Number.isFinite(raft.electionDeadlineUs) && raft.electionDeadlineUs > latest) resetElectionTimer(raft)
  }

  private deadline(): number {
    const { leadership, candidacy, electionDeadlineUs } = this.raft
    if (leadership !== null) {
      return Math.min(
        leadership.nextHeartbeatUs,
        leadership.nextSendUs,
        leadership.readRounds.broadcastAtUs,
        checkQuorumDeadlineUs(this.raft),
      )
    }
    const resendUs = candidacy?.resendUs ?? Number.POSITIVE_INFINITY
    const askUs = readIndexRetryUs(this.raft)
    return Math.min(electionDeadlineUs, resendUs, askUs)
  }

  private reportCommit(): void {
    const { raft } = this
    const { commit } = raft.log
    if (commit === raft.reportedCommit || raft.nowUs - raft.lastCommitEventUs < COMMIT_EVENT_INTERVAL_US) return
    raft.emit('commit', { from: raft.reportedCommit + 1, to: commit, term: raft.log.termAt(commit) })
    raft.reportedCommit = commit
    raft.lastCommitEventUs = raft.nowUs
  }
}
