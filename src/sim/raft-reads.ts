/**
 * The rules for one node's reads (dissertation §6.4), judged when the node answers. A client sees a stale value only if its key has just
 * changed; these rules fire for any key.
 */
import type { EndpointId } from '../machine/contract.ts'
import { Violation } from './monitor.ts'
import type { RaftCanon } from './raft-canon.ts'
import { isQuorum } from './raft-members.ts'
import { ledThroughout, type RaftStep } from './raft-step.ts'

/** The cluster when the first copy of a read arrived. */
interface Arrival {
  readonly committed: number
  readonly newestTerm: number
  /** The term that the node led then; null if it did not lead. */
  readonly ledTerm: number | null
}

/** What a leader may base its lease on. Times are on its own clock. */
interface LeaseBasis {
  readonly term: number
  /** By heartbeat round: the earliest end of a promise made in answer to it. */
  readonly rounds: Map<number, number>
  /** By voter: the earliest end of its newest promise. */
  readonly promises: Map<EndpointId, number>
  offeredTo: EndpointId | null
}

export class ReadRules {
  readonly #canon: RaftCanon
  /** By asker and request. An answered read stays here, since the network may deliver another copy. */
  readonly #arrivals = new Map<string, Arrival>()
  #lease: LeaseBasis | null = null

  constructor(canon: RaftCanon) {
    this.#canon = canon
  }

  stepped(step: RaftStep): void {
    const { id, before, after } = step
    if (after.role === 'leader' && this.#lease?.term !== after.term) {
      this.#lease = { term: after.term, rounds: new Map(), promises: new Map(), offeredTo: null }
    }
    this.#hears(step)
    if (after.leaseReads > (before?.leaseReads ?? 0)) {
      this.#canon.readsAlone(id, after.term)
      this.#hasLease(step)
    }
    this.#says(step)
  }

  #hears(step: RaftStep): void {
    const lease = this.#lease
    for (const { peer, message } of step.heard) {
      if (message.type === 'read') this.#arrives(`${peer} ${message.request}`, step)
      else if (message.type === 'read-index') this.#arrives(`${peer} ${message.id}`, step)
      else if (message.type === 'heartbeat-reply' && message.promiseUs !== undefined && message.term === lease?.term) {
        lease.promises.set(peer, Math.max(lease.promises.get(peer) ?? 0, lease.rounds.get(message.round) ?? 0))
      }
    }
  }

  #says(step: RaftStep): void {
    const lease = this.#lease
    for (const { peer, message } of step.said) {
      if (message.type === 'reply') this.#answers(`${peer} ${message.request}`, step.after.applied, step)
      else if (message.type === 'read-index-reply' && message.index !== null) this.#answers(`${peer} ${message.id}`, message.index, step)
      else if (message.type === 'timeout-now' && message.term === lease?.term) lease.offeredTo = peer
      else if (message.type === 'heartbeat' && message.promiseUs !== undefined && message.term === lease?.term) {
        lease.rounds.set(message.round, step.nowUs + message.promiseUs)
      }
    }
  }

  #arrives(read: string, step: RaftStep): void {
    if (this.#arrivals.has(read)) return
    const { committed } = step
    const { newestTerm } = this.#canon
    this.#arrivals.set(read, { committed, newestTerm, ledTerm: ledThroughout(step) ? step.after.term : null })
  }

  /** `index`: the state that the answer shows. */
  #answers(read: string, index: number, { id, after, log }: RaftStep): void {
    const arrival = this.#arrivals.get(read)
    if (arrival === undefined) return
    if (index < arrival.committed) {
      const why = `${id} answers a read as of entry ${index}, but entry ${arrival.committed} was committed before the read arrived`
      throw new Violation('read safety', why)
    }
    if (after.role !== 'leader' || after.term !== arrival.ledTerm) return
    if (arrival.newestTerm > after.term) {
      const why = `${id} answers a read as leader of term ${after.term}, but term ${arrival.newestTerm} had a leader before the read arrived`
      throw new Violation('read safety', why)
    }
    if (log.termAt(after.commit) !== after.term) {
      throw new Violation('read safety', `${id} answers a read before an entry of its term ${after.term} is committed`)
    }
  }

  /** A lease needs running promises of a majority, and ends for good once the lead was offered: the offer may still arrive. */
  #hasLease({ id, nowUs, after, memberships }: RaftStep): void {
    const lease = this.#lease
    const reads = `${id} answers reads under its lease of term ${after.term}`
    if (lease !== null && lease.offeredTo !== null)
      throw new Violation('lease', `${reads}, after it offered the lead to ${lease.offeredTo}`)
    const isBound = (voter: EndpointId): boolean => voter === id || nowUs < (lease?.promises.get(voter) ?? 0)
    if (memberships.some((membership) => isQuorum(membership, isBound))) return
    throw new Violation('lease', `${reads}, without running promises of a majority`)
  }
}
