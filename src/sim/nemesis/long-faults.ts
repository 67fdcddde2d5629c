/**
 * Faults that outlast production timeouts. They follow the short faults of a seed, in rounds: a time without outages, in which the cluster
 * forms, and then one crash, pause or partition that lasts for the rest of the round.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'
import { MS, SECOND } from '../../protocol/time.ts'
import type { Scenario } from '../runner/scenario.ts'
import type { SimEndpoint } from '../world/endpoint.ts'
import type { World } from '../world/world.ts'
import type { FaultInjector } from './fault-injector.ts'
import { formatLinks, idsOf, type Link, linksBetween, linksFrom } from './links.ts'
import type { Nemesis } from './nemesis.ts'

export interface LongFaultRound {
  readonly kind: 'crash' | 'pause' | 'partition'
  /** The time without outages before the fault. */
  readonly gapUs: number
  readonly lengthUs: number
  /** Whether a few of the seed's short faults occur during the long one. */
  readonly hasShortFaults: boolean
  /** How many clients wait for their answers until the fault ends, and so see an answer that a long timeout causes. */
  readonly blockingClientCount: number
  /** The probability that each other server restarts early in the fault, and so forgets what it has promised to the victim. Default: 0. */
  readonly restartChance?: number
}

export interface LongFaultPlan {
  readonly rounds: readonly LongFaultRound[]
  /** The budget of all rounds, in steps or in datagrams. It shortens the faults of a protocol with very frequent timers. */
  readonly maxSteps: number
  /** Whether the load sends no further requests, so that it does not disturb the read-backs. */
  readonly endsLoad?: boolean
  /** The steps of the run so far. */
  stepCount(): number
  readonly random: Random
  /** Called after the rounds. Returns one more, with a budget of its own, if a timer has outlasted them. */
  drawExtraRound?(cost: RoundCost): { readonly round: LongFaultRound; readonly maxSteps: number } | null
}

export interface RoundCost {
  /** How long the longest fault has lasted. */
  readonly longestUs: number
  readonly stepsPerUs: number
}

export interface LoadPace {
  /** The mean time between two operations of a client. */
  readonly thinkUs: number
  /** The operations of these clients do not time out until `noTimeoutUntilUs`. */
  readonly blockingClients: readonly EndpointId[]
  readonly noTimeoutUntilUs: number
  readonly hasEnded?: boolean
}

export interface LongFaultHost {
  readonly world: World
  readonly injector: FaultInjector
  readonly nemesis: Nemesis
  readonly scenario: Scenario
  hasSucceeded(): boolean
  setPace(pace: LoadPace): void
}

/** Roughly how many operations and short faults a round has. */
const OPERATIONS_PER_ROUND = 90
const SHORT_FAULTS_PER_ROUND = 5
/** The share of the budget that one time without outages may take. */
const GAP_SHARE = 0.25
const MAX_RESTART_US = 50 * MS

/** The last fault is still active when this returns. */
export function runLongFaults(host: LongFaultHost, plan: LongFaultPlan): void {
  const cost = runRounds(host, plan)
  const next = plan.drawExtraRound?.(cost) ?? null
  if (next !== null) runRounds(host, { ...plan, rounds: [next.round], maxSteps: next.maxSteps })
}

