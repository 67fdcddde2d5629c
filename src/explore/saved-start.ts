/** Replays the first steps of a schedule in the simulator, and turns the state after them into the start of a search. */
import type { Step } from '../events/step-types.ts'
import { type EndpointId, STREAMS } from '../protocol/machine.ts'
import type { Id, Message } from '../protocol/public/types.ts'
import { MS } from '../protocol/time.ts'
import { clusterOf } from '../protocol-sim/simulation.ts'
import { describeSchedule, MAX_OUTCOMES, type ScheduleInMode } from '../sim/schedule/saved-schedule.ts'
import type { Choice, Schedule } from '../sim/schedule/schedule.ts'
import { ScheduleFileError } from '../sim/schedule/schedule-file.ts'
import { ScheduleRun } from '../sim/schedule/schedule-run.ts'
import { drawSimTest } from '../sim/simulation.ts'
import { SEQS_PER_INCARNATION } from '../user-protocol/operations.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { fromWire } from '../user-protocol/wire-messages.ts'
import { plural } from '../util/plural.ts'
import type { SavedProcess, StartState } from './space/start-state.ts'

/** Each message is a possible step from every state, so older ones count as lost. */
const MAX_MESSAGES = 100
/** Limit on the steps that complete disk writes and fire overdue timers, for a protocol whose timers never come to rest. */
const MAX_SETTLING_STEPS = 1_000

export interface SavedStart extends StartState {
  /** The steps that lead to this state. Its `draws` are all that they used. */
  readonly prefix: Schedule
  /** For each client, the time left until its operation in flight times out. */
  readonly remainingUs: ReadonlyMap<Id, number>
  /** What the user should know about this state. */
  readonly notes: readonly string[]
  /** Returns the described steps of the prefix; none if it is too long. */
  describe(): readonly Step[]
}

export interface SavedStartRequest extends ScheduleInMode {
  readonly program: Program
  /** How many steps to replay. Default: all before `recover`, or before the first violation. */
  readonly step: number | undefined
  /** The clients of the search. They start together with the saved ones. */
  readonly clients: readonly Id[]
}

