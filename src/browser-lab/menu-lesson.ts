/** A lesson as the page lists it. */
export interface MenuLesson {
  readonly name: string
  readonly title: string
  /** The heading under which it is listed. */
  readonly week: string
  readonly minutes: number
  /** `run`: played to its end. `learnt`: and every question was answered correctly. */
  readonly status: 'new' | 'begun' | 'run' | 'learnt'
}
