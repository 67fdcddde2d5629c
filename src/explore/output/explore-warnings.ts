/** What a search that found no violation has left untested. */

import { NOTHING_LOST } from '../../models/id-workload.ts'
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

export function incompleteWarning(depth: number): LabWarning {
  return {
    code: 'incomplete-search',
    message: `the search stopped at its default limit, so a bug that needs more than ${depth} steps may be missed. Choose a bound yourself, with --depth ${depth} or with explore: { depth: ${depth} } in define()`,
  }
}

/** Returns the operations that were invoked, and that succeeded in no run. */
export function unansweredOperations(searches: readonly Search[]): string[] {
  const operations = searches.flatMap(({ space }) => [...space.processes.wasAcknowledged])
  return [...new Set(operations.map(([f]) => f))].filter((f) => !operations.some(([other, isOk]) => other === f && isOk))
}

/** Whether the protocol declares a rule or an operation that the searches have not tested. `hasChosenOperations` is the user's bound. */
export function leavesUntested(program: Program, searches: readonly Search[], hasChosenOperations: boolean): boolean {
  const { always, history } = program.definition
  const hasJudged = searches.some((search) => search.hasJudged)
  const isJudged = (name: string): boolean => searches.some(({ judgedRules }) => judgedRules.has(name))
  const invoked = new Set(searches.flatMap(({ space }) => [...space.processes.wasAcknowledged.keys()]))
  return (
    // A linearizable history has lost nothing.
    unexploredRules(program).some((name) => !hasJudged || name !== NOTHING_LOST) ||
    (hasJudged && !Object.keys({ ...always, ...history }).every(isJudged)) ||
    (invoked.size > 0 && !hasChosenOperations && !Object.keys(program.operations).every((f) => invoked.has(f))) ||
    unansweredOperations(searches).length > 0
  )
}

/** Returns the names of the protocol's checks and rules that only the simulator evaluates. */
export function unexploredRules({ definition, checks }: Program): string[] {
  return [...checks.filter((name) => name !== 'linearizable'), ...Object.keys({ ...definition.atEnd, ...definition.guarantees })]
}
