/** Lists the page's lessons, and reports the user's progress in them. */
import { COURSE_TERMS } from '../../course/glossary/course-terms.ts'
import { type LessonInfo, lessonList, lessonStatus, nextLesson, scoreLabel } from '../../course/lessons/catalogue.ts'
import type { ProgressSaver } from '../../course/lessons/lesson-lab.ts'
import type { LessonProgress } from '../../course/lessons/progress.ts'
import { readProgress, saveProgress } from '../../course/lessons/progress-store.ts'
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

export interface SavedLesson {
  mayCount(): boolean
  /** A lesson counts as finished only if it can be handed in. */
  hasAllAnswers(): boolean
}

export function createSaver(lesson: string, run: SavedLesson, post: (message: FromWorker) => void): ProgressSaver {
  return {
    saveProgress(ofPlayer) {
      if (!run.mayCount()) return
      // The player reads the simulated clock, which starts at the same date in every run.
      const at = new Date().toISOString()
      const isFinished = ofPlayer.finishedAt !== null && run.hasAllAnswers()
      const progress = { ...ofPlayer, at, finishedAt: isFinished ? at : null }
      post({ type: 'progress', progress })
      // The worker's own copy is only for the list of lessons.
      saveProgress(PROGRESS, lesson, progress)
      post({ type: 'lessons', lessons: menuLessons() })
    },
    next: () => nextLesson(listLessons(), lesson),
    onSaveError: () => {},
  }
}
