/**
 * Tests what happens to an unanswered call under each `rpc` setting. Brackets in titles name the equivalent tests of university courses.
 */
import { describe, expect, test } from 'vitest'
import { primary } from '../../../src/modes/primary/mode.ts'
import { sharded } from '../../../src/modes/sharded/mode.ts'
import type { MachineMode } from '../../../src/protocol/machine-mode.ts'
import { SECOND } from '../../../src/protocol/time.ts'
import { SLOW } from '../../quick-tier.ts'
import { Calls, LOSSY } from './lossy-rpc-harness.ts'

interface Counted {
  readonly calls: Calls
  readonly applied: number
  readonly confirmed: number
  readonly unknown: number
}

/** Has each of five clients add 1 to a counter `each` times. Returns how many adds were applied, confirmed and left unknown. */
function count(rpc: string, each: number, options: { readonly mode?: MachineMode; readonly network?: typeof LOSSY } = {}): Counted {
  const calls = new Calls(rpc, options)
  for (let round = 0; round < each; round++) calls.all('add', 'n', '1', rpc === 'maybe' ? SECOND / 20 : 50 * SECOND)
  const [confirmed, unknown] = [calls.count('ok'), calls.count('info')]
  return { calls, applied: Number(calls.read('n')), confirmed, unknown }
}

describe('1,000 adds, 20 % lost each way', () => {
  test('maybe: about 800 applied, 640 of them confirmed', SLOW, () => {
    const { calls, applied, confirmed, unknown } = count('maybe', 200)
    expect(Math.abs(applied - 800)).toBeLessThan(40)
    expect(Math.abs(confirmed - 640)).toBeLessThan(45)
    expect(unknown).toBe(1_000 - confirmed)
    expect(calls.judge('nothing-lost')).toMatch(/^valid/)
    expect(calls.judge('counter')).toMatch(/^valid: .*had no request number, and may have counted more than once/)
  })

  test('at-least-once: about 1,250 applied, all confirmed; nothing is lost, but the history is not linearizable', SLOW, () => {
    const { calls, applied, confirmed } = count('at-least-once', 200)
    expect(Math.abs(applied - 1_250)).toBeLessThan(60)
    expect(confirmed).toBe(1_000)
    expect(calls.judge('nothing-lost')).toMatch(/^valid/)
    expect(calls.judge('counter')).toMatch(/^valid/)
    expect(calls.judge('linearizable')).toMatch(
      /^invalid: Double write to key n: .* had happened twice\. c\d's add of the value 1 was sent \d times without a request number, so the servers apply every copy that arrives$/,
    )
  })

  test('at-most-once: 1,000 applied, 1,000 confirmed', SLOW, () => {
    const { calls, applied, confirmed } = count('at-most-once', 200)
    expect([applied, confirmed]).toEqual([1_000, 1_000])
    expect(calls.judge('linearizable')).toMatch(/^valid/)
  })
})

test.each([
  ['primary', primary],
  ['sharded', sharded],
])('the client of %s mode has the same RPC semantics', (_name, mode) => {
  const maybe = count('maybe', 20, { mode })
  expect(maybe.confirmed).toBeLessThan(maybe.applied)
  expect(maybe.applied).toBeLessThan(100)
  const least = count('at-least-once', 20, { mode })
  expect(least.confirmed).toBe(100)
  expect(least.applied).toBeGreaterThan(105)
  expect(count('at-most-once', 20, { mode })).toMatchObject({ applied: 100, confirmed: 100 })
})

test('network duplicates are applied with maybe, but not with at-most-once', () => {
  const network = { ...LOSSY, duplicate: 0.5 }
  expect(count('maybe', 20, { network }).applied).toBeGreaterThan(100)
  expect(count('at-most-once', 20, { network }).applied).toBe(100)
})

test('concurrent appends to one key are each applied exactly once [DSLabs lab 1: multi-client same key appends]', () => {
  const calls = new Calls('at-most-once')
  for (let round = 0; round < 10; round++) calls.all('append', 'list', `${round};`)
  expect(calls.read('list')?.split(';').sort().join('')).toBe('0123456789'.replace(/\d/g, (digit) => digit.repeat(5)))
})

test('a retried cas that may conflict with itself is unknown, not failed [MIT 6.5840 kvsrv: a repeated conditional put answers maybe]', () => {
  const calls = new Calls('at-least-once')
  for (let next = 1; next <= 40; next++) calls.one('c1', 'cas', 'x', [next === 1 ? null : String(next - 1), String(next)])
  expect(calls.count('fail')).toBe(0)
  expect(calls.results.find(({ outcome }) => outcome === 'info')).toMatchObject({
    code: 'conflict',
    why: expect.stringMatching(/^the value was \d+; but an earlier copy of this request may have been carried out$/),
  })
  expect(calls.read('x')).toBe('40')
  expect(calls.judge('linearizable')).toMatch(/^valid/)
})
