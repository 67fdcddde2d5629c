/** Controls the full-screen lab. Commands never block the prompt. Keys repaint at once, while cluster updates are throttled. */

import type { Scene } from '../../events/scene/scene.ts'
import type { Answer, LabEvent } from '../../language/answer-types.ts'
import { SIGNAL_EXIT_CODES } from '../../util/exit-code-table.ts'
import { DOUBLE_INTERRUPT_MS } from '../prompt/input-conventions.ts'
import { type EditorEffect, takeEffects } from '../prompt/line-editor.ts'
import { correctionOf, MAX_PENDING, type PendingCommand, PendingCommands } from '../prompt/pending-commands.ts'
import { tourSteps } from '../prompt/suggestions.ts'
import { TourTracker } from '../prompt/tour-tracker.ts'
import { ScreenHost, type ScreenHostOptions } from '../render/screen-host.ts'
import { newSessionCounts, type SessionCounts } from '../session/exit-summary.ts'
import type { LabPort } from '../session/lab-interface.ts'
import type { Key } from '../terminal/key-parser.ts'
import type { Terminal } from '../terminal/terminal.ts'
import { isPrediction, PredictionWatch } from '../transcript/prediction-watch.ts'
import type { CommandItem, TranscriptItem } from '../transcript/transcript-items.ts'
import { TranscriptLog } from '../transcript/transcript-log.ts'
import { anchoredScrollOffset } from '../transcript/transcript-rows.ts'
import { TwoLeadersTip } from '../transcript/two-leaders-tip.ts'
import { menuOf } from '../views/lesson-menu-view.ts'
import { buildFrame, isLongAnswer, layoutOf, promptSuggestion, type ScreenFrame, type ScreenModel, scrollContext } from './frame-builder.ts'
import type { ScreenLayout } from './layout.ts'
import { NodeDetailsPoller } from './node-details-poller.ts'
import {
  commitHotkey,
  initialScreenState,
  isPromptIdle,
  type KeyContext,
  LAB_VIEW,
  NODE_VIEW,
  type PromptHint,
  reduceScreen,
  type ScreenState,
  viewState,
  visibleView,
  withOverlay,
  withView,
} from './screen-state.ts'
import type { Area, LabScreenOptions } from './types.ts'

/** Time allowed for the lab to stop its nodes. The lab's watchdog kills any that remain. */
const CLOSE_TIMEOUT_MS = 5000
/** Redraw interval while idle, to keep elapsed-time counters moving. */
const TICK_MS = 1000
const ANIMATION_FRAME_MS = 50
/** Delay before a node hotkey (such as `x` for kill) takes effect. The next key cancels it if the user turns out to be typing a command. */
const HOTKEY_DELAY_MS = 500
const QUIT_HINT: PromptHint = { text: 'ctrl-c again quits', tone: 'warn' }

export class LabScreen extends ScreenHost {
  readonly #lab: LabPort
  readonly #terminal: Terminal
  readonly #options: LabScreenOptions & ScreenHostOptions
  readonly #transcript = new TranscriptLog(({ status }) => this.counts[status]++)
  readonly #twoLeaders = new TwoLeadersTip()
  readonly #predictions = new PredictionWatch()
  readonly #pending: PendingCommands
  readonly #tour = new TourTracker()
  readonly #nodeDetails: NodeDetailsPoller | null
  readonly counts: SessionCounts
  /** The lesson to play next, if the user left with `play`. */
  lesson: string | null = null
  #state: ScreenState
  #newestCommand: PendingCommand | null = null
  #correction: string | null = null
  #frozenScene: Scene | null = null
  /** The time of the last drawn cluster state, in nanoseconds since the start of the run. */
  #renderedNs = 0
  #guideView: string | null = null
  #renderedItems: readonly TranscriptItem[] = []
  #quitArmedUntilMs = 0
  #openAtExit = false
  #tickTimer: NodeJS.Timeout | null = null
  #frameTimer: NodeJS.Timeout | null = null
  #hotkeyTimer: NodeJS.Timeout | null = null
  #unlisten: readonly (() => void)[] = []
  #finalScene: Scene | null = null

