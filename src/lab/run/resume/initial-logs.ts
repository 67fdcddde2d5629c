/** Gives a mode's observer the logs that a resumed run inherits, so that its checks can tell earlier data from invented data. */
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import type { RunObserver } from '../../../protocol/mode.ts'

/** Must run before any process starts, because a process may change its disk at once. */
export async function reportInitialLogs(runFolder: string, observer: RunObserver | undefined): Promise<void> {
  const data = join(runFolder, 'data')
  if (observer?.onResume === undefined || !existsSync(data)) return
  const { readStoppedLog } = await import('../../../runtime/process/disk/read-stopped-log.ts')
  for (const entry of readdirSync(data, { withFileTypes: true }))
    if (entry.isDirectory()) observer.onResume(entry.name, readStoppedLog(join(data, entry.name)))
}
