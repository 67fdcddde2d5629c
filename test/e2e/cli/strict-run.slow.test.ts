/** A warning keeps the exit code of the built command, and takes away the verdict of a strict run. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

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

test('a skipped lab leaves each strict shard and their join without a verdict', async () => {
  const { splitbrain, read } = project({ 'ok.md': labText('mode: raft'), 'typo.md': labText('mdoe: raft') })
  for (const part of [1, 2]) expect((await splitbrain(`run . --strict --patience 5 --shard ${part}/2 --json ${part}.json`)).code).toBe(4)
  expect((await splitbrain('join 1.json 2.json --report all')).code).toBe(4)
  expect(JSON.parse(read('all/result.json'))).toMatchObject({ exitCode: 4, warnings: [{ code: 'skipped-file', file: 'typo.md', line: 6 }] })
  expect(read('all/junit.xml')).toContain('<failure type="unknown"')
})

test.each([
  ['mode: raft', 0],
  ['mode: raft\nstrict: true', 4],
])('a lab with %j that loses a block and a fault exits with %i', { tags: 'deep' }, async (front, code) => {
  const { splitbrain, read } = project({ 'a.md': labText(front, '```\n> get a\n2\n```\n```lab\n> after 600s kill n1\n```\n') })
  expect((await splitbrain('run a.md --patience 5 --report out')).code).toBe(code)
  const { suites } = JSON.parse(read('out/result.json'))
  expect(suites[0].warnings).toMatchObject([{ code: 'skipped-file' }, { code: 'fault-never-struck' }])
  expect(read(`out/${suites[0].page}`)).toMatch(/id="warnings".*fault-never-struck/s)
})

test('the labs that "new" writes are strict', { tags: 'deep' }, async () => {
  const { splitbrain, read } = project({})
  await splitbrain('new mine.md')
  const { code, out } = await splitbrain('run mine.md --patience 5 --json -')
  expect([code, JSON.parse(out).suites[0].strict]).toEqual([0, true])
  await splitbrain('new --applications apps')
  expect(read('apps/pg-pool.md')).toMatch(/^strict: true$/m)
  expect((await splitbrain('run apps --check')).code).toBe(0)
})

test('a strict --check names a skipped lab in its exit code', async () => {
  const { splitbrain } = project({ 'ok.md': labText('mode: raft'), 'typo.md': labText('mdoe: raft') })
  expect([(await splitbrain('run . --check')).code, (await splitbrain('run . --check --strict')).code]).toEqual([0, 4])
})
