/** Lists the page's lessons, and saves the user's progress in them. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type LessonInfo, lessonList, lessonStatus, nextLesson } from '../../course/lessons/catalogue.ts'
import type { ProgressSaver } from '../../course/lessons/lesson-lab.ts'
import { readProgress, saveProgress } from '../../course/lessons/progress-store.ts'
import type { MenuLesson } from '../menu-lesson.ts'
import type { FromWorker } from '../messages.ts'
import { PROGRESS } from './worker-files.ts'

export function listLessons(): readonly LessonInfo[] {
  return lessonList(readProgress(PROGRESS))
}

export function menuLessons(): readonly MenuLesson[] {
  return listLessons().map((lesson) => {
    const { name, title, week, minutes } = lesson
    return { name, title, week, minutes, status: lessonStatus(lesson) }
  })
}

export function createSaver(lesson: string, mayCount: () => boolean, post: (message: FromWorker) => void): ProgressSaver {
  return {
    saveProgress(progress) {
      if (!mayCount() || saveProgress(PROGRESS, lesson, progress) !== null) return
      const files = readdirSync(PROGRESS).map((name) => [name, readFileSync(join(PROGRESS, name), 'utf8')])
      post({ type: 'progress', files: Object.fromEntries(files) })
      post({ type: 'lessons', lessons: menuLessons() })
    },
    next: () => nextLesson(listLessons(), lesson),
    onSaveError: () => {},
  }
}
