/** Finds how an earlier step of the challenges did, for a step that should improve on it. */

import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { readBounded } from '../util/io/bounded-read.ts'
import { STORE } from './results/store-folder.ts'
import { readTestRecord } from './results/test-record.ts'

/** Returns the messages per operation of the newest valid run of this step in `store/`, or null if there is none. */
export function earlierMessagesPerOperation(baseDir: string, workload: string, step: string): number | null {
  const parent = join(baseDir, STORE, workload)
  const names = readdirSync(parent).filter((name) => name !== 'latest')
  for (const name of names.sort().reverse()) {
    try {
      const { options, net } = readTestRecord(join(parent, name))
      if (options.challenge !== step) continue
      const { status, operations } = JSON.parse(readBounded(join(parent, name, 'result.json')).toString())
      if (status === 'passed') return net.servers.sent / (operations.ok + operations.fail + operations.info)
    } catch {
      // The folder holds an unfinished run, or one of Maelstrom itself.
    }
  }
  return null
}
