/** A mode's extensions to the lab language: commands, `expect` subjects, live checks and glossary entries. */
import type { ClusterInspector, NodeView, Settings } from './cluster-view.ts'
import type { EndpointId } from './machine.ts'

/** A value that `expect` and node sets can query, computed from the nodes' statuses. */
export interface SubjectSpec {
  readonly name: string
  /** Whether the subject takes an argument: `none` as in `leader = n3`, or `node` as in `role(n3)`. */
  readonly args: 'none' | 'node'
  readonly help: string
  /** Whether the table of the `nodes` command omits this subject. */
  readonly hiddenInTable?: true
  /** Whether the subject concerns helpers, so that `read` receives their statuses too. */
  readonly includesHelpers?: true
  /** Returns the current value, or null for "none" or unknown. */
  read(nodes: readonly NodeView[], node: EndpointId | null): string | number | null
}

/** An `expect` subject about a key, which requires querying the nodes: `siblings(cart)`. */
export interface KeySubjectSpec {
  readonly name: string
  readonly help: string
  read(cluster: ClusterInspector, key: string): Promise<string | number | null>
}

/** An argument of a view command. */
export interface ViewCommandArg {
  readonly name: string
  readonly kind: 'key' | 'nodes' | 'count' | 'word'
  readonly optional?: true
}

/** A read-only command of a mode: `ring city`, `hints`, `merkle n1 n2`. The lab language validates its arguments. */
export interface ViewCommandSpec {
  readonly name: string
  readonly usage: readonly string[]
  readonly help: string
  /** Example lines, which must parse in a five-node cluster. */
  readonly examples: readonly string[]
  readonly args: readonly ViewCommandArg[]
  /** Runs the command and returns its output lines or an error. `args` is keyed by name, with node sets already resolved. */
  run(cluster: ClusterInspector, args: Readonly<Record<string, string | number | readonly EndpointId[]>>): Promise<ViewCommandResult>
}

export type ViewCommandResult =
  | { readonly ok: true; readonly lines: readonly string[] }
  /** A failed command. `code` is the error code of the failed query, or null if the command does not apply now. */
  | { readonly ok: false; readonly code: string | null; readonly why: string }

/** A check that inspects the running cluster rather than the history: `converged`, `placement`. */
export interface LiveCheckSpec {
  readonly name: string
  readonly help: string
  /** Whether the check passes once all replicas are equal. The lab then waits for it before it declares a write lost. */
  readonly comparesReplicas?: true
  /** Returns how long the condition may take to hold after all faults have ended. */
  withinMs(settings: Settings, nodes: number): number
  /**
   * Runs the check. `why` names the offending node and key, or what was checked. `equalNow`: replicas agree, but not yet for long enough.
   */
  evaluate(cluster: ClusterInspector): Promise<{ readonly holds: boolean; readonly why: string; readonly equalNow?: true }>
}

/** Declares a mode-specific data operation, from which the lab language derives a command like `put` and `get`. */
export interface DataCommandSpec {
  /** The operation's name, which clients receive as `Operation.f`. */
  readonly name: string
  /** Usage lines. The first argument is the key. */
  readonly usage: readonly string[]
  readonly help: string
  /** Example lines, which must parse in a five-node cluster. */
  readonly examples: readonly string[]
  /** Whether the operation has no side effects. */
  readonly readOnly?: true
  /** The source of the value: a text after the key, free-form words, or the duration in the option `for`. Omitted if it has none. */
  readonly value?: /** `label` precedes the value in results, and may be typed too. */
    | { readonly kind: 'text'; readonly label?: string }
    /** Any number of words after the key, including `name=value`. The mode receives them as one text, with quotes preserved. */
    | { readonly kind: 'words' }
    /** The command takes typed arguments, not a key and a value. The mode gets a JSON object; an argument named `key` is also the key. */
    | { readonly kind: 'arguments'; readonly args: Readonly<Record<string, 'text' | 'number' | 'json'>> }
    | { readonly kind: 'for'; readonly defaultValue: string; readonly help: string }
}

export interface DataOptionSpec {
  readonly name: string
  /** The type of the option's value. A `flag`, such as `blind`, takes none. */
  readonly kind: 'count' | 'choice' | 'flag' | 'text'
  readonly choices?: readonly string[]
  readonly help: string
  readonly operations: readonly string[]
  /** The default timeout of an operation that has this option. */
  readonly timeoutMs?: number
}

/** An administrative operation, such as `promote n2`. A client sends it over the network like a put, so a partition can block it. */
export interface ClusterCommandSpec {
  /** The operation's name, which clients receive as `Operation.f`. The first argument becomes its key. */
  readonly name: string
  /** Usage lines: `promote S`. The command takes one node, unless `argumentHints` is given. */
  readonly usage: readonly string[]
  readonly help: string
  /** Example lines, which must parse in a five-node cluster. */
  readonly examples: readonly string[]
  /** A data command that acts as an alias of this command when its only argument matches `pattern`, as in `add g3`. */
  readonly alias?: { readonly command: string; readonly pattern: RegExp }
  /** Describes the one or two arguments that the command takes instead of a node, for usage errors: `a group like g2`. */
  readonly argumentHints?: readonly string[]
  /** Returns an error message if the arguments are invalid in every cluster state, or null. Invalid commands are not sent. */
  validate?(args: readonly string[]): string | null
  /** Returns the nodes that must be started before the command, given the existing ones: `n7 n8 n9` for `add g3`. */
  nodesToStart?(first: string, nodes: readonly EndpointId[], settings: Settings): readonly EndpointId[]
  /** Returns the message shown on success: `n2 is the primary`. */
  formatSuccess(first: string, second: string): string
  /** Whether to show the client's own reason for a timeout instead of `no answer in 3s`. */
  readonly explainsTimeout?: true
}

/** A technical term with a definition of one or two sentences, as `help term` shows it. */
export interface GlossaryEntry {
  readonly word: string
  readonly means: string
}
