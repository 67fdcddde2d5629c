/** The catalogue of bundled lessons in course order, with the user's progress, and its text listing. */

import { existsSync, readFileSync } from 'node:fs'
import { basename, join, resolve } from 'node:path'
import { statedBestOf } from '../../language/challenge/rules-parser.ts'
import { nearestWord } from '../../language/spelling-suggestions.ts'
import { bundledLabName, labsFolder, resolveLabPath } from '../../runner/bundled-labs.ts'
import { type LabSource, loadLabs } from '../../runner/lab-loader.ts'
import { type CourseWeek, lessonNames, movedLessons, readCourseWeeks, themeTitles } from '../../runner/lesson-index.ts'
import { commandHint } from '../../util/io/command-hint.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import { plural } from '../../util/plural.ts'
import { UsageError } from '../../util/usage-error.ts'
import { estimateLessonMs } from './duration-estimates.ts'
import { isOfTheme, isOfWeek } from './lesson-lookup.ts'
import { type ListedPath, pathsOf, suggestedOrder } from './paths.ts'
import type { NextLesson } from './player/state.ts'
import { type LessonProgress, learntOf } from './progress.ts'

const COLUMNS = 80
/** The prompt indents an answer, and would wrap a full line a second time. */
const WRAP_COLUMNS = COLUMNS - 4
const CONTINUATION_INDENT = ' '.repeat(12)
/** A guess at the time for finding one move of a challenge. */
const MINUTES_PER_MOVE = 2
const STATUS_GLYPHS = { new: ' ', begun: '·', run: '○', learnt: '✓' } as const

export interface LessonInfo {
  /** The lesson's path without extension, such as `election/split-vote`. */
  readonly name: string
  /** The lesson's folder, or empty for a top-level lesson. */
  readonly theme: string
  /** The heading under which the course lists the lesson, such as `Week 2: Elections`. */
  readonly week: string
  readonly title: string
  /** Estimated duration in minutes, including reading; at least 1. */
  readonly minutes: number
  /** Set for a challenge: the number of moves of its known solution. */
  readonly best?: number
  /** The user's saved progress; null if the lesson was never played. */
  readonly progress: LessonProgress | null
}

export function lessonList(progress: ReadonlyMap<string, LessonProgress>): readonly LessonInfo[] {
  const before = new Map<string, LessonProgress[]>()
  for (const [old, name] of movedLessons()) {
    const oldProgress = progress.get(old)
    if (oldProgress !== undefined) before.set(name, [...(before.get(name) ?? []), oldProgress])
  }
  return readCourseWeeks().flatMap(({ title: week, lessons }) =>
    lessons.map(({ name, title, seconds }) => ({
      name,
      theme: name.includes('/') ? name.slice(0, name.indexOf('/')) : '',
      week,
      title,
      ...effortOf(readLessonText(name), seconds),
      progress: bestProgress(progress.get(name) ?? null, before.get(name) ?? []),
    })),
  )
}

function effortOf(text: string, seconds: number): Pick<LessonInfo, 'minutes' | 'best'> {
  const minutes = Math.max(1, Math.round(estimateLessonMs(text, seconds * 1000) / 60_000))
  const best = statedBestOf(text)
  return best === undefined ? { minutes } : { minutes: minutes + best * MINUTES_PER_MOVE, best }
}

/** Merges a lesson's progress with progress saved under its former names. It counts as finished if it was finished under any name. */
function bestProgress(own: LessonProgress | null, before: readonly LessonProgress[]): LessonProgress | null {
  return [own, ...before].find((one) => one !== null && isFinished(one)) ?? own ?? before[0] ?? null
}

/** Returns the name of the bundled lesson that a lab file is, or is an unchanged copy of. Null for the user's own lab. */
export function lessonNameOf({ file, text }: Pick<LabSource, 'file' | 'text'>): string | null {
  const isCopy = (name: string): boolean => basename(name) === basename(file, '.md') && readLessonText(name) === text
  return bundledLabName(resolve(file)) ?? lessonNames().find(isCopy) ?? null
}

