/**
 * What must hold of every change of a Raft cluster's members (dissertation §4), judged by the logs: no majority of one configuration misses a
 * majority of the next, a change waits for the one before it, and nobody is voter and learner at once.
 */
import type { EndpointId } from '../machine/contract.ts'
import { Membership } from '../modes/raft/membership.ts'
import { type About, membershipOf } from '../modes/raft/snapshot.ts'
import { Violation } from './monitor.ts'
import type { LogModel } from './raft-log-model.ts'
import type { RaftStatus } from './raft-status.ts'

export class MemberRules {
  readonly #founders: Membership

  constructor(founders: readonly EndpointId[]) {
    this.#founders = new Membership({ voters: founders })
  }

  /** The configuration in force for who has this log, or for the committed list. */
  inForce(log: { readonly membership: Membership | null }): Membership {
    return log.membership ?? this.#founders
  }

  /** A node goes by the newest configuration in its log, committed or not, and by the one before once that entry is cut (§4.1). */
  goesBy(node: EndpointId, log: LogModel, status: RaftStatus): void {
    const [claimed, logged] = [new Membership(status), this.inForce(log)]
    // A founder that left and returns with an empty disk is told of the other founders alone.
    const returns = log.membership === null && !claimed.has(node)
    if (claimed.words === (returns ? new Membership({ voters: logged.others(node) }) : logged).words) return
    throw new Violation('membership', `${node} goes by ${claimed.words}, but its log says ${logged.words}`)
  }

  /** A snapshot holds the configuration that was in force at its last entry, and no later one (§5.1). */
  snapshots(node: EndpointId, log: LogModel, about: About): void {
    const logged = log.entries[about.index - 1]?.membership ?? null
    const held = membershipOf(about)
    if (logged === null ? !held.isJoint && held.learners.length === 0 : JSON.stringify(held.data) === JSON.stringify(logged.data)) return
    const there = this.inForce({ membership: logged }).words
    throw new Violation(
      'snapshot',
      `the snapshot of ${node} up to entry ${about.index} holds ${held.words}, but the log had ${there} there`,
    )
  }

  /** Leader `node`, which has committed so much, appends this. */
  begins(node: EndpointId, log: LogModel, commit: number, next: Membership): void {
    const { membershipIndex } = log
    const before = this.inForce(log)
    // Until then a change of an earlier leader may still be in force elsewhere (the correction of 2015 to §4.1).
    if (log.termAt(commit) !== log.term) {
      throw new Violation('membership', `${node} goes to ${next.words} before an entry of its term ${log.term} is committed`)
    }
    // The second half of a change ends it, and begins none.
    const isBusy = before.isJoint && next.isJoint
    if (membershipIndex <= commit && !isBusy) return
    throw new Violation('membership', `${node} goes to ${next.words} before the change to ${before.words} is over`)
  }

  /** `node` has this next in its log. */
  changes(node: EndpointId, log: LogModel, next: Membership): void {
    const before = this.inForce(log)
    const both = next.voters.find((id) => next.learners.includes(id))
    if (both !== undefined) throw new Violation('membership', `${node} has ${both} as voter and as learner`)
    const missed = missedMajority(before, next)
    if (missed !== null) {
      throw new Violation(
        'membership',
        `${node} goes from ${before.words} to ${next.words}: ${missed.join(' ')} would decide without the others`,
      )
    }
  }
}

/** Counted here and not by `Membership`, so that a wrong majority in the servers is not also the monitor's. */
export function isQuorum({ voters, outgoing }: Membership, holds: (id: EndpointId) => boolean): boolean {
  const isMajority = (ids: readonly EndpointId[]): boolean => 2 * ids.filter(holds).length > ids.length
  return isMajority(voters) && (outgoing.length === 0 || isMajority(outgoing))
}

/** A majority of the one that has nobody in common with a majority of the other. */
function missedMajority(one: Membership, other: Membership): readonly EndpointId[] | null {
  const ids = [...new Set([...one.ids, ...other.ids])]
  for (let set = 0; set < 2 ** ids.length; set++) {
    const some = ids.filter((_, i) => (set & (1 << i)) !== 0)
    if (isQuorum(one, (id) => some.includes(id)) && isQuorum(other, (id) => !some.includes(id))) return some
  }
  return null
}
