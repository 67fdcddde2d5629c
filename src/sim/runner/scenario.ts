/** Generates a simulated run's scenario from its seed: cluster, settings, network, disks, kinds of fault, and clients. */
import { unreachable } from '../../protocol/assert.ts'
import type { EndpointId, Operation } from '../../protocol/machine.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import type { SettingSpec, Settings } from '../../protocol/mode.ts'
import type { Random } from '../../protocol/random.ts'
import { MS, SECOND } from '../../protocol/time.ts'
import type { NetworkProfile } from '../world/network.ts'
import type { StaleProfile } from '../world/stale-messages.ts'

const COMMON_FAULTS = [
  'kill',
  'kill-leader',
  'power-cut',
  'power-cut-all',
  'wipe',
  'sleep',
  'partition',
  'isolate',
  'one-way',
  'cut-pair',
  'hold',
  'storm',
  'slow-disk',
  'clock',
  'settings',
] as const
/** The faults that change membership or leadership, used only in modes that support such changes. */
const MEMBER_FAULTS = ['join', 'leave', 'promote', 'transfer'] as const
export type MemberChange = (typeof MEMBER_FAULTS)[number]
/** The faults that hit non-node processes, such as load balancers, used only in modes that have them. */
export const HELPER_FAULTS = ['helper-down', 'helper-sleep', 'helper-apart'] as const
export const ALL_FAULTS = [
  ...COMMON_FAULTS,
  ...MEMBER_FAULTS,
  ...HELPER_FAULTS,
  // Sends one of the mode's administrative requests, as drawn by `SimTest.drawAdminRequest`.
  'order',
  // Multi-step faults around a leader (leader-fault-scripts.ts), drawn only by seeds with a long enough fault phase.
  'change-sides',
  'late-answers',
  // Erases the disk of a helper (non-node) process. If the mode has several helpers, it happens at most once per run.
  'helper-wipe',
] as const
export type FaultName = (typeof ALL_FAULTS)[number]

export const DEFAULT_CLOCK_SPREAD_MS = 1000

/** The request that a stuck run does not serve. `rule` and `why` are those of the run's violation. */
export interface StuckRequest {
  readonly rule: string
  readonly why: string
  readonly client: EndpointId
  /** Absent if it is the operation that the client has in flight when the faults end. */
  readonly request?: Omit<Operation, 'id' | 'timeoutUs'>
  /** The code with which it is refused. Absent if it gets no answer. */
  readonly code?: string
}

