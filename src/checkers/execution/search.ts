/**
 * Searches for an execution of a sequential model that explains one object's operations. This is Lowe's just-in-time linearization (2017):
 * it goes through the answers in order, and applies a step only when an answer forces it. `linearizability/search.ts` is the faster form
 * for registers alone.
 */
import { Heap } from '../../util/heap.ts'
import type { Spent } from './indeterminate.ts'

/** An operation that must take effect between two positions of the history. */
export interface Step {
  readonly begin: number
  readonly end: number
}

/** The search's position, just before an answer. */
export interface Moment<S extends Step> {
  /** The steps that are invoked and not yet applied, by their ends. The first one is being answered. */
  readonly pending: readonly [S, ...S[]]
  /** The position of that answer. An operation of unknown outcome is available if it began before. */
  readonly now: number
  isApplied(step: S): boolean
}

/** `step` is null if the move applies an operation of unknown outcome, of which the state keeps account. */
export interface Move<State, S> {
  readonly step: S | null
  readonly state: State
}

export interface Model<State extends { readonly spent: Spent }, S extends Step> {
  readonly initial: State
  /** Tells apart the states that the same steps and the same `spent` can lead to. */
  keyOf(state: State): string
  /** Yields the possible moves, the likeliest first. It may leave out one that can as well be made later. */
  moves(state: State, moment: Moment<S>): Iterable<Move<State, S>>
}

export type Outcome<State, S> =
  | { readonly found: true; readonly states: readonly State[] }
  /** No execution gets past `stuck`, which met `state`. That is certain only if the search was exhaustive. */
  | { readonly found: false; readonly stuck: S; readonly state: State; readonly isExhaustive: boolean }

interface Configuration<State, S> {
  /** The steps that are applied and not yet answered. */
  readonly applied: readonly S[]
  readonly state: State
}

/** The search after some number of answers. */
interface Checkpoint<State, S> {
  readonly answers: number
  readonly frontier: readonly Configuration<State, S>[]
  /** The steps that are invoked and not yet answered, by their ends. */
  readonly unanswered: readonly S[]
  readonly isExhaustive: boolean
}

type Failure<State, S> = Outcome<State, S> & { readonly found: false }

/** How many configurations the first attempt keeps at each answer. A correct history seldom needs more. */
const FIRST_WIDTH = 8
const ANSWERS_PER_CHECKPOINT = 128
/** Where that attempt gets stuck, it goes back so many checkpoints, and passes the place with a greater width. */
const RETRIES = [
  { checkpoints: 2, width: 64 },
  { checkpoints: 16, width: 64 },
  { checkpoints: 2, width: 512 },
]
/** The widths of the later attempts, which start from the beginning. */
const WIDTHS = [64, 512, 4_096, 32_768]
/** All attempts together may try this many moves, and this many more for each step. A count, unlike a time, gives the same verdict anywhere. */
const [MAX_MOVES, MOVES_PER_STEP] = [300_000, 200]
/** For each configuration that an attempt may keep, it may visit this many on the way to one answer. */
const VISITS_PER_WIDTH = 64

/** Keeps those configurations that have used the fewest operations of unknown outcome, so time and memory are linear in the steps. */
export function searchExecution<State extends { readonly spent: Spent }, S extends Step>(
  steps: readonly S[],
  model: Model<State, S>,
): Outcome<State, S> {
  const order = {
    byBegin: steps.toSorted((a, b) => a.begin - b.begin),
    byEnd: steps.toSorted((a, b) => a.end - b.end || a.begin - b.begin),
  }
  const budget = { moves: MAX_MOVES + MOVES_PER_STEP * steps.length }
  const run = (from: Checkpoint<State, S>, width: number, until: number) => new Attempt(model, width, from, budget).run(order, until)
  const start = { answers: 0, frontier: [{ applied: [], state: model.initial }], unanswered: [], isExhaustive: true }
  const isOver = (result: Checkpoint<State, S> | Failure<State, S>): boolean =>
    !('stuck' in result) || result.isExhaustive || budget.moves <= 0
  const checkpoints: Checkpoint<State, S>[] = []
  let result: Checkpoint<State, S> | Failure<State, S> = start
  while (!('stuck' in result) && result.answers < steps.length) {
    const until: number = result.answers + ANSWERS_PER_CHECKPOINT
    checkpoints.push(result)
    result = run(result, FIRST_WIDTH, until)
    for (const retry of RETRIES) if (!isOver(result)) result = run(checkpoints.at(-retry.checkpoints) ?? start, retry.width, until)
  }
  for (const width of WIDTHS) if (!isOver(result)) result = run(start, width, steps.length)
  return 'stuck' in result ? result : { found: true, states: result.frontier.map(({ state }) => state) }
}

