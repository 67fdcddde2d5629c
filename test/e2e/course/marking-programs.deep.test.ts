/** Tests `mark` and `sim --stage` on a tiny programming exercise, through the built CLI. */

import { readFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { limitsFor, type StageLimits } from '../../../src/marking/programs/stage-messages-and-limits.ts'
import { runStage } from '../../../src/marking/programs/stage-process.ts'
import { papers } from '../../marking/submission-fixtures.ts'

const RULES = `export const SERVER = 'n1'
export const stages = [
  { name: 'store', points: 2, seeds: 2, rules: { faults: { crash: false } } },
  { name: 'crashes', points: 3, seeds: 8, rules: {} },
]`

const register = (place: 'disk' | 'memory', top = '', more = ''): string => `import { applyOp, protocol } from 'splitbrain/protocol'
import { SERVER } from './rules.ts'
const p = protocol()
${top}
const server = p.role({ ${place}: { values: {} } }, { request: (me, op) => me.reply(op, applyOp(me.${place}.values, op)) })
export default p.define({ roles: { [SERVER]: server }, ${more} })`

test("stages are marked by the teacher's rules, and a failed stage can be reproduced", async () => {
  const cwd = papers({
    'key/rules.ts': RULES,
    'in/ada.ts': register('disk', '', 'always: { mine: () => false }'),
    'in/bob.ts': register('memory', '', 'checks: [], faults: { crash: false }'),
    'in/cy.ts': register('disk', 'process.exit(0)'),
    'in/di.ts': 'const = 1',
    'in/rules.ts': 'export const stages = []',
  })
  const cli = (line: string) => execa(process.execPath, [resolve('bin/splitbrain.js'), ...line.split(' ')], { cwd, reject: false })
  const marked = await cli('mark in --key key --csv a.csv --jobs 1 --shard 1/2')
  const other = await cli('mark in --key key --csv b.csv --jobs 1 --shard 2/2')
  expect([marked.exitCode, other.exitCode, (await cli('join a.csv b.csv --csv all.csv')).exitCode]).toEqual([0, 0, 0])
  const rows = readFileSync(join(cwd, 'all.csv'), 'utf8').trim().split(/\r?\n/).slice(1).sort()
  expect(rows).toEqual(
    [
      /^ada,crashes,3,3,,/,
      /^ada,store,2,2,,/,
      /^bob,crashes,0,3,"stage 2, seed \d+: broke ""linearizable""/,
      /^bob,store,2,2,,/,
      /^cy,crashes,0,3,.*process\.exit/,
      /^cy,store,0,2,.*process\.exit/,
      /^di,crashes,0,3,.*di\.ts:1: syntax error/,
      /^di,store,0,2,.*di\.ts:1: syntax error/,
    ].map((row) => expect.stringMatching(row)),
  )
  const again = await cli(`${/again: .* (sim .*)/.exec(other.stdout)?.[1]} --jobs 1`)
  expect(again).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('broke "linearizable"') })
  expect((await cli('mark in --key key --csv all.csv')).stdout).toContain('4 more were marked before')
}, 120_000)

test.each<[string, Partial<StageLimits>, string, string]>([
  ['/^(a+)+$/.test("a".repeat(99) + "b")', { seedCpuMs: 1000 }, 'failed', 'more than 1 s of CPU time'],
  ['/^(a+)+$/.test("a".repeat(99) + "b")', { stageCpuMs: 1000 }, 'failed', 'the stage used more than 1 s'],
  ['Array.from({ length: 40 }, () => new Uint8Array(1e7).fill(1)); wait()', { memoryMb: 250 }, 'failed', 'more than 250 MB'],
  ['wait()', { seedWallMs: 1000 }, 'not marked', 'no progress for 1 s'],
])('%s is stopped at the limit %j', async (code, limits, result, why) => {
  const text = `const wait = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)\nexport const kept = ${code}`
  const file = join(papers({ 'mine.js': text }), 'mine.js')
  const outcome = await runStage(file, 1, { ...limitsFor(1, 1), ...limits }, new AbortController().signal)
  expect(outcome).toMatchObject({ result, why: expect.stringContaining(why) })
})
