/** What a mode tells `chaos start faults=auto` and `splitbrain chaos` about itself. The planner knows a mode only through this. */
import { parseOpsRate } from '../util/units.ts'
import type { Settings } from './cluster-view.ts'

/** The kinds of fault that `faults=auto` draws from. A seed shuffles this list, so a further kind would change every saved round. */
export const DRAWN_KINDS = [
  'partition',
  'one-way',
  'disconnect',
  'kill',
  'sleep',
  'powercut',
  'wipe',
  'lost-answers',
  'late-answers',
  'loss',
  'delay',
  'dup',
  'clock',
  'disk',
  'membership',
  'maintenance',
  'promote',
  'lie',
] as const
/** With the kinds that strike only where `kinds=` lists them. Results name the kinds, so one is never renamed. */
export const FAULT_KINDS = [...DRAWN_KINDS, 'damage', 'graceful-stop', 'rolling-restart'] as const
export type FaultKind = (typeof FAULT_KINDS)[number]

/** The kinds that disturb the cluster without stopping it, and so accompany another fault. */
export const BACKGROUND_KINDS: readonly FaultKind[] = ['loss', 'delay', 'dup', 'clock', 'disk', 'lie']

/** The kinds that can stop all processes at once. */
export const CRASH_KINDS: readonly FaultKind[] = ['kill', 'powercut']

/** The kinds that keep a node from its peers for any length of time, and so can cause a failover. */
export const HELD_KINDS: readonly FaultKind[] = ['partition', 'sleep', 'kill', 'powercut', 'disconnect']

/** `all` processes at once, `each` node in turn, or a node in the `majority` of a partition. */
export const VICTIM_CHOICES = ['all', 'each', 'majority'] as const
export type VictimChoice = (typeof VICTIM_CHOICES)[number]

/** The options of `chaos start faults=auto`. */
export interface AutoFaultOptions {
  /** The only kinds to use, in the order in which they take turns. Default: the planner draws a few at a time. */
  readonly kinds?: readonly FaultKind[] | undefined
  /** The background kinds that accompany every episode. */
  readonly alongside?: readonly FaultKind[] | undefined
  /** Default: the planner aims at leaders. */
  readonly victims?: VictimChoice | undefined
  /** How long each fault lasts. It then strikes one node, a leader if one is known, and no other fault joins it. */
  readonly holdMs?: number | undefined
  /** The time of a failover, from which all drawn durations follow. Default: the mode's timeouts, or a guess. */
  readonly failoverMs?: number | undefined
  /** The operator's actions that run meanwhile. Most faults then aim at one. */
  readonly actions?: readonly string[] | undefined
}

/** The value of `--actions` for rounds without any. */
export const NO_ACTIONS = 'none'
/** The largest `{number}` of an action. */
export const MAX_ACTION_NUMBER = 999_999
/** The largest `turns=` of `await traffic`. The relay keeps that many turns for each pair of servers. */
export const MAX_AWAITED_TURNS = 1_000

/** What flags or a service file can choose of the rounds of `splitbrain chaos`. Each value holds for all parts of a round. */
export interface RoundChoices {
  /** The only kinds of fault to use. */
  readonly faults?: readonly FaultKind[] | undefined
  /** Operations per second; 0 is the highest rate. */
  readonly rate?: number | undefined
  readonly clients?: number | undefined
  readonly keys?: number | undefined
  /** How long the faults of the first part last. */
  readonly lengthMs?: number | undefined
  /** How long the system takes to react to a silent node. With it, a round has faults that last longer. */
  readonly failoverMs?: number | undefined
  /** The length of one further fault, for a timeout that is much longer than a failover. */
  readonly extraFaultMs?: number | undefined
  /** The only actions to run. */
  readonly actions?: readonly string[] | undefined
}

