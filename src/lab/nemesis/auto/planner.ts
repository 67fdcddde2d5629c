/** The planner of `chaos start faults=auto`. It alternates episodes of faults with calm periods. */

import type { EndpointId } from '../../../protocol/machine.ts'
import { type AutoFaultOptions, BACK_OFFS, type FaultKind, HELD_KINDS, type VictimChoice } from '../../../protocol/mode-chaos.ts'
import { type Random, seededRandom } from '../../../protocol/random.ts'
import { COMMON_MOMENTS, clusterSize, leadersOf, waitUntil } from '../../context/cluster-roles.ts'
import type { Run } from '../../run/run.ts'
import type { ChaosRunner } from '../chaos-runner.ts'
import { ActionSchedule } from './action-schedule.ts'
import { Episode, type EpisodePlan } from './episode.ts'
import { drawSwarm, isBackground, SWARM } from './swarm.ts'
import { defaultKindsOf, failoverAcrossZonesMs, limitedTo, type SystemLimits, systemLimitsOf } from './system-limits.ts'
import { AMOUNT, CHANCE, FAILOVERS } from './tuning.ts'

/** The kinds that take effect at once, and so can hit a moment. */
const INSTANT_KINDS: readonly FaultKind[] = ['partition', 'one-way', 'kill', 'sleep', 'powercut']
/** The kinds that take the lab several steps on real servers. */
const SERVER_PROCEDURES: readonly FaultKind[] = ['maintenance', 'membership', 'rolling-restart']
/** A calm period lasts until this many operations have succeeded. */
const CALM_OPERATIONS = 10

/** An episode's place in its series. */
interface Turn {
  /** The kinds of the series. */
  readonly swarm: readonly FaultKind[]
  readonly index: number
  /** Whether this is the plain case: a leader is cut off until it has a successor. */
  readonly isPlain: boolean
  /** The background kinds that are not left to chance. */
  readonly alongside: readonly FaultKind[]
  readonly victims?: VictimChoice | undefined
}

export interface PlannerOptions extends AutoFaultOptions {
  /** Set if power cuts do not work on this computer. Crashes then take their turns. */
  readonly whyNoPowerCut: string | null
}

export async function injectAutoFaults(runner: ChaosRunner, seed: string, options: PlannerOptions): Promise<void> {
  if (options.actions === undefined) return playEpisodes(runner, seed, options, null)
  // An action may end before the first episode, and counts only after this.
  announce(runner.run, limitsOf(runner.run, options), options)
  runner.run.record.actions.failoverMs = Math.max(runner.run.record.actions.failoverMs, options.failoverMs ?? 0)
  const actions = new ActionSchedule(runner, options.actions)
  await Promise.all([playEpisodes(runner, seed, options, actions), actions.play(seededRandom(`${seed}/actions`))])
}

async function playEpisodes(runner: ChaosRunner, seed: string, options: PlannerOptions, actions: ActionSchedule | null): Promise<void> {
  const { run, stopping } = runner
  const firstSwarm = Math.abs(run.options.seed) + run.injected.chaosStarts - 1
  for (let count = 0; !stopping.aborted; count++) {
    // Each episode has its own random numbers, so that the timing of one does not change the choices of the next.
    const random = seededRandom(`${seed}/${count}`)
    await calm(runner, limitsOf(run, options), random)
    if (stopping.aborted) return
    const ofSystem = limitsOf(run, options)
    if (count === 0) announce(run, ofSystem, options)
    const limits = limitedTo(ofSystem, wantedKinds(run, options))
    const alongside = allowedOf(options.alongside ?? [], limits)
    const turn: Turn =
      options.kinds === undefined
        ? drawnTurn(drawSwarm(limits, firstSwarm + Math.floor(count / SWARM.episodes)), count, alongside)
        : { ...listedTurn(allowedOf(options.kinds, limits), count, alongside), victims: options.victims }
    // A `set` or a change of members may have ruled out every listed main kind.
    if (options.kinds !== undefined && turn.swarm.every(isBackground)) continue
    const beganMs = run.clock.nowMs()
    const swarm = turn.swarm.map((kind) => (kind === 'powercut' && options.whyNoPowerCut !== null ? 'kill' : kind))
    const plan = planEpisode(run, limits, { ...turn, swarm }, random)
    const changes = options.holdMs === undefined ? aimAtAction(plan, actions, random) : heldFault(run, options.holdMs, count)
    if (limits.profile.isUserProtocol === true) run.injected.allowBackOff(BACK_OFFS * (options.holdMs ?? 0))
    await new Episode(runner, limits, { seed: `${seed}/${count}`, ...plan, ...changes }).play()
    // Two episodes in close succession would act as one fault that is too long.
    if (limits.profile.longestFaultMs !== undefined) await run.clock.delay(run.clock.nowMs() - beganMs, stopping)
  }
}

/** `set` and `join` change what the system survives, so each episode asks again. */
function limitsOf(run: Run, options: AutoFaultOptions): SystemLimits {
  const limits = systemLimitsOf(run.mode, run.settings, clusterSize(run), wantedKinds(run, options))
  if (options.failoverMs === undefined) return limits
  return { ...limits, failoverMs: failoverAcrossZonesMs(options.failoverMs, limits.roundTripMs), knowsTimeouts: true }
}

function wantedKinds({ mode }: Run, { kinds = defaultKindsOf(mode), alongside = [] }: AutoFaultOptions): FaultKind[] {
  return [...kinds, ...alongside]
}

/** Records which kinds cannot strike, for the summary of the run. */
function announce({ events }: Run, { excluded, onRequest }: SystemLimits, { whyNoPowerCut }: PlannerOptions): void {
  events.emit('chaos', undefined, {
    excluded: whyNoPowerCut === null ? excluded : { ...excluded, powercut: whyNoPowerCut },
    ...(onRequest.length > 0 && { onRequest }),
  })
}

