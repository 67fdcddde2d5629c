// Reads and writes `test/durations.tsv`: how many seconds each test file and each of `WHOLE_PARTS` takes in CI, and each file and lab
// in the deep round.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { tierOf } from './tiers.mjs'

const FILE = 'test/durations.tsv'
const HEADER = 'file\tci\tdeep'

/** Stands for the time of a deep file or lab that has not been measured. A dash stands for a round that does not run the file. */
export const UNMEASURED = '?'

/** The parts of CI that have one time, and none for each file. `macos` repeats files of `e2e` under other conditions. */
export const WHOLE_PARTS = ['types', 'lint', 'macos', 'simulated']

/** The time of a shorter file depends too much on its neighbours to tell the speed of a machine, or that the file has grown. */
const MIN_COMPARED_SECONDS = 5
const MIN_COMPARED_FILES = 20

const numberIn = (cell) => (cell === '-' ? undefined : cell === UNMEASURED ? cell : Number(cell))

/** Returns `{ ci, deep }` for each path. */
export function readDurations(root) {
  const path = join(root, FILE)
  const rows = existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n').slice(1) : []
  const cells = rows.map((row) => row.trim().split('\t'))
  return new Map(cells.map(([file, ci, deep]) => [file, { ci: numberIn(ci), deep: numberIn(deep) }]))
}

/**
 * Returns the seconds of each path in one column, as the machine of the records would have needed them. Machines differ by a factor of
 * two, which the median file shows. A run of a few files is taken as it was measured.
 */
export function measuredSeconds(steps, column, durations) {
  const seconds = new Map()
  for (const { name, durationMs, durations: ofFiles } of steps.filter(({ isDeep }) => isDeep === (column === 'deep'))) {
    // A lab has a time for each of its modes.
    for (const { file, ms } of WHOLE_PARTS.includes(name) ? [{ file: name, ms: durationMs }] : ofFiles)
      seconds.set(file, (seconds.get(file) ?? 0) + ms / 1000)
  }
  const compared = [...seconds].filter(([file]) => durations.get(file)?.[column] >= MIN_COMPARED_SECONDS)
  const ratios = compared.map(([file, measured]) => durations.get(file)[column] / measured).sort((a, b) => a - b)
  const factor = ratios.length < MIN_COMPARED_FILES ? 1 : ratios[Math.floor(ratios.length / 2)]
  return new Map([...seconds].map(([file, measured]) => [file, Math.round(measured * factor)]))
}

/** Returns the files that have taken over twice their recorded time in CI. */
export function grownFiles(steps, durations) {
  const hasGrown = ([file, seconds]) => seconds > 2 * Math.max(durations.get(file)?.ci ?? 0, MIN_COMPARED_SECONDS)
  return [...measuredSeconds(steps, 'ci', durations)].filter(hasGrown).map(([file]) => file)
}

/** Stores the times of these steps, keeps the others, and drops those of deleted files. `deepPaths` are the files and labs of all slices. */
export function recordDurations(root, steps, deepPaths) {
  const durations = readDurations(root)
  for (const column of ['ci', 'deep'])
    for (const [file, seconds] of measuredSeconds(steps, column, durations))
      durations.set(file, { ...durations.get(file), [column]: seconds })
  const countsInCi = (file) => existsSync(join(root, file)) && (durations.get(file).ci > 0 || tierOf(file) === 'slow')
  const isKept = (file) => deepPaths.includes(file) || WHOLE_PARTS.includes(file) || countsInCi(file)
  const rows = [...new Set([...durations.keys(), ...deepPaths])].filter(isKept).map((file) => {
    const { ci = '-', deep = UNMEASURED } = durations.get(file) ?? {}
    return [file, ci, deepPaths.includes(file) ? deep : '-'].join('\t')
  })
  writeFileSync(join(root, FILE), `${[HEADER, ...rows.sort()].join('\n')}\n`)
}
