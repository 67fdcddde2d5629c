/** Generates a random scenario for a user's protocol: a cluster, a network and a subset of the faults that the protocol allows. */

import { nodeIds } from '../protocol/endpoint-ids.ts'
import type { MachineMode } from '../protocol/machine-mode.ts'
import type { Settings } from '../protocol/mode.ts'
import type { Faults } from '../protocol/public/types.ts'
import { type Random, seededRandom } from '../protocol/random.ts'
import { MS, SECOND } from '../protocol/time.ts'
import type { FaultModel } from '../sim/fault-model.ts'
import { DEFAULT_CLOCK_SPREAD_MS, defaultSettings, type FaultName, type Scenario } from '../sim/runner/scenario.ts'
import type { SimOverrides } from '../sim/simulation.ts'
import { FAULT_FREE_NETWORK, type NetworkProfile } from '../sim/world/network.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import type { SeedConfiguration } from './configuration.ts'
import { drawLiars } from './liars.ts'

export type AllowedFaults = Required<Omit<Faults, 'liars' | 'long' | 'longestMs' | 'settings'>>

export interface CustomScenario extends Scenario {
  readonly clockSpreadMs: number
  readonly livenessRules: NonNullable<Scenario['livenessRules']>
  readonly keys: readonly string[]
  /** The probability that an operation is pinned to one node, which tests stale leaders and followers. */
  readonly pinned: number
}

export function allowedFaults({ definition: { faults = {} } }: Program): AllowedFaults {
  const { crash = true, pause = true, partition = true, loss = true, duplicate = true, clock = true, wipe = false } = faults
  return { crash, pause, partition, loss, duplicate, clock, wipe }
}

/** A little more than two minutes, so that a timer of that length fires. */
export const DEFAULT_LONGEST_FAULT_US = 125 * SECOND
/** The limits of one short fault, and of the phase in which they may follow one another without a gap. */
export const LONGEST_SHORT_FAULT_US = 4 * SECOND
export const LONGEST_SHORT_PHASE_US = 11 * SECOND

/** Returns for how long a process or a link may be out of service. */
export function longestFaultUs({ definition: { faults: { long = true, longestMs } = {} } }: Program): number {
  const limitUs = longestMs === undefined ? DEFAULT_LONGEST_FAULT_US : Math.ceil(longestMs * MS)
  return long ? limitUs : Math.min(limitUs, LONGEST_SHORT_PHASE_US)
}

/**
 * For each standard simulator fault, the flags that a protocol must set in `faults` to get it. Blocking or holding a link counts as message
 * loss.
 */
const NEEDS: Readonly<Partial<Record<FaultName, readonly (keyof AllowedFaults)[]>>> = {
  kill: ['crash'],
  'kill-leader': ['crash'],
  'power-cut': ['crash'],
  'power-cut-all': ['crash'],
  wipe: ['wipe'],
  sleep: ['pause'],
  'slow-disk': ['pause'],
  partition: ['partition', 'loss'],
  isolate: ['partition', 'loss'],
  'one-way': ['partition', 'loss'],
  'cut-pair': ['partition', 'loss'],
  hold: ['loss'],
  clock: ['clock'],
  'helper-down': ['crash'],
  'helper-sleep': ['pause'],
  'helper-apart': ['partition', 'loss'],
  'change-sides': ['crash', 'partition', 'loss'],
  'late-answers': ['pause', 'loss'],
}

/**
 * Timing profiles of a scenario, with ranges in milliseconds. `burst` overlaps operations from the start, for races in quorum protocols.
 * `churn` changes leaders faster than they can finish their work. `outages` last long enough for timeouts of a second or two to fire.
 */
