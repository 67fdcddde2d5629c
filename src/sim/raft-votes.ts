/** The rules for one node's terms and votes (§5.1, §5.2, §5.4.1), judged at the step that breaks them, whether or not a second leader follows. */
import type { EndpointId } from '../machine/contract.ts'
import type { RaftMessage } from '../modes/raft/messages.ts'
import { Violation } from './monitor.ts'
import { isQuorum } from './raft-members.ts'
import type { RaftStep } from './raft-step.ts'

/** Messages whose term every receiver must adopt. A request for votes may be ignored while a leader is heard. */
const BINDING_TERMS: ReadonlySet<RaftMessage['type']> = new Set([
  'append',
  'heartbeat',
  'snapshot',
  'vote-reply',
  'append-reply',
  'heartbeat-reply',
  'snapshot-reply',
] as const)

export class VoteRules {
  /** By term: the voters whose grants this node has heard. */
  readonly #grants = new Map<number, Set<EndpointId>>()
  /** The end of its promises to elect nobody but its leader, on its own clock. They outlast a restart. */
  #promisedUntilUs = Number.NEGATIVE_INFINITY

  /** A node that lost its disk cannot know what it promised. It does not vote until it is taken in anew. */
  wiped(): void {
    this.#promisedUntilUs = Number.NEGATIVE_INFINITY
  }

  stepped(step: RaftStep): void {
    const { id, nowUs, before, after } = step
    for (const { peer, message } of step.heard) {
      if (message.type === 'vote-reply' && message.granted) {
        this.#grants.set(message.term, (this.#grants.get(message.term) ?? new Set<EndpointId>()).add(peer))
      }
      if (BINDING_TERMS.has(message.type) && 'term' in message && message.term > after.term) {
        throw new Violation('higher term', `${id} stays in term ${after.term} after a message of ${peer} in term ${message.term}`)
      }
    }
    if (before !== null && after.vote !== null && (after.vote !== before.vote || after.term !== before.term)) this.#votes(step)
    for (const { type, term } of step.events) if (type === 'became-leader') this.#wins(step, Number(term))
    for (const { peer, message } of step.said) {
      if ('lost' in message && !message.lost && isUntrusted(step)) {
        throw new Violation('lost disk', `${id} lost its disk and was not taken in anew, but lets ${peer} count it`)
      }
      if (message.type === 'heartbeat-reply') this.#promisedUntilUs = Math.max(this.#promisedUntilUs, nowUs + (message.promiseUs ?? 0))
    }
  }

  /** It gave a new vote, to itself or to another node. */
  #votes(step: RaftStep): void {
    const { id, nowUs, after, heard, appended, log } = step
    const votes = `${id} votes for ${after.vote} in term ${after.term}`
    if (isUntrusted(step)) throw new Violation('lost disk', `${votes}, but it lost its disk and was not taken in anew`)
    // A leader that hands over releases its voters.
    const isReleased = heard.some(({ message }) => message.type === 'timeout-now' || (message.type === 'vote' && message.handed === true))
    if (nowUs < this.#promisedUntilUs && !isReleased) {
      throw new Violation('lease', `${votes}, ${this.#promisedUntilUs - nowUs} µs before its promise to a leader ends`)
    }
    // Where the step changed the log, the log at the moment of the vote is unknown.
    if (after.vote === id || appended.length > 0 || step.before?.last !== log.last) return
    const lastTerm = log.termAt(log.last) ?? 0
    const requests = heard.flatMap(({ peer, message }) => (peer === after.vote && message.type === 'vote' ? [message] : []))
    const behind = requests.filter((ask) => ask.lastTerm < lastTerm || (ask.lastTerm === lastTerm && ask.lastIndex < log.last))
    if (behind.length > 0 && behind.length === requests.length) {
      throw new Violation('election restriction', `${votes}, whose log is behind its own`)
    }
  }

  #wins({ id, memberships }: RaftStep, term: number): void {
    const voters = [id, ...(this.#grants.get(term) ?? [])]
    if (memberships.some((membership) => isQuorum(membership, (voter) => voters.includes(voter)))) return
    throw new Violation('election safety', `${id} leads term ${term} by the votes of ${voters.join(' ')}, which are no majority`)
  }
}

/** Its records say that it lost its disk, and its configuration still knows it from before the loss. */
function isUntrusted({ id, log: { lostIn }, memberships }: RaftStep): boolean {
  return lostIn > 0 && memberships.every((membership) => membership.has(id) && (membership.since[id] ?? 0) < lostIn)
}
