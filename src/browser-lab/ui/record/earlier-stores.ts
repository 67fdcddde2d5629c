/**
 * Makes records of what the pages of 0.8.0 and earlier stored: progress for the whole site, and two lists of runs for each path.
 * Those items stay, because other pages of the site may still need them.
 */
import { type LessonProgress, progressFileName, validateProgress } from '../../../course/lessons/progress.ts'
import { isSavedRun, type SavedRun, withOwnWord } from '../saved-run.ts'
import { EMPTY_RECORD, type LessonRecord, mergeRecords } from './lesson-record.ts'

const PROGRESS = 'splitbrain/progress/'
const UNFINISHED = 'splitbrain/runs'
const FINISHED = 'splitbrain/finished'

interface ListedRun {
  readonly lesson: string
  readonly run: SavedRun
}

/** `labDigests` has the lessons to look for. The result lacks those of which nothing was stored. */
export function earlierRecords(path: string, labDigests: ReadonlyMap<string, number>): ReadonlyMap<string, LessonRecord> {
  const unfinished = listAt(UNFINISHED + path)
  // The progress may come from another page. That page's finished run belongs to this lesson if both have the same text.
  const ofSameText = storedKeys()
    .filter((key) => key.startsWith(FINISHED))
    .flatMap(listAt)
    .filter(({ lesson, run }) => run.labDigest === labDigests.get(lesson))
  const finished = [...listAt(FINISHED + path), ...ofSameText]
  const records = new Map<string, LessonRecord>()
  for (const lesson of labDigests.keys()) {
    const progress = validateProgress(parseItem(PROGRESS + progressFileName(lesson)))
    const [latest, best] = [runOf(lesson, unfinished), runOf(lesson, finished)]
    if (progress === null && latest === null && best === null) continue
    const ofBest = best === null ? EMPTY_RECORD : { progress: null, runs: [best], handIn: withSolutionNote(best, progress) }
    records.set(lesson, mergeRecords(ofBest, { progress, runs: latest === null ? [] : [latest], handIn: null }))
  }
  return records
}

/** Returns null if the item is missing or damaged, or if the browser refuses storage, as some do for a page from a disk. */
export function parseItem(key: string): unknown {
  try {
    return JSON.parse(localStorage.getItem(key) ?? 'null')
  } catch {
    return null
  }
}

function storedKeys(): readonly string[] {
  try {
    return Object.keys(localStorage)
  } catch {
    return []
  }
}

function listAt(key: string): readonly ListedRun[] {
  const list = parseItem(key)
  return Array.isArray(list) ? list.filter((each) => isSavedRun(each?.run)) : []
}

function runOf(lesson: string, list: readonly ListedRun[]): SavedRun | null {
  const listed = list.find((each) => each.lesson === lesson)
  return listed === undefined ? null : withOwnWord(listed.run)
}

/** The progress has the moves of the best win without the solution. */
function withSolutionNote(run: SavedRun, progress: LessonProgress | null): SavedRun {
  return progress?.sawSolution && progress.moves !== run.result?.moves ? { ...run, usedSolution: true } : run
}
