/** `sim --coverage`: counts in how many seeds each of the rare situations that a mode declares (its coverage probes) occurred. */

import type { Situation } from '../../protocol/situations.ts'
import { alignColumns } from '../../util/aligned-columns.ts'
import { plural } from '../../util/plural.ts'

export interface SituationCount extends Situation {
  /** Number of seeds in which the situation occurred at least once. */
  readonly seeds: number
}

export interface ModeCoverage {
  readonly mode: string
  readonly seeds: number
  readonly counts: readonly SituationCount[]
}

export function countSituations(declared: readonly Situation[], seeds: Readonly<Record<string, number>>): SituationCount[] {
  return declared.map(({ name, about }) => ({ name, about, seeds: seeds[name] ?? 0 }))
}

export function isCovered(counts: readonly SituationCount[]): boolean {
  return counts.every(({ seeds }) => seeds > 0)
}

/** Sums the coverage counts of several reports, per mode. Reports made without `--coverage` are left out. */
export function joinCoverage(
  reports: readonly { readonly mode: string; readonly done: number; readonly coverage?: readonly SituationCount[] }[],
): ModeCoverage[] {
  const modes = new Map<string, { seeds: number; counts: Map<string, SituationCount> }>()
  for (const { mode, done, coverage } of reports) {
    if (coverage === undefined) continue
    const sum = modes.getOrInsertComputed(mode, () => ({ seeds: 0, counts: new Map<string, SituationCount>() }))
    sum.seeds += done
    for (const count of coverage) sum.counts.set(count.name, { ...count, seeds: count.seeds + (sum.counts.get(count.name)?.seeds ?? 0) })
  }
  return [...modes].map(([mode, { seeds, counts }]) => ({ mode, seeds, counts: [...counts.values()] }))
}

/** Formats the coverage table. The rarest situations come last, next to the summary line. */
export function coverageTable(mode: string, counts: readonly SituationCount[], seeds: number): string[] {
  const rows = counts
    .toSorted((a, b) => b.seeds - a.seeds)
    .map((count) => [count.seeds === 0 ? 'never' : String(count.seeds), count.name, count.about])
  const missed = counts.filter((count) => count.seeds === 0).map(({ name }) => `"${name}"`)
  const summary = `coverage: ${counts.length - missed.length} of ${counts.length} situations of ${mode} occurred in ${plural(seeds, 'seed')}`
  const advice =
    missed.length === 0
      ? []
      : [
          `coverage: these situations never occurred: ${missed.join(', ')}. Run more seeds: in a built-in mode, 300 seeds reach all situations`,
        ]
  return [...alignColumns([['seeds', 'situation', 'description'], ...rows]), summary, ...advice]
}
