/** Decides whether the clients of a seed read their writes back through the other nodes, and draws the faults that this can expose. */
import { seededRandom } from '../protocol/random.ts'
import { MS, SECOND } from '../protocol/time.ts'
import type { LongFaultPlan, LongFaultRound } from '../sim/nemesis/long-faults.ts'
import type { ReadBackPlan } from '../sim/runner/read-backs.ts'
import { isReadBackSeed } from '../sim/runner/scenario.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { drawGapUs, longFaultKinds } from './long-fault-plan.ts'
import type { ObservedCluster } from './observed-cluster.ts'
import { allowedFaults, type CustomScenario, DEFAULT_LONGEST_FAULT_US, faultModelOf, longestFaultUs, mayPin } from './scenario.ts'
import type { CustomWorkload } from './workload.ts'

const ROUNDS = 8
/** The range of a fault's length, which covers the usual leases. Long timers raise its end. */
const [MIN_FAULT_US, MAX_FAULT_US] = [2 * SECOND, 15 * SECOND]
/** Only a partition leaves a node running that is out of date, so it is preferred. */
const PARTITION_CHANCE = 0.6
const MAX_STEPS = 20_000
const MAX_STALE_AGE_US = 3600 * MS

/** A bundled protocol has none, and neither has a stage without long faults, so that their seeds and marks stay the same. */
export function hasReadBackSeeds(program: Program): boolean {
  const { file, definition, operations, nodeCount } = program
  if (file === undefined || definition.faults?.long === false) return false
  const specs = Object.values(operations)
  const hasReadsAndWrites = specs.some(({ readOnly }) => readOnly) && specs.some(({ readOnly }) => !readOnly)
  return hasReadsAndWrites && nodeCount > 1 && mayPin(program)
}

export function hasReadBacks(program: Program, { seed, directed }: CustomScenario): boolean {
  return isReadBackSeed(seed) && directed === undefined && hasReadBackSeeds(program)
}

/** A late message of the time before a fault may arrive in it. Under the user's own bound on faults, the two could exceed that bound. */
export function withStaleMessages(program: Program, scenario: CustomScenario): CustomScenario {
  if (longestFaultUs(program) < DEFAULT_LONGEST_FAULT_US) return scenario
  const random = seededRandom(`${scenario.seed}/stale read-backs`)
  const maxAgeUs = Math.min(faultModelOf(program, scenario).delayUs, random.between(SECOND, MAX_STALE_AGE_US))
  return { ...scenario, staleMessages: { hold: random.pick([0.05, 0.2]), repeat: 0.2, overtake: 0, maxAgeUs } }
}

export function drawReadBacks({ operations }: Program, { seed }: CustomScenario, workload: CustomWorkload): ReadBackPlan {
  const random = seededRandom(`${seed}/read-backs`)
  const isRead = (f: string): boolean => operations[f]?.readOnly === true
  const writes = Object.keys(operations).filter((f) => !isRead(f))
  return {
    random,
    drawWrite(client, via, refused) {
      // A workload seldom sends the operations that move data or change roles, so each kind of write gets an equal share.
      const f = refused?.f ?? random.pick(writes)
      return workload.drawAt(via, client, random, (drawn) => drawn.f === f && drawn.key === (refused ?? drawn).key)
    },
    drawRead: (client, via, key) => workload.drawAt(via, client, random, (drawn) => isRead(drawn.f) && drawn.key === key),
  }
}

/** Returns several faults that outlast a failover. The load ends before them, since its writes would repair or block a node that is out of date. */
export function drawFailoverFaults(program: Program, scenario: CustomScenario, cluster: ObservedCluster): LongFaultPlan | null {
  const kinds = longFaultKinds(program)
  const { time } = cluster
  if (kinds.length === 0 || !(time.hasTimers || time.hasReadClock)) return null
  const random = seededRandom(`${scenario.seed}/failover faults`)
  const longestUs = longestFaultUs(program)
  const timersUs = time.longTimersUs(longestUs)
  const maxUs = Math.min(longestUs, Math.max(MAX_FAULT_US, 2 * Math.max(0, ...timersUs)))
  const drawRound = (): LongFaultRound => ({
    kind: kinds.includes('partition') && random.chance(PARTITION_CHANCE) ? 'partition' : random.pick(kinds),
    // The gap is long enough for a few read-backs, whose messages may then arrive late.
    gapUs: drawGapUs(program, [...timersUs, SECOND], random),
    lengthUs: Math.floor((MIN_FAULT_US * (maxUs / MIN_FAULT_US) ** random.next()) / MS) * MS,
    hasShortFaults: false,
    blockingClientCount: 0,
    restartChance: allowedFaults(program).crash ? random.pick([0, 0.5]) : 0,
  })
  return { rounds: Array.from({ length: ROUNDS }, drawRound), random, stepCount: () => cluster.steps, maxSteps: MAX_STEPS, endsLoad: true }
}
