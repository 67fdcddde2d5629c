/**
 * Everything a Raft node knows, and the effects of the step under way. The rules live in the files beside this one, as
 * functions over this state: roles, election, replication, reads, requests.
 */
import { assert } from '../../machine/assert.ts'
import {
  type EndpointId,
  emptyOutput,
  type MachineEvent,
  type Message,
  type Output,
  type Send,
  type Stream,
} from '../../machine/contract.ts'
import type { Random } from '../../machine/random.ts'
import type { BoundedMap } from '../bounded-map.ts'
import { Attempts } from '../led/attempts.ts'
import type { ChangeAnswer } from '../led/messages.ts'
import { Store } from '../led/store.ts'
import type { MakeOwner } from '../led/stores/stores.ts'
import { TurnedAwayClients } from '../led/turned-away.ts'
import type { NodeRoleOptions } from '../mode.ts'
import { type Bug, readBug } from './bugs.ts'
import type { CatchUp } from './catch-up.ts'
import { type Command, type DecodedEntry, encodeEntry, encodeHard, type LogRecord } from './entry.ts'
import type { Lease } from './lease.ts'
import { RaftLog } from './log.ts'
import { LogClock } from './log-clock.ts'
import { Membership } from './membership.ts'
import type { PeerMessage, RaftMessage } from './messages.ts'
import type { Progress } from './progress.ts'
import { FollowerReads, type LeaderReads } from './read-queues.ts'
import type { ReadRounds } from './read-rounds.ts'
import { type RaftOptions, readOptions } from './settings.ts'
import { Snapshots } from './snapshots.ts'
import type { Transfer } from './transfer.ts'

export type Role = 'follower' | 'pre-candidate' | 'candidate' | 'leader'

/** A round of asking for votes, or for pre-votes. */
export interface Candidacy {
  /** The term asked for. */
  readonly term: number
  /** A set of voters, not a count: a doubled datagram is one vote. */
  readonly answers: Map<EndpointId, boolean>
  /** Our own vote counts once the record that holds it, at this position, is durable. 0: it waits for nothing. */
  ownVoteAt: number
  resendUs: number
  /** The leader itself asked for this election. */
  readonly handed: boolean
}

export interface Waiter {
  readonly client: EndpointId
  readonly request: string
  readonly attempt: number
  /** The first attempt that came, where this one is a copy. */
  readonly heard?: number
}

export interface Leadership {
  readonly progress: Map<EndpointId, Progress>
  /** Our own count of heartbeat rounds. */
  round: number
  nextHeartbeatUs: number
  /** The newest entry that may leave for the followers, and since when. */
  released: number
  releasedUs: number
  /** When something that waits to be sent has to leave; Infinity when nothing waits. */
  nextSendUs: number
  /** When the commit index last moved. */
  committedUs: number
  /** Check-quorum measures silence from here at the earliest. */
  listeningSinceUs: number
  /** Who waits for the entry at this index. */
  readonly waiters: Map<number, Waiter>
  /** The request of each session that is on its way through the log: a copy of it needs no second entry. */
  readonly underWay: Map<number, { readonly serial: number; readonly index: number; readonly sinceUs: number }>
  readonly reads: LeaderReads
  readonly readRounds: ReadRounds
  readonly lease: Lease
  uncommittedBytes: number
  /** Learners that are to be promoted. */
  readonly catchUps: Map<EndpointId, CatchUp>
  /** By request that would leave fewer voters: the heartbeat round after which those that stay have to answer first. */
  readonly proofs: BoundedMap<string, number>
  /** By request: what was refused for certain. */
  readonly refusedChanges: BoundedMap<string, ChangeAnswer>
  /** The requests for which this leader began a change. */
  readonly begunChanges: BoundedMap<string, true>
  transfer: Transfer | null
}

/** Requests that are remembered; each comes from a person. */
export const MOST_REFUSED = 256