const PACES = [
  { name: 'burst', phase: [150, 500], every: [10, 60], hold: [20, 200], timeouts: [100, 300, 1000], waitMs: 3000 },
  { name: 'churn', phase: [2000, 4000], every: [100, 300], hold: [200, 900], timeouts: [150, 400, 1000], waitMs: 6000 },
  { name: 'outages', phase: [4000, 7000], every: [400, 900], hold: [1500, 4000], timeouts: [300, 1000, 2500], waitMs: 10_000 },
] as const
const PACE_DESCRIPTIONS = { burst: 'a short burst of operations', churn: 'frequent short faults', outages: 'long outages' }

/** The nemesis draws the length of a fault from this time up. */
const MIN_HOLD_US = 5 * MS

/** Roughly how many operations the clients issue while faults are injected. It bounds the cost of simulating and checking a seed. */
const OPERATIONS_PER_SEED = 90

/** Real clocks under NTP often show the same millisecond. So all clocks start equal in the seeds 7, 17, 27, and so on. */
const EQUAL_CLOCKS = { firstSeed: 7, period: 10 }

const SIZES = [3, 3, 3, 3, 4, 5, 5]

function allowsSize(mode: MachineMode, { definition }: Program, settings: Settings, size: number): boolean {
  return 'n' in definition.roles && definition.nodes === undefined && (mode.validateSettings?.(settings, size) ?? null) === null
}

/** See `Simulation.largerSize`. A protocol with `configure` has none, since its settings may suit only the sizes that it chooses. */
export function findLargerSize(mode: MachineMode, program: Program, user: SimOverrides): number | undefined {
  const size = program.nodeCount + 1
  const isOpen = user.nodes === undefined && program.definition.configure === undefined
  const settings = { ...defaultSettings(mode), ...user.settings }
  return isOpen && SIZES.includes(size) && allowsSize(mode, program, settings, size) ? size : undefined
}

export function drawScenario(mode: MachineMode, program: Program, seed: number, configuration: SeedConfiguration): CustomScenario {
  const { size: fixedSize, settings, directed } = configuration
  const random = seededRandom(`${seed}/scenario`)
  const allowed = allowedFaults(program)
  const drawnSize = Math.max(program.nodeCount, random.pick(SIZES))
  const size = fixedSize ?? (allowsSize(mode, program, settings, drawnSize) ? drawnSize : program.nodeCount)
  const pace = random.pick(PACES)
  const drawUs = ([low, high]: readonly [number, number]): number => random.between(low, high) * MS
  const faultPhaseUs = drawUs(pace.phase)
  const longestUs = longestFaultUs(program)
  const clientCount = Object.keys(program.operations).length === 0 ? 0 : random.between(2, 5)
  const hasEqualClocks = directed === undefined && (seed - EQUAL_CLOCKS.firstSeed) % EQUAL_CLOCKS.period === 0
  return {
    seed,
    nodes: nodeIds(size),
    spares: [],
    clients: Array.from({ length: clientCount }, (_, i) => `c${i + 1}`),
    settings,
    preset: PACE_DESCRIPTIONS[pace.name],
    network: drawNetwork(random, allowed),
    lossless: !allowed.loss,
    syncUs: random.pick([
      [50, 200],
      [200, 2 * MS],
      [1 * MS, 10 * MS],
    ] as const),
    clockSpreadMs: hasEqualClocks ? 0 : DEFAULT_CLOCK_SPREAD_MS,
    faults: drawSwarm(random, allowed, program.helpers.length > 0, pace.name === 'burst'),
    minMembers: size,
    stopLeaverChance: 0,
    wipes: allowed.wipe ? Math.max(1, Math.floor((size - 1) / 2)) : 0,
    faultEveryUs: drawUs(pace.every),
    faultHoldUs: Math.min(drawUs(pace.hold), Math.max(MIN_HOLD_US, longestUs)),
    ...(longestUs < LONGEST_SHORT_PHASE_US && { longestFaultUs: longestUs }),
    keepMajority: random.chance(0.6),
    liveSettingValues: {},
    faultPhaseUs,
    maxFaultPhaseUs: clientCount === 0 ? faultPhaseUs : pace.waitMs * MS,
    livenessRules: 5,
    timerLateUs: random.pick([0, 200, 2 * MS]),
    thinkUs: Math.ceil((faultPhaseUs * Math.max(1, clientCount)) / OPERATIONS_PER_SEED),
    timeoutUs: random.pick(pace.timeouts) * MS,
    keys: ['x', 'y', 'z'].slice(0, random.pick([1, 1, 2, 3])),
    pinned: mayPin(program) ? random.pick([0, 0.2, 0.6]) : 0,
    ...(directed !== undefined && { directed, network: FAULT_FREE_NETWORK, syncUs: [100, 200], timerLateUs: 0 }),
  }
}

