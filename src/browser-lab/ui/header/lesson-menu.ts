/** Arranges the lessons for their dialog. */
import type { MenuLesson } from '../../menu-lesson.ts'

/** Returns the lessons that contain every word of the query, by week, in the course's order. */
export function lessonsByWeek(lessons: readonly MenuLesson[], query: string): ReadonlyMap<string, readonly MenuLesson[]> {
  const words = query.toLowerCase().split(/\s+/)
  const weeks = new Map<string, MenuLesson[]>()
  for (const lesson of lessons) {
    const text = `${lesson.week} ${lesson.title} ${lesson.name}`.toLowerCase()
    if (words.every((word) => text.includes(word))) weeks.set(lesson.week, [...(weeks.get(lesson.week) ?? []), lesson])
  }
  return weeks
}
