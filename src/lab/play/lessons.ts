/** The lessons that come with the package, in the order in which one would take them, and how far somebody is with each. */
import { existsSync, readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { toType } from '../../to-type.ts'
import { nearest } from '../language/nearest.ts'
import { movedLessons, themeTitles, type Week, weeks } from '../suites/course.ts'
import { type LabSource, readLabs } from '../suites/lab-files.ts'
import { labsFolder, meantPath, shippedName } from '../suites/shipped-labs.ts'
import { UsageError } from '../usage-error.ts'
import { lessonMs } from './estimate.ts'
import { type LessonProgress, learntOf } from './progress.ts'
import type { NextLesson } from './types.ts'

/** The width of a terminal that nobody has made larger. */
const COLUMNS = 80
/** Under the name of a lesson, and a little further in. */
const UNDER_NAME = ' '.repeat(12)

export interface LessonInfo {
  /** `election/split-vote` */
  readonly name: string
  /** The folder; empty for one beside the folders. */
  readonly theme: string
  /** The heading in the course: `Week 2: Elections`. */
  readonly week: string
  readonly title: string
  /** For somebody who reads all of it; one at least. */
  readonly minutes: number
  /** Null: never played. */
  readonly progress: LessonProgress | null
}

/** `progress` by name. */
export function lessonList(progress: ReadonlyMap<string, LessonProgress>): readonly LessonInfo[] {
  const before = new Map<string, LessonProgress[]>()
  for (const [old, name] of movedLessons()) {
    const known = progress.get(old)
    if (known !== undefined) before.set(name, [...(before.get(name) ?? []), known])
  }
  return weeks().flatMap(({ title: week, lessons }) =>
    lessons.map(({ name, title, seconds }) => ({
      name,
      theme: name.includes('/') ? name.slice(0, name.indexOf('/')) : '',
      week,
      title,
      minutes: Math.max(1, Math.round(lessonMs(textOf(name), seconds * 1000) / 60_000)),
      progress: farthest(progress.get(name) ?? null, before.get(name) ?? []),
    })),
  )
}

/** Who has finished a lesson that moved here has finished this one. */
function farthest(own: LessonProgress | null, before: readonly LessonProgress[]): LessonProgress | null {
  return [own, ...before].find((one) => one !== null && isFinished(one)) ?? own ?? before[0] ?? null
}

function textOf(name: string): string {
  try {
    return readFileSync(join(labsFolder(), `${name}.md`), 'utf8')
  } catch {
    return ''
  }
}

/**
 * The first that is not finished after this one, else before it; where all are, the first that is not learnt; null when all are. `after` null: from
 * the beginning, what was begun first.
 */
export function nextLesson(lessons: readonly LessonInfo[], after: string | null): NextLesson | null {
  const at = lessons.findIndex(({ name }) => name === after)
  const turned = [...lessons.slice(at + 1), ...lessons.slice(0, Math.max(0, at))]
  const open = turned.filter(({ progress }) => progress === null || !isFinished(progress))
  const begun = after === null ? open.find(({ progress }) => progress !== null) : undefined
  const next = begun ?? open[0] ?? turned.find(({ progress }) => progress === null || !isLearnt(progress))
  return next === undefined ? null : { name: next.name, title: next.title }
}

/** What begins it: at the prompt of a lab, or in a shell. */
export function playLine({ name }: Pick<NextLesson, 'name'>, at: 'prompt' | 'shell'): string {
  return at === 'prompt' ? `play ${name}` : toType(`splitbrain play ${name}`)
}

/** By name, as `play` takes them. */
export function lessonNames(): readonly string[] {
  return weeks().flatMap(({ lessons }) => lessons.map(({ name }) => name))
}

/** The lesson that somebody meant who wrote its name wrong, or without its theme. */
export function meantLesson(name: string): string | undefined {
  const names = lessonNames()
  return names.find((one) => one.endsWith(`/${name}`)) ?? nearest(name, names)
}

/** Throws UsageError for what is not one lab that can be read, with the one that was meant. */
export function readLesson(file: string): LabSource {
  if (!existsSync(meantPath(file))) {
    const meant = meantLesson(file)
    throw new UsageError(
      meant === undefined
        ? `there is no lesson ${file}; ${toType('splitbrain learn')} lists them`
        : `there is no ${file}. Did you mean ${meant}?`,
    )
  }
  const sources = readLabs({ paths: [file], stdin: null, tags: [] })
  const [source] = sources
  if (source !== undefined && sources.length === 1) return source
  const some = sources.slice(0, 3).map((one) => shippedName(resolve(one.file)) ?? one.file)
  throw new UsageError(
    `play takes one lab, and ${file} holds ${sources.length}: ${some.join(' ')}${sources.length > some.length ? ' …' : ''}`,
  )
}

/** For whoever would give something up for it: null where it can be played, else what to tell. */
export function whyNoLesson(file: string): string | null {
  try {
    readLesson(file)
    return null
  } catch (error) {
    if (error instanceof UsageError) return error.message
    throw error
  }
}

/** The course as people read it: by weeks, with minutes and progress, what is still to come, and what to take next. */
export function lessonLines(lessons: readonly LessonInfo[], course = weeks()): readonly string[] {
  const titles = [...new Set([...course.map(({ title }) => title), ...lessons.map(({ week }) => week)])]
  const parts = titles.map((title) => weekRows(lessons, title, course)).filter((rows) => rows.length > 0)
  return [...parts.flatMap((rows, at) => (at === 0 ? rows : ['', ...rows])), '', ...whereOneIs(lessons, 'shell')]
}

/**
 * For a prompt, where all of them would not fit: the week of the next lesson, or what is named, a week by its number or a theme. Null: there is
 * none of that name.
 */
export function someLines(
  lessons: readonly LessonInfo[],
  named: string | null,
  course = weeks(),
  at: 'prompt' | 'shell' = 'prompt',
): readonly string[] | null {
  const next = nextLesson(lessons, null)
  const of = (title: string | undefined): readonly string[] => (title === undefined ? [] : weekRows(lessons, title, course))
  const rows =
    named === null
      ? of(lessons.find(({ name }) => name === next?.name)?.week ?? lessons[0]?.week)
      : /^\d+$/.test(named)
        ? of(lessons.find(({ week }) => week.startsWith(`Week ${Number(named)}:`))?.week)
        : themeRows(lessons, named)
  if (rows.length === 0) return null
  return [
    ...rows,
    '',
    ...filled('learn 2 shows week 2; learn THEME a theme:', themesOf(lessons).filter(Boolean), '  '),
    ...whereOneIs(lessons, at),
  ]
}

/** In the order of their first lessons. */
export function themesOf(lessons: readonly LessonInfo[]): readonly string[] {
  return [...new Set(lessons.map(({ theme }) => theme))]
}

function themeRows(lessons: readonly LessonInfo[], theme: string): readonly string[] {
  const own = lessons.filter((lesson) => lesson.theme === theme)
  return own.length === 0 ? [] : [themeTitles().get(theme) ?? theme, ...rowsOf(own)]
}

function weekRows(lessons: readonly LessonInfo[], title: string, course: readonly Week[]): readonly string[] {
  const coming = course.find((week) => week.title === title)?.coming ?? []
  const rows = [
    ...rowsOf(lessons.filter(({ week }) => week === title)),
    ...coming.flatMap((what) => filled('  coming ', what.split(' '), UNDER_NAME)),
  ]
  return rows.length === 0 ? [] : [title, ...rows]
}

function rowsOf(lessons: readonly LessonInfo[]): readonly string[] {
  const width = Math.max(0, ...lessons.map(({ name }) => name.length))
  return lessons.flatMap((lesson) => {
    const head = `${mark(lesson)} ${`${lesson.minutes}`.padStart(2)} min  `
    // A long title gives up its column before it takes a second line.
    const room = Math.min(width, COLUMNS - head.length - 2 - lesson.title.length)
    return filled(`${head}${lesson.name.padEnd(room)} `, [lesson.title, ...told(lesson)], UNDER_NAME)
  })
}

/** Each piece goes behind the one before it, or whole to a new line where it does not fit. */
function filled(first: string, pieces: readonly string[], indent: string): readonly string[] {
  const lines: string[] = []
  let line = first
  for (const piece of pieces) {
    const fits = line.length + 1 + piece.length <= COLUMNS
    if (!fits) lines.push(line.trimEnd())
    line = fits ? `${line} ${piece}` : `${indent}${piece}`
  }
  return [...lines, line]
}

function whereOneIs(lessons: readonly LessonInfo[], at: 'prompt' | 'shell'): readonly string[] {
  const finished = lessons.filter(({ progress }) => progress !== null && isFinished(progress))
  const learnt = finished.filter(({ progress }) => progress !== null && isLearnt(progress)).length
  const open = finished.length - learnt
  const next = nextLesson(lessons, null)
  const offer = (one: NonNullable<typeof next>): readonly string[] => {
    const about = `${one.title}, ${lessons.find(({ name }) => name === one.name)?.minutes ?? 0} min`
    // A shell breaks what is longer than its lines in the middle of a word, and the command is long in a clone.
    return at === 'prompt'
      ? filled(`next: ${playLine(one, at)}  `, [`(${about})`], '      ')
      : [`next: ${playLine(one, at)}`, `      ${about}`]
  }
  return [
    `${finished.length} of ${lessons.length} finished${open === 0 ? '' : `, and in ${open} of them a question is still open (○)`}`,
    ...(open === 0 ? [] : ['○ run: played to its end   ✓ learnt: and every question answered rightly']),
    ...(next === null ? [`You have been through all of them. ${toType('splitbrain new FILE')} begins one of your own.`] : offer(next)),
  ]
}

/** Been to its end, and every step went as it should. */
function isFinished({ finishedAt, steps, of }: LessonProgress): boolean {
  return finishedAt !== null && steps === of
}

/** And each of its questions was answered rightly, the first time or at the end. */
function isLearnt(progress: LessonProgress): boolean {
  return isFinished(progress) && learntOf(progress) === progress.asked
}

function mark({ progress }: LessonInfo): string {
  if (progress === null) return ' '
  if (isLearnt(progress)) return '✓'
  return isFinished(progress) ? '○' : '·'
}

function told({ progress }: LessonInfo): readonly string[] {
  if (progress === null) return []
  const { steps, of, right, asked } = progress
  const parts = [
    isLearnt(progress) ? 'learnt' : isFinished(progress) ? 'run' : `${steps} of ${of} steps`,
    ...(asked === 0 ? [] : [`${right} of ${asked} predictions right`]),
  ]
  return [`(${parts.join(', ')})`]
}
