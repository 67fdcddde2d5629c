/** The stages of the Raft exercise and their rules. Marking uses the teacher's copy of this file, so a change here earns no points. */
import { applyOp, type Definition, type EmittedEvent, type Id, type Op, type Stage, type World } from 'splitbrain/protocol'

/** The fields that the handout fixes. Entry number i is `log[i - 1]`. */
interface Server {
  readonly id: Id
  readonly disk: { readonly term: number; readonly votedFor: Id | null; readonly log: readonly Entry[] }
  readonly memory: { readonly role: string; readonly leader: Id | null; readonly commitIndex: number; readonly values: object }
}

interface Entry {
  readonly term: number
  readonly op: Op
}

type Verdict = true | string

const serversOf = (world: World): readonly Server[] => world.all().filter(({ id }) => world.nodes.includes(id)) as unknown as Server[]

/** Makes a rule over the servers. A server that lacks a fixed field breaks every such rule. */
function rule(judge: (servers: readonly Server[], world: World) => Verdict): (world: World) => Verdict {
  return (world) => {
    const servers = serversOf(world)
    const odd = servers.find(
      ({ disk, memory }) => !(Number.isInteger(disk.term) && Array.isArray(disk.log) && Number.isInteger(memory.commitIndex)),
    )
    if (odd === undefined) return judge(servers, world)
    return `${odd.id} needs a list in disk.log, and whole numbers in disk.term and memory.commitIndex. Keep the state of the skeleton`
  }
}

const sameEntry = (a: Entry | undefined, b: Entry | undefined): boolean => a?.term === b?.term && a?.op?.id === b?.op?.id
const lastTerm = ({ disk }: Server): number => disk.log.at(-1)?.term ?? 0
const isUpToDate = (a: Server, b: Server): boolean => (lastTerm(a) - lastTerm(b) || a.disk.log.length - b.disk.log.length) >= 0
const names = (servers: readonly Server[]): string => servers.map(({ id }) => id).join(', ') || 'nobody'

const electionSafety = rule((servers, world) => {
  const winners = new Map<unknown, Id>()
  for (const { term, from } of world.events('elected')) {
    if (winners.has(term) && winners.get(term) !== from)
      return `${winners.get(term)} and ${from} both won term ${term}. A server votes once in a term, and a candidate counts each voter once`
    winners.set(term, from)
  }
  const silent = servers.find(({ id, disk, memory }) => memory.role === 'leader' && winners.get(disk.term) !== id)
  if (silent === undefined) return true
  return `${silent.id} leads in term ${silent.disk.term}, but did not emit elected for it. Emit it on winning, and step down on seeing a higher term`
})

/** A voter that has moved on to a later term no longer shows its vote, so it counts as a possible voter. */
const votesOnDisk = rule((servers, world) => {
  for (const { term, from } of world.events('elected')) {
    const voters = servers.filter(({ disk }) => disk.term > Number(term) || (disk.term === term && disk.votedFor === from))
    if (voters.length < world.majority)
      return `${from} won term ${term}, but only ${names(voters)} can have that vote on disk. Count only votes of the current term, and keep a vote until the term ends, also over a restart`
  }
  return true
})

const oneLeader = rule((servers) => {
  const leaders = servers.filter(({ memory }) => memory.role === 'leader')
  const [leader] = leaders
  if (leader === undefined) return 'no server is the leader. When its election timer fires, a server must ask the others for their votes'
  if (leaders.length > 1) return `${names(leaders)} all lead. A leader that sees a higher term must become a follower`
  const lost = servers.filter(({ disk, memory }) => disk.term !== leader.disk.term || memory.leader !== leader.id)
  if (lost.length === 0) return true
  return `${leader.id} leads term ${leader.disk.term}, but ${names(lost)} did not learn it. Send heartbeats, and set memory.leader on every server`
})

const logMatching = rule((servers) => {
  for (const [position, a] of servers.entries())
    for (const b of servers.slice(position + 1)) {
      const [ours, theirs] = [a.disk.log, b.disk.log]
      let shared = Math.min(ours.length, theirs.length)
      while (shared > 0 && ours[shared - 1]?.term !== theirs[shared - 1]?.term) shared--
      for (let index = shared; index > 0; index--)
        if (!sameEntry(ours[index - 1], theirs[index - 1]))
          return `${a.id} and ${b.id} have the same term at entry ${shared}, but differ at entry ${index}. Check prevLogIndex and prevLogTerm before you append`
    }
  return true
})

/** Log matching makes the last committed entry stand for all earlier ones. */
const committedOnMajority = rule((servers, world) => {
  for (const { id, disk, memory } of servers) {
    const index = memory.commitIndex
    if (index > disk.log.length)
      return `${id} has committed entry ${index}, but its log ends at ${disk.log.length}. Delete entries only from a conflict on: an append may arrive late`
    const holders = servers.filter((other) => sameEntry(other.disk.log[index - 1], disk.log[index - 1]))
    if (holders.length < world.majority)
      return `${id} has committed entry ${index}, which only ${names(holders)} hold. Commit only what a majority has on disk, and delete entries only from a conflict on`
  }
  return true
})

