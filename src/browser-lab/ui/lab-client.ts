/** The page's end of the worker: it starts sessions, sends the user's actions, and holds what the worker has reported. */

import { wordOfLink } from '../../marking/hand-in-words.ts'
import { messageOf } from '../../util/error-message.ts'
import { MAX_RUN_EVENTS } from '../diagram/run-event.ts'
import type { LessonView } from '../lesson/lesson-view.ts'
import type { View } from '../lesson/show-comment.ts'
import type { ColourScheme, FromWorker, Moment, SessionRequest, ToWorker } from '../messages.ts'
import type { PageContent } from '../pack/page-content.ts'
import { cardOf, linkOf, namesPictureAlone, parseLink, withFinishedNote, withView, withWord } from '../run/link.ts'
import { newRecording, type Recording, type Setup } from '../run/recording.ts'
import { isWorse, resultOf } from './challenge-result.ts'
import type { LabState } from './lab-state.ts'
import { LessonRuns } from './lesson-runs.ts'
import type { PageData } from './page-data.ts'
import { labDigestOf, recordingOf, type SavedRun, withOwnWord } from './saved-run.ts'
import { lessonOf, shownSetup } from './shown-lab.ts'
import { loadProgress, storeProgress } from './stored-progress.ts'
import { TerminalPane } from './terminal/terminal-pane.ts'

