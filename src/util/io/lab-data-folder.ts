/** Creates `.splitbrain/`, the folder in a user's project that holds runs and working files. */
import { chmodSync, mkdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { attempt } from '../attempt.ts'

/** Returns the folder's path. Only its owner can open it. Its `.gitignore` keeps runs, and the passwords of real servers, out of the user's repository. */
export function makeLabDataFolder(base: string): string {
  const folder = join(base, '.splitbrain')
  mkdirSync(folder, { recursive: true })
  // Runs hold logs and passwords, and earlier versions left the folder open to all. Another user's folder refuses the change.
  const { mode } = statSync(folder)
  if ((mode & 0o077) !== 0) attempt(() => chmodSync(folder, mode & 0o7700))
  try {
    writeFileSync(join(folder, '.gitignore'), '*\n', { flag: 'wx' })
  } catch {
    // The file exists, and may have been edited. Any other failure shows in the caller's own writes.
  }
  return folder
}
