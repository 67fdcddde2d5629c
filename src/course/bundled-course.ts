/** The bundled lessons and glossary, in the form that a lab takes them. */
import type { Course } from '../lab/injected-services.ts'
import { COURSE_TERMS } from './glossary/course-terms.ts'
import { lessonNames } from './lessons/catalogue.ts'

export const bundledCourse: Course = {
  terms: COURSE_TERMS,
  lessonNames,
  learn: async (theme) => (await import('./lessons/learn-command.ts')).learnAbout(process.env, theme),
}
