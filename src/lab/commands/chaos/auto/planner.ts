/**
 * The planner of `chaos start faults=auto`. It alternates episodes of faults with calm periods. As in swarm testing (Groce et al., 2012),
 * a series of episodes uses only a few kinds of fault, so that each kind strikes often and no other kind always hides its effect.
 */
import type { EndpointId } from '../../../../protocol/machine.ts'
import { FAULT_KINDS, type FaultKind } from '../../../../protocol/mode-chaos.ts'
import { type Random, seededRandom } from '../../../../protocol/random.ts'
import type { Run } from '../../../run/run.ts'
import type { ChaosRunner } from '../chaos-runner.ts'
import { COMMON_MOMENTS, leadersOf, waitUntil } from './cluster-roles.ts'
import { Episode, type EpisodePlan } from './episode.ts'
import { type SystemLimits, systemLimitsOf } from './system-limits.ts'
import { AMOUNT, CHANCE } from './tuning.ts'

/** The kinds that disturb the cluster without stopping it, and so accompany another fault. */
const BACKGROUND_KINDS: readonly FaultKind[] = ['loss', 'delay', 'dup', 'clock', 'disk', 'lie']
/** The kinds that take effect at once, and so can hit a moment. */
const INSTANT_KINDS: readonly FaultKind[] = ['partition', 'one-way', 'kill', 'sleep', 'powercut']
/** Every swarm has those of these kinds that the system allows, because they test what it is built for. */
const CONSTANT_KINDS: readonly FaultKind[] = ['promote', 'partition', 'lie']
const SWARM = { mainKinds: 4, backgroundKinds: 2, episodes: 10, perShuffle: 3 }
/** A calm period lasts until this many operations have succeeded. */
const CALM_OPERATIONS = 10

export async function injectAutoFaults(runner: ChaosRunner, seed: string): Promise<void> {
  const { run, stopping } = runner
  const firstSwarm = Math.abs(run.options.seed) + run.chaosStarts - 1
  for (let count = 0; !stopping.aborted; count++) {
    // Each episode has its own random numbers, so that the timing of one does not change the choices of the next.
    const random = seededRandom(`${seed}/${count}`)
    await calm(runner, random)
    if (stopping.aborted) return
    const limits = limitsOf(run)
    if (count === 0) run.events.emit('chaos', undefined, { excluded: limits.excluded })
    const swarm = drawSwarm(limits, firstSwarm + Math.floor(count / SWARM.episodes))
    const beganMs = run.clock.nowMs()
    await new Episode(runner, limits, {
      seed: `${seed}/${count}`,
      ...planEpisode(run, limits, swarm, count % SWARM.episodes, random),
    }).play()
    // Two episodes in close succession would act as one fault that is too long.
    if (limits.profile.longestFaultMs !== undefined) await run.clock.delay(run.clock.nowMs() - beganMs, stopping)
  }
}

/** `set` and `join` change what the system survives, so each episode asks again. */
function limitsOf({ mode, settings, cluster }: Run): SystemLimits {
  return systemLimitsOf(mode, settings, cluster.ids.length)
}

const isBackground = (kind: FaultKind): boolean => BACKGROUND_KINDS.includes(kind)

/** Consecutive swarms take consecutive parts of one shuffled list, so that a few rounds together try every kind. */
function drawSwarm({ excluded }: SystemLimits, number: number): FaultKind[] {
  const isAllowed = (kind: FaultKind): boolean => excluded[kind] === undefined
  const shuffled = seededRandom(`swarm/${Math.floor(number / SWARM.perShuffle)}`).shuffle(FAULT_KINDS)
  const take = (count: number, ofBackground: boolean): FaultKind[] => {
    const kinds = shuffled.filter((kind) => isAllowed(kind) && !CONSTANT_KINDS.includes(kind) && isBackground(kind) === ofBackground)
    const start = ((number % SWARM.perShuffle) * count) % kinds.length
    return [...kinds.slice(start), ...kinds.slice(0, start)].slice(0, count)
  }
  return [...CONSTANT_KINDS.filter(isAllowed), ...take(SWARM.mainKinds, false), ...take(SWARM.backgroundKinds, true)]
}

/** The main kinds take turns. The first episode of a swarm is the plain case: a leader is cut off until it has a successor. */
function planEpisode(
  run: Run,
  limits: SystemLimits,
  swarm: readonly FaultKind[],
  index: number,
  random: Random,
): Omit<EpisodePlan, 'seed'> {
  const mainKinds = swarm.filter((kind) => !isBackground(kind))
  const main = mainKinds[index % mainKinds.length] ?? 'delay'
  const instantKinds = swarm.filter((kind) => INSTANT_KINDS.includes(kind))
  const isPlain = index === 0
  // The lab itself carries out these procedures, and a fault in their middle would test the lab instead of the system.
  const isAlone = isPlain || main === 'promote' || (main === 'maintenance' && run.mode.driver !== undefined)
  // A power cut loses only what is not synced yet, which is little unless the disks are slow.
  const needed: FaultKind[] = main === 'powercut' && limits.excluded.disk === undefined ? ['disk'] : []
  const background = new Set([...needed, ...swarm.filter((kind) => isBackground(kind) && random.chance(CHANCE.background))])
  const followUps =
    instantKinds.length === 0 ? [] : Array.from({ length: random.between(...AMOUNT.followUps) }, () => random.pick(instantKinds))
  return {
    main,
    isPlain,
    length: isPlain ? 'failover' : drawLength(limits, random),
    background: isAlone ? [] : [...background],
    followUps: isAlone ? [] : followUps,
    moments: [...COMMON_MOMENTS, ...(limits.profile.moments ?? [])].filter(() => random.chance(CHANCE.watchesMoment)),
    victim: drawVictim(run, isPlain ? 1 : CHANCE.victimLeads, random),
  }
}

function drawLength({ knowsTimeouts }: SystemLimits, random: Random): EpisodePlan['length'] {
  if (random.chance(knowsTimeouts ? CHANCE.longWithStatedTimeouts : CHANCE.longWithGuessedTimeouts)) return 'long'
  return random.chance(CHANCE.short) ? 'short' : 'failover'
}

function drawVictim(run: Run, leaderShare: number, random: Random): EndpointId {
  const { ids, helperIds } = run.cluster
  const leaders = leadersOf(run)
  if (random.chance(leaderShare) && leaders.length > 0) return random.pick(leaders)
  return random.pick(helperIds.length > 0 && random.chance(CHANCE.victimIsHelper) ? helperIds : ids)
}

/** Waits until the system has made some progress, but only for a few failovers: one that is stuck gets further faults. */
async function calm({ run, stopping }: ChaosRunner, random: Random): Promise<void> {
  const { failoverMs } = limitsOf(run)
  let succeeded = 0
  const unlisten = run.history.recorder.listen(({ type }) => {
    if (type === 'ok') succeeded++
  })
  await run.clock.delay((failoverMs * random.between(...AMOUNT.calmPercent)) / 100, stopping)
  await waitUntil(run, () => (run.load.running ? succeeded >= CALM_OPERATIONS : run.health.healthy), 3 * failoverMs, stopping)
  unlisten()
}
