/** The description of a command, which drives the parser, help, completion and the typed API. */

export const COMMAND_GROUPS = [
  'data',
  'transactions',
  'processes',
  'members',
  'network',
  'clock and disk',
  'chaos and load',
  'recovery',
  'time',
  'look',
  'say',
  'lab',
] as const
export type CommandGroup = (typeof COMMAND_GROUPS)[number]

/** The kind of a positional argument. It also selects the completion candidates. */
export type ArgKind =
  | 'key'
  | 'value'
  | 'number'
  | 'count'
  | 'duration'
  | 'skew'
  | 'nodes'
  /** A node set of one word, which must name one process. */
  | 'node'
  /** Node sets separated by `|` or `->`. */
  | 'groups'
  | 'client'
  | 'event'
  | 'word'
  | 'command'
  | 'expectation'
  /** The argument of `let`: `NAME = SET or FACT`. */
  | 'binding'
  | 'setting'
  | 'check'
  | 'topic'
  | 'file'

export interface ArgSpec {
  readonly kind: ArgKind
  /**
   * For a `word` argument, its allowed values. For other kinds, keywords that may replace the argument, like `halves` in `partition
   * halves`.
   */
  readonly choices?: readonly string[]
  readonly optional?: true
  /** Set on a last argument that may be given any number of times. */
  readonly repeats?: true
}

export type OptionKind =
  | 'duration'
  | 'percent'
  | 'signed-percent'
  | 'bit-rate'
  | 'ops-rate'
  | 'count'
  | 'choice'
  /** A comma-separated list of choices. */
  | 'choices'
  /** Weighted choices, such as `put:40,get:50`. */
  | 'weights'
  | 'client'
  | 'node'
  | 'text'

/** The option that ends a fault, a load or chaos after a time. */
export const TIME_LIMIT_OPTION = 'for'

export interface OptionSpec {
  readonly name: string
  readonly kind: OptionKind
  /** For a `count`, the words that it accepts beside numbers. */
  readonly choices?: readonly string[]
  /** For `weights`: the choices that may be given without a weight, which then is 1. */
  readonly unweighted?: readonly string[]
  /** The error for each value that other modes accept but the current one refuses. */
  readonly refusedChoices?: ReadonlyMap<string, string | undefined>
  /** The smallest allowed value (`max` is the largest): a count, or a duration in milliseconds. */
  readonly min?: number
  readonly max?: number
  /** The kind that help shows, for a `text` option that the command parses itself. */
  readonly shownAs?: OptionKind
  readonly help: string
}

/** Returns the options for help and completion. One whose values the mode all refuses remains only for its error. */
export function offeredOptions({ options }: CommandSpec): readonly OptionSpec[] {
  return options.filter(({ kind, choices }) => kind !== 'choice' || choices?.length !== 0)
}

export interface CommandSpec {
  readonly name: string
  readonly group: CommandGroup
  /** One entry per form of the command, such as `cut A | B`. */
  readonly usage: readonly string[]
  readonly help: string
  /** Help text for a second form of the command that has another meaning, such as the `add` that adds a replica group. */
  readonly also?: string
  /** The meaning of each flag, keyword or placeholder that `help` and the options do not explain. */
  readonly terms?: Readonly<Record<string, string>>
  /** Example lines. Each must parse in a five-node cluster. */
  readonly examples: readonly string[]
  readonly args: readonly ArgSpec[]
  readonly options: readonly OptionSpec[]
  /** For each subcommand that does not take all of the options, such as `stop`: the names of those that it takes. */
  readonly subcommandOptions?: ReadonlyMap<string, readonly string[]>
  /**
   * Set if the command is parsed in a special way. `free`: unknown options are taken as settings. `raw`: the command parses its own text.
   * `wraps`: it takes a duration and then another command.
   */
  readonly reads?: 'free' | 'raw' | 'wraps'
}