class Attempt<State extends { readonly spent: Spent }, S extends Step> {
  readonly #model: Model<State, S>
  readonly #width: number
  readonly #from: Checkpoint<State, S>
  readonly #budget: { moves: number }
  #isExhaustive: boolean

  constructor(model: Model<State, S>, width: number, from: Checkpoint<State, S>, budget: { moves: number }) {
    this.#budget = budget
    this.#model = model
    this.#width = width
    this.#from = from
    this.#isExhaustive = from.isExhaustive
  }

  /** Goes on until the number of answers is `until`. */
  run({ byBegin, byEnd }: Record<'byBegin' | 'byEnd', readonly S[]>, until: number): Checkpoint<State, S> | Failure<State, S> {
    let { frontier, answers } = this.#from
    const unanswered = [...this.#from.unanswered]
    let invoked = answers + unanswered.length
    for (const answered of byEnd.slice(answers, until)) {
      for (let next = byBegin[invoked]; next !== undefined && next.begin < answered.end; next = byBegin[++invoked])
        unanswered.splice(unanswered.findLastIndex(({ end }) => end <= next.end) + 1, 0, next)
      const { state } = frontier[0] as Configuration<State, S>
      frontier = this.#passAnswer(frontier, unanswered)
      if (frontier.length === 0) return { found: false, stuck: answered, state, isExhaustive: this.#isExhaustive }
      unanswered.shift()
      answers++
    }
    return { answers, frontier, unanswered, isExhaustive: this.#isExhaustive }
  }

  /** Returns the configurations in which the first of `unanswered` is applied. */
  #passAnswer(frontier: readonly Configuration<State, S>[], unanswered: readonly S[]): Configuration<State, S>[] {
    const answered = unanswered[0] as S
    const passed: Configuration<State, S>[] = []
    const maxVisits = this.#width * VISITS_PER_WIDTH
    const seen = new Set<string>()
    const open = new Heap<{ readonly configuration: Configuration<State, S>; readonly depth: number }>()
    const add = (configuration: Configuration<State, S>, depth: number): void => {
      const key = this.#keyOf(configuration, unanswered)
      // Among equally cheap configurations the deepest comes first, so that a long chain of moves ends before the visits do.
      if (seen.size < seen.add(key).size) open.push(configuration.state.spent.size - depth / (maxVisits + 1), { configuration, depth })
    }
    for (const configuration of frontier) add(configuration, 0)
    for (let visits = 0; passed.length < this.#width && visits < maxVisits && this.#budget.moves > 0; visits++) {
      const visited = open.pop()?.item
      if (visited === undefined) break
      const { applied, state } = visited.configuration
      if (applied.includes(answered)) {
        passed.push({ applied: applied.filter((step) => step !== answered), state })
        continue
      }
      const pending = unanswered.filter((step) => !applied.includes(step)) as [S, ...S[]]
      const isApplied = (step: S): boolean => step.end < answered.end || applied.includes(step)
      let moves = 0
      for (const { step, state: next } of this.#model.moves(state, { pending, now: answered.end, isApplied })) {
        this.#budget.moves--
        if (++moves > this.#width) this.#isExhaustive = false
        if (moves > this.#width) break
        add({ applied: step === null ? applied : [...applied, step], state: next }, visited.depth + 1)
      }
    }
    if (open.size > 0) this.#isExhaustive = false
    return passed
  }

  #keyOf({ applied, state }: Configuration<State, S>, unanswered: readonly S[]): string {
    const places = applied.map((step) => unanswered.indexOf(step)).sort((a, b) => a - b)
    return `${places.join()} ${state.spent.hash} ${this.#model.keyOf(state)}`
  }
}
