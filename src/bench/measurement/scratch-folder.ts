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

export interface BenchScope {
  readonly folder: string
  /** Returns the resource, and closes it when the scope ends. */
  use<T extends { close(): unknown }>(resource: T): T
}

/** Runs `work` with a scratch folder. Afterwards closes its resources in reverse order, and removes the folder. */
export async function inScratchFolder<T>(work: (scope: BenchScope) => Promise<T>): Promise<T> {
  const { path, remove } = createScratchFolder()
  await using closers = new AsyncDisposableStack()
  closers.defer(remove)
  const use: BenchScope['use'] = (resource) => {
    closers.defer(async () => void (await resource.close()))
    return resource
  }
  return await work({ folder: path, use })
}
