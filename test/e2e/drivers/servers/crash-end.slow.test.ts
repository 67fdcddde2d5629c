/** Tests that a round ends soon after a server's crash or fatal line, and shows its progress until then. */

import { readFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { deepOnly } from '../../../depth.ts'
import { onRefusingService } from './refusing-service.ts'

const LENGTH_MS = 300_000

describe.runIf(process.platform === 'linux').concurrent('a round whose server', () => {
  test.for(['crashes', ...deepOnly('panics')])('%s does not wait for the end of its first part', async (flaw) => {
    const round = `chaos --mode ./service.yaml --seed 1 --rounds 1 --faults sleep --length ${LENGTH_MS}ms --set flaw=${flaw}`
    const { code, err, dir, suite } = await onRefusingService(`${round} --with-logs`)
    expect([code, suite.cut, suite.incidents[0].signature], err).toEqual([1, 'none', expect.stringContaining('PANIC')])
    expect(suite.ms).toBeLessThan(LENGTH_MS / 4)
    expect(readFileSync(resolve(dir, suite.folder, 'bug-report.md'), 'utf8')).toContain('PANIC: too many writes')
    expect(err).toMatch(/part 1 of \d+/)
  })
})