/** Throws ScheduleFileError if the search cannot start there. */
export function loadSavedStart({ mode, bug, schedule, program, step, clients }: SavedStartRequest): SavedStart {
  const saved = schedule.choices.filter(({ does }) => does !== 'recover')
  if (step !== undefined && step > saved.length)
    throw new ScheduleFileError(`--step ${step} is too high: the schedule has ${plural(saved.length, 'step')} to start from`)
  const { scenario } = drawSimTest(mode, schedule.seed, schedule.changes)
  const { exploredAfter = 0, clocks: savedClocks, ...others } = schedule.changes ?? {}
  const start = { ...others, nodes: scenario.nodes, settings: scenario.settings, clients: [...new Set([...scenario.clients, ...clients])] }
  const draws: Record<EndpointId, number[]> = {}
  const replay = (choices: readonly Choice[], changes: Schedule['changes']): ScheduleRun => {
    for (const id of Object.keys(draws)) delete draws[id]
    const onDraw = (id: EndpointId, draw: number): void => {
      draws[id] ??= []
      draws[id].push(draw)
    }
    const run = new ScheduleRun({ mode, bug, seed: schedule.seed, changes: { ...changes }, observer: { onDraw } })
    run.apply(choices)
    return run
  }
  const asSaved = { ...schedule.changes, ...start }
  const wanted = saved.slice(0, step)
  const length = longestSafePrefix(wanted.length, (steps) => replay(wanted.slice(0, steps), asSaved).judge() === null)
  const first = replay(wanted.slice(0, length), asSaved)
  if (first.choices.some(({ does }) => does === 'lie'))
    throw new ScheduleFileError(
      'the saved steps contain a lie (a Byzantine fault), which "explore" does not support. Give a --step before the first lie',
    )
  const made = first.choices.length
  // A clock that is shared cannot go back for one process, so its overdue timers fire first.
  const clocks = savedClocks ?? (program.definition.faults?.clock === false ? 'shared' : 'separate')
  first.apply(settlingSteps(first, clocks === 'shared'))
  const { choices } = first
  const isSearched = savedClocks !== undefined && exploredAfter <= choices.length
  const changes = isSearched ? asSaved : { ...start, clocks, ...(choices.length > 0 && { exploredAfter: choices.length }) }
  const run = replay(choices, changes)
  const violation = run.judge()
  if (violation !== null)
    throw new ScheduleFileError(`"${violation.invariant}" is broken before the search can begin: ${violation.why}. Give a lower --step`)
  const prefix = { seed: schedule.seed, changes: { ...changes, draws }, choices }
  const inFlight = run.messages.all.filter(({ copies, deliveries }) => copies > 0 || deliveries > 0)
  const cluster = clusterOf(run.test)
  const notes = [
    ...(length < wanted.length ? [`step ${length + 1} breaks a rule, so the search starts before it`] : []),
    ...(made < length ? [`${plural(length - made, 'saved step')} can no longer be replayed`] : []),
    ...(choices.length > made
      ? [`${plural(choices.length - made, 'step')} added before the search, to sync pending disk writes and fire due timers`]
      : []),
    ...(inFlight.length > MAX_MESSAGES ? [`the search delivers only the last ${MAX_MESSAGES} of ${inFlight.length} pending messages`] : []),
  ]
  const { processes } = run.world
  const timeoutOf = (id: Id): number => cluster.timersOf(id).find(({ name }) => name === 'operation-timeout')?.atUs ?? 0
  return {
    ...{ prefix, notes, settings: cluster.world.settings, marks: cluster.operations, events: cluster.events },
    processes: new Map(processes.map(({ id }) => [id, savedProcess(run, id)])),
    remainingUs: new Map(processes.map(({ id, clock }) => [id, timeoutOf(id) - clock.localUs(run.nowUs)])),
    messages: inFlight.slice(-MAX_MESSAGES).map(({ from, to, message, sentIn, copies }) => ({
      ...{ from, to, sentIn, hasArrived: copies === 0 },
      message: fromWire(message) as Message,
    })),
    describe() {
      if (choices.length > MAX_OUTCOMES) return []
      const { starts, steps } = describeSchedule({ mode, bug, schedule: prefix })
      return [...starts, ...steps]
    },
  }
}

/** A violation stays once it has occurred, so a binary search finds the last step before it. */
function longestSafePrefix(length: number, isSafe: (steps: number) => boolean): number {
  if (isSafe(length)) return length
  let [safe, unsafe] = [0, length]
  while (unsafe - safe > 1) {
    const middle = (safe + unsafe) >> 1
    if (isSafe(middle)) safe = middle
    else unsafe = middle
  }
  return safe
}

/** A state of a search has no write in flight and no input that waits. */
function* settlingSteps(run: ScheduleRun, firesDueTimers: boolean): Generator<Choice> {
  for (let steps = 0; steps < MAX_SETTLING_STEPS; steps++) {
    const [next] = run.world.processes.flatMap(({ id: node, state, disk, hasInput, isDue }): Choice[] => {
      const stream = STREAMS.find((each) => disk.isWriting(each))
      if (state === 'down') return []
      if (stream !== undefined) return [{ does: 'sync', node, stream, atUs: run.nowUs }]
      return hasInput || (firesDueTimers && isDue) ? [{ does: 'timer', node, atUs: run.nowUs }] : []
    })
    if (next === undefined) return
    yield next
  }
}

function savedProcess(run: ScheduleRun, id: Id): SavedProcess {
  const cluster = clusterOf(run.test)
  const { state, incarnation, amnesiac, clock } = run.world.process(id) as NonNullable<ReturnType<typeof run.world.process>>
  const nowMs = clock.localUs(run.nowUs) / MS
  const newest = cluster.operations.findLast(({ op }) => op.client === id)?.op
  const seq = newest === undefined ? 0 : Math.max(newest.seq, (incarnation - 1) * SEQS_PER_INCARNATION)
  const status = state === 'down' ? 'down' : 'up'
  const wallOffsetMs = clock.wallMs(run.nowUs) - Math.floor(nowMs)
  return { status, state: cluster.fullStateOf(id), incarnation, lostDisk: amnesiac, nowMs, seq, wallOffsetMs }
}
