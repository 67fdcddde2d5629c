/** Connects the state of the proof's panel to the client. */
import { useReducer, useRef } from 'preact/hooks'
import type { StoryProgress } from '../guide/story-progress.ts'
import { isInPast } from '../shown-lab.ts'
import { useLab } from '../use-lab.ts'
import { followViolations, type ProofState, violationsToOpen } from './proof-state.ts'

export interface Proof {
  readonly isOpen: boolean
  /** False if a violation has opened it. */
  readonly isAskedFor: boolean
  toggle(): void
}

export function useProof(story: StoryProgress | null): Proof {
  // A step of the story looks the same when the reader returns to it, so its proof opens in the past too.
  const { session, isPast } = useLab((state) => ({ session: state.session, isPast: story === null && isInPast(state) }))
  const violations = useLab((state) => violationsToOpen(state, story))
  const [, redraw] = useReducer<number, void>((count) => count + 1, 0)
  const state = useRef<ProofState>({ session, opener: null, known: [] })
  state.current = followViolations(state.current, { session, violations, isPast })
  const { opener } = state.current
  const toggle = (): void => {
    state.current = { ...state.current, opener: opener === null ? 'user' : null }
    redraw()
  }
  return { isOpen: opener !== null, isAskedFor: opener === 'user', toggle }
}
