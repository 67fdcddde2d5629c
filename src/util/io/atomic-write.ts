/** Replaces a file atomically: a reader sees the old or the new content, even if the writer is killed. */
import { randomBytes } from 'node:crypto'
import { renameSync, rmSync, writeFileSync } from 'node:fs'

export function writeFileAtomically(file: string, content: string | Uint8Array, mode = 0o666): void {
  // Use a random suffix, not the pid: containers that share the folder can have equal pids.
  const temporary = `${file}.${randomBytes(4).toString('hex')}.part`
  try {
    writeFileSync(temporary, content, { mode })
    renameSync(temporary, file)
  } catch (error) {
    remove(temporary)
    throw error
  }
}

function remove(file: string): void {
  try {
    rmSync(file, { force: true })
  } catch {
    // Ignore a failed clean-up: if the folder is not writable, no temporary file was created.
  }
}
