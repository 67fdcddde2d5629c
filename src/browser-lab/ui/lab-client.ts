/** The page's end of the worker: it starts sessions, sends the user's actions, and holds what the worker has reported. */

import { wordOfLink } from '../../marking/hand-in-words.ts'
import { messageOf } from '../../util/error-message.ts'
import { MAX_RUN_EVENTS } from '../diagram/run-event.ts'
import { type ChallengeResult, isWorse } from '../lesson/challenge-result.ts'
import type { LessonView } from '../lesson/lesson-view.ts'
import type { View } from '../lesson/show-comment.ts'
import type { ColourScheme, FromWorker, Moment, SessionRequest, ToWorker } from '../messages.ts'
import type { PageContent } from '../pack/page-content.ts'
import { cardOf, linkOf, namesPictureAlone, parseLink, withFinishedNote, withView, withWord } from '../run/link.ts'
import { newRecording, type Recording, type Setup } from '../run/recording.ts'
import type { LabState } from './lab-state.ts'
import type { PageData } from './page-data.ts'
import { type LessonRecord, type RunChange, runToContinue } from './record/lesson-record.ts'
import { RecordStore } from './record/record-store.ts'
import { RunKeeper } from './record/run-keeper.ts'
import { labDigestOf, labDigestsOf, recordingOf, type SavedRun, withOwnWord } from './saved-run.ts'
import { lessonOf, shownSetup } from './shown-lab.ts'
import { TerminalPane } from './terminal/terminal-pane.ts'

const MAX_HISTORY = 200
/** At this speed a message takes half a second, and an election a few seconds. */
const FIRST_SPEED = 'speed 1/20'
/** The messages with which the user acts in a run. */
const ACTIONS: readonly ToWorker['type'][] = ['keys', 'submit', 'lesson']

/** What happens once, and is no part of the state. */
export type LabNews = Extract<FromWorker, { readonly type: 'link' | 'lab' | 'declined' }>

const NO_RUN = {
  scene: null,
  moment: null,
  lesson: null,
  log: [],
  marks: [],
  differsFrom: null,
  link: null,
  saved: null,
  offeredRun: null,
  isShared: false,
  hasLostRun: false,
  hasCaughtUp: false,
} as const

export class LabClient {
  readonly terminal = new TerminalPane(
    (text) => this.send({ type: 'keys', text }),
    () => this.#sendView(),
  )
  state: LabState = {
    ...NO_RUN,
    session: 0,
    phase: { name: 'starting' },
    setup: null,
    lessons: [],
    hasUnstoredWork: false,
    historyEntry: 0,
    isPictureAlone: false,
    showsAll: false,
    chosenViews: null,
  }
  readonly #data: PageData
  readonly #listeners = new Set<(news: LabNews | null) => void>()
  readonly #records: RecordStore
  /** Null in a free lab and in a shared run. */
  #keeper: RunKeeper | null = null
  /** Set during the replay of a saved run: what to do if it fails, and if it gives another run. */
  #resuming: { readonly onFailure: () => void; readonly onDifference?: () => void } | null = null
  #history: readonly string[] = []
  #worker: Worker | null = null
  #scheme: ColourScheme = 'light'

  constructor(data: PageData) {
    this.#data = data
    this.#records = new RecordStore(location.pathname, labDigestsOf(data.content))
    document.addEventListener('visibilitychange', () => this.send({ type: 'visibility', isHidden: document.hidden }))
  }

  get content(): PageContent {
    return this.#data.content
  }

