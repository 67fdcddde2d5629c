/** The types of a parsed lab file. */

import type { QuizQuestion } from '../../util/markdown/quiz-question.ts'
import type { LatencyName } from '../../util/percentile.ts'
import type { MovePattern } from '../challenge/move-pattern.ts'
import type { ParsedCommand, SettingChange } from '../command-ast.ts'
import type { ViewName } from './view-directive.ts'

/** A parsed lab file. `runs` has one entry per configuration: the same text, parsed with its mode's syntax. */
export interface ParsedLab {
  readonly file: string
  readonly title: string
  readonly tags: readonly string[]
  readonly language: string
  /** The lab's time limit. */
  readonly limitMs: number
  readonly checks: boolean
  /** Whether a warning leaves the lab without a verdict. */
  readonly strict: boolean
  /** Whether lab time must not wait for a busy machine. */
  readonly realTime: boolean
  /** Whether the labs after this one wait for it, and run only if it passes. */
  readonly prerequisite?: true
  /** Whether the lab is run, played and marked on a simulated computer. */
  readonly simulated?: true
  /** What usually corrects a failure of this lab. */
  readonly cure?: string
  /** The statistics that the comparison table shows, if the lab chooses them. */
  readonly latencies?: readonly LatencyName[]
  readonly runs: readonly LabRun[]
}

export interface LabConfiguration {
  /** The mode and the settings, as in `dynamo r=1 w=1`. */
  readonly name: string
  /** The position among the lab's configurations. */
  readonly index: number
  readonly settings: readonly SettingChange[]
}

export interface LabRun {
  readonly mode: string
  /** Present if a matrix or the command line chose the mode or a setting. */
  readonly configuration?: LabConfiguration
  /** Set if the lab's file alone does not say which run this is, because it has several modes. */
  readonly hasOtherModes?: true
  /** The absolute path of the mode's file, if it is a user's protocol. */
  readonly protocolPath?: string
  readonly nodes: number
  /** The seed; null means that a random one is drawn and reported. */
  readonly seed: string | null
  /** All settings, in normalized form. */
  readonly settings: Readonly<Record<string, string>>
  /** Only the settings that the file and the configuration name. `--seed` and `--bin` are applied on top of them. */
  readonly given: readonly SettingChange[]
  /** The final checks beside those of the mode. */
  readonly addedChecks?: readonly string[]
  /** Whether a deliberate bug excuses crashes, outages and a failed recovery. Absent if the lab does not say. */
  readonly excusesBug?: boolean
  readonly parts: readonly LabPart[]
  readonly challenge?: Challenge
  /** Set for an attack that was saved from a challenge. As in the challenge, only its goal is judged. */
  readonly isSavedAttack?: true
}

/** The content of the block `lab challenge`. */
export interface ChallengeRules {
  readonly line: number
  readonly goal: string
  /** The number of moves of the known solution. */
  readonly best: number
  /** The lab time that passes after the set-up, and after the answer to each move. */
  readonly pauseMs: number
  readonly moves: readonly MovePattern[]
  /** The mode's word for its leader, which may stand for a node in a move. */
  readonly leader: string
  readonly hints: readonly string[]
  /** The changes among which the student chooses a repair. */
  readonly repairs: readonly (readonly SettingChange[])[]
}

/** A lab in which the student attacks the cluster. Its blocks are also among the lab's parts. */
export interface Challenge extends ChallengeRules {
  readonly setup: readonly LabBlock[]
  /** Its steps are the known solution. A handout has none. */
  readonly attack: LabBlock
  /** The `expect` commands that decide the goal. */
  readonly check: LabBlock
  /** `service` must pass on a repaired cluster. A handout has no `known` repair. */
  readonly repair: { readonly block: LabBlock; readonly known: readonly SettingChange[] | null; readonly service: LabBlock } | null
}

export type LabPart =
  | { readonly kind: 'heading'; readonly level: number; readonly text: string; readonly line: number }
  | { readonly kind: 'prose'; readonly text: string; readonly line: number }
  | Prediction
  | LabBlock

export interface Prediction extends QuizQuestion {
  readonly kind: 'predict'
  readonly line: number
  readonly heading: string
}

export interface LabBlock {
  readonly kind: 'lab'
  readonly line: number
  /** The nearest heading above the block, or the lab's title. */
  readonly heading: string
  readonly role: BlockRole
  readonly steps: readonly LabStep[]
}

/**
 * A block's role in an exercise. The student fills in a `todo` block, and the `check` block of the same name scores it. A `hidden` check is
 * left out of the student's handout.
 */
export type BlockRole =
  | { readonly kind: 'steps' }
  | { readonly kind: 'todo'; readonly name: string }
  | { readonly kind: 'check'; readonly name: string; readonly points: number; readonly hidden?: true }

export interface LabStep {
  readonly line: number
  readonly command: ParsedCommand
  /** The expected lines of the answer, as patterns for `matchAnswer`. If there are none, the answer's status must be ok. */
  readonly expected: readonly string[]
  /** The comment above the command, which `play` shows. */
  readonly says?: string
  /** Set if the student must enter this command during `play`; `says` then describes the task. */
  readonly yours?: true
  readonly view?: ViewName
  /** Set by `# rest`: once the block has run, the page's picture shows the moment after this command, or after its group of checks. */
  readonly rests?: true
  /** Set if the command only prepares the test: why the lab has no verdict if it fails. */
  readonly unprepared?: string
  /** Set by `# may have no effect`: a fault that does not strike gets a note in place of a warning. */
  readonly mayHaveNoEffect?: true
}

export interface LabProblem {
  readonly file: string
  readonly line: number
  readonly message: string
  readonly nearest?: string
}

export function hasConfigurations({ runs }: ParsedLab): boolean {
  return runs.some(({ configuration }) => configuration !== undefined)
}

export function describeLabProblem(problem: LabProblem): string {
  const hint = problem.nearest === undefined ? '' : `. Did you mean ${problem.nearest}?`
  return `${problem.file}:${problem.line}: ${problem.message}${hint}`
}
