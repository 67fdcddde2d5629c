import { NONE } from '../int-column.ts'
import { IMPOSSIBLE } from './computed-values.ts'
import { excerptsEndingAt } from './history-excerpt.ts'
import type { SearchBudget } from './search-budget.ts'
import { hasBit, type SearchConfiguration, type SearchLevel, sameWords, setBit, WORD_BITS, withBit, withoutBit } from './search-cache.ts'
import { SearchLevels } from './search-levels.ts'
import { type IndeterminateClass, type SearchAction, SearchProblem } from './search-problem.ts'
import { lastNeedOf } from './single-use-values.ts'
import { NEVER, type Rows, type StepTable, selectRows } from './step-table.ts'
import { dropUnobservedWrites } from './unobserved-writes.ts'

export type SearchResult =
  | { readonly verdict: 'valid' }
  /** `stuck` is the furthest row that the search could not linearize. `writers` wrote values that the key could have held at that point. */
  | { readonly verdict: 'invalid'; readonly stuck: number; readonly writers: readonly number[] }
  | { readonly verdict: 'unknown'; readonly why: string; readonly reached: number; readonly returns: number }

const BUDGET_CHECK_INTERVAL = 256
const MAX_REPORTED_VALUES = 5
/** Above this many operations, the search first tries to do with a window of BACKTRACKING_WINDOW returns. */
const LONG_HISTORY = 10_000
const BACKTRACKING_WINDOW = 256
/** After this many steps without progress, a search with a window looks for a violation in an excerpt of the history. */
const STALLED_STEPS = 50_000
const MAX_EXCERPT_CONFIGURATIONS = 50_000
/** With more operations than this open at once, the search looks ahead. It then may stop before the operation that shows a violation. */
const CROWD = 32

/**
 * Searches for a linearization of one key's operations: the algorithm of Wing and Gong (1993) with the memoization of Lowe (2017).
 *
 * The search is depth-first and linearizes an operation only when a return forces it, so a configuration needs one bit per pending
 * operation. Reads are linearized as soon as they match. A write is linearized only at its own return or when a pending operation needs its
 * value; otherwise another write may overwrite it unobserved (`hidden`). Tests compare these reductions with an exhaustive search.
 *
 * The untried alternatives of a long history would fill the memory, so the search first forgets those more than `window` returns back. It
 * then reports a violation only if an excerpt of the history proves it, and otherwise starts again without a window.
 */
export function searchLinearization(
  table: StepTable,
  rows: Rows,
  budget: SearchBudget,
  window = rows.length > LONG_HISTORY ? BACKTRACKING_WINDOW : NEVER,
  crowd = CROWD,
): SearchResult {
  const problem = new SearchProblem(
    table,
    selectRows(rows, (row) => table.kind(row) !== 'none'),
  )
  const lastNeed = problem.slots > crowd ? lastNeedOf(table, problem.rows) : null
  // Iterative deepening on how many updates with unknown outcome may be applied in a row with no read between. Long chains are numerous and
  // rarely needed, so try short ones first.
  for (const maxUnobservedUpdates of [1, 3, NEVER]) {
    for (const size of [window, NEVER]) {
      const attempt = new LinearizationSearch(problem, budget, maxUnobservedUpdates, size, lastNeed)
      const result = attempt.run()
      if (result !== null) return result
      if (!attempt.hasForgotten) break
    }
  }
  throw new RangeError('a search without limits ended without a result')
}

class LinearizationSearch {
  readonly #problem: SearchProblem
  readonly #budget: SearchBudget
  readonly #maxUnobservedUpdates: number
  readonly #window: number
  readonly #lastNeed: ReturnType<typeof lastNeedOf> | null
  readonly #levels: SearchLevels
  readonly #stack: SearchConfiguration[] = []
  /** The levels from `#oldest` to `#furthest` are in memory, and hold `#visited` configurations in all. */
  #oldest!: SearchLevel
  #furthest!: SearchLevel
  #visited = 0
  /** Some configurations at `#furthest`, each with another value. */
  #possible: SearchConfiguration[] = []
  #stalledSteps = 0
  /** Whether `maxUnobservedUpdates` pruned a branch. */
  #wasPruned = false
  #hasForgotten = false

  /** `maxUnobservedUpdates` limits how many updates with unknown outcome the search may apply in a row before a read sees the result. */
  constructor(
    problem: SearchProblem,
    budget: SearchBudget,
    maxUnobservedUpdates: number,
    window: number,
    lastNeed: ReturnType<typeof lastNeedOf> | null,
  ) {
    this.#lastNeed = lastNeed
    this.#problem = problem
    this.#budget = budget
    this.#maxUnobservedUpdates = maxUnobservedUpdates
    this.#window = window
    this.#levels = new SearchLevels(problem)
  }

