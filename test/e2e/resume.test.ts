/** Tests `splitbrain --resume` through the built command. */

import { once } from 'node:events'
import { cpSync, existsSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { SLOW } from '../quick-tier.ts'
import { start } from '../start.ts'
import { eventually } from '../wait.ts'
import { answers, COMMAND, freshFolder, ROOT, runBuilt } from './built-cli-runner.ts'

const FIRST = join(ROOT, 'test', 'fixtures', 'format-1')

test("the resumed run's mode determines the accepted flags, and one line describes what is resumed", async () => {
  const { code, out, dir } = await runBuilt(['--resume', join(FIRST, 'dynamo'), '--read-repair', 'off'], 'get cart\nput cart tea\n')
  expect(answers(out)).toEqual(['bread,milk', 'ok'])
  expect(out).toMatch(/^# \+\S+ resumed from dynamo: 5 servers, dynamo, 2 keys$/m)
  expect(code).toBe(0)
  const next = await runBuilt(['--resume', 'latest'], 'get cart\n', dir)
  expect(answers(next.out)).toEqual(['tea'])
})

test('resuming in another mode is refused in one line, and nothing is written', async () => {
  const { code, err, dir } = await runBuilt(['--resume', join(FIRST, 'raft'), '--mode', 'dynamo'])
  expect([code, err]).toEqual([
    2,
    expect.stringMatching(/^splitbrain: raft ran in raft mode, so it cannot be resumed in dynamo mode\. .*\n$/),
  ])
  expect(readdirSync(dir)).toEqual([])
})

test('ctrl-c while the run is being copied leaves no files behind', SLOW, async () => {
  const dir = freshFolder()
  const run = join(dir, 'large')
  cpSync(join(FIRST, 'raft'), run, { recursive: true })
  mkdirSync(join(run, 'data', 'n9'))
  for (let i = 0; i < 20_000; i++) writeFileSync(join(run, 'data', 'n9', `log.${i + 1}`), '')
  const child = start(process.execPath, [COMMAND, '--resume', run], { cwd: dir, stdio: ['pipe', 'ignore', 'ignore'] })
  const closed = once(child, 'close')
  const kept = join(dir, '.splitbrain')
  const isCopying = () => existsSync(kept) && readdirSync(kept).some((name) => name.startsWith('copy-'))
  await eventually(() => expect(isCopying()).toBe(true))
  child.kill('SIGINT')
  expect(await closed).toEqual([130, null])
  expect(readdirSync(kept)).toEqual(['.gitignore'])
})
