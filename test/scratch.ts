/** Tests may leave what they like among the temporary files: these are the run's own, and go with it. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'

const PREFIX = 'splitbrain-tests-'
const isSetUp = (): boolean => basename(tmpdir()).startsWith(PREFIX)

/** Answers how to clean up. The workers that run the tests are started later and inherit the folder. */
export default function setup(): () => void {
  // Vitest calls this once for each project. Nested folders would make the paths of Unix sockets too long.
  if (isSetUp()) return () => undefined
  const folder = mkdtempSync(join(tmpdir(), PREFIX))
  process.env.TMPDIR = folder
  return () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
}
