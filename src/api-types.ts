/// <reference lib="esnext.disposable" />
/**
 * The public TypeScript API. The build ships this file as the package's type declarations, so it has no imports and needs no Node types;
 * the reference above names all that it uses beyond ES2022.
 */

export interface OpenLabOptions {
  /** A built-in mode, or the path of your own protocol from the working directory: `./mine.ts`. Default `raft`. */
  readonly mode?: string
  /** Default 5. */
  readonly nodes?: number
  /**
   * An earlier run to resume from a copy of its data: `latest`, a run name or a run folder. The mode, node count, seed and settings are
   * taken from that run.
   */
  readonly resume?: string
  /** Seed for all random choices: any safe integer. Default: a random seed, or the timing of a simulated lab. */
  readonly seed?: number
  /**
   * Runs the lab on a simulated computer instead of real processes, so that the same calls give the same run. Its time passes only while a
   * call is pending: wait with `lab.do('wait 2s')`, not with a timer. Default false.
   */
  readonly simulated?: boolean
  /** The seed of the simulated computer's delays: a whole number from 0 to 999999999999. It implies `simulated`. Default 1. */
  readonly timing?: number
  /** Settings as the command line and front matter write them: `{ preset: 'fast', 'pre-vote': 'off', w: 2 }`. Only `pass-env` takes a list. */
  readonly settings?: Readonly<Record<string, string | number | readonly string[]>>
  /** Modes with real servers: your application, or just the command that starts it. The lab runs it as `a1`. */
  readonly app?: string | readonly string[] | AppOptions
  /** Multiplies operation and `within` timeouts. Default 1. */
  readonly patience?: number
  /** Keeps lab time at the pace of real time. By default it waits for a busy machine, except with real servers and Maelstrom nodes. */
  readonly realTime?: boolean
  /** The directory in which `.splitbrain/` and its run folders are created. Default: the working directory. */
  readonly baseDir?: string
  /** Whether `splitbrain top` may attach to the lab, over a socket in the user's state folder. Default true; never to a simulated lab. */
  readonly attach?: boolean
  /** Closes the lab when aborted, without its final checks. */
  readonly signal?: StopSignal
  /** Whether `close` rejects if the lab has a warning. Default true. */
  readonly strict?: boolean
  /** `none`: `reset` and `close` do not undo the faults and run the mode's final checks, as with `checks: none` in a lab file. */
  readonly checks?: 'none'
}

/** Marks a result as that of a simulated computer. Its times are virtual. */
export interface Simulation {
  /** The seed of the computer's delays. */
  readonly timing: number
  /** A digest of all datagrams so far, which equal runs share. */
  readonly hash: string
}

/** Says that a lab tested less than it seems to. */
export interface LabWarning {
  /** Such as `fault-never-struck`. */
  readonly code: string
  readonly message: string
}

/** What a lab has exercised. The counts leave out the health probe and the final reads of the checkers. */
export interface Exercised {
  /** The faults that struck, with their nodes resolved: `kill n2`. */
  readonly faults: readonly { readonly command: string; readonly count: number }[]
  /** The operations that succeeded before the first fault, while one was in force, and later while none was. */
  readonly succeeded: { readonly before: number; readonly during: number; readonly after: number }
}

/** The error of `close` in a strict lab that has a warning, and in any lab with a rule, or a claim behind `do`, that is undecided. */
export interface NoVerdict extends Error {
  readonly code: 'unknown'
  readonly warnings: readonly LabWarning[]
}

