/** `learn`: the lessons, and how far one is. */
import { modes } from '../../modes/registry.ts'
import { courseWord, NO_LESSON } from '../language/course-words.ts'
import { meaningsAnywhere } from '../language/glossary.ts'
import { stateFolder } from '../run/state-folder.ts'
import { type LessonInfo, lessonLines, lessonList, nextLesson, playLine, someLines, themesOf } from './lessons.ts'
import { progressFolder, readProgress } from './progress.ts'

type Env = Readonly<Record<string, string | undefined>>

/** All of them, for a shell. */
export function learnLines(env: Env): readonly string[] {
  return lessonLines(lessonsOf(env))
}

/** One week or theme of them, or the lesson for a word of the course; `why` where there is none of that name. */
export function learnAbout(
  env: Env,
  theme: string | null,
  at: 'prompt' | 'shell' = 'prompt',
): { readonly lines: readonly string[] } | { readonly why: string } {
  const lessons = lessonsOf(env)
  const lines = someLines(lessons, themeMeant(lessons, theme), undefined, at)
  if (lines !== null) return { lines }
  const about = theme === null ? [] : wordLines(theme, at)
  if (about.length > 0) return { lines: about }
  return {
    why: `there is no week or theme ${theme ?? ''}; there are the weeks 1 to 13, and ${themesOf(lessons).filter(Boolean).join(' ')}`,
  }
}

/** A word of the screen has no lesson of its own, and is still explained. */
function wordLines(asked: string, at: 'prompt' | 'shell'): readonly string[] {
  const course = courseWord(asked)
  if (course === undefined) return meaningsAnywhere([...modes.values()], asked)
  const { word, means, lesson } = course
  return [`${word}: ${means}`, lesson === null ? NO_LESSON : `a lesson that shows it: ${playLine({ name: lesson }, at)}`]
}

/** `elections` is the theme `election`. */
function themeMeant(lessons: readonly LessonInfo[], named: string | null): string | null {
  if (named === null) return null
  const word = named.toLowerCase()
  return themesOf(lessons).find((theme) => theme !== '' && (theme === word || `${theme}s` === word)) ?? named
}

/** The lesson to take next, by name; null when all are finished. */
export function nextToLearn(env: Env): string | null {
  return nextLesson(lessonsOf(env), null)?.name ?? null
}

function lessonsOf(env: Env): readonly LessonInfo[] {
  return lessonList(readProgress(progressFolder(stateFolder(env))))
}
