/** Lists the page's lessons, and saves the user's progress in them. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { COURSE_TERMS } from '../../course/glossary/course-terms.ts'
import { type LessonInfo, lessonList, lessonStatus, nextLesson, scoreLabel } from '../../course/lessons/catalogue.ts'
import type { ProgressSaver } from '../../course/lessons/lesson-lab.ts'
import { type LessonProgress, readProgress, saveProgress } from '../../course/lessons/progress-store.ts'
import { themeTitles } from '../../runner/lesson-index.ts'
import type { MenuLesson } from '../menu-lesson.ts'
import type { FromWorker } from '../messages.ts'
import { PROGRESS } from './worker-files.ts'

export function listLessons(): readonly LessonInfo[] {
  return lessonList(readProgress(PROGRESS))
}

export function menuLessons(): readonly MenuLesson[] {
  const titles = themeTitles()
  return listLessons().map((lesson) => {
    const { name, title, week, theme, minutes, progress } = lesson
    return {
      name,
      title,
      week,
      theme,
      themeTitle: titles.get(theme) ?? '',
      terms: COURSE_TERMS.filter((term) => term.lesson === name).map(({ word, also = [] }) => ({ word, also })),
      minutes,
      score: scoreLabel(lesson) ?? undefined,
      playedAtMs: playedAtMs(progress),
      status: lessonStatus(lesson),
    }
  })
}

/** Version 0.3.0 stored the simulated computer's date, which lies in 2030. */
function playedAtMs(progress: LessonProgress | null): number {
  const atMs = progress === null ? 0 : Date.parse(progress.at)
  return atMs > Date.now() ? 0 : atMs
}

export function createSaver(lesson: string, mayCount: () => boolean, post: (message: FromWorker) => void): ProgressSaver {
  return {
    saveProgress(progress) {
      // The player reads the simulated clock, which starts at the same date in every run.
      const at = new Date().toISOString()
      const finishedAt = progress.finishedAt === null ? null : at
      if (!mayCount() || saveProgress(PROGRESS, lesson, { ...progress, at, finishedAt }) !== null) return
      const files = readdirSync(PROGRESS).map((name) => [name, readFileSync(join(PROGRESS, name), 'utf8')])
      post({ type: 'progress', files: Object.fromEntries(files) })
      post({ type: 'lessons', lessons: menuLessons() })
    },
    next: () => nextLesson(listLessons(), lesson),
    onSaveError: () => {},
  }
}