export interface AppOptions {
  /** A command line for `sh -c`, or a program and its arguments; or several of these by name, such as `web` and `worker`. */
  readonly start: string | readonly string[] | Readonly<Record<string, string | readonly string[]>>
  /** Runs once to its end before the first copy starts, such as a migration. */
  readonly setup?: string | readonly string[]
  /** The number of copies `a1`, `a2`, …: at most 9. Default 1. */
  readonly copies?: number
  /** Default: the working directory. */
  readonly dir?: string
  /** Further variables. `{NAME}` in a value stands for a variable that the lab sets, such as `{DATABASE_URL}`. */
  readonly env?: Readonly<Record<string, string | number>>
  /** The names of your own variables that the programs get. They inherit only a few, such as PATH. */
  readonly 'pass-env'?: string | readonly string[]
  /** The stores that the application needs. Each that the mode does not run is one server without faults. */
  readonly stores?: readonly ('postgres' | 'redis')[]
  /** `port` (the default): PORT accepts a connection. A path such as `/health`: GET succeeds. `none`: it does not listen. */
  readonly ready?: string
  /** How long a copy may take to become ready. Default `30s`. */
  readonly within?: string
  /** What runs once the application is ready, and again if the login is lost. Later requests get its cookies and values. */
  readonly login?: string | AppLoginStep | readonly (string | AppLoginStep)[]
  /** The request that writes: `POST /orders/{id}`. `{id}` is unique for each write. */
  readonly write?: string | AppRequest
  /** The request whose answer lists the ids that the application holds: `GET /orders`. */
  readonly read?: string | AppReadRequest | AppReadCommand
  /** `always`: a copy that crashes is started again, as by a supervisor. Default `no`. */
  readonly restart?: 'no' | 'always'
  /** Whether the write only adds a job to a queue, and the read lists the finished jobs. */
  readonly worker?: boolean
  /** The recovery point objective, such as `1s`: a failover may lose the writes of this long before it. */
  readonly rpo?: string
  /** The writes a second, such as `10/s`, in place of the rate of every load. */
  readonly rate?: string
}

export type AppLoginStep = (AppRequest | { readonly command: string }) & {
  /** The values for `{name}` in later requests: `$.token`, `/a (pattern)/`, `header NAME` or `cookie NAME`. */
  readonly keep?: Readonly<Record<string, string>>
  /** Whether the step is left out when the login runs again, as one that creates data must be. */
  readonly once?: boolean
  /** The answer to a write or a read that means that the login is lost, if that is not 401, 403 or a redirect to a login page. */
  readonly expired?: AppRequest['success'] | readonly AppRequest['success'][]
}

export interface AppRequest {
  /** The method and the path. */
  readonly request: string
  readonly body?: string
  readonly headers?: Readonly<Record<string, string>>
  /** What a successful answer is. All given conditions must hold. */
  readonly success?: {
    readonly status?: number | string | readonly (number | string)[]
    /** Such as `$.data.order` or `$.errors == null`. */
    readonly json?: string | readonly string[]
    readonly text?: string
    /** The target's path, such as `/orders/*`. */
    readonly redirect?: string
  }
}

export interface AppListing {
  /** Where the ids are: a path such as `$.orders[*].id`, `lines`, or a regular expression between slashes. */
  readonly ids?: string
  /** Where each record's primary key is, so that a record on two pages counts once. */
  readonly key?: string
  /** How long the read may lag. Default `10s`. */
  readonly within?: string
}

export interface AppReadRequest extends AppRequest, AppListing {
  readonly pages?:
    | 'none'
    | { readonly number: string }
    | { readonly offset: string }
    | { readonly next: string }
    | { readonly cursor: string; readonly parameter: string }
  /** False if the read always asks the database, so that the application need not restart before the last read. */
  readonly restart?: boolean
}

export interface AppReadCommand extends AppListing {
  /** A shell line that prints the stored ids. */
  readonly command: string
}

/** The subset of `AbortSignal` that the lab uses. `AbortSignal` itself is declared only in projects with Node or DOM types. */
export interface StopSignal {
  readonly aborted: boolean
  addEventListener(type: 'abort', listener: () => void, options?: { once?: boolean }): void
  removeEventListener(type: 'abort', listener: () => void): void
}

export interface Answer {
  /**
   * `fail`: the operation certainly had no effect. `unknown`: it may have taken effect. `refused`: it does not apply now, and nothing
   * changed.
   */
  readonly status: 'ok' | 'fail' | 'unknown' | 'refused'
  readonly code?: string
  readonly text?: string
  /** get: the value, or null if the key is absent. add, mul, append: the new value. View commands: their output lines. */
  readonly value?: string | null
  /** All concurrent values of the key, sorted, if a get found more than one. */
  readonly siblings?: readonly string[]
  /** The client's opaque causal context for the key. Pass it on as the option `context`. */
  readonly context?: string
  /** Details of the quorum that answered: `2 of 3, n4 for n2`. */
  readonly note?: string
  /** Sentences that explain a surprising result to a reader. */
  readonly advice?: readonly string[]
  /** The result of a lock or queue operation as plain data: `{ token: 1, untilMs: 5200 }`. */
  readonly facts?: Readonly<Record<string, string | number>>
  readonly node?: string
  readonly ms: number
}

export interface LabEvent {
  /** Nanoseconds since the run began. */
  readonly time: number
  readonly type: string
  readonly text?: string
  readonly [field: string]: unknown
}

