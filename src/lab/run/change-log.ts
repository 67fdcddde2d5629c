/** Remembers what was last done to a cluster, and what is scheduled. A pass needs evidence from after these changes. */
import type { HealthState, NodeView } from '../../protocol/mode.ts'

/** The effects of commands (`CommandEffect`) that count as a change. */
export const CHANGE_KINDS = ['fault', 'repair', 'setting', 'load', 'membership'] as const
export type ChangeKind = (typeof CHANGE_KINDS)[number]

/** The cluster just before a change. The views hold cached statuses, since a query would delay the change. */
export interface EarlierState {
  readonly atNs: number
  readonly nodes: readonly NodeView[]
  readonly helpers: readonly NodeView[]
  /** For changes that follow each other at once, the health before each of them. The lab knows of a failure at once. */
  readonly health: readonly HealthState[]
  /** The session's count of elections. */
  readonly elections: number
}

export interface Change {
  readonly kind: ChangeKind
  /** The command, such as `kill leader`. */
  readonly text: string
  /** When the command ended, or when it was scheduled. */
  readonly atNs: number
  /** For changes that follow each other at once, the state before the first of them. */
  readonly before: EarlierState
}

export type BegunChange = Omit<Change, 'atNs'>

export class ChangeLog {
  /** The latest change of each kind, oldest first. */
  readonly #latest = new Map<ChangeKind, Change>()
  readonly #underWay = new Set<BegunChange>()
  readonly #scheduled = new Set<Change>()
  readonly #firstBySource = new WeakMap<object, Change>()
  #lastDisturbance: Change | null = null

  get last(): Change | null {
    return [...this.#latest.values()].at(-1) ?? null
  }

  /** The latest change that is not one of a load. */
  get lastOfCluster(): Change | null {
    return [...this.#latest.values()].findLast(({ kind }) => kind !== 'load') ?? null
  }

  /**
   * The latest fault or setting, on which earlier operations are no evidence. Of the changes that `every` or `chaos` repeats, only the first
   * counts, since it is chance whether an operation follows the last.
   */
  get lastDisturbance(): Change | null {
    return this.#lastDisturbance
  }

  /** Returns the first fault or setting of a source that was given to `begin`. */
  firstDisturbanceOf(source: object): Change | undefined {
    return this.#firstBySource.get(source)
  }

  /** The changes that have not happened yet, in the order of their commands. */
  get scheduled(): readonly Change[] {
    return [...this.#scheduled]
  }

  get underWay(): readonly BegunChange[] {
    return [...this.#underWay]
  }

  /** Returns the changes that are under way, and the latest one of each kind if it came after `change`. */
  after(change: Change): readonly BegunChange[] {
    return [...[...this.#latest.values()].filter((each) => each !== change && each.atNs >= change.atNs), ...this.#underWay]
  }

  /**
   * Call before a change is made. Call the returned function when it is complete, with null if nothing changed.
   * `source` is the same object for all the changes that one command repeats.
   */
  begin(begun: BegunChange, source: object): (made: Pick<Change, 'kind' | 'atNs'> | null) => void {
    this.#underWay.add(begun)
    return (made) => {
      this.#underWay.delete(begun)
      if (made === null) return
      const change = { ...begun, ...made }
      this.#latest.delete(change.kind)
      this.#latest.set(change.kind, change)
      if (!isDisturbance(change.kind) || this.#firstBySource.has(source)) return
      this.#firstBySource.set(source, change)
      this.#lastDisturbance = change
    }
  }

  /** Call the returned function once the change has happened for the first time, or has been cancelled. */
  schedule(change: Change): () => void {
    this.#scheduled.add(change)
    return () => void this.#scheduled.delete(change)
  }
}

export function isDisturbance(kind: ChangeKind): boolean {
  return kind === 'fault' || kind === 'setting'
}
