/** Checks two-phase commit: the groups, the coordinator and the client must agree on each transaction, and a commit needs every vote. */
import { Violation } from '../../../../sim/invariants/invariant-checker.ts'
import type { BufferedWrite, CommitPlan, Outcome } from '../../transactions/messages.ts'

export interface Vote {
  readonly timestamp: number
  readonly plan: CommitPlan
  readonly writes: readonly BufferedWrite[]
}

interface CommitRecord {
  /** The yes votes, by group. */
  readonly votes: Map<string, Vote>
  /** The first outcome that anyone logged or was told, and who that was. */
  first: { readonly outcome: Outcome; readonly site: string } | null
  /** The keys of which the transaction has made a version. */
  readonly storedKeys: Set<string>
  isReportedFailed: boolean
}

export class CommitLedger {
  /** One record for each attempt of a transaction, by its id. */
  readonly #records = new Map<string, CommitRecord>()
  #commitCount = 0

  get commitCount(): number {
    return this.#commitCount
  }

  /** Returns the commit timestamp, or null if the attempt is undecided or aborted. */
  timestampOf(id: string): number | null {
    const outcome = this.#records.get(id)?.first?.outcome
    return typeof outcome === 'number' ? outcome : null
  }

  votesOf(id: string): readonly Vote[] {
    return [...(this.#records.get(id)?.votes.values() ?? [])]
  }

  voteOf(id: string, group: string): Vote | undefined {
    return this.#records.get(id)?.votes.get(group)
  }

  onVote(id: string, group: string, vote: Vote): void {
    if (this.timestampOf(id) !== null)
      throw new Violation('one outcome', `${group} prepares the transaction "${id}", which has committed already`)
    this.#recordOf(id).votes.set(group, vote)
  }

  /** Takes the outcome that a coordinator logged, a prepared group applied, or a client was told. Returns true for a new commit. */
  onOutcome(id: string, site: string, outcome: Outcome): boolean {
    const record = this.#recordOf(id)
    if (record.first !== null) {
      const [before, now] = [describeOutcome(record.first.outcome), describeOutcome(outcome)]
      if (before !== now)
        throw new Violation(
          'one outcome',
          `the transaction "${id}" ${before} according to ${record.first.site}, but ${now} according to ${site}`,
        )
      return false
    }
    record.first = { outcome, site }
    if (typeof outcome !== 'number') return false
    checkVotes(id, record.votes, outcome)
    if (record.isReportedFailed)
      throw new Violation('true outcome', `the transaction "${id}" commits after its client reported that it failed`)
    this.#commitCount++
    return true
  }

  /** Takes a new version. A writer that has never voted is a plain write, which is not checked here. */
  onVersion(writer: string, key: string, value: string | null, timestamp: number): void {
    const record = this.#records.get(writer)
    if (record === undefined || record.votes.size === 0) return
    const isPrepared = this.votesOf(writer).some(({ writes }) => writes.some((write) => write[0] === key && write[1] === value))
    if (!isPrepared)
      throw new Violation(
        'all or nothing',
        `the transaction "${writer}" stores a value of the key "${key}" that was not among its writes in the prepare phase`,
      )
    if (timestamp !== this.timestampOf(writer)) {
      const outcome = record.first === null ? 'is undecided' : describeOutcome(record.first.outcome)
      throw new Violation(
        'one outcome',
        `the transaction "${writer}" ${outcome}, but its version of the key "${key}" has the timestamp ${timestamp}`,
      )
    }
    record.storedKeys.add(key)
  }

  /** Takes the definite result that a client reports for a transaction, with the ids of all its attempts. */
  onReport(attempts: readonly string[], outcome: 'ok' | 'fail'): void {
    const [committed, again] = attempts.filter((id) => this.timestampOf(id) !== null)
    if (again !== undefined) throw new Violation('exactly once', `one transaction committed as ${committed}, and again as ${again}`)
    if (outcome === 'fail' && committed !== undefined)
      throw new Violation('true outcome', `the transaction "${committed}" has committed, but its client reports that it failed`)
    for (const id of attempts) if (id !== committed) this.#recordOf(id).isReportedFailed = true
  }

  /** Checks that every committed transaction has stored all its writes. Call it when no transaction is prepared. */
  checkAllStored(): void {
    for (const [id, { votes, storedKeys }] of this.#records) {
      if (this.timestampOf(id) === null) continue
      for (const [group, { writes }] of votes) {
        const lost = writes.find(([key]) => !storedKeys.has(key))
        if (lost !== undefined)
          throw new Violation(
            'all or nothing',
            `the transaction "${id}" has committed, but ${group} never stored its write to the key "${lost[0]}"`,
          )
      }
    }
  }

  #recordOf(id: string): CommitRecord {
    return this.#records.getOrInsertComputed(id, () => ({ votes: new Map(), first: null, storedKeys: new Set(), isReportedFailed: false }))
  }
}

function describeOutcome(outcome: Outcome): string {
  return typeof outcome === 'number' ? `committed at ${outcome}` : 'aborted'
}

function checkVotes(id: string, votes: ReadonlyMap<string, Vote>, timestamp: number): void {
  if (votes.size === 0) throw new Violation('all voted yes', `the transaction "${id}" commits, although no group has voted to commit it`)
  for (const group of [...votes.values()].flatMap(({ plan }) => plan.participants)) {
    const vote = votes.get(group)
    if (vote === undefined) throw new Violation('all voted yes', `the transaction "${id}" commits without the vote of ${group}`)
    if (vote.timestamp > timestamp)
      throw new Violation(
        'all voted yes',
        `the transaction "${id}" commits at timestamp ${timestamp}, but the vote of ${group} requires ${vote.timestamp} or later`,
      )
  }
}
