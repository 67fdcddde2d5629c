/** The student's place in a lesson. Back and Next move between its cards, and take the picture to each card's moment. They run nothing. */

import { requestedView } from '../../course/lessons/player/requested-view.ts'
import type { PlayState } from '../../course/lessons/player/state.ts'
import type { Answer } from '../../language/answer-types.ts'
import { formatAnswerForScreen } from '../../language/answers/answer-format.ts'
import { commandNameOfLine } from '../../language/command-classification.ts'
import type { LabBlock } from '../../language/lab-file/lab-file-types.ts'
import { MODE_VIEW_KEY, viewKeyOf } from '../../language/lab-file/view-directive.ts'
import { messageOf } from '../../util/error-message.ts'
import { briefAnswerOf } from '../lesson/brief-steps.ts'
import { contentOf, headingOf } from '../lesson/card-content.ts'
import { inputTowards } from '../lesson/card-jump.ts'
import { type Card, cardsOf, frontierOf, latestActionOf } from '../lesson/cards.ts'
import { challengeButtons, showsEffect } from '../lesson/challenge-card.ts'
import { diagramStartOf, hiddenParts, namesData, namesIn, subjectOf, viewsOf } from '../lesson/direction.ts'
import { AFTER_STEP_MS } from '../lesson/lesson-clock.ts'
import type { LessonButton, LessonMotion, LessonView, LineId, OwnCommand, ReaderMove } from '../lesson/lesson-view.ts'
import { playerButtons } from '../lesson/player-buttons.ts'
import { namedLineOf, restingLineOf } from '../lesson/resting-line.ts'
import { type Input, TICK_MS } from '../run/recording.ts'
import { LineMoments } from './line-moments.ts'
import type { Playhead, Still } from './playhead.ts'
import type { Frame } from './timeline.ts'

const AGAIN_SPEED = 1 / 3
/** A lesson's clock stops within this time after a block. Only the student can have moved it further. */
const AT_REST_MS = AFTER_STEP_MS + 2 * TICK_MS

export class LessonReader {
  readonly #name: string
  readonly #playhead: Playhead
  readonly #cards: readonly Card[]
  /** For each card on which the student has acted, the moment just before that. The keys ascend. */
  readonly #startMs = new Map<number, number>()
  readonly #moments: LineMoments
  /** The line that the student has chosen, or null after a use of the slider. It holds until the playhead leaves `atMs`. */
  #chosen: { readonly line: LineId | null; readonly atMs: number } | null = null
  #index = 0
  /** The `latestActionOf` the shown moment. When time changes it, the card follows. */
  #followed = -1
  #own: (OwnCommand & { readonly answeredMs: number }) | null = null
  /** The state of a challenge when `#own` was given. */
  #gameBefore: PlayState['game']
  /** The playback speed to restore after `again`. */
  #speedBefore: number | null = null
  #sent: readonly unknown[] = []

  constructor(name: string, playhead: Playhead) {
    this.#name = name
    this.#playhead = playhead
    this.#cards = cardsOf(this.#state)
    this.#moments = new LineMoments(playhead)
  }

