/** What the page knows of the open lab. */
import type { RunEvent } from '../diagram/run-event.ts'
import type { LessonView } from '../lesson/lesson-view.ts'
import type { View } from '../lesson/show-comment.ts'
import type { MenuLesson } from '../menu-lesson.ts'
import type { Moment, PictureScene, TimelineMark } from '../messages.ts'
import type { Setup } from '../run/recording.ts'
import type { SavedRun } from './saved-run.ts'

export type Phase =
  | { readonly name: 'starting' | 'running' }
  | { readonly name: 'replaying'; readonly atMs: number; readonly untilMs: number }
  | { readonly name: 'stopped'; readonly why: string }
  | { readonly name: 'closed'; readonly why: string }

export interface LabState {
  /** Counts the sessions. A command in the past starts a new one. */
  readonly session: number
  readonly phase: Phase
  /** Null if a link was refused. */
  readonly setup: Setup | null
  readonly scene: PictureScene | null
  readonly moment: Moment | null
  readonly lesson: LessonView | null
  /** The recent events for the space-time diagram, in the order of time. */
  readonly log: readonly RunEvent[]
  /** The views that the user has chosen. They hold until the lesson chooses others. */
  readonly chosenViews: readonly View[] | null
  readonly marks: readonly TimelineMark[]
  readonly lessons: readonly MenuLesson[]
  /** Set if the replay of a link gave another run: the build that made the link. */
  readonly differsFrom: string | null
  /** Whether the run began as another person's link. Such a run never adds to the user's progress. */
  readonly isShared: boolean
  /** Whether the page shows the picture without the terminal. */
  readonly isPictureAlone: boolean
  /** Whether the user has asked for the parts that a lesson has not introduced. */
  readonly showsAll: boolean
  /** What a reload continues. Null if the lab has failed. */
  readonly saved: SavedRun | null
  /** A stored run of the lesson that the user may have expected in place of this one. */
  readonly offeredRun: SavedRun | null
  /** Whether the browser has refused to store some of the user's work. */
  readonly hasUnstoredWork: boolean
  /** Whether this session stands in for a saved run that could not be continued. */
  readonly hasLostRun: boolean
  /** Whether this session has given a saved run's inputs to a page or a lesson that has changed since. */
  readonly hasCaughtUp: boolean
  /** Increases when the browser's Back button should return to the run before. */
  readonly historyEntry: number
  /** The link that was opened, until the run goes past its end. */
  readonly link: { readonly fragment: string; readonly untilMs: number } | null
}
