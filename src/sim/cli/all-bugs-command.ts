/** `splitbrain sim --all-bugs`: runs each deliberate bug of a protocol, and prints the invariant that caught it. */

import type { CiSlice } from '../../util/ci-slice.ts'
import { exit } from '../../util/exit-code-table.ts'
import { plural } from '../../util/plural.ts'
import { type BugResult, runBugs } from '../runner/bug-runner.ts'
import { describeRefusal } from '../runner/refusal-log.ts'
import type { SimOverrides, SimulatedMode } from '../simulation.ts'

interface AllBugsArgs extends SimOverrides {
  readonly mode: SimulatedMode
  readonly from: number
  readonly to: number
  readonly jobs?: number | undefined
  readonly repeatAll?: boolean | undefined
  readonly workerFile?: string | undefined
  readonly shard?: CiSlice | undefined
}

/** Resolves to the exit code: 0 if all bugs were caught, 2 if there are none, 4 if only refused ones escaped, otherwise 1. */
export async function runAllBugsCommand(
  { mode, from, to, nodes, settings, scenario, jobs, repeatAll, workerFile, shard }: AllBugsArgs,
  print: (line: string) => void,
): Promise<number> {
  if (mode.bugs.length === 0) {
    print(`sim: ${mode.name} has no deliberate bug. Add one to "bugs" in define(), and test for it with me.bug(name)`)
    return exit.usage
  }
  const width = Math.max(...mode.bugs.map(({ name }) => name.length))
  const results = await runBugs({
    ...{ mode, from, to, nodes, settings, scenario, repeatAll },
    ...(jobs !== undefined && { jobs }),
    ...(workerFile !== undefined && { workerFile }),
    ...(shard !== undefined && { shard }),
    onBug: (result) => print(`${result.name.padEnd(width)}  ${formatOutcome(result, mode.simulation.expectedRules?.get(result.name))}`),
  })
  const escaped = results.filter(({ caughtBy }) => caughtBy === null).map(({ name }) => name)
  const caught = `sim: ${results.length - escaped.length} of ${results.length} deliberate bugs of ${mode.name} were caught`
  print(escaped.length === 0 ? caught : `${caught}; not caught: ${escaped.join(', ')}`)
  if (escaped.length === 0) return exit.passed
  return results.every(({ caughtBy, refusal }) => caughtBy !== null || refusal !== undefined) ? exit.unknown : exit.failed
}

function formatOutcome({ caughtBy, seed, seeds, scenario, otherRules, refusal }: BugResult, expectedRule: string | undefined): string {
  if (refusal !== undefined) return `no verdict in seed ${refusal.seed}, because ${describeRefusal(refusal)}`
  if (otherRules !== undefined)
    return `NOT caught by "${expectedRule}" in ${plural(seeds, 'seed')}. The bug broke only other rules: "${otherRules.join('", "')}"`
  if (scenario !== undefined) return `caught by "${caughtBy}", in the scenario "${scenario}"`
  if (caughtBy === null) return `NOT caught by ${plural(seeds, 'seed')}`
  const after = plural(seeds, 'seed')
  return seed === null
    ? `caught by "${caughtBy}", in a scenario written for this bug, after ${after}`
    : `caught by "${caughtBy}", after ${after} (seed ${seed})`
}
