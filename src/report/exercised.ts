/** What a lab exercised: the scope of its verdict. Counts leave out the health probe and the final reads of the checkers. */

/** A fault that had an effect. */
export interface StruckFault {
  /** The command with its nodes resolved, such as `kill n2`. The `restart` of a running process is a fault too. */
  readonly command: string
  /** How often this command struck. */
  readonly count: number
  /** Set if only chaos gave this command, in a lab with `faults=auto`. */
  readonly byChaos?: true
}

/** What chaos tried, by kind of fault. A kind that is neither in `struck` nor in `excluded` was allowed, but did not strike. */
export interface ChaosCoverage {
  /** The number of faults of each kind. */
  readonly struck: Readonly<Record<string, number>>
  /** The reason for each kind that the system or its driver rules out. */
  readonly excluded: Readonly<Record<string, string>>
  /** The excluded kinds that the user may ask for. */
  readonly onRequest?: readonly string[]
  /** How often a kind had no effect of its own, as when a power cut lost nothing. `struck` does not count those. */
  readonly idle?: Readonly<Record<string, number>>
  /** The duration of the longest fault of each kind. */
  readonly longestMs?: Readonly<Record<string, number>>
  /** How many faults ended with a new leader, or with service that had returned without the victim. */
  readonly failovers?: number
  /** How many faults struck with `victims=each`. */
  readonly turns?: number
  /** The operator's actions, with a service's `leave` and `join`. */
  readonly actions?: Readonly<Record<string, ActionCount>>
}

export interface ActionCount {
  /** How often the action ran. */
  readonly runs: number
  /** How often it succeeded. */
  readonly successes: number
  /** The error of its last failure. */
  readonly lastError?: string
}

export function joinActions(a: ChaosCoverage['actions'] = {}, b: ChaosCoverage['actions'] = {}): Record<string, ActionCount> {
  const join = (x?: ActionCount, y?: ActionCount): ActionCount => ({
    ...x,
    ...y,
    runs: sum(x?.runs, y?.runs),
    successes: sum(x?.successes, y?.successes),
  })
  return Object.fromEntries(Object.keys({ ...a, ...b }).map((name) => [name, join(a[name], b[name])]))
}

/** Returns the coverage of two labs together. */
export function joinCoverage(a: ChaosCoverage, b: ChaosCoverage): ChaosCoverage {
  const excluded = Object.fromEntries(Object.entries(a.excluded).filter(([kind]) => kind in b.excluded))
  const onRequest = [...new Set([...(a.onRequest ?? []), ...(b.onRequest ?? [])])].filter((kind) => kind in excluded)
  return {
    struck: joinByKind(sum, a.struck, b.struck),
    excluded,
    onRequest,
    idle: joinByKind(sum, a.idle, b.idle),
    longestMs: joinByKind(Math.max, a.longestMs, b.longestMs),
    failovers: sum(a.failovers, b.failovers),
    turns: sum(a.turns, b.turns),
    ...((a.actions ?? b.actions) && { actions: joinActions(a.actions, b.actions) }),
  }
}

type ByKind = ChaosCoverage['struck']

export function joinByKind(join: (a: number, b: number) => number, a: ByKind = {}, b: ByKind = {}): ByKind {
  return Object.fromEntries(Object.keys({ ...a, ...b }).map((kind) => [kind, join(a[kind] ?? 0, b[kind] ?? 0)]))
}

function sum(a = 0, b = 0): number {
  return a + b
}

export interface ClusterExercise {
  /** What `chaos` tried, by kind of fault. */
  readonly chaos?: ChaosCoverage
  /** The faults that had an effect. */
  readonly faults: readonly StruckFault[]
  /** The operations that succeeded before their cluster's first fault, while one was in force, and later while none was. */
  readonly succeeded: { readonly before: number; readonly during: number; readonly after: number }
}

export interface Exercised extends ClusterExercise {
  /** After a `reset`, the other fields count all clusters, and this one only the last. */
  readonly lastCluster?: ClusterExercise
}
