/** The immutable state of a lesson being played, and the reducer's inputs and effects. */
import type { LabPart } from '../../../lab/language/lab-file/lab-file-types.ts'
import type { CaseResult, CaseStatus, SuiteResult } from '../../../report/result.ts'
import type { StudentChanges } from '../student-changes/fault-state-diff.ts'

export interface Lesson {
  readonly file: string
  readonly title: string
  readonly mode: string
  readonly otherModes: readonly string[]
  /** The shell command that plays the lesson in this mode. */
  readonly command: string
  readonly parts: readonly LabPart[]
  /** Estimated duration of each block, by part index. */
  readonly blockMs: ReadonlyMap<number, number>
}

export interface StepProgress {
  readonly line: number
  readonly command: string
  readonly status: 'waiting' | 'running' | 'passed' | 'failed'
  readonly answer: readonly string[]
  /** The lesson's caption for the step, or the task text if the student must type the step (`yours`). */
  readonly says?: string
  readonly yours?: true
}

export interface BlockProgress {
  /** `skipped` marks a todo in which the student typed nothing. */
  readonly status: 'running' | CaseStatus
  readonly steps: readonly StepProgress[]
  readonly result: CaseResult | null
}

export interface RebuildPlan {
  /** The part index at which the lesson continues after the rebuild. */
  readonly to: number
  /** What follows the rebuild: `run` starts the block at `to` immediately, and `show` waits for the student. */
  readonly follow: 'run' | 'show'
  /** Whether to replace the cluster first. */
  readonly fresh: boolean
}

export interface NextLesson {
  readonly name: string
  readonly title: string
}

export interface LessonOutcome {
  readonly suite: SuiteResult
  readonly next: NextLesson | null
}

/** `at` is the part index of the current block or prediction, or `parts.length` at the end. */
export type PlayPhase =
  | { readonly kind: 'opening' }
  /** A prediction is being asked. `again` is set in the closing review, with the last wrong choice. */
  | { readonly kind: 'asking'; readonly at: number; readonly again?: { readonly wrong: number | null } }
  /** The text before the block is shown, and Enter runs the block. */
  | { readonly kind: 'ready'; readonly at: number }
  /** The student changed the faults since the last block, and chooses whether to undo that. */
  | { readonly kind: 'changed'; readonly at: number; readonly changes: StudentChanges }
  | { readonly kind: 'mending'; readonly at: number }
  | { readonly kind: 'running'; readonly at: number }
  /** The running block waits for the student to type a command. `shown` is set once the student asks to see it. */
  | { readonly kind: 'turn'; readonly at: number; readonly line: number; readonly shown: boolean }
  /** The student works on a todo block until Enter on an empty prompt. `told`: already warned that nothing was typed. */
  | { readonly kind: 'doing'; readonly at: number; readonly typed: boolean; readonly told: boolean }
  | { readonly kind: 'failed'; readonly at: number; readonly explained: boolean }
  | {
      readonly kind: 'rebuilding'
      readonly plan: RebuildPlan
      readonly what: string
      readonly done: number
      readonly of: number
      readonly leftMs: number
    }
  | { readonly kind: 'judging'; readonly what: string; readonly done: number; readonly of: number }
  | { readonly kind: 'done'; readonly outcome: LessonOutcome }
  | { readonly kind: 'broken'; readonly why: string }

/** A message that is shown until the next step. */
export interface PlayNotice {
  readonly lines: readonly string[]
  readonly tone: 'dim' | 'warn' | 'good'
}

export interface PlayState {
  readonly lesson: Lesson
  readonly phase: PlayPhase
  readonly blocks: ReadonlyMap<number, BlockProgress>
  /** The zero-based choice for each answered prediction, by part index. */
  readonly predictions: ReadonlyMap<number, number>
  /** The choices made in the closing review, by part index. */
  readonly atLast: ReadonlyMap<number, number>
  /** Seed for the order of the choices. Null keeps the file's order. */
  readonly shuffle: number | null
  /** Predictions whose answer is visible, because the block after them has run. */
  readonly revealed: ReadonlySet<number>
  readonly notice: PlayNotice | null
  /** Faults that the student injected and the lesson left in place, phrased to follow "you": `killed n3`. */
  readonly meddled: readonly string[]
  /** The student's changes that `recover` cannot undo: writes, and blocks left unfinished. */
  readonly dataChanges: readonly string[]
  readonly until: number | null
}

export type PlayInput =
  | { readonly type: 'opened' }
  /** Enter on an empty prompt. `changes` holds the student's changes to the faults, or null. */
  | { readonly type: 'go-on'; readonly changes: StudentChanges | null }
  /** The student typed a command. `writes` holds its text if it changes stored data. */
  | { readonly type: 'typed'; readonly writes?: string }
  | { readonly type: 'as-it-is' }
  | { readonly type: 'retry' }
  | { readonly type: 'explain' }
  | { readonly type: 'stop' }
  | { readonly type: 'choose'; readonly choice: number }
  | { readonly type: 'turn-begun'; readonly at: number; readonly line: number }
  /** The typed line is not the expected command. `held` is the line, if it was withheld. */
  | { readonly type: 'turn-missed'; readonly held?: string }
  /** `command` is the text actually run, which may be the student's version. */
  | { readonly type: 'step-begun'; readonly at: number; readonly line: number; readonly command?: string }
  | {
      readonly type: 'step-ended'
      readonly at: number
      readonly line: number
      readonly passed: boolean
      readonly answer: readonly string[]
    }
  /** All commands of the block have run. `changes` holds the student's changes during it. */
  | { readonly type: 'block-ended'; readonly at: number; readonly result: CaseResult; readonly changes?: StudentChanges | null }
  /** The block's background commands have ended too, which may have changed its result. */
  | { readonly type: 'block-over'; readonly at: number; readonly result: CaseResult }
  | { readonly type: 'mended'; readonly lines: readonly string[]; readonly whole: boolean }
  | { readonly type: 'rebuild-step'; readonly what: string; readonly done: number; readonly of: number; readonly leftMs: number }
  /** `failed` is the index of a block that failed during the replay, or null. */
  | { readonly type: 'rebuilt'; readonly failed: number | null }
  | { readonly type: 'judge-step'; readonly what: string; readonly done: number; readonly of: number }
  | { readonly type: 'judged'; readonly outcome: LessonOutcome }
  | { readonly type: 'broke'; readonly why: string }

export type PlayEffect =
  | { readonly type: 'run'; readonly at: number }
  /** Run the task's command on the student's behalf. */
  | { readonly type: 'do-turn' }
  /** Stop the running block immediately. It still reports `block-ended`. */
  | { readonly type: 'stop'; readonly at: number }
  | { readonly type: 'begin-todo'; readonly at: number }
  | { readonly type: 'end-todo'; readonly at: number }
  | { readonly type: 'mend'; readonly changes: StudentChanges }
  | ({ readonly type: 'rebuild' } & RebuildPlan)
  | { readonly type: 'judge' }
  /** Save the progress. */
  | { readonly type: 'keep' }
