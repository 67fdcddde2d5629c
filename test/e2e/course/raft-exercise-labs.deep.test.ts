/** Runs the labs of the Raft exercise on real processes, through `run --mode`. */

import { join } from 'node:path'
import { test } from 'vitest'
import { ROOT, runBuilt } from '../built-cli-runner.ts'

const exercise = join(ROOT, 'exercises/raft')
const run = (lab: string) => runBuilt(['run', lab, '--mode', join(exercise, 'solution.ts')])

test.concurrent.for(['1-election', '2-replication', '3-persistence'])('the solution passes the lab %s', async (lab, { expect }) => {
  const { code, out, err } = await run(join(exercise, `labs/${lab}.md`))
  expect(code, out + err).toBe(0)
})

test('--mode is refused for a lab of a built-in mode', async ({ expect }) => {
  expect(await run('smoke')).toMatchObject({ code: 2, err: expect.stringContaining('Leave out --mode') })
})