export class RaftState {
  readonly id: EndpointId
  readonly bug: Bug
  readonly random: Random
  readonly log: RaftLog
  readonly store: Store
  readonly snapshots = new Snapshots()
  readonly attempts = new Attempts()
  readonly clock = new LogClock()
  readonly followerReads = new FollowerReads()
  readonly dropped = new Map<string, number>()
  readonly turnedAway = new TurnedAwayClients()
  options: RaftOptions

  nowUs = 0
  life = 1
  /** The life in which it found its disk gone; 0: it never did. */
  lostIn = 0
  term = 0
  vote: EndpointId | null = null
  role: Role = 'follower'
  /** Known leader of this term. */
  leader: EndpointId | null = null
  candidacy: Candidacy | null = null
  leadership: Leadership | null = null
  applied = 0
  /** Follower: up to here an append of this term, to this life, met our log. Only that much is the leader's log for certain. */
  proven = 0
  electionDeadlineUs = Number.POSITIVE_INFINITY
  lastLeaderContactUs = Number.NEGATIVE_INFINITY
  /** Until then it elects nobody: it has promised that to a leader, or may have before it restarted. */
  boundUntilUs = Number.NEGATIVE_INFINITY
  /** The longest time for which a promise of its may still hold, and the record that says so. */
  longestPromiseUs = 0
  private promiseAt = 0
  /** How long a promise leaders ask for now, and since when no other length. */
  private asked = { us: 0, sinceUs: 0 }
  /** Reads that it answered under a lease. */
  leaseReads = 0
  electionsStarted = 0
  electionsWon = 0
  /** Records of the `log` stream: handed out, and known durable. */
  position = 0
  durable = 0
  /** The same of the `bulk` stream, which has the chunks of snapshots. */
  bulkPosition = 0
  bulkDurable = 0
  lastCommitEventUs = Number.NEGATIVE_INFINITY
  reportedCommit = 0
  /** Where the log ended when this life began. */
  recoveredLast = 0
  private hardChanged = false
  private output: Output = emptyOutput()
  private gated: Send[] = []

  /** `makeOwner`: where this cluster is one of several, and has only some of the keys. */
  constructor(given: NodeRoleOptions, makeOwner: MakeOwner | null = null) {
    this.id = given.id
    this.bug = readBug(given.bug)
    this.random = given.random
    this.options = readOptions(given.settings)
    this.log = new RaftLog(new Membership({ voters: given.members }))
    this.store = new Store(this.options.sessions, this.bug, makeOwner)
  }

  /** Who belongs to the cluster: the newest that stands in the log, committed or not. */
  get membership(): Membership {
    const { commit, configurations } = this.log
    if (this.bug === 'members-at-commit') return configurations.at(commit)
    const { newest } = configurations
    return this.bug === 'new-majority-only' ? new Membership({ ...newest, outgoing: [] }) : newest
  }

  /**
   * It cannot know how it voted and what it acknowledged, so it does neither vote nor count, until the others have taken it in anew: those
   * who could miss its word are a minority by then. One that is removed later remembers what it did since.
   */
  get lostDisk(): boolean {
    if (this.lostIn === 0 || this.bug === 'trust-wiped') return false
    const told = this.membership.has(this.id) ? this.membership : this.log.configurations.newestWith(this.id)
    return told?.trusts(this.id, this.lostIn) !== true
  }

  send(to: EndpointId, message: RaftMessage): void {
    this.output.send.push({ to, message })
  }

  /** Leaves once all that the `bulk` stream was given so far is durable. */
  sendOnceKept(to: EndpointId, message: PeerMessage): void {
    if (this.bulkPosition <= this.bulkDurable) this.send(to, message)
    else this.output.sendAfter.push({ to, message, stream: 'bulk', upTo: this.bulkPosition })
  }

  /** Leaves once everything stored so far, this step included, is durable: votes and acknowledgements promise it. */
  sendDurably(to: EndpointId, message: PeerMessage): void {
    this.gated.push({ to, message })
  }

  emit(type: string, fields: Readonly<Record<string, unknown>> = {}): void {
    const event: MachineEvent = { type, ...fields }
    this.output.events.push(event)
  }

