/** Finds, before a class has worked on a teacher's page, what would keep `mark` from marking it. */
import { resolve } from 'node:path'
import { checkOwnSolution, type Round } from '../../marking/attacks/key-check.ts'
import { bundledLabName } from '../../runner/bundled-labs.ts'
import type { LabSource } from '../../runner/lab-loader.ts'
import { replaySimulatedAttacks } from '../../simulated-lab/thread-pool.ts'

/** Throws UsageError. The bundled challenges have their own tests, and a handout has no solution to try. */
export async function checkChallenges(sources: readonly LabSource[], signal: AbortSignal): Promise<void> {
  for (const source of sources.filter(({ file }) => bundledLabName(resolve(file)) === null)) {
    const challenge = source.lab.runs[0]?.challenge
    if (challenge === undefined || challenge.attack.steps.length === 0 || signal.aborted) continue
    const hasRepair = (challenge.repair?.block.steps.length ?? 0) > 0
    const rounds: readonly Round[] = hasRepair ? ['attack', 'repair'] : ['attack']
    await checkOwnSolution(source, challenge, rounds, replaySimulatedAttacks, signal)
  }
}

/** A copy of the template for challenges has its title. */
export function titleWarnings(sources: readonly LabSource[]): readonly string[] {
  const twins = [...Map.groupBy(sources, ({ lab }) => lab.title).values()].filter(({ length }) => length > 1)
  return twins.map((labs) => `${labs.map(({ file }) => file).join(' and ')} have the same title. To mark them together, give each its own`)
}
