/** External merge of files sorted by key. Only one line of each file is in memory at a time. */
import type { KeyGroup } from '../mapreduce/map-reduce-functions.ts'
import { readFileLines } from './intermediate-file-io.ts'

export interface GroupLine {
  readonly key: string
  readonly values: readonly unknown[]
  readonly text: string
}

function* readGroupLines(path: string): Generator<GroupLine> {
  for (const text of readFileLines(path)) {
    const [key, values] = JSON.parse(text) as KeyGroup
    yield { key, values, text }
  }
}

/** Merges two streams of lines sorted by key. The merge is stable: for equal keys, the lines of `a` come first. */
function* mergeTwo(a: Iterator<GroupLine>, b: Iterator<GroupLine>): Generator<GroupLine> {
  let [left, right] = [a.next(), b.next()]
  while (left.done !== true || right.done !== true) {
    if (right.done === true || (left.done !== true && left.value.key <= right.value.key)) {
      yield left.value as GroupLine
      left = a.next()
    } else {
      yield right.value
      right = b.next()
    }
  }
}

/** Merges files sorted by key into one sorted stream. Merging pairwise costs log2(files) comparisons per line. */
export function mergeSortedFiles(paths: readonly string[]): IterableIterator<GroupLine> {
  const [first, second] = paths
  if (first === undefined) return [][Symbol.iterator]()
  if (second === undefined) return readGroupLines(first)
  const half = Math.ceil(paths.length / 2)
  return mergeTwo(mergeSortedFiles(paths.slice(0, half)), mergeSortedFiles(paths.slice(half)))
}
