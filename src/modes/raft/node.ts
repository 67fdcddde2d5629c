/** The Raft node: takes a step's inputs in order, then does what they have made possible, once. */

import { assert, unreachable } from '../../machine/assert.ts'
import type { Control, Input, InspectQuery, Machine, Output, StepInput } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import type { MakeOwner } from '../led/stores/stores.ts'
import type { NodeRoleOptions, Settings } from '../mode.ts'
import { askForVotes, campaign, countOwnVote } from './election.ts'
import { inspect } from './inspect.ts'
import { waitForOldPromises } from './lease.ts'
import { tendMembers } from './members.ts'
import { askAll, confirmReads, coverReads, repeatReadQuestion, serveFollowerReads, startReadRound } from './reads.ts'
import { receive } from './receive.ts'
import { recover } from './recovery.ts'
import { tellOfLeader } from './refusal.ts'
import { advanceCommit, heartbeat, replicate } from './replication.ts'
import { applyCommitted } from './requests.ts'
import { becomeFollower, drawElectionDeadline, mayLead, stepsDownAtUs } from './roles.ts'
import { readOptions, settings } from './settings.ts'
import { situations } from './situations.ts'
import { installWhole } from './snapshot-receiving.ts'
import { writeSnapshot } from './snapshot-taking.ts'
import { dropReplaced } from './snapshots.ts'
import { RaftState } from './state.ts'
import { tendTransfer } from './transfer.ts'

/** A fresh cluster should not wait a whole election timeout for its first leader. */
const FIRST_TIMEOUT_US = [20_000, 150_000] as const
/** At most one commit event in this time: they are for people. */
const COMMIT_EVENT_US = 50_000

export class RaftNode implements Machine {
  private readonly raft: RaftState
  private given: Settings

  /** Throws RangeError for settings that do not parse and for an unknown bug. */
  constructor(options: NodeRoleOptions, makeOwner: MakeOwner | null = null) {
    this.raft = new RaftState(options, makeOwner)
    this.given = options.settings
  }

  step({ nowUs, inputs }: StepInput): Output {
    const { raft } = this
    this.noticeStall(nowUs - raft.nowUs)
    raft.nowUs = nowUs
    for (const input of inputs) this.take(input)
    advanceCommit(raft)
    applyCommitted(raft)
    confirmReads(raft)
    startReadRound(raft)
    // A cluster of one has confirmed the round by starting it.
    confirmReads(raft)
    installWhole(raft)
    serveFollowerReads(raft)
    tendMembers(raft)
    tendTransfer(raft)
    writeSnapshot(raft)
    tellOfLeader(raft)
    replicate(raft)
    this.reportCommit()
    assert(raft.applied <= raft.log.commit && raft.log.commit <= raft.log.last, 'applied ≤ commit ≤ last')
    return raft.finish(this.deadline())
  }

  inspect(query: InspectQuery): unknown {
    return inspect(this.raft, query)
  }

  /** The life in which it lost what it had promised; 0: its word counts. */
  get lostIn(): number {
    return this.raft.lostDisk ? this.raft.lostIn : 0
  }

  /** For those that all lost their disks at one time: there is no promise left that its word could break. */
  beginAnew(): void {
    this.raft.forgetLoss()
    drawElectionDeadline(this.raft)
  }

  /** After a stall of our own, silence says nothing about the others: check-quorum listens afresh. */
  private noticeStall(gapUs: number): void {
    const { leadership, options } = this.raft
    if (leadership === null || gapUs <= Math.max(options.electionMinUs, 2 * options.heartbeatUs)) return
    leadership.listeningSinceUs = this.raft.nowUs + gapUs
  }

