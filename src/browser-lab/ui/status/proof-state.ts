/** Decides when the proof is open: once for each new violation, and whenever the user asks. */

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
  /** While this is set, a new violation does not open its proof yet. The story shows the proof at its end. */
  readonly waits: boolean
}

export function followViolations(before: ProofState, { session, violations, isPast, waits }: ProofInput): ProofState {
  const state = before.session === session ? before : { session, opener: null, known: [] }
  const opener = state.opener === 'violation' && (violations.length === 0 || waits) ? null : state.opener
  if (isPast || waits) return { ...state, opener }
  const isNew = violations.some((name) => !state.known.includes(name))
  return { session, opener: opener ?? (isNew ? 'violation' : null), known: violations }
}
