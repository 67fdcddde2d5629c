/** The syntax tree of the command language. Node sets and facts stay unresolved until the command runs. */

import type { TRANSACTION_CONTROLS, WHOLE_TRANSACTIONS } from '../models/transactions.ts'
import type { HealthState } from '../protocol/mode.ts'
import type { AutoFaultOptions } from '../protocol/mode-chaos.ts'
import type { Json, JsonObject } from '../util/exact-json.ts'
import type { LatencyName } from '../util/percentile.ts'
import type { CommandTraits } from './command-effect.ts'

export type SetItem =
  /** One of the live processes whose role column shows `word`, or all of them. */
  | { readonly kind: 'role-word'; readonly word: string; readonly all: boolean }
  | { readonly kind: 'node' | 'client' | 'helper'; readonly id: string }
  /** A network endpoint without a process, such as `lin-kv`. */
  | { readonly kind: 'service'; readonly id: string }
  | { readonly kind: 'group' | 'zone'; readonly name: string }
  /** Selects non-node processes by role: the active one (`monitor`) or all of them (`monitors`). Their ids begin with `letter`. */
  | { readonly kind: 'role'; readonly name: string; readonly letter: string; readonly all: boolean }
  | { readonly kind: 'dead' | 'asleep' | 'last' | 'rest' | 'all' | 'clients' }
  /** The leader, or one follower. A mode may have other names for these roles, such as primary and backup. */
  | { readonly kind: 'lead' | 'follow' }
  /** `count` followers, or all of them if `count` is null. */
  | { readonly kind: 'followAll'; readonly count: number | null }
  | { readonly kind: 'random'; readonly count: number }
  | { readonly kind: 'variable'; readonly name: string }
  /** The replica at position `place` (from 1) in the key's preference list. */
  | { readonly kind: 'home'; readonly key: string; readonly place: number }
  | { readonly kind: 'homes' | 'fallback'; readonly key: string }
  /** The processes that a mode's subject returns, such as `primary(log)`. `clients` says whether the command accepts clients. */
  | { readonly kind: 'query'; readonly call: SubjectCall; readonly clients: boolean }

/** A mode's subject with its arguments, each a text or the name of a variable. */
export interface SubjectCall {
  readonly name: string
  readonly args: readonly (string | { readonly variable: string })[]
}

export interface SetExpr {
  readonly items: readonly SetItem[]
  /** The nodes that the items may not select. Only `let` accepts it, and `text` ends before it. */
  readonly except?: SetExpr
  /** The node set as the user wrote it, repeated in the lab's answers and in files written by `save`. */
  readonly text: string
  readonly column: number
}

/** Something measurable about the cluster, such as `term(n1)`: the left side of a comparison in `expect`. */
export type Fact =
  | { readonly kind: 'predicted' | 'failed' | 'ribbon' | 'anomaly' }
  /** A subject of the mode. If it is a value of a node, it is read on each of `nodes`, and the comparison must hold on all. */
  | ({ readonly kind: 'mode'; readonly nodes: SetExpr | null } & SubjectCall)
  /** Each node's local copy of a key, read directly instead of through the replication protocol. */
  | { readonly kind: 'local'; readonly key: string; readonly nodes: SetExpr }
  /** Number of acknowledged or indeterminate operations of `client` (null: all) since the block began or the last `mark`. */
  | { readonly kind: 'acked' | 'unknown'; readonly client: string | null }
  | { readonly kind: 'count'; readonly name: CountName }
  | { readonly kind: 'application'; readonly name: ApplicationFactName }
  | { readonly kind: 'metric'; readonly name: string }
  /** The happened-before order of two events, each written as `n1:42` or `$a`. */
  | { readonly kind: 'order'; readonly first: string; readonly second: string }
  | { readonly kind: 'lamport'; readonly event: string }
  /** Milliseconds by which the second node's clock is ahead of the first's. */
  | { readonly kind: 'offset'; readonly first: SetExpr; readonly second: SetExpr }
  /** The event reference, such as `n1:42`, of the last message that the client or server `from` sent. */
  | { readonly kind: 'sent'; readonly from: string }
  /** The timestamp of the latest commit of `client` (null: of any client at the prompt). */
  | { readonly kind: 'timestamp'; readonly client: string | null }
  /** A latency statistic of the successful operations since the block began or the last `mark`. `isFromDue` is for `due-latency`. */
  | { readonly kind: 'latency'; readonly of: LatencyName; readonly isFromDue: boolean }
  | { readonly kind: 'ratio'; readonly over: string; readonly under: string }
  | FigureFact