function readLessonText(name: string): string {
  try {
    return readFileSync(join(labsFolder(), `${name}.md`), 'utf8')
  } catch {
    return ''
  }
}

/**
 * Returns the lesson to suggest next: the first unfinished one in the `suggestedOrder`. If all are finished, returns the first
 * with a question still unanswered, or else null. If `after` is null, a lesson in progress takes priority.
 */
export function nextLesson(lessons: readonly LessonInfo[], after: string | null): NextLesson | null {
  const suggested = suggestedOrder(lessons, after)
  const unfinished = suggested.filter(({ progress }) => progress === null || !isFinished(progress))
  const begun = after === null ? unfinished.find(({ progress }) => progress !== null) : undefined
  const next = begun ?? unfinished[0] ?? suggested.find(({ progress }) => progress === null || !isLearnt(progress))
  return next === undefined ? null : { name: next.name, title: next.title }
}

/** Where the user will type a `play` command, and in a shell, whether it gets `--simulated`. */
export type PlayPlace = 'prompt' | 'shell' | 'shell-simulated'

export function playLine({ name }: Pick<NextLesson, 'name'>, at: PlayPlace): string {
  return at === 'prompt' ? `play ${name}` : commandHint(`splitbrain play ${name}${at === 'shell-simulated' ? ' --simulated' : ''}`)
}

export function suggestLesson(name: string): string | undefined {
  const names = lessonNames()
  return names.find((one) => one.endsWith(`/${name}`)) ?? nearestWord(name, names)
}

/** Reads a lesson's lab file. Throws UsageError, with a suggestion, unless `file` names exactly one readable lab. */
export async function readLesson(file: string): Promise<LabSource> {
  const listed = await findLesson(file)
  const [loaded = listed] = await loadLabs({ paths: [listed.file], stdin: null, tags: [] })
  return loaded
}

/** Refuses what `readLesson` can refuse without loading a protocol file. */
async function findLesson(file: string): Promise<LabSource> {
  if (!existsSync(resolveLabPath(file))) {
    const suggestion = suggestLesson(file)
    if (suggestion === undefined) throw new UsageError(`there is no lesson ${file}; ${commandHint('splitbrain learn all')} lists them`)
    throw new UsageError(`there is no ${file}. Did you mean ${suggestion}?`, undefined, `play ${suggestion}`)
  }
  const sources = await loadLabs({ paths: [file], stdin: null, tags: [], isListing: true })
  const [source] = sources
  if (source !== undefined && sources.length === 1) return source
  const examples = sources.slice(0, 3).map((one) => bundledLabName(resolve(one.file)) ?? one.file)
  throw new UsageError(
    `play takes one lab, but ${file} contains ${sources.length}: ${examples.join(', ')}${sources.length > examples.length ? ' …' : ''}`,
  )
}

/** Returns why the lesson cannot be played, or null. Lets a caller check before it closes the current lab. */
export async function lessonLoadError(file: string, { runsCode = true } = {}): Promise<UsageError | null> {
  try {
    if (runsCode || !(await findLesson(file)).isOutline) await checkServersOf(await readLesson(file))
    return null
  } catch (error) {
    if (error instanceof UsageError) return error
    if (error instanceof EnvironmentFailure) return new UsageError(error.message)
    throw error
  }
}

/** Rejects with EnvironmentFailure if the lesson's first mode runs a real server that is not installed. */
async function checkServersOf(source: LabSource): Promise<void> {
  const [labRun] = source.lab.runs
  if (labRun === undefined || source.protocols === undefined) return
  // These imports load the whole lab, which the list of lessons does not need.
  const [{ runOptionsForLab }, { checkServersInstalled }] = await Promise.all([
    import('../../runner/run-labs.ts'),
    import('../../drivers/registry.ts'),
  ])
  await checkServersInstalled(runOptionsForLab({ source, labRun }, { seed: null, patience: 1 }))
}

/** A line of the output of `learn`. The first line of each lesson carries that lesson, so that the menu can select it. */
export type ListingLine = string | { readonly text: string; readonly lesson: LessonInfo }

