/** Fills the worker's files in memory with the page's lessons and the user's progress, and saves that progress. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { type LessonInfo, lessonList, lessonStatus, nextLesson } from '../../course/lessons/catalogue.ts'
import type { ProgressSaver } from '../../course/lessons/lesson-lab.ts'
import { progressFolder, readProgress, saveProgress } from '../../course/lessons/progress-store.ts'
import { stateFolder } from '../../util/io/state-folder.ts'
import type { FromWorker, MenuLesson } from '../messages.ts'
import { PACKAGE_FOLDER } from '../pack/page-content.ts'

type Files = Readonly<Record<string, string>>

const PROGRESS = progressFolder(stateFolder({}))

export function installFiles(ofPackage: Files, progress: Files): void {
  for (const [folder, files] of [[PACKAGE_FOLDER, ofPackage] as const, [PROGRESS, progress] as const]) {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true })
      writeFileSync(join(folder, name), text)
    }
  }
}

export function listLessons(): readonly LessonInfo[] {
  return lessonList(readProgress(PROGRESS))
}

export function menuLessons(): readonly MenuLesson[] {
  return listLessons().map((lesson) => {
    const { name, title, week, minutes } = lesson
    return { name, title, week, minutes, status: lessonStatus(lesson) }
  })
}

/** `mayCount` is false while a recording is replayed: a link must not finish a lesson for the one who opens it. */
export function createSaver(lesson: string | null, mayCount: () => boolean, post: (message: FromWorker) => void): ProgressSaver {
  return {
    saveProgress(progress) {
      if (lesson === null || !mayCount() || saveProgress(PROGRESS, lesson, progress) !== null) return
      const files = readdirSync(PROGRESS).map((name) => [name, readFileSync(join(PROGRESS, name), 'utf8')])
      post({ type: 'progress', files: Object.fromEntries(files) })
      post({ type: 'lessons', lessons: menuLessons() })
    },
    next: () => nextLesson(listLessons(), lesson),
    onSaveError: () => {},
  }
}
