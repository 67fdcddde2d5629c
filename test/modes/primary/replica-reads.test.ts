/** Tests, for each value of `reads` with one lagging replica, who answers reads and what `sessions` and `staleness` report. */
import { expect, test } from 'vitest'
import { stalenessChecker } from '../../../src/checkers/staleness/staleness-report.ts'
import { ReplicaReadScene } from '../../../src/modes/primary/sim/directed/replica-read-scenarios.ts'
import { PROBE_KEY } from '../../../src/protocol/endpoint-ids.ts'
import { SLOW } from '../../quick-tier.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 100_000 }

/** c1 writes while a replica lags. The clients then read repeatedly, so that each reaches that replica if the setting allows. */
function play(reads: string): ReplicaReadScene {
  const readers = new ReplicaReadScene(1, 'none', { reads, 'own-writes-for': '10m' })
  for (const client of ['c1', 'c2']) readers.sendAndWait(client, 'get', 'k')
  readers.holdReplica()
  readers.sendAndWait('c1', 'put', 'k', 'second')
  for (let i = 0; i < 8; i++) for (const client of ['c1', 'c2', 'c3', 'c4']) readers.sendAndWait(client, 'get', 'k')
  return readers
}

test.each([
  ['primary', 'valid', [], false],
  ['any', 'invalid', ['read-your-writes', 'monotonic reads'], true],
  ['own-writes', 'invalid', ['monotonic reads'], true],
  ['position', 'valid', [], true],
])('reads=%s: session guarantees are %s', (reads, verdict, broken, isStale) => {
  const readers = play(reads)
  const said = readers.checkSessions()
  expect(said, said.why).toMatchObject({ verdict })
  const rows = (said.rows ?? []).filter(([, share]) => !/broken 0 of/.test(share ?? '')).map(([name]) => name)
  expect(rows).toEqual(broken)
  const { why } = stalenessChecker.check(readers.history, LIMITS)
  expect(why).toMatch(isStale ? /^[1-9]\d* of \d+ reads were stale/ : /^0 of \d+ reads were stale/)
})

test("reads=sticky: a client's reads are monotonic, but may miss its own write", () => {
  const readers = new ReplicaReadScene(1, 'none', { reads: 'sticky' })
  const client = ['c1', 'c2', 'c3', 'c4'].find((one) => readers.sendAndWait(one, 'get', 'k').node === 'n3') ?? ''
  expect(client).toMatch(/^c/)
  readers.holdReplica()
  readers.sendAndWait(client, 'put', 'k', 'second')
  for (let i = 0; i < 4; i++) expect(readers.sendAndWait(client, 'get', 'k').value).toBe('first')
  const { verdict, why } = readers.checkSessions()
  expect([verdict, why]).toEqual(['invalid', expect.stringContaining('read-your-writes broken 1 of')])
  expect(why).not.toContain('monotonic reads broken')
})

test('a server fails the health probe while its primary is not serving, although its copy may still be read', SLOW, () => {
  const readers = new ReplicaReadScene(1, 'none', { reads: 'any' })
  const old = readers.primary()
  for (const id of ['n1', 'n2', 'n3']) expect(readers.sendAndWait('c1', 'get', PROBE_KEY, null, { via: id }).outcome).toBe('ok')
  readers.cut(['v0'], ['n1', 'n2', 'n3'])
  readers.until('its lease is over', () => readers.statusOf(old)?.serves === false)
  readers.world.runUntil(readers.world.now() + 2_000_000)
  for (const id of ['n1', 'n2', 'n3']) {
    expect(readers.sendAndWait('c1', 'get', PROBE_KEY, null, { via: id }).outcome).toBe('fail')
    expect(readers.sendAndWait('c1', 'get', 'k', null, { via: id })).toMatchObject({ outcome: 'ok', value: 'first' })
  }
})
