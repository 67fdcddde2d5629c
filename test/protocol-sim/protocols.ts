/** Small protocols with deliberate bugs, for the tests of the simulation. */
import { applyOp, type Definition, type Me, type Op, protocol } from 'splitbrain/protocol'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import type { SimulatedMode } from '../../src/sim/simulation.ts'
import { toMode } from '../../src/user-protocol/mode.ts'
import { toProgram } from '../../src/user-protocol/resolved-definition.ts'

export function simulated(definition: Definition): Promise<SimulatedMode> {
  return withSimulation(toMode(toProgram(definition, 'mine')))
}

/** A protocol with a single server that stores all data. */
export function singleServer(changes: Partial<Definition> = {}): Definition {
  const p = protocol()
  const server = p.role(
    { disk: { values: {} }, memory: { values: {} } },
    { request: (me, op) => me.reply(op, applyOp(me.bug('volatile') ? me.memory.values : me.disk.values, op)) },
  )
  return p.define({ roles: { n1: server }, operations: ['get', 'put', 'del', 'cas', 'add', 'append'], bugs: ['volatile'], ...changes })
}

type Stamped = { count: number; writer: string; value: string | null }
type QuorumMessage =
  | { type: 'query'; id: string; key: string }
  | { type: 'state'; id: string; copy: Stamped }
  | { type: 'store'; id: string; key: string; copy: Stamped }
  | { type: 'stored'; id: string }

/** The quorum register of Attiya, Bar-Noy and Dolev. */
export function quorumRegister(): Definition {
  const p = protocol<QuorumMessage>()
  const none: Stamped = { count: 0, writer: '', value: null }
  const isNewer = (a: Stamped, b: Stamped): boolean => a.count > b.count || (a.count === b.count && a.writer > b.writer)
  const replica = p.role(
    { disk: { copies: {} as Record<string, Stamped> } },
    {
      query: (me, { id, key }, from) => me.send(from, { type: 'state', id, copy: me.disk.copies[key] ?? none }),
      store(me, { id, key, copy }, from) {
        if (isNewer(copy, me.disk.copies[key] ?? none) || me.bug('overwrite')) me.disk.copies[key] = copy
        if (me.bug('ack-before-sync')) me.sendNow(from, { type: 'stored', id })
        else me.send(from, { type: 'stored', id })
      },
    },
  )
  const state = { memory: { id: '', storing: false, heard: [] as string[], best: none } }
  type Client = Me<QuorumMessage, typeof state>
  const ask = ({ send, nodes, memory }: Client, { id, key }: Op): void =>
    send(nodes, memory.storing ? { type: 'store', id, key, copy: memory.best } : { type: 'query', id, key })
  const hasQuorum = (me: Client, from: string): boolean => {
    if (!me.memory.heard.includes(from) || me.bug('count-twice')) me.memory.heard.push(from)
    return me.memory.heard.length >= me.majority
  }
  const client = p.role(state, {
    request(me, op) {
      if (me.memory.id !== op.id) Object.assign(me.memory, { id: op.id, storing: false, heard: [], best: none })
      ask(me, op)
    },
    state(me, { id, copy }, from) {
      const { op, memory } = me
      if (op?.id !== id || memory.storing) return
      if (isNewer(copy, memory.best)) memory.best = copy
      if (!hasQuorum(me, from)) return
      if (op.f === 'get' && me.bug('no-write-back')) return me.ok(op, memory.best.value)
      if (op.f === 'put') memory.best = { count: memory.best.count + 1, writer: op.id, value: op.value }
      Object.assign(memory, { storing: true, heard: [] })
      ask(me, op)
    },
    stored(me, { id }, from) {
      if (me.op?.id === id && hasQuorum(me, from)) me.ok(id, me.memory.best.value)
    },
  })
  return p.define({ roles: { n: replica }, client, bugs: ['no-write-back', 'overwrite', 'count-twice', 'ack-before-sync'] })
}
