/** The description of a user's own TCP service, as a service file gives it. Its strings are templates; see `util/placeholders.ts`. */

import type { EndpointId } from '../../protocol/machine.ts'
import type { FinalReadScope, HttpWorkload, ModeSource, Settings } from '../../protocol/mode.ts'
import type { FaultKind, RoundChoices } from '../../protocol/mode-chaos.ts'

export const MAX_SERVICE_NODES = 9

/** The kinds of fault that a service gets only if its file lists them under `survives`. */
export const OPTIONAL_FAULTS: readonly FaultKind[] = ['powercut', 'damage']

export interface ServiceChaos {
  readonly choices: RoundChoices
  /** The pattern of the files that the kind `damage` hits. Default: the file that was written last. */
  readonly damagedFiles?: string | undefined
}

/** A program and its arguments. It runs without a shell, in the folder of the service file. */
export type CommandTemplate = readonly string[]

/** A text with placeholders, in UTF-8, or bytes in hexadecimal digits. */
export type ByteTemplate = { readonly text: string } | { readonly hex: string }

/** A yes-or-no question to one node, asked on its real address, so that no network fault affects the answer. */
export type ProbeSpec =
  /** Succeeds if the named port accepts a connection. */
  | { readonly kind: 'tcp'; readonly port: string }
  /** Succeeds if the named port answers `send` with bytes that include `contains`. */
  | { readonly kind: 'exchange'; readonly port: string; readonly send: ByteTemplate; readonly contains: ByteTemplate }
  /** Succeeds if a GET request is answered with a 2xx status, and with a body that has the text `contains`. */
  | { readonly kind: 'http'; readonly url: string; readonly contains: string }
  /** Succeeds if the command exits with code 0. */
  | { readonly kind: 'run'; readonly command: CommandTemplate }

/** A probe that the lab repeats until it succeeds or `withinMs` has passed. */
export type AwaitedProbe = ProbeSpec & { readonly withinMs: number }

export interface ActionSpec {
  readonly command: CommandTemplate
  readonly withinMs: number
  /** Whether chaos may run it beside another action. Default: true. */
  readonly overlaps?: boolean
  /** The time in which it must succeed again after the faults, or whether it must at all. Default: true. */
  readonly recovers?: boolean | number
}

export interface MemberChangeSpec extends ActionSpec {
  /** Whether the node's server runs during the command. */
  readonly needsServer: boolean
  /** For `join`: a second command, which runs once the server does. */
  readonly afterStart?: ActionSpec
}

/** The signals that a server can catch, and by which servers are usually stopped. */
export const STOP_SIGNALS = ['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGHUP', 'SIGUSR1', 'SIGUSR2', 'SIGWINCH'] as const

/** How an operator stops a server. The driver has the defaults. */
export interface StopSpec {
  readonly signal: (typeof STOP_SIGNALS)[number] | undefined
  readonly graceMs: number | undefined
}

/** How to run and ask the nodes of one role. */
export interface RoleSpec {
  readonly nodes: number
  /** The TCP ports of each node, by name. The relay listens on all of them. */
  readonly ports: Readonly<Record<string, number>>
  /** The name of the port that clients connect to: `client`, or else the first port. */
  readonly clientPort: string
  /** The template for one entry of `{peers}`, which lists the other nodes. */
  readonly peers: string | null
  /** The template for one entry of `{members}`, which lists all nodes. */
  readonly members: string | null
  /** What joins the entries of each list. Default: a comma. */
  readonly separators?: Readonly<Record<'peers' | 'members', string>>
  readonly start: CommandTemplate
  /** The command that installs the program of `start`, for the message about a missing program. */
  readonly install?: string
  readonly env: Readonly<Record<string, string>>
  /** File templates by path. They are written into a node's data folder while it is empty. */
  readonly files: Readonly<Record<string, string>>
  /** Runs once for each empty data folder, after `files` are written. */
  readonly init: CommandTemplate | null
  /** Runs after each start of a node's server. The node counts as started only once it has succeeded. */
  readonly afterStart?: ActionSpec
  readonly stop?: StopSpec
  /** Runs once, for the first node, when all nodes of a new cluster are ready. */
  readonly setup: CommandTemplate | null
  /** The time limit of `setup`. Default: that of every tool. */
  readonly setupWithinMs?: number | null
  readonly promote: CommandTemplate | null
  /** Runs for the node that is to take over from the running leader. */
  readonly switchover?: CommandTemplate | null
  /** What an operator does, by name. */
  readonly actions?: Readonly<Record<string, ActionSpec>>
  readonly memberChanges?: Readonly<Record<'leave' | 'join', MemberChangeSpec>>
  readonly ready: AwaitedProbe
  /** Whether a node can serve clients now. */
  readonly health: ProbeSpec
  /** Whether a node is the leader. The probe's output may be the leader's term. */
  readonly leader: ProbeSpec | null
  /** How many nodes lead at once in a working cluster. Default 1. */
  readonly leaders?: number | 'any'
  /** Awaited on every running node before the final reads of a check. */
  readonly settled: AwaitedProbe | null
}

