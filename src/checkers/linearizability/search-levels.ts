import { ConfigurationCache, type SearchLevel } from './search-cache.ts'
import { SearchAction, type SearchProblem } from './search-problem.ts'

/** Creates a problem's levels one after another, so that only those which the search may still visit take memory. */
export class SearchLevels {
  readonly #problem: SearchProblem
  readonly #freeSlots: number[]
  #newest: SearchLevel | null = null
  /** The index in `rows` of the first operation that is not yet invoked. */
  #invoked = 0

  constructor(problem: SearchProblem) {
    this.#problem = problem
    this.#freeSlots = Array.from({ length: problem.slots }, (_, slot) => slot)
  }

  /** Returns null if every operation has returned. */
  create(): SearchLevel | null {
    const { table, rows } = this.#problem
    const previous = this.#newest
    const pending: SearchAction[] = []
    let returning: SearchAction | undefined
    for (const action of previous?.pending ?? []) {
      if (action === previous?.returning) this.#freeSlots.push(action.slot)
      else {
        pending.push(action)
        if (returning === undefined || action.end < returning.end) returning = action
      }
    }
    for (; this.#invoked < rows.length; this.#invoked++) {
      const row = rows[this.#invoked] as number
      if (table.isOpen(row)) continue
      if (returning !== undefined && table.begin(row) > returning.end) break
      const action = new SearchAction(this.#problem, row, this.#freeSlots.pop() as number)
      pending.push(action)
      if (returning === undefined || action.end < returning.end) returning = action
    }
    if (returning === undefined) return null
    this.#newest = { at: (previous?.at ?? -1) + 1, returning, pending, visited: new ConfigurationCache(), next: null }
    return this.#newest
  }
}
