/** Merges sorted files of groups: all values of a key come together, and only one line of each file is in memory. */
import type { Group } from '../../modes/mapreduce/functions.ts'
import { linesIn } from './whole-lines.ts'

/** A line of a piece, both parsed and as it was read. */
export interface GroupLine {
  readonly key: string
  readonly values: readonly unknown[]
  readonly text: string
}

function* groupsIn(path: string): Generator<GroupLine> {
  for (const text of linesIn(path)) {
    const [key, values] = JSON.parse(text) as Group
    yield { key, values, text }
  }
}

/** Equal keys come in the order of the files. */
function* merged(a: Iterator<GroupLine>, b: Iterator<GroupLine>): Generator<GroupLine> {
  let [one, other] = [a.next(), b.next()]
  while (one.done !== true || other.done !== true) {
    if (other.done === true || (one.done !== true && one.value.key <= other.value.key)) {
      yield one.value as GroupLine
      one = a.next()
    } else {
      yield other.value
      other = b.next()
    }
  }
}

/** The files are merged pairwise, so a line takes part in log2(files) comparisons. */
export function mergedGroups(paths: readonly string[]): IterableIterator<GroupLine> {
  const [first, second] = paths
  if (first === undefined) return [][Symbol.iterator]()
  if (second === undefined) return groupsIn(first)
  const half = Math.ceil(paths.length / 2)
  return merged(mergedGroups(paths.slice(0, half)), mergedGroups(paths.slice(half)))
}
