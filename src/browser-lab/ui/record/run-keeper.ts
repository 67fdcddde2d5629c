/** Decides when the run of this tab is written to the record of its lesson. */
import type { LessonProgress } from '../../../course/lessons/progress.ts'
import type { LabState } from '../lab-state.ts'
import type { SavedRun } from '../saved-run.ts'
import { type RunChange, runToOffer, withChange, withoutRun } from './lesson-record.ts'
import type { RecordStore } from './record-store.ts'

/** One session's part in a record. A shared run and a free lab have no keeper. */
export class RunKeeper {
  readonly #store: RecordStore
  readonly #lesson: string
  readonly #caughtUpWith: SavedRun | undefined
  /** Progress is written together with the run that has made it. */
  #progress: LessonProgress | undefined

  constructor(store: RecordStore, lesson: string, caughtUpWith?: SavedRun) {
    this.#store = store
    this.#lesson = lesson
    this.#caughtUpWith = caughtUpWith
  }

  noteProgress(progress: LessonProgress): void {
    this.#progress = progress
  }

  /** Opening a link changes no record, until the student acts in its run. Returns what the page must tell her. */
  keep(change: Pick<RunChange, 'run' | 'isComplete' | 'result'>): Pick<LabState, 'offeredRun' | 'hasUnstoredWork'> {
    if (!change.run.isUntouched) {
      const whole = { ...change, progress: this.#progress, caughtUpWith: this.#caughtUpWith }
      this.#store.update(this.#lesson, (record) => withChange(record, whole))
      this.#progress = undefined
    }
    return { offeredRun: runToOffer(this.#store.read(this.#lesson), change.run), hasUnstoredWork: !this.#store.isStored }
  }

  discard(run: SavedRun): void {
    this.#store.update(this.#lesson, (record) => withoutRun(record, run))
  }
}
