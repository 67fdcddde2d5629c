/** Continues a snapshot with a short series of random moves. The numbers were chosen on the bugs of `bench search` and the tuning half of `test:search`. */
import type { Family } from './archive.ts'
import { readFromLeaders, request } from './client-moves.ts'
import { catchUpFromRivals, crashDuringCatchUp, failOverAtCommit, failOverWithTail, lag, testRisk, writeSeries } from './lag-moves.ts'
import { heal, holdSent, partition, release } from './network-moves.ts'
import { Priorities } from './priorities.ts'
import { crash, drift, lie, restart, starve, timeOut, wait } from './process-moves.ts'
import { takeOver, takeOverAndWrite, writeOnBothSides, writePartially } from './round-moves.ts'
import type { Policy, Walk } from './walk.ts'

type Move = (walk: Walk, process: number) => void

/** The moves of a cluster without ready messages, each at a random server. */
const AT_REST = weighted([
  [request, 5],
  [release, 5],
  [wait, 3],
  [starve, 2],
  [timeOut, 2],
  [takeOver, 1],
  [partition, 3],
  [heal, 1],
  [crash, 3],
  [restart, 2],
  [lie, 1],
  [drift, 1],
])

/** The moves right after a step that was not routine, at its process. */
const AFTER_CHANGE = weighted([
  [holdSent, 2],
  [partition, 4],
  [partitionElsewhere, 2],
  [release, 1],
  [timeOut, 1],
])

/** The moves of a continuation that goes by whole rounds. */
const ROUNDS = weighted([
  [takeOverAndWrite, 4],
  [takeOver, 3],
  [writePartially, 3],
  [wait, 1],
])

/** The moves of a continuation in which some nodes lag. */
const LAGGING = weighted([
  [writeSeries, 5],
  [failOverWithTail, 2],
  [failOverAtCommit, 2],
  [crashDuringCatchUp, 1],
])

/** The moves that compete with messages for their turn. Besides requests, each such continuation gets one choice from each list. */
const INTERLEAVED = {
  requests: weighted([[request, 4]]),
  timers: [[], [timeOut], [wait], [timeOut, timeOut, wait, wait]],
  heldMessages: [[], [release]],
}

/** The values from which each continuation draws its policy. */
const POLICIES: Readonly<Record<keyof Policy, readonly number[]>> = {
  disturb: [0, 0.05, 0.15, 0.3],
  hold: [0, 0, 0, 0.1, 0.3],
  reorder: [0, 0.3, 1],
  duplicate: [0, 0, 0, 0.3],
  crash: [0, 0, 0, 0.3, 0.8],
  wipe: [0, 0.5],
  drift: [0, 0, 0, 0, 1],
}

/** The share of the continuations that order by priorities, and the values from which each draws its own. */
const PRIORITY_SHARE = 0.4
const PRIORITY_POLICY = { disturb: [0, 0, 0.05, 0.15], length: [4, 8, 16], highestMove: [0.25, 0.5, 1], heals: 0.5 }
/** The share of the others that go by rounds, in a small cluster and in a larger one. */
const SMALL_CLUSTER = 3
const ROUND_SHARE = { small: 0.25, large: 0.6 }
/** The share of the continuations in which nodes lag. It is highest if the snapshot was chosen because some do. */
const LAG_SHARE = { small: 0.05, large: 0.15, behind: 0.65 }
const LAG_COUNTS = [1, 2, 3]
const ROUND_COUNTS = [1, 2, 3, 4]
/** Rounds bring their own faults, and get few others. */
const ROUND_DISTURB = [0, 0, 0.05]
/** The steps of any other continuation for each server, without routine ones, and the limit on its moves, of which many change nothing. */
const LENGTHS = [2, 4, 8]
const MAX_MOVES = 24
/** The probabilities that a continuation begins with a fault, that it otherwise begins by healing, and that it ends with reads. */
const FAULT_FIRST = { moves: 0.6, rounds: 0.3 }
const HEAL_FIRST = 0.3
const READS_LAST = 0.15
/** The probability that it begins with a new lie. */
const LIE_FIRST = 0.3