  /** The listener gets null for a change of `state`. Returns a function that removes it. */
  listen(listener: (news: LabNews | null) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Opens what the fragment of a URL names, or else the page's first lab. `saved` is the run that this address showed before. */
  openLink(fragment: string, saved: SavedRun | null = null): void {
    const view = { isPictureAlone: namesPictureAlone(fragment) }
    try {
      const recording = withView(fragment, false) === '' ? newRecording(this.#firstSetup) : parseLink(fragment)
      const { setup, untilMs } = recording
      const jump = cardOf(fragment)
      if (untilMs > 0)
        this.#open(
          { recording, waits: true, isShared: true, jump },
          { ...view, link: { fragment, untilMs } },
          { word: wordOfLink(fragment) },
        )
      else this.#resume(setup, view, saved, jump)
    } catch (error) {
      this.#close(messageOf(error), { ...NO_RUN, ...view, session: this.state.session + 1, setup: null, link: { fragment, untilMs: 0 } })
    }
  }

  /** Starts a new run, and then gives it `lines`. The stored runs of a lesson stay. */
  start(setup: Setup, lines?: readonly string[]): void {
    this.#open(newRequest(setup, lines), this.#entryFor(setup))
  }

  /** Continues this stored run of the lesson, or the latest one, finished or not. Without one, it starts the lesson. */
  openLesson(lesson: string, run: SavedRun | null = null): void {
    const setup = (run && recordingOf(run)?.setup) ?? { lesson }
    this.#resume(setup, this.#entryFor(setup), run)
  }

  recordOf(lesson: string): LessonRecord {
    return this.#records.read(lesson)
  }

  /** Opens the shown lesson in another of its modes, at the same card. */
  switchMode(inMode: string): void {
    const [lesson, jump] = [lessonOf(this.state), this.state.lesson?.index]
    if (lesson !== null) this.#resume({ lesson, inMode }, this.#entryFor({ lesson, inMode }), null, jump)
  }

  /** Discards the shown run and starts its mode or lesson again, or opens the page's first lab if that could not be opened. */
  startAgain(): void {
    const { phase, scene, saved } = this.state
    const setup = shownSetup(this.state)
    if (setup === null || (phase.name === 'closed' && scene === null)) {
      this.#resume(this.#firstSetup, this.#entryFor(this.#firstSetup))
      return
    }
    if (saved !== null) this.#keeper?.discard(saved)
    this.start(setup)
  }

  /** Runs commands as if they were pasted at the prompt. */
  submit(...lines: readonly string[]): void {
    this.send({ type: 'submit', lines })
  }

  send(message: ToWorker): void {
    const { saved } = this.state
    if (saved?.isUntouched && ACTIONS.includes(message.type)) this.#update({ saved: { ...saved, isUntouched: undefined } })
    this.#worker?.postMessage(message)
  }

  setPictureAlone(isPictureAlone: boolean): void {
    this.#update({ isPictureAlone })
  }

  /** Null returns to the lesson's choice. */
  chooseViews(chosenViews: readonly View[] | null): void {
    this.#update({ chosenViews })
  }

  showAll(): void {
    this.#update({ showsAll: true })
  }

  setScheme(scheme: ColourScheme): void {
    this.#scheme = scheme
    this.terminal.setScheme(scheme)
    this.#sendView()
  }

  #sendView(): void {
    this.send({ type: 'view', size: this.terminal.size, scheme: this.#scheme })
  }

  get #firstSetup(): Setup {
    const { firstLesson, modes } = this.content
    return firstLesson === null ? { mode: modes[0]?.name ?? '' } : { lesson: firstLesson }
  }

  /** Each other mode or lesson gets an entry in the browser's history, and so does a run after a shared one. */
  #entryFor(next: Setup): Partial<LabState> {
    const { setup, isShared, historyEntry } = this.state
    const isSame = setup !== null && !isShared && linkOf(newRecording(setup)) === linkOf(newRecording(next))
    return isSame ? {} : { historyEntry: historyEntry + 1, chosenViews: null }
  }

