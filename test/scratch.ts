/** Gives each test run its own temporary directory and deletes it afterwards, so tests need not clean up their temporary files. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'

const PREFIX = 'splitbrain-tests-'
const isSetUp = (): boolean => basename(tmpdir()).startsWith(PREFIX)

/** Points `TMPDIR` at a new folder and returns the cleanup function. Test workers start later and inherit the variable. */
export default function setup(): () => void {
  // Vitest calls this once for each project. Nested folders would make the paths of Unix sockets too long.
  if (isSetUp()) return () => undefined
  // No test uses TLS. With this variable Node 20 loads all certificates at startup, which triples the cost of each of thousands of starts.
  delete process.env.NODE_EXTRA_CA_CERTS
  const folder = mkdtempSync(join(tmpdir(), PREFIX))
  process.env.TMPDIR = folder
  return () => rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
}
