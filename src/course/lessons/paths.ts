/** The lessons that the page recommends to a beginner, and the one to play next. */
import type { MenuLesson } from './menu-lesson.ts'

/** Each lesson needs only those before it, and none has an exercise or needs a shell. */
export const FIRST_PATH: readonly string[] = [
  'election/first-leader',
  'election/kill-the-leader',
  'failures/how-many-failures',
  'log/life-of-an-entry',
  'election/old-leader-returns',
  'election/two-leaders',
  'dynamo/first-ring',
  'dynamo/one-answer-is-not-enough',
  'dynamo/siblings',
  'dynamo/cart',
]

/** Returns no lessons for a teacher's selection, which has a single heading and keeps the teacher's order. */
export function firstPath(lessons: readonly MenuLesson[]): readonly MenuLesson[] {
  if (lessons.every(({ week }) => week === lessons[0]?.week)) return []
  return FIRST_PATH.flatMap((name) => lessons.filter((lesson) => lesson.name === name))
}

export function isUnfinished({ status }: MenuLesson): boolean {
  return status === 'new' || status === 'begun'
}

/** Returns the unfinished lesson that was played last, or else the first unfinished one of the path, and then of the course. */
export function lessonToContinue(lessons: readonly MenuLesson[]): MenuLesson | undefined {
  const [latest] = lessons.filter(({ status }) => status === 'begun').sort((a, b) => b.playedAtMs - a.playedAtMs)
  return latest ?? [...firstPath(lessons), ...lessons].find(isUnfinished)
}

/** Returns the path's next unfinished lesson, wrapping around. Undefined if there is none, or if `after` is not on the path. */
export function nextOnPath(lessons: readonly MenuLesson[], after: string): MenuLesson | undefined {
  const path = firstPath(lessons)
  const at = path.findIndex(({ name }) => name === after)
  return at < 0 ? undefined : [...path.slice(at + 1), ...path.slice(0, at)].find(isUnfinished)
}