export function textsOf(lines: readonly ListingLine[]): string[] {
  return lines.map((line) => (typeof line === 'string' ? line : line.text))
}

export function lessonLines(lessons: readonly LessonInfo[], course = readCourseWeeks(), at: PlayPlace = 'shell'): readonly ListingLine[] {
  const titles = [...new Set([...course.map(({ title }) => title), ...lessons.map(({ week }) => week)])]
  const parts = titles.map((title) => weekRows(lessons, title, course)).filter((rows) => rows.length > 0)
  return [...parts.flatMap((rows, index) => (index === 0 ? rows : ['', ...rows])), '', ...progressSummary(lessons, at)]
}

/** Lists the lessons of one week (by number) or one theme; by default the paths, or the next lesson's week if it is on none. Returns null if nothing matches. */
export function weekOrThemeLines(
  lessons: readonly LessonInfo[],
  query: string | null,
  course = readCourseWeeks(),
  at: PlayPlace = 'prompt',
): readonly ListingLine[] | null {
  const next = nextLesson(lessons, null)
  const rowsOfWeek = (title: string | undefined): readonly ListingLine[] => (title === undefined ? [] : weekRows(lessons, title, course))
  const rowsOfQuery = (): readonly ListingLine[] => {
    if (query === 'paths') return pathRows(pathsOf(lessons))
    if (query !== null)
      return /^\d+$/.test(query) ? rowsOfWeek(lessons.find((lesson) => isOfWeek(lesson, query))?.week) : themeRows(lessons, query)
    const paths = pathsOf(lessons)
    const current = paths.find((path) => path.lessons.some(({ name }) => name === next?.name))
    if (current === undefined) return rowsOfWeek(lessons.find(({ name }) => name === next?.name)?.week ?? lessons[0]?.week)
    // The prompt's screen has no room for both paths.
    const others = paths.flatMap((path) => (path === current ? [] : `${path.title}: type "learn paths"`))
    return at === 'prompt' ? [...pathRows([current]), ...others] : pathRows(paths)
  }
  const rows = rowsOfQuery()
  if (rows.length === 0) return null
  const challenges = lessons.filter((lesson) => lesson.best !== undefined && isOfTheme(lesson, query ?? ''))
  if (nextLesson(challenges, null) !== null) return [...rows, '', ...progressSummary(challenges, at)]
  return [
    ...rows,
    '',
    ...wrapPieces(
      'Type "learn 2" for week 2, "learn all" or "learn THEME". Themes:',
      themesOf(lessons)
        .filter(Boolean)
        .map((theme, index, all) => (index < all.length - 1 ? `${theme},` : theme)),
      '  ',
      WRAP_COLUMNS,
    ),
    ...progressSummary(lessons, at),
  ]
}

function pathRows(paths: readonly ListedPath<LessonInfo>[]): readonly ListingLine[] {
  return paths.flatMap(({ title, lessons }, at) => [...(at === 0 ? [] : ['']), title, ...rowsOf(lessons)])
}

export function themesOf(lessons: readonly LessonInfo[]): readonly string[] {
  return [...new Set(lessons.map(({ theme }) => theme))]
}

function themeRows(lessons: readonly LessonInfo[], query: string): readonly ListingLine[] {
  const theme = lessons.find((lesson) => isOfTheme(lesson, query))?.theme ?? query
  const own = lessons.filter((lesson) => lesson.theme === theme)
  return own.length === 0 ? [] : [themeTitles().get(theme) ?? theme, ...rowsOf(own)]
}

function weekRows(lessons: readonly LessonInfo[], title: string, course: readonly CourseWeek[]): readonly ListingLine[] {
  const coming = course.find((week) => week.title === title)?.coming ?? []
  const rows = [
    ...rowsOf(lessons.filter(({ week }) => week === title)),
    ...coming.flatMap((what) => wrapPieces('  coming ', what.split(' '), CONTINUATION_INDENT)),
  ]
  return rows.length === 0 ? [] : [title, ...rows]
}

