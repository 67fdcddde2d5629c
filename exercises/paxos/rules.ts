/** The teacher's part of the Paxos exercise: the client, the rules and the stages. Marking uses the teacher's copy of this file. */
import { type Definition, type HistoryEntry, protocol, type World } from 'splitbrain/protocol'

/** The messages between the client and the nodes. `id` names the operation, and `key` the decree. */
export type ClientMessage =
  { type: 'propose'; id: string; key: string; value: string } | { type: 'answer'; id: string; key: string; value: string }

export type Proposal = { ballot: number; value: string }

/** What an acceptor remembers of one decree. The rules read it from `disk.decrees[key]`. */
export type Decree = { promised: number; accepted: Proposal | null }

/** With `rotates`, each client begins at another node, and moves on with every resend. Otherwise n1 is the only proposer. */
function client(rotates: boolean) {
  return protocol<ClientMessage>().role(
    { memory: { turn: 0 } },
    {
      request(me, { id, key, args: { value, rival }, via }) {
        const { nodes, memory } = me
        const first = rotates ? (Number(me.id.slice(1)) || 0) + memory.turn : 0
        const ask = (at: number, value: string) => me.send(via ?? nodes[at % nodes.length] ?? 'n1', { type: 'propose', id, key, value })
        memory.turn = (memory.turn + 1) % nodes.length
        ask(first, String(value))
        if (typeof rival === 'string') ask(first + 1, rival)
      },
      answer(me, { id, key, value }) {
        me.emit('answered', { key, value })
        me.ok(id, value)
      },
    },
  )
}

function acceptors(w: World) {
  return w
    .all()
    .filter(({ id }) => w.nodes.includes(id))
    .map(({ id, disk }) => ({ id, decrees: (disk as { decrees?: Record<string, Decree> }).decrees ?? {} }))
}

function answersAreChosen(w: World) {
  const all = acceptors(w)
  for (const { key, value } of w.events('answered')) {
    const count = all.filter(({ decrees }) => decrees[String(key)]?.accepted?.value === value).length
    if (count < w.majority)
      return `A client was told "${value}" for ${key}, but ${count} of ${all.length} nodes have it as accepted. A majority must accept it first, and no later ballot may carry another value.`
  }
  return true
}

function proposalsAreSound(w: World) {
  const all = acceptors(w)
  for (const { id, decrees } of all)
    for (const [key, { accepted }] of Object.entries(decrees)) {
      if (!accepted) continue
      let promises = 0
      for (const other of all) {
        const decree = other.decrees[key]
        if (decree && decree.promised >= accepted.ballot) promises++
        if (decree?.accepted?.ballot === accepted.ballot && decree.accepted.value !== accepted.value)
          return `${id} and ${other.id} accepted different values for ${key} in ballot ${accepted.ballot}. Use a ballot only once, for one value.`
      }
      if (promises < w.majority)
        return `${id} accepted ballot ${accepted.ballot} for ${key}, but only ${promises} of ${all.length} nodes have promised it on disk. Wait for promises from a majority of different nodes, for this very ballot.`
    }
  return true
}

function answers(history: readonly HistoryEntry[]) {
  return history.filter(({ outcome }) => outcome === 'ok')
}

function agreement(history: readonly HistoryEntry[]) {
  const first = new Map<unknown, HistoryEntry>()
  for (const entry of answers(history)) {
    const other = first.get(entry.key) ?? entry
    first.set(entry.key, other)
    if (other.result !== entry.result)
      return `${other.client} was told "${other.result}" for ${entry.key}, and ${entry.client} "${entry.result}". Answer with the chosen value, even if it is not the client's own.`
  }
  return true
}

function validity(history: readonly HistoryEntry[]) {
  const wrong = answers(history).find(
    ({ key, result, end }) =>
      !history.some((entry) => entry.key === key && [entry.args?.value, entry.args?.rival].includes(result) && entry.start <= end),
  )
  return !wrong || `${wrong.client} was told "${wrong.result}" for ${wrong.key}, but nobody had proposed that value for this key.`
}

/** Never true of a solution that waits for all nodes. */
function majorityIsEnough(w: World) {
  return acceptors(w).some(({ decrees }) => w.events('answered').some(({ key }) => !decrees[String(key)]?.accepted))
}

function someAnswer(w: World) {
  return (
    w.events('answered').length > 0 || `No client got an answer. In propose, run both phases, then send { type: 'answer', id, key, value }.`
  )
}

/**
 * A decree is interesting only until it is decided, so half of the proposals begin a new one, and the others return to a few old ones.
 * With `duels`, the client proposes a rival value at a second node at the same moment.
 */
function workload(duels: boolean): NonNullable<Definition['workload']> {
  return ({ unique, random }) => {
    const key = random.chance(0.5) ? `new-${unique}` : `k${random.between(1, 8)}`
    return { f: 'propose', key, args: { key, value: unique, ...(duels && { rival: `not-${unique}` }) } }
  }
}

const NO_FAULTS = { loss: false, duplicate: false, crash: false, pause: false, partition: false, clock: false, wipe: false }
const NETWORK = { ...NO_FAULTS, loss: true, duplicate: true, pause: true, partition: true, long: true }

const oneProposer = {
  nodes: 3,
  client: client(false),
  resendMs: 200,
  operations: { propose: { help: 'proposes a value for a key, and returns the chosen one', args: { key: 'text', value: 'text' } } },
  workload: workload(false),
  probe: false,
  faults: NO_FAULTS,
  recovers: { mustAnswer: true },
  checks: [],
  history: { 'all clients learn the same value': agreement, 'the chosen value was proposed': validity },
  always: { 'an answer is a chosen value': answersAreChosen, 'a ballot has promises and one value': proposalsAreSound },
  atEnd: { 'clients get answers': someAnswer },
  explore: {
    clients: 2,
    operations: ['a', 'b'].map((value) => [{ f: 'propose', key: 'k', args: { key: 'k', value } }]),
    crashes: 0,
    timers: 0,
    depth: 20,
    // Each duplicate of a request begins another ballot, so the search keeps to the ballots 1 to 3.
    prune: (w) => acceptors(w).some(({ decrees }) => (decrees.k?.promised ?? 0) > 3),
  },
} satisfies Partial<Definition>

const rivals = {
  ...oneProposer,
  client: client(true),
  workload: workload(true),
  faults: NETWORK,
  sometimes: { 'a majority is enough for an answer': majorityIsEnough },
}

export const stages = [
  { name: 'one-proposer', points: 3, seeds: 5, rules: oneProposer },
  { name: 'rivals', points: 4, seeds: 30, rules: rivals },
  { name: 'crashes', points: 3, seeds: 30, rules: { ...rivals, faults: { ...NETWORK, crash: true, clock: true } } },
] as const

/** The rules of a stage, counted from 1. */
export function rulesOf(stage: number): Partial<Definition> {
  const found = stages[stage - 1]
  if (!found) throw new Error(`there is no stage ${stage}. Choose 1 to ${stages.length}`)
  return found.rules
}