function runRounds(host: LongFaultHost, { rounds, maxSteps, endsLoad = false, stepCount, random }: LongFaultPlan): RoundCost {
  const { world, injector, nemesis, scenario } = host
  const steps = (): number => Math.max(stepCount(), world.stats.messages)
  const start = { step: steps(), us: world.now() }
  const lastStep = start.step + maxSteps
  let longestUs = 0
  for (const round of rounds) {
    if (steps() >= lastStep) break
    const { gapUs, lengthUs } = round
    const thinkUs = Math.ceil(((gapUs + lengthUs) * scenario.clients.length) / OPERATIONS_PER_ROUND)
    const blockingClients = scenario.clients.slice(0, round.blockingClientCount)
    const setPace = (us: number): void => host.setPace({ thinkUs, blockingClients, noTimeoutUntilUs: world.now() + us, hasEnded: endsLoad })
    const lastGapStep = steps() + GAP_SHARE * maxSteps
    const isGapOver = (): boolean => steps() >= lastGapStep
    nemesis.suspend()
    setPace(gapUs + lengthUs)
    world.runUntil(world.now() + Math.min(gapUs, SECOND))
    // Lost and late messages make timeouts fire too.
    nemesis.resume(null)
    world.runUntil(world.now() + Math.max(0, gapUs - SECOND), isGapOver)
    // Code that polls the clock may need longer for its first election than any of its timers shows.
    if (scenario.clients.length > 0 && !host.hasSucceeded())
      world.runUntil(world.now() + lengthUs, () => host.hasSucceeded() || isGapOver())
    setPace(lengthUs)
    if (round.hasShortFaults) nemesis.resume(lengthUs / SHORT_FAULTS_PER_ROUND)
    const victim = (random.chance(0.5) ? world.leader() : null) ?? random.pick(injector.servers)
    const endUs = world.now() + lengthUs
    nemesis.countFault(`long fault, for up to ${Math.ceil(lengthUs / SECOND)} s: ${inject(host, round.kind, victim, random)}`)
    restartOthers(host, round, victim, random)
    world.runUntil(endUs, () => steps() >= lastStep)
    longestUs = Math.max(longestUs, lengthUs - (endUs - world.now()))
  }
  return { longestUs, stepsPerUs: (steps() - start.step) / Math.max(1, world.now() - start.us) }
}

function restartOthers({ world, injector, nemesis }: LongFaultHost, round: LongFaultRound, victim: SimEndpoint, random: Random): void {
  const { restartChance = 0, lengthUs } = round
  if (restartChance === 0) return
  world.runUntil(world.now() + Math.floor((lengthUs / 2) * random.next() ** 3))
  const servers = idsOf(injector.servers).filter((id) => id !== victim.id && random.chance(restartChance))
  if (servers.length === 0) return
  injector.beginFault()
  nemesis.countFault(`quick restart of ${servers.join(' ')}`)
  for (const id of servers) injector.crash(id, true)
  world.runUntil(world.now() + random.between(MS, MAX_RESTART_US))
  for (const id of servers) injector.restart(id)
}

/** Returns what it did. */
function inject({ injector, scenario }: LongFaultHost, kind: LongFaultRound['kind'], victim: SimEndpoint, random: Random): string {
  injector.beginFault()
  if (kind === 'partition') {
    const links = drawPartition(victim.id, idsOf(injector.servers), scenario.clients, random)
    // For a protocol that assumes that no message is lost, a partition only delays them.
    const does = scenario.lossless === true ? 'hold' : 'cut'
    injector.setLinks(does, links)
    return `${does} ${formatLinks(links)}`
  }
  if (kind === 'pause') injector.sleep(victim)
  else injector.crash(victim.id, random.chance(0.5))
  return `${kind === 'pause' ? 'sleep' : 'kill'} ${victim.id}`
}

function drawPartition(victim: EndpointId, servers: readonly EndpointId[], clients: readonly EndpointId[], random: Random): Link[] {
  const others = random.shuffle(servers.filter((id) => id !== victim))
  const side = [victim, ...others.splice(0, random.chance(0.3) ? Math.floor((servers.length - 1) / 2) : 0)]
  // A client may hold a lease or a session, so clients sometimes take sides too. Otherwise they reach all servers.
  if (others.length === 0 || random.chance(0.25)) for (const client of clients) random.pick([side, others]).push(client)
  const both = linksBetween(side, others)
  return random.pick([both, both, both, both, linksFrom(side, others), linksFrom(others, side)])
}