export interface Scenario {
  readonly seed: number
  readonly nodes: readonly EndpointId[]
  /** Nodes that are not started at first, and may join later. */
  readonly spares: readonly EndpointId[]
  readonly clients: readonly EndpointId[]
  readonly settings: Settings
  /** Names the settings or the kind of run, for the seed's description. */
  readonly preset: string
  /** The name of the protocol's directed scenario that replaces the random faults and requests. */
  readonly directed?: string
  /** Whether this is the calm form of the seed's scenario. See `Simulation.hasCalmSeeds`. */
  readonly calm?: boolean
  /** Whether this is the form of the seed's scenario whose keys are written rarely. See `Simulation.hasRareWriteSeeds`. */
  readonly rareWrites?: boolean
  readonly network: NetworkProfile
  /** Replaces the profile that `staleProfileOf` derives from the network. */
  readonly staleMessages?: StaleProfile
  /** Whether socket buffers are unlimited, for a protocol that assumes that no message is lost. */
  readonly lossless?: boolean
  readonly syncUs: readonly [number, number]
  /** Each process's clock starts ahead of the simulator's by a random time up to this long. Default: `DEFAULT_CLOCK_SPREAD_MS`. */
  readonly clockSpreadMs?: number
  /**
   * Only for a schedule made from a trace of `explore`: clocks stand still, except in a `timer` choice. That advances the process's own clock
   * if they are `separate`, and all clocks if they are `shared`. They run again in the recovery phase.
   */
  readonly clocks?: 'separate' | 'shared'
  /** Whether a message that a process sends to itself goes over the network, as in `explore`. Otherwise the process handles it at once. */
  readonly sendsToSelf?: boolean
  /** If set, `clocks` and `sendsToSelf` apply only to the steps after this many. The earlier ones are those of `explore --from`. */
  readonly exploredAfter?: number
  /** For each process, its first random draws as floats in [0, 1). Later ones come from the seed. */
  readonly draws?: Readonly<Record<EndpointId, readonly number[]>>
  readonly faults: Readonly<Partial<Record<FaultName, number>>>
  /** The fraction of the mode's declared rare situations that trigger a fault when they occur. Default: derived from the seed. */
  readonly aimedShare?: number
  /** No node leaves if the cluster would fall below this size. */
  readonly minMembers: number
  /** The probability that a node's process is stopped after the node leaves the cluster. Otherwise the process keeps running. */
  readonly stopLeaverChance: number
  /** Limits disk wipes. `majority-remembers` allows any wipe that leaves a majority of disks intact; a number is the maximum per run. */
  readonly wipes: 'majority-remembers' | number
  /** Mean time between faults. `faultHoldUs` below is the longest that a fault lasts. */
  readonly faultEveryUs: number
  readonly faultHoldUs: number
  readonly keepMajority: boolean
  /** The values to which faults may change each setting during the run. Null allows any changeable setting to take any valid value. */
  readonly liveSettingValues: Readonly<Record<string, readonly string[]>> | null
  readonly faultPhaseUs: number
  /** Upper limit on the length of the fault phase, which is extended while too few operations have succeeded. */
  readonly maxFaultPhaseUs: number
  /** If the fault phase is longer than this, all faults end after each such time, and stay away for as long. */
  readonly longestFaultUs?: number
  /**
   * For a protocol of the public API, so that an older schedule file keeps its result. 1: recovery waits for 30 s and any one write. 2: it
   * waits for long timers, and judges each operation. 3: it also judges each key. 4: and each refusal that lasts. Seeds with rare writes have 3.
   */
  readonly livenessRules?: 1 | 2 | 3 | 4 | 5
  /**
   * Only for a schedule: at `recover` the clients give up, and the cluster runs without requests. If the rules for the end come true then,
   * they are not judged again. Otherwise the usual recovery follows with `first`, since a protocol may need a write to converge. `only` ends
   * the run there, so its violation proves nothing, and it is never saved.
   */
  readonly idleRecovery?: 'first' | 'only'
  /** Only with `idleRecovery: 'only'`. The recovery then judges this request, and no rule for the end. */
  readonly stuckRequest?: StuckRequest
  /** Chooses other random requests for the recovery phase. Default: 0. */
  readonly finalDraw?: number
  readonly timerLateUs: number
  readonly thinkUs: number
  readonly timeoutUs: number
}

export type ScenarioChanges = Partial<Omit<Scenario, 'seed'>>

export function givesUpAtRecovery({ idleRecovery, stuckRequest }: Scenario, client: EndpointId): boolean {
  const isStuckInFlight = stuckRequest?.client === client && stuckRequest.request === undefined
  return idleRecovery !== undefined && !isStuckInFlight
}

/** The seeds 8, 14, 20, and so on have stale messages. None of them has long faults. */
export function isStaleSeed(seed: number): boolean {
  return seed >= 8 && seed % 6 === 2
}

/** In a mode with calm seeds, the seeds 11, 23, 35, and so on have timed faults. None of them has stale messages or long faults. */
export function isTimedSeed(seed: number): boolean {
  return seed % 12 === 11
}

/** For a user's protocol, the seeds 106, 118, 130, and so on may have read-backs. They are long, so the first hundred seeds have none. */
export function isReadBackSeed(seed: number): boolean {
  return seed > 100 && seed % 12 === 10
}

/** No smaller seed has rare writes, so that the seeds which users have noted down keep their runs. */
export const RARE_WRITES_ABOVE = 1_000_000_000

/** For a protocol of the public API, the seeds 1000000009, 1000000021, and so on may have rare writes. None of them is calm or has read-backs. */
export function isRareWriteSeed(seed: number): boolean {
  return seed > RARE_WRITES_ABOVE && seed % 12 === 1
}

