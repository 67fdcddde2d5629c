/** Finds what a protocol has declared, and its runs have not tested. */

export interface ProtocolEvidence {
  readonly hasJudged?: boolean | undefined
  readonly unknownEvents?: readonly { readonly rule: string; readonly type: string }[]
  readonly rulesNotJudged?: readonly string[]
  readonly neverSucceeded?: readonly string[]
  readonly timersNotOutlasted?: readonly (Timer & { readonly isRequired?: true | undefined })[]
}

interface Timer {
  readonly name: string
  readonly ms: number
  readonly node: string
}

export type EvidenceGap =
  | { readonly kind: 'everything' }
  | { readonly kind: 'event'; readonly rule: string; readonly type: string }
  | { readonly kind: 'rule'; readonly rule: string }
  | { readonly kind: 'operation'; readonly f: string }
  | ({ readonly kind: 'timer' } & Timer)

/** A `sample` is a range of seeds or a search, and must test all that is declared. A `part`, such as one run or one shard, need not. */
export type Extent = 'sample' | 'part'

export function gapsOf(evidence: ProtocolEvidence, extent: Extent): readonly EvidenceGap[] {
  const { hasJudged, unknownEvents = [], rulesNotJudged = [], neverSucceeded = [], timersNotOutlasted = [] } = evidence
  const events = unknownEvents.map((event) => ({ kind: 'event', ...event }) as const)
  if (hasJudged === false) return [{ kind: 'everything' }, ...events]
  if (extent === 'part') return events
  const rules = rulesNotJudged.filter((name) => !unknownEvents.some(({ rule }) => rule === name))
  const timers = timersNotOutlasted.filter(({ isRequired }) => isRequired)
  return [
    ...events,
    ...rules.map((rule) => ({ kind: 'rule', rule }) as const),
    ...neverSucceeded.map((f) => ({ kind: 'operation', f }) as const),
    ...timers.slice(0, 1).map(({ name, ms, node }) => ({ kind: 'timer', name, ms, node }) as const),
  ]
}

/** A rule, an operation or a long fault may be rare, so the tool runs up to this many seeds before it reports a gap. */
export const SEEDS_FOR_EVIDENCE = 100

export function mayCloseWithMoreSeeds(gaps: readonly EvidenceGap[]): boolean {
  return gaps.length > 0 && gaps.every(({ kind }) => kind !== 'event' && kind !== 'everything')
}
