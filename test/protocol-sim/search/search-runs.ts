import { emptyCounts, type Finding } from '../../../src/sim/search/search-types.ts'
import type { SimulatedMode } from '../../../src/sim/simulation.ts'

/** Makes guided runs until the first finding, or until there are this many. */
export function search(mode: SimulatedMode, runs: number, bug = 'none', seed = 1) {
  const counts = emptyCounts()
  const guided = mode.simulation.createGuidedSearch?.(mode, bug, seed, counts)
  if (guided === undefined) throw new Error(`${mode.name} has no guided search`)
  let finding: Finding | null = null
  while (finding === null && counts.runs < runs) finding = guided.next()
  return { finding, counts }
}
