/** Lets one command at a time write a table of marks. */
import { existsSync, mkdirSync, rmSync } from 'node:fs'
import { basename, dirname } from 'node:path'
import { attempt } from '../../util/attempt.ts'
import { followLinks } from '../../util/io/atomic-write.ts'
import { takeLock } from '../../util/io/lock-file.ts'
import { isStoredFile } from '../../util/io/output-guard.ts'
import { UsageError } from '../../util/usage-error.ts'

/**
 * Runs `work` with the table locked, or throws UsageError if another command has it. The lock does not bind another machine, and a folder
 * may refuse it. So `MarksFile` also compares the table before each write.
 */
export async function withTableLock<T>(table: string | undefined, work: () => Promise<T>): Promise<T> {
  const isStream = table === undefined || table === '-' || (existsSync(table) && !isStoredFile(table))
  const lock = isStream ? undefined : attempt(() => lockPathOf(table))
  if (lock === undefined) return work()
  const holder = attempt(() => takeLock(lock))
  if (typeof holder === 'string')
    throw new UsageError(`${table} is being written by another command (process ${holder}). Run this one again when that has ended`)
  try {
    return await work()
  } finally {
    attempt(() => rmSync(lock))
  }
}

function lockPathOf(table: string): string {
  const target = followLinks(table)
  mkdirSync(dirname(target), { recursive: true })
  return `${dirname(target)}/.${basename(target)}.splitbrain-lock`
}
