/** `splitbrain mark` with labs as its keys: finds each student's work for each lab, and gives it to the marker for that kind of lab. */
import { createHash } from 'node:crypto'
import { UsageError } from '../util/usage-error.ts'
import { type AssignmentKey, loadAssignmentKeys } from './assignment-keys.ts'
import { type AttackServices, attackMarker } from './attacks/mark-attacks.ts'
import { type LessonReplayer, lessonMarker } from './lessons/mark-lessons.ts'
import { type Marker, markClass } from './mark-class.ts'
import { exerciseMarker } from './mark-exercises.ts'
import type { MarkRequest, MarkResult, StudentMarked } from './marking-types.ts'
import type { SubmissionRunner } from './runs/run-in-one-mode.ts'
import { findSubmissions, LABS, LABS_AND_LINKS, type SubmissionFile } from './submissions/file-discovery.ts'
import { sortClassWork } from './submissions/lab-matching.ts'
import { chooseLab } from './submissions/upload-choice.ts'

/** What challenges and lessons need of the page and the simulated computer. */
export interface PageServices extends AttackServices {
  readonly replayLesson: LessonReplayer
}

/** The parts of marking that higher layers provide. */
interface MarkingServices {
  readonly runSimulated?: SubmissionRunner
  readonly loadPageServices?: () => Promise<PageServices>
}

const URL_START = /^(?:https?:\/\/|file:\/\/|#(?:lesson|mode)=)/i

/**
 * Marks all submissions, calling `onStart` with each student's name and the total count. An invalid answer key or a missing path throws
 * UsageError before anything runs.
 */
export async function markLabs(
  { runSimulated, loadPageServices, ...request }: MarkRequest & MarkingServices,
  report: (event: StudentMarked) => void,
  signal: AbortSignal,
  onStart?: (student: string, of: number) => void,
): Promise<MarkResult> {
  const keys = await loadAssignmentKeys([request.key, ...(request.otherKeys ?? [])], request.single !== undefined)
  refuseUnfitFlags(keys, request)
  const takesLinks = keys.some(({ kind }) => kind !== 'exercise')
  const services = takesLinks ? await loadPageServices?.() : undefined
  const linkNamesOf = ({ kind, source }: AssignmentKey): readonly string[] => {
    if (kind === 'exercise') return []
    return request.lesson === undefined ? (services?.page.namesOf(source.file) ?? []) : [request.lesson]
  }
  const urls = takesLinks ? [...new Set(request.solutions)].filter((given) => URL_START.test(given)) : []
  const paths = request.solutions.filter((given) => !urls.includes(given))
  const inputs = keys.map(({ source }) => source.file)
  const found = paths.length === 0 ? [] : findSubmissions(paths, inputs, takesLinks ? LABS_AND_LINKS : LABS)
  const files = request.single === undefined ? found : chooseLab(found, paths)
  const work = sortClassWork(files, urls.map(submissionOfUrl), paths, keys, linkNamesOf)
  const markerOf = (key: AssignmentKey): Marker => {
    const own = work.chosen.get(key.name) ?? []
    if (key.kind === 'exercise') return exerciseMarker(key.key, own, request, runSimulated, signal)
    if (services === undefined) throw new Error(`marking a ${key.kind} needs loadPageServices`)
    if (key.kind === 'lesson') return lessonMarker(key.source, own, linkNamesOf(key), services.replayLesson, signal)
    return attackMarker(key, own, linkNamesOf(key), request, services, signal)
  }
  const assignment = {
    found: {
      searched: [...paths, ...work.incompleteFolders],
      submissions: files.map(({ path }) => path),
      expected: takesLinks ? 'a saved lab or a link in a text file' : 'a .md file',
      warnings: work.warnings,
    },
    inputs,
    labs: keys.map((key) => ({ lab: key.name, title: titleOf(key), marker: markerOf(key) })),
    names: work.files,
  }
  return markClass(assignment, request, report, signal, onStart)
}

/** A lab without a title has its path instead, which depends on the working directory. */
function titleOf({ name, source }: AssignmentKey): string {
  return source.lab.title === source.file ? name : source.lab.title
}

/** A flag that only exercises use is refused if the assignment has none. */
function refuseUnfitFlags(keys: readonly AssignmentKey[], request: MarkRequest): void {
  const [first] = keys
  if (first === undefined) return
  const { file } = first.source
  if (keys.length > 1 && request.single !== undefined) throw new UsageError('a grading platform marks one lab. Name one key, or use --csv')
  if (keys.length > 1 && request.lesson !== undefined)
    throw new UsageError('--lesson works only with one key. Mark that lab with a command of its own, into the same table')
  if (keys.some(({ kind }) => kind === 'exercise')) {
    if (request.lesson !== undefined) throw new UsageError(`${file} is no challenge or lesson, so it marks no links. Leave out --lesson`)
    return
  }
  const kind = first.kind === 'lesson' ? 'a lesson without a "lab todo" block' : 'a challenge'
  if (request.single !== undefined) throw new UsageError(`${file} is ${kind}, which a grading platform cannot mark. Use --csv`)
  const isGiven = {
    '--seeds': request.seeds !== undefined,
    '--seed-from': request.seedFromName,
    '--patience': request.patience !== 1,
    '--memory': request.memoryMb !== undefined,
    '--folder': request.baseDir !== undefined,
  }
  const flags = Object.entries(isGiven).flatMap(([flag, given]) => (given ? flag : []))
  if (flags.length > 0)
    throw new UsageError(`${file} is ${kind}, so each run is repeated as it was played, and none is kept. Leave out ${flags.join(', ')}`)
}

/** The name depends only on the URL, so that a later command can add other URLs to the same table. */
function submissionOfUrl(url: string): SubmissionFile {
  const student = `link-${createHash('sha256').update(url).digest('hex').slice(0, 8)}`
  return { student, file: student, path: url, content: { ok: true, text: url } }
}
