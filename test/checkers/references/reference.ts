/** What a checker is compared with: stores that produce histories, and a search for an execution that shares no rule with the checker. */
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import type { HistoryOperation } from '../../../src/history/operation-pairing.ts'
import type { Random } from '../../../src/protocol/random.ts'
import type { Store } from './generated-histories.ts'

export interface Reference {
  readonly name: string
  /** The consistency model that the checker is asked for, if it takes one. */
  readonly model?: string
  /** The names of the store's faulty forms. */
  readonly faults: readonly string[]
  /** Returns a new store. It is correct if `fault` is null. */
  store(random: Random, fault: string | null): Store
  /** Whether a sequential state machine, with the freedom that the manual grants, can give these results. */
  hasExecution(operations: readonly HistoryOperation[]): boolean
  /** Whether the manual forbids `valid` even if there is an execution, as for an acknowledged write that no read follows. */
  lacksEvidence(operations: readonly HistoryOperation[]): boolean
  /** Whether a rule that the manual adds to the guarantee forbids the history, so that it may be `invalid` in spite of an execution. */
  breaksStricterRule?(operations: readonly HistoryOperation[]): boolean
  /** Set if the manual lets the checker pass a history without an execution, provided that the verdict has `notRuledOut`. */
  readonly isInexact?: true
  /** Whether the manual allows `unknown` for the history, without demanding it. */
  mayBeUnknown?(operations: readonly HistoryOperation[]): boolean
  /** Returns the history as the checker gets it: in another notation, or enlarged in a way that keeps its verdict. */
  present?(history: readonly HistoryEvent[], random: Random): readonly HistoryEvent[]
}

/** Returns every state that the operation can lead to from `state`, or none if its result is impossible in that state. */
export type Effect<State> = (state: State, operation: HistoryOperation) => readonly State[]

/**
 * Whether some order of the operations that respects real time, each indeterminate one applied or not, explains all results and ends in a
 * state that `endsWell` accepts.
 */
export function possible<State>(
  operations: readonly HistoryOperation[],
  start: State,
  effect: Effect<State>,
  endsWell: (state: State) => boolean = () => true,
): boolean {
  const tried = new Set<string>()
  const go = (left: readonly HistoryOperation[], state: State): boolean => {
    const id = `${left.map(({ begin }) => begin).join()}|${JSON.stringify(state)}`
    if (tried.has(id)) return false
    tried.add(id)
    if (left.every(({ outcome }) => outcome === 'info') && endsWell(state)) return true
    const firstEnd = Math.min(...left.map(({ end }) => end))
    return left.some((operation) => {
      if (operation.begin > firstEnd) return false
      const rest = left.filter((other) => other !== operation)
      return effect(state, operation).some((next) => go(rest, next))
    })
  }
  return go(operations, start)
}

/** The operations of these kinds that succeeded. */
export function succeeded(operations: readonly HistoryOperation[], ...kinds: readonly string[]): HistoryOperation[] {
  return operations.filter(({ f, outcome }) => kinds.includes(f) && outcome === 'ok')
}

/** The operations of these kinds that succeeded or may have. */
export function attempted(operations: readonly HistoryOperation[], ...kinds: readonly string[]): HistoryOperation[] {
  return operations.filter(({ f, outcome }) => kinds.includes(f) && outcome !== 'fail')
}

export function somePair<T>(items: readonly T[], holds: (a: T, b: T) => boolean): boolean {
  return items.some((a, i) => items.some((b, j) => i !== j && holds(a, b)))
}

export const resultOf = <T>({ completion }: HistoryOperation): T => completion?.value as T
export const factOf = ({ completion }: HistoryOperation, name: string): number => Number(completion?.facts?.[name])

/** References by the name of their check: as a lab runs it, as `splitbrain check` does, and as a strict run of Maelstrom's workload does. */
export type Catalog = Partial<Record<'lab' | 'file' | 'maelstrom', Readonly<Record<string, readonly Reference[]>>>>