export interface HistoryEvent {
  readonly process: number
  readonly type: 'invoke' | 'ok' | 'fail' | 'info'
  readonly f: string
  readonly key: string | null
  readonly value: unknown
  /** Nanoseconds since the run began. */
  readonly time: number
}

export interface Verdict {
  readonly verdict: 'valid' | 'invalid' | 'unknown'
  readonly why: string
  /** A small set of operations that shows the violation; empty unless the verdict is invalid. */
  readonly witness: readonly HistoryEvent[]
  /** How many operations or samples were judged, and when the last was made, in nanoseconds since the run began. Every `valid` has it. */
  readonly evidence?: { readonly observations: number; readonly lastNs: number | null }
  /** Present if a `valid` rests only on evidence from before the last change. It says which one. */
  readonly notJudged?: string
  /** Present if a `valid` leaves something open, because the history hides it or checking it is too costly. It says what. */
  readonly notRuledOut?: string
  /** Present if the check of a history file gave warnings, as for a file that is cut off. */
  readonly warnings?: readonly LabWarning[]
  /** Present if a simulated lab gave the verdict. */
  readonly simulated?: Simulation
  /** The cycle of transactions that decided the verdict, if one did. Each transaction must precede the next, and the last the first. */
  readonly cycle?: {
    readonly anomaly: string
    readonly everydayName: string
    readonly transactions: readonly { readonly name: string; readonly process: number; readonly steps: readonly string[] }[]
    readonly edges: readonly {
      readonly from: string
      readonly to: string
      readonly kind: 'ww' | 'wr' | 'rw' | 'process' | 'realtime'
      readonly key?: string
      readonly explanation: string
    }[]
  }
}

export interface CheckHistoryOptions {
  /** A model of `splitbrain check`, such as `register` or `list-append`. */
  readonly model: string
  /** For transactions: the consistency models that must hold. Default `['strict-serializable']`. */
  readonly consistency?: readonly string[]
  /** For `rw-register`: assumptions about the order of versions, such as `wfr-keys`. Default: those that the consistency models imply. */
  readonly assume?: readonly string[]
  /** For `bank`: the sum of all accounts. Default: that of a read before all transfers. */
  readonly total?: number | string
  /** The unit of the file's times, for a model that uses durations. Default: `ns`. */
  readonly timeUnit?: 'ns' | 'us' | 'ms' | 's'
  /** Whether a warning turns `valid` into `unknown`. Default true. */
  readonly strict?: boolean
}

/**
 * Checks a history file or run folder, as `splitbrain check` does. Rejects with `code: 'bad-history'` for a file that cannot be read,
 * `'unknown-model'` for an unknown model, and `'usage'` for another bad option.
 */
export declare function checkHistory(path: string, options: CheckHistoryOptions): Promise<Verdict>

export interface OperationOptions {
  /** `1s`, `250ms`. Default 3s. */
  readonly timeout?: string
  /** Sends the request to this node only. */
  readonly via?: string
  /** Raft: the lease duration of a lock or a job, such as `5s`. Default 10s. */
  readonly for?: string
  /** Raft: a lock and its fencing token, `printer:1`. The write fails once the lock has issued a newer token. */
  readonly fence?: string
  /** Dynamo: the read quorum of this operation. */
  readonly r?: number
  /** Dynamo: the write quorum of this operation. */
  readonly w?: number
  /** Dynamo: with `strict`, only the key's own replicas count towards the quorum; with `sloppy`, fallback nodes count too. */
  readonly quorum?: 'sloppy' | 'strict'
  /** Dynamo: the causal context of an earlier answer, used instead of the client's own. */
  readonly context?: string
  /** Dynamo: writes without a causal context, so the value becomes a sibling of the existing ones. */
  readonly blind?: boolean
  /** Sharded: `get` reads the value at this timestamp, which a commit gave in `facts.timestamp`. */
  readonly at?: string | number
}

export interface TransactionOptions {
  /** Default: the setting `isolation`. Only sharded mode has `strict`. */
  readonly isolation?: 'read-committed' | 'snapshot' | 'serializable' | 'strict'
  readonly readOnly?: boolean
  /** How often the function runs again after a conflict with another transaction. Default 5. */
  readonly retries?: number
  /** The timeout of each operation and of the commit, such as `10s`. Default 3s. */
  readonly timeout?: string
}

