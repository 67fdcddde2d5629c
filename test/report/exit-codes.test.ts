import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { exitOfError, exitOfRun, exitOfSuite } from '../../src/report/exit-codes.ts'
import { conclude } from '../../src/verdict/conclusion.ts'
import { block, check, failedBlock, run, suite } from './result-fixtures.ts'

describe('exit code precedence: 130, 2, 3, 1, 4, 124', () => {
  const order = [130, 2, 3, 1, 4, 124, 0]

  it('the code with the highest precedence wins, regardless of position', async () => {
    await fc.assert(
      fc.property(fc.array(fc.constantFrom(...order), { minLength: 1, maxLength: 8 }), (codes) => {
        expect(conclude({ codes })).toBe(order.find((code) => codes.includes(code)))
      }),
    )
  })

  it('an empty list gives 0, and an unknown code is preserved', () => {
    expect(conclude({ codes: [] })).toBe(0)
    expect(conclude({ codes: [0, 77] })).toBe(77)
    expect(conclude({ codes: [77, 124] })).toBe(124)
  })
})

describe('exit code of a suite', () => {
  it.each([
    ['all passed', {}, 0],
    ['a block failed, the rest skipped', { cases: [block(), failedBlock, block({ status: 'skipped' })] }, 1],
    ['a block could not say', { cases: [block({ status: 'unknown' })] }, 4],
    ['no nodes could be spawned', { cases: [block({ status: 'environment' }), failedBlock] }, 3],
    ['a check is invalid', { checks: [check({ verdict: 'invalid', passed: false })] }, 1],
    ['an invalid check that the lab asked for', { checks: [check({ verdict: 'invalid', passed: true })] }, 0],
    ['an unknown check is never a pass, whatever it claims', { checks: [check({ verdict: 'unknown', passed: true })] }, 4],
    ['a node died by itself', { incidents: [{ time: 1, kind: 'death' as const, text: 'n1 crashed', explained: null }] }, 1],
    [
      'a node halted on what the lab did',
      { incidents: [{ time: 1, kind: 'death' as const, text: 'n1 halted', explained: 'disk flip' }] },
      0,
    ],
    ['health worse than predicted', { incidents: [{ time: 1, kind: 'finding' as const, text: 'FINDING', explained: null }] }, 1],
    ['the time limit', { cut: 'time-limit' as const }, 124],
    ['failed before the time limit', { cases: [failedBlock], cut: 'time-limit' as const }, 1],
    ['interrupted while failing', { cases: [failedBlock], cut: 'interrupted' as const }, 130],
  ])('%s', (_, more, code) => {
    expect(exitOfSuite(suite(more))).toBe(code)
  })

  it('a run exits with the highest-precedence code of its suites', () => {
    expect(exitOfRun(run(suite(), suite({ cut: 'time-limit' }), suite({ checks: [check({ verdict: 'unknown' })] })))).toBe(4)
  })
})

describe('exit code of an uncaught error', () => {
  const coded = (code: string) => Object.assign(new Error('x'), { code })
  it.each([
    [coded('usage'), 2],
    [coded('bad-history'), 2],
    [coded('invariant'), 1],
    [coded('EADDRINUSE'), 3],
    [new Error('x'), 3],
    ['a string', 3],
  ])('%j exits with %i', (error, code) => {
    expect(exitOfError(error)).toBe(code)
  })
})
