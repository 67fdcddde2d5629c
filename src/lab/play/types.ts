/** A lab file while somebody plays it: what was read, asked, run and answered. Immutable; the reducer makes the next state from this one. */
import type { CaseResult, CaseStatus, SuiteResult } from '../../report/result.ts'
import type { LabPart } from '../language/lab-types.ts'
import type { Changes } from './standing.ts'

export interface Lesson {
  readonly file: string
  readonly title: string
  readonly mode: string
  /** Modes in which the same file can be played too. */
  readonly otherModes: readonly string[]
  /** What plays it, in this mode. */
  readonly command: string
  readonly parts: readonly LabPart[]
  /** How long each block takes, in milliseconds, by its place among the parts; an estimate until it was measured. */
  readonly blockMs: ReadonlyMap<number, number>
}

export interface StepProgress {
  readonly line: number
  readonly command: string
  readonly status: 'waiting' | 'running' | 'passed' | 'failed'
  /** Lines of the answer; none until there is one. */
  readonly answer: readonly string[]
  /** The lesson's words for it; of a step that is `yours`, the task. */
  readonly says?: string
  readonly yours?: true
}

export interface BlockProgress {
  /** `skipped`: a todo that was left as it is, without a command. */
  readonly status: 'running' | CaseStatus
  readonly steps: readonly StepProgress[]
  /** Once it has ended. */
  readonly result: CaseResult | null
}

export interface Rebuild {
  /** Where the lesson goes on when the cluster stands; a place among the parts. */
  readonly to: number
  /** `run`: the block there follows at once. `show`: the person decides when. */
  readonly follow: 'run' | 'show'
  /** Throw the cluster away first. */
  readonly fresh: boolean
}

/** What `learn` shows at its end, and the last line of `play`. */
export interface NextLesson {
  readonly name: string
  readonly title: string
}

export interface Outcome {
  readonly suite: SuiteResult
  readonly next: NextLesson | null
}

/** `at`: the place of the block or prediction among the parts; their number for the end. */
export type Phase =
  /** The cluster starts; the prose can be read meanwhile. */
  | { readonly kind: 'opening' }
  /** `again`: at the end, since the first answer was wrong; `wrong` is what was chosen last. */
  | { readonly kind: 'asking'; readonly at: number; readonly again?: { readonly wrong: number | null } }
  /** Prose is read up to the block, which an empty Enter runs. */
  | { readonly kind: 'ready'; readonly at: number }
  /** The student broke or mended something since the last block: put back, or go on as it is? */
  | { readonly kind: 'changed'; readonly at: number; readonly changes: Changes }
  /** What the student changed is being put back. */
  | { readonly kind: 'mending'; readonly at: number }
  | { readonly kind: 'running'; readonly at: number }
  /** The block that runs waits for a command of the student's. `shown`: the student asked for it. */
  | { readonly kind: 'turn'; readonly at: number; readonly line: number; readonly shown: boolean }
  /** A todo: the student's own commands, until an empty Enter. `told`: that nothing was typed, so that the next Enter means it. */
  | { readonly kind: 'doing'; readonly at: number; readonly typed: boolean; readonly told: boolean }
  | { readonly kind: 'failed'; readonly at: number; readonly explained: boolean }
  | {
      readonly kind: 'rebuilding'
      readonly plan: Rebuild
      readonly what: string
      readonly done: number
      readonly of: number
      readonly leftMs: number
    }
  /** The last checks run. */
  | { readonly kind: 'judging'; readonly what: string; readonly done: number; readonly of: number }
  | { readonly kind: 'done'; readonly outcome: Outcome }
  /** The lab cannot go on: the machine refused, or the lab itself broke. */
  | { readonly kind: 'broken'; readonly why: string }

/** Something told once, until the next step. */
export interface Notice {
  readonly lines: readonly string[]
  readonly tone: 'dim' | 'warn' | 'good'
}

export interface PlayState {
  readonly lesson: Lesson
  readonly phase: Phase
  readonly blocks: ReadonlyMap<number, BlockProgress>
  /** Choices by place of their prediction, counted from 0. */
  readonly predictions: ReadonlyMap<number, number>
  /** The same for questions that were asked again at the end. */
  readonly atLast: ReadonlyMap<number, number>
  /** Draws the order of the choices; null: as in the file. */
  readonly shuffle: number | null
  /** Predictions whose answer may be seen: the block that follows them ran. */
  readonly revealed: ReadonlySet<number>
  readonly notice: Notice | null
  /** What the student did to the cluster and the lab went on with, to be read after "you": `killed n3`. */
  readonly meddled: readonly string[]
  /** The same for what no `recover` undoes: the student's own writes, and steps that did not run to their end. */
  readonly dataChanges: readonly string[]
  /** The heading that `--until` named; null when the lesson begins at its begin. */
  readonly until: number | null
}

/** What happened, to the reducer. */
export type PlayInput =
  | { readonly type: 'opened' }
  /** An empty Enter. `changes`: what the student did to the faults that the lab left in force, null for nothing. */
  | { readonly type: 'go-on'; readonly changes: Changes | null }
  /** A command of the student's. `writes`: the command, if it changes stored data. */
  | { readonly type: 'typed'; readonly writes?: string }
  | { readonly type: 'as-it-is' }
  | { readonly type: 'retry' }
  | { readonly type: 'explain' }
  /** Nobody wants to wait for the block that runs. */
  | { readonly type: 'stop' }
  | { readonly type: 'choose'; readonly choice: number }
  | { readonly type: 'turn-begun'; readonly at: number; readonly line: number }
  /** What was typed is no command that the lesson waits for. `held`: this line did not run. */
  | { readonly type: 'turn-missed'; readonly held?: string }
  /** `command`: as it is run, which may be as the student typed it. */
  | { readonly type: 'step-begun'; readonly at: number; readonly line: number; readonly command?: string }
  | {
      readonly type: 'step-ended'
      readonly at: number
      readonly line: number
      readonly passed: boolean
      readonly answer: readonly string[]
    }
  /** All its commands were run. `changes`: what the student did meanwhile. */
  | { readonly type: 'block-ended'; readonly at: number; readonly result: CaseResult; readonly changes?: Changes | null }
  /** What it left in the background has ended too; it may have failed by that. */
  | { readonly type: 'block-over'; readonly at: number; readonly result: CaseResult }
  | { readonly type: 'mended'; readonly lines: readonly string[]; readonly whole: boolean }
  | { readonly type: 'rebuild-step'; readonly what: string; readonly done: number; readonly of: number; readonly leftMs: number }
  /** `failed`: the block that went wrong on the way. */
  | { readonly type: 'rebuilt'; readonly failed: number | null }
  | { readonly type: 'judge-step'; readonly what: string; readonly done: number; readonly of: number }
  | { readonly type: 'judged'; readonly outcome: Outcome }
  | { readonly type: 'broke'; readonly why: string }

/** What the player has to do. */
export type PlayEffect =
  | { readonly type: 'run'; readonly at: number }
  /** The student leaves the command to the lesson. */
  | { readonly type: 'do-turn' }
  /** At once, while it runs; it ends as every block does. */
  | { readonly type: 'stop'; readonly at: number }
  | { readonly type: 'begin-todo'; readonly at: number }
  | { readonly type: 'end-todo'; readonly at: number }
  | { readonly type: 'mend'; readonly changes: Changes }
  | ({ readonly type: 'rebuild' } & Rebuild)
  | { readonly type: 'judge' }
  /** Something was reached: keep it. */
  | { readonly type: 'keep' }
