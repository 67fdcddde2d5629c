// Divides what the deep round adds to the quick and slow tests into slices, so that each change can afford to run one.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readDurations, UNMEASURED } from './durations.mjs'
import { baseCommit, commitTimeMs } from './git.mjs'
import { labFiles, testFiles, tierOf } from './tiers.mjs'

/** The number of slices through which `.ci/run` rotates. The longest one counts in its budget. */
export const SLICE_COUNT = 100
/** A file that takes longer, or has no recorded time, is in no slice. */
export const MAX_SECONDS_IN_SLICE = 100
const WEEK_MS = 7 * 24 * 3_600_000

/** Matches the name of the tag wherever it stands, since a file may compute its tags, and the import of `repetitions`. */
export const DEEP_MARK = /'deep'|\/depth\.ts'/

/** Returns the labs, and the test files outside `soak` in which the deep round may run more than CI's other parts. */
export function deepPaths(root) {
  const hasDeepTests = (path) => tierOf(path) === 'deep' || DEEP_MARK.test(readFileSync(join(root, path), 'utf8'))
  return [...testFiles(root, ['quick', 'slow', 'deep']).filter(hasDeepTests), ...labFiles(root)]
}

/** An unmeasured path may take any time. */
export function deepSecondsOf(path, durations) {
  const { deep = UNMEASURED } = durations.get(path) ?? {}
  return deep === UNMEASURED ? Number.MAX_SAFE_INTEGER : deep
}

/** Gives each recorded path, the longest first, to the slice that has the least work so far. Deleting a file moves no other one. */
export function balancedSlices(paths, count, durations) {
  const seconds = Array(count).fill(0)
  const secondsOf = (path) => deepSecondsOf(path, durations)
  const fitting = [...durations.keys()].filter((path) => secondsOf(path) <= MAX_SECONDS_IN_SLICE)
  const sliceOf = new Map()
  for (const path of fitting.toSorted((a, b) => secondsOf(b) - secondsOf(a))) {
    const shortest = seconds.indexOf(Math.min(...seconds))
    seconds[shortest] += secondsOf(path)
    sliceOf.set(path, shortest)
  }
  return seconds.map((_, at) => paths.filter((path) => sliceOf.get(path) === at))
}

/** Returns the test files and labs of a slice. */
export function pathsOfSlice(root, { index, count }) {
  return balancedSlices(deepPaths(root), count, readDurations(root))[index - 1]
}

/** Parses a slice such as `3/40`. Returns null for any other text. */
export function parseSlice(text) {
  const [index, count] = /^(\d{1,3})\/(\d{1,3})$/.exec(text)?.slice(1).map(Number) ?? []
  return index >= 1 && index <= count ? { index, count } : null
}

/**
 * Chooses a slice by the week of the branch's base, so that a commit which mends a failure gets the slice of that failure. On `main` itself
 * the base is the latest commit, and the commits of one week share a slice. Without Git, the current week counts.
 */
export function rotatingSlice(root) {
  const base = baseCommit(root)
  const week = Math.floor((base === null ? Date.now() : commitTimeMs(root, base)) / WEEK_MS)
  return { index: (week % SLICE_COUNT) + 1, count: SLICE_COUNT }
}
