/**
 * Checks that a resumed cluster lost no acknowledged write. Its first reads are appended to the earlier run's history, which is then
 * checked.
 */
import { appendFileSync, fstatSync, ftruncateSync, readSync } from 'node:fs'
import type { Verdict } from '../../checkers/checker.ts'
import { finalReadClients } from '../../history/final-read-clients.ts'
import { completionEvent, invokeEvent } from '../../history/operation-events.ts'
import type { OperationResult } from '../../protocol/machine.ts'
import { withOpenFile } from '../../util/io/with-open-file.ts'
import { CHECK_LIMITS, checkInThread } from '../expect/checks/checker-thread.ts'

/** The appended reads use Jepsen process numbers from this one up, which is above that of any recorded operation. */
const FIRST_PROCESS = 2 ** 32
/** How far back to search for the start of the history's last line. Only a line with a very large value is longer than this. */
const MAX_LAST_LINE_BYTES = 1_000_000

/** Appends the reads to `file` at `endNs`, a time on the earlier run's clock, and runs the `nothing-lost` checker. */
export async function checkEarlierWrites(file: string, found: ReadonlyMap<string, OperationResult>, endNs: number): Promise<Verdict> {
  truncatePartialLine(file)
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

/** Removes an incomplete last line, which a lab leaves if it is killed during a write. */
function truncatePartialLine(file: string): void {
  withOpenFile(file, 'r+', (fd) => {
    const { size } = fstatSync(fd)
    const end = Buffer.alloc(Math.min(size, MAX_LAST_LINE_BYTES))
    readSync(fd, end, 0, end.length, size - end.length)
    const completeLength = end.lastIndexOf('\n') + 1
    if (completeLength < end.length) ftruncateSync(fd, size - end.length + completeLength)
  })
}