/** Below the least rate, too few requests meet a fault or show a recovery. A round keeps its history in memory, so its length is bounded. */
export const ROUND_LIMITS = { minRate: 5, maxClients: 64, maxKeys: 10_000, minLengthMs: 2_000, maxLengthMs: 600_000 } as const
export const FAILOVER_TIME_MS = { min: 100, max: 600_000 } as const
export const MAX_EXTRA_FAULT_MS = 1_800_000
/** After a held fault, a user's protocol gets this many of its lengths more to recover, as in the simulator. A back-off may have grown that far. */
export const BACK_OFFS = 2

/** Returns null unless a round can have this rate. A bare number counts per second. */
export function parseRoundRate(text: string): number | null {
  const rate = parseOpsRate(/^[\d.]+$/.test(text) ? `${text}/s` : text.toLowerCase())
  return rate !== null && (rate === 0 || rate >= ROUND_LIMITS.minRate) ? rate : null
}

/** A command, and the command that ends its effect. */
export interface FaultCommand {
  readonly command: string
  readonly undo?: string | undefined
}

export interface ChaosProfile {
  /** The kinds of fault that the system is not meant to survive, each with the reason. */
  readonly excluded?: Readonly<Partial<Record<FaultKind, string>>>
  /** The kinds that are used only if the user names them, since the system may not be meant to survive them. Each has the reason. */
  readonly onRequest?: Readonly<Partial<Record<FaultKind, string>>>
  /** The `file=` of the kind `damage`. */
  readonly damagedFiles?: string | undefined
  /** Whether the system is meant to survive the loss of one node's disk. */
  readonly survivesWipe?: boolean
  /** How many nodes may lie. */
  readonly liars?: number
  /** By how many percent a clock may run slow or fast. Without it, clocks only jump. */
  readonly driftPercent?: number
  /** How long a fault may last. */
  readonly longestFaultMs?: number | undefined
  /** The types of the node events at which a fault is most likely to do harm, beside elections and restarts. */
  readonly moments?: readonly string[]
  /** The planned changes that an operator may make at any time, such as a transfer of leadership. */
  readonly maintenance?: readonly FaultCommand[]
  /** Set if the operator must replace a lost leader. `rejoin` is the command that turns the old one into a follower, without its node. */
  readonly manualFailover?: { readonly promote: string; readonly rejoin?: string } | undefined
  /** The settings without which the system is not meant to survive the faults. A round has them unless the user gives others. */
  readonly neededSettings?: Settings
  /** Changes of settings that keep every guarantee. A round takes one entry of each list; an empty entry keeps the defaults. */
  readonly variations?: readonly (readonly Settings[])[]
  /** Whether its own operations must all be answered after the faults. `unstated` gives a round no verdict if they are not. Default: `all`. */
  readonly answers?: 'all' | 'some' | 'unstated'
  /** The operations that must be served for every key after the faults, and the time that this may take. */
  readonly mustAnswer?: { readonly operations: readonly string[]; readonly withinMs: number | undefined }
  /** The checks of what the system promises that an ordinary lab does not run at its end. */
  readonly checks?: readonly string[]
  /** The values of `load start mix=` that rounds take in turn. Default: mixes of the keys, locks, queues and transactions that it has. */
  readonly mixes?: readonly string[]
  /** Set if a user's client program sends the requests. Every round then uses all of these operations, and no others. */
  readonly offered?: readonly string[]
  /** Whether some parts of the rounds run at the highest rate. The checks must be able to judge such a history. */
  readonly usesHighestRate?: boolean
  /** The commands that every round runs before it crashes all nodes, so that the restart meets their effect. */
  readonly beforeCrash?: readonly string[]
  /** Set if the lab knows nothing of the system's timeouts. It then measures the failover time, unless that is among the choices. */
  readonly needsFailoverTime?: boolean
  /** Set for a user's protocol. The simulator finds its timers, and its rounds end with a fault that outlasts them. */
  readonly isUserProtocol?: boolean
  /** The system's own choices for its rounds, which flags replace. */
  readonly choices?: RoundChoices | undefined
}
