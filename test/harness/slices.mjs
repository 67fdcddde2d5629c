// Divides what the deep round adds to the quick and slow tests into slices, so that each change can afford to run one.
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { readDurations, UNMEASURED } from './durations.mjs'
import { baseCommit, commitTimeMs } from './git.mjs'
import { labFiles, testFiles, tierOf } from './tiers.mjs'

/** The number of slices through which `.ci/run` rotates. Each takes up to seven minutes on two cores. */
export const SLICE_COUNT = 40
/** A file that takes longer is in no slice. CI's other parts take up to 45 minutes, and all of CI must end within 55. */
export const MAX_SECONDS_IN_SLICE = 420
const WEEK_MS = 7 * 24 * 3_600_000
/** What a lab or a file is assumed to take until its time is recorded. */
const ASSUMED_SECONDS = { lab: 20, file: 120 }

/** Matches the name of the tag wherever it stands, since a file may compute its tags, and the import of `repetitions`. */
export const DEEP_MARK = /'deep'|\/depth\.ts'/

/** Returns the labs, and the test files outside `soak` in which the deep round may run more than CI's other parts. */
export function deepPaths(root) {
  const hasDeepTests = (path) => tierOf(path) === 'deep' || DEEP_MARK.test(readFileSync(join(root, path), 'utf8'))
  return [...testFiles(root, ['quick', 'slow', 'deep']).filter(hasDeepTests), ...labFiles(root)]
}

export function deepSecondsOf(path, durations) {
  const { deep = UNMEASURED } = durations.get(path) ?? {}
  if (deep !== UNMEASURED) return deep
  return path.startsWith('labs/') ? ASSUMED_SECONDS.lab : ASSUMED_SECONDS.file
}

/**
 * Gives each recorded path, the longest first, to the slice that has the least work so far. Any other path goes by the hash of its name,
 * so adding or deleting a file moves no other file to another slice.
 */
export function balancedSlices(paths, count, durations) {
  const seconds = Array(count).fill(0)
  const secondsOf = (path) => deepSecondsOf(path, durations)
  const fits = (path) => secondsOf(path) <= MAX_SECONDS_IN_SLICE
  const recorded = [...durations.keys()].filter((path) => durations.get(path).deep !== undefined && fits(path))
  const sliceOf = new Map()
  for (const path of recorded.toSorted((a, b) => secondsOf(b) - secondsOf(a))) {
    const shortest = seconds.indexOf(Math.min(...seconds))
    seconds[shortest] += secondsOf(path)
    sliceOf.set(path, shortest)
  }
  const byHash = (path) => createHash('sha1').update(path).digest().readUInt32BE() % count
  return seconds.map((_, at) => paths.filter((path) => fits(path) && (sliceOf.get(path) ?? byHash(path)) === at))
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
