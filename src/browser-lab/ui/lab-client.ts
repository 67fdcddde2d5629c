/** The page's end of the worker: it starts sessions, sends the user's actions, and holds what the worker has reported. */
import { messageOf } from '../../util/error-message.ts'
import type { ColourScheme, FromWorker, Moment, SessionRequest, ToWorker } from '../messages.ts'
import type { PageContent } from '../pack/page-content.ts'
import { parseLink } from '../run/link.ts'
import { newRecording, type Setup } from '../run/recording.ts'
import type { LabState } from './lab-state.ts'
import type { PageData } from './page-data.ts'
import { shownSetup } from './shown-lab.ts'
import { loadProgress, storeProgress } from './stored-progress.ts'
import { TerminalPane } from './terminal/terminal-pane.ts'

const MAX_HISTORY = 200
/** At this speed a message takes half a second, and an election a few seconds. */
const FIRST_SPEED = 'speed 1/20'

/** What happens once, and is no part of the state. */
export type LabNews = Extract<FromWorker, { readonly type: 'link' | 'lab' | 'declined' }>

const NO_RUN = { scene: null, moment: null, marks: [], differsFrom: null } as const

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
    link: null,
    isShared: false,
    isPictureAlone: false,
  }
  readonly #data: PageData
  readonly #listeners = new Set<(news: LabNews | null) => void>()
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

  /** Opens what the fragment of a URL names. An empty one opens the page's first lab. */
  openLink(fragment: string): void {
    const { firstLesson, modes } = this.#data.content
    try {
      const first = firstLesson === null ? { mode: modes[0]?.name ?? '' } : { lesson: firstLesson }
      const recording = fragment === '' ? newRecording(first) : parseLink(fragment)
      if (recording.untilMs === 0) this.start(recording.setup)
      else this.#open({ recording, waits: true }, { fragment, untilMs: recording.untilMs })
    } catch (error) {
      this.#close(messageOf(error), { ...NO_RUN, session: this.state.session + 1, setup: null, link: { fragment, untilMs: 0 } })
    }
  }

  /** Starts a new run, and then gives it `lines`. A lesson sets its own speed. */
  start(setup: Setup, lines: readonly string[] = 'mode' in setup ? [FIRST_SPEED] : []): void {
    this.#open({ recording: newRecording(setup), next: { lines } })
  }

  openLesson(lesson: string): void {
    this.start({ lesson })
  }

  /** Starts the shown mode or lesson again, or the page's first lab if that could not be opened. */
  startAgain(): void {
    const { phase, scene } = this.state
    const setup = shownSetup(this.state)
    if (setup === null || (phase.name === 'closed' && scene === null)) this.openLink('')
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

  setScheme(scheme: ColourScheme): void {
    this.#scheme = scheme
    this.terminal.setScheme(scheme)
    this.#sendView()
  }

  #sendView(): void {
    this.send({ type: 'view', size: this.terminal.size, scheme: this.#scheme })
  }

  /** Ending the old worker frees all its memory, and stops any computation. */
  #open(request: SessionRequest, link: LabState['link'] = null): void {
    this.#worker?.terminate()
    const worker = this.#data.startWorker()
    this.#worker = worker
    worker.onmessage = ({ data }: MessageEvent<FromWorker>) => worker === this.#worker && this.#receive(data, request)
    worker.onerror = ({ message }) => worker === this.#worker && this.#close(message ?? 'the browser could not start the worker')
    const { content } = this.#data
    const progress = { ...this.#progress, ...loadProgress() }
    this.send({ type: 'open', request, content, progress, history: this.#history, size: this.terminal.size, scheme: this.#scheme })
    this.send({ type: 'visibility', isHidden: document.hidden })
    this.#update({
      ...NO_RUN,
      session: this.state.session + 1,
      phase: { name: 'starting' },
      setup: request.recording.setup,
      link,
      isShared: link !== null,
    })
  }

  #receive(message: FromWorker, { recording }: SessionRequest): void {
    switch (message.type) {
      case 'output':
        this.terminal.write(message.text)
        break
      case 'replaying':
        this.#update({ phase: { name: 'replaying', atMs: message.atMs, untilMs: message.untilMs } })
        break
      case 'ready':
        this.#update({ phase: { name: 'running' }, differsFrom: message.differs ? (recording.origin?.build ?? '') : null })
        break
      case 'moment':
        this.#show(message.moment)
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
      case 'reopen':
        // The address bar keeps this link in the browser's history, so that Back returns to the abandoned run.
        if (message.abandoned !== undefined) this.#update({ link: { fragment: message.abandoned, untilMs: 0 } })
        this.#open(message.request)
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
    this.#update({ ...change, phase: { name: 'closed', why } })
  }

  #update(change: Partial<LabState>): void {
    this.state = { ...this.state, ...change }
    this.#tell(null)
  }

  #tell(news: LabNews | null): void {
    for (const listener of this.#listeners) listener(news)
  }
}
