/** What the prompt and the screen show of PBFT: the replicas, their logs, and the messages that a request costs. */
import type { Definition, EmittedEvent, Line, Observed, ProcessRow, Span, Summary, World } from 'splitbrain/protocol'
import { maxFaulty, primaryOf, quorumOf } from './quorums.ts'
import { replica } from './replica.ts'
import type { state } from './replica-state.ts'
import { summariseSlot, type Tally } from './slot-summary.ts'

export type Seen = Observed<typeof state>

const PHASES = ['pre-prepare', 'prepare', 'commit'] as const
const SLOTS_IN_VIEW = 6

/** The replicas whose word counts: those that are up and have never lied, or all that are up if each of them has lied. */
export function correctReplicas(world: World): Seen[] {
  const running = world.all(replica).filter(({ up }) => up)
  return running.every(({ hasLied }) => hasLied) ? running : running.filter(({ hasLied }) => !hasLied)
}

/** The highest view that has begun at a correct replica; null if all of them are in a view change. */
function currentView(world: World): number | null {
  const views = correctReplicas(world).flatMap(({ disk }) => (disk.isActive ? [disk.view] : []))
  return views.length === 0 ? null : Math.max(...views)
}

/** The messages of each phase that the replicas sent for the newest request of a user; null before the first. */
function costByPhase(world: World): number[] | null {
  const costs = world.all(replica).map(({ memory }) => memory.cost)
  const newest = Math.max(...costs.map(({ seq }) => seq))
  return newest <= 0 ? null : PHASES.map((phase) => sum(costs.map((cost) => (cost.seq === newest ? cost[phase] : 0))))
}

const sum = (numbers: readonly number[]): number => numbers.reduce((total, next) => total + next, 0)

/** Raft's leader sends an entry to each follower, and each answers. */
const raftCost = (world: World): number => 2 * (world.nodes.length - 1)

function replicaLine({ id, up, hasLied, disk, memory }: Seen): Line {
  if (!up) return [`${id.padEnd(4)}`, { text: 'down', style: 'bad' }]
  const role = disk.isActive ? `${memory.isPrimary ? 'primary' : 'backup '} view ${disk.view}` : `wants   view ${disk.view}`
  return [
    id.padEnd(4),
    { text: role.padEnd(17), style: disk.isActive ? (memory.isPrimary ? 'strong' : 'dim') : 'warn' },
    { text: hasLied ? 'has lied  ' : 'correct   ', style: hasLied ? 'bad' : 'good' },
    `executed ${String(disk.executed).padEnd(5)} ${memory.lastUserRequest}`,
  ]
}

/** One line for each of the newest sequence numbers in a replica's log. */
function slotLines({ id, disk, memory }: Seen, limit: number): Line[] {
  const seqs = Object.keys({ ...disk.accepted, ...disk.prepared, ...disk.committed }).map(Number)
  const lines = seqs.slice(-limit).flatMap((seq): Line[] => {
    const slot = summariseSlot({ disk, memory }, seq)
    if (slot === null) return []
    const tally = ({ matching, other }: Tally): string =>
      `${matching.length}${other.length > 0 ? `, ${other.length} other` : ''}`.padEnd(11)
    const reached = disk.committed[seq] ? 'committed' : disk.prepared[seq] ? 'prepared' : 'pre-prepared'
    const phase: Span = seq <= disk.executed ? { text: 'executed', style: 'good' } : { text: reached, style: 'warn' }
    const request = `${String(seq).padEnd(6)}${String(slot.view).padEnd(5)}${slot.request.padEnd(25)}`
    return [[request, tally(slot.prepare), tally(slot.commit), phase]]
  })
  const title = `the log of ${id}, above its stable checkpoint ${disk.stable.seq}`
  if (lines.length === 0) return [`${title}, is empty`]
  return [title, [{ text: `seq   view ${'request'.padEnd(25)}prepares   commits    phase`, style: 'dim' }], ...lines]
}

