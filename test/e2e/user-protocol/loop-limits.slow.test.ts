/** Tests the exit codes of a loop that reaches a limit, through the built CLI. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const LONG = 'for (let i = 0; i < 3e6; i++);'

/** `top` is on line 2, and `statement` on line 4. */
function folderWith(statement: string, top = ''): string {
  const dir = freshFolder()
  const source = `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol(); ${top}
const server = p.role({ disk: { values: {} } }, { request(me, op) {
  ${statement}
  me.reply(op, applyOp(me.disk.values, op))
} })
export default p.define({ roles: { n1: server }, bugs: ['unused'] })`
  writeFileSync(join(dir, 'mine.js'), source)
  return dir
}

test.each([
  ['sim --seeds 1..2 --jobs 1', 4, LONG],
  ['sim --seeds 1 --for 1s --jobs 1', 4, LONG],
  ['sim --all-bugs --seeds 1..2 --jobs 1', 4, LONG],
  ['sim --seeds 1..2 --jobs 1', 1, 'while (true) {}'],
])('%s exits with %i for %s', async (command, code, statement) => {
  const ran = await runBuilt([...command.split(' '), '--mode', './mine.js'], '', folderWith(statement))
  expect(ran).toMatchObject({ code, out: expect.stringContaining('mine.js:4') })
})

test('a long loop at the top level leaves no verdict', async () => {
  const ran = await runBuilt(['sim', '--mode', './mine.js'], '', folderWith('', 'for (let i = 0; i < 3e7; i++);'))
  expect(ran).toMatchObject({ code: 4, err: expect.stringContaining('mine.js:2') })
})

test('a long loop earns no marks, even if the code catches the error', { tags: 'deep' }, async () => {
  const dir = folderWith(`try { ${LONG} } catch {}`)
  mkdirSync(join(dir, 'key'))
  writeFileSync(join(dir, 'key/rules.ts'), "export const stages = [{ name: 'store', points: 2, seeds: 2, rules: {} }]")
  await runBuilt(['mark', 'mine.js', '--key', 'key', '--csv', 'marks.csv', '--jobs', '1'], '', dir)
  expect(readFileSync(join(dir, 'marks.csv'), 'utf8')).toMatch(/^mine,store,0,2,.*mine\.js:4/m)
})
