/** Fills the worker's files in memory with the page's lessons and the user's progress. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { LessonProgress } from '../../course/lessons/progress.ts'
import { progressFolder, saveProgress } from '../../course/lessons/progress-store.ts'
import { stateFolder } from '../../util/io/state-folder.ts'
import { PACKAGE_FOLDER } from '../pack/page-content.ts'

export const PROGRESS = progressFolder(stateFolder({}))

export function installFiles(ofPackage: Readonly<Record<string, string>>, progress: ReadonlyMap<string, LessonProgress>): void {
  for (const [name, text] of Object.entries(ofPackage)) {
    mkdirSync(dirname(join(PACKAGE_FOLDER, name)), { recursive: true })
    writeFileSync(join(PACKAGE_FOLDER, name), text)
  }
  for (const [lesson, ofLesson] of progress) saveProgress(PROGRESS, lesson, ofLesson)
}
