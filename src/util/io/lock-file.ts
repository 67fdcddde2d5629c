/** A lock file that names its process, so that it ends with that process. */
import { readFileSync, renameSync, unlinkSync, writeFileSync } from 'node:fs'
import { ownerStateOf, startTimeOf } from './process-identity.ts'

/** Takes the lock and returns null, or returns the pid of the running process that holds it. A dead process's lock is taken over. */
export function takeLock(path: string): string | null {
  const own = `${process.pid} ${startTimeOf(process.pid)}\n`
  if (createExclusive(path, own)) return null
  const found = readFileSync(path, 'utf8')
  if (isHolderAlive(found)) return pidIn(found)
  // Move the stale lock file aside instead of deleting it. If another process has just replaced it with a live lock, that lock can then be
  // put back.
  const aside = `${path}.${process.pid}`
  renameSync(path, aside)
  const moved = readFileSync(aside, 'utf8')
  // The file moved aside was another process's new lock, so put it back. Write a copy, since exFAT and some network shares have no hard
  // links.
  if (moved !== found) createExclusive(path, moved)
  unlinkSync(aside)
  return moved === found && createExclusive(path, own) ? null : pidIn(moved)
}

function createExclusive(path: string, text: string): boolean {
  try {
    writeFileSync(path, text, { flag: 'wx' })
    return true
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'EEXIST') return false
    throw error
  }
}

/**
 * Whether the process named in the lock file is running. A lock with this process's own pid must be left over from an earlier process,
 * since a process takes a lock only once.
 */
function isHolderAlive(lock: string): boolean {
  return Number.parseInt(lock, 10) !== process.pid && ownerStateOf(lock) === 'running'
}

function pidIn(lock: string): string {
  return lock.trim().split(' ')[0] ?? ''
}
