/** Runs the labs of the primary-backup and Paxos exercises on real processes. */

import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { ROOT, runBuilt } from '../built-cli-runner.ts'

describe.each([
  ['primary-backup', '1-one-server.md'],
  ['paxos', '1-one-proposer.md'],
])('%s', (name, firstLab) => {
  const folder = join(ROOT, 'exercises', name)

  test('the solution passes every lab', async () => {
    const { code, out, err } = await runBuilt(['run', join(folder, 'labs'), '--mode', join(folder, 'solution.ts'), '--jobs', '1'])
    expect(code, out + err).toBe(0)
  })

  test('the skeleton fails the first lab', async () => {
    const { code, out, err } = await runBuilt(['run', join(folder, 'labs', firstLab)])
    expect(code, out + err).toBe(1)
  })
})
