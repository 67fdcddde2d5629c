/** The lesson pane. It scrolls along as the lesson progresses, and handles the lesson's keys while the prompt is empty. */

import { roundOf } from '../../course/challenges/game-state.ts'
import { playLine } from '../../course/lessons/catalogue.ts'
import { progressCounts, resumeCommand } from '../../course/lessons/lesson-builder.ts'
import type { LessonPlayer } from '../../course/lessons/player/player.ts'
import { currentPartIndex } from '../../course/lessons/player/position.ts'
import { choiceOrder } from '../../course/lessons/player/questions.ts'
import { requestedView } from '../../course/lessons/player/requested-view.ts'
import type { PlayPhase, PlayState } from '../../course/lessons/player/state.ts'
import { viewKeyOf } from '../../language/lab-file/view-directive.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import type { Area, Guide } from '../screen/types.ts'
import { glyphFor } from '../style/glyphs.ts'
import { fitRow, type Style, type StyledRow, span } from '../style/styled-text.ts'
import type { Key } from '../terminal/key-parser.ts'
import { type ChallengeRows, challengeKeys, challengeRows, challengeSummary, goalRows } from './challenge-rows.ts'
import { type LessonRows, lessonRows } from './lesson-rows.ts'
import { breakPage } from './page-break.ts'
import { beginsWithTask, formatChoiceKeys, lessonPanelRows, lessonSummaryLines } from './status-panel.ts'

/** The part of `LessonPlayer` that the lesson pane uses. Tests supply a fake. */
export type PlayerPort = Pick<LessonPlayer, 'state' | 'subscribe' | 'advance' | 'handleInput' | 'interceptLine'>

/** Fraction of the viewport that keeps showing the result of the previous block when the next part appears. */
const PREVIOUS_BLOCK_FRACTION = 1 / 3
/** Rows shown above the running command if its block is taller than the viewport. */
const CONTEXT_ROWS = 3
/** Decorative rows are shown only if the viewport is at least this tall. */
const ROOMY_ROWS = 16

interface RenderedLesson {
  readonly state: PlayState
  readonly columns: number
  readonly roomy: boolean
  readonly style: Style
  readonly open: boolean
  readonly lesson: LessonRows | ChallengeRows
  readonly rows: readonly StyledRow[]
}

export class LessonGuide implements Guide {
  readonly #player: PlayerPort
  readonly #flags: string
  #rendered: RenderedLesson | null = null
  #checksExpanded = false
  #lastViewport: { readonly area: Area; readonly style: Style } | null = null
  #top = 0
  #height = 1
  /** How many rows of the lesson are shown whole. The next page begins after them. */
  #wholeRows = 1
  #rowCount = 0
  #columns = 0
  /** A summary of the lesson state at the last automatic scroll, used to detect that the lesson has moved on. */
  #scrollKey = ''
  readonly #listeners = new Set<() => void>()

  /** `flags` are command-line options added to every suggested command, so that its run is stored in the same folder as this one. */
  constructor(player: PlayerPort, flags = '') {
    this.#player = player
    this.#flags = flags
  }

  listen(changed: () => void): () => void {
    this.#listeners.add(changed)
    const unlisten = this.#player.subscribe(changed)
    return () => {
      this.#listeners.delete(changed)
      unlisten()
    }
  }

  get challenge(): Guide['challenge'] {
    const { game } = this.#player.state
    return game && { isWon: game.goal.status === 'met' && game.repair === null }
  }