/** The operations of an open transaction. They see its own writes. One that fails rejects with TransactionFailure, and dooms it. */
export interface Transaction {
  /** Resolves to the value, or to null if the key is absent. */
  get(key: string): Promise<string | null>
  put(key: string, value: string | number): Promise<void>
  del(key: string): Promise<void>
  /** Resolves to the new value, as `mul` and `append` do. */
  add(key: string, amount: string | number): Promise<string>
  mul(key: string, factor: string | number): Promise<string>
  append(key: string, text: string): Promise<string>
}

/** The error of a transaction that did not commit, or whose commit got no answer. */
export declare class TransactionFailure extends Error {
  constructor(status: 'fail' | 'unknown', code: string, message: string)
  /** `fail`: nothing of the transaction took effect. `unknown`: it may have committed, or may still commit. */
  readonly status: 'fail' | 'unknown'
  /** The code of the failed operation, such as `conflict`, `wounded`, `too-large` or `timeout`. */
  readonly code: string
}

/** A client of the cluster. The operations of one client run in sequence; different clients run concurrently. */
export interface LabClient {
  readonly id: string
  put(key: string, value: string | number, options?: OperationOptions): Promise<Answer>
  get(key: string, options?: OperationOptions): Promise<Answer>
  del(key: string, options?: OperationOptions): Promise<Answer>
  /** Compare-and-set. Null stands for an absent key. */
  cas(key: string, from: string | number | null, to: string | number | null, options?: OperationOptions): Promise<Answer>
  add(key: string, amount: string | number, options?: OperationOptions): Promise<Answer>
  mul(key: string, factor: string | number, options?: OperationOptions): Promise<Answer>
  append(key: string, text: string, options?: OperationOptions): Promise<Answer>
  /**
   * Sharded and postgres: runs `body` in a transaction, and resolves to its result. Commits when it returns, and aborts when it throws.
   * After a conflict `body` runs again, but never after a commit whose outcome is unknown.
   */
  transaction<T>(body: (tx: Transaction) => T | Promise<T>, options?: TransactionOptions): Promise<T>
  /** Raft: acquires a lock and returns its fencing token in `facts.token`. Fails while another client holds the lock. */
  lock(key: string, options?: OperationOptions): Promise<Answer>
  renew(key: string, options?: OperationOptions): Promise<Answer>
  unlock(key: string, options?: OperationOptions): Promise<Answer>
  /** Raft: puts a job into a queue. */
  push(queue: string, text: string | number, options?: OperationOptions): Promise<Answer>
  /** Raft: `facts` has the `text` of the job and its `receipt`; neither if no job is free. */
  take(queue: string, options?: OperationOptions): Promise<Answer>
  done(queue: string, receipt: string, options?: OperationOptions): Promise<Answer>
  /** Dynamo: replaces all siblings with one value; null writes their union. */
  resolve(key: string, value: string | number | null, options?: OperationOptions): Promise<Answer>
}

/** The error that `expect` throws when an expectation does not hold, and `close` when the lab has proved a violation. */
export declare class LabFailure extends Error {
  constructor(expected: string, actual: string, events?: readonly LabEvent[], reportPath?: string, simulated?: Simulation)
  readonly code: 'expectation'
  readonly expected: string
  readonly actual: string
  /** The last events before the failure, oldest first. */
  readonly events: readonly LabEvent[]
  /** The run folder: events, history, node logs. */
  readonly reportPath: string
  /** Present if the lab is simulated. */
  readonly simulated?: Simulation
}

/** The usual variables of the mode's system, and three that every mode with real servers has. */
export interface LabEnvironment extends Readonly<Record<string, string>> {
  /** A `host:port` that leads each new connection to the current primary. */
  readonly SPLITBRAIN_WRITER: string
  /** The `host:port` of each server, separated by commas. */
  readonly SPLITBRAIN_ADDRESSES: string
  readonly SPLITBRAIN_PASSWORD: string
}

