/** An undecided check never gives a plain 0, and `mark` refuses a key that gives its points for no work. */

import { readFileSync } from 'node:fs'
import { expect, test, vi } from 'vitest'
import { deepOnly } from '../../depth.ts'
import { fence, keyText, papers } from '../../marking/submission-fixtures.ts'
import { refusal, runBuilt } from '../built-cli-runner.ts'

vi.setConfig({ testTimeout: 120_000 })

const keyOf = (body: string, ...front: string[]): string => keyText(body, 'nodes: 3', 'simulated: true', ...front)
const todo = (...lines: string[]): string => fence('lab todo it', ...lines)
const check = (...lines: string[]): string => fence('lab check it points=2', ...lines)

/** `marks` has each student's points and result, and `rows` the student, block and points of each row. */
async function mark(files: Record<string, string>, key = 'key.md') {
  const args = ['mark', 'class', '--key', key, '--csv', '-', '--separator', 'tab', '--seeds', '1']
  const { code, out, err } = await runBuilt(key === 'key.md' ? args : args.slice(0, -2), '', papers(files))
  const table = out
    .split('\r\n')
    .slice(1, -1)
    .map((row) => row.split('\t'))
  const marks = Object.fromEntries(table.map((cells) => [cells[0], [cells[2], cells[7]]]))
  return { code, marks, rows: table.map((cells) => cells.slice(0, 3).join(' ')), err }
}

test('a final check that had nothing to judge, and a warning about an own command, cost no points', { tags: 'deep' }, async () => {
  const FAILS = 'fail * OR unknown *'
  const { code, marks } = await mark({
    'key.md': keyOf(todo('> kill n1 n2') + check('> expect unhealthy')),
    'class/ada.md': todo('> kill n1 n2', '> put a 1', FAILS),
    'class/bob.md': todo('> kill n1 n2'),
    'class/cem.md': todo('> get a', 'none', '> expect acked >= 0', '> kill n1 n2', '> lock printer', FAILS),
    'class/dan.md': todo('> status'),
  })
  expect(marks).toEqual({ ada: ['2', 'same'], bob: ['2', 'same'], cem: ['2', 'same'], dan: ['0', 'same'] })
  expect(code).toBe(0)
})

test('an undecided check leaves the row to the teacher, unless the points are lost anyway', async () => {
  const { code, marks } = await mark({
    'key.md': keyOf(todo('> put a 1', '> kill follower') + check('> expect failed = 1', '> expect nothing-lost')),
    'class/ada.md': todo('> kill follower'),
    'class/bob.md': todo('> status'),
  })
  expect(marks).toEqual({ ada: ['', 'not marked'], bob: ['0', 'same'] })
  expect(code).toBe(3)
})

test('a final check that cannot read the data leaves the row to the teacher', { tags: 'deep' }, async () => {
  const key = keyOf(fence('lab', '> put a 1') + todo('> kill all') + check('> expect failed = 3'))
  const { marks, err } = await mark({ 'key.md': key, 'class/ada.md': todo('> wipe all') })
  expect([marks, err]).toEqual([{ ada: ['', 'not marked'] }, expect.stringContaining('nothing-lost')])
})

test('a write that is lost before a reset costs only the task on that cluster', { tags: 'deep' }, async () => {
  const next = fence('lab todo next', '> put b 1')
  const rest = check('> expect faults = 1') + fence('lab', '> reset') + next + fence('lab check next', '> get b', '1')
  const { rows } = await mark({
    'key.md': keyOf(fence('lab', '> put a 1') + todo('> kill follower') + rest, 'sync: never'),
    'class/ada.md': todo('> powercut all lose-all') + next,
  })
  expect(rows).toEqual(['ada it 0', 'ada next 1'])
})

test('a rule that the task breaks costs no points', { tags: 'deep' }, async () => {
  const lose = todo('> powercut all lose-all', '> recover')
  const body = fence('lab', '> put a 1') + lose + check('> get a', 'none')
  const { rows } = await mark({ 'key.md': keyOf(body, 'sync: never', 'checks: none', 'seed: 1'), 'class/ada.md': lose })
  expect(rows).toEqual(['ada it 2'])
})

test.each([
  ['lacks a $', fence('lab', '> let old = leader') + todo('> kill leader') + check('> expect leader != old within 5s'), 'cannot fail'],
  ['holds before the task', todo('> kill leader') + check('> expect leaders = 1 within 5s'), 'left undone'],
  ...deepOnly(['reads what the key has written', fence('lab', '> put a 1') + todo('> put a 1') + check('> get a', '1'), 'left undone']),
])('a key whose check %s is refused', async (_, body, cause) => {
  expect(await mark({ 'key.md': keyOf(body), 'class/bob.md': todo('> status') })).toMatchObject({ ...refusal(cause), rows: [] })
})

test('no autograder is made from such a key', { tags: 'deep' }, async () => {
  const folder = papers({ 'key.md': keyOf(todo('> kill leader') + check('> expect leaders = 1 within 5s')) })
  expect(await runBuilt(['new', '--autograder', 'key.md'], '', folder)).toMatchObject({ code: 2, err: expect.stringContaining('key.md:') })
})

test('a key that its own solution violates is refused', async () => {
  const body = fence('lab', '> put a 1') + todo('> powercut all lose-all') + check('> expect used powercut')
  const { code, err } = await mark({ 'key.md': keyOf(body, 'sync: never'), 'class/ada.md': todo('> powercut all lose-all') })
  expect([code, err]).toEqual([2, expect.stringContaining('nothing-lost')])
})

test.each([['that its starter code passes', '', 'skeleton.ts'], ...deepOnly(['whose stage has no check', 'checks: []', '"store"'])])(
  'a programming exercise %s is refused',
  async (_, checks, named) => {
    const skeleton = readFileSync('test/fixtures/releases/dcac2db1/register.js', 'utf8')
    const rules = `export const stages = [{ name: 'store', points: 2, seeds: 2, rules: { faults: { crash: false }, ${checks} } }]`
    const { code, err } = await mark({ 'key/rules.ts': rules, 'key/skeleton.ts': skeleton, 'class/ada.ts': skeleton }, 'key')
    expect([code, err]).toEqual([2, expect.stringContaining(named)])
  },
)
