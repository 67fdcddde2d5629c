/** Reads the lesson index in labs/course.json. `npm run docs` generates the syllabus from the same file. */
import { existsSync, readFileSync } from 'node:fs'
import { packagePath } from '../package.ts'

/** A lesson in the index. `seconds` is its measured running time. */
export interface ListedLesson {
  readonly name: string
  readonly title: string
  readonly seconds: number
}

export interface CourseWeek {
  /** A heading such as `Week 2: Elections` or `Challenges`. */
  readonly title: string
  readonly lessons: readonly ListedLesson[]
  /** Titles of lessons that are planned but not written. */
  readonly coming?: readonly string[]
}

export interface LessonIndex {
  readonly weeks: readonly CourseWeek[]
  /** The title of each folder of labs/. */
  readonly themes: Readonly<Record<string, string>>
  /** The present name of each renamed lesson, by its old name. */
  readonly moved: Readonly<Record<string, string>>
}

export const INDEX_FILE = 'labs/course.json'

/** The index is read from a file and is not bundled, because a page has one of its own, with only the labs that it holds. */
export function readLessonIndex(): LessonIndex {
  const path = packagePath(INDEX_FILE)
  // The copy of the package in an autograder has no labs.
  if (!existsSync(path)) return { weeks: [], themes: {}, moved: {} }
  return JSON.parse(readFileSync(path, 'utf8')) as LessonIndex
}

export function readCourseWeeks(): readonly CourseWeek[] {
  return readLessonIndex().weeks
}

export function lessonNames(): readonly string[] {
  return readCourseWeeks().flatMap(({ lessons }) => lessons.map(({ name }) => name))
}

export function movedLessons(): ReadonlyMap<string, string> {
  return new Map(Object.entries(readLessonIndex().moved))
}

export function themeTitles(): ReadonlyMap<string, string> {
  return new Map(Object.entries(readLessonIndex().themes))
}