/** `process` made the last step of the snapshot, which was chosen for a feature of `family`. */
export function continueRun(walk: Walk, process: number, family: Family | undefined): void {
  const { random } = walk
  const { nodes, servers } = walk.run.scope
  walk.run.beginFaults()
  if (random.chance(LIE_FIRST)) lie(walk)
  const size = nodes.length > SMALL_CLUSTER ? 'large' : 'small'
  walk.lagging = 0
  if (random.chance(PRIORITY_SHARE)) interleave(walk)
  else if (random.chance(LAG_SHARE[family === 'risk' ? 'behind' : size])) {
    walk.begin({ ...drawPolicy(walk), hold: 0, duplicate: 0, disturb: 0 }, Number.POSITIVE_INFINITY)
    lag(walk)
    makeMoves(walk, LAGGING, random.pick(LAG_COUNTS))
    catchUpFromRivals(walk)
  } else if (random.chance(ROUND_SHARE[size])) {
    walk.begin({ ...drawPolicy(walk), hold: 0, duplicate: 0, disturb: random.pick(ROUND_DISTURB) }, Number.POSITIVE_INFINITY)
    if (random.chance(FAULT_FIRST.rounds)) disturb(walk, process)
    makeMoves(walk, ROUNDS, random.pick(ROUND_COUNTS))
  } else {
    walk.begin(drawPolicy(walk), random.pick(LENGTHS) * Math.max(SMALL_CLUSTER, servers.length))
    if (random.chance(FAULT_FIRST.moves)) disturb(walk, process)
    else if (random.chance(HEAL_FIRST)) heal(walk)
    makeMoves(walk, AT_REST, MAX_MOVES)
  }
  walk.undisturbed(() => writeOnBothSides(walk))
  testRisk(walk)
  if (random.chance(READS_LAST)) walk.undisturbed(() => readFromLeaders(walk))
}

/** Makes moves while messages are on their way, so that operations overlap. It needs no leader and no log. */
function interleave(walk: Walk): void {
  const { random } = walk
  const { servers } = walk.run.scope
  const policy = { ...drawPolicy(walk), hold: 0, disturb: random.pick(PRIORITY_POLICY.disturb) }
  const crashes = policy.crash > 0 || policy.wipe > 0 ? [crash, restart] : []
  const moves: Move[] = [...INTERLEAVED.requests, ...random.pick(INTERLEAVED.timers), ...random.pick(INTERLEAVED.heldMessages), ...crashes]
  const highestMove = random.pick(PRIORITY_POLICY.highestMove)
  const priorities = new Priorities(random)
  walk.begin(policy, random.pick(PRIORITY_POLICY.length) * Math.max(SMALL_CLUSTER, servers.length))
  if (random.chance(PRIORITY_POLICY.heals)) heal(walk)
  walk.priorities = priorities
  for (let made = 0; made < MAX_MOVES && !walk.isOver; made++) {
    priorities.ofMove = highestMove * random.next()
    walk.drain()
    if (!walk.isOver) random.pick(moves)(walk, random.pick(servers))
  }
  walk.priorities = null
}

function makeMoves(walk: Walk, moves: readonly Move[], count: number): void {
  walk.drain()
  for (let made = 0; made < count && !walk.isOver; made++) {
    walk.random.pick(moves)(walk, walk.random.pick(walk.run.scope.servers))
    walk.drain()
  }
}

export function disturb(walk: Walk, process: number): void {
  if (!crash(walk, process)) walk.random.pick(AFTER_CHANGE)(walk, process)
}

function partitionElsewhere(walk: Walk): void {
  partition(walk, walk.random.pick(walk.run.scope.servers))
}

function drawPolicy({ run, random }: Walk): Policy {
  const { faults } = run.scope
  return {
    disturb: random.pick(POLICIES.disturb),
    hold: random.pick(POLICIES.hold),
    reorder: random.pick(POLICIES.reorder),
    duplicate: faults.duplicate ? random.pick(POLICIES.duplicate) : 0,
    crash: faults.crash ? random.pick(POLICIES.crash) : 0,
    wipe: faults.wipe ? random.pick(POLICIES.wipe) : 0,
    drift: faults.clock ? random.pick(POLICIES.drift) : 0,
  }
}

/** Repeats each move by its weight. */
function weighted(entries: readonly (readonly [Move, number])[]): readonly Move[] {
  return entries.flatMap(([move, weight]) => Array<Move>(weight).fill(move))
}
