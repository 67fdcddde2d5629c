/** What a check, rule or claim has judged. A pass needs evidence, and covers a change only if some of it is later than the change. */

export interface Evidence {
  /** How many operations, samples or evaluations were judged. */
  readonly observations: number
  /** When the last of them was made, on the history's clock. Null if there was none, or if only their number is known. */
  readonly lastNs: number | null
}

export const NO_EVIDENCE: Evidence = { observations: 0, lastNs: null }

export function evidenceOf(timesNs: readonly number[]): Evidence {
  if (timesNs.length === 0) return NO_EVIDENCE
  return { observations: timesNs.length, lastNs: timesNs.reduce((latest, ns) => Math.max(latest, ns)) }
}

export function joinEvidence(parts: readonly (Evidence | undefined)[]): Evidence {
  const observations = parts.reduce((sum, part) => sum + (part?.observations ?? 0), 0)
  return { observations, lastNs: evidenceOf(parts.flatMap((part) => part?.lastNs ?? [])).lastNs }
}

export function withObservation({ observations }: Evidence, atNs: number): Evidence {
  return { observations: observations + 1, lastNs: atNs }
}

/** With `none`, a pass is `unknown`. With `stale` it stands, but says nothing about the change. */
export type Coverage = 'none' | 'stale' | 'current'

export function coverageOf({ observations, lastNs }: Evidence, lastChange: { readonly atNs: number } | null): Coverage {
  if (observations === 0) return 'none'
  return lastChange !== null && lastNs !== null && lastNs < lastChange.atNs ? 'stale' : 'current'
}