/** A figure of the comparison table. A null `period` stands for the whole run, and a null `zone` for all clients. */
export interface FigureFact {
  readonly kind: 'figure'
  readonly figure: Figure
  readonly period: string | null
  readonly zone: string | null
  /** Set if only the reads or the writes count. */
  readonly access?: 'read' | 'write'
}

export type Figure =
  | { readonly name: 'served' | 'throughput' | 'due-ops' | 'stale-reads' | 'lost-writes' }
  | { readonly name: 'read-latency' | 'write-latency'; readonly of: LatencyName }

export type ApplicationFactName = 'outage' | 'hung' | 'crashes'

export const COUNTS = ['elections', 'ended-ops', 'failed-ops', 'faults', 'messages', 'unsent-ops', 'unserved-ops'] as const
export type CountName = (typeof COUNTS)[number]

/** A claim that is true or false without a comparison. */
export type Statement =
  | { readonly kind: 'health'; readonly state: HealthState }
  | { readonly kind: 'verdict'; readonly checker: string }
  /** A check such as `converged`, which polls the nodes' current state instead of reading the history. */
  | { readonly kind: 'live'; readonly check: string }
  /** The claim that the clients of the running load are served again. */
  | { readonly kind: 'recovered' }
  /** The claim `used COMMAND`: true if that command has run since the block began. Meant for the `check` blocks of exercises. */
  | { readonly kind: 'used'; readonly command: string }

export type ComparisonOp = '=' | '!=' | '<' | '<=' | '>' | '>='

export type Operand =
  | { readonly kind: 'none' }
  /** `exact` is set for a quoted operand, which is compared as text even if it looks like a number. */
  | { readonly kind: 'text'; readonly text: string; readonly exact: boolean }
  | { readonly kind: 'variable'; readonly name: string }
  | { readonly kind: 'ribbon'; readonly states: readonly HealthState[] }

export type Claim =
  | { readonly kind: 'statement'; readonly statement: Statement }
  | { readonly kind: 'comparison'; readonly fact: Fact; readonly op: ComparisonOp; readonly operand: Operand }

export interface Expectation {
  readonly not: boolean
  readonly claim: Claim
  /**
   * The time bound. With `within`, the claim must hold once before the deadline; with `for`, at every poll until then. `steadyMs` is the D
   * of `within T for D`. The bound is null in three cases: a checker's verdict without `for`, which is evaluated once; a check that polls the nodes,
   * which gets the mode's default; and `always` without a grace period.
   */
  readonly time: { readonly kind: 'within' | 'for'; readonly ms: number; readonly steadyMs?: number } | null
  /** Set if the user wrote neither `within` nor `for`, so that `time` is a default. */
  readonly isUntimed?: true
  /** The text after `expect` or `always`, as typed. */
  readonly text: string
}

export interface DataOptions {
  /** The client that sends the operation, `c0` to `c99`. Defaults to the prompt's client. */
  readonly as?: string
  /** The node to contact. The set must resolve to exactly one node. */
  readonly via?: SetExpr
  readonly timeoutMs?: number
  /** The values of options that only this mode has, as the user wrote them. A flag has the value `on`. */
  readonly own?: Readonly<Record<string, string>>
}

export type Topology = 'halves' | 'bridge' | 'ring'

/** The link impairments that a `link` command names. Probabilities are 0 to 1, and `rate` is in bytes per second (0 for unlimited). */
export interface LinkImpairmentChange {
  readonly delayMs?: number
  readonly jitterMs?: number
  readonly shape?: 'uniform' | 'exp'
  readonly loss?: number
  readonly duplicate?: number
  readonly reorder?: number
  readonly corrupt?: number
  readonly rate?: number
}

/** The faults that chaos can inject. `wipe` is left out, because it is expected to lose acknowledged writes. */
export const CHAOS_FAULTS = [
  'kill',
  'sleep',
  'cut',
  'one-way',
  'loss',
  'delay',
  'powercut',
  'dup',
  'reorder',
  'corrupt',
  'clock',
  'disk',
  'disconnect',
] as const
/** The faults that `chaos start` injects unless the option `faults=` lists others. */
export const DEFAULT_CHAOS_FAULTS: readonly ChaosFault[] = ['kill', 'sleep', 'cut', 'one-way', 'loss', 'delay']
export type ChaosFault = (typeof CHAOS_FAULTS)[number]

export interface SettingChange {
  readonly name: string
  /** The value in normalized form. */
  readonly value: string
}

