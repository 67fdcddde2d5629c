/**
 * Stores each lesson's progress in its own file, which is replaced atomically. Saves of different lessons cannot conflict, and a corrupt
 * file affects only one lesson.
 */

import { mkdirSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { writeFileAtomically } from '../../util/io/atomic-write.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { systemReasonOf } from '../../util/io/environment-errors.ts'
import { type LessonProgress, mergeProgress, PROGRESS_VERSION, progressFileName, validateProgress } from './progress.ts'

/** Size limit for a progress file, far above that of any valid one. */
const MAX_FILE_BYTES = 10_000

export function progressFolder(state: string): string {
  return join(state, 'progress')
}

/** Returns progress by lesson name. Unreadable files and unknown versions are ignored. */
export function readProgress(folder: string): ReadonlyMap<string, LessonProgress> {
  let files: readonly string[]
  try {
    files = readdirSync(folder).filter((file) => file.endsWith('.json'))
  } catch {
    return new Map()
  }
  const found = files.flatMap((file): [string, LessonProgress][] => {
    const progress = readProgressFile(join(folder, file))
    return progress === null ? [] : [[lessonNameOf(file), progress]]
  })
  return new Map(found)
}

/** Saves progress, but a finished lesson stays finished and its best score is kept. Returns an error message, or null on success. */
export function saveProgress(folder: string, name: string, progress: LessonProgress): string | null {
  const file = join(folder, progressFileName(name))
  const before = readProgressFile(file)
  const merged = before === null ? progress : mergeProgress(before, progress)
  try {
    mkdirSync(folder, { recursive: true, mode: 0o700 })
    writeFileAtomically(file, `${JSON.stringify({ version: PROGRESS_VERSION, ...merged })}\n`, { mode: 0o600 })
    return null
  } catch (error) {
    return `progress cannot be saved in ${folder}: ${systemReasonOf(error)}; set XDG_STATE_HOME to use another folder`
  }
}

function lessonNameOf(file: string): string {
  return file.slice(0, -'.json'.length).replaceAll('--', '/')
}

function readProgressFile(file: string): LessonProgress | null {
  try {
    return validateProgress(JSON.parse(readBounded(file, MAX_FILE_BYTES).toString()))
  } catch {
    return null
  }
}
