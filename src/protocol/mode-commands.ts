/** Defines `ModeCommandSpec`, by which a mode adds a command to the lab's language. */

import type { Json, JsonObject } from '../util/exact-json.ts'
import type { ReportTable } from '../util/text-table.ts'
import type { ClusterInspector, Settings } from './cluster-view.ts'
import type { EndpointId, OperationResult } from './machine.ts'

/** The kinds of argument that a user's protocol can declare. `node` is one process. `numbers` takes all remaining words. */
export type TypedArgumentKind = 'text' | 'number' | 'json' | 'node' | 'numbers'

/**
 * `value` is a text other than `none`. `words` is the rest of the line as one text, with its quotes and its `name=value` pairs. `nodes` is
 * a node set, which takes all remaining words if it is the last argument.
 */
export type ArgumentKind = TypedArgumentKind | 'key' | 'value' | 'word' | 'words' | 'count' | 'nodes'

/** An option, typed as `name=value`. Its value is validated like a setting's. A switch that is off by default is typed as a bare word. */
export interface TypedOption {
  readonly name: string
  readonly kind: 'on-off' | 'duration' | 'count' | 'number' | 'choice' | 'text'
  readonly choices?: readonly string[]
  readonly min?: number
  readonly max?: number
  readonly defaultValue: string
  readonly help: string
  /** The option's name among the command's arguments: `maxHops` for `max-hops=`. */
  readonly field: string
  /** Converts the validated text to the value that the protocol gets. */
  toValue(text: string): Json
}

/** A command of a mode. All commands are described and parsed alike; their `kind` says who carries them out. */
export type ModeCommandSpec = CommandSyntaxSpec & (ViewEffect | ActionEffect | OperationEffect | AdministrationEffect)

export interface CommandSyntaxSpec {
  readonly name: string
  readonly usage: readonly string[]
  readonly help: string
  /** Example lines, which must parse in a five-node cluster. */
  readonly examples: readonly string[]
  /** The arguments in command-line order. One whose name ends in `?` is optional. */
  readonly args?: Readonly<Record<string, ArgumentKind>>
  /** Describes the arguments of the kind `word` for usage errors, by name: `a group like g2`. */
  readonly hints?: Readonly<Record<string, string>>
  /** The word that precedes the argument of the kind `value` in results. It may be typed too. */
  readonly valueLabel?: string
  readonly options?: readonly TypedOption[]
  /** Whether the protocol restricts the arguments. The parser then advises no quotes, since the quoted text may be refused too. */
  readonly isValidated?: boolean
  /** Returns the words that Tab offers after the arguments `before`, in place of those for the argument's kind. */
  complete?(before: readonly string[], settings: Settings): readonly string[]
}

/** The lab answers the command itself and changes nothing, as for `ring city`. */
interface ViewEffect {
  readonly kind: 'view'
  /** `args` is keyed by name, with node sets already resolved. */
  run(cluster: ClusterInspector, args: JsonObject): Promise<ViewCommandResult>
}

export type ViewCommandResult =
  /** `advice` is shown below the lines, and labs do not compare it. `tables` has the cells of tables that can be too wide for a screen. */
  | { readonly ok: true; readonly lines: readonly string[]; readonly tables?: readonly ReportTable[]; readonly advice?: readonly string[] }
  /** A failed command. `code` is the error code of the failed query, or null if the command does not apply now. */
  | { readonly ok: false; readonly code: string | null; readonly why: string }

/** Returns the result of a view that does not apply now. */
export function refusedView(why: string): ViewCommandResult {
  return { ok: false, code: null, why }
}

/** The process that the first word names runs the command. That word is not among `args`. */
interface ActionEffect {
  readonly kind: 'action'
  /** Returns what is wrong with the arguments, or null. */
  validate(args: JsonObject, cluster: ClusterInspector): string | null
}

/** What an action returned: the line to print, or why it changed nothing. */
export type ActionResult = string | { readonly error: string }

/**
 * A client sends the command like a `put`, with its name as `Operation.f` and its two arguments as the key and the value. The name must be
 * in `Mode.operations` too.
 */
