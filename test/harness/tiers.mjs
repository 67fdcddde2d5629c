// Derives from the path of a test file when it runs.
import { readdirSync } from 'node:fs'
import { join, relative } from 'node:path'

/** `npm test` names a quick file that takes longer. In a smoke file, which must stay quick, the budget holds for each test. */
export const QUICK_BUDGET_MS = 10_000

export const SMOKE_FOLDER = 'test/e2e/smoke/'

/** Returns `quick`, `slow`, `deep` or `soak` for a path from the project's root. */
export function tierOf(path) {
  return path.startsWith('test/soak/') ? 'soak' : (/\.(slow|deep)\.[^/]*$/.exec(path)?.[1] ?? 'quick')
}

/** Returns `unit` or `e2e`. Files that mock a module run with the unit tests. */
export function kindOf(path) {
  return path.startsWith('test/e2e/') && !path.includes('.mocked.') ? 'e2e' : 'unit'
}

/** Returns the files under `folder`, relative to `root`, in an order that is the same on every machine. */
export function filesIn(root, folder) {
  const files = readdirSync(join(root, folder), { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
  return files.map(({ parentPath, name }) => relative(root, join(parentPath, name))).sort()
}

export function testFiles(root, tiers) {
  return filesIn(root, 'test').filter((path) => /\.test\.tsx?$/.test(path) && tiers.includes(tierOf(path)))
}

export function labFiles(root) {
  return filesIn(root, 'labs').filter((path) => path.endsWith('.md') && !/README|node_modules/.test(path))
}
