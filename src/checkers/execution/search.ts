/**
 * Searches for an execution that explains one object's operations. This is Lowe's just-in-time linearization (2017): it goes through the
 * answers in order, and applies a step only when an answer forces it. A `MoveChooser` proposes the moves, and `replay.ts` verifies the
 * result. `linearizability/search.ts` is the faster form for registers alone.
 */
import { Heap } from '../../util/heap.ts'
import type { Spent } from './indeterminate.ts'
import type { Interval } from './replay.ts'

/** An operation that must take effect between two positions of the history. */
export type Step = Interval

/** The search's position, just before an answer. */
export interface Moment<S extends Step> {
  /** The steps that are invoked and not yet applied, by their ends. The first one is being answered. */
  readonly pending: readonly [S, ...S[]]
  /** The position of that answer. An operation of unknown outcome is available if it began before. */
  readonly now: number
  isApplied(step: S): boolean
}

/** A move applies a step, or else an operation of unknown outcome, of which the state keeps account. `assumed` describes the latter. */
export type Move<State, S, Assumed> =
  { readonly step: S; readonly state: State } | { readonly step: null; readonly assumed: Assumed; readonly state: State }

/**
 * A wrong move cannot cause a pass, since the replay rejects it. A move that is wrongly left out causes a false accusation, so each
 * shortcut says why it loses no execution.
 */
export interface MoveChooser<State extends { readonly spent: Spent }, S extends Step, Assumed> {
  readonly initial: State
  /** Tells apart the states that the same steps and the same `spent` can lead to. */
  keyOf(state: State): string
  /** Yields the possible moves, the likeliest first. It may leave out one that can as well be made later. */
  moves(state: State, moment: Moment<S>): Iterable<Move<State, S, Assumed>>
}

export interface Found<State, Entry> {
  readonly state: State
  /** Returns the steps, and what was assumed between them, in the order of their moves. */
  execution(): Entry[]
}

export type Outcome<State, S, Assumed> =
  { readonly found: true; readonly ends: readonly [Found<State, S | Assumed>, ...Found<State, S | Assumed>[]] } | Failure<State, S>

/** No execution gets past `stuck`, which met `state`. That is certain only if the search was exhaustive. */
interface Failure<State, S> {
  readonly found: false
  readonly stuck: S
  readonly state: State
  readonly isExhaustive: boolean
}

/** The moves that led to a configuration, the latest first. Configurations share their common past. */
type Trail<Entry> = { readonly entry: Entry; readonly earlier: Trail<Entry> } | null

interface Configuration<State, S, Assumed> {
  /** The steps that are applied and not yet answered. */
  readonly applied: readonly S[]
  readonly state: State
  readonly trail: Trail<S | Assumed>
}

/** The search after some number of answers. */
interface Checkpoint<State, S, Assumed> {
  readonly answers: number
  readonly frontier: readonly Configuration<State, S, Assumed>[]
  /** The steps that are invoked and not yet answered, by their ends. */
  readonly unanswered: readonly S[]
  readonly isExhaustive: boolean
}

/**
 * How many configurations the first attempt keeps at each answer. A correct history seldom needs more. Those that differ only in the
 * operations of unknown outcome that they have used never merge, so after a few timeouts the time is proportional to this width.
 */
const FIRST_WIDTH = 2
const ANSWERS_PER_CHECKPOINT = 128
/** Where that attempt gets stuck, it goes back so many checkpoints, and passes the place with a greater width. */
const RETRIES = [
  { checkpoints: 2, width: 8 },
  { checkpoints: 2, width: 64 },
  { checkpoints: 16, width: 64 },
  { checkpoints: 2, width: 512 },
]
/** The widths of the later attempts, which start from the beginning. */
const WIDTHS = [64, 512, 4_096, 32_768]
/** By default all attempts together may try this many moves, and more for each step. A count, unlike a time, gives the same verdict anywhere. */
const MAX_MOVES = 300_000
const MOVES_PER_STEP = 200
/** For each configuration that an attempt may keep, it may visit this many on the way to one answer. */
const VISITS_PER_WIDTH = 64

/**
 * Keeps those configurations that have used the fewest operations of unknown outcome, so time and memory are linear in the steps.
 * `isRefuted` saves the wide attempts, if the caller can prove by itself that no execution gets past a step.
 */
export function searchExecution<State extends { readonly spent: Spent }, S extends Step, Assumed>(
  steps: readonly S[],
  chooser: MoveChooser<State, S, Assumed>,
  maxMoves = MAX_MOVES + MOVES_PER_STEP * steps.length,
  isRefuted: (stuck: S) => boolean = () => false,
): Outcome<State, S, Assumed> {
  type Start = Checkpoint<State, S, Assumed>
  type Result = Start | Failure<State, S>
  const order = {
    byBegin: steps.toSorted((a, b) => a.begin - b.begin),
    byEnd: steps.toSorted((a, b) => a.end - b.end || a.begin - b.begin),
  }
  const budget = { moves: maxMoves }
  const run = (from: Start, width: number, until: number): Result => new Attempt(chooser, width, from, budget).run(order, until)
  const start: Start = { answers: 0, frontier: [{ applied: [], state: chooser.initial, trail: null }], unanswered: [], isExhaustive: true }
  const isOver = (result: Result): boolean => !('stuck' in result) || result.isExhaustive || budget.moves <= 0
  const checkpoints: Start[] = []
  let result: Result = start
  while (!('stuck' in result) && result.answers < steps.length) {
    const until: number = result.answers + ANSWERS_PER_CHECKPOINT
    checkpoints.push(result)
    result = run(result, FIRST_WIDTH, until)
    for (const retry of RETRIES) if (!isOver(result)) result = run(checkpoints.at(-retry.checkpoints) ?? start, retry.width, until)
  }
  if ('stuck' in result && !isOver(result) && isRefuted(result.stuck)) return result
  for (const width of WIDTHS) if (!isOver(result)) result = run(start, width, steps.length)
  if ('stuck' in result) return result
  const ends = result.frontier.map(({ state, trail }) => ({ state, execution: () => entriesOf(trail) }))
  return { found: true, ends: ends as [Found<State, S | Assumed>] }
}

