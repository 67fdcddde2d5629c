/** Sorts the violations of many rounds into distinct findings. */
import { exitOfSuite } from '../../report/exit-codes.ts'
import type { SuiteResult } from '../../report/result.ts'
import { exit } from '../../util/exit-code-table.ts'
import { CRASH, isLogged, type Violation, violationsOf } from './violation.ts'

export interface DistinctFinding {
  readonly violation: Violation
  /** The run folder of the first round that had it. */
  readonly folder: string
  rounds: number
}

/** Equal keys are one finding. A forbidden line and the crash that it names have the same. */
export function findingKey(violation: Violation): string {
  return isLogged(violation) ? `${CRASH} ${violation.kind}` : `${violation.check} ${violation.kind}`
}

/** Returns one violation for each finding of a run, crashes first. That the cluster does not serve after a crash is no further one. */
export function distinctViolations(violations: readonly Violation[]): Violation[] {
  const crashes = violations.filter(({ check }) => check === CRASH)
  const others = violations.filter(({ check }) => crashes.length === 0 || check !== 'termination')
  const all = [...crashes, ...violations.filter(isLogged), ...others]
  return all.filter((one, at) => all.findIndex((first) => findingKey(first) === findingKey(one)) === at)
}

export class Findings {
  readonly #byKey = new Map<string, DistinctFinding>()

  get all(): readonly DistinctFinding[] {
    return [...this.#byKey.values()]
  }

  /** Counts a round's findings. Returns the first of them that is new. */
  add(result: SuiteResult): DistinctFinding | undefined {
    const { folder } = result
    if (folder === null || exitOfSuite(result) === exit.passed) return undefined
    const counted = distinctViolations(violationsOf(result)).map((violation) => {
      const finding = this.#byKey.getOrInsertComputed(findingKey(violation), () => ({ violation, folder, rounds: 0 }))
      finding.rounds++
      return finding
    })
    return counted.find(({ rounds }) => rounds === 1)
  }
}
