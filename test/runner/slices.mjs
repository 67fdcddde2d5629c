// Divides what the deep round adds to the quick and slow tests into slices, so that each change can afford to run one.
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { execaSync } from 'execa'
import { filesIn, slowFiles, testFiles, tierOf } from './tiers.mjs'

/** The number of slices through which `.ci/run` rotates. */
export const SLICE_COUNT = 10

/** Matches the name of the tag wherever it stands, since a file may compute its tags, and the import of `repetitions`. */
export const DEEP_MARK = /'deep'|\/depth\.ts'/

/** Returns the test files outside `soak` in which the deep round may run more than CI's other parts. */
export function deepFiles(root) {
  const hasDeepTests = (path) => tierOf(path) === 'deep' || DEEP_MARK.test(readFileSync(join(root, path), 'utf8'))
  return testFiles(root, ['quick', 'slow', 'deep']).filter(hasDeepTests)
}

/** Returns every n-th item, as `run --shard` does for labs. Neighbouring files take similar time, so the slices do too. */
export function sliceOf(items, { index, count }) {
  return items.filter((_, at) => at % count === index - 1)
}

/** Returns the files of the slow tier that the slice does not run. A slice runs its files whole, which includes their slow tests. */
export function slowFilesOutside(root, slice) {
  const inSlice = sliceOf(deepFiles(root), slice)
  return slowFiles(root).filter((path) => !inSlice.includes(path))
}

/** Parses a slice such as `3/10`. Returns null for any other text. */
export function parseSlice(text) {
  const [index, count] = /^(\d+)\/(\d+)$/.exec(text)?.slice(1).map(Number) ?? []
  return index >= 1 && index <= count ? { index, count } : null
}

/** Chooses a slice by the commit's tree, so that the same content gets the same slice. Without Git, it hashes the sources and tests. */
export function rotatingSlice(root) {
  const tree = execaSync('git', ['rev-parse', '--verify', '--quiet', 'HEAD:./'], { cwd: root, reject: false })
  const hash = tree.failed ? hashOfSources(root) : tree.stdout
  return { index: (Number.parseInt(hash.slice(0, 8), 16) % SLICE_COUNT) + 1, count: SLICE_COUNT }
}

function hashOfSources(root) {
  const hash = createHash('sha1')
  for (const path of [...filesIn(root, 'src'), ...filesIn(root, 'test')]) hash.update(readFileSync(join(root, path)))
  return hash.digest('hex')
}
