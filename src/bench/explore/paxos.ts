/** Single-decree Paxos, written with the public protocol API for `bench explore`. On a timeout, proposers retry with a higher ballot. */
import { protocol } from '../../protocol/public/index.ts'
import type { Id, Me } from '../../protocol/public/types.ts'

type Vote = { ballot: number; value: string }
type Message =
  | { type: 'prepare'; ballot: number }
  | { type: 'promise'; ballot: number; vote: Vote | null }
  | { type: 'accept'; vote: Vote }
  | { type: 'accepted'; ballot: number }

const p = protocol<Message>()

const acceptor = p.role(
  { disk: { promised: 0, vote: null as Vote | null } },
  {
    prepare(me, { ballot }, from) {
      if (ballot <= me.disk.promised) return
      me.disk.promised = ballot
      me.send(from, { type: 'promise', ballot, vote: me.disk.vote })
    },
    accept(me, { vote }, from) {
      if (vote.ballot < me.disk.promised) return
      me.disk.promised = vote.ballot
      me.disk.vote = vote
      me.send(from, { type: 'accepted', ballot: vote.ballot })
    },
  },
)

const proposerState = {
  disk: { ballot: 0, decided: null as string | null },
  memory: { promises: [] as Id[], accepts: [] as Id[], best: null as Vote | null },
}

function propose(me: Me<Message, typeof proposerState>): void {
  me.disk.ballot = (me.disk.ballot || Number(me.id.slice(1))) + 10
  Object.assign(me.memory, { promises: [], accepts: [], best: null })
  me.send(me.nodes, { type: 'prepare', ballot: me.disk.ballot })
  me.after('retry', 100)
}

const proposer = p.role(proposerState, {
  start: propose,
  timers: { retry: propose },
  promise(me, { ballot, vote }, from) {
    const { memory } = me
    if (ballot !== me.disk.ballot || memory.promises.includes(from) || memory.promises.length >= me.majority) return
    memory.promises = [...memory.promises, from].sort()
    if (vote !== null && vote.ballot > (memory.best?.ballot ?? 0) && !me.bug('own-value')) memory.best = vote
    if (memory.promises.length >= me.majority) me.send(me.nodes, { type: 'accept', vote: { ballot, value: memory.best?.value ?? me.id } })
  },
  accepted(me, { ballot }, from) {
    const { memory } = me
    if (ballot !== me.disk.ballot || memory.accepts.includes(from)) return
    memory.accepts = [...memory.accepts, from].sort()
    if (memory.accepts.length < me.majority) return
    me.disk.decided = memory.best?.value ?? me.id
    me.cancel('retry')
  },
})

export const paxos = p.define({
  name: 'paxos',
  roles: { n: acceptor, v1: proposer, v2: proposer },
  operations: [],
  bugs: ['own-value'],
  always: { agreement: (world) => new Set(world.all(proposer).flatMap(({ disk }) => disk.decided ?? [])).size <= 1 },
})
