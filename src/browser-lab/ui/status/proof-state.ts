/** Decides when the proof is open: once for each broken promise, at the story's check, and whenever the user asks. */
import { ruleRowsOf } from '../../../events/history-verdicts.ts'
import { stepAt } from '../guide/story.ts'
import { type StoryProgress, shownStep } from '../guide/story-progress.ts'
import type { LabState } from '../lab-state.ts'
import { lessonOf } from '../shown-lab.ts'
import { violationsOf } from './verdict.ts'

export interface ProofState {
  readonly session: number
  readonly opener: 'user' | 'violation' | null
  /** The violations of the present that have had their turn. */
  readonly known: readonly string[]
}

export interface ProofInput {
  readonly session: number
  readonly violations: readonly string[]
  readonly isPast: boolean
}

/** Returns the violations whose proof opens by itself. In a lesson it could cover the task. */
export function violationsToOpen(state: LabState, story: StoryProgress | null): readonly string[] {
  const { scene } = state
  if (scene === null || lessonOf(state) !== null) return []
  if (story === null)
    return ruleRowsOf(scene).flatMap(({ name, holds, notPromised }) => (holds === false && notPromised === undefined ? [name] : []))
  const { index, status } = shownStep(story, state)
  return status === 'answered' && stepAt(index).opensProof === true ? violationsOf(scene) : []
}

export function followViolations(before: ProofState, { session, violations, isPast }: ProofInput): ProofState {
  const state = before.session === session ? before : { session, opener: null, known: [] }
  const opener = state.opener === 'violation' && violations.length === 0 ? null : state.opener
  if (isPast) return { ...state, opener }
  const isNew = violations.some((name) => !state.known.includes(name))
  return { session, opener: opener ?? (isNew ? 'violation' : null), known: violations }
}