function allowedOf(kinds: readonly FaultKind[], { excluded }: SystemLimits): FaultKind[] {
  return kinds.filter((kind) => excluded[kind] === undefined)
}

function drawnTurn(swarm: readonly FaultKind[], count: number, alongside: readonly FaultKind[]): Turn {
  const index = count % SWARM.episodes
  return { swarm, index, isPlain: index === 0, alongside }
}

/** The listed background kinds take turns too, so that each strikes even in a short series. */
function listedTurn(swarm: readonly FaultKind[], index: number, alongside: readonly FaultKind[]): Turn {
  const background = swarm.filter(isBackground)
  const due = background[index % background.length]
  return { swarm, index, isPlain: false, alongside: due === undefined ? alongside : [...alongside, due] }
}

/** The main kinds take turns. */
function planEpisode(run: Run, limits: SystemLimits, turn: Turn, random: Random): Omit<EpisodePlan, 'seed'> {
  const { swarm, index, isPlain, alongside, victims } = turn
  const mainKinds = swarm.filter((kind) => !isBackground(kind))
  const main = mainKinds[index % mainKinds.length] ?? 'delay'
  const instantKinds = swarm.filter((kind) => INSTANT_KINDS.includes(kind))
  // The lab itself carries out these procedures, and a fault in their middle would test the lab instead of the system.
  const isAlone = isPlain || main === 'promote' || (SERVER_PROCEDURES.includes(main) && run.mode.driver !== undefined)
  // A power cut loses only what is not synced yet, which is little unless the disks are slow.
  const needed: FaultKind[] = main === 'powercut' && limits.excluded.disk === undefined ? ['disk'] : []
  const hasFollowUps = !isAlone && victims === undefined
  const background = new Set([...alongside, ...needed, ...swarm.filter((kind) => isBackground(kind) && random.chance(CHANCE.background))])
  const followUps =
    instantKinds.length === 0 ? [] : Array.from({ length: random.between(...AMOUNT.followUps) }, () => random.pick(instantKinds))
  return {
    main,
    victims,
    isPlain,
    length: isPlain ? 'failover' : drawLength(limits, random),
    background: isAlone ? [] : [...background],
    tail: main === 'wipe' && alongside.length > 0 ? FAILOVERS.afterAccompaniedWipe : FAILOVERS.afterMainFault,
    followUps: hasFollowUps ? followUps : [],
    moments: [...COMMON_MOMENTS, ...(limits.profile.moments ?? [])].filter(() => random.chance(CHANCE.watchesMoment)),
    victim: victims === 'each' ? nodeInTurn(run, run.cluster.ids, index) : drawVictim(run, isPlain ? 1 : CHANCE.victimLeads, random),
  }
}

/** Returns what `actions=` changes in an episode. */
function aimAtAction(plan: Omit<EpisodePlan, 'seed'>, actions: ActionSchedule | null, random: Random): Partial<EpisodePlan> {
  const canAim = !plan.isPlain && plan.victims === undefined && HELD_KINDS.includes(plan.main)
  if (actions === null || !canAim || !random.chance(CHANCE.aimsAtAction)) return {}
  const action = actions.draw(random)
  if (action === null) return {}
  const nodes = [...new Set([action.node, action.other])]
  const length = random.chance(CHANCE.aimedIsShort) ? 'short' : plan.length
  // A background fault would replace the delays of the action's links.
  return { action: { nodes, begin: () => actions.begin(action) }, victim: random.pick(nodes), length, background: [] }
}

/** Returns what `hold=` changes in an episode. The leaders take turns, or all nodes if none is known; a later series begins with the next. */
function heldFault(run: Run, holdMs: number, index: number): Partial<EpisodePlan> {
  const leaders = leadersOf(run)
  const victim = nodeInTurn(run, leaders.length > 0 ? leaders : run.cluster.ids, run.injected.chaosStarts + index)
  return { holdMs, victim, background: [], followUps: [] }
}

function drawLength({ knowsTimeouts }: SystemLimits, random: Random): EpisodePlan['length'] {
  if (random.chance(knowsTimeouts ? CHANCE.longWithStatedTimeouts : CHANCE.longWithGuessedTimeouts)) return 'long'
  return random.chance(CHANCE.short) ? 'short' : 'failover'
}

/** The seed chooses the first node, since a series may be too short for all of them. */
function nodeInTurn({ options }: Run, ids: readonly EndpointId[], index: number): EndpointId {
  return ids[(Math.abs(options.seed) + index) % ids.length] ?? ''
}

function drawVictim(run: Run, leaderShare: number, random: Random): EndpointId {
  const { ids, helperIds } = run.cluster
  const leaders = leadersOf(run)
  if (random.chance(leaderShare) && leaders.length > 0) return random.pick(leaders)
  return random.pick(helperIds.length > 0 && random.chance(CHANCE.victimIsHelper) ? helperIds : ids)
}

/** Waits until the system has made some progress, but only for a few failovers: one that is stuck gets further faults. */
async function calm({ run, stopping }: ChaosRunner, { failoverMs }: SystemLimits, random: Random): Promise<void> {
  let succeeded = 0
  const unlisten = run.history.recorder.listen(({ type }) => {
    if (type === 'ok') succeeded++
  })
  await run.clock.delay((failoverMs * random.between(...AMOUNT.calmPercent)) / 100, stopping)
  await waitUntil(run, () => (run.load.running ? succeeded >= CALM_OPERATIONS : run.health.healthy), 3 * failoverMs, stopping)
  unlisten()
}