/** Operations are not pinned to a node if the protocol routes its own requests, since it may rely on where they arrive. */
export function mayPin({ definition: { client = {} } }: Program): boolean {
  return !('kind' in client) && client.route === undefined
}

/** Returns the limits of what the seeds do to this protocol. The figures are the largest that `drawScenario` and its faults draw. */
export function faultModelOf(program: Program, scenario: Scenario): FaultModel {
  const allowed = allowedFaults(program)
  const { pause, partition, loss, duplicate } = allowed
  const { history = {}, guarantees = {}, workload, lies = {} } = program.definition
  const outageUs = longestFaultUs(program)
  // A message waits for the whole of a long pause, and of a long partition that loses nothing.
  const waitsLong = program.definition.faults?.long !== false && (pause || (partition && !loss))
  const shortDelayUs = Math.min(outageUs, pause || partition || loss ? LONGEST_SHORT_FAULT_US : 0)
  const delayUs = Math.max(600 * MS, waitsLong ? outageUs : shortDelayUs)
  return {
    timerLateUs: Math.max(2 * MS, pause ? outageUs : 0),
    stallUs: Math.max(10 * MS, pause ? outageUs : 0),
    delayUs,
    pendingUs: loss ? Number.POSITIVE_INFINITY : delayUs,
    outageUs,
    duplicates: duplicate,
    faults: Object.entries(NEEDS).flatMap(([name, needs]) => (needs.every((need) => allowed[need]) ? [name as FaultName] : [])),
    liars: () => ({ nodes: drawLiars(program, scenario), lies: Object.keys(lies) }),
    limitsWipes: true,
    takesAnyConfiguration: false,
    // Seeds judge a guarantee only after the faults, and its safety part may read a state in which no node is down.
    wholeRunRules: [...Object.keys(history), ...Object.keys(guarantees)],
    // A workload that names the node may rely on it, as when each client keeps to one replica.
    mayRedirect: ({ via }) => mayPin(program) && (workload === undefined || via === undefined),
  }
}

function drawNetwork(random: Random, { loss, duplicate }: AllowedFaults): NetworkProfile {
  return {
    loss: loss ? random.pick([0, 0, 0.02, 0.1, 0.25]) : 0,
    duplicate: duplicate ? random.pick([0, 0.02, 0.3]) : 0,
    corrupt: 0,
    minDelayUs: random.pick([50, 200, 1 * MS]),
    jitterUs: random.pick([200, 2 * MS, 8 * MS, 25 * MS]),
    late: random.pick([0, 0.03, 0.2]),
    lateCopies: random.pick([0, 0.5]),
    lateUs: random.pick([30 * MS, 100 * MS, 600 * MS]),
  }
}

function drawSwarm(random: Random, allowed: AllowedFaults, hasHelpers: boolean, isBrief: boolean): Scenario['faults'] {
  const applies = (name: string): boolean =>
    (hasHelpers || !name.startsWith('helper-')) && !(isBrief && (name === 'change-sides' || name === 'late-answers'))
  const share = random.pick([0.15, 0.35, 0.6])
  const names = Object.entries(NEEDS).flatMap(([name, needs]) => (applies(name) && needs.every((need) => allowed[need]) ? [name] : []))
  return Object.fromEntries(names.map((name) => [name, random.chance(share) ? random.between(1, 4) : 0]))
}