export type DataCommand =
  | { readonly name: 'put' | 'append'; readonly key: string; readonly value: string; readonly options: DataOptions }
  | { readonly name: 'get' | 'del'; readonly key: string; readonly options: DataOptions }
  /** Null in `old` or `new` stands for an absent value. */
  | { readonly name: 'cas'; readonly key: string; readonly old: string | null; readonly new: string | null; readonly options: DataOptions }
  /** `amount` is a decimal number, as text in normalized form. */
  | { readonly name: 'add' | 'mul'; readonly key: string; readonly amount: string; readonly options: DataOptions }
  /** Resolves a key's concurrent values (siblings) to `value`. Null stands for `union`, with which the mode merges them into one. */
  | { readonly name: 'resolve'; readonly key: string; readonly value: string | null; readonly options: DataOptions }
  /** A data operation specific to the mode, named by `word`. */
  | {
      readonly name: 'mode-data'
      /** Set if the protocol declares the arguments. `key` and `value` then lack those that name processes. */
      readonly typed?: TypedArguments
      /** The operation's own `for=`, such as the lease of a lock. */
      readonly leaseMs?: number
      readonly word: string
      readonly key: string
      readonly value: string | null
      readonly options: DataOptions
    }

/** A command that controls a transaction or is a whole one, named by `word`. `data` is the operation's argument. */
export interface TransactionCommand {
  readonly name: 'transaction'
  readonly word: (typeof TRANSACTION_CONTROLS)[number] | (typeof WHOLE_TRANSACTIONS)[number]
  readonly data?: Json
  readonly options: DataOptions
}

/** A real server gets its stop signal, and SIGKILL only after the grace period. */
export interface GracefulStop {
  /** Default: the server's own. */
  readonly graceMs: number | undefined
}

export interface RollingRestart {
  readonly graceful: GracefulStop
  /** `timeoutMs` is how long each server may take to serve again. Default: the recovery time. */
  readonly rolling: { readonly timeoutMs: number | undefined }
}

export type ProcessCommand =
  | { readonly name: 'kill'; readonly nodes: SetExpr; readonly graceful?: GracefulStop }
  | { readonly name: 'sleep' | 'wake'; readonly nodes: SetExpr }
  /** With `isDeployment`, the nodes are copies of the application, which may wait or exit at their start. */
  | { readonly name: 'restart'; readonly nodes: SetExpr; readonly isDeployment?: true; readonly graceful?: GracefulStop }
  | ({ readonly name: 'restart'; readonly nodes: SetExpr } & RollingRestart)
  | { readonly name: 'powercut'; readonly nodes: SetExpr; readonly loss: 'random' | 'torn' | 'lose-all' }
  /** With `amnesiac`, the wiped node may vote again at once, which is deliberately unsafe. */
  | { readonly name: 'wipe'; readonly nodes: SetExpr; readonly amnesiac: boolean }

export type MembershipCommand = MembershipChange & { readonly timeoutMs?: number }

type MembershipChange =
  /**
   * Adds `node`, given as a name or a variable. `seed` is the member to contact; if null, the lab chooses one. With `standby`, the node
   * stays a non-voting learner.
   */
  | {
      readonly name: 'join'
      readonly node: string | { readonly variable: string }
      readonly seed: SetExpr | null
      readonly standby: boolean
    }
  /** Takes one node (`nodes`) out of the cluster. `via` is the member that receives the request. */
  | {
      readonly name: 'leave' | 'remove'
      readonly nodes: SetExpr
      readonly via: SetExpr | null
      /** Leaves the process running, like a node that has not learned of its removal. */
      readonly stays?: boolean
    }
  /** `nodes` must resolve to one node. */
  | { readonly name: 'promote' | 'transfer'; readonly nodes: SetExpr }

export type NetworkCommand =
  | { readonly name: 'partition'; readonly shape: PartitionShape }
  | { readonly name: 'isolate'; readonly nodes: SetExpr }
  | { readonly name: 'cut'; readonly link: LinkExpr }
  | { readonly name: 'disconnect'; readonly link: LinkExpr; readonly closes?: true }
  | { readonly name: 'hold'; readonly link: LinkExpr }
  | {
      readonly name: 'link'
      readonly change: { readonly kind: 'bend'; readonly link: LinkExpr; readonly bend: LinkImpairmentChange } | { readonly kind: 'clear' }
    }
  /** Without `link`, all links are repaired. */
  | { readonly name: 'heal'; readonly link?: LinkExpr }
  | { readonly name: 'release' }

export type PartitionShape =
  { readonly kind: 'groups'; readonly groups: readonly SetExpr[] } | { readonly kind: 'named'; readonly topology: Topology }

