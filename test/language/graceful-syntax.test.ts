import { expect, test } from 'vitest'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { loadMode } from '../../src/modes/load-mode.ts'

const [etcd, raft] = await Promise.all([loadMode('etcd'), loadMode('raft')])

test.each([
  ['kill n1 as=graceful grace=2s for=5s', { effect: 'fault', graceful: { graceMs: 2000 }, forMs: 5000 }],
  ['restart n1 as=graceful', { effect: 'repair', graceful: {} }],
  ['restart all as=rolling timeout=9s', { effect: 'fault', graceful: {}, rolling: { timeoutMs: 9000 } }],
])('"%s" works only on real servers', (line, command) => {
  expect(parseLine(line, { mode: etcd }).command).toMatchObject(command)
  expect(parseLine(line, { mode: raft }).ok).toBe(false)
})

test.each(['kill n1 grace=2s', 'kill n1 as=rolling', 'restart n1 grace=2s', 'restart n1 as=graceful timeout=2s'])(
  '"%s" is a mistake',
  (line) => {
    expect(parseLine(line, { mode: etcd }).ok).toBe(false)
  },
)
