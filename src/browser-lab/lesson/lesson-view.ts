/** What the page shows of a lesson: one card, and what the student can do there. */

import type { StepProgress } from '../../course/lessons/player/state.ts'
import type { MovePattern } from '../../language/challenge/move-pattern.ts'
import type { Condition } from '../../runner/challenge/result-types.ts'
import type { Period } from '../diagram/drawn-run.ts'
import type { NextInput } from '../run/next-input.ts'
import type { Card } from './cards.ts'
import type { Direction } from './direction.ts'
import type { RichText } from './rich-text.ts'

/** `skip` goes to the end of what is being played. `again` plays the card's step again, slowly. `flow` lets time pass without a command. */
export type ReaderMove = 'back' | 'next' | 'skip' | 'again' | 'flow'

/** `playing`: a step or a command is being shown. `flowing`: time passes because the student has pressed Play. */
export type LessonMotion = 'still' | 'playing' | 'flowing'

/** Names an event of a block: the step in this line of the lab file, or the arrival of that step's late answer. */
export type LineId = `${number}` | `${number} answer`

/** `show` takes the picture to the moment of a line of the card. `jump` goes to the card with that index, and runs the steps up to it. */
export type LessonInput = NextInput | { readonly move: ReaderMove } | { readonly show: LineId } | { readonly jump: number }
export type LessonAction = LessonInput | { readonly open: string }

export interface LessonButton {
  readonly id:
    | ReaderMove
    | 'run'
    | 'task'
    | 'check'
    | 'undo'
    | 'keep'
    | 'retry'
    | 'continue'
    | 'stop'
    | 'finish'
    | 'next-lesson'
    | 'reset'
    | 'hint'
    | 'solution'
  readonly label: string
  /** The command that the button gives. */
  readonly command?: string
  readonly action: LessonAction
  readonly isDisabled?: boolean
}

export interface ShownStep {
  readonly status: StepProgress['status']
  readonly caption?: RichText
  readonly command?: string
  readonly answer?: string
  /** Set if the answer has no table, whose columns wrapping would tear apart. */
  readonly mayWrap?: boolean
  /** Set in a lesson's block. */
  readonly id?: LineId
  /** `request` is a command that the lesson has not waited for, and `answer` is the line in which its answer arrives. */
  readonly late?: 'request' | 'answer'
  /** Whether the command only serves the lab. It is left out while the lesson hides details, but its caption stays. */
  readonly isHousekeeping?: true
  /** Takes the place of `answer` while the lesson hides details. */
  readonly briefAnswer?: string
}

export interface ShownChoice {
  /** Its position in the lab file. */
  readonly index: number
  readonly text: RichText
  readonly isChosen: boolean
}

export interface Remark {
  readonly tone: 'plain' | 'dim' | 'good' | 'warn' | 'bad' | 'task'
  readonly text: RichText
}

/** The patterns of a challenge that are not used up, and the mode's word for its leader. */
export interface AllowedMoves {
  readonly patterns: readonly MovePattern[]
  readonly leader: string
}

/** The proof of the win, or the result of the latest repair. */
export interface ChallengeOutcome {
  readonly remarks: readonly Remark[]
  readonly witness: readonly string[]
  readonly steps: readonly ShownStep[]
}

export interface ChallengeView {
  readonly round: 'attack' | 'repair' | 'done'
  readonly score: string
  readonly goal: RichText
  /** Empty unless the round's goal has several. */
  readonly conditions: readonly Condition[]
  readonly patterns: readonly MovePattern[]
  readonly repairs: readonly string[]
  /** The repair that the link and the download hand in. */
  readonly choice: string | null
  readonly outcome: ChallengeOutcome | null
}

export interface CardContent {
  readonly challenge?: ChallengeView
  readonly heading: RichText
  readonly text: RichText
  readonly steps?: readonly ShownStep[]
  readonly question?: { readonly text: RichText; readonly choices: readonly ShownChoice[]; readonly isOpen: boolean }
  readonly remarks: readonly Remark[]
  /** Lines that are folded away, such as the commands of a block's checks. */
  readonly details?: { readonly summary: string; readonly lines: readonly string[] }
}

/** The student's latest own command. */
export interface OwnCommand {
  readonly line: string
  /** Null until it has been answered. */
  readonly answer: { readonly text: string; readonly briefText: string; readonly isOk: boolean; readonly mayWrap: boolean } | null
}

export interface LessonView extends CardContent {
  readonly kind: Card['kind']
  /** The card's position, from 0. */
  readonly index: number
  readonly count: number
  /** The heading of each card. */
  readonly headings: readonly string[]
  /** The mode in which the lesson is played, and those in which it could be. */
  readonly mode: string
  readonly otherModes: readonly string[]
  /** The main action comes last. */
  readonly buttons: readonly LessonButton[]
  readonly ownCommand: OwnCommand | null
  /** The line whose moment the picture shows, or null if it shows the card's latest moment. */
  readonly shownLine: LineId | null
  readonly motion: LessonMotion
  readonly direction: Direction
  /** The part of the run that the card's space-time diagram shows. */
  readonly period: Period
}
