import { protocol } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import { simulate } from '../../src/sim/simulate.ts'
import { simulated } from './protocols.ts'

/** Returns the share of a seed's requests that begin in the same millisecond as another one. */
async function shareOfTies(seed: number, readsClock: boolean): Promise<number> {
  const p = protocol()
  const server = p.role({}, { request: (me, op) => me.ok(op, readsClock ? me.wall : null) })
  const mode = await simulated(p.define({ roles: { n1: server }, operations: { stamp: {} }, checks: [] }))
  const startsMs: number[] = []
  const onInput = ({ does }, atUs: number): void => void (does === 'invoke' && startsMs.push(Math.floor(atUs / 1000)))
  simulate({ mode, seed, observer: { onInput } })
  return startsMs.filter((ms) => startsMs.indexOf(ms) !== startsMs.lastIndexOf(ms)).length / startsMs.length
}

test('requests begin together only under equal clocks, and only if the code reads a clock', async () => {
  expect(await shareOfTies(7, true)).toBeGreaterThan(0.5)
  expect(await shareOfTies(7, false)).toBeLessThan(0.5)
  expect(await shareOfTies(8, true)).toBeLessThan(0.5)
})
