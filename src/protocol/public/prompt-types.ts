/** The public types for what a protocol adds to the prompt and the screen. */
import type { World } from './checking-types.ts'
import type { Data, Id, Me, Settings, SettingValue } from './process-types.ts'

/** The type of a command's argument. `node` is one process. `numbers` takes all remaining words, at least one, so it must be the last. */
export type ArgumentType = 'text' | 'number' | 'json' | 'node' | 'numbers'

/** A command's arguments and options by name. Each option is present, with its default if the user gave none. */
// biome-ignore lint/suspicious/noExplicitAny: each command annotates its own arguments
export type Arguments = { readonly [name: string]: any }

/** A part of a line, in a colour of the theme. A pipe or a plain terminal shows only the text, so the text must make sense alone. */
export interface Span {
  readonly text: string
  readonly style: 'good' | 'warn' | 'bad' | 'dim' | 'strong'
}

export type Line = string | readonly (string | Span)[]

/** The syntax of a command at the prompt. */
export interface CommandSyntax {
  readonly help?: string
  /** The names and types of the arguments, in command-line order. One whose name ends in `?` may be left out, and is then absent. */
  readonly args?: { readonly [name: string]: ArgumentType }
  /** What usage lines call the argument `key`, such as `FILE`. Default: `KEY`. */
  readonly keyName?: string
  /** Options, typed as `tasks=3`. One whose default is false is typed as a bare word, such as `raw`. */
  readonly options?: { readonly [name: string]: SettingValue | SettingSpec }
  readonly examples?: readonly string[]
  /** Returns what is wrong with the arguments, or null. A refused command changes nothing. */
  validate?(args: Arguments, context: { readonly nodes: readonly Id[]; readonly settings: Settings }): string | null
}

/** An operation of a client. Its arguments and options arrive in `op.args`, and an argument named `key` also becomes `op.key`. */
export interface OperationSpec extends CommandSyntax {
  readonly readOnly?: boolean
  /** How long the client waits if the user gives no `timeout=`. */
  readonly timeoutMs?: number
  /** Returns the text that the prompt prints for a successful result, and that `expect` compares. Default: the value as JSON. */
  // biome-ignore lint/suspicious/noExplicitAny: each operation annotates its own result
  format?(value: any, args: Arguments): string
}

/** A command that prints facts about the processes' states, and changes nothing. */
export interface QuerySpec extends CommandSyntax {
  run(world: World, args: Arguments): readonly Line[] | { readonly error: string }
}

/**
 * A command that runs inside a process, as its operator would: `mine n2`. It does not cross the network, and is not in the history. The
 * process is the command's first word, before `args`.
 */
export interface ActionSpec extends CommandSyntax {
  /** Runs like a handler, and returns the line to print, or why it changed nothing. */
  // biome-ignore lint/suspicious/noExplicitAny: each action annotates the messages and state of its own role
  run(me: Me<any, any>, args: Arguments): string | { readonly error: string }
}

/**
 * A value that `expect` can test, such as `copies(log)`. One that returns a process id or a list of ids also selects processes in commands:
 * `kill primary(log)`.
 */
export interface SubjectSpec {
  readonly help: string
  /** The names of its arguments, for help and errors: `['FILE']`. */
  readonly args?: readonly string[]
  /** Set if it returns processes. */
  readonly selects?: boolean
  /** Returns the value, null if there is none, or `{ error }` for a bad argument. `world` includes the clients that have been used at the prompt. */
  read(world: World, ...args: string[]): string | number | readonly Id[] | null | { readonly error: string }
  /** Says why a subject that `selects` has no value now, and what to type. A command that needs its processes is refused with this text. */
  whyNone?(world: World, ...args: string[]): string
}

/** A lie that can take an argument, as in `lie n1 censor=c2`. */
export interface LieSpec {
  readonly help: string
  /** Returns what is wrong with the argument, or null. */
  validate(argument: string): string | null
}

/** The facts of the status line. */
export interface Summary {
  readonly facts?: { readonly [name: string]: string | number }
  /** Why the system is degraded although it answers, in at most ten words: `3 chunks lack a replica`. */
  readonly degraded?: string
}

/** The latest status row of a node or helper. It is empty if the process is down. */
export interface ProcessRow {
  readonly id: Id
  readonly up: boolean
  readonly row: { readonly [column: string]: Data }
}

/** How the prompt and `help` introduce the protocol. */
export interface About {
  /** What the nodes do, worded to follow "5 servers": `store files in chunks`. */
  readonly claim?: string
  /** The same for one node, worded to follow "One server". */
  readonly alone?: string
  /** Three commands to try: a write, a fault and a read. */
  readonly tries?: readonly [string, string, string]
  /** What each kind of helper is called, by its letter: `{ v: 'master' }`. */
  readonly helpers?: { readonly [letter: string]: string }
  /** The protocol's terms, each explained in one or two sentences for `help TERM`. */
  readonly glossary?: { readonly [term: string]: string }
  /** The message types that flow all the time, which diagrams hide until asked. Default: `heartbeat`, `gossip`, `ping` and `pong`. */
  readonly routineMessages?: readonly RoutineMessage[]
}

/** A message type, or only those messages of a type whose field `flag` is `true`. */
export type RoutineMessage = string | { readonly type: string; readonly flag: string }

export interface SettingSpec {
  readonly default: SettingValue
  readonly help?: string
  readonly choices?: readonly string[]
  readonly min?: number
  readonly max?: number
  /** `count` accepts only whole numbers. `duration` is typed as `2s` or `500ms`, and its value is in milliseconds. */
  readonly kind?: 'count' | 'duration'
  /** Set if `set` must not change the setting on a running cluster. */
  readonly fixed?: boolean
}

/** The default value or the specification of each setting. */
export type SettingDeclarations = { readonly [name: string]: SettingValue | SettingSpec }

/** Gives each setting the type of its default. Without known names, it is `Settings`. */
export type SettingValues<D extends SettingDeclarations> = string extends keyof D
  ? Settings
  : { readonly [Name in keyof D]: WidenedSetting<D[Name] extends SettingSpec ? D[Name]['default'] : D[Name]> }

/** A user can change a setting, so a default of 50 stands for any number. */
type WidenedSetting<T> = T extends number ? number : T extends boolean ? boolean : string
