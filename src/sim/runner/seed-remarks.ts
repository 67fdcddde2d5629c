/** What a range of seeds or a search reports beside its verdicts: refusals, notes, the scope, and how many seeds ran twice. */

import { plural } from '../../util/plural.ts'
import { describeRefusal, type RunRefusal } from './refusal-log.ts'
import { mergeScopes, type SeedScope } from './seed-scope.ts'

/** The limit on each list. A refusal's text names its node and handler, so one cause may have many texts. */
const MAX_LISTED = 10
const MAX_PRINTED_REFUSALS = 3
const MAX_REASONS = 1_000

export interface SeedRefusal extends RunRefusal {
  /** The seed in which the simulator refused the code. */
  readonly seed: number
}

export interface UndecidedSeed {
  /** The seed without a verdict. */
  readonly seed: number
  /** The reason, such as a checker that reached its limit. */
  readonly why: string
  /** Whether the simulator refused the code. `refusals` then has the details. */
  readonly isRefusal: boolean
}

/** A member is absent if there is nothing to say. */
export interface SeedRemarks extends SeedScope {
  /** The number of seeds that ran a second time, to check that they are deterministic. Only for a protocol with an object role. */
  readonly repeated?: number
  /** The first seed of each different refusal. These seeds have the verdict `unknown`. */
  readonly refusals?: readonly SeedRefusal[]
  /** Why each of the first 1,000 seeds with the verdict `unknown` has it. */
  readonly whyUnknown?: readonly UndecidedSeed[]
  /** Remarks that do not affect the verdict. */
  readonly notes?: readonly string[]
}

/** The remarks on one seed, which are part of its result. */
export interface RemarkedSeed {
  readonly seed: number
  readonly refusal?: RunRefusal
  readonly whyUndecided?: string | undefined
  /** What does not affect the verdict, but the user should know. */
  readonly notes?: readonly string[]
  /** Whether the seed ran twice. Absent if guards make the code deterministic. */
  readonly isRepeated?: boolean
  readonly scope?: SeedScope
}

export function remarksOf({ seed, isRepeated, refusal, whyUndecided, notes, scope }: RemarkedSeed): SeedRemarks {
  return {
    ...scope,
    ...(isRepeated !== undefined && { repeated: Number(isRepeated) }),
    ...(refusal !== undefined && { refusals: [{ seed, ...refusal }] }),
    ...(whyUndecided !== undefined && { whyUnknown: [{ seed, why: whyUndecided, isRefusal: refusal !== undefined }] }),
    ...(notes !== undefined && { notes }),
  }
}

export function mergeRemarks(first: SeedRemarks, second: SeedRemarks): SeedRemarks {
  const all = [...(first.refusals ?? []), ...(second.refusals ?? [])]
  const refusals = all.filter(({ why }, at) => all.findIndex((other) => other.why === why) === at).slice(0, MAX_LISTED)
  const whyUnknown = [...(first.whyUnknown ?? []), ...(second.whyUnknown ?? [])].slice(0, MAX_REASONS)
  const notes = [...new Set([...(first.notes ?? []), ...(second.notes ?? [])])].slice(0, MAX_LISTED)
  return {
    ...((first.repeated ?? second.repeated) !== undefined && { repeated: (first.repeated ?? 0) + (second.repeated ?? 0) }),
    ...(refusals.length > 0 && { refusals }),
    ...(whyUnknown.length > 0 && { whyUnknown }),
    ...(notes.length > 0 && { notes }),
    ...mergeScopes([first, second]),
  }
}

export function formatRefusals({ refusals = [], whyUnknown = [], notes = [] }: SeedRemarks): string[] {
  const others = whyUnknown.filter(({ isRefusal }) => !isRefusal).slice(0, MAX_LISTED)
  return [
    ...notes.map((note) => `note: ${note}`),
    ...refusals.slice(0, MAX_PRINTED_REFUSALS).map((refusal) => `seed ${refusal.seed} has no verdict, because ${describeRefusal(refusal)}`),
    ...others.map(({ seed, why }) => `seed ${seed} has no verdict, because ${why}`),
  ]
}

export function formatRepeated({ repeated, refusals }: SeedRemarks, seeds: number): string[] {
  if (repeated === undefined || (repeated === 0 && refusals !== undefined)) return []
  const advice = repeated < seeds ? '; --repeat-all checks every seed' : ''
  return [`sim: ${repeated} of ${plural(seeds, 'seed')} ran twice, to check that the code is deterministic${advice}`]
}