  /** Whether alternatives were dropped because they were outside the window. */
  get hasForgotten(): boolean {
    return this.#hasForgotten
  }

  /** Returns null if the search found no linearization, but skipped alternatives that may hold one. */
  run(): SearchResult | null {
    const { slots, indeterminate, table, returns } = this.#problem
    const first = this.#levels.create()
    if (first === null) return { verdict: 'valid' }
    this.#oldest = first
    this.#furthest = first
    const bits: number[] = new Array(Math.ceil(slots / WORD_BITS)).fill(0)
    this.#push(first, table.initial, bits, bits, new Array(indeterminate.length).fill(0), 0, NONE)
    for (let steps = 1; ; steps++) {
      const next = this.#stack.pop()
      if (next === undefined) return (!this.#wasPruned && !this.#hasForgotten) || this.#isRefuted() ? this.#failure() : null
      if (++this.#stalledSteps === STALLED_STEPS && this.#isRefuted()) return this.#failure()
      if (steps % BUDGET_CHECK_INTERVAL === 0) {
        const why = this.#budget.exceeded(this.#visited + this.#stack.length)
        if (why !== null) return { verdict: 'unknown', why, reached: this.#furthest.at, returns }
      }
      this.#forgetOldLevels(next.level.at)
      if (this.#expand(next) === 'finished') return { verdict: 'valid' }
    }
  }

  /** Frees the levels that the search will not visit again, and those outside the window. The stack is in the order of its levels. */
  #forgetOldLevels(current: number): void {
    const stack = this.#stack
    // Waiting for twice the window makes the splice rare.
    if (stack.length > 0 && current - (stack[0] as SearchConfiguration).level.at > 2 * this.#window) {
      stack.splice(0, stack.findLastIndex(({ level }) => current - level.at > this.#window) + 1)
      this.#hasForgotten = true
    }
    const needed = stack[0]?.level.at ?? current
    while (this.#oldest.at < needed) {
      const level = this.#oldest
      this.#visited -= level.visited.size
      this.#oldest = level.next as SearchLevel
      // A dead level in V8's old generation would otherwise keep all later ones alive until the next full collection.
      level.next = null
    }
  }

  /** Whether an excerpt of the history proves that no linearization gets past the furthest level. Only a search with a window tries. */
  #isRefuted(): boolean {
    if (this.#window === NEVER) return false
    const { table, rows } = this.#problem
    for (const excerpt of excerptsEndingAt(table, rows, this.#furthest.returning.row)) {
      const budget = this.#budget.limitedTo(MAX_EXCERPT_CONFIGURATIONS)
      const { verdict } = searchLinearization(table, dropUnobservedWrites(table, excerpt), budget, NEVER)
      if (verdict !== 'valid') return verdict === 'invalid'
    }
    return false
  }

  #failure(): SearchResult {
    const writers = this.#possible.map(({ writer }) => writer).filter((writer) => writer !== NONE)
    return { verdict: 'invalid', stuck: this.#furthest.returning.row, writers }
  }

  /** Adds a configuration, after it has linearized every pending read that matches its value. Deferring such a read can never help. */
  #push(
    level: SearchLevel,
    state: number,
    done: readonly number[],
    hidden: readonly number[],
    used: readonly number[],
    promise: number,
    writer: number,
  ): void {
    let withReads: number[] | null = null
    for (const action of level.pending) {
      if (action.kind !== 'observe' || hasBit(done, action.slot) || action.apply(state) === IMPOSSIBLE) continue
      withReads ??= done.slice()
      setBit(withReads, action.slot)
    }
    const settled: SearchConfiguration = {
      level,
      state,
      done: withReads ?? done,
      hidden,
      used,
      promise: withReads === null ? promise : 0,
      writer,
      older: undefined,
    }
    if (!level.visited.add(settled)) return
    this.#visited += 1
    this.#recordProgress(settled)
    this.#stack.push(settled)
  }

  #expand(configuration: SearchConfiguration): 'finished' | undefined {
    const { level, state, done, hidden, promise } = configuration
    const { returning } = level
    if (hasBit(done, returning.slot)) return this.#advance(configuration)
    const isHidden = hasBit(hidden, returning.slot)
    // No remaining operation can observe this write, so treat it as overwritten.
    if (isHidden && this.#problem.observableUntil(returning.apply(state)) < returning.end) return this.#advance(configuration)
    const free = promise === 0
    this.#expandIndeterminate(configuration)
    this.#expandPending(configuration)
    if (free || returning.kind !== 'overwrite') this.#apply(configuration, returning)
    // Also try treating the returning write as already overwritten. This branch is pushed last, so the search tries it first.
    return free && isHidden && (this.#lastNeed?.(returning.apply(state)) ?? NONE) === NONE ? this.#advance(configuration) : undefined
  }

  #advance({ level, state, done, hidden, used, promise, writer }: SearchConfiguration): 'finished' | undefined {
    const { slot } = level.returning
    level.next ??= this.#levels.create()
    if (level.next === null) return 'finished'
    this.#push(level.next, state, withoutBit(done, slot), withoutBit(hidden, slot), used, promise, writer)
    return undefined
  }

  #expandIndeterminate(configuration: SearchConfiguration): void {
    const { level, state, done, used, hidden, promise } = configuration
    const { indeterminate } = this.#problem
    for (let index = 0; index < indeterminate.length; index++) {
      const action = this.#availableAction(configuration, index)
      if (action === null) continue
      const nextState = action.apply(state)
      if (nextState === IMPOSSIBLE || this.#isStillNeeded(configuration, action)) continue
      if (action.kind === 'overwrite' && (promise > 0 || !this.#isAwaited(nextState, configuration))) continue
      // A write that leaves the value unchanged is worth trying only if it lets another pending write count as overwritten.
      const hides = action.kind === 'overwrite' ? this.#hideWrites(configuration, NONE) : hidden
      if (nextState === state && sameWords(hides, hidden)) continue
      const promised = Math.max(promise, 1) + (action.kind === 'update' ? 1 : 0)
      if (promised - 1 > this.#maxUnobservedUpdates) {
        this.#wasPruned = true
        continue
      }
      this.#push(level, nextState, done, hides, used.with(index, (used[index] ?? 0) + 1), promised, action.row)
    }
  }

  /** Returns the action of a group of operations with unknown outcome, or null unless one of them is invoked and still unused. */
  #availableAction({ level, used }: SearchConfiguration, index: number): SearchAction | null {
    const { action, begins } = this.#problem.indeterminate[index] as IndeterminateClass
    const count = used[index] as number
    return count < begins.length && (begins[count] as number) < level.returning.end ? action : null
  }

  #expandPending(configuration: SearchConfiguration): void {
    const { level, state, done, promise } = configuration
    for (const action of level.pending) {
      if (action === level.returning || action.kind === 'observe' || hasBit(done, action.slot)) continue
      if (action.kind === 'overwrite' && (promise > 0 || !this.#isAwaited(action.apply(state), configuration))) continue
      this.#apply(configuration, action)
    }
  }

  #apply(configuration: SearchConfiguration, action: SearchAction): void {
    const { level, state, done, used } = configuration
    const nextState = action.apply(state)
    if (nextState === IMPOSSIBLE || this.#isStillNeeded(configuration, action)) return
    const hidden = action.kind === 'overwrite' ? this.#hideWrites(configuration, action.slot) : configuration.hidden
    const promise = action.kind === 'overwrite' && action !== level.returning ? 1 : 0
    this.#push(level, nextState, withBit(done, action.slot), withoutBit(hidden, action.slot), used, promise, action.row)
  }

  /** Whether the action would replace a value that cannot return, although another operation has yet to find it. */
  #isStillNeeded({ level, state, done }: SearchConfiguration, action: SearchAction): boolean {
    const lastNeed = this.#lastNeed?.(state) ?? NONE
    if (lastNeed === NONE) return false
    return (
      lastNeed > level.returning.end ||
      level.pending.some((other) => other !== action && other.required === state && !hasBit(done, other.slot))
    )
  }

  #isAwaited(value: number, configuration: SearchConfiguration): boolean {
    const { level, done } = configuration
    for (const action of level.pending) {
      if (action.kind !== 'overwrite' && !hasBit(done, action.slot) && action.apply(value) !== IMPOSSIBLE) return true
    }
    for (let index = 0; index < this.#problem.indeterminate.length; index++) {
      const action = this.#availableAction(configuration, index)
      if (action?.kind === 'update' && action.apply(value) !== IMPOSSIBLE) return true
    }
    return false
  }

  /** Marks all other pending writes as possibly overwritten unread (`hidden`): each could have been linearized just before this write. */
  #hideWrites({ level, done, hidden }: SearchConfiguration, except: number): readonly number[] {
    let bits = hidden
    for (const { kind, slot } of level.pending) {
      if (kind === 'overwrite' && slot !== except && !hasBit(done, slot) && !hasBit(bits, slot)) bits = withBit(bits, slot)
    }
    return bits
  }

  #recordProgress(configuration: SearchConfiguration): void {
    const { level, state } = configuration
    if (level.at < this.#furthest.at) return
    if (level !== this.#furthest) {
      this.#furthest = level
      this.#possible = [configuration]
      this.#stalledSteps = 0
    } else if (this.#possible.length < MAX_REPORTED_VALUES && !this.#possible.some((other) => other.state === state))
      this.#possible.push(configuration)
  }
}