/** By default a stale message is no older than the seed's late ones, since the checks of a mode may assume that bound. */
export function staleProfileOf({ seed, staleMessages, network }: Scenario): StaleProfile | null {
  return staleMessages ?? (isStaleSeed(seed) ? { hold: 0.03, repeat: 0.15, overtake: 0.1, maxAgeUs: network.lateUs } : null)
}

export function defaultSettings(mode: MachineMode): Record<string, string> {
  return Object.fromEntries(mode.settings.map((spec) => [spec.name, spec.defaultValue]))
}

/** Picks an unusual but valid value for a setting, since the protocol must be safe under every allowed value. */
export function drawUnusualValue(spec: SettingSpec, random: Random): string {
  switch (spec.kind) {
    case 'on-off':
      return random.pick(['on', 'off'])
    case 'count':
      return random.pick(['1', '2', '5', spec.defaultValue])
    case 'size':
      return random.pick(['200', '1kb', spec.defaultValue])
    case 'choice':
      return random.pick(spec.choices ?? [spec.defaultValue])
    case 'duration':
    case 'duration-range':
    case 'nodes':
    case 'groups':
    case 'counts':
    case 'durations':
    case 'rate':
    case 'names':
    case 'number':
    case 'text':
      return spec.defaultValue
    default:
      return unreachable(spec.kind)
  }
}

export function drawSettings(mode: MachineMode, random: Random): { settings: Settings; preset: string } {
  const names = Object.keys(mode.presets)
  const preset = names.length > 0 && random.chance(0.6) ? random.pick(names) : 'default'
  const settings = { ...defaultSettings(mode), ...mode.presets[preset] }
  // Client-only settings keep their defaults, since the checks of client results assume the default guarantees.
  const unusual = random.chance(0.4) ? mode.settings.filter(({ clientOnly: ofClients }) => ofClients !== true && random.chance(0.35)) : []
  for (const spec of unusual) settings[spec.name] = drawUnusualValue(spec, random)
  return { settings, preset: unusual.length > 0 ? `${preset} with some settings changed at random` : preset }
}

export const MAX_DELAY_US = 2 * SECOND

export function drawNetwork(random: Random): NetworkProfile {
  return {
    loss: random.pick([0, 0, 0.01, 0.05, 0.15]),
    duplicate: random.pick([0, 0.02, 0.2]),
    corrupt: random.pick([0, 0, 0.01]),
    minDelayUs: random.pick([50, 200, 1 * MS, 5 * MS]),
    jitterUs: random.pick([50, 1 * MS, 10 * MS, 30 * MS]),
    late: random.pick([0, 0.005, 0.03]),
    lateCopies: random.pick([0, 0.3]),
    lateUs: random.pick([50 * MS, 400 * MS, MAX_DELAY_US]),
  }
}

/** Enables a random subset of the fault kinds for this seed (swarm testing), so that some seeds concentrate on rare combinations. */
export function drawFaults(random: Random): Partial<Record<FaultName, number>> {
  const weights: Partial<Record<FaultName, number>> = {}
  for (const name of COMMON_FAULTS) weights[name] = random.chance(0.55) ? random.between(1, 4) : 0
  if (COMMON_FAULTS.every((name) => weights[name] === 0)) weights.kill = 1
  return weights
}

const FAULT_TIMINGS = [
  { everyMs: 100, holdMs: 150 },
  { everyMs: 200, holdMs: 300 },
  { everyMs: 300, holdMs: 600 },
  { everyMs: 500, holdMs: 600 },
  { everyMs: 500, holdMs: 1500 },
  { everyMs: 1000, holdMs: 1500 },
]

/** Picks how often faults occur and how long they last. Frequent faults are kept short, so the cluster can make progress between them. */
export function drawFaultTiming(random: Random, timings = FAULT_TIMINGS): { faultEveryUs: number; faultHoldUs: number } {
  const { everyMs, holdMs } = random.pick(timings)
  return { faultEveryUs: everyMs * MS, faultHoldUs: holdMs * MS }
}