/** Fails as soon as a server without a committed entry could win, which is long before such a server does win. */
const leaderCompleteness = rule((servers, world) => {
  for (const { id, disk, memory } of servers) {
    const index = memory.commitIndex
    const entry = disk.log[index - 1]
    if (entry === undefined) continue
    for (const other of servers) {
      if (sameEntry(other.disk.log[index - 1], entry)) continue
      if (other.memory.role === 'leader' && other.disk.term >= disk.term)
        return `${other.id} leads term ${other.disk.term} without entry ${index}, which ${id} has committed. Vote only for a log that is at least as up to date as your own`
      const voters = servers.filter((voter) => isUpToDate(other, voter))
      if (voters.length >= world.majority)
        return `${id} has committed entry ${index} of term ${entry.term}, but ${other.id} lacks it and could win the votes of ${names(voters)}. Count replicas only for an entry of the current term (Figure 8)`
    }
  }
  return true
})

const stateMachineSafety = rule((_, world) => {
  const first: EmittedEvent[] = []
  for (const event of world.events('applied')) {
    const other = first[Number(event.index)] ?? event
    first[Number(event.index)] = other
    if (other.op !== event.op)
      return `as entry ${event.index}, ${other.from} applied operation ${other.op} and ${event.from} applied ${event.op}. A committed entry was replaced`
  }
  return true
})

/** The values after these entries, with a repeated operation applied once. */
function replay(entries: readonly Entry[]): Record<string, string> {
  const values: Record<string, string> = {}
  const newest = new Map<Id, number>()
  for (const { op } of entries) {
    if (op.seq <= (newest.get(op.client) ?? 0)) continue
    newest.set(op.client, op.seq)
    applyOp(values, op)
  }
  return values
}

const allApplied = rule((servers, world) => {
  const highest = world.events('applied').reduce((most, { index }) => Math.max(most, Number(index)), 0)
  if (highest === 0) return 'no server has applied an entry. Append each request to the log, replicate it, and call commit'
  const text = (values: object): string => JSON.stringify(Object.entries(values ?? {}).sort())
  for (const { id, disk, memory } of servers) {
    if (memory.commitIndex < highest)
      return `${id} has committed ${memory.commitIndex} of ${highest} entries. Send a follower what it lacks, and leaderCommit with every heartbeat`
    if (text(memory.values) !== text(replay(disk.log.slice(0, memory.commitIndex))))
      return `the values of ${id} are not the result of its committed entries. Apply each operation once, in the order of the log`
  }
  return true
})

const election = {
  nodes: 5,
  client: { delivery: 'at-least-once' },
  operations: { who: { help: 'asks who the leader is', readOnly: true }, get: {}, put: {}, append: {} },
  settings: {
    electionMs: { default: 150, min: 10, help: 'the shortest election timeout; the longest is twice as long' },
    heartbeatMs: { default: 50, min: 1, help: 'the time between two heartbeats' },
  },
  probe: { f: 'who' },
  workload: () => ({ f: 'who' }),
  faults: { crash: false, pause: true, partition: true, loss: true, duplicate: true, clock: true, wipe: false, long: true },
  recovers: { mustAnswer: true },
  checks: [],
  history: {},
  always: { 'election safety': electionSafety, 'a leader has a majority of votes': votesOnDisk },
  atEnd: { 'all follow one leader': oneLeader },
  sometimes: { 'a leader is replaced': (world) => new Set(world.events('elected').map(({ from }) => from)).size > 1 },
  explore: { nodes: 3, clients: 0, crashes: 0, prune: (world) => serversOf(world).some(({ disk }) => disk.term > 2) },
} satisfies Partial<Definition>

const replication = {
  ...election,
  nodes: 3,
  workload({ random, unique }) {
    const key = random.pick(['x', 'y'])
    const f = random.pick(['get', 'get', 'put', 'append'])
    return f === 'get' ? { f, key } : { f, key, value: `${unique};` }
  },
  checks: ['linearizable'],
  always: {
    ...election.always,
    'log matching': logMatching,
    'a majority holds each committed entry': committedOnMajority,
    'leader completeness': leaderCompleteness,
    'state machine safety': stateMachineSafety,
  },
  atEnd: { ...election.atEnd, 'all apply the committed entries': allApplied },
  explore: { ...election.explore, clients: 1, operations: 1 },
} satisfies Partial<Definition>

const persistence = {
  ...replication,
  faults: { ...replication.faults, crash: true },
  explore: { ...replication.explore, crashes: 1 },
} satisfies Partial<Definition>

export const stages = [
  { name: 'election', points: 3, seeds: 30, rules: election },
  { name: 'replication', points: 4, seeds: 100, rules: replication },
  { name: 'persistence', points: 3, seeds: 40, rules: persistence },
] as const satisfies readonly Stage[]
