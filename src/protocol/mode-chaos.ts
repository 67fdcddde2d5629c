/** What a mode tells `chaos start faults=auto` and `splitbrain chaos` about itself. The planner knows a mode only through this. */
import type { Settings } from './cluster-view.ts'

/** The kinds of fault that `faults=auto` draws from. Results name them, so a kind is never renamed. */
export const FAULT_KINDS = [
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
export type FaultKind = (typeof FAULT_KINDS)[number]

/** The kinds that disturb the cluster without stopping it, and so accompany another fault. */
export const BACKGROUND_KINDS: readonly FaultKind[] = ['loss', 'delay', 'dup', 'clock', 'disk', 'lie']

/** The options of `chaos start faults=auto`. */
export interface AutoFaultOptions {
  /** The only kinds to use, in the order in which they take turns. Default: the planner draws a few at a time. */
  readonly kinds?: readonly FaultKind[] | undefined
  /** The background kinds that accompany every episode. */
  readonly alongside?: readonly FaultKind[] | undefined
}

/** A command, and the command that ends its effect. */
export interface FaultCommand {
  readonly command: string
  readonly undo?: string | undefined
}

export interface ChaosProfile {
  /** The kinds of fault that the system is not meant to survive, each with the reason. */
  readonly excluded?: Readonly<Partial<Record<FaultKind, string>>>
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
}
