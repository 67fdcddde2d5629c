/** One session of the page: it replays a recording, and then runs the lab at the pace of real time. */

import { labContext } from '../../lab/context/lab-file-context.ts'
import { commandNameOfLine, isBookkeeping } from '../../language/command-classification.ts'
import { isQuitCommand } from '../../tui/prompt/input-conventions.ts'
import { isUsageError } from '../../tui/session/lab-interface.ts'
import { messageOf } from '../../util/error-message.ts'
import { residentBytes } from '../../util/io/procfs.ts'
import { resultOf } from '../lesson/challenge-result.ts'
import type { LessonInput } from '../lesson/lesson-view.ts'
import type { FromWorker, SessionRequest, ToWorker } from '../messages.ts'
import { placeInChangedLesson } from '../run/catch-up.ts'
import { linkOf } from '../run/link.ts'
import type { NextInput } from '../run/next-input.ts'
import type { RecordedRun } from '../run/recorded-run.ts'
import { type CatchUp, LIMITS, newRecording, type Recording, Refused, TICK_MS } from '../run/recording.ts'
import { type ReplayListener, replay } from '../run/replay.ts'
import { yogaLoaded } from '../substitutes/yoga-layout.ts'
import { Checkpoints } from './checkpoints.ts'
import { InputGate } from './input-gate.ts'
import { labDownloadOf } from './lab-download.ts'
import { menuLessons } from './lesson-progress.ts'
import { LessonReader } from './lesson-reader.ts'
import type { OpenedRun } from './open-run.ts'
import { Pacer } from './pacer.ts'
import { PageScreen } from './page-screen.ts'
import { PageTerminal } from './page-terminal.ts'
import { judgePastLines, type Mistake, type PastMoment } from './past-lines.ts'
import type { Playhead, Still } from './playhead.ts'
import type { Frame } from './timeline.ts'

type OpenMessage = Extract<ToWorker, { readonly type: 'open' }>
export type SessionMessage = Exclude<ToWorker, OpenMessage>
type Post = (message: FromWorker) => void

/** A run that falls further behind real time stays behind, instead of racing to catch up. */
const MAX_LAG_MS = 250
const REPORT_REPLAY_MS = 100
const MEASURE_FILES_MS = 1_000
const NO_QUIT = 'the page does not quit. Close its tab, or use "Start again"'
const BACK_TO_NOW = 'that command describes the present, so the page has gone back to now. Nothing was discarded'
const NO_LOOK = 'this run has stopped, so it cannot answer that command. Nothing was discarded'

export class Session {
  readonly #run: RecordedRun
  readonly #build: string
  readonly #post: Post
  readonly #checkpoints: Checkpoints
  readonly #gate: InputGate
  readonly #playhead: Playhead
  readonly #terminal: PageTerminal
  readonly #page: PageScreen
  readonly #pacer: Pacer
  readonly #reader: LessonReader | null
  /** Added to the screen's clock, so that its limit on events per second treats a replay like the first run. */
  #skippedMs = 0
  #state: 'replaying' | 'running' | 'stopped' | 'over' = 'replaying'
  #postedMarks: unknown = null
  #postedStill: Still | undefined

