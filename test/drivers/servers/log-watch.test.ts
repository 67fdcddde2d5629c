import * as fc from 'fast-check'
import { expect, test, vi } from 'vitest'
import { Findings } from '../../../src/chaos/minimise/findings.ts'
import { LogWatch } from '../../../src/drivers/servers/process/log-watch.ts'

function watched(chunks, patterns = []) {
  const seen = { fatal: [], alarming: [] }
  const onFatal = ({ line }, isUpdate) => isUpdate || seen.fatal.push(line)
  const watch = new LogWatch({ patterns, mask: (text) => text, onFatal, onAlarming: (line) => seen.alarming.push(line) })
  for (const chunk of chunks) watch.add(chunk, 0)
  watch.end()
  return { ...seen, watch, reason: watch.crashReason() }
}

const crashOf = (prefix, place) =>
  ['== CRITICAL == survived', '=== ASSERTION FAILED ===', `==> ${place} 'x' is not true`, 'frame', 'bye']
    .map((text) => `${prefix} # ${text}`)
    .join('\n')
const CRASH = crashOf('7:M 03 Jan 2027 18:30:59.538', 'server.c:3604')

test.each([
  [CRASH, 'server.c:3604'],
  ['panic: tocommit(5) is out of range\n\ngoroutine 1:\npanic(0x1)', 'tocommit'],
  ["thread 'main' panicked at src/log.rs:9:5:\nnote: run with", 'log.rs:9'],
  ["db: log.c:12: append: Assertion `n > 0' failed.\nAborted", 'log.c:12'],
  ['Traceback (most recent call last):\n  File "a.py"\nKeyError: 3\nbye', 'KeyError'],
])('names crash %#', (log, part) => {
  expect(watched([log]).reason).toMatchObject({ line: expect.stringContaining(part), excerpt: log })
})

test('reads the same however the output is divided', async () => {
  await fc.assert(
    fc.property(fc.nat(CRASH.length), (at) => {
      const { reason, fatal } = watched([CRASH.slice(0, at), CRASH.slice(at)], ['CRIT*survived', 'survived*CRIT'])
      expect([reason, fatal.length]).toEqual([watched([CRASH]).reason, 1])
    }),
  )
})

test('does not blame a line that the server has survived', () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  const { watch, alarming } = watched(['recovered from a panic\n'])
  vi.advanceTimersByTime(60_000)
  watch.add('bye\n', 0)
  expect([watch.crashReason(), alarming.length]).toEqual([undefined, 1])
})

test('one assertion is one finding at any time, and another assertion is another', () => {
  const findings = new Findings()
  const logs = [CRASH, crashOf('9:S 01 Feb 2027 01:02:03.004', 'server.c:3604'), CRASH.replace('3604', '77')]
  for (const [at, log] of logs.entries()) {
    const { signature, line } = watched([log]).reason
    const checks = [{ name: 'termination', verdict: 'invalid', passed: false, witness: [] }]
    findings.add({ folder: `run${at}`, cases: [], checks, incidents: [{ kind: 'death', text: line, signature, explained: null }] })
  }
  expect(findings.all.map(({ folder, rounds }) => `${folder} ${rounds}`)).toEqual(['run0 2', 'run2 1'])
})
