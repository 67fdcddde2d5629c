/** What a mode adds to the language of the lab: commands, subjects, checks and words. */
import type { EndpointId } from '../machine/contract.ts'
import type { ClusterPort, NodeView, Settings } from './cluster-seen.ts'

/** A fact that `expect` and node sets can ask about, computed from the nodes' statuses. */
export interface SubjectSpec {
  readonly name: string
  /** `none`: `leader = n3`; `node`: `role(n3)`. */
  readonly args: 'none' | 'node'
  readonly help: string
  /** Seldom of interest: the table of `nodes` leaves it out. */
  readonly aside?: true
  /** It is about the processes beside the nodes, which are among those that it is told. */
  readonly ofHelpers?: true
  /** The fact's value now, null for "none" or unknown. Node names, numbers and words as text or number. */
  read(nodes: readonly NodeView[], node: EndpointId | null): string | number | null
}

/** A subject about a key, which has to be asked of the nodes: `siblings(cart)`. */
export interface KeySubjectSpec {
  readonly name: string
  readonly help: string
  read(port: ClusterPort, key: string): Promise<string | number | null>
}

/** What the argument of a mode's command is. */
export interface ModeArg {
  readonly name: string
  readonly kind: 'key' | 'nodes' | 'count' | 'word'
  readonly optional?: true
}

/** A command of the mode that only looks: `ring city`, `hints`, `merkle n1 n2`. The language checks its arguments. */
export interface ModeCommandSpec {
  readonly name: string
  readonly usage: readonly string[]
  readonly help: string
  /** Lines that parse in a five-node cluster. */
  readonly examples: readonly string[]
  readonly args: readonly ModeArg[]
  /** Arguments by name; node sets as their nodes. The answer's lines, or why it cannot be answered (nothing changed). */
  run(port: ClusterPort, args: Readonly<Record<string, string | number | readonly EndpointId[]>>): Promise<ModeAnswer>
}

export type ModeAnswer =
  | { readonly ok: true; readonly lines: readonly string[] }
  /** `code`: it was asked and failed; null: refused, it cannot apply now. */
  | { readonly ok: false; readonly code: string | null; readonly why: string }

/** A check that asks the cluster itself rather than the history: `converged`, `placement`. */
export interface LiveCheckSpec {
  readonly name: string
  readonly help: string
  /** How long it may take until it is so, once every fault is gone. Milliseconds. */
  withinMs(settings: Settings, nodes: number): number
  /** Whether it is so now; `why` says what is not, naming node and key, or what was looked at. `equalNow`: all copies are equal, but not for long enough. */
  look(port: ClusterPort): Promise<{ readonly holds: boolean; readonly why: string; readonly equalNow?: true }>
}

/** An operation on data that only this mode has. The language makes a command of it, like `put` and `get`, from nothing but this. */
export interface DataCommandSpec {
  /** The operation, as its clients know it. */
  readonly name: string
  /** The first argument is the key. */
  readonly usage: readonly string[]
  readonly help: string
  /** Lines that parse in a five-node cluster. */
  readonly examples: readonly string[]
  /** What the operation's value is: a text after the key, words, or the duration of the option `for`. Left out: it has none. */
  readonly value?: /** `label`: the word that stands before the value in answers; it may be typed too. */
    | { readonly kind: 'text'; readonly label?: string }
    /** Any number of words after the key, with `name=value` among them. The mode reads them, as one text in which quotes stay. */
    | { readonly kind: 'words' }
    | { readonly kind: 'for'; readonly fallback: string; readonly help: string }
}

export interface DataOptionSpec {
  readonly name: string
  /** `flag` stands alone, without a value: `blind`. */
  readonly kind: 'count' | 'choice' | 'flag' | 'text'
  readonly choices?: readonly string[]
  readonly help: string
  readonly operations: readonly string[]
  /** An operation with this option may take so long, unless `timeout` says otherwise. */
  readonly timeoutMs?: number
}

/** An operation that changes the cluster and no data: `promote n2`. A client sends it over the network as it sends a put, so a cut can stop it. */
export interface ClusterCommandSpec {
  /** The operation, as the mode's clients know it; the node, or the first word, is its key. */
  readonly name: string
  /** `promote S`: it takes one node, unless `words` says otherwise. */
  readonly usage: readonly string[]
  readonly help: string
  /** Lines that parse in a five-node cluster. */
  readonly examples: readonly string[]
  /** It may be called by the name of a data command too, where the only word behind that is like this: `add g3`. */
  readonly alias?: { readonly command: string; readonly like: RegExp }
  /** What it takes in the place of a node, for people who leave it out: `a part like p7`, `a group like g2`. One or two words. */
  readonly words?: readonly string[]
  /** Why these words can never be right, whatever state the cluster is in; null if they can. Nobody is asked then. */
  refuse?(words: readonly string[]): string | null
  /** Servers that must be started first, given those that the cluster has: `n7 n8 n9` for `add g3`. */
  newServers?(first: string, nodes: readonly EndpointId[], settings: Settings): readonly EndpointId[]
  /** What is said when it is done: `n2 is the primary`. */
  done(first: string, second: string): string
  /** The client's reason for a timeout is shown in place of `no answer in 3s`. */
  readonly explainsTimeout?: true
}

/** A word of the field that the screen uses, in one plain sentence or two: `help term`. */
export interface Term {
  readonly word: string
  readonly means: string
}
