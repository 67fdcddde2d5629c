/** The reference solution of the Paxos exercise. Each `me.bug` switches on a typical mistake. */
import { type Id, type Me, protocol } from 'splitbrain/protocol'
import { type ClientMessage, type Decree, type Proposal, rulesOf } from './rules.ts'

type Message =
  | ClientMessage
  | { type: 'prepare'; key: string; ballot: number }
  | { type: 'promise'; key: string; ballot: number; accepted: Proposal | null }
  | { type: 'accept'; key: string; ballot: number; value: string }
  | { type: 'accepted'; key: string; ballot: number }
  | { type: 'refused'; key: string; promised: number }

/** A proposer's try at one decree. `best` is the newest proposal that the promises reported, or the client's value in ballot 0. */
interface Attempt {
  ballot: number
  phase: 1 | 2
  best: Proposal
  voters: Id[]
  /** The id of each waiting client's operation. */
  clients: Record<Id, string>
}

const p = protocol<Message>()
const state = { disk: { decrees: {} as Record<string, Decree> }, memory: { attempts: {} as Record<string, Attempt> } }
type Node = Me<Message, typeof state>

function decreeOf(me: Node, key: string): Decree {
  me.disk.decrees[key] ??= { promised: 0, accepted: null }
  return me.disk.decrees[key]
}

/** Adds a vote. Returns true once a majority of different nodes has voted. */
function hasMajority(me: Node, { voters }: Attempt, voter: Id): boolean {
  if (!voters.includes(voter) || me.bug('count-twice')) voters.push(voter)
  // Sorted, so that `explore` takes the same votes in another order for the same state.
  voters.sort()
  return voters.length >= me.majority
}

const node = p.role(state, {
  start(me) {
    if (me.bug('forget-on-restart')) me.disk.decrees = {}
  },

  // The proposer. The client repeats its request, so a failed attempt needs no timer.
  propose(me, { id, key, value }, client) {
    const decree = decreeOf(me, key)
    const count = me.nodes.length
    // Node i of n owns the ballots i, i + n, i + 2n, … Its own promise is on disk, so it never uses one twice.
    const ballot = Math.ceil(decree.promised / count) * count + me.nodes.indexOf(me.id) + 1
    decree.promised = ballot
    const clients = { ...me.memory.attempts[key]?.clients, [client]: id }
    me.memory.attempts[key] = { ballot, phase: 1, best: { ballot: 0, value }, voters: [], clients }
    me.send(me.nodes, { type: 'prepare', key, ballot })
  },
  promise(me, { key, ballot, accepted }, from) {
    const attempt = me.memory.attempts[key]
    if (attempt?.phase !== 1 || (attempt.ballot !== ballot && !me.bug('count-old-promises'))) return
    if (accepted && accepted.ballot > attempt.best.ballot && !me.bug('keep-own-value')) attempt.best = accepted
    if (!hasMajority(me, attempt, from)) return
    attempt.phase = 2
    attempt.voters = []
    me.send(me.nodes, { type: 'accept', key, ballot: attempt.ballot, value: attempt.best.value })
  },
  accepted(me, { key, ballot }, from) {
    const attempt = me.memory.attempts[key]
    if (attempt?.phase !== 2 || attempt.ballot !== ballot) return
    if (!hasMajority(me, attempt, from) && !me.bug('answer-early')) return
    for (const [client, id] of Object.entries(attempt.clients)) me.send(client, { type: 'answer', id, key, value: attempt.best.value })
    delete me.memory.attempts[key]
  },
  refused(me, { key, promised }) {
    // A higher promise is always safe, and makes the next ballot high enough.
    const decree = decreeOf(me, key)
    decree.promised = Math.max(decree.promised, promised)
  },

  // The acceptor.
  prepare(me, { key, ballot }, from) {
    const decree = decreeOf(me, key)
    if (ballot < decree.promised) return me.send(from, { type: 'refused', key, promised: decree.promised })
    decree.promised = ballot
    me.send(from, { type: 'promise', key, ballot, accepted: decree.accepted })
  },
  accept(me, { key, ballot, value }, from) {
    const decree = decreeOf(me, key)
    if (ballot < decree.promised && !me.bug('break-promise')) return me.send(from, { type: 'refused', key, promised: decree.promised })
    decree.promised = Math.max(decree.promised, ballot)
    decree.accepted = { ballot, value }
    me.send(from, { type: 'accepted', key, ballot })
  },

  row: ({ disk }) => ({ accepted: Object.values(disk.decrees).filter(({ accepted }) => accepted).length }),
})

export default p.define({
  ...rulesOf(3),
  name: 'paxos',
  roles: { n: node },
  bugs: {
    'answer-early': 'a value is chosen only when a majority has accepted it',
    'keep-own-value': 'a proposer adopts the newest value that the promises report',
    'break-promise': 'an acceptor refuses a ballot below its promise',
    'count-twice': 'a majority consists of different nodes',
    'count-old-promises': 'a promise counts only for its own ballot',
    'forget-on-restart': 'an acceptor remembers its promises and its value after a crash',
  },
})