  constructor(lab: LabPort, terminal: Terminal, options: LabScreenOptions & ScreenHostOptions) {
    super(terminal, options)
    this.#terminal = terminal
    this.#lab = lab
    this.#options = options
    const readNode = lab.nodeDetails?.bind(lab)
    this.#nodeDetails = readNode === undefined ? null : new NodeDetailsPoller(readNode, () => this.scheduleDraw())
    this.#state = initialScreenState(options.history)
    this.counts = newSessionCounts(options.now())
    this.#pending = new PendingCommands({
      lab,
      locals: options.locals,
      counts: this.counts,
      now: options.now,
      remember: options.remember,
      started: (operation) => {
        this.#newestCommand = operation
        this.#transcript.started(operation)
      },
      begun: (operation) => this.#transcript.begun(operation),
      ended: (operation, outcome) => {
        if (operation === this.#newestCommand) this.#correction = correctionOf(outcome)
        this.#showAnswer(this.#transcript.ended(operation, outcome))
      },
      note: (text) => this.#transcript.note(text),
      quit: () => this.leave(0),
      play: (lesson, signal) => this.#play(lesson, signal),
    })
    lab.on('event', (event) => this.#onEvent(event))
  }

  /** Runs lines as if they were pasted at the prompt. */
  submit(lines: readonly string[]): void {
    this.#perform(lines.map((line) => ({ type: 'submit', line, follows: false })))
    this.scheduleDraw()
  }

  /** Suggests what a line was meant to be, if `divert` has refused it. */
  suggestCorrection(line: string | null): void {
    this.#correction = line
    this.scheduleDraw()
  }

  /** Shows a command that the lab already runs like one that was typed. ctrl-c aborts the signal that `answer` gets. */
  adopt(line: string, answer: (signal: AbortSignal) => Promise<Answer>): void {
    this.#pending.adopt(line, answer)
  }

  /** Resolves with the exit code once the user has quit, or a signal has arrived, and the lab is closed. */
  override run(): Promise<number> {
    const { source, guide } = this.#options
    const redraw = (): void => this.scheduleDraw()
    this.#unlisten = [source.listen(redraw), ...(guide === null ? [] : [guide.listen(redraw)])]
    this.#tickTimer = setInterval(redraw, TICK_MS)
    return super.run()
  }

  /** Opens the newest command's answer over the view if it is a menu, or too long for the transcript. The prompt keeps the focus. */
  #showAnswer(answer: CommandItem | null): void {
    const { focus, help, view } = this.#state
    const needsOverlay = (item: CommandItem): boolean =>
      menuOf(item) !== undefined || isLongAnswer(item, view, this.#currentLayout(), this.#options.style)
    if (answer !== null && focus === 'prompt' && help === null && needsOverlay(answer)) this.#state = withOverlay(this.#state, { answer })
    this.scheduleDraw()
  }

  /** Returns the layout for the current state, which may be ahead of the last frame. */
  #currentLayout(): ScreenLayout {
    return layoutOf(this.#model(), this.#terminal.size)
  }

