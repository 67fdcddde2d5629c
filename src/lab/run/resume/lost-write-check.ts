/**
 * Checks that a resumed cluster lost no acknowledged write. Its first reads are appended to the earlier run's history, which is then
 * checked.
 */
import { appendFileSync } from 'node:fs'
import type { Verdict } from '../../../checkers/checker.ts'
import { finalReadClients } from '../../../history/final-read-clients.ts'
import { completionEvent, invokeEvent } from '../../../history/operation-events.ts'
import type { OperationResult } from '../../../protocol/machine.ts'
import { CHECK_LIMITS, checkInThread } from '../checking/checker-thread.ts'

/** The appended reads use Jepsen process numbers from this one up, which is above that of any recorded operation. */
const FIRST_PROCESS = 2 ** 32

/** Appends the reads to `file` at `endNs`, a time on the earlier run's clock, and runs the `nothing-lost` checker. */
export async function checkEarlierWrites(file: string, found: ReadonlyMap<string, OperationResult>, endNs: number): Promise<Verdict> {
  const [client = ''] = finalReadClients
  const lines = [...found].flatMap(([key, result], at) => {
    const request = { f: 'get', key, value: null, timeoutMs: 0 }
    const process = FIRST_PROCESS + at
    return [
      { ...invokeEvent(client, request, endNs), process },
      { ...completionEvent(client, request, result, endNs), process },
    ]
  })
  appendFileSync(file, lines.map((line) => `${JSON.stringify(line)}\n`).join(''))
  return checkInThread({ path: file, checker: 'nothing-lost', limits: CHECK_LIMITS })
}
