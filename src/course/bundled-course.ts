/** Packages the bundled lessons and glossary as the `Course` object that is passed to a lab. */
import type { Course } from '../lab/run/injected-services.ts'
import { lessonNames } from '../runner/lesson-index.ts'
import { COURSE_TERMS } from './glossary/course-terms.ts'

export const bundledCourse: Course = {
  terms: COURSE_TERMS,
  lessonNames,
  learn: async (theme) => (await import('./lessons/learn-command.ts')).learnAbout(process.env, theme),
}