  drop(reason: string): void {
    this.dropped.set(reason, (this.dropped.get(reason) ?? 0) + 1)
  }

  setHardState(term: number, vote: EndpointId | null): void {
    assert(term >= this.term, `term would go back from ${this.term} to ${term}`)
    if (term === this.term && vote === this.vote) return
    // A vote given in this step gets its own record, though the next term already follows it.
    if (term > this.term && this.vote !== null) this.storeHardState()
    if (term > this.term) this.proven = 0
    this.term = term
    this.vote = vote
    this.hardChanged = true
  }

  /** What a record on disk says; it need not be written again. */
  recoverHardState({ term, vote, lostIn, promiseUs }: Extract<LogRecord, { kind: 'hard' }>): void {
    assert(term >= this.term, `stored term goes back from ${this.term} to ${term}`)
    this.term = term
    this.vote = vote
    this.lostIn = lostIn
    this.longestPromiseUs = promiseUs
  }

  /** What it promised in earlier lives is forgotten. */
  loseDisk(): void {
    this.lostIn = this.life
    this.hardChanged = true
  }

  forgetLoss(): void {
    this.lostIn = 0
    this.hardChanged = true
  }

  /** True once the disk has it. */
  storeLongestPromise(us: number): boolean {
    if (us !== this.asked.us) this.asked = { us, sinceUs: this.nowUs }
    // All longer ones are over by now. Kept for ever, they would hold up the first election after each restart.
    if (us < this.longestPromiseUs && this.nowUs - this.asked.sinceUs >= this.longestPromiseUs) {
      this.longestPromiseUs = us
      this.hardChanged = true
    }
    if (us > this.longestPromiseUs) {
      this.longestPromiseUs = us
      this.hardChanged = true
      this.promiseAt = this.storeHardState()
    }
    return this.durable >= this.promiseAt
  }

  /** Writes the hard state if it changed, and tells the position of the record that holds it. */
  storeHardState(): number {
    if (!this.hardChanged) return this.position
    this.hardChanged = false
    const vote = this.bug === 'forget-vote' ? null : this.vote
    return this.storeRecord(encodeHard(this.term, vote, this.longestPromiseUs, this.lostIn))
  }

  storeRecord(bytes: Uint8Array): number {
    this.output.store.push({ stream: 'log', bytes })
    this.position++
    return this.position
  }

  storeBulk(bytes: Uint8Array): number {
    this.output.store.push({ stream: 'bulk', bytes })
    this.bulkPosition++
    return this.bulkPosition
  }

  /** Says term, vote and a lost disk once more, so that the records before may go; answers where. */
  restate(): number {
    this.hardChanged = true
    return this.storeHardState()
  }

  /** Nothing up to this record of the stream is needed any more. */
  compact(stream: Stream, upTo: number): void {
    if (upTo > 0) this.output.compact.push({ stream, upTo })
  }

  /** The entry of a new command in our own term. */
  appendOwn(command: Command): DecodedEntry {
    const entry = encodeEntry(this.log.last + 1, this.term, command)
    this.appendEntry(entry)
    return entry
  }

  appendEntry(entry: DecodedEntry): void {
    // The term first: an entry of term t is never durable while term t is not.
    this.storeHardState()
    this.log.append(entry, this.storeRecord(entry.bytes))
  }

  /** Ends the step: stores what changed, releases what may leave at once, gates the rest. */
  finish(deadlineUs: number): Output {
    this.storeHardState()
    const messages: readonly { to: EndpointId; message: Message }[] = this.gated
    for (const { to, message } of messages) {
      if (this.position <= this.durable || this.bug === 'reply-before-sync') this.output.send.push({ to, message })
      else this.output.sendAfter.push({ to, message, stream: 'log', upTo: this.position })
    }
    const done = this.output
    done.deadlineUs = deadlineUs
    this.output = emptyOutput()
    this.gated = []
    return done
  }
}