export interface NamedRole extends RoleSpec {
  readonly name: string
  /** The roles whose nodes must be ready and set up before this role's nodes start for the first time. */
  readonly after: readonly string[]
  readonly servesClients: boolean
}

/** With `roles`, the inherited fields are those of the first role that clients call, but `nodes` and `setup` belong to the whole service. */
export interface ServiceNodes extends RoleSpec {
  /** The roles, in the order of their nodes' numbers. */
  readonly roles?: readonly NamedRole[]
}

/** A stored run holds this as JSON, so a field that older runs lack is optional. */
export interface ServiceSpec extends ServiceNodes {
  readonly name: string
  /** The values of each of the service's own settings, the default first. */
  readonly settings?: Readonly<Record<string, readonly string[]>>
  /** The names of the user's variables that the programs get, with commas between them. */
  readonly passEnv?: string
  /** The nodes that the final reads ask. Default: all. */
  readonly finalReads?: FinalReadScope['nodes']
  /** Prints the server's version in its first line. */
  readonly version?: CommandTemplate
  readonly client: CommandTemplate | null
  /** Set if the nodes answer HTTP requests, for which the lab needs no client program. */
  readonly http?: HttpWorkload
  /** The operations that the client program supports; empty without a client. */
  readonly operations: readonly string[]
  /** The names of the checkers that judge a run. */
  readonly checks: readonly string[]
  /** The patterns of the log lines that fail a lab. A `*` stands for any text. */
  readonly fatal?: readonly string[]
  readonly survives?: readonly FaultKind[]
  readonly failoverMs?: number
  readonly recoveryMs?: number
  readonly chaos?: ServiceChaos
  /** The settings of the user's application. Its folder is relative to the service file. */
  readonly app?: Settings
}

export function serviceSpecOf({ compiled }: ModeSource): ServiceSpec {
  return JSON.parse(compiled) as ServiceSpec
}

/** The checkers that compare the result of an `add` or `append` with the key's new value. */
export const CHECKS_OF_NEW_VALUES: readonly string[] = ['linearizable', 'nothing-lost']

/** Whether the client program must answer `add` and `append` with the key's new value. */
export function returnsNewValues({ checks }: ServiceSpec): boolean {
  return checks.some((check) => CHECKS_OF_NEW_VALUES.includes(check))
}

/** Returns the roles of a service. A file without the key `roles` has one, with an empty name. */
export function rolesOf(spec: ServiceNodes): readonly NamedRole[] {
  return spec.roles ?? [{ ...spec, name: '', after: [], servesClients: true, setup: null }]
}

/** Returns each role with its nodes. The last role has all remaining nodes, which matters where `--nodes` sets their number. */
export function assignRoles(spec: ServiceNodes, nodes: readonly EndpointId[]): readonly AssignedRole[] {
  const rest = [...nodes]
  return rolesOf(spec).map((role, at, { length }) => ({ ...role, ids: rest.splice(0, at === length - 1 ? rest.length : role.nodes) }))
}

export type AssignedRole = NamedRole & { readonly ids: readonly EndpointId[] }

/** Whether the service as a whole has a single leader: one role has a leader probe, and that holds on one node. */
export function hasOneLeader(spec: ServiceNodes): boolean {
  const [first, second] = rolesOf(spec).filter(({ leader }) => leader !== null)
  return first !== undefined && second === undefined && (first.leaders ?? 1) === 1
}

/** Returns the role in which `switchover` moves the leader. With several leaders, the lab could not tell which one is to hand over. */
export function switchoverRoleOf<Role extends RoleSpec>(spec: ServiceNodes, roles: readonly Role[]): Role | undefined {
  return hasOneLeader(spec) ? roles.find(({ switchover }) => switchover != null) : undefined
}
