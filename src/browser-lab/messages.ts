/** The messages between the page and its worker. A worker runs one session; the page starts a new worker for the next. */

import type { LessonProgress } from '../course/lessons/progress.ts'
import type { MessageRecord } from '../events/event-types.ts'
import type { Scene } from '../events/scene/scene.ts'
import type { HealthState } from '../protocol/mode.ts'
import type { Area } from '../tui/screen/types.ts'
import type { RunEvent } from './diagram/run-event.ts'
import type { ChallengeResult } from './lesson/challenge-result.ts'
import type { AllowedMoves, LessonInput, LessonView } from './lesson/lesson-view.ts'
import type { MenuLesson } from './menu-lesson.ts'
import type { PageContent } from './pack/page-content.ts'
import type { NextInput } from './run/next-input.ts'
import type { CatchUp, Recording } from './run/recording.ts'

export type ColourScheme = 'light' | 'dark'

export interface SessionRequest {
  readonly recording: Recording
  /** What the user did in the past, and is done once the replay has reached that moment. */
  readonly next?: NextInput
  /** Whether to show the end of the recording and wait there, as for a link. */
  readonly waits?: boolean
  /** The index of the lesson's card to show. */
  readonly card?: number
  /** The index of a card to jump to, once the run is open. */
  readonly jump?: number | undefined
  /** Whether the run began as another person's link, and so must not add to the user's progress. */
  readonly isShared?: boolean
  /** Set if the lesson's text has changed since the recording, or an exact replay has given another run. */
  readonly catchUp?: CatchUp
}

/** The scene without its long lists. */
export interface PictureScene
  extends Omit<Scene, 'events' | 'throughput' | 'messages' | 'unseen' | 'marks' | 'healthTimeline' | 'traffic'> {
  /** The newest batch of traced messages, which is a sample. At speed 1 they have arrived long before they can be drawn. */
  readonly traced: readonly MessageRecord[]
  /** Set in a lesson: the clients that its commands have named, the latest last. */
  readonly namedClients?: readonly string[]
  /** Set in a challenge. */
  readonly allowedMoves?: AllowedMoves
}

/** The moment that the page shows. All times in `…Ms` are virtual time since the session began, which no `speed` or `reset` affects. */
export interface Moment {
  readonly atMs: number
  /** The end of the run so far. The moment is in the past if it is later than `atMs`. */
  readonly endMs: number
  /** Set while the picture shows the moment of a line of a lesson's card. An input still goes to `atMs`. */
  readonly stillMs?: number
  /** The lab time, in which the scene's times are given. */
  readonly labNs: number
  /** Whether `atMs` stands still because the user has paused in the past, or because a link waits at its end. */
  readonly isHeld: boolean
  /** The speed at which stored moments are played: the past, and a lesson's steps. */
  readonly playbackSpeed: number
  /** Set while a fine trace is played: the time in which the scene's messages are given. Their `speed` is then 1. */
  readonly flightNs?: number
  /** Set once the lesson is over: whether all its steps and final checks passed, and the lesson to play next. */
  readonly lessonEnd?: { readonly passed: boolean; readonly next: string | null }
  /** Absent if it has not changed. */
  readonly scene?: PictureScene
}

/** What the slider shows along its track. */
export type TimelineMark =
  | { readonly atMs: number; readonly kind: 'command'; readonly text: string }
  | { readonly atMs: number; readonly kind: 'health'; readonly state: HealthState | null }

export type ToWorker =
  | {
      readonly type: 'open'
      readonly request: SessionRequest
      readonly content: PageContent
      /** The user's progress, by the name of the lesson. */
      readonly progress: ReadonlyMap<string, LessonProgress>
      /** The lines that the user typed in earlier sessions of this page. */
      readonly history: readonly string[]
      readonly size: Area
      readonly scheme: ColourScheme
    }
  | { readonly type: 'keys'; readonly text: string }
  | { readonly type: 'view'; readonly size: Area; readonly scheme: ColourScheme }
  /** Runs lines as if they were pasted at the prompt. */
  | { readonly type: 'submit'; readonly lines: readonly string[] }
  /**
   * Shows the latest stored moment that is not after `atMs`, or with `isExact` that very time, and holds it. The end of the run is the
   * present, and is not held.
   */
  | { readonly type: 'seek'; readonly atMs: number; readonly isExact?: true }
  /** Shows the next or the previous stored moment at which something happened. */
  | { readonly type: 'skip'; readonly direction: 1 | -1 }
  /** Holds the shown moment, or lets it move on: through the past, and then into the present. */
  | { readonly type: 'hold'; readonly isHeld: boolean }
  | { readonly type: 'playback-speed'; readonly speed: number }
  | { readonly type: 'lesson'; readonly action: LessonInput }
  /** A hidden page does not run. */
  | { readonly type: 'visibility'; readonly isHidden: boolean }
  | { readonly type: 'export'; readonly as: 'link' | 'lab' }

export type FromWorker =
  | { readonly type: 'output'; readonly text: string }
  | { readonly type: 'replaying'; readonly atMs: number; readonly untilMs: number }
  /** The session takes input. `differs` is set if the replay did not give the recorded hash. */
  | { readonly type: 'ready'; readonly differs: boolean }
  | { readonly type: 'moment'; readonly moment: Moment }
  | { readonly type: 'lesson'; readonly view: LessonView }
  /** The events since the last message of this type. */
  | { readonly type: 'events'; readonly events: readonly RunEvent[] }
  | { readonly type: 'marks'; readonly marks: readonly TimelineMark[] }
  | { readonly type: 'lessons'; readonly lessons: readonly MenuLesson[] }
  /** The progress of this run alone. The checkpoint that has made it follows. */
  | { readonly type: 'progress'; readonly progress: LessonProgress }
  | { readonly type: 'typed'; readonly line: string }
  /** Asks for a new session: for `play`, or for an input in the past. */
  | { readonly type: 'reopen'; readonly request: SessionRequest }
  /** The link from which a reload continues. */
  | {
      readonly type: 'checkpoint'
      readonly fragment: string
      readonly stepDigests: readonly number[] | undefined
      /** Whether the lesson is over, with an answer to each question. */
      readonly isComplete: boolean
      readonly result: ChallengeResult | null
    }
  | { readonly type: 'link'; readonly fragment: string; readonly result: ChallengeResult | null }
  /** `caveat` says what the lab does not repeat. */
  | { readonly type: 'lab'; readonly text: string; readonly caveat?: string }
  /** Something that the user asked for was not done. The session goes on. */
  | { readonly type: 'declined'; readonly why: string }
  /** The run cannot go on, but its past can be viewed, shared and continued. */
  | { readonly type: 'stopped'; readonly why: string }
  /** The session could not open, or has crashed. */
  | { readonly type: 'closed'; readonly why: string }
