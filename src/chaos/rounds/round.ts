/** What the parts of a round of `splitbrain chaos` are written from. */

import { isBackground } from '../../lab/nemesis/auto/swarm.ts'
import {
  defaultKindsOf,
  failoverAcrossZonesMs,
  limitedTo,
  type SystemLimits,
  systemLimitsOf,
} from '../../lab/nemesis/auto/system-limits.ts'
import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import type { SettingChange } from '../../language/command-ast.ts'
import { whyUnknownAction } from '../../language/commands/action-syntax.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import type { FaultKind, RoundChoices } from '../../protocol/mode-chaos.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import { recoveryTimeOf } from '../../protocol/recovery-time.ts'
import { formatDuration } from '../../util/units.ts'
import { UsageError } from '../../util/usage-error.ts'

export const FAULT_SECONDS = 20
/** A system with long timeouts gets a longer round, which has room for this many failovers. */
const MIN_FAILOVERS = 6
/** A failure detector may take a multiple of its usual time: that of Erlang needs between 45 and 75 s. */
const HELD_FAILOVERS = 2
/** After even a quick failover, the clients need this time to find the new leader and write there. */
const AFTER_FAILOVER_MS = 2000
const LOAD_CHOICES = ['rate', 'clients', 'keys'] as const

export interface RoundSpec {
  readonly mode: Mode
  /** The user's settings, which every round keeps. */
  readonly settings: readonly SettingChange[]
  /** The checks beside those that the mode promises. */
  readonly checks: readonly string[]
  readonly seed: number
  /** The user's choices, which replace those of the system. */
  readonly choices?: RoundChoices
  /** The kinds of fault that the user asks for, of those that the system gets only on request. */
  readonly survives?: readonly FaultKind[]
  /** The actions that do not succeed again even without a fault. */
  readonly oneTimeActions?: readonly string[]
}

export interface Round {
  readonly mode: Mode
  readonly nodes: number
  readonly seed: number
  readonly random: Random
  readonly choices: RoundChoices
  /** Excludes the kinds that `choices` leaves out. */
  readonly limits: SystemLimits
  /** The limits of `faults=auto` without `kinds=`. */
  readonly unlistedLimits: SystemLimits
  /** How long the faults of the first part last. */
  readonly seconds: number
  /** How long a fault must last to outlast the failover time. Undefined if that time is not given. */
  readonly holdMs: number | undefined
  /** The recovery time that the user has stated, or 0. */
  readonly statedRecoveryMs: number
  /** The operator's actions, which run during all faults. */
  readonly actions: readonly string[]
  readonly oneTimeActions: readonly string[]
}

interface ClusterSetup {
  readonly mode: Mode
  readonly settings: Settings
  readonly nodes: number
}

/** Throws UsageError if a choice does not fit the system. */
export function roundOf(
  { seed, survives = [], oneTimeActions = [], choices: given }: RoundSpec,
  { mode, settings, nodes }: ClusterSetup,
  random: Random,
): Round {
  const choices = { ...mode.chaos?.(settings, nodes).choices, ...given }
  const { faults, lengthMs, failoverMs, extraFaultMs = 0, actions = mode.faults?.actions ?? [] } = choices
  const whyNoAction = whyUnknownAction(mode, actions)
  if (whyNoAction !== null) throw new UsageError(whyNoAction)
  const requested = [...survives, ...(faults ?? [])]
  const ofSystem = systemLimitsOf(mode, settings, nodes, requested)
  const unfit = requested.find((kind) => ofSystem.excluded[kind] !== undefined)
  if (unfit !== undefined) throw new UsageError(`chaos cannot use the kind "${unfit}" here: ${ofSystem.excluded[unfit]}`)
  if (faults?.every(isBackground)) throw new UsageError(`the faults ${faults.join(', ')} only accompany another. Add one, such as kill`)
  const whyNoLoad = mode.data?.unsupported?.load
  const ofLoad = LOAD_CHOICES.find((name) => given?.[name] !== undefined)
  if (whyNoLoad !== undefined && ofLoad !== undefined) throw new UsageError(`${whyNoLoad}. Leave out --${ofLoad}`)
  if (whyNoLoad !== undefined && extraFaultMs > 0 && ofSystem.profile.isUserProtocol !== true)
    throw new UsageError(`${whyNoLoad}. Leave out --extra-fault`)
  if (choices.keys !== undefined && mode.load?.hasOwnWorkload === true)
    throw new UsageError(`the number of keys cannot be chosen: the workload of ${mode.name} chooses the requests`)
  const holdMs = failoverMs === undefined ? undefined : holdMsFor(failoverAcrossZonesMs(failoverMs, ofSystem.roundTripMs))
  const { longestFaultMs = Number.POSITIVE_INFINITY } = ofSystem.profile
  if (holdMs !== undefined && holdMs > longestFaultMs)
    throw new UsageError(
      `this failover time needs faults of ${formatDuration(holdMs)}, but ${mode.name} allows only ${formatDuration(longestFaultMs)}. Give a shorter time`,
    )
  if (extraFaultMs > longestFaultMs)
    throw new UsageError(`${mode.name} allows only faults of ${formatDuration(longestFaultMs)}. Give a shorter --extra-fault`)
  const byDefault = defaultKindsOf(mode)
  const usualSeconds = Math.max(FAULT_SECONDS, Math.ceil((MIN_FAILOVERS * ofSystem.failoverMs) / 1000))
  return {
    mode,
    nodes,
    seed,
    random,
    choices: faults === undefined ? choices : { ...choices, faults: [...new Set([...faults, ...survives])] },
    limits: faults === undefined ? ofSystem : limitedTo(ofSystem, requested),
    unlistedLimits: limitedTo(systemLimitsOf(mode, settings, nodes, byDefault), byDefault),
    seconds: lengthMs === undefined ? usualSeconds : Math.ceil(lengthMs / 1000),
    holdMs,
    statedRecoveryMs: recoveryTimeOf(mode, settings, nodes).statedMs,
    actions,
    oneTimeActions,
  }
}

/** Returns how long a fault must last to outlast this timeout, and to let the clients show its effect. */
export function holdMsFor(timeoutMs: number): number {
  return Math.ceil(HELD_FAILOVERS * timeoutMs) + AFTER_FAILOVER_MS
}

/** Returns a round without the settings that its seed draws. */
export function roundAsGiven(spec: RoundSpec): Round {
  return roundOf(spec, optionsFromSettings(spec.mode, spec.settings), seededRandom(`${spec.seed}/round`))
}

export function allows({ limits }: Round, kind: FaultKind): boolean {
  return limits.excluded[kind] === undefined
}

/** Returns the command that starts faults with these options, and the round's actions. */
export function chaosStart({ actions }: Round, ...options: readonly string[]): string {
  const words = ['chaos start faults=auto', ...options, actions.length === 0 ? '' : `actions=${actions.join(',')}`]
  return words.filter((word) => word !== '').join(' ')
}

export function hasLoad({ data }: Mode): boolean {
  return data?.unsupported?.load === undefined
}

/** Whether the lab can tell which nodes lead, be it one or several. */
export function knowsLeaders({ topology }: Mode): boolean {
  return topology?.leaderLabels !== undefined || topology?.roleWords?.includes('leader') === true
}

/** Whether the nodes are other people's programs, for which rounds are the only test. */
export function hasExternalNodes({ mode }: Round): boolean {
  return mode.driver !== undefined
}
