/**
 * Defines `Mode`, the interface by which a protocol plugs into the lab: its state machines, settings, deliberate bugs, health prediction,
 * checks, and the values that `expect` can test. All members are pure. To add a mode, create a folder in `modes/` with a `process-main.ts`,
 * and list it in `modes/mode-table.ts`.
 */

import type { Settings } from './cluster-view.ts'
import type { EndpointId } from './machine.ts'
import type {
  ModeData,
  ModeDisplay,
  ModeFaults,
  ModeHealth,
  ModeLoad,
  ModeMembership,
  ModeObservers,
  ModeTopology,
} from './mode-capabilities.ts'
import type { ChaosProfile } from './mode-chaos.ts'
import type { ModeCheck } from './mode-checks.ts'
import type { ModeCommandSpec } from './mode-commands.ts'
import type { SubjectSpec } from './mode-subjects.ts'
import type { Random } from './random.ts'
import type { SharedKnowledge } from './shared-knowledge.ts'
import type { Signatures } from './signatures.ts'

export type * from './cluster-view.ts'
export type { StatusFact } from './display-types.ts'
export type * from './mode-capabilities.ts'
export type * from './mode-checks.ts'
export type * from './mode-commands.ts'
export type * from './mode-subjects.ts'

/** The path and compiled code of a user-written protocol, as they were when the protocol was loaded. */
export interface ModeSource {
  /** The absolute path of the protocol's file. */
  readonly path: string
  /** The compiled code of the protocol's file and its imports, or a service file's parsed content. Only the mode's own code reads it. */
  readonly compiled: string
}

/** Declares a setting of a mode. Users give its kebab-case name and a text value in a lab's front matter, as a `--flag`, or with `set`. */
export interface SettingSpec {
  readonly name: string
  /**
   * The syntax of the setting's value. `groups` is node lists separated by slashes: `n1,n2/n3,n4,n5`. `groups` and `nodes` also accept any
   * word in `choices`. `counts` and `durations` are lists with one value per node, such as `3,1`, where the last value applies to all
   * remaining nodes.
   */
  readonly kind:
    | 'on-off'
    | 'duration'
    | 'duration-range'
    | 'size'
    | 'count'
    /** Any finite number, also a fraction or a negative one. */
    | 'number'
    | 'choice'
    | 'nodes'
    | 'groups'
    | 'counts'
    | 'durations'
    /** Operations in a second, such as `100/s`. */
    | 'rate'
    /** Names of environment variables. Each given value adds to the default and to the earlier ones. */
    | 'names'
    /** Free text. The mode must check it in `Mode.validateSettings`. */
    | 'text'
  readonly choices?: readonly string[]
  /** A word, such as `off`, that the setting accepts instead of a number or duration. */
  readonly keyword?: string
  readonly defaultValue: string
  /** The smallest allowed value of a `count` setting (default 1) or a `number` setting. */
  readonly min?: number
  /** The largest allowed value of a count, number or size setting. Sizes are in bytes. */
  readonly max?: number
  /** Whether `set NAME=VALUE` may change the setting on a running cluster. */
  readonly live: boolean
  /** Set on a timeout: how many round trips between the furthest zones it must allow. For a range, its low end counts. */
  readonly minRoundTrips?: number
  /** Whether stored data depends on the setting, so that a resumed cluster must keep its value. */
  readonly fixedOnResume?: true
  /** Set on a `text` setting that names a file. The lab makes the path absolute; in a lab file it is relative to that file. */
  readonly isPath?: true
  /** Whether only clients use the setting. */
  readonly clientOnly?: true
  /** Values of this setting that only other modes support, each with the reason why this mode does not. */
  readonly unsupportedChoices?: Readonly<Record<string, string>>
  /** One line for `help settings`. */
  readonly help: string
}

/** Declares a deliberate bug: a switch that breaks one rule of the protocol, to prove that a check detects it. Never on by default. */
export interface BugSpec {
  readonly name: string
  /** What goes wrong, as a clause. If `effect` is given, it is the rule that the bug breaks instead. */
  readonly breaks: string
  /** A whole sentence about the bug, for the cause of a violation. */
  readonly effect?: string
  readonly caughtBy: string
}

interface MachineOptions {
  readonly id: EndpointId
  readonly settings: Settings
  /** The deliberate bug that is switched on: the name of a BugSpec, or `none`. */
  readonly bug: string
  readonly random: Random
  /** The host's signatures. Default: the simulator's stand-in. */
  readonly signatures?: Signatures | undefined
}

export interface NodeMachineOptions extends MachineOptions {
  /** The cluster's initial members. They include this node, unless it is joining a running cluster. */
  readonly members: readonly EndpointId[]
}

export interface HelperMachineOptions extends MachineOptions {
  readonly nodes: readonly EndpointId[]
  /** The ids of all helper processes (non-nodes, such as load balancers) in the cluster, including this one. */
  readonly helpers: readonly EndpointId[]
}

/** `bug` defaults to `none`. */
export interface ClientMachineOptions extends Omit<MachineOptions, 'bug'>, Partial<Pick<MachineOptions, 'bug'>> {
  readonly nodes: readonly EndpointId[]
  /** The client's zone, if its load has chosen one. Otherwise the setting `zones` decides. */
  readonly zone?: string | undefined
  /** Set if the client shares its endpoint with others. */
  readonly knowledge?: SharedKnowledge | undefined
}

export interface Mode {
  readonly name: string
  /** The driver that runs the mode's nodes, by its name in `drivers/registry.ts`. Omitted in a `MachineMode`. */
  readonly driver?: string
  /** The user's file that defines the mode. Omitted in a built-in mode. */
  readonly source?: ModeSource
  readonly settings: readonly SettingSpec[]
  readonly presets: Readonly<Record<string, Readonly<Record<string, string>>>>
  /** Checks the combination of settings and cluster size. Returns an error message (`n=7 is more than 5 nodes`), or null if it is valid. */
  validateSettings?(settings: Settings, nodes: number): string | null
  /**
   * Returns the mode adapted to complete, valid settings, such as with the commands of the chosen workload. The result must have the same
   * name and declare the same settings. The lab runs the result; see `specialiseMode`.
   */
  forSettings?(settings: Settings): Mode
  readonly bugs: readonly BugSpec[]
  /** The operations that the mode's clients support. */
  readonly operations: readonly string[]
  /** The mode's own commands. An operation replaces a built-in one of the same name; any other built-in command gets the prefix `lab-`. */
  readonly commands?: readonly ModeCommandSpec[]
  /** The values that `expect` can test. A value of the cluster and a value of a node may share a name, as `term` and `term(n1)` do. */
  readonly subjects: readonly SubjectSpec[]
  /** The checks that run at the end of every lab: the names of checks that the lab has, and the mode's own. */
  readonly checks: readonly (string | ModeCheck)[]
  readonly health: ModeHealth
  readonly topology?: ModeTopology
  readonly membership?: ModeMembership
  readonly faults?: ModeFaults
  /** Returns what `chaos` may do to a cluster with these settings. Default: the faults that the driver supports, except `wipe`. */
  chaos?(settings: Settings, nodes: number): ChaosProfile
  readonly data?: ModeData
  readonly load?: ModeLoad
  readonly observers?: ModeObservers
  readonly display?: ModeDisplay
}