  rows(area: Area, style: Style): readonly StyledRow[] {
    const { state } = this.#player
    const pinned = state.game === undefined ? [] : goalRows(state, state.game, area.columns, style)
    if (pinned.length > 0 && pinned.length >= area.rows) return pinned.slice(0, area.rows)
    return [...pinned, ...this.#scrolledRows({ ...area, rows: area.rows - pinned.length }, style)]
  }

  #scrolledRows(area: Area, style: Style): readonly StyledRow[] {
    this.#lastViewport = { area, style }
    const { rows, lesson } = this.#render(area, style)
    this.#resize(area, rows.length)
    if ('news' in lesson) this.#scrollToNews(lesson)
    else this.#autoScroll(rows.length, lesson)
    this.#rowCount = rows.length
    const shown = rows.slice(this.#top, this.#top + this.#height)
    this.#wholeRows = shown.length
    if (this.#atEnd || shown.length < 2) return shown
    const page = breakPage(shown.slice(0, -1), area.columns)
    this.#wholeRows = page.rows.length - (page.isCut ? 1 : 0)
    const below = rows.length - this.#top - page.rows.length
    // Offer Enter as the scroll key only when no step is running. During a step, the pane follows the running command by itself.
    const keyHint = this.#player.state.phase.kind === 'running' ? '' : ': Enter'
    const more = fitRow([span(`${glyphFor('more', style)} ${below} more rows${keyHint}`, 'accent')], area.columns)
    return [...page.rows, more]
  }

  /** The command to suggest at the prompt: a task's revealed solution, or the command to play the next lesson. Null if none. */
  get ghost(): string | null {
    const { phase, blocks, game, next } = this.#player.state
    if (game !== undefined) return next && roundOf(game) === 'done' ? playLine(next, 'prompt') : null
    if (phase.kind === 'turn' && phase.shown) return blocks.get(phase.at)?.steps.find(({ line }) => line === phase.line)?.command ?? null
    return phase.kind === 'done' && phase.outcome.next !== null ? playLine(phase.outcome.next, 'prompt') : null
  }

  get view(): string | null {
    const name = requestedView(this.#player.state)
    return name === null ? null : viewKeyOf(name)
  }

  get isRebuilding(): boolean {
    const { phase, game } = this.#player.state
    return phase.kind === 'rebuilding' || game?.activity === 'replaying'
  }

  get takesDigits(): boolean {
    return this.#player.state.phase.kind === 'asking'
  }

  get keys(): string {
    this.#renderIfStale()
    const { phase, notice, game } = this.#player.state
    const back = this.#top > 0 ? ' · ctrl-b back' : ''
    if (game !== undefined) return game.activity === 'waiting' ? `${challengeKeys(game)}${back}` : 'the lab is working'
    if (!this.#atEnd && phase.kind !== 'running') return `Enter shows more${back}`
    switch (phase.kind) {
      case 'asking':
        if (phase.again !== undefined) return `${formatChoiceKeys(this.#player.state, phase.at)}: your answer · Enter skips it${back}`
        return `${formatChoiceKeys(this.#player.state, phase.at)}: ${notice === null ? 'your guess' : 'a guess is enough'}${back}`
      case 'ready':
        if (beginsWithTask(this.#player.state, phase.at)) return `type the command · Enter shows it${back}`
        return `Enter ${phase.at < this.#player.state.lesson.parts.length ? 'runs the step' : 'checks the run'}${back}`
      case 'running':
        return 'ctrl-c stops the step'
      case 'turn':
        return phase.shown ? 'type it, or press Enter' : `type the command · Enter shows it${back}`
      case 'changed':
        return 'Enter undoes your changes · g Enter keeps them'
      case 'doing':
        return phase.warned ? 'nothing typed yet: press Enter to check anyway' : `Enter when you are done${back}`
      case 'failed':
        return `Enter continues · r Enter tries again · e Enter ${phase.explained ? 'hides' : 'explains'}`
      case 'done':
        return 'lesson finished: type any command you like'
      default:
        return ''
    }
  }

  key(key: Key): boolean {
    this.#renderIfStale()
    if (key.type === 'key') return this.#handleNamedKey(key.fromWheel === true ? `wheel-${key.name}` : key.name)
    const { phase } = this.#player.state
    return key.type === 'text' && phase.kind === 'asking' && this.#choose(key.text, phase.at)
  }

  line(text: string): boolean {
    const { phase } = this.#player.state
    if (phase.kind === 'turn' || phase.kind === 'ready') return this.#player.interceptLine(text)
    if (phase.kind === 'changed' && text === 'g') this.#player.handleInput({ type: 'as-it-is' })
    else if (phase.kind === 'failed' && text === 'r') this.#player.handleInput({ type: 'retry' })
    else if (phase.kind === 'failed' && text === 'e') this.#player.handleInput({ type: 'explain' })
    else return false
    return true
  }

  interrupt(): boolean {
    const { kind } = this.#player.state.phase
    if (kind !== 'running' && kind !== 'turn') return false
    this.#player.handleInput({ type: 'stop' })
    return true
  }

  summary(): readonly string[] {
    const { state } = this.#player
    if (state.game !== undefined) return challengeSummary(state, state.game, this.#flags)
    if (state.phase.kind === 'done') return lessonSummaryLines(state, state.phase.outcome.next, 'shell', this.#flags)
    const { lesson, blocks, phase } = state
    const { steps, of } = progressCounts(state)
    // The part of the lesson to resume from: the current one or, if the lab failed, the last command block that started.
    const place = phase.kind === 'broken' ? ([...blocks.keys()].at(-1) ?? 0) : currentPartIndex(state)
    const on = steps === 0 ? null : resumeCommand(lesson, place)
    return [
      `${steps} of ${of} steps of "${lesson.title}"; ${on === null ? 'to start again' : 'to continue'}:`,
      `${commandHint(on ?? lesson.command)}${this.#flags}`,
    ]
  }

  #handleNamedKey(name: string): boolean {
    switch (name) {
      case 'enter':
        if (this.#atEnd && this.challenge === undefined) this.#player.advance()
        else this.#scrollBy(Math.max(1, this.#wholeRows))
        return true
      case 'ctrl-o':
        this.#checksExpanded = !this.#checksExpanded
        for (const listener of this.#listeners) listener()
        return true
      case 'wheel-down':
      case 'wheel-up':
        this.#scrollBy(name === 'wheel-up' ? -1 : 1)
        return true
      case 'alt-down':
      case 'ctrl-down':
        this.#scrollBy(Math.ceil(this.#height / 2))
        return true
      // On macOS, Option is not Alt by default, and the system takes ctrl-up.
      case 'ctrl-b':
      case 'alt-up':
      case 'ctrl-up':
        this.#scrollBy(-Math.ceil(this.#height / 2))
        return true
      default:
        return false
    }
  }

  /**
   * Handles a digit key as the answer to a question. If that choice of a new question is still below the pane, only scrolls to it.
   * Returns false for other keys.
   */
  #choose(text: string, at: number): boolean {
    const part = this.#player.state.lesson.parts[at]
    // Only digits answer a question, because commands start with letters and may be typed at any time.
    const { phase } = this.#player.state
    const again = phase.kind === 'asking' && phase.again !== undefined
    const choice = /^[1-9]$/.test(text) ? choiceOrder(this.#player.state, at, again)[Number(text) - 1] : undefined
    if (part?.kind !== 'predict' || choice === undefined) return false
    if (again || this.#atEnd || this.#showsChoice(text)) this.#player.handleInput({ type: 'choose', choice })
    else this.#scrollBy(Number.MAX_SAFE_INTEGER)
    return true
  }

  /** The open question is the last part of the lesson's rows. */
  #showsChoice(digit: string): boolean {
    const row = this.#rendered?.lesson.rows.findLastIndex(([label]) => label?.text.trim() === digit) ?? -1
    return row >= 0 && row < this.#top + this.#wholeRows
  }

  #render({ columns, rows: height }: Area, style: Style): RenderedLesson {
    const { state } = this.#player
    const [cached, open] = [this.#rendered, this.#checksExpanded]
    const roomy = height >= ROOMY_ROWS
    const same =
      cached?.state === state && cached.columns === columns && cached.roomy === roomy && cached.open === open && cached.style === style
    if (cached !== null && same) return cached
    const { game } = state
    const lesson = game === undefined ? lessonRows(state, columns, style, { roomy, open }) : challengeRows(state, game, columns, style)
    // On a small screen, omit the status panel if the key hints below the prompt already say the same.
    const isRedundant = isPanelRedundant(state.phase) && (state.notice === null || state.phase.kind === 'asking')
    const panel = game !== undefined || (!roomy && isRedundant) ? [] : lessonPanelRows(state, columns, style)
    const rows = panel.length === 0 ? lesson.rows : [...lesson.rows, [], ...panel]
    this.#rendered = { state, columns, roomy, style, open, lesson, rows }
    return this.#rendered
  }

  /** Re-renders if the state has changed, so that keys act on the newest state even before it is drawn. */
  #renderIfStale(): void {
    if (this.#lastViewport !== null && this.#rendered?.state !== this.#player.state)
      this.#scrolledRows(this.#lastViewport.area, this.#lastViewport.style)
  }

  /**
   * Adjusts the scroll position after a resize, so that roughly the same text stays visible. A pane scrolled to the end stays at the end.
   */
  #resize({ columns, rows }: Area, length: number): void {
    const height = Math.max(1, rows)
    const same = columns === this.#columns && height === this.#height
    if (!same && this.#rowCount > 0) {
      const atEnd = this.#top + this.#height >= this.#rowCount
      if (atEnd && this.#top === 0) this.#scrollKey = ''
      else this.#top = atEnd ? length : Math.round((this.#top * length) / this.#rowCount)
    }
    this.#height = height
    this.#columns = columns
  }

  /**
   * Scrolls automatically: to the running command, to the start of newly shown text, or to the status panel at the end if it has a message.
   */
  #autoScroll(length: number, { firstNewRow, followsBlock, focus }: LessonRows): void {
    const { phase, notice } = this.#player.state
    const isWrongAttempt =
      notice?.tone === 'warn' && (phase.kind === 'turn' || (phase.kind === 'ready' && beginsWithTask(this.#player.state, phase.at)))
    const reading = isReading(phase) && !isWrongAttempt
    const kind = reading ? 'reading' : phase.kind
    const more = phase.kind === 'turn' ? `${phase.line} ${phase.shown}` : 'explained' in phase && phase.explained
    const review = phase.kind === 'asking' && phase.again !== undefined && `${phase.at} ${phase.again.wrong}`
    const place = `${kind} ${currentPartIndex(this.#player.state)} ${more} ${review} ${isWrongAttempt && notice.lines}`
    const last = Math.max(0, length - this.#height)
    if (phase.kind === 'running') this.#top = Math.min(last, Math.max(0, (focus ?? 0) - CONTEXT_ROWS))
    else if (place !== this.#scrollKey)
      this.#top = reading ? Math.min(last, firstNewRow - (followsBlock ? Math.floor(this.#height * PREVIOUS_BLOCK_FRACTION) : 0)) : last
    this.#top = Math.max(0, Math.min(last, this.#top))
    this.#scrollKey = place
  }

  #scrollToNews({ rows, firstNewRow, news }: ChallengeRows): void {
    // The rows also grow when the goal has been judged, which is after the move's answer.
    const key = `${rows.length} ${news}`
    this.#top = Math.max(0, Math.min(rows.length - this.#height, key === this.#scrollKey ? this.#top : firstNewRow))
    this.#scrollKey = key
  }

  get #atEnd(): boolean {
    return this.#rendered === null || this.#top + this.#height >= this.#rendered.rows.length
  }

  #scrollBy(by: number): void {
    const last = Math.max(0, (this.#rendered?.rows.length ?? 0) - this.#height)
    this.#top = Math.max(0, Math.min(last, this.#top + by))
    for (const listener of this.#listeners) listener()
  }
}

/** Whether the status panel can be omitted, because the lesson text and the key hints already say what to do next. */
function isPanelRedundant(phase: PlayPhase): boolean {
  return isReading(phase) || phase.kind === 'turn'
}

/** Whether the lesson is idle, with nothing running and no failure to show. */
function isReading(phase: PlayPhase): boolean {
  const { kind } = phase
  return kind === 'opening' || (kind === 'asking' && phase.again === undefined) || kind === 'ready' || kind === 'doing'
}
