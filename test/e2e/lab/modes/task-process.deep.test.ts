/** Tests a server's task process: a crash of this child must not kill the server, and the server's death must end the child. */

import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { openLabFor } from '../../../../src/runner/open-lab.ts'
import { say } from '../../../lab/real-lab.ts'
import { folderWith } from '../../../modes/jobs/task-runner/run-job.ts'

const REDUCE = 'export const reduce = (key, values) => values.length\n'

/** A zombie counts as ended: in a container there may be no init process to reap it. */
function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return !existsSync('/proc') || !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))
  } catch {
    return false
  }
}

test('unbounded allocation fails the job but not the server; an endless loop ends with its server', async () => {
  const folder = folderWith({
    'text.txt': 'oak\n',
    'grows.mjs': `${REDUCE}export function map() { const all = []; for (;;) all.push(1) }`,
    'spins.mjs': `${REDUCE}import { writeFileSync } from 'node:fs'
      export function map() { writeFileSync(new URL('pid', import.meta.url), String(process.pid)); for (;;); }`,
  })
  const at = (name: string): string => join(folder, name)
  const job = (functions: string): string => `job ${functions} files=${at('text.txt')} out=${at('result.tsv')} timeout=60s`
  const lab = await openLabFor({ mode: 'jobs', nodes: 1, seed: 7, baseDir: folder })
  try {
    expect(await say(lab, job(at('grows.mjs')))).toMatch(/^fail failed: map 1: .*grows\.mjs needs more than 320 MB/)
    // This job never finishes, so do not await it. Closing the lab ends it.
    void say(lab, job(at('spins.mjs'))).catch(() => undefined)
    const pid = (): number => Number(readFileSync(at('pid'), 'utf8'))
    await expect.poll(pid, { timeout: 60_000 }).toBeGreaterThan(0)
    expect(isRunning(pid())).toBe(true)
    await say(lab, 'kill n1')
    await expect.poll(() => isRunning(pid()), { timeout: 60_000 }).toBe(false)
  } finally {
    await lab.close()
  }
})
