/** Produces the output of `learn`: the lessons and the user's progress. */
import { NO_LESSON } from '../../lab/language/glossary-entry.ts'
import { allDefinitions } from '../../lab/language/screen-glossary.ts'
import { modes } from '../../modes/core-modes.ts'
import { stateFolder } from '../../util/io/state-folder.ts'
import { findCourseTerm } from '../glossary/course-terms.ts'
import { type LessonInfo, lessonLines, lessonList, nextLesson, type PlayPlace, playLine, themesOf, weekOrThemeLines } from './catalogue.ts'
import { progressFolder, readProgress } from './progress-store.ts'

type Env = Readonly<Record<string, string | undefined>>

/** Lists the lessons of one week or theme or `all`, or defines a glossary term. If nothing matches, returns an error message (`why`). */
export function learnAbout(
  env: Env,
  theme: string | null,
  at: PlayPlace = 'prompt',
): { readonly lines: readonly string[] } | { readonly why: string } {
  const lessons = loadLessons(env)
  if (theme === 'all') return { lines: lessonLines(lessons, undefined, at) }
  const lines = weekOrThemeLines(lessons, theme, undefined, at)
  if (lines !== null) return { lines }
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

export function nextToLearn(env: Env): string | null {
  return nextLesson(loadLessons(env), null)?.name ?? null
}

function loadLessons(env: Env): readonly LessonInfo[] {
  return lessonList(readProgress(progressFolder(stateFolder(env))))
}