export interface LabHandle extends AsyncDisposable {
  /** The run folder: `events.jsonl`, `history.jsonl`, node logs and data. */
  readonly folder: string
  /** The warnings so far, complete after `close`. Each is also emitted as a process warning, which Node prints. */
  readonly warnings: readonly LabWarning[]
  /** Runs one command of the lab language. Throws only on a syntax error. If it is an `expect` or `check` that fails, `close` rejects. */
  do(line: string): Promise<Answer>
  /** Throws LabFailure unless the expectation holds: `expect('degraded within 2s')`. */
  expect(expectation: string): Promise<void>
  check(name: string): Promise<Verdict>
  /** Checks as the end of a lab file does: `queue` first takes and finishes the remaining jobs, and `watches` asks each watch again. */
  finalCheck(name: string): Promise<Verdict>
  /** What the lab has exercised so far. It also works after `close`. */
  exercised(): Promise<Exercised>
  /** Resolves to null on real processes. It also works after `close`. */
  simulation(): Promise<Simulation | null>
  /** Returns the client with this id. `do` uses client `c0`. */
  client(id: string): LabClient
  /**
   * Real servers: returns the variables with which an application in this process connects, such as `DATABASE_URL`, `REDIS_URL` or
   * `ETCD_ENDPOINTS`. For faults, the application counts as the client `id`, by default `c0`. Call it again after `reset`. Rejects with
   * `code: 'usage'` in other modes.
   */
  env(id?: string): Promise<LabEnvironment>
  /**
   * Subscribes to all events (`event`), to changes of observed and predicted health (`health`), or to faults (`fault`). Returns a function
   * that unsubscribes. A listener keeps the process alive until then, or until the lab closes. It does not make the time of a simulated
   * lab pass.
   */
  on(name: 'event' | 'health' | 'fault', listener: (event: LabEvent) => void): () => void
  /**
   * Makes the final checks, and stops the nodes. Then rejects with LabFailure if a rule, a final check or a claim behind `do` has failed,
   * or else with NoVerdict if something is undecided. Only the first call rejects for these reasons.
   */
  close(): Promise<void>
}

/**
 * Starts a cluster, by default of real processes. Rejects with `code: 'usage'` for a bad option, and with `code: 'environment'` if the
 * operating system denies a resource.
 */
export declare function openLab(options?: OpenLabOptions): Promise<LabHandle>

export interface AssertProtocolOptions {
  /** How many seeds to run, starting at 1. A string names them: `'7'` or `'101..200'`. Default 100. */
  readonly seeds?: number | string
  /** Instead of `seeds`: searches for a violation for this time, such as `10s`. */
  readonly for?: string
  /** A deliberate bug of the protocol. */
  readonly bug?: string
  readonly nodes?: number
  readonly settings?: Readonly<Record<string, string | number | boolean>>
  /** The number of threads. Default: all cores. */
  readonly jobs?: number
  /** Runs every seed of an object role twice, to check that it is deterministic. Default: the first seeds, failing ones and a sample. */
  readonly repeatAll?: boolean
}

/** What a pass of `assertProtocol` left out. Each list is empty if there is nothing to say. */
export interface ProtocolPass {
  /** The operations whose results no check, history rule or guarantee judges. */
  readonly notChecked: readonly string[]
  /** The operations that got no answer after the faults, and that neither `mustAnswer` nor `mayWait` names. */
  readonly notServed: readonly UnservedOperation[]
  /** The operations in a list `recovers.mustAnswer` that the workload never sent. */
  readonly notSent: readonly string[]
  /** Up to ten timers that no fault outlasted, the longest first, each with a process that set it. */
  readonly timersNotOutlasted: readonly { readonly name: string; readonly ms: number; readonly node: string }[]
  /** All of these as the lines `not checked: …`, `not served: …` and `not tested: …` that `splitbrain sim` prints. */
  readonly leftOut: readonly string[]
}

export interface UnservedOperation {
  readonly f: string
  /** In how many seeds it got no answer, and the first of them. */
  readonly seeds: number
  readonly firstSeed: number
  /** The code with which its last request ended in that seed, unless it timed out. */
  readonly code?: string | undefined
  /** The key that was not served in that seed, if other requests of the operation were. */
  readonly key?: string | undefined
}

/** The error of `assertProtocol`. For a violation, its message has the shrunk trace and the command that opens the debugger. */
export interface ProtocolFailure extends Error {
  /** `invalid` and `unknown` are verdicts. `usage`: the file or an option is wrong. `environment`: the simulator could not finish. */
  readonly code: 'invalid' | 'unknown' | 'usage' | 'environment'
  /** The path of the failing run's schedule, if one was saved. */
  readonly schedule?: string
}

/**
 * Simulates a protocol as `splitbrain sim` does, and rejects with a ProtocolFailure unless it passes. Resolves with what the pass left
 * out. `file` is a path from the working directory, or a file URL.
 */
export declare function assertProtocol(file: string | { readonly href: string }, options?: AssertProtocolOptions): Promise<ProtocolPass>
