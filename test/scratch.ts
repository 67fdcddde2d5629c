/** Gives each test run its own temporary directory and deletes it afterwards, so tests need not clean up their temporary files. */
import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'

const PREFIX = 'sb-tests-'
/** A longer temporary folder, such as that of macOS, leaves too little of the 103 bytes of a Unix socket's path. */
const MAX_PARENT_LENGTH = '/private/tmp'.length
const isSetUp = (): boolean => basename(tmpdir()).startsWith(PREFIX)

/** Points `TMPDIR` at a new folder and returns the cleanup function. Test workers start later and inherit the variable. */
export default function setup(): () => void {
  // Vitest calls this once for each project. Nested folders would make the paths of Unix sockets too long.
  if (isSetUp()) return () => undefined
  // No test uses TLS. With this variable Node loads all certificates at startup, which triples the cost of each of thousands of starts.
  delete process.env.NODE_EXTRA_CA_CERTS
  if (process.env.SPLITBRAIN_IMITATE_MACOS === '1') {
    process.env.NODE_OPTIONS = `--require ${JSON.stringify(join(import.meta.dirname, 'macos-preload.cjs'))}`
    delete process.env.SPLITBRAIN_REQUIRE_SERVERS
  }
  // On macOS /tmp is a symbolic link, and tests compare paths with the working directories of their children.
  const parent = realpathSync(tmpdir().length > MAX_PARENT_LENGTH ? '/tmp' : tmpdir())
  const folder = mkdtempSync(join(parent, PREFIX))
  process.env.TMPDIR = folder
  if (process.env.SPLITBRAIN_KEEP_SCRATCH === '1') return () => console.log(`the files of these tests are in ${folder}`)
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  // After ctrl-C, Vitest exits without calling the cleanup function.
  process.once('exit', remove)
  return remove
}
