/** The lesson beside the lab: a window on its rows that follows what happens, and the few keys that mean something on an empty prompt. */

import { VIEW_KEYS } from '../../lab/language/view-names.ts'
import { commandOnFrom, countsOf } from '../../lab/play/lesson.ts'
import { playLine } from '../../lab/play/lessons.ts'
import type { Player } from '../../lab/play/player.ts'
import { orderOf } from '../../lab/play/questions.ts'
import type { Phase, PlayState } from '../../lab/play/types.ts'
import { viewNow } from '../../lab/play/view-now.ts'
import { toType } from '../../to-type.ts'
import type { Key } from '../keys.ts'
import type { Area, Guide } from '../screen/types.ts'
import { fitRow, type Row, type Style, span } from '../style.ts'
import { type LessonRows, lessonRows, placeOf } from './lesson-rows.ts'
import { beginsWithTask, choicesOf, doneLines, panelRows } from './panel-rows.ts'
import { playSign } from './play-signs.ts'

/** What the guide needs of the player; tests bring their own. */
export type Played = Pick<Player, 'state' | 'listen' | 'goOn' | 'say' | 'typed'>

/** Rows kept in sight when a page is turned. */
const OVERLAP = 1
/** Of the window a block that ran keeps so much when the next part comes up: how it ended is what it was for. */
const LOOK_BACK = 1 / 3
/** Rows in sight above the command that runs, where a block is taller than the window. */
const BEFORE = 3
/** From so many rows on there is room for ornament. */
const ROOMY = 16

interface Drawn {
  readonly state: PlayState
  readonly columns: number
  readonly roomy: boolean
  readonly style: Style
  readonly open: boolean
  readonly lesson: LessonRows
  readonly rows: readonly Row[]
}

export class PlayGuide implements Guide {
  readonly #player: Played
  readonly #flags: string
  #drawn: Drawn | null = null
  /** Checks are shown line by line. */
  #open = false
  #last: { readonly area: Area; readonly style: Style } | null = null
  /** The first row in sight, and how many are. */
  #top = 0
  #height = 1
  /** Of how many rows, of how many cells. */
  #length = 0
  #columns = 0
  /** Of which state the window was last placed. */
  #placed = ''
  readonly #listeners = new Set<() => void>()

  /** `flags`: what a command line needs to keep its runs where these are kept. */
  constructor(player: Played, flags = '') {
    this.#player = player
    this.#flags = flags
  }

  listen(changed: () => void): () => void {
    this.#listeners.add(changed)
    const unlisten = this.#player.listen(changed)
    return () => {
      this.#listeners.delete(changed)
      unlisten()
    }
  }

