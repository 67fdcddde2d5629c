/** Produces the output of `learn`: the lessons and the user's progress. */
import type { CourseOverview } from '../../lab/run/injected-services.ts'
import { NO_LESSON } from '../../language/glossary-entry.ts'
import { allDefinitions } from '../../language/screen-glossary.ts'
import { modes } from '../../modes/core-modes.ts'
import { stateFolder } from '../../util/io/state-folder.ts'
import { findCourseTerm } from '../glossary/course-terms.ts'
import {
  type LessonInfo,
  type ListingLine,
  lessonLines,
  lessonList,
  nextLesson,
  type PlayPlace,
  playLine,
  textsOf,
  themesOf,
  weekOrThemeLines,
} from './catalogue.ts'
import { progressFolder, readProgress } from './progress-store.ts'

type Env = Readonly<Record<string, string | undefined>>

/** Lists the lessons of one week or theme or `all`, or defines a glossary term. If nothing matches, returns an error message (`why`). */
export function learnAbout(env: Env, theme: string | null, at: PlayPlace = 'prompt'): CourseOverview | { readonly why: string } {
  const lessons = lessonList(readProgress(progressFolder(stateFolder(env))))
  const lines = theme === 'all' ? lessonLines(lessons, undefined, at) : weekOrThemeLines(lessons, theme, undefined, at)
  if (lines !== null) return withMenu(lines, lessons)
  const definitions = theme === null ? [] : glossaryLines(lessons, theme, at)
  if (definitions.length > 0) return { lines: definitions }
  return {
    why: `there is no week or theme ${theme ?? ''}; available: weeks 1 to 13, and the themes ${themesOf(lessons).filter(Boolean).join(', ')}`,
  }
}

function glossaryLines(lessons: readonly LessonInfo[], query: string, at: PlayPlace): readonly string[] {
  const course = findCourseTerm(query)
  if (course === undefined) return allDefinitions([...modes.values()], query)
  const { word, means, lesson } = course
  // A page may have only some of the lessons.
  if (lesson !== null && !lessons.some(({ name }) => name === lesson)) return [`${word}: ${means}`]
  return [`${word}: ${means}`, lesson === null ? NO_LESSON : `a lesson that shows it: ${playLine({ name: lesson }, at)}`]
}

/** Suggests the next lesson of the course if it is listed, or else the next of those that are. */
function withMenu(listing: readonly ListingLine[], lessons: readonly LessonInfo[]): CourseOverview {
  const lines = textsOf(listing)
  const listed = listing.flatMap((row, line) => (typeof row === 'string' ? [] : { info: row.lesson, line }))
  if (listed.length === 0) return { lines }
  const entries = listed.map(({ info, line }) => ({ lesson: info.name, line }))
  const nextIndexes = [lessons, listed.map(({ info }) => info)]
    .map((among) => nextLesson(among, null)?.name)
    .map((next) => entries.findIndex(({ lesson }) => lesson === next))
  return { lines, menu: { entries, suggested: nextIndexes.find((index) => index >= 0) ?? 0 } }
}
