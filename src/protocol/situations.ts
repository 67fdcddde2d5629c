/**
 * Coverage probes, like FoundationDB's `CODE_PROBE`: protocol code names the rare situations that it handles, and the simulator counts
 * them (`sim --coverage`) and aims faults at them. A machine cannot observe the probes, so they do not affect its determinism.
 */

export interface Situation {
  /** The situation's name, as `component/situation` in kebab-case: `raft/snapshot-installed`. */
  readonly name: string
  /** One clause for the coverage table: `a follower installed a snapshot`. */
  readonly about: string
}

let observer: ((situation: Situation) => void) | null = null

/** Declares a component's rare situations. The key `snapshotInstalled` of `raft` gets the name `raft/snapshot-installed`. */
export function declareSituations<Key extends string>(
  component: string,
  descriptions: Readonly<Record<Key, string>>,
): Readonly<Record<Key, Situation>> {
  const kebab = (key: string): string => key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
  const entries = Object.entries<string>(descriptions).map(([key, about]) => [key, { name: `${component}/${kebab(key)}`, about }])
  return Object.fromEntries(entries)
}

/** Reports that the situation occurs now. Outside `observeSituations` this does nothing. */
export function reached(situation: Situation): void {
  observer?.(situation)
}

/** Calls `onReached` for each situation that occurs while the synchronous function `run` runs. */
export function observeSituations<T>(onReached: (situation: Situation) => void, run: () => T): T {
  const outer = observer
  observer = onReached
  try {
    return run()
  } finally {
    observer = outer
  }
}
