/**
 * Keeps a masked copy of the end of each log of an application. A report is made later from the run folder, and can mask
 * only the servers' password, since the other secrets are stored nowhere.
 */
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { EndpointId } from '../../../protocol/machine.ts'
import { maskedLogName, printableOutput } from '../../../secrets/program-output.ts'
import type { Secrets } from '../../../secrets/secrets.ts'
import { readFileTail } from '../../../util/io/file-tail.ts'

/** More than a report shows, so that the report can tell when earlier output is left out. */
const TAIL_BYTES = 49_152
/** The copies must be useful even if the lab is killed. */
const REFRESH_MS = 2_000

/** Returns a function that writes the copies for the last time. */
export function keepMaskedLogs(runDir: string, ids: readonly EndpointId[], secrets: Secrets): () => void {
  const write = (id: EndpointId): void => {
    const log = join(runDir, 'nodes', `${id}.log`)
    try {
      const text = existsSync(log) ? printableOutput(readFileTail(log, TAIL_BYTES), secrets) : ''
      writeFileSync(join(runDir, 'nodes', maskedLogName(id)), text, { mode: 0o600 })
    } catch {
      // The report then shows an earlier copy.
    }
  }
  const refresh = (): void => secrets.whenKnown(() => ids.forEach(write))
  refresh()
  const timer = setInterval(refresh, REFRESH_MS).unref()
  return () => {
    clearInterval(timer)
    refresh()
  }
}