export interface LinkExpr {
  readonly from: SetExpr
  readonly to: SetExpr
  readonly oneWay: boolean
}

/** `file` is a path or pattern in the data folder. Null stands for an option's default. */
export type DiskChange =
  | { readonly kind: 'slow'; readonly ms: number }
  | { readonly kind: 'full' | 'fail' | 'ok' }
  | { readonly kind: 'flip'; readonly file: string | null; readonly byte: number | null }
  | { readonly kind: 'truncate'; readonly file: string | null; readonly bytes: number | null; readonly to: number | null }
  | { readonly kind: 'restore'; readonly file: string | null }
  | { readonly kind: 'files'; readonly file: string | null }
  | { readonly kind: 'snapshot' }
  | { readonly kind: 'sync' }

export type DisturbanceCommand =
  | {
      readonly name: 'clock'
      readonly nodes: SetExpr
      readonly change:
        | { readonly kind: 'skew'; readonly ms: number }
        | { readonly kind: 'drift'; readonly fraction: number }
        | { readonly kind: 'ok' }
    }
  | {
      readonly name: 'disk'
      readonly nodes: SetExpr
      readonly change: DiskChange
    }
  | {
      readonly name: 'chaos'
      readonly change:
        | {
            readonly kind: 'start'
            readonly faults: readonly ChaosFault[]
            readonly everyMs: number
            readonly holdMs: number
            readonly keep: 'majority' | 'none'
          }
        | ({ readonly kind: 'start'; readonly faults: 'auto' } & AutoFaultOptions)
        | { readonly kind: 'stop' }
    }
  | {
      readonly name: 'load'
      readonly change:
        | {
            readonly kind: 'start'
            /** Null if the load takes as many as it needs. */
            readonly clients: number | null
            /** The zones in which the clients run, if the command names any. */
            readonly zones?: readonly string[]
            readonly keys: number
            /** The number of the first key, if it is given. */
            readonly firstKey?: number
            /** Operations per second over all clients; 0 means unthrottled. */
            readonly ratePerSecond: number
            readonly mix: Readonly<Record<string, number>>
            /** The fraction of operations that go to the first key, making it a hot key. */
            readonly hot: number
            readonly spread: 'even' | 'zipf'
            /** Set if the mix has transactions. */
            readonly transactions?: { readonly isolation?: string }
            /** Set if the load takes further clients although `clients` is given. */
            readonly isSteady?: true
            /** Whether a share of the writes goes to keys that are written only once. */
            readonly hasOnceKeys: boolean
            readonly valueBytes?: number
            /** `budget` is the retries that each request earns. */
            readonly retries?: { readonly count: number; readonly budget?: number }
            readonly deadlineMs: number
            readonly timeoutMs: number
          }
        | { readonly kind: 'set'; readonly ratePerSecond?: number; readonly clients?: number }
        | { readonly kind: 'stop' }
    }
  | { readonly name: 'recover' | 'undo' }
  /**
   * A null `nodes` or `mode` keeps the current node count or mode. `settings` are overrides, including `preset`, `seed`, `sync` and `bug`.
   */
  | { readonly name: 'reset'; readonly nodes: number | null; readonly mode: string | null; readonly settings: readonly SettingChange[] }

export type StepCommand =
  | { readonly name: 'step'; readonly count: number }
  | { readonly name: 'pending'; readonly which: number | 'all' | null }
  | { readonly name: 'drop'; readonly numbers: readonly number[] }

export type TimeCommand =
  | { readonly name: 'wait'; readonly ms: number }
  | { readonly name: 'at' | 'after'; readonly ms: number; readonly command: ParsedCommand }
  /** A null `times` repeats until `every stop` or the end of the block. */
  | { readonly name: 'every'; readonly ms: number; readonly times: number | null; readonly command: ParsedCommand }
  | { readonly name: 'every-stop' }
  /** A null `speed` asks for the present one. */
  | { readonly name: 'speed'; readonly speed: number | null }
  /** A null `client` waits for all pending commands. */
  | { readonly name: 'await'; readonly client: string | null }

/** Waits for a step of real servers. The fields avoid the names `nodes` and `link`, which stand for the first argument of a command. */
export type AwaitStepCommand = { readonly word: 'await'; readonly withinMs: number } & (
  | { readonly name: 'await-log'; readonly servers: SetExpr; readonly pattern: string }
  | { readonly name: 'await-traffic'; readonly between: readonly [SetExpr, SetExpr]; readonly turns: number }
)

