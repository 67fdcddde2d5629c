/** Says what a pass leaves open. A cycle can be found only along the order of versions that the history reveals. */
import { plural } from '../../util/plural.ts'
import { NONE } from '../int-column.ts'
import type { VersionOrder } from './graph/dependencies.ts'
import { FINAL_WRITE, OK, type TransactionTable } from './transaction-table.ts'

/** Returns a clause for `notRuledOut`. */
export function describeHiddenOrder(keys: number): string | undefined {
  if (keys === 0) return undefined
  return `no read reveals the order of some writes to ${plural(keys, 'key')}, so an anomaly that depends on it is not ruled out`
}

/** Counts the keys with two installed versions of which neither is known to precede the other. A topological sort then has a choice. */
export function countUnorderedKeys(table: TransactionTable, { graph, longestReadOf }: VersionOrder): number {
  const { initialVersion, keyOf, keys, writeStep } = table.versions
  const hasCommitted = Uint8Array.from({ length: table.size }, (_, transaction) => Number(table.outcome.get(transaction) === OK))
  for (let step = 0; step < table.role.length; step++)
    if (table.isCommittedRead(step)) hasCommitted[table.writerOf(table.version.get(step))] = 1
  // A list shows the commits of all its elements' writers, and not only of the last one.
  for (const key of keys.keys()) {
    const longest = longestReadOf?.(initialVersion.get(key)) ?? NONE
    if (longest !== NONE)
      for (const element of table.versions.elementsOf(table.list.get(longest))) hasCommitted[table.writerOf(element)] = 1
  }
  const isInstalled = (version: number): boolean =>
    table.role.get(writeStep.get(version)) === FINAL_WRITE && hasCommitted[table.writerOf(version)] === 1
  const predecessors = new Uint32Array(keyOf.length)
  const count = (version: number, by: number): number => (predecessors[version] = (predecessors[version] ?? 0) + by)
  for (let edge = 0; edge < graph.edges; edge++) count(graph.to.get(edge), 1)
  const sources = keys.map((): number[] => [])
  for (let version = 0; version < keyOf.length; version++) if (predecessors[version] === 0) sources[keyOf.get(version)]?.push(version)

  const hasChoice = (ready: number[]): boolean => {
    let next = NONE
    while (ready.length > 0 || next !== NONE) {
      const version = ready.pop() ?? next
      if (version === next) next = NONE
      else if (isInstalled(version)) {
        if (next !== NONE) return true
        next = version
        continue
      }
      for (let edge = graph.firstEdge(version); edge !== NONE; edge = graph.nextEdge(edge))
        if (count(graph.to.get(edge), -1) === 0) ready.push(graph.to.get(edge))
    }
    return false
  }
  return sources.filter(hasChoice).length
}
