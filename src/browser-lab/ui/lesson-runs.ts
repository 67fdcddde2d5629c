/** Keeps the user's own run of each lesson for a later visit. If the browser refuses storage, they last for this visit. */
import { LIMITS } from '../run/recording.ts'
import { isSavedRun, type SavedRun } from './saved-run.ts'

export const MAX_LESSON_RUNS = 20

interface LessonRun {
  readonly lesson: string
  readonly run: SavedRun
}

export class LessonRuns {
  readonly #key: string
  readonly #maxRuns: number
  /** Set while the storage lacks the latest change. */
  #unstored: readonly LessonRun[] | null = null

  /** Two pages of one site can have different lessons of the same name, so each path has its own runs. */
  constructor(path: string, kind: 'runs' | 'finished' = 'runs') {
    this.#key = `splitbrain/${kind}${path}`
    this.#maxRuns = kind === 'runs' ? MAX_LESSON_RUNS : Number.POSITIVE_INFINITY
  }

  get(lesson: string): SavedRun | null {
    return this.#read().find((each) => each.lesson === lesson)?.run ?? null
  }

  /** Null forgets the lesson's run. The oldest runs are dropped, so that all together are no longer than one link may be. */
  set(lesson: string, run: SavedRun | null): void {
    const others = this.#read().filter((each) => each.lesson !== lesson)
    const runs = (run === null ? others : [{ lesson, run }, ...others]).slice(0, this.#maxRuns)
    while (runs.reduce((sum, each) => sum + each.run.fragment.length, 0) > LIMITS.linkLength) runs.pop()
    try {
      localStorage.setItem(this.#key, JSON.stringify(runs))
      this.#unstored = null
    } catch {
      this.#unstored = runs
    }
  }

  /** Like `set`, but only if the stored run is still `before`. Another tab may have stored a newer one. */
  replace(lesson: string, before: SavedRun, run: SavedRun | null): void {
    if (!before.isShared && this.get(lesson)?.fragment === before.fragment) this.set(lesson, run)
  }

  /** Returns the newest first. */
  #read(): readonly LessonRun[] {
    try {
      const runs: unknown = this.#unstored ?? JSON.parse(localStorage.getItem(this.#key) ?? '[]')
      return Array.isArray(runs) ? runs.filter((each) => isSavedRun(each?.run)) : []
    } catch {
      return []
    }
  }
}