  interrupt(cleared = false): void {
    const now = this.#options.now()
    if (now < this.#quitArmedUntilMs) {
      this.leave(SIGNAL_EXIT_CODES.SIGINT)
      return
    }
    if (!cleared && this.#options.guide?.interrupt() !== true) this.#pending.stopNewest()
    if (this.#options.offers?.('quit') === false) return
    this.#quitArmedUntilMs = now + DOUBLE_INTERRUPT_MS
    this.#showHint(QUIT_HINT)
  }

  protected release(): Promise<unknown> {
    clearInterval(this.#tickTimer ?? undefined)
    clearTimeout(this.#frameTimer ?? undefined)
    clearTimeout(this.#hotkeyTimer ?? undefined)
    this.#nodeDetails?.follow(null)
    for (const unlisten of this.#unlisten) unlisten()
    this.#openAtExit = (this.#lab.setup ?? null) !== null
    this.#finalScene = this.#options.source.scene
    this.#pending.abandon()
    const closed = this.#lab.close().catch(() => {})
    const timeout = new Promise<void>((resolve) => setTimeout(resolve, CLOSE_TIMEOUT_MS).unref())
    return Promise.race([closed, timeout])
  }

  async #play(lesson: string, signal: AbortSignal): Promise<void> {
    const why = await this.#options.lessons.whyNot(lesson)
    if (signal.aborted) return
    if (why !== null) throw why
    this.lesson = lesson
    this.leave(0)
  }

  /** Whether the lab had finished opening when the user left. If not, there is nothing to summarise. */
  get wasOpenAtExit(): boolean {
    return this.#openAtExit
  }

  /** The displayed cluster state at exit, before the nodes were stopped. */
  get lastScene(): Scene {
    return this.#finalScene ?? this.#options.source.scene
  }

  protected handleKeys(keys: readonly Key[]): void {
    if (keys.length === 0 || this.leaving) return
    clearTimeout(this.#hotkeyTimer ?? undefined)
    for (const key of keys) this.#press(key)
    this.#applyEffects()
    if (this.#state.letter === null || this.#state.focus !== 'nodes') return
    this.#hotkeyTimer = setTimeout(() => {
      this.#state = commitHotkey(this.#state)
      this.#applyEffects()
    }, HOTKEY_DELAY_MS)
  }

  #applyEffects(): void {
    const [editor, effects] = takeEffects(this.#state.editor)
    this.#state = { ...this.#state, editor }
    this.#syncFrozenScene()
    if (!effects.some((effect) => effect.type === 'interrupt')) this.#quitArmedUntilMs = 0
    this.#perform(effects)
    this.scheduleDraw()
  }

  #press(key: Key): void {
    if (this.#guideTakes(key)) {
      this.#correction = null
      return
    }
    this.#state = reduceScreen(this.#state, key, this.#keyContext())
  }

  #guideTakes(key: Key): boolean {
    if (this.#correction !== null && 'name' in key && key.name === 'right') return false
    return isPromptIdle(this.#state) && this.#state.answer === null && this.#options.guide?.key(key) === true
  }

  #keyContext(): KeyContext {
    const { scene } = this.#options.source
    const model = this.#model()
    return {
      complete: (line, cursor) => this.#lab.complete(line, cursor),
      wrongSoFar: (line, cursor) => this.#lab.wrongSoFar?.(line, cursor) ?? null,
      nodes: scene.nodes,
      impairedLinks: scene.impairedLinks,
      speed: scene.slowMotion?.speed ?? 1,
      builtInName: (name) => this.#lab.builtInName?.(name) ?? name,
      nowMs: this.#options.now(),
      ghost: promptSuggestion({ ...model, scene }),
      ...scrollContext(model, this.#currentLayout(), this.#options.style),
    }
  }

  #model(): ScreenModel {
    const live = this.#liveScene()
    const scene = this.#frozenScene ?? live
    const heldSeconds = this.#frozenScene === null ? null : Math.floor((live.nowNs - scene.nowNs) / 1e9)
    const { views, guide, offers } = this.#options
    const dashboard = this.#lab.dashboard?.command ?? null
    return {
      scene,
      heldSeconds,
      dashboard,
      offers,
      nodeDetails: this.#nodeDetails?.latest ?? null,
      state: this.#state,
      items: this.#options.source.transcript ?? this.#transcript.items,
      views,
      nowMs: this.#options.now(),
      done: this.#tour.progress,
      correction: this.#correction,
      guide,
    }
  }

  /** In slow motion, messages move between events too. */
  #liveScene(): Scene {
    const { scene } = this.#options.source
    return scene.slowMotion === undefined ? scene : { ...scene, nowNs: Math.max(scene.nowNs, this.#lab.nowNs?.() ?? 0) }
  }

  /** Asks for the next frame while a message is on its way. */
  #animate({ slowMotion, nowNs }: Scene): void {
    clearTimeout(this.#frameTimer ?? undefined)
    if (this.#state.view !== LAB_VIEW || this.#state.frozen || this.leaving || slowMotion?.speed === 0) return
    if (slowMotion?.messages.some(({ dueNs }) => dueNs > nowNs))
      this.#frameTimer = setTimeout(() => this.scheduleDraw(), ANIMATION_FRAME_MS)
  }

  #syncFrozenScene(): void {
    if (!this.#state.frozen) this.#frozenScene = null
    else this.#frozenScene ??= this.#liveScene()
  }

  /** Unfreezes the screen if the run's clock went backwards. That means the run was restarted, and the frozen picture shows the old one. */
  #unfreezeOnRestart(): void {
    const { nowNs } = this.#options.source.scene
    if (nowNs < this.#renderedNs && this.#state.frozen) {
      this.#state = { ...this.#state, frozen: false }
      this.#frozenScene = null
    }
    this.#renderedNs = nowNs
  }

  /** Carries out the line editor's requests, such as running a line. */
  #perform(effects: readonly EditorEffect[]): void {
    const lines: string[] = []
    const submitted = effects.filter((effect) => effect.type === 'submit')
    const [first] = submitted
    if (first !== undefined) this.#correction = null
    if (first !== undefined && this.#options.divert?.(submitted.map(({ line }) => line)) === true) return
    for (const effect of effects) {
      switch (effect.type) {
        case 'submit':
          if (this.#options.guide?.line(effect.line) === true) break
          lines.push(effect.line)
          this.#tour.onSubmit(effect.line, tourSteps(this.#options.source.scene))
          break
        case 'interrupt':
          this.interrupt(effect.cleared)
          break
        case 'quit':
          this.leave(0)
          break
        case 'suspend':
          this.suspend()
          break
        case 'redraw':
          this.invalidate()
          break
      }
    }
    if (lines.length > 0 && this.#pending.submit(lines, first?.follows) < lines.length)
      this.#showHint({ text: `only ${MAX_PENDING} commands may wait at once`, tone: 'bad' })
  }

  #onEvent(event: LabEvent): void {
    if (this.#options.guide?.isRebuilding === true && event.text !== undefined && event.failed !== true) return
    if (event.type === 'departures' || event.type === 'lost-in-flight') this.scheduleDraw()
    if (event.type === 'fault') this.counts.faults++
    this.#tour.onEvent(event)
    const shown = isPrediction(event) ? [] : [event]
    const disagreement = this.#predictions.poll(this.#lab.scene)
    if (disagreement !== null) shown.push(disagreement)
    for (const each of shown) if (this.#transcript.addEvent(each, this.#options.now())) this.scheduleDraw()
    const tip = this.#twoLeaders.after(event, this.#lab.scene.mode)
    if (tip !== null) this.#transcript.note(tip)
  }

  #showHint(hint: PromptHint): void {
    this.#state = { ...this.#state, hint }
    this.scheduleDraw()
  }

  /** Adjusts the scroll offset, so that new rows do not move the text that the user has scrolled back to. */
  #keepScrollPosition(nowMs: number): void {
    const { items } = this.#transcript
    const { scroll, filter } = viewState(this.#state, LAB_VIEW)
    const columns = this.layout?.transcript.columns ?? 0
    const back = anchoredScrollOffset(this.#renderedItems, items, { back: scroll, filter, nowMs }, columns, this.#options.style)
    if (back !== scroll) this.#state = withView(this.#state, { scroll: back }, LAB_VIEW)
    this.#renderedItems = items
  }

  /** Shows the view that the lesson requests, but only when the request changes, so that the user can still choose another. */
  #followGuide(): void {
    const view = this.#options.guide?.view ?? null
    if (view === this.#guideView) return
    if (view !== null || this.#state.view === this.#guideView) this.#state = { ...this.#state, view: view ?? LAB_VIEW }
    this.#guideView = view
  }

  /** Polls the node only while its view is visible and not frozen. */
  #followNode(): void {
    const isLive = visibleView(this.#state) === NODE_VIEW && !this.#state.frozen && !this.leaving
    this.#nodeDetails?.follow(isLive ? this.#state.node : null)
  }

  protected frameOf(size: Area): ScreenFrame {
    const nowMs = this.#options.now()
    this.#transcript.reportSuppressed(nowMs)
    this.#keepScrollPosition(nowMs)
    this.#unfreezeOnRestart()
    this.#followGuide()
    this.#followNode()
    if (this.#state.hint === QUIT_HINT && nowMs >= this.#quitArmedUntilMs) this.#state = { ...this.#state, hint: null }
    const model = this.#model()
    this.#animate(model.scene)
    return buildFrame(model, size, this.#options.style)
  }
}
