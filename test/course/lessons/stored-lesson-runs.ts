/** The runs that earlier pages stored after each input of the table lessons. See `fixtures/releases/README.md`. */
import { readFileSync } from 'node:fs'
import type { SavedRun } from '../../../src/browser-lab/ui/saved-run.ts'

export interface StoredLessonRun {
  readonly release: string
  readonly lesson: string
  /** The number of inputs in the run. */
  readonly number: number
  /** The button of the last input. */
  readonly action: string
  /** The counts of the stored progress. */
  readonly steps: number
  readonly of: number | undefined
  readonly right: number
  readonly isOver: boolean
  readonly run: SavedRun
}

export const STORED_LESSON_RUNS: readonly StoredLessonRun[] = ['4a9cd0ab', '840f1d07'].flatMap((release) => {
  const runs = JSON.parse(readFileSync(new URL(`../../fixtures/releases/${release}/stored/lesson-runs.json`, import.meta.url), 'utf8'))
  return runs.map((run, at) => ({ ...run, release, number: at + 1 - runs.findIndex(({ lesson }) => lesson === run.lesson) }))
})