  constructor({ run, playhead, earlyEvents }: OpenedRun, { content, history, size, scheme }: OpenMessage, post: Post) {
    this.#run = run
    this.#build = content.build
    this.#post = post
    this.#checkpoints = new Checkpoints(run, content.build, post)
    this.#gate = new InputGate(run)
    this.#playhead = playhead
    this.#pacer = new Pacer({ run, playhead, gate: this.#gate, canRun: () => this.#state === 'running', tick: () => this.#tick() })
    this.#reader = 'lesson' in run.setup ? new LessonReader(run.setup.lesson, playhead) : null
    this.#terminal = new PageTerminal((text) => post({ type: 'output', text }))
    this.#terminal.setView(size, scheme)
    this.#page = new PageScreen({
      ...{ run, gate: this.#gate, playhead, earlyEvents, terminal: this.#terminal, history },
      now: () => performance.now() + this.#skippedMs,
      remember: (line) => this.#state === 'running' && post({ type: 'typed', line }),
      onCommand: (line, answer) => this.#reader?.showCommand(line, answer),
      divert: (input) => this.#divert(input),
      quit: () => post({ type: 'declined', why: NO_QUIT }),
      failed: (error) => this.#end({ type: 'closed', why: messageOf(error) }),
    })
    run.lab.on('event', ({ type, text = '', author }) => {
      const atMs = Math.ceil(run.nowMs)
      if (type === 'command' && author === 'person' && !isBookkeeping(text) && !run.isRebuilding)
        this.#playhead.timeline.mark({ atMs, kind: 'command', text })
    })
  }

  /** Messages wait until the session is ready, and are then handled between two ticks. */
  receive(message: SessionMessage): void {
    this.#gate.pass(() => {
      try {
        this.#handle(message)
      } catch (error) {
        if (!isUsageError(error)) throw error
        this.#post({ type: 'declined', why: error.message })
      }
    })
  }

  /** Resolves when the session is over. Rejects if the recording cannot be replayed. */
  async run(request: SessionRequest): Promise<void> {
    const { recording, next, waits = false, card = 0, jump, isShared = false, catchUp } = request
    const place = placeInChangedLesson(this.#run, recording, catchUp?.stepDigests)
    await this.#replay(recording, catchUp && { place })
    const differs = recording.origin !== undefined && recording.origin.hash !== this.#run.hash
    if (isShared && differs && catchUp === undefined && place !== undefined)
      return this.#end({ type: 'reopen', request: { ...request, catchUp: {} } })
    await yogaLoaded
    const { screen } = this.#page
    // Only `play` leaves the screen.
    void screen.run().then(() => this.#end({ type: 'reopen', request: { recording: newRecording({ lesson: screen.lesson ?? '' }) } }))
    this.#state = 'running'
    this.#playhead.toPresent()
    this.#playhead.isHeld = waits
    if (catchUp !== undefined) this.#checkpoints.note(this.#playhead.present)
    this.#reader?.resumeAt(card)
    if (card > 0 || catchUp !== undefined) this.#pacer.skip()
    if (jump !== undefined) this.#jumpTo(jump)
    this.#postMoment()
    this.#post({ type: 'ready', differs })
    setTimeout(() => this.#post({ type: 'lessons', lessons: menuLessons() }))
    if (next !== undefined) this.#gate.pass(() => this.#give(next))
    await this.#followRealTime()
  }

  async #replay(recording: Recording, catchUp: CatchUp | undefined): Promise<void> {
    const run = this.#run
    const { untilMs } = recording
    let reportedMs = 0
    const listener: ReplayListener = {
      onCommand: (line, given) => this.#page.screen.adopt(line, (signal) => this.#gate.answerOf(given, signal)),
      onTick: () => {
        this.#skippedMs += TICK_MS
        this.#afterTick()
        if (performance.now() - reportedMs < REPORT_REPLAY_MS) return
        reportedMs = performance.now()
        this.#post({ type: 'replaying', atMs: Math.min(run.nowMs, untilMs), untilMs })
      },
    }
    await replay(run, recording, listener, catchUp)
  }

  async #followRealTime(): Promise<void> {
    for (let dueMs = performance.now(); this.#state !== 'over';) {
      await this.#step()
      dueMs = Math.max(dueMs + TICK_MS, performance.now() - MAX_LAG_MS)
      const waitMs = dueMs - performance.now()
      await new Promise((resolve) => (waitMs > 0 ? setTimeout(resolve, waitMs) : setImmediate(resolve)))
    }
  }

  async #step(): Promise<void> {
    const { frame, isBehind } = this.#playhead
    const hasMoved = await this.#pacer.step()
    if (isBehind && this.#playhead.frame !== frame) this.#page.redraw()
    if (hasMoved || this.#playhead.frame !== frame || this.#still !== this.#postedStill) this.#postMoment()
    else this.#postLesson()
  }

  async #tick(): Promise<void> {
    try {
      await this.#run.tick()
      this.#afterTick()
      this.#checkpoints.note(this.#playhead.present)
    } catch (error) {
      this.#state = 'stopped'
      this.#post({ type: 'stopped', why: messageOf(error) })
    }
  }

  #afterTick(): void {
    const [before, after] = [this.#playhead.present, this.#playhead.capture()]
    this.#pacer.afterTick(before, after)
    this.#reader?.afterTick(before, after)
    if (after.atMs % MEASURE_FILES_MS === 0 && residentBytes() > LIMITS.fileBytes)
      throw new Refused(`its logs and its history have reached the page's limit of ${LIMITS.fileBytes / 2 ** 20} MB`)
  }

  #handle(message: SessionMessage): void {
    const playhead = this.#playhead
    switch (message.type) {
      case 'keys':
        this.#terminal.type(message.text)
        break
      case 'view':
        this.#terminal.setView(message.size, message.scheme)
        break
      case 'submit':
        this.#page.screen.submit(message.lines)
        break
      case 'seek':
        this.#moveSlider(() => playhead.seek(message.atMs, message.isExact))
        break
      case 'skip':
        this.#moveSlider(() => playhead.skip(message.direction))
        break
      case 'hold':
        playhead.isHeld = message.isHeld
        this.#postMoment()
        break
      case 'playback-speed':
        playhead.speed = message.speed
        this.#postMoment()
        break
      case 'lesson':
        this.#moveInPast(() => this.#act(message.action))
        break
      case 'visibility':
        this.#pacer.isHidden = message.isHidden
        break
      case 'export':
        if (message.as === 'link')
          this.#post({ type: 'link', fragment: linkOf(this.#recordingUpTo(playhead.frame)), result: resultOf(playhead.frame.lesson?.game) })
        else void labDownloadOf(playhead.frame, playhead.timeline.at(0)).then(this.#post)
    }
  }

  #act(action: LessonInput): void {
    if ('show' in action) this.#reader?.showLine(action.show)
    else if ('jump' in action) this.#jumpTo(action.jump)
    else if (!('move' in action)) this.#give(action)
    else if (action.move === 'flow') this.#pacer.toggleFlow()
    else if (action.move === 'skip' && !this.#playhead.isInPast) this.#pacer.skip()
    else this.#reader?.move(action.move)
  }

  #jumpTo(card: number): void {
    const reader = this.#reader as LessonReader
    if (this.#state === 'stopped') reader.goTo(card)
    else
      this.#pacer.skipWhile(() => {
        const input = reader.inputTowards(card)
        if (input === null) this.#moveInPast(() => reader.goTo(card))
        else if (!('line' in input)) this.#run.press(input)
        return input !== null && (!('line' in input) || this.#run.tryLine(input.line))
      })
  }

  #give(input: NextInput): void {
    if ('lines' in input) this.#page.screen.submit(input.lines)
    else this.#page.press(input.press)
  }

  /** The picture follows the slider, also to the end of a step that rests at an earlier line. */
  #moveSlider(move: () => void): void {
    this.#moveInPast(() => {
      move()
      this.#reader?.showLine(null)
    })
  }

  #moveInPast(move: () => void): void {
    const { frame } = this.#playhead
    move()
    if (this.#playhead.frame !== frame) this.#page.redraw()
    this.#postMoment()
  }

  #recordingUpTo({ atMs, hash }: Frame): Recording {
    return this.#run.recording(this.#build, atMs, hash)
  }

  /** Returns true if the input must not go to the run now. */
  #divert(next: NextInput): boolean {
    const lines = 'lines' in next ? next.lines : []
    if (commandNameOfLine(lines[0] ?? '') === 'play') return false
    if (lines.some(isQuitCommand)) this.#decline({ why: NO_QUIT })
    else if (this.#playhead.isInPast) return this.#divertFromPast(next)
    else if (this.#state === 'stopped') this.#post({ type: 'declined', why: 'this run has stopped. Move back in time, or start again' })
    else return this.#pacer.motion !== 'flowing' && this.#deferInLesson(next)
    return true
  }

  /** An input that acts starts a new session, which replays up to the shown moment. One that only looks is given to the present. */
  #divertFromPast(next: NextInput): boolean {
    const judged = 'lines' in next ? judgePastLines(next.lines, this.#pastMoment) : ({ kind: 'acts' } as const)
    if (judged.kind === 'acts') this.#continueFromPast(next)
    else if (judged.kind === 'mistake') this.#decline(judged)
    else if (this.#state === 'stopped') this.#decline({ why: NO_LOOK })
    else {
      this.#moveSlider(() => this.#playhead.seek(Number.POSITIVE_INFINITY))
      if (judged.isOfCluster) this.#post({ type: 'declined', why: BACK_TO_NOW })
      return this.#divert(next)
    }
    return true
  }

  #decline({ why, correction }: Mistake): void {
    this.#post({ type: 'declined', why })
    this.#page.screen.suggestCorrection(correction ?? null)
  }

  /** An input during a step takes effect at the step's end, however much of the step the student has watched. */
  #deferInLesson(next: NextInput): boolean {
    const { lesson, isBehind } = this.#playhead
    if (lesson === null || !(isBehind || this.#pacer.isComputing) || ('press' in next && next.press.type === 'stop')) return false
    // A key during a step must not answer what the student has yet to see.
    this.#pacer.skip('press' in next && lesson.phase.kind === 'running' ? undefined : () => this.#give(next))
    this.#postMoment()
    return true
  }

  #continueFromPast(next: NextInput): void {
    const { frame } = this.#playhead
    this.#end({ type: 'reopen', request: { recording: this.#recordingUpTo(frame), next } })
  }

  get #pastMoment(): PastMoment {
    const { frame, present } = this.#playhead
    const phase = frame.lesson?.phase.kind
    // Only a `reset` forgets variables. Without one, the present has all those of the past.
    const variables = present.isAfterReset ? {} : { variables: [...this.#run.lab.session.variables.keys()] }
    return {
      language: { ...labContext, ...variables, mode: frame.session.mode, nodes: frame.scene.nodes.map(({ id }) => id) },
      takesLetter: phase === 'changed' || phase === 'failed',
      game: frame.lesson?.game,
    }
  }

  get #still(): Still | undefined {
    return this.#reader?.still(this.#pacer.motion)
  }

  #postMoment(): void {
    const { marks } = this.#playhead.timeline
    if (marks !== this.#postedMarks) this.#post({ type: 'marks', marks })
    this.#postedMarks = marks
    const events = this.#playhead.log.take()
    if (events.length > 0) this.#post({ type: 'events', events })
    this.#postedStill = this.#still
    this.#post({ type: 'moment', moment: this.#playhead.nextMoment(this.#postedStill) })
    this.#postLesson()
  }

  #postLesson(): void {
    const view = this.#reader?.nextView(this.#pacer.motion) ?? null
    if (view !== null) this.#post({ type: 'lesson', view })
  }

  #end(message: FromWorker): void {
    if (this.#state !== 'over') this.#post(message)
    this.#state = 'over'
  }
}