interface OperationEffect {
  readonly kind: 'operation'
  /** Whether the operation has no side effects. */
  readonly readOnly?: true
  /** Set if the result is a report in the mode's own words, and not a stored value. */
  readonly isReport?: true
  /** Why no final check of the mode judges this operation. Without a reason, a lab that uses such an operation ends as `unknown`. */
  readonly outOfScope?: string
  /** Set if the value is the duration in the option `for=`. */
  readonly duration?: { readonly defaultValue: string; readonly help: string }
  /** Whether the value is a JSON object of all arguments by name. One named `key` also serves as the key. */
  readonly hasNamedArguments?: true
  /** Set if the client takes a structured value (`Operation.data`), which is built from the named arguments. */
  readonly structured?: StructuredCommand
}

export interface StructuredCommand {
  /** Builds the request from the command's arguments, or returns a sentence that says what is wrong with them. */
  toRequest(args: JsonObject): { readonly f: string; readonly key: string; readonly data: Json } | string
  /** Returns the value to show: text, or null for "no value". Undefined shows the outcome alone, such as `ok` or the error. */
  formatResult(result: OperationResult): string | null | undefined
}

/** Like an operation, but it changes the cluster and no data, as `promote n2` does. A partition can block it. */
interface AdministrationEffect {
  readonly kind: 'administration'
  /**
   * Another way to type this command: as the data command `command`, with one argument that matches `pattern`. For example, `add g3` runs
   * `grow g3`.
   */
  readonly alias?: { readonly command: string; readonly pattern: RegExp }
  /** Returns an error message if the arguments could never be valid, whatever the cluster's state; otherwise null. */
  validate?(args: JsonObject): string | null
  /** Returns the new nodes that the lab must start before running the command, such as `n7 n8 n9` for `add g3`. `nodes` already exist. */
  nodesToStart?(first: string, nodes: readonly EndpointId[], settings: Settings): readonly EndpointId[]
  /** Returns the message shown on success: `n2 is the primary`. If the user named no node, `first` is the `node` of the result. */
  formatSuccess(first: string, second: string): string
  /** Whether a timeout is shown with the reason that the client gives, instead of the generic `no answer in 3s`. */
  readonly explainsTimeout?: true
}

export interface DataOptionSpec {
  readonly name: string
  /** The type of the option's value. A `flag`, such as `blind`, takes none. */
  readonly kind: 'count' | 'choice' | 'flag' | 'text'
  /** For a `count`, the words that it accepts beside numbers. */
  readonly choices?: readonly string[]
  readonly help: string
  readonly operations: readonly string[]
  /** The default timeout for an operation that is given this option. */
  readonly timeoutMs?: number
}

/** Declares a view that takes no arguments. */
export function plainView(name: string, help: string, run: ViewEffect['run']): CommandOfKind<'view'> {
  return { name, usage: [name], help, examples: [name], kind: 'view', run }
}

export type CommandOfKind<Kind extends ModeCommandSpec['kind']> = ModeCommandSpec & { readonly kind: Kind }

interface HasCommands {
  readonly commands?: readonly ModeCommandSpec[]
}

export function findModeCommand<Kind extends ModeCommandSpec['kind']>(
  { commands = [] }: HasCommands,
  kind: Kind,
  name: string,
): CommandOfKind<Kind> | undefined {
  return commands.find((spec): spec is CommandOfKind<Kind> => spec.kind === kind && spec.name === name)
}

/** Whether the mode defines the operation and its arguments itself, so that it is not mistaken for a built-in one of the same name (`read`). */
export function isOwnOperation(mode: HasCommands, f: string): boolean {
  return findModeCommand(mode, 'operation', f)?.hasNamedArguments === true
}

export function isFlag({ kind, defaultValue }: TypedOption): boolean {
  return kind === 'on-off' && defaultValue === 'off'
}

export function argumentsOf<Kind>(spec: {
  readonly args?: Readonly<Record<string, Kind>>
}): { name: string; kind: Kind; isOptional: boolean }[] {
  return Object.entries(spec.args ?? {}).map(([name, kind]) => ({ name: name.replace(/\?$/, ''), kind, isOptional: name.endsWith('?') }))
}

/** The key-value commands that return the new value, which is printed after `ok`. */
export const UPDATE_COMMANDS: readonly string[] = ['add', 'mul', 'append']