  get #state(): PlayState {
    return this.#playhead.lesson as PlayState
  }

  /** The moment that the card shows, which is the last before the student acted on a later one. */
  get #endMs(): number {
    const next = [...this.#startMs].find(([index]) => index > this.#index)
    // In a very long run, the timeline may have dropped that very moment.
    return (next && this.#playhead.timeline.at(next[1])?.atMs) ?? Number.POSITIVE_INFINITY
  }

  afterTick(before: Frame, after: Frame): void {
    this.#moments.afterTick(before, after)
    if (before.lesson === after.lesson) return
    const state = after.lesson as PlayState
    const acted = latestActionOf(this.#cards, state)
    // A rebuild abandons this card's first attempt, and all later ones.
    if (state.phase.kind === 'rebuilding') for (const index of this.#startMs.keys()) if (index >= acted) this.#startMs.delete(index)
    if (!this.#startMs.has(acted)) this.#startMs.set(acted, before.atMs)
  }

  /** Shows a command of the student, and its answer from the moment at which that came. */
  showCommand(line: string, coming: Promise<Answer>): void {
    const pending = { line, answer: null, answeredMs: 0 }
    const settle = (answer: OwnCommand['answer']): void => {
      if (this.#own === pending) this.#own = { line, answer, answeredMs: this.#playhead.present.atMs }
    }
    this.#own = pending
    this.#gameBefore = this.#state.game
    coming.then(
      (answer) => {
        const text = formatAnswerForScreen(answer, commandNameOfLine(line)).join('\n')
        // A verdict's witness is a table too.
        const mayWrap = (answer.reportTables ?? answer.table ?? answer.verdicts) === undefined
        settle({ text, briefText: briefAnswerOf(answer, text), isOk: answer.status === 'ok', mayWrap })
      },
      (error: unknown) => settle({ text: messageOf(error), briefText: messageOf(error), isOk: false, mayWrap: true }),
    )
  }

  /** Takes the picture to the moment of a line of the card, or with null to the playhead. The card and the run stay where they are. */
  showLine(line: LineId | null): void {
    this.#chosen = { line, atMs: this.#playhead.atMs }
  }

  /** Returns the moment that the picture shows in place of the playhead's. */
  still(motion: LessonMotion): Still | undefined {
    this.#followActions()
    const line = this.#shownLine(motion)
    return line === null ? undefined : this.#moments.stillOf(line)
  }

  /** Returns to the card that the student read before a reload, unless that lies in the past. */
  resumeAt(index: number): void {
    this.#followed = latestActionOf(this.#cards, this.#state)
    this.#index = Math.min(Math.max(0, this.#followed, index), frontierOf(this.#cards, this.#state))
  }

  /** Returns the input that takes the lesson nearer to a card, or null if there is none. */
  inputTowards(index: number): Input | null {
    return inputTowards(this.#cards, index, this.#playhead.present.lesson as PlayState)
  }

  /** Shows this card, or else the last one that the lesson has reached. */
  goTo(index: number): void {
    this.#chosen = null
    this.#turnTo(Math.max(0, Math.min(index, frontierOf(this.#cards, this.#playhead.present.lesson as PlayState))))
    this.#playhead.seek(this.#endMs)
    this.#followed = latestActionOf(this.#cards, this.#state)
  }

  move(move: Exclude<ReaderMove, 'flow'>): void {
    const playhead = this.#playhead
    this.goTo(this.#index + (move === 'next' ? 1 : move === 'back' ? -1 : 0))
    if (move !== 'again') return
    playhead.playAgain(this.#startMs.get(this.#index) ?? 0, this.#endMs)
    this.#speedBefore ??= playhead.speed
    playhead.speed = Math.min(playhead.speed, AGAIN_SPEED)
    this.#followed = latestActionOf(this.#cards, this.#state)
  }

  /** Returns the view, or null if it has not changed since the last call. */
  nextView(motion: LessonMotion): LessonView | null {
    const [playhead, state] = [this.#playhead, this.#state]
    this.#followActions()
    const { isInPast, atMs } = playhead
    const isPlaying = this.#isPlaying(motion)
    if (!isPlaying) {
      playhead.speed = this.#speedBefore ?? playhead.speed
      this.#speedBefore = null
    }
    if (this.#isOwnOutdated) this.#own = null
    const own = isInPast ? null : this.#own
    const answer = own !== null && (atMs > own.answeredMs || !playhead.isBehind) ? own.answer : null
    const shownLine = this.#shownLine(motion)
    const sources = [state, this.#index, isPlaying, isInPast, motion, own, answer, shownLine]
    if (sources.every((source, at) => source === this.#sent[at])) return null
    this.#sent = sources
    const view = requestedView(state)
    const card = this.#cards[this.#index] as Card
    const content = contentOf(card, state, this.#name, playhead.frame.session.mode)
    const wantsModeView = view !== null && viewKeyOf(view) === MODE_VIEW_KEY
    return {
      ...content,
      kind: card.kind,
      index: this.#index,
      count: this.#cards.length,
      headings: this.#cards.map(headingOf),
      mode: state.lesson.mode,
      otherModes: state.lesson.otherModes,
      period: { fromMs: this.#diagramStartMs, untilMs: this.#endMs },
      buttons: this.#buttons(isPlaying),
      ownCommand: own && { line: own.line, answer },
      shownLine,
      motion: isInPast && !isPlaying ? 'still' : motion,
      direction: {
        hidden: hiddenParts(this.#cards, this.#index),
        views: viewsOf(this.#cards, this.#index),
        ...subjectOf(this.#cards, this.#index, state.variables),
        named: state.game === undefined ? namesIn([...content.text, ...(content.question?.text ?? [])]) : [],
        namesData: namesData(card),
        wantsModeView,
        wantsData: wantsModeView && !isPlaying,
      },
    }
  }

  /** Before its block has run, the diagram shows what the student has done since the block before. */
  get #diagramStartMs(): number {
    const first = diagramStartOf(this.#cards, this.#index)
    const before = this.#cards.findLast(({ kind }, index) => index < first && kind === 'block')
    return this.#state.game === undefined ? (this.#startMs.get(first) ?? (before && this.#moments.endedMs(before.at)) ?? 0) : 0
  }

  #followActions(): void {
    const acted = latestActionOf(this.#cards, this.#state)
    if (acted !== this.#followed) this.#turnTo(Math.max(0, acted))
    this.#followed = acted
  }

  #isPlaying(motion: LessonMotion): boolean {
    const { isInPast, atMs, seenMs } = this.#playhead
    return isInPast ? this.#state.game === undefined && atMs < Math.min(this.#endMs, seenMs) : motion === 'playing'
  }

  #shownLine(motion: LessonMotion): LineId | null {
    if (this.#chosen?.atMs === this.#playhead.atMs) return this.#chosen.line
    this.#chosen = null
    return this.#isPlaying(motion) || motion === 'flowing' ? null : this.#restingLine
  }

  /** A block that has failed rests at its failure, and the student's own command shows its effect. */
  get #restingLine(): LineId | null {
    const { lesson, blocks, game } = this.#state
    const cards = this.#cards.slice(0, this.#index + 1)
    const latest = cards.findLast(({ kind, at }) => kind === 'block' && blocks.has(at))
    if (game !== undefined || latest === undefined || blocks.get(latest.at)?.status !== 'passed') return null
    const endedMs = this.#moments.endedMs(latest.at)
    if (endedMs === undefined || this.#playhead.atMs > endedMs + AT_REST_MS) return null
    // The answer to a question keeps the picture of the block that has shown it.
    const card = cards.findLast(({ kind }) => kind !== 'feedback') ?? latest
    return namedLineOf(card, lesson.parts) ?? (card === latest ? restingLineOf(lesson.parts[card.at] as LabBlock) : null)
  }

  #turnTo(index: number): void {
    if (index !== this.#index && this.#state.phase.kind !== 'doing') this.#own = null
    this.#index = index
  }

  get #isOwnOutdated(): boolean {
    const { game, phase } = this.#state
    return game === undefined ? phase.kind === 'running' && Boolean(this.#own?.answer) : showsEffect(this.#gameBefore ?? game, game)
  }

  #buttons(isPlaying: boolean): readonly LessonButton[] {
    const { game } = this.#state
    const ofGame = game === undefined ? [] : challengeButtons(this.#state, game)
    if (isPlaying) return [...ofGame, moveButton('skip', 'Skip')]
    if (game !== undefined) return this.#playhead.isInPast ? [...ofGame, moveButton('next', 'Back to now')] : ofGame
    if (!this.#playhead.isInPast && this.#index >= frontierOf(this.#cards, this.#state)) return playerButtons(this.#state)
    const hasStep = this.#cards[this.#index]?.kind === 'block' && this.#startMs.has(this.#index)
    return [...(hasStep ? [moveButton('again', 'Again, slowly')] : []), moveButton('next', 'Next')]
  }
}

function moveButton(move: ReaderMove, label: string): LessonButton {
  return { id: move, label, action: { move } }
}
