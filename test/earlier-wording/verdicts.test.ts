import { expect, test } from 'vitest'
import { accepts } from '../language/printed-answers.ts'

const TODAY = [
  'fail check: linearizable: invalid',
  '  Stale read of city: c1 read Oslo at 15.0 s, but c2 had already replaced it with Bergen at 12.7 s',
  'nothing-lost: valid',
  '  2 acknowledged writes on 1 key, all there or replaced (3 operations, and 1 last read by the checker)',
]
const VALID = [
  'nothing-lost: valid',
  TODAY[3] ?? '',
  'linearizable: valid',
  '  3 operations on 1 key fit one order (2 operations, and 2 last reads by the checker)',
]

const ONE = ['linearizable: valid', '  1 operation on 1 key fits one order']

test.each<[string, boolean, readonly string[], readonly string[]]>([
  ['as it reads', true, TODAY, TODAY],
  [
    'the checks in the order of the mode, and closing reads',
    true,
    ['fail check: nothing-lost: valid', '*(3 operations and 1 closing read)', 'linearizable: invalid', '*'],
    TODAY,
  ],
  [
    'all valid',
    true,
    [
      'nothing-lost: valid',
      '*(3 operations and 1 closing read)',
      'linearizable: valid',
      '3 operations on 1 key fit one order (2 operations and 2 closing reads)',
    ],
    VALID,
  ],
  ['one of a thing', true, ['linearizable: valid', '1 operations on 1 key fit one order'], ONE],
  [
    'one of a thing, and a closing read',
    true,
    ['linearizable: valid', '1 operations on 1 key fit one order (0 operations and 1 closing read)'],
    ['linearizable: valid', '  1 operation on 1 key fits one order (0 operations, and 1 last read by the checker)'],
  ],
  ['another verdict', false, ['fail check: nothing-lost: invalid', '*'], TODAY],
  ['another count', false, ['nothing-lost: valid', '*(4 operations and 1 closing read)', '*'], VALID],
  ['an answer that is no check', false, ['ok'], ['fail conflict: it was Oslo']],
])('a lab that compares %s: %s', async (_, ok, expected, actual) => {
  expect(await accepts(expected, actual)).toBe(ok)
})

test('a reworded answer matches a lab that expects the legacy wording', async () => {
  const expected = ['ok bent the clock of n1; undo: *']
  expect(await accepts(expected, ['ok changed the clock of n1; undo: clock n1 ok'])).toBe(true)
  expect(await accepts(expected, ['ok changed the clock of n2; undo: clock n2 ok'])).toBe(false)
})

test.each([
  [
    'Stale read of city: c1 read Oslo at 15.0 s, but c2 had already replaced it with Bergen at 12.7 s',
    'Stale read of key city: c1 read the value Oslo at 15.0 s, but c2 had already replaced it with the value Bergen at 12.7 s',
  ],
  [
    'printer told c3 that its latest token was 1, after printer gave token 2 to c2',
    'the lock printer told c3 that its latest token was 1, after the lock printer gave token 2 to c2',
  ],
  [
    '1 operations on 1 key fit one order (0 operations and 1 closing read)',
    '1 operation on 1 key behaved as if there were only one server (0 client operations, and 1 last read by the checker)',
  ],
  [
    'faults may not have reached all traffic: n1 *, bypassing the relay; apart from that: 4 operations on 1 key fit one order (3 operations, *',
    'some traffic may have bypassed the network faults, because n1 is connected to n2 at 127.42.1.2:7002, outside the network that the lab controls. ' +
      'The rest of the check passed: 4 operations on 1 key behaved as if there were only one server (3 client operations, and 1 last read by the checker)',
  ],
])('a verdict with several reworded phrases matches "%s"', async (before, today) => {
  const matches = async (line: string) => accepts(['check: unknown', before], ['check: unknown', `  ${line}`])
  expect(await matches(today)).toBe(true)
  expect(await matches(today.replace('1', '7'))).toBe(false)
})
