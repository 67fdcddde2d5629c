// The limit on the time of CI, in the recorded seconds of `test/durations.tsv`. See test/README.md.
import { WHOLE_PARTS } from './durations.mjs'
import { balancedSlices, deepSecondsOf, SLICE_COUNT } from './slices.mjs'
import { tierOf } from './tiers.mjs'

/** Do not raise this. A new slow test makes its own room. */
export const BUDGET_SECONDS = 4_600

const sum = (numbers) => numbers.reduce((total, one) => total + one, 0)

/** `files` are the quick and slow test files. Any week may bring the longest slice of `deepPaths`. */
export function secondsOfCi(files, deepPaths, durations) {
  const slices = balancedSlices(deepPaths, SLICE_COUNT, durations)
  const longestSlice = Math.max(...slices.map((paths) => sum(paths.map((path) => deepSecondsOf(path, durations)))))
  return sum([...WHOLE_PARTS, ...files].map((path) => durations.get(path)?.ci ?? 0)) + longestSlice
}

/** Returns the parts and the slow files that have no record. A quick file counts as 0 s until it is recorded. */
export function unrecorded(files, durations) {
  const slow = files.filter((path) => tierOf(path) === 'slow')
  return [...WHOLE_PARTS, ...slow].filter((path) => durations.get(path)?.ci === undefined)
}