export function view(world: World): Line[] {
  const n = world.nodes.length
  const replicas = world.all(replica)
  const liars = replicas.filter(({ hasLied }) => hasLied).length
  const cost = costByPhase(world)
  const [shown] = correctReplicas(world)
  const isSafe = liars <= maxFaulty(n)
  return [
    [
      `${n} replicas tolerate ${maxFaulty(n)} faulty, quorum ${quorumOf(n)}. `,
      { text: `Liars so far: ${liars}${isSafe ? '' : ', too many for safety'}`, style: isSafe ? 'dim' : 'bad' },
    ],
    ...replicas.map(replicaLine),
    cost === null ? '' : `Messages for the last request so far: ${sum(cost)}. Raft needs ${raftCost(world)} in all.`,
    ...(shown === undefined ? [] : ['', ...slotLines(shown, SLOTS_IN_VIEW)]),
  ]
}

export function summary(rows: readonly ProcessRow[]): Summary {
  const up = rows.filter((process) => process.up)
  const active = up.filter(({ row }) => row.role !== 'changing')
  if (active.length === 0) return up.length === 0 ? {} : { degraded: 'the view is changing' }
  const current = Math.max(...active.map(({ row }) => Number(row.view)))
  const outside = up.filter(({ row }) => row.role === 'changing' || row.view !== current)
  const facts = { view: current, primary: rows[current % rows.length]?.id ?? '' }
  if (outside.length === 0) return { facts }
  const ids = outside.map(({ id }) => id).join(' ')
  // §4.5.2: up to f replicas that want a later view wait for the others. They vote again as soon as a fault needs them, in that view.
  const areAhead = outside.length <= maxFaulty(rows.length) && outside.every(({ row }) => Number(row.view) > current)
  return areAhead ? { facts: { ...facts, 'not voting': ids } } : { facts, degraded: `${ids} cannot vote in view ${current}` }
}

export function describe({ type, from, view, seq, inherited, source }: EmittedEvent): string | null {
  if (type === 'view-change') return `${from} suspects the primary, and asks for view ${view}`
  if (type === 'new-view') return `${from} is the primary of view ${view}; sequence numbers carried over: ${inherited}`
  if (type === 'state-transfer') return `${from} copies the state at checkpoint ${seq} from ${source}`
  return null
}

export const queries: NonNullable<Definition['queries']> = {
  slots: {
    help: "a replica's log: the request, the votes and the phase of each sequence number",
    args: { 'replica?': 'node' },
    examples: ['slots', 'slots n2'],
    run(world, args) {
      const shown =
        args.replica === undefined ? correctReplicas(world)[0] : world.all(replica).find(({ id, up }) => up && id === args.replica)
      if (shown !== undefined) return slotLines(shown, Number.POSITIVE_INFINITY)
      return { error: args.replica === undefined ? 'no replica is up. Restart one' : `${args.replica} is not a running replica` }
    },
  },
  cost: {
    help: 'how many messages the replicas exchanged for the last request, compared with Raft',
    run(world) {
      const cost = costByPhase(world)
      if (cost === null) return { error: 'there is no request to count messages for yet. Try: put city Oslo' }
      return [
        `PBFT, counted: ${PHASES.map((phase, i) => `${cost[i]} ${phase}s`).join(' + ')} = ${sum(cost)} messages`,
        `Raft would need: ${raftCost(world) / 2} appends + ${raftCost(world) / 2} answers = ${raftCost(world)} messages`,
      ]
    },
  },
}

export const subjects: NonNullable<Definition['subjects']> = {
  'current-view': { help: 'the highest view that has begun at a correct replica', read: currentView },
  primary: {
    help: 'the primary of the current view',
    selects: true,
    read(world) {
      const current = currentView(world)
      return current === null ? null : primaryOf(world.nodes, current)
    },
  },
  rejections: {
    help: 'the messages that correct replicas have rejected since they started',
    read: (world) => sum(correctReplicas(world).map(({ memory }) => memory.rejected)),
  },
  cost: {
    help: 'the messages between replicas for the last request',
    read(world) {
      const cost = costByPhase(world)
      return cost && sum(cost)
    },
  },
}