  rows(area: Area, style: Style): readonly Row[] {
    this.#last = { area, style }
    const { rows, lesson } = this.#draw(area, style)
    this.#resize(area, rows.length)
    this.#place(rows.length, lesson)
    this.#length = rows.length
    const shown = rows.slice(this.#top, this.#top + this.#height)
    const below = rows.length - this.#top - this.#height
    if (below <= 0 || shown.length < 2) return shown
    // While a step runs its command is in sight, whatever is pressed.
    const how = this.#player.state.phase.kind === 'running' ? '' : ': Enter'
    const more = fitRow([span(`${playSign('more', style)} ${below + 1} more rows${how}`, 'accent')], area.columns)
    return [...shown.slice(0, -1), more]
  }

  /** The command that the lesson waits for, once it was asked for; at the end, the lesson behind this one. */
  get ghost(): string | null {
    const { phase, blocks } = this.#player.state
    if (phase.kind === 'turn' && phase.shown) return blocks.get(phase.at)?.steps.find(({ line }) => line === phase.line)?.command ?? null
    return phase.kind === 'done' && phase.outcome.next !== null ? playLine(phase.outcome.next, 'prompt') : null
  }

  get view(): string | null {
    const name = viewNow(this.#player.state)
    return name === null ? null : VIEW_KEYS[name]
  }

  get takesDigits(): boolean {
    return this.#player.state.phase.kind === 'asking'
  }

  get keys(): string {
    this.#catchUp()
    const { phase, notice } = this.#player.state
    const back = this.#top > 0 ? ' · alt-up back' : ''
    if (!this.#atEnd && phase.kind !== 'running') return `Enter reads on${back}`
    switch (phase.kind) {
      case 'asking':
        if (phase.again !== undefined) return `${choicesOf(this.#player.state, phase.at)}: your answer · Enter leaves it open${back}`
        return `${choicesOf(this.#player.state, phase.at)}: ${notice === null ? 'your guess' : 'a guess is enough'}${back}`
      case 'ready':
        if (beginsWithTask(this.#player.state, phase.at)) return `type the command · Enter shows it${back}`
        return `Enter ${phase.at < this.#player.state.lesson.parts.length ? 'runs the step' : 'checks the run'}${back}`
      case 'running':
        return 'ctrl-c stops the step'
      case 'turn':
        return phase.shown ? 'type it, or Enter does it' : `type the command · Enter shows it${back}`
      case 'changed':
        return 'Enter undoes it and goes on · g Enter goes on as it is'
      case 'doing':
        return phase.told ? 'nothing typed yet: Enter again judges it as it is' : `Enter when you are done${back}`
      case 'failed':
        return `Enter goes on · r Enter tries again · e Enter ${phase.explained ? 'hides' : 'explains'}`
      case 'done':
        return 'lesson finished: type any command you like'
      default:
        return ''
    }
  }

  key(key: Key): boolean {
    this.#catchUp()
    if (key.type === 'key') return this.#named(key.name)
    const { phase } = this.#player.state
    return key.type === 'text' && phase.kind === 'asking' && this.#choose(key.text, phase.at)
  }

  line(text: string): boolean {
    const { phase } = this.#player.state
    if (phase.kind === 'turn' || phase.kind === 'ready') return this.#player.typed(text)
    if (phase.kind === 'changed' && text === 'g') this.#player.say({ type: 'as-it-is' })
    else if (phase.kind === 'failed' && text === 'r') this.#player.say({ type: 'retry' })
    else if (phase.kind === 'failed' && text === 'e') this.#player.say({ type: 'explain' })
    else return false
    return true
  }

  interrupt(): boolean {
    const { kind } = this.#player.state.phase
    if (kind !== 'running' && kind !== 'turn') return false
    this.#player.say({ type: 'stop' })
    return true
  }

  summary(): readonly string[] {
    const { state } = this.#player
    if (state.phase.kind === 'done') return doneLines(state, state.phase.outcome.next, 'shell', this.#flags)
    const { lesson, blocks, phase } = state
    const { steps, of } = countsOf(state)
    // A lab that broke did so in the last block that began.
    const place = phase.kind === 'broken' ? ([...blocks.keys()].at(-1) ?? 0) : placeOf(state)
    const on = steps === 0 ? null : commandOnFrom(lesson, place)
    return [
      `${steps} of ${of} steps of "${lesson.title}"; ${on === null ? 'again from the beginning' : 'on from here'}:`,
      `${toType(on ?? lesson.command)}${this.#flags}`,
    ]
  }

  #named(name: string): boolean {
    switch (name) {
      case 'enter':
        if (this.#atEnd) this.#player.goOn()
        else this.#move(this.#height - 1 - OVERLAP)
        return true
      case 'ctrl-o':
        this.#open = !this.#open
        for (const listener of this.#listeners) listener()
        return true
      case 'alt-down':
      case 'ctrl-down':
        this.#move(Math.ceil(this.#height / 2))
        return true
      case 'alt-up':
      case 'ctrl-up':
        this.#move(-Math.ceil(this.#height / 2))
        return true
      default:
        return false
    }
  }

  /** A question that is not in sight is brought there first. */
  #choose(text: string, at: number): boolean {
    const part = this.#player.state.lesson.parts[at]
    // Digits alone: commands begin with letters, and may be typed at any time.
    const { phase } = this.#player.state
    const again = phase.kind === 'asking' && phase.again !== undefined
    const choice = /^[1-9]$/.test(text) ? orderOf(this.#player.state, at, again)[Number(text) - 1] : undefined
    if (part?.kind !== 'predict' || choice === undefined) return false
    if (this.#atEnd) this.#player.say({ type: 'choose', choice })
    else this.#move(Number.MAX_SAFE_INTEGER)
    return true
  }

  #draw({ columns, rows: height }: Area, style: Style): Drawn {
    const { state } = this.#player
    const [known, open] = [this.#drawn, this.#open]
    const roomy = height >= ROOMY
    const same =
      known?.state === state && known.columns === columns && known.roomy === roomy && known.open === open && known.style === style
    if (known !== null && same) return known
    const lesson = lessonRows(state, columns, style, { roomy, open })
    // Where rows are few the keys below the prompt say it alone.
    const said = saysEnough(state.phase) && (state.notice === null || state.phase.kind === 'asking')
    const panel = !roomy && said ? [] : panelRows(state, columns, style)
    const rows = panel.length === 0 ? lesson.rows : [...lesson.rows, [], ...panel]
    this.#drawn = { state, columns, roomy, style, open, lesson, rows }
    return this.#drawn
  }

  /** Keys mean what the newest state says, drawn or not. */
  #catchUp(): void {
    if (this.#last !== null && this.#drawn?.state !== this.#player.state) this.rows(this.#last.area, this.#last.style)
  }

  /** In another size the same words stay in sight, as near as can be told: whoever had read to the end is still there, and of a whole that fits no more what is new. */
  #resize({ columns, rows }: Area, length: number): void {
    const height = Math.max(1, rows)
    const same = columns === this.#columns && height === this.#height
    if (!same && this.#length > 0) {
      const atEnd = this.#top + this.#height >= this.#length
      if (atEnd && this.#top === 0) this.#placed = ''
      else this.#top = atEnd ? length : Math.round((this.#top * length) / this.#length)
    }
    this.#height = height
    this.#columns = columns
  }

  /** What is new begins below the end of what ran; while something runs or is told, its end is in sight. */
  #place(length: number, { fresh, ran, focus }: LessonRows): void {
    const { phase, notice } = this.#player.state
    const missed =
      notice?.tone === 'warn' && (phase.kind === 'turn' || (phase.kind === 'ready' && beginsWithTask(this.#player.state, phase.at)))
    const reading = isReading(phase) && !missed
    const kind = reading ? 'reading' : phase.kind
    const more = phase.kind === 'turn' ? `${phase.line} ${phase.shown}` : 'explained' in phase && phase.explained
    const place = `${kind} ${placeOf(this.#player.state)} ${more} ${missed && notice.lines}`
    const last = Math.max(0, length - this.#height)
    if (phase.kind === 'running') this.#top = Math.min(last, Math.max(0, (focus ?? 0) - BEFORE))
    else if (place !== this.#placed) this.#top = reading ? Math.min(last, fresh - (ran ? Math.floor(this.#height * LOOK_BACK) : 0)) : last
    this.#top = Math.max(0, Math.min(last, this.#top))
    this.#placed = place
  }

  get #atEnd(): boolean {
    return this.#drawn === null || this.#top + this.#height >= this.#drawn.rows.length
  }

  #move(by: number): void {
    const last = Math.max(0, (this.#drawn?.rows.length ?? 0) - this.#height)
    this.#top = Math.max(0, Math.min(last, this.#top + by))
    for (const listener of this.#listeners) listener()
  }
}

/** The lesson and the keys say what comes now. */
function saysEnough(phase: Phase): boolean {
  return isReading(phase) || phase.kind === 'turn'
}

/** Nothing runs and nothing is wrong: the page is the person's. */
function isReading(phase: Phase): boolean {
  const { kind } = phase
  return kind === 'opening' || (kind === 'asking' && phase.again === undefined) || kind === 'ready' || kind === 'doing'
}