  /** Opens the first of these that works: the given run, the user's stored run of the lesson, and a new run. A run that fails stays stored. */
  #resume(setup: Setup, change: Partial<LabState>, given: SavedRun | null = null, jump?: number): void {
    const stored = 'lesson' in setup ? runToContinue(this.recordOf(setup.lesson), { inMode: setup.inMode, card: jump }) : undefined
    const openFirst = ([run, ...others]: readonly SavedRun[], shown: Partial<LabState>): void => {
      if (run === undefined) this.#open({ ...newRequest(setup), jump }, shown, { isUntouched: true })
      else this.#continue(withOwnWord(run), shown, () => openFirst(others, { ...shown, hasLostRun: true }), jump)
    }
    const isAnother = stored !== undefined && stored.fragment !== given?.fragment
    openFirst([...(given === null ? [] : [given]), ...(isAnother ? [stored] : [])], change)
  }

  /** Replays a saved run exactly. If the lesson was edited or the replay differs, it catches up with the run instead. */
  #continue(stored: SavedRun, change: Partial<LabState>, onFailure: () => void, linkedCard?: number): void {
    const { isShared, card = 0, labDigest, stepDigests } = stored
    // A jump to the run's own card would run that card's step.
    const jump = linkedCard === card ? undefined : linkedCard
    const saved: SavedRun = jump === undefined ? stored : { ...stored, isUntouched: true }
    const recording = recordingOf(saved)
    // An edit of the lesson may have moved the saved card, so only a replay that differs keeps it.
    const catchUp = (recording: Recording, place: Pick<SessionRequest, 'card'> = {}): void => {
      this.#open({ recording, isShared, ...place, jump, catchUp: { stepDigests } }, { ...change, saved, hasCaughtUp: true })
      this.#resuming = { onFailure }
    }
    if (recording === null) onFailure()
    else if (recording.inputs.length === 0 && !isShared) {
      const { defaults: _, ...setup } = recording.setup
      this.#open({ ...newRequest(setup), card, jump }, change, { word: saved.word, isUntouched: saved.isUntouched })
    } else if (labDigest !== labDigestOf(recording.setup, this.content)) catchUp(recording)
    else {
      this.#open({ recording, isShared, card, jump }, { ...change, saved })
      this.#resuming = { onFailure, onDifference: () => catchUp(recording, { card }) }
    }
  }

  /** Ending the old worker frees all its memory, and stops any computation. */
  #open(request: SessionRequest, change: Partial<LabState>, notes: Pick<SavedRun, 'word' | 'isUntouched'> = {}): void {
    this.#resuming = null
    this.#worker?.terminate()
    const worker = this.#data.startWorker()
    this.#worker = worker
    worker.onmessage = ({ data }: MessageEvent<FromWorker>) => worker === this.#worker && this.#receive(data, request)
    worker.onerror = ({ message }) => worker === this.#worker && this.#close(message ?? 'the browser could not start the worker')
    const { content } = this.#data
    const progress = this.#records.progress()
    this.send({ type: 'open', request, content, progress, history: this.#history, size: this.terminal.size, scheme: this.#scheme })
    this.send({ type: 'visibility', isHidden: document.hidden })
    const { recording, isShared = false } = request
    const { setup } = recording
    const saved = withOwnWord({ fragment: linkOf(recording), labDigest: labDigestOf(setup, content), isShared, ...notes })
    const caughtUpWith = request.catchUp === undefined ? undefined : (change.saved ?? undefined)
    this.#keeper = 'lesson' in setup && !isShared ? new RunKeeper(this.#records, setup.lesson, caughtUpWith) : null
    this.#update({ ...NO_RUN, session: this.state.session + 1, phase: { name: 'starting' }, setup, saved, isShared, ...change })
  }

  #receive(message: FromWorker, { recording }: SessionRequest): void {
    const fallback = this.#fallbackFor(message)
    if (fallback !== undefined) {
      fallback()
      return
    }
    switch (message.type) {
      case 'output':
        this.terminal.write(message.text)
        break
      case 'replaying':
        this.#update({ phase: { name: 'replaying', atMs: message.atMs, untilMs: message.untilMs } })
        break
      case 'ready':
        this.#resuming = null
        this.#update({ phase: { name: 'running' }, differsFrom: message.differs ? (recording.origin?.build ?? '') : null })
        if (this.state.saved !== null) this.#keep({ run: this.state.saved })
        break
      case 'moment':
        this.#show(message.moment)
        break
      case 'lesson':
        this.#showLesson(message.view)
        break
      case 'events':
        this.#update({ log: [...this.state.log, ...message.events].sort((a, b) => a.atMs - b.atMs).slice(-MAX_RUN_EVENTS) })
        break
      case 'marks':
        this.#update({ marks: message.marks })
        break
      case 'lessons':
        this.#update({ lessons: message.lessons })
        break
      case 'progress':
        this.#keeper?.noteProgress(message.progress)
        break
      case 'typed':
        this.#history = [...this.#history, message.line].slice(-MAX_HISTORY)
        break
      case 'checkpoint':
        this.#save(message, recording.setup)
        break
      case 'reopen':
        this.#reopen(message.request)
        break
      case 'link':
        this.#tell({ ...message, fragment: withView(this.#withNotes(message.fragment, message.result), this.state.isPictureAlone) })
        break
      case 'stopped':
        this.#update({ phase: { name: 'stopped', why: message.why } })
        break
      case 'closed':
        this.#close(message.why)
        break
      default:
        this.#tell(message)
    }
  }

  #withNotes(run: string, result: ChallengeResult | null): string {
    const lesson = lessonOf(this.state)
    if (lesson === null) return run
    const fragment = withWord(run, this.state.saved?.word)
    const { handIn } = this.recordOf(lesson)
    const isAsGood = handIn?.result !== undefined && !isWorse(result, handIn.result)
    return handIn === null || isAsGood ? fragment : withFinishedNote(fragment)
  }

  #fallbackFor(message: FromWorker): (() => void) | undefined {
    if (message.type === 'closed') return this.#resuming?.onFailure
    return message.type === 'ready' && message.differs ? this.#resuming?.onDifference : undefined
  }

  /**
   * An input in the past gets a new entry in the browser's history, so that Back returns to the abandoned run. The link of a lesson that
   * has changed keeps its entry.
   */
  #reopen(request: SessionRequest): void {
    const { isShared, historyEntry, link, saved } = this.state
    if (request.recording.origin === undefined) this.start(request.recording.setup)
    else if (request.catchUp !== undefined) this.#open(request, { link, hasCaughtUp: true }, { word: saved?.word })
    else this.#open({ ...request, isShared }, { historyEntry: historyEntry + 1 }, { word: saved?.word })
  }

  #save({ fragment, stepDigests, isComplete, result }: Extract<FromWorker, { readonly type: 'checkpoint' }>, setup: Setup): void {
    const before = this.state.saved
    if (before === null) return
    const run = { ...before, fragment, labDigest: labDigestOf(setup, this.content), stepDigests }
    this.#keep({ run, isComplete, result: result ?? undefined })
  }

  #showLesson(lesson: LessonView): void {
    const { saved, lesson: before, phase } = this.state
    const { index: card, mode } = lesson
    this.#update({ lesson, ...(`${before?.direction.views ?? []}` !== `${lesson.direction.views}` && { chosenViews: null }) })
    if (saved === null || (saved.card === card && saved.mode === mode)) return
    const run = { ...saved, card, mode }
    // A replay may still turn out to differ.
    if (phase.name === 'starting' || phase.name === 'replaying') this.#update({ saved: run })
    else this.#keep({ run })
  }

  #keep(change: Pick<RunChange, 'run' | 'isComplete' | 'result'>): void {
    const stored = this.#keeper?.keep(change)
    this.#update({ saved: change.run, ...stored })
  }

  #show(moment: Moment): void {
    const { scene, link } = this.state
    this.#update({ moment, scene: moment.scene ?? scene, link: link !== null && moment.endMs > link.untilMs ? null : link })
  }

  #close(why: string, change: Partial<LabState> = {}): void {
    this.#worker?.terminate()
    this.#worker = null
    this.#update({ ...change, saved: null, phase: { name: 'closed', why } })
  }

  #update(change: Partial<LabState>): void {
    this.state = { ...this.state, ...change }
    this.#tell(null)
  }

  #tell(news: LabNews | null): void {
    for (const listener of this.#listeners) listener(news)
  }
}

/** A lesson sets its own speed. */
function newRequest(setup: Setup, lines: readonly string[] = 'mode' in setup ? [FIRST_SPEED] : []): SessionRequest {
  return { recording: newRecording(setup), next: { lines } }
}