function rowsOf(lessons: readonly LessonInfo[]): readonly ListingLine[] {
  const width = Math.max(0, ...lessons.map(({ name }) => name.length))
  return lessons.flatMap((lesson) => {
    const head = `${STATUS_GLYPHS[lessonStatus(lesson)]} ${`${lesson.minutes}`.padStart(2)} min  `
    // Pad the name less if the title would otherwise wrap, even though the titles then no longer line up.
    const nameWidth = Math.min(width, COLUMNS - head.length - 2 - lesson.title.length)
    const pieces = [lesson.title, ...progressLabel(lesson)]
    const [text = '', ...rest] = wrapPieces(`${head}${lesson.name.padEnd(nameWidth)} `, pieces, CONTINUATION_INDENT)
    return [{ text, lesson }, ...rest]
  })
}

function wrapPieces(first: string, pieces: readonly string[], indent: string, columns = COLUMNS): readonly string[] {
  const lines: string[] = []
  let line = first
  for (const piece of pieces) {
    const fits = line.length + 1 + piece.length <= columns
    if (!fits) lines.push(line.trimEnd())
    line = fits ? `${line} ${piece}` : `${indent}${piece}`
  }
  return [...lines, line]
}

function progressSummary(lessons: readonly LessonInfo[], at: PlayPlace): readonly string[] {
  const finished = lessons.filter(({ progress }) => progress !== null && isFinished(progress))
  const learnt = finished.filter(({ progress }) => progress !== null && isLearnt(progress)).length
  const unfinished = finished.length - learnt
  const next = nextLesson(lessons, null)
  const offer = (one: NonNullable<typeof next>): readonly string[] => {
    const about = `${one.title}, ${lessons.find(({ name }) => name === one.name)?.minutes ?? 0} min`
    // In a shell, give the command a line of its own. When run from a git clone the command is long, and would be wrapped mid-word.
    return at === 'prompt'
      ? wrapPieces(`next: ${playLine(one, at)}  `, [`(${about})`], '      ')
      : [`next: ${playLine(one, at)}`, `      ${about}`]
  }
  return [
    `${finished.length} of ${lessons.length} finished${unfinished === 0 ? '' : `, and in ${unfinished} of them a question is still open (○)`}`,
    ...(unfinished === 0 ? [] : ['○ run: played to its end   ✓ learnt: and every question answered correctly']),
    ...(next === null ? [`You have completed all lessons. ${commandHint('splitbrain new FILE')} creates your own lab.`] : offer(next)),
  ]
}

/** Whether the lesson was played to the end with every block passing. */
function isFinished({ finishedAt, steps, of }: LessonProgress): boolean {
  return finishedAt !== null && steps === of
}

/** Whether the lesson is finished and every question was answered correctly, at first or in the closing review. */
function isLearnt(progress: LessonProgress): boolean {
  return isFinished(progress) && learntOf(progress) === progress.asked
}

export function lessonStatus({ progress }: LessonInfo): keyof typeof STATUS_GLYPHS {
  if (progress === null) return 'new'
  if (isLearnt(progress)) return 'learnt'
  return isFinished(progress) ? 'run' : 'begun'
}

/** Describes the user's best score in a challenge. Returns null for a lesson. */
export function scoreLabel({ best, progress }: LessonInfo): string | null {
  if (best === undefined) return null
  if (progress === null) return plural(best, 'move')
  const unrepaired = isFinished(progress) ? '' : ', not repaired'
  if (progress.moves !== undefined) return `won in ${progress.moves}, best known ${best}${unrepaired}`
  return progress.sawSolution && progress.steps > 0 ? `won with the solution${unrepaired}` : plural(best, 'move')
}

function progressLabel(lesson: LessonInfo): readonly string[] {
  const { progress } = lesson
  const score = scoreLabel(lesson)
  if (score !== null) return [`(${score})`]
  if (progress === null) return []
  const { steps, of, right, asked } = progress
  const parts = [
    isLearnt(progress) ? 'learnt' : isFinished(progress) ? 'run' : `${steps} of ${of} steps`,
    ...(asked === 0 ? [] : [`${right} of ${asked} predictions right`]),
  ]
  return [`(${parts.join(', ')})`]
}
