/** Expected answers through the built command: data is literal, sentences can be left out, and `--update` rewrites them. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { csvParse } from 'd3-dsv'
import { expect, test } from 'vitest'
import { block, labText } from '../../runner/run-labs-fixture.ts'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

async function runLab(lines, ...flags) {
  const dir = freshFolder()
  writeFileSync(join(dir, 'a.md'), labText(block('One', lines)))
  const { code, out } = await runBuilt(['run', 'a.md', '--json', '-', ...flags], '', dir)
  const [suite] = JSON.parse(out).suites
  const after = readFileSync(join(dir, 'a.md'), 'utf8').split('```lab\n')[1].split('\n```')[0].split('\n')
  return { code, suite, commands: suite.cases[0].commands, after }
}

test.concurrent('an outdated sentence fails, and --update writes facts in its place', async () => {
  const lines = ['> put a 1 timeout=20s', '> clock n1 +1s', 'ok bent the clock of n1*', '> cas a 5 6 timeout=20s', 'fail conflict']
  const { code, commands } = await runLab(lines)
  expect([code, commands.map(({ passed }) => passed)]).toEqual([1, [true, false]])
  const { after, code: afterUpdate } = await runLab([...lines, '> cas a 5 6 timeout=20s', '> wake n1'], '--update')
  expect(afterUpdate).toBe(1)
  expect(after).toEqual([...lines.with(2, 'ok *'), '> cas a 5 6 timeout=20s', 'fail conflict', '> wake n1'])
})

test.concurrent.each(['kill leader', 'kill leadr', 'kil leader'])(
  '--update keeps "%s", which lacks its prompt',
  { tags: 'deep' },
  async (line) => {
    const lines = ['> put a 1 timeout=20s', line]
    expect(await runLab(lines, '--update')).toMatchObject({ code: 1, after: lines })
  },
)

test.concurrent('save writes a status and a code, and the saved lab passes', async () => {
  const input = 'put a "x OR y" timeout=20s\nget a timeout=20s\ncas a 1 2 timeout=20s\nsave a.md\n'
  const { dir } = await runBuilt(['--nodes', '1'], input)
  expect(readFileSync(join(dir, 'a.md'), 'utf8').split('\n')).toEqual(expect.arrayContaining(['exactly "x OR y"', 'fail conflict']))
  expect((await runBuilt(['run', 'a.md'], '', dir)).code).toBe(0)
})

test('mark gives no points for a reworded value, and names a check that cannot fail', { tags: 'deep' }, async () => {
  const dir = freshFolder()
  const todo = (...lines) => block('Store', lines, 'lab todo store')
  const key = (...lines) => labText(todo() + block('Check', [...lines, '> get order timeout=20s', 'b2 c1'], 'lab check store points=3'))
  writeFileSync(join(dir, 'key.md'), key())
  writeFileSync(join(dir, 'idle-key.md'), key('> expect acked >= 0'))
  writeFileSync(join(dir, 'right.md'), todo('> put order "b2 c1" timeout=20s'))
  writeFileSync(join(dir, 'wrong.md'), todo('> put order "c1 b2" timeout=20s'))
  const { out } = await runBuilt(['mark', 'right.md', 'wrong.md', '--key', 'key.md', '--csv', '-'], '', dir)
  expect(csvParse(out).map(({ student, points }) => [student, points])).toEqual([
    ['right', '3'],
    ['wrong', '0'],
  ])
  const idle = await runBuilt(['mark', 'right.md', '--key', 'idle-key.md', '--csv', '-'], '', dir)
  expect([idle.code, ...csvParse(idle.out)]).toMatchObject([3, { points: '', failed: expect.stringContaining('acked >= 0') }])
})