function entriesOf<Entry>(trail: Trail<Entry>): Entry[] {
  const entries: Entry[] = []
  for (let link = trail; link !== null; link = link.earlier) entries.push(link.entry)
  return entries.reverse()
}

class Attempt<State extends { readonly spent: Spent }, S extends Step, Assumed> {
  readonly #chooser: MoveChooser<State, S, Assumed>
  readonly #width: number
  readonly #from: Checkpoint<State, S, Assumed>
  readonly #budget: { moves: number }
  #isExhaustive: boolean

  constructor(chooser: MoveChooser<State, S, Assumed>, width: number, from: Checkpoint<State, S, Assumed>, budget: { moves: number }) {
    this.#budget = budget
    this.#chooser = chooser
    this.#width = width
    this.#from = from
    this.#isExhaustive = from.isExhaustive
  }

  /** Goes on until the number of answers is `until`. */
  run({ byBegin, byEnd }: Record<'byBegin' | 'byEnd', readonly S[]>, until: number): Checkpoint<State, S, Assumed> | Failure<State, S> {
    let { frontier, answers } = this.#from
    const unanswered = [...this.#from.unanswered]
    let invoked = answers + unanswered.length
    for (const answered of byEnd.slice(answers, until)) {
      for (let next = byBegin[invoked]; next !== undefined && next.begin < answered.end; next = byBegin[++invoked])
        unanswered.splice(unanswered.findLastIndex(({ end }) => end <= next.end) + 1, 0, next)
      const { state } = frontier[0] as Configuration<State, S, Assumed>
      frontier = this.#passAnswer(frontier, unanswered)
      if (frontier.length === 0) return { found: false, stuck: answered, state, isExhaustive: this.#isExhaustive }
      unanswered.shift()
      answers++
    }
    return { answers, frontier, unanswered, isExhaustive: this.#isExhaustive }
  }

  /** Returns the configurations in which the first of `unanswered` is applied. */
  #passAnswer(frontier: readonly Configuration<State, S, Assumed>[], unanswered: readonly S[]): Configuration<State, S, Assumed>[] {
    const answered = unanswered[0] as S
    const passed: Configuration<State, S, Assumed>[] = []
    const maxVisits = this.#width * VISITS_PER_WIDTH
    const seen = new Set<string>()
    const open = new Heap<{ readonly configuration: Configuration<State, S, Assumed>; readonly depth: number }>()
    const add = (configuration: Configuration<State, S, Assumed>, depth: number): void => {
      const key = this.#keyOf(configuration, unanswered)
      if (seen.has(key)) return
      seen.add(key)
      const cost = configuration.state.spent.size
      // Among equally cheap configurations the deepest comes first, so that a long chain of moves ends before the visits do.
      const tieBreak = depth / (maxVisits + 1)
      open.push(cost - tieBreak, { configuration, depth })
    }
    for (const configuration of frontier) add(configuration, 0)
    for (let visits = 0; passed.length < this.#width && visits < maxVisits && this.#budget.moves > 0; visits++) {
      const visited = open.pop()?.item
      if (visited === undefined) break
      const { applied, state, trail } = visited.configuration
      if (applied.includes(answered)) {
        passed.push({ applied: applied.filter((step) => step !== answered), state, trail })
        continue
      }
      const pending = unanswered.filter((step) => !applied.includes(step)) as [S, ...S[]]
      const isApplied = (step: S): boolean => step.end < answered.end || applied.includes(step)
      let moves = 0
      for (const move of this.#chooser.moves(state, { pending, now: answered.end, isApplied })) {
        this.#budget.moves--
        if (++moves > this.#width) {
          this.#isExhaustive = false
          break
        }
        add(afterMove(visited.configuration, move), visited.depth + 1)
      }
    }
    if (open.size > 0) this.#isExhaustive = false
    return passed
  }

  #keyOf({ applied, state }: Configuration<State, S, Assumed>, unanswered: readonly S[]): string {
    const places = applied.map((step) => unanswered.indexOf(step)).sort((a, b) => a - b)
    return `${places.join()} ${state.spent.hash} ${this.#chooser.keyOf(state)}`
  }
}

function afterMove<State, S, Assumed>(
  { applied, trail }: Configuration<State, S, Assumed>,
  move: Move<State, S, Assumed>,
): Configuration<State, S, Assumed> {
  const { state } = move
  if ('assumed' in move) return { applied, state, trail: { entry: move.assumed, earlier: trail } }
  return { applied: [...applied, move.step], state, trail: { entry: move.step, earlier: trail } }
}
