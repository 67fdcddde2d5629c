/** What the tests of power cuts need to know about the file system of their folders. */
import { statfsSync } from 'node:fs'
import { tmpdir } from 'node:os'

const EXT4 = 0xef53
const MAX_ATTEMPTS = 3

export function isOnExt4(): boolean {
  return process.platform === 'linux' && statfsSync(tmpdir()).type === EXT4
}

/**
 * The kernel, or any program, may flush all files between a test's write and its cut, which then has nothing to lose. `attempt` resolves
 * to null in that case only, and is then repeated.
 */
export async function untilNotFlushed(attempt) {
  let result = null
  for (let count = 0; count < MAX_ATTEMPTS && result === null; count++) result = await attempt()
  return result
}
