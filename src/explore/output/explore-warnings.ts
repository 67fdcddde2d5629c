/** What a search that found no violation has left untested. */

import { NOTHING_JUDGED } from '../../report/protocol-warnings.ts'
import type { LabWarning } from '../../report/warning.ts'
import type { Program } from '../../user-protocol/resolved-definition.ts'
import type { Search } from '../search.ts'

const NO_SUCCESS: LabWarning = {
  code: 'load-without-success',
  message: 'no operation succeeded in any run of the search. Raise --timers, or see why with "splitbrain sim --seeds 1 --trace"',
}

export function warningsOf(searches: readonly Search[]): LabWarning[] {
  const successes = searches.flatMap(({ space }) => [...space.processes.wasAcknowledged.values()])
  const hasNoSuccess = successes.length > 0 && !successes.includes(true)
  // A search that its length has cut may have ended before the first answer of a correct protocol.
  const isCut = searches.some(({ cuts }) => cuts.includes('states') || cuts.includes('depth'))
  const hasJudged = searches.some((search) => search.hasJudged)
  return [...(hasNoSuccess && !isCut ? [NO_SUCCESS] : []), ...(hasJudged ? [] : [NOTHING_JUDGED])]
}

/** Returns the names of the protocol's checks and rules that only the simulator evaluates. */
export function unexploredRules({ definition, checks }: Program): string[] {
  return [...checks.filter((name) => name !== 'linearizable'), ...Object.keys({ ...definition.atEnd, ...definition.guarantees })]
}
