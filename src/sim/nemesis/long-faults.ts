/**
 * Faults that outlast production timeouts. They follow the short faults of a seed, in rounds: a time without outages, in which the cluster
 * forms, and then one crash, pause or partition that lasts for the rest of the round.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import type { Random } from '../../protocol/random.ts'
import { SECOND } from '../../protocol/time.ts'
import type { Scenario } from '../runner/scenario.ts'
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
}

export interface LongFaultPlan {
  readonly rounds: readonly LongFaultRound[]
  /** The budget of all rounds, in steps or in datagrams. It shortens the faults of a protocol with very frequent timers. */
  readonly maxSteps: number
  /** The steps of the run so far. */
  stepCount(): number
  readonly random: Random
}

export interface LoadPace {
  /** The mean time between two operations of a client. */
  readonly thinkUs: number
  /** The operations of these clients do not time out until `noTimeoutUntilUs`. */
  readonly blockingClients: readonly EndpointId[]
  readonly noTimeoutUntilUs: number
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

/** The last fault is still active when this returns. */
export function runLongFaults(host: LongFaultHost, { rounds, maxSteps, stepCount, random }: LongFaultPlan): void {
  const { world, nemesis, scenario } = host
  const steps = (): number => Math.max(stepCount(), world.stats.messages)
  const lastStep = steps() + maxSteps
  for (const round of rounds) {
    if (steps() >= lastStep) return
    const { gapUs, lengthUs } = round
    const thinkUs = Math.ceil(((gapUs + lengthUs) * scenario.clients.length) / OPERATIONS_PER_ROUND)
    const blockingClients = scenario.clients.slice(0, round.blockingClientCount)
    const setPace = (us: number): void => host.setPace({ thinkUs, blockingClients, noTimeoutUntilUs: world.now() + us })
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
    nemesis.countFault(`long fault, for up to ${Math.ceil(lengthUs / SECOND)} s: ${inject(host, round.kind, random)}`)
    world.runUntil(world.now() + lengthUs, () => steps() >= lastStep)
  }
}

/** Returns what it did. */
function inject({ world, injector, scenario }: LongFaultHost, kind: LongFaultRound['kind'], random: Random): string {
  const leader = random.chance(0.5) ? world.leader() : null
  const victim = leader ?? random.pick(injector.servers)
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
