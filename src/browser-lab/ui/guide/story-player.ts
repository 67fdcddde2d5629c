/** Connects the story to the client. The story ends with its session, unless the browser's history has kept its progress. */
import type { LabClient } from '../lab-client.ts'
import { recordingOf } from '../saved-run.ts'
import { isInPast, lessonOf } from '../shown-lab.ts'
import {
  FIRST_LINES,
  FIRST_PROGRESS,
  followRun,
  goBack,
  goNext,
  resumeAfter,
  type StoryMove,
  type StoryProgress,
} from './story-progress.ts'

export class StoryPlayer {
  readonly #client: LabClient
  readonly #listeners = new Set<() => void>()
  /** While `isResuming`, the client still replays the run that the progress belongs to. */
  #playing: { readonly session: number; readonly progress: StoryProgress; readonly isResuming: boolean } | null = null

  constructor(client: LabClient) {
    this.#client = client
    client.listen(() => this.#follow())
  }

  /** Null outside the story. */
  get progress(): StoryProgress | null {
    return this.#playing?.progress ?? null
  }

  /** Returns a function that removes the listener. */
  listen(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  start(): void {
    this.#client.start({ mode: 'dynamo' }, FIRST_LINES)
    this.#keep(FIRST_PROGRESS)
  }

  /** Call this right after the client has opened an entry of the browser's history, with the progress that it holds. */
  resume(progress: StoryProgress | null): void {
    this.#keep(progress, true)
  }

  next(): void {
    this.#perform(goNext)
  }

  back(): void {
    this.#perform(goBack)
  }

  leave(): void {
    this.#keep(null)
    if (!isInPast(this.#client.state)) this.#client.send({ type: 'hold', isHeld: false })
  }

  #follow(): void {
    if (this.#playing === null) return
    const { session, progress, isResuming } = this.#playing
    const { state } = this.#client
    // Another version of the page may not repeat the run, and the captions may then be false.
    const isOtherRun = isResuming && lessonOf(state) === null && (state.hasCaughtUp || state.hasLostRun)
    if (state.session !== session && !isOtherRun) this.#keep(null)
    else if (!isResuming) this.#perform(followRun)
    else if (state.phase.name === 'running') {
      const recording = isOtherRun || state.saved === null ? null : recordingOf(state.saved)
      const move = recording && resumeAfter(progress, recording)
      if (move === null) this.start()
      else this.#make(move)
    }
  }

  #perform(decide: typeof followRun): void {
    const move = this.#playing?.isResuming === false ? decide(this.#playing.progress, this.#client.state) : null
    if (move !== null) this.#make(move)
  }

  #make({ progress, messages }: StoryMove): void {
    this.#keep(progress)
    for (const message of messages) this.#client.send(message)
  }

  #keep(progress: StoryProgress | null, isResuming = false): void {
    this.#playing = progress && { session: this.#client.state.session, progress, isResuming }
    for (const listener of this.#listeners) listener()
  }
}
