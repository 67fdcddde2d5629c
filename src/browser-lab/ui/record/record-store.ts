/** The only writer of the lessons' records. Each record is one item of the browser's storage, so a write is whole or does not happen. */
import { type LessonProgress, PROGRESS_VERSION, validateProgress } from '../../../course/lessons/progress.ts'
import { isSavedRun } from '../saved-run.ts'
import { earlierRecords, parseItem } from './earlier-stores.ts'
import { EMPTY_RECORD, type LessonRecord, mergeRecords } from './lesson-record.ts'

export class RecordStore {
  readonly #path: string
  readonly #lessons: readonly string[]
  /** The records that a full or refused storage lacks. They last for this visit, and are tried again at each change. */
  readonly #unstored = new Map<string, LessonRecord>()

  /**
   * Two pages of one site can have different lessons of the same name, so each path has its own records.
   * `labDigests` has the page's lessons, by name.
   */
  constructor(path: string, labDigests: ReadonlyMap<string, number>) {
    this.#path = path
    this.#lessons = [...labDigests.keys()]
    const unrecorded = [...labDigests].filter(([lesson]) => this.#load(lesson) === null)
    for (const [lesson, record] of earlierRecords(path, new Map(unrecorded))) this.update(lesson, () => record)
  }

  /** Whether all changes have reached the storage. */
  get isStored(): boolean {
    return this.#unstored.size === 0
  }

  /** Reads the storage each time, since another tab may have written to it. */
  read(lesson: string): LessonRecord {
    const stored = this.#load(lesson) ?? EMPTY_RECORD
    const unstored = this.#unstored.get(lesson)
    return unstored === undefined ? stored : mergeRecords(stored, unstored)
  }

  /** Returns the progress of each lesson that has some. */
  progress(): ReadonlyMap<string, LessonProgress> {
    const byLesson = new Map<string, LessonProgress>()
    for (const lesson of this.#lessons) {
      const { progress } = this.read(lesson)
      if (progress !== null) byLesson.set(lesson, progress)
    }
    return byLesson
  }

  update(lesson: string, change: (record: LessonRecord) => LessonRecord): void {
    this.#write(lesson, change(this.read(lesson)))
    if (this.#unstored.has(lesson)) return
    for (const other of [...this.#unstored.keys()]) this.#write(other, this.read(other))
  }

  #write(lesson: string, record: LessonRecord): void {
    const progress = record.progress && { version: PROGRESS_VERSION, ...record.progress }
    try {
      localStorage.setItem(this.#keyOf(lesson), JSON.stringify({ ...record, progress }))
      this.#unstored.delete(lesson)
    } catch {
      this.#unstored.set(lesson, record)
    }
  }

  /** Keeps the intact parts of a damaged record. */
  #load(lesson: string): LessonRecord | null {
    const item = parseItem(this.#keyOf(lesson))
    if (item === null) return null
    const { progress, runs, handIn }: Record<string, unknown> = Object(item)
    return {
      progress: validateProgress(progress),
      runs: Array.isArray(runs) ? runs.filter(isSavedRun) : [],
      handIn: isSavedRun(handIn) ? handIn : null,
    }
  }

  #keyOf(lesson: string): string {
    return `splitbrain/record${this.#path}#${lesson}`
  }
}