const MAX_HISTORY = 200
/** At this speed a message takes half a second, and an election a few seconds. */
const FIRST_SPEED = 'speed 1/20'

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
    historyEntry: 0,
    isPictureAlone: false,
    showsAll: false,
    chosenViews: null,
  }
  readonly #data: PageData
  readonly #listeners = new Set<(news: LabNews | null) => void>()
  readonly #lessonRuns = new LessonRuns(location.pathname)
  /** The runs to hand in. Only another finished run replaces one, or in a challenge one that is no worse. */
  readonly #finishedRuns = new LessonRuns(location.pathname, 'finished')
  /** Set during the replay of a saved run: what to do if it fails, and if it gives another run. */
  #resuming: { readonly onFailure: () => void; readonly onDifference?: () => void } | null = null
  /** The progress of this visit, in case the browser stores none. */
  #progress: Readonly<Record<string, string>> = {}
  #history: readonly string[] = []
  #worker: Worker | null = null
  #scheme: ColourScheme = 'light'

  constructor(data: PageData) {
    this.#data = data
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
        this.#open({ recording, waits: true, isShared: true, jump }, { ...view, link: { fragment, untilMs } }, wordOfLink(fragment))
      else this.#resume(setup, view, saved, jump)
    } catch (error) {
      this.#close(messageOf(error), { ...NO_RUN, ...view, session: this.state.session + 1, setup: null, link: { fragment, untilMs: 0 } })
    }
  }

  /** Starts a new run, and then gives it `lines`. After a shared run, the user's own run of the lesson is kept until the first input. */
  start(setup: Setup, lines?: readonly string[]): void {
    if ('lesson' in setup && !this.state.isShared) this.#lessonRuns.set(setup.lesson, null)
    this.#open(newRequest(setup, lines), this.#entryFor(setup))
  }

  /** Continues the user's own run of the lesson, finished or not, or else starts it. */
  openLesson(lesson: string): void {
    this.#resume({ lesson }, this.#entryFor({ lesson }))
  }

  /** Returns the user's own finished run of a lesson, or the best run of a challenge. */
  finishedRunOf(lesson: string): SavedRun | null {
    const stored = this.#finishedRuns.get(lesson)
    if (stored === null) return null
    const run = withOwnWord(stored)
    if (run !== stored) this.#finishedRuns.set(lesson, run)
    return { ...run, fragment: withWord(run.fragment, run.word) }
  }

  /** Opens the shown lesson in another of its modes, at the same card. */
  switchMode(inMode: string): void {
    const [lesson, jump] = [lessonOf(this.state), this.state.lesson?.index]
    if (lesson !== null) this.#open({ ...newRequest({ lesson, inMode }), jump }, this.#entryFor({ lesson, inMode }))
  }

  /** Starts the shown mode or lesson again, or opens the page's first lab if that could not be opened. */
  startAgain(): void {
    const { phase, scene } = this.state
    const setup = shownSetup(this.state)
    if (setup === null || (phase.name === 'closed' && scene === null)) this.#resume(this.#firstSetup, this.#entryFor(this.#firstSetup))
    else this.start(setup)
  }

  /** Runs commands as if they were pasted at the prompt. */
  submit(...lines: readonly string[]): void {
    this.send({ type: 'submit', lines })
  }

  send(message: ToWorker): void {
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

  /** Opens the first of these that works: the run of the history's entry, the user's stored run of the lesson, and a new run. */
  #resume(setup: Setup, change: Partial<LabState>, ofEntry: SavedRun | null = null, jump?: number): void {
    const saved = ofEntry ?? this.#storedRunOf(setup, jump !== undefined, change.hasLostRun !== true)
    const giveUp = (): void => {
      if ('lesson' in setup && ofEntry === null) this.#lessonRuns.set(setup.lesson, null)
      this.#resume(setup, { ...change, hasLostRun: true }, null, jump)
    }
    if (saved === null) this.#open({ ...newRequest(setup), jump }, change)
    else this.#continue(setup, withOwnWord(saved), change, giveUp, jump)
  }

  /** A lesson has one stored run, which may be of another mode. It will not do for a link that names a mode or a card. */
  #storedRunOf(setup: Setup, namesCard: boolean, mayBeFinished: boolean): SavedRun | null {
    if (!('lesson' in setup)) return null
    const saved = this.#lessonRuns.get(setup.lesson) ?? (mayBeFinished ? this.#finishedRuns.get(setup.lesson) : null)
    const stored = saved && recordingOf(saved)?.setup
    return stored && (namesCard || setup.inMode !== undefined) && linkOf(newRecording(stored)) !== linkOf(newRecording(setup))
      ? null
      : saved
  }

  /** Replays a saved run exactly. If the lesson was edited or the replay differs, it catches up with the run instead. */
  #continue(setup: Setup, saved: SavedRun, change: Partial<LabState>, onFailure: () => void, jump?: number): void {
    const { isShared, card = 0, labDigest, stepDigests } = saved
    const recording = recordingOf(saved)
    const catchUp = (recording: Recording): void => {
      // The saved card is left out, since an edit may have moved it.
      this.#open({ recording, isShared, jump, catchUp: { stepDigests } }, { ...change, saved, hasCaughtUp: true })
      this.#resuming = { onFailure }
    }
    if (recording === null) onFailure()
    else if (recording.inputs.length === 0 && !isShared) this.#open({ ...newRequest(setup), card, jump }, change)
    else if (labDigest !== labDigestOf(recording.setup, this.content)) catchUp(recording)
    else {
      this.#open({ recording, isShared, card, jump }, { ...change, saved })
      this.#resuming = { onFailure, onDifference: () => catchUp(recording) }
    }
  }

  /** Ending the old worker frees all its memory, and stops any computation. */
  #open(request: SessionRequest, change: Partial<LabState>, word?: string): void {
    this.#resuming = null
    this.#worker?.terminate()
    const worker = this.#data.startWorker()
    this.#worker = worker
    worker.onmessage = ({ data }: MessageEvent<FromWorker>) => worker === this.#worker && this.#receive(data, request)
    worker.onerror = ({ message }) => worker === this.#worker && this.#close(message ?? 'the browser could not start the worker')
    const { content } = this.#data
    const progress = { ...this.#progress, ...loadProgress() }
    this.send({ type: 'open', request, content, progress, history: this.#history, size: this.terminal.size, scheme: this.#scheme })
    this.send({ type: 'visibility', isHidden: document.hidden })
    const { recording, isShared = false } = request
    const { setup } = recording
    const saved = withOwnWord({ fragment: linkOf(recording), labDigest: labDigestOf(setup, content), isShared, word })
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
        this.#keepProgress(message.files)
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
        this.#tell({ type: 'link', fragment: withView(this.#withNotes(message.fragment), this.state.isPictureAlone) })
        break
      case 'stopped':
        this.#forgetLessonRun()
        this.#update({ phase: { name: 'stopped', why: message.why } })
        break
      case 'closed':
        this.#forgetLessonRun()
        this.#close(message.why)
        break
      default:
        this.#tell(message)
    }
  }

  #withNotes(run: string): string {
    const [lesson, view] = [lessonOf(this.state), this.state.lesson]
    if (lesson === null) return run
    const fragment = withWord(run, this.state.saved?.word)
    const finished = this.#finishedRuns.get(lesson)
    const isAsGood = view !== null && finished?.result !== undefined && !isWorse(resultOf(view), finished.result)
    return finished === null || isAsGood ? fragment : withFinishedNote(fragment)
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
    else if (request.catchUp !== undefined) this.#open(request, { link, hasCaughtUp: true }, saved?.word)
    else this.#open({ ...request, isShared }, { historyEntry: historyEntry + 1 }, saved?.word)
  }

  /** If a lesson is open in several tabs, the stored run is that of the tab with the latest input. */
  #save(
    { fragment, stepDigests, hasInput, isLessonOver, hasAllAnswers }: Extract<FromWorker, { readonly type: 'checkpoint' }>,
    setup: Setup,
  ): void {
    const [before, lesson] = [this.state.saved, lessonOf(this.state)]
    if (before === null) return
    const saved = { ...before, fragment, labDigest: labDigestOf(setup, this.content), stepDigests }
    if (lesson !== null && !saved.isShared) {
      if (hasAllAnswers) this.#finishedRuns.set(lesson, saved)
      if (hasInput && !isLessonOver) this.#lessonRuns.set(lesson, saved)
      else this.#lessonRuns.replace(lesson, before, isLessonOver ? null : saved)
    }
    this.#update({ saved })
  }

  /** A run that cannot go on would fail again on the next visit. */
  #forgetLessonRun(): void {
    const [saved, lesson] = [this.state.saved, lessonOf(this.state)]
    if (saved !== null && lesson !== null) this.#lessonRuns.replace(lesson, saved, null)
  }

  #showLesson(lesson: LessonView): void {
    const { saved, lesson: before } = this.state
    this.#keepBestRun(lesson)
    this.#update({
      lesson,
      ...(saved !== null && saved.card !== lesson.index && { saved: { ...saved, card: lesson.index } }),
      ...(`${before?.direction.views ?? []}` !== `${lesson.direction.views}` && { chosenViews: null }),
    })
  }

  /** The latest checkpoint is never behind the card, so it has the moves that the card shows. */
  #keepBestRun(view: LessonView): void {
    const [saved, challenge, result] = [this.state.saved, lessonOf(this.state), resultOf(view)]
    if (saved === null || saved.isShared || challenge === null || result === null) return
    if (!isWorse(result, this.#finishedRuns.get(challenge)?.result)) this.#finishedRuns.set(challenge, { ...saved, result })
  }

  #show(moment: Moment): void {
    const { scene, link } = this.state
    this.#update({ moment, scene: moment.scene ?? scene, link: link !== null && moment.endMs > link.untilMs ? null : link })
  }

  #keepProgress(files: Readonly<Record<string, string>>): void {
    const isFirst = Object.keys(this.#progress).length === 0
    this.#progress = { ...this.#progress, ...files }
    if (!storeProgress(files) && isFirst)
      this.#tell({ type: 'declined', why: 'this browser does not let the page store your progress. It is lost when you close the page' })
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
