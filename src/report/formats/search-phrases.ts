/** The sentences about the search of `splitbrain chaos`, which all reporters share. */
import { join } from 'node:path'
import { exit } from '../../util/exit-code-table.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { plural } from '../../util/plural.ts'
import { exitOfSuite } from '../exit-codes.ts'
import type { SearchCoverage, SuiteResult } from '../result.ts'

export function describeSearch({ operations }: Pick<SuiteResult, 'operations'>, { seeds, faults, guidedRuns = 0 }: SearchCoverage): string {
  const count = operations.ok + operations.fail + operations.info
  const guided = guidedRuns === 0 ? '' : `, and ${plural(guidedRuns, 'guided run')}`
  return `${plural(seeds, 'seed')} of the simulator, with ${plural(faults, 'fault')} and ${plural(count, 'operation')}${guided}`
}

/** Says what the searches of a run covered and left out. A split CI run has one for each part. */
export function searchCoverageLines(suites: readonly SuiteResult[]): readonly string[] {
  const searches = suites.filter(({ search, skipped }) => search !== undefined && skipped === undefined)
  if (searches.length === 0) return []
  const sum = (pick: (suite: SuiteResult) => number | undefined): number => searches.reduce((all, suite) => all + (pick(suite) ?? 0), 0)
  const operations = {
    ok: sum((one) => one.operations.ok),
    fail: sum((one) => one.operations.fail),
    info: sum((one) => one.operations.info),
  }
  const coverage = {
    seeds: sum((one) => one.search?.seeds),
    faults: sum((one) => one.search?.faults),
    guidedRuns: sum((one) => one.search?.guidedRuns),
  }
  const leftOut = new Set(searches.flatMap(({ outOfScope = [] }) => outOfScope))
  const longer = searches.every(({ search }) => search?.finding === undefined) ? searches[0]?.search?.longer : undefined
  return [
    `searched: ${describeSearch({ operations }, coverage)}`,
    ...Array.from(leftOut, (clause) => `left out of the search: ${clause}`),
    ...(longer === undefined ? [] : [`to search longer: ${commandHint(longer)}`]),
  ]
}

/** The same for one suite, on one line. Empty for a lab. */
export function describeSearchScope(suite: SuiteResult): string {
  return searchCoverageLines([suite]).join('; ')
}

/** Repeats each finding at the end of the output, since the rounds have scrolled it away. */
export function searchFindingLines(suites: readonly SuiteResult[]): readonly string[] {
  const rounds = suites.filter(({ search }) => search === undefined)
  const isUnseen = rounds.length > 0 && rounds.every((round) => exitOfSuite(round) === exit.passed)
  const note = isUnseen ? '. No client of the rounds saw a failure' : ''
  return suites.flatMap((suite) => {
    const finding = suite.search?.finding
    return finding === undefined ? [] : [`✗ the search found a violation of "${finding.rule}"${note}`, ...findingCommandLines(suite)]
  })
}

export function findingCommandLines({ reproduce, folder, search }: SuiteResult): readonly string[] {
  const report = search?.finding?.report
  return [
    `    again     ${commandHint(reproduce)}`,
    ...(folder === null ? [] : [`    debug     ${commandHint(`splitbrain debug ${shellQuote(displayPath(folder))}`)}`]),
    ...(folder === null || report === undefined ? [] : [`    to share  ${displayPath(join(folder, report))}`]),
  ]
}