export type InspectionCommand =
  | { readonly name: 'status' | 'nodes' | 'links' | 'ops' | 'events' | 'metrics' | 'settings' | 'report' }
  | { readonly name: 'log'; readonly nodes: SetExpr }
  /** Shows the local copies of `key` on `nodes`, or on every node if `nodes` is null. */
  | { readonly name: 'peek'; readonly key: string; readonly nodes: SetExpr | null }
  /** Asks for the causal order of two events, each written as `n1:42` or `$a`. */
  | { readonly name: 'before'; readonly first: string; readonly second: string }
  | { readonly name: 'offset'; readonly first: SetExpr; readonly second: SetExpr }
  /** A null `topic` asks for the user's last request. */
  | { readonly name: 'why'; readonly topic: 'failed' | 'slowest' | 'election' | null }
  /** A null `checker` runs the mode's default checks. `except` are the actions that `actions-recover` leaves out. */
  | { readonly name: 'check'; readonly checker: string | null; readonly except?: readonly string[] }

export type AssertionCommand =
  | {
      readonly name: 'let'
      readonly variable: string
      readonly value: { readonly kind: 'set'; readonly set: SetExpr } | { readonly kind: 'fact'; readonly fact: Fact }
    }
  | { readonly name: 'expect' | 'always'; readonly expectation: Expectation }
  | { readonly name: 'mark' }
  /** A null `period` ends the current one. */
  | { readonly name: 'period'; readonly period: string | null }
  | { readonly name: 'set'; readonly settings: readonly SettingChange[] }

export type SessionCommand =
  | { readonly name: 'help'; readonly topic: string | null }
  | { readonly name: 'save'; readonly file: string; readonly force: boolean }
  | { readonly name: 'run'; readonly file: string }
  | { readonly name: 'learn'; readonly theme: string | null }
  | { readonly name: 'play'; readonly lesson: string }
  | { readonly name: 'quit' }
  /** An empty line or a comment. */
  | { readonly name: 'nothing' }

/** A mode's command other than a data operation, named by `word`. */
export interface ModeCommand {
  readonly name: 'mode-command'
  readonly word: string
  readonly kind: 'view' | 'action' | 'administration'
  readonly typed: TypedArguments
  /** The argument of the kind `key`, if there is one. */
  readonly key?: string
  /** The process that runs an action. */
  readonly nodes?: SetExpr
  /** Set if a client sends the command. */
  readonly options?: DataOptions
}

export type ArgValue = string | number | readonly string[] | SetExpr | Readonly<Record<string, number>>

/** The arguments and options of a mode's command, by name. Those in `nodes` are resolved when the command runs. */
export interface TypedArguments {
  readonly values: JsonObject
  readonly nodes: Readonly<Record<string, SetExpr>>
}

/** Makes nodes lie, as in `two-faced` or `censor=c1`, or makes them honest again. */
export type LieCommand =
  { readonly name: 'lie'; readonly nodes: SetExpr; readonly how: string } | { readonly name: 'honest'; readonly nodes: SetExpr }

/** Runs `script` in a shell. A null `client` is the prompt's. */
export interface ExecCommand {
  readonly name: 'exec'
  readonly script: string
  readonly client: string | null
  readonly timeoutMs: number
}

/** Runs an action of the service file for one node. The lab chooses what is null. */
export interface ActCommand {
  readonly name: 'act'
  readonly nodes: SetExpr
  readonly action: string
  readonly other: SetExpr | null
  readonly number: number | null
  readonly key: string | null
}

export interface KeysCommand {
  readonly name: 'keys'
  readonly prefix: string
}

/** A command whose record has its execution, named by `word`. Only that record knows the type of `args`. */
export interface SelfContainedCall {
  readonly name: 'self-contained'
  readonly word: string
  readonly args: unknown
}

export type CommandBody =
  | SelfContainedCall
  | KeysCommand
  | ActCommand
  | ExecCommand
  | LieCommand
  | DataCommand
  | TransactionCommand
  | ProcessCommand
  | MembershipCommand
  | NetworkCommand
  | DisturbanceCommand
  | TimeCommand
  | AwaitStepCommand
  | StepCommand
  | InspectionCommand
  | AssertionCommand
  | SessionCommand
  | ModeCommand

export interface TimeLimited {
  /** The option `for=` of a fault, of `chaos start` or of `load start`. Without it, they last until a command ends them. */
  readonly forMs?: number
}

/** A command with its source `text`, stripped of `&`, comment and outer spaces. `background` is set if the line ended in `&`. */
export type ParsedCommand = CommandBody & CommandTraits & TimeLimited & { readonly text: string; readonly background: boolean }
