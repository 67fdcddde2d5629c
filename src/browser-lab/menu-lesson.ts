/** A lesson as the page lists it, and the one to continue. */
import { suggestedOrder } from '../course/lessons/paths.ts'
import type { TermNames } from '../language/glossary-entry.ts'

export interface MenuLesson {
  readonly name: string
  readonly title: string
  /** The heading under which it is listed. */
  readonly week: string
  /** The lesson's folder, such as `jobs`, and its title, such as `Load balancing`. Both may be empty. */
  readonly theme: string
  readonly themeTitle: string
  /** The glossary's terms for which `learn` names this lesson. */
  readonly terms: readonly TermNames[]
  readonly minutes: number
  /** Set for a challenge: the user's best score, or else the length of the known solution. */
  readonly score?: string | undefined
  /** When the lesson was last played, in Unix milliseconds; 0 if never or unknown. */
  readonly playedAtMs: number
  /** `run`: played to its end. `learnt`: and every question was answered correctly. */
  readonly status: 'new' | 'begun' | 'run' | 'learnt'
}

export function isUnfinished({ status }: MenuLesson): boolean {
  return status === 'new' || status === 'begun'
}

/** Returns the unfinished lesson that was played last, or else the first unfinished one of the paths, and then of the course. */
export function lessonToContinue(lessons: readonly MenuLesson[]): MenuLesson | undefined {
  const [latest] = lessons.filter(({ status }) => status === 'begun').sort((a, b) => b.playedAtMs - a.playedAtMs)
  return latest ?? suggestedOrder(lessons, null).find(isUnfinished)
}
