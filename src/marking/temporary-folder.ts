/** A folder for the runs that marking replays. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { EnvironmentFailure, systemReasonOf } from '../util/io/environment-errors.ts'

/** Replays would displace the teacher's own run folders. A second ctrl-C skips `finally`, so the folder is also removed on exit. */
export async function inTemporaryFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  let folder: string
  try {
    folder = mkdtempSync(join(tmpdir(), 'splitbrain-replays-'))
  } catch (cause) {
    throw new EnvironmentFailure(`cannot write in ${tmpdir()}: ${systemReasonOf(cause)}. Set TMPDIR to another folder`, cause)
  }
  const remove = (): void => rmSync(folder, { recursive: true, force: true, maxRetries: 5 })
  process.once('exit', remove)
  try {
    return await work(folder)
  } finally {
    process.off('exit', remove)
    remove()
  }
}
