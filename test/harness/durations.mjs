// Reads and writes `test/durations.tsv`: how many seconds each test file takes in CI, and each file and lab in the deep round.
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const FILE = 'test/durations.tsv'
const HEADER = 'file\tci\tdeep'

/** Stands for the time of a deep file or lab that has not been measured. A dash stands for a round that does not run the file. */
export const UNMEASURED = '?'

const numberIn = (cell) => (cell === '-' ? undefined : cell === UNMEASURED ? cell : Number(cell))

/** Returns `{ ci, deep }` for each path. */
export function readDurations(root) {
  const path = join(root, FILE)
  const rows = existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n').slice(1) : []
  const cells = rows.map((row) => row.trim().split('\t'))
  return new Map(cells.map(([file, ci, deep]) => [file, { ci: numberIn(ci), deep: numberIn(deep) }]))
}

/** Stores the times of these steps, keeps the others, and drops those of deleted files. `deepPaths` are the files and labs of all slices. */
export function recordDurations(root, steps, deepPaths) {
  const durations = readDurations(root)
  for (const { isDeep, durations: measured } of steps)
    for (const file of new Set(measured.map((each) => each.file))) {
      // A lab has a time for each of its modes.
      const ms = measured.filter((each) => each.file === file).reduce((sum, each) => sum + each.ms, 0)
      durations.set(file, { ...durations.get(file), [isDeep ? 'deep' : 'ci']: Math.round(ms / 1000) })
    }
  const isKept = (file) => deepPaths.includes(file) || (existsSync(join(root, file)) && durations.get(file).ci > 1)
  const rows = [...new Set([...durations.keys(), ...deepPaths])].filter(isKept).map((file) => {
    const { ci = '-', deep = UNMEASURED } = durations.get(file) ?? {}
    return [file, ci, deepPaths.includes(file) ? deep : '-'].join('\t')
  })
  writeFileSync(join(root, FILE), `${[HEADER, ...rows.sort()].join('\n')}\n`)
}
