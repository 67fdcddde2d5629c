/** A warning takes away the verdict of the built command, unless the run is not strict. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, refusal, runBuilt } from '../built-cli-runner.ts'

const labText = (front: string, rest = ''): string =>
  `---\n${front}\nnodes: 1\npreset: fast\n---\n\`\`\`lab\n> put a 1 timeout=10s\n\`\`\`\n${rest}`

function project(files: Readonly<Record<string, string>>) {
  const dir = freshFolder()
  for (const [name, text] of Object.entries(files)) writeFileSync(join(dir, name), text)
  return {
    splitbrain: (line: string) => runBuilt(line.split(' '), '', dir),
    read: (name: string) => readFileSync(join(dir, name), 'utf8'),
  }
}

const LOST_FAULT = '```lab\n> after 600s kill n1\n```\n'

test('a warning leaves its shard and the join without a verdict', async () => {
  const { splitbrain, read } = project({ 'a.md': labText('mode: raft', LOST_FAULT), 'b.md': labText('mode: raft') })
  const codes = []
  for (const part of [1, 2]) codes.push((await splitbrain(`run . --simulated --shard ${part}/2 --json ${part}.json`)).code)
  expect(codes).toEqual([4, 0])
  expect((await splitbrain('join 1.json 2.json --report all')).code).toBe(4)
  expect(read('all/junit.xml')).toContain('<failure type="unknown"')
})

test.each([
  ['', '', 4],
  ['', ' --no-strict', 0],
  ['strict: false', '', 0],
  ['strict: false', ' --strict', 4],
])('a lab with %j and %j that loses a fault exits with %i', async (front, flag, code) => {
  const { splitbrain, read } = project({ 'a.md': labText(`mode: raft\n${front}`, LOST_FAULT) })
  expect((await splitbrain(`run a.md --simulated --report out${flag}`)).code).toBe(code)
  const { suites } = JSON.parse(read('out/result.json'))
  expect(suites[0].warnings).toMatchObject([{ code: 'fault-never-struck' }])
  expect(read(`out/${suites[0].page}`)).toMatch(/id="warnings".*fault-never-struck/s)
})

test('the labs that "new" writes are strict', { tags: 'deep' }, async () => {
  const { splitbrain, read } = project({})
  await splitbrain('new mine.md')
  const { code, out } = await splitbrain('run mine.md --patience 5 --json -')
  expect([code, JSON.parse(out).suites[0].strict]).toEqual([0, true])
  await splitbrain('new --applications apps')
  expect(read('apps/pg-pool.md')).not.toMatch(/^strict: false$/m)
  expect((await splitbrain('run apps --check')).code).toBe(0)
})

test('--check refuses a file that looks like a lab, even with --no-strict', async () => {
  const { splitbrain } = project({ 'ok.md': labText('mode: raft'), 'typo.md': labText('mdoe: raft') })
  expect(await splitbrain('run . --check --no-strict')).toMatchObject(refusal('typo.md'))
})