  private take(input: Input): void {
    switch (input.kind) {
      case 'start':
        this.start(input)
        return
      case 'message':
        receive(this.raft, input.from, input.message)
        return
      case 'stored':
        if (input.stream === 'log') this.stored(input.upTo)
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
    raft.life = incarnation
    const hasLost = recover(raft, log, bulk)
    raft.recoveredLast = raft.log.last
    waitForOldPromises(raft)
    raft.bulkDurable = raft.bulkPosition
    this.stored(raft.position)
    // A term that is behind the log's own can only be a hard state that was lost: never vote below the log.
    if (raft.term < raft.log.lastTerm) raft.setHardState(raft.log.lastTerm, null)
    // The host says it in each later life as well: by then it may be an old story.
    if ((lostDisk || hasLost) && raft.lostIn === 0) {
      raft.loseDisk()
      raft.emit('lost-disk')
    }
    if (!mayLead(raft)) return
    if (log.length > 0) {
      drawElectionDeadline(raft)
      return
    }
    raft.electionDeadlineUs = raft.nowUs + raft.random.between(FIRST_TIMEOUT_US[0], FIRST_TIMEOUT_US[1])
  }

  private stored(upTo: number): void {
    const { raft } = this
    assert(upTo <= raft.position, () => `stored ${upTo} was never written (${raft.position})`)
    // Completions may come out of order; a later one covers the earlier.
    raft.durable = Math.max(raft.durable, upTo)
    dropReplaced(raft)
    raft.log.storedUpTo(raft.durable)
    countOwnVote(raft)
  }

  private tick(): void {
    const { raft } = this
    repeatReadQuestion(raft)
    if (raft.leadership !== null) {
      this.leaderTick()
      return
    }
    if (raft.candidacy !== null && raft.nowUs >= raft.candidacy.resendUs && raft.nowUs < raft.electionDeadlineUs) askForVotes(raft)
    if (raft.nowUs >= raft.electionDeadlineUs) campaign(raft)
  }

  private leaderTick(): void {
    const { raft } = this
    const { leadership, options } = raft
    if (leadership === null) return
    if (raft.nowUs >= stepsDownAtUs(raft)) {
      reached(situations.quorumLost)
      becomeFollower(raft, raft.term, null, 'it cannot reach a majority')
      return
    }
    if (raft.nowUs < leadership.nextHeartbeatUs) {
      askAll(raft)
      return
    }
    // From the last deadline, not from now, or lateness adds up and the nodes of a machine drift into one phase.
    const next = leadership.nextHeartbeatUs + options.heartbeatUs
    leadership.nextHeartbeatUs = next > raft.nowUs ? next : raft.nowUs + options.heartbeatUs
    heartbeat(raft)
    coverReads(raft)
  }

  private control(control: Control): void {
    if (control.type !== 'set') {
      this.raft.drop('control-not-for-a-node')
      return
    }
    const { raft } = this
    const spec = settings.find((item) => item.name === control.name)
    if (spec?.live !== true) {
      raft.emit('setting-refused', { name: control.name, why: 'not a live setting' })
      return
    }
    const changed = { ...this.given, [control.name]: control.value }
    try {
      raft.options = readOptions(changed)
      this.given = changed
      this.shortenWait()
    } catch (error) {
      raft.emit('setting-refused', { name: control.name, why: error instanceof Error ? error.message : String(error) })
    }
  }

  /** A shorter election timeout counts at once: without a leader no heartbeat would come and draw it. */
  private shortenWait(): void {
    const { raft } = this
    const latest = raft.nowUs + raft.options.electionMaxUs
    if (Number.isFinite(raft.electionDeadlineUs) && raft.electionDeadlineUs > latest) drawElectionDeadline(raft)
  }

  private deadline(): number {
    const { leadership, candidacy, electionDeadlineUs, options, followerReads } = this.raft
    if (leadership !== null) {
      return Math.min(leadership.nextHeartbeatUs, leadership.nextSendUs, leadership.readRounds.askAllUs, stepsDownAtUs(this.raft))
    }
    const resendUs = candidacy?.resendUs ?? Number.POSITIVE_INFINITY
    const askUs = followerReads.asked === null ? Number.POSITIVE_INFINITY : followerReads.asked.sentUs + options.heartbeatUs
    return Math.min(electionDeadlineUs, resendUs, askUs)
  }

  private reportCommit(): void {
    const { raft } = this
    const { commit } = raft.log
    if (commit === raft.reportedCommit || raft.nowUs - raft.lastCommitEventUs < COMMIT_EVENT_US) return
    raft.emit('commit', { from: raft.reportedCommit + 1, to: commit, term: raft.log.termAt(commit) })
    raft.reportedCommit = commit
    raft.lastCommitEventUs = raft.nowUs
  }
}
