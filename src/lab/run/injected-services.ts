/** The services that a lab needs from higher layers. The code that opens the lab supplies them. */

import type { LessonMenu } from '../../language/answer-types.ts'
import type { CourseTerm } from '../../language/glossary-entry.ts'
import type { RunEvent, RunResult } from '../../report/result.ts'

export interface CourseOverview {
  readonly lines: readonly string[]
  readonly menu?: LessonMenu
}

export interface Course {
  readonly terms: readonly CourseTerm[]
  lessonNames(): readonly string[]
  learn(theme: string | null): Promise<CourseOverview | { readonly why: string }>
}

export interface LabFileRequest {
  readonly file: string
  readonly patience: number
  readonly realTime: boolean | undefined
  /** The lab files that are already running, and whose `run` commands led to this one. */
  readonly within: readonly string[] | undefined
  readonly course: Course | undefined
}

export interface LabServices {
  readonly course?: Course | undefined
  /** Set while a submission is being marked. No command may then run a program. */
  readonly isMarking?: boolean
  /** Runs a lab file on a cluster of its own, for `run FILE`. */
  runLabFile?(request: LabFileRequest, report: (event: RunEvent) => void, signal: AbortSignal): Promise<RunResult>
}
