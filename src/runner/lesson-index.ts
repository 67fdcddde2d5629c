/** Reads the lesson index in docs/teaching/syllabus.md: lessons by week, planned lessons, theme titles and renamed lessons. */
import { readFileSync } from 'node:fs'
import { packagePath } from '../package.ts'

/** A lesson in the index. `seconds` is its measured running time. */
export interface ListedLesson {
  readonly name: string
  readonly title: string
  readonly seconds: number
}

export interface CourseWeek {
  /** A heading such as `Week 2: Elections` or `More: exercises`. */
  readonly title: string
  readonly lessons: readonly ListedLesson[]
  /** Titles of lessons that are planned but not written. */
  readonly coming: readonly string[]
}

export const INDEX_FILE = 'docs/teaching/syllabus.md'

const HEADING = /^## (.+)$/
/** Matches a lesson's row: `- [A split vote](../../labs/election/split-vote.md) (10s)`. */
const LESSON_ROW = /^- \[(.+)\]\(\.\.\/\.\.\/labs\/(\S+)\.md\) \((\d+)s\)$/
/** Matches the row of a planned lesson: `- coming: MapReduce`. */
const PLANNED_ROW = /^- coming: (.+)$/
/** Matches an old and a new name: `| failures/five-crash-three | failures/how-many-failures |`. */
const MOVED_ROW = /^\| (\S+\/\S+) \| (\S+\/\S+) \|$/
/** Matches a theme's folder, written as code, and its title. */
const THEME_ROW = /^- `([\w-]+)`: (.+)$/

export function readCourseWeeks(): readonly CourseWeek[] {
  const found: { title: string; lessons: ListedLesson[]; coming: string[] }[] = []
  for (const line of indexLines()) {
    const [, heading] = HEADING.exec(line) ?? []
    if (heading !== undefined) found.push({ title: heading, lessons: [], coming: [] })
    const [, title = '', name, seconds] = LESSON_ROW.exec(line) ?? []
    if (name !== undefined) found.at(-1)?.lessons.push({ name, title, seconds: Number(seconds) })
    const [, coming] = PLANNED_ROW.exec(line) ?? []
    if (coming !== undefined) found.at(-1)?.coming.push(coming)
  }
  return found.filter(({ lessons, coming }) => lessons.length + coming.length > 0)
}

/** Returns an index of only these lessons, with the themes and the renamed lessons of the package's own. */
export function formatIndex(weeks: readonly CourseWeek[]): string {
  const rows = weeks.flatMap(({ title, lessons }) => [
    `## ${title}`,
    ...lessons.map((lesson) => `- [${lesson.title}](../../labs/${lesson.name}.md) (${lesson.seconds}s)`),
  ])
  return [...rows, ...indexLines().filter((line) => THEME_ROW.test(line) || MOVED_ROW.test(line))].join('\n')
}

export function movedLessons(): ReadonlyMap<string, string> {
  return readPairs(MOVED_ROW)
}

export function themeTitles(): ReadonlyMap<string, string> {
  return readPairs(THEME_ROW)
}

function readPairs(row: RegExp): ReadonlyMap<string, string> {
  return new Map(
    indexLines().flatMap((line): [string, string][] => {
      const [, key, value] = row.exec(line) ?? []
      return key === undefined || value === undefined ? [] : [[key, value]]
    }),
  )
}

function indexLines(): readonly string[] {
  try {
    return readFileSync(packagePath(INDEX_FILE), 'utf8').split(/\r?\n/)
  } catch {
    return []
  }
}

export function lessonNames(): readonly string[] {
  return readCourseWeeks().flatMap(({ lessons }) => lessons.map(({ name }) => name))
}
