/** Gives one process exclusive use of a data folder. Two processes appending to one log would corrupt it. */
import { join } from 'node:path'
import { takeLock } from '../../../util/io/lock-file.ts'

export class DataFolderInUse extends Error {
  static override readonly name = 'DataFolderInUse'
  readonly code = 'in-use'
}

/** Locks the folder for this process, or throws DataFolderInUse. A dead process's lock is taken over. */
export function lockDataFolder(dataDir: string): void {
  const holder = takeLock(join(dataDir, 'lock'))
  if (holder !== null)
    throw new DataFolderInUse(
      `${dataDir} belongs to process ${holder}, which is still running. Stop that process, or use another data folder`,
    )
}
