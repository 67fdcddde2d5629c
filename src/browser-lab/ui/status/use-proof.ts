/** Connects the state of the proof's panel to the client. */
import { useReducer, useRef } from 'preact/hooks'
import { isInPast } from '../shown-lab.ts'
import { useLab } from '../use-lab.ts'
import { followViolations, type ProofState } from './proof-state.ts'
import { violationsOf } from './verdict.ts'

export interface Proof {
  readonly isOpen: boolean
  /** False if a violation has opened it. */
  readonly isAskedFor: boolean
  toggle(): void
}

export function useProof(waits: boolean): Proof {
  const { session, isPast } = useLab((state) => ({ session: state.session, isPast: isInPast(state) }))
  const violations = useLab(({ scene }) => (scene === null ? [] : violationsOf(scene)))
  const [, redraw] = useReducer<number, void>((count) => count + 1, 0)
  const state = useRef<ProofState>({ session, opener: null, known: [] })
  state.current = followViolations(state.current, { session, violations, isPast, waits })
  const { opener } = state.current
  const toggle = (): void => {
    state.current = { ...state.current, opener: opener === null ? 'user' : null }
    redraw()
  }
  return { isOpen: opener !== null, isAskedFor: opener === 'user', toggle }
}
