/** A temporary folder for the duration of a benchmark. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'

export interface ScratchFolder {
  readonly path: string
  remove(): void
}

/** Creates a temporary folder. It is also removed on process exit, because an interrupt skips `finally` blocks. */
export function createScratchFolder(): ScratchFolder {
  const path = mkdtempSync(join(tmpdir(), 'splitbrain-bench-'))
  const deleteFolder = (): void => rmSync(path, { recursive: true, force: true, maxRetries: 5 })
  process.once('exit', deleteFolder)
  const remove = (): void => {
    process.off('exit', deleteFolder)
    deleteFolder()
  }
  return { path, remove }
}
