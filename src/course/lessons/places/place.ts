/** Reads from the inputs of a stored run how far the student has come, in the version of the lesson that they were given to. */
import { idOf, type Outline, type Stop } from './outline.ts'

/** A lesson's time stands still while it waits, so the next input follows within this time if an input has started nothing. */
const IDLE_MS = 40

/** An input as the page records it. */
export interface StoredInput {
  readonly type: string
  readonly atMs: number
  readonly line?: string
  readonly index?: number
}

export interface Place {
  readonly outline: Outline
  /** The index of the stop at which the lesson waits, or the outline's length. */
  readonly reached: number
  /** The first answer to each question, by the question's id. */
  readonly answers: ReadonlyMap<string, number>
  /** The latest answer in the final review. */
  readonly reviewAnswers: ReadonlyMap<string, number>
  /** `review` begins with "Finish", and lasts while wrong or missing answers are asked again. */
  readonly stage: 'stops' | 'review' | 'over'
}

/** Where the inputs allow several readings, the result is the earlier place, and has no answer that may belong to another question. */
export function placeOf(outline: Outline, inputs: readonly StoredInput[], untilMs: number): Place {
  const reader = new PlaceReader(outline)
  for (const [index, input] of inputs.entries()) {
    const next = inputs[index + 1]
    // A line that the lesson does not take goes on to the lab.
    if (input.type === 'try' && next?.type === 'do' && next.line === input.line) continue
    if (!reader.read(input, (next?.atMs ?? untilMs) - input.atMs <= IDLE_MS)) break
  }
  return reader.place
}

class PlaceReader {
  readonly #outline: Outline
  readonly #answers = new Map<string, number>()
  readonly #reviewAnswers = new Map<string, number>()
  #reached = 0
  /** The questions that the final review has yet to ask. Null before it. */
  #due: Stop[] | null = null
  /** Whether the student has acted on her own. A later step may then fail, and "Go on anyway" starts nothing. */
  #hasActed = false
  /** Whether she has done so since her last step. The lesson may then offer to undo her faults, instead of starting the next. */
  #hasJustActed = false
  /** Whether the next `advance` runs the awaited task. The first one only shows its command. */
  #isTaskShown = false
  /** Whether the latest stop was an unknown block, which may have had tasks. */
  #isInUnknownBlock = false

  constructor(outline: Outline) {
    this.#outline = outline
    this.#moveTo(0)
  }

  get place(): Place {
    const stage = this.#due === null ? 'stops' : this.#due.length > 0 ? 'review' : 'over'
    return { outline: this.#outline, reached: this.#reached, answers: this.#answers, reviewAnswers: this.#reviewAnswers, stage }
  }

  /** Returns false if the input does not fit the outline, so that no later one can be read. */
  read(input: StoredInput, isIdle: boolean): boolean {
    const { type } = input
    if (this.#due !== null) this.#review(this.#due, input)
    else if (type === 'choose' || type === 'pass') return this.#answer(input)
    else if (type === 'advance' || type === 'try' || type === 'as-it-is') return this.#goOn(input, isIdle)
    else if (type === 'retry') this.#retry()
    this.#hasJustActed ||= type === 'do' || type === 'stop'
    this.#hasActed ||= this.#hasJustActed
    return true
  }

  /** Only a question takes an answer, so the blocks before the next question have run. After the last one, the review has begun. */
  #answer(input: StoredInput): boolean {
    const at = this.#outline.findIndex(({ kind }, at) => at >= this.#reached && (kind === 'question' || kind === 'unknown'))
    const stop = this.#outline[at]
    if (stop?.kind === 'unknown' && at > this.#reached) return false
    if (stop?.kind === 'question' && input.index !== undefined) this.#answers.set(stop.id, input.index)
    if (stop === undefined) this.#review(this.#beginReview(), input)
    else this.#moveTo(at + 1)
    return true
  }

  /** A step of one command may end within a tick, so `isIdle` alone does not show that the input has started nothing. */
  #goOn({ type, line = '' }: StoredInput, isIdle: boolean): boolean {
    const stop = this.#outline[this.#reached]
    const mayStartNothing = this.#hasJustActed || (type === 'advance' && this.#hasActed) || stop?.kind === 'exercise'
    const startsNothing = isIdle && type !== 'as-it-is' && mayStartNothing
    this.#hasJustActed = false
    if (stop === undefined) {
      if (type === 'advance' && !startsNothing) this.#beginReview()
    } else if (stop.kind === 'task') {
      const isDone = type === 'try' ? idOf(line) === stop.id || !isIdle : this.#isTaskShown
      this.#isTaskShown ||= isDone || type !== 'try'
      if (isDone && !startsNothing) this.#moveTo(this.#reached + 1)
    } else if (stop.kind === 'unknown' && type === 'try' && this.#isInUnknownBlock) return false
    else if (stop.kind !== 'question' && (type !== 'try' || stop.kind === 'unknown') && !startsNothing) {
      this.#moveTo(this.#reached + 1)
      this.#isInUnknownBlock = stop.kind === 'unknown'
    }
    return true
  }

  #beginReview(): Stop[] {
    this.#moveTo(this.#outline.length)
    this.#due = this.#outline.filter(({ id, right }) => right.length > 0 && !right.includes(this.#answers.get(id) ?? -1))
    return this.#due
  }

  /** A retry starts the first block under the heading of the block that has failed. */
  #retry(): void {
    const isStep = ({ kind }: Stop): boolean => kind !== 'heading' && kind !== 'question'
    const failed = this.#outline.findLastIndex((stop, at) => at < this.#reached && isStep(stop))
    const heading = this.#outline.findLastIndex(({ kind }, at) => at < failed && kind === 'heading')
    const first = this.#outline.findIndex((stop, at) => at > heading && isStep(stop))
    if (failed >= 0) this.#moveTo(this.#outline[first]?.kind === 'block' ? first + 1 : first)
  }

  #review(due: Stop[], { type, index }: StoredInput): void {
    const question = due[0] ?? this.#openQuestion
    const isAnswer = type === 'choose' && index !== undefined
    if (question !== undefined && isAnswer) this.#reviewAnswers.set(question.id, index)
    if (type === 'advance' || (isAnswer && question?.right.includes(index))) due.shift()
  }

  /** The question that takes an answer after the lesson's end. */
  get #openQuestion(): Stop | undefined {
    return this.#outline.find(({ kind, id, right }) => {
      const answer = this.#reviewAnswers.get(id) ?? this.#answers.get(id)
      return kind === 'question' && (answer === undefined || (right.length > 0 && !right.includes(answer)))
    })
  }

  /** No question is asked twice, not even after a retry. */
  #moveTo(from: number): void {
    const waits = ({ kind, id }: Stop): boolean => kind !== 'heading' && !(kind === 'question' && this.#answers.has(id))
    const at = this.#outline.findIndex((stop, at) => at >= from && waits(stop))
    this.#reached = at < 0 ? this.#outline.length : at
    this.#isTaskShown = false
    this.#isInUnknownBlock = false
  }
}
