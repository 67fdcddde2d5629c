/** Finds the test files that need a fresh Vitest worker. All others share their worker's imports, which saves over a second a file. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

/** Calls that change a module or the process for later files of the same worker, or that depend on what earlier files left. */
const USES_SHARED_STATE = /\bvi\.(mock|doMock|stub\w+|spyOn|useFakeTimers)\(|\bprocess\.(chdir\(|listener|env\S+ = )/

/** Paths from the repository's root, including those in test/slow/. */
export const isolatedFiles = readdirSync(import.meta.dirname, { recursive: true, encoding: 'utf8' })
  .filter((file) => /\.test\.tsx?$/.test(file) && USES_SHARED_STATE.test(readFileSync(join(import.meta.dirname, file), 'utf8')))
  .map((file) => `test/${file}`)
