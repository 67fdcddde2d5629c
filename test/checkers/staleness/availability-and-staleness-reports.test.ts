/** Tests the checkers that report measurements: availability (who got answers) and staleness (how fresh they were). */

import { describe, expect, test } from 'vitest'
import { availabilityChecker, availabilityOf, availableChecker } from '../../../src/checkers/availability.ts'
import { freshnessBuckets, freshnessSamplesOf, stalenessChecker } from '../../../src/checkers/staleness/staleness-report.ts'
import { parseFaultEvent } from '../../../src/history/event-parser.ts'
import type { FaultEvent } from '../../../src/history/event-types.ts'
import { pairOperations } from '../../../src/history/operation-pairing.ts'
import { script } from '../history-dsl.ts'
import { lineageScript } from '../versions/lineage-history-dsl.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }
const CUT: FaultEvent = parseFaultEvent({ text: 'partition n1 n2 | n3 n4 n5' }, 1_000e6)

const SIDES = [
  'c1 put A = c1.1 @ 0-10',
  'c1 put B = c1.2 over c1.1 @ 1100-1400',
  'c1 get -> B = c1.2 @ 1500-1510',
  'c2 get -> none = @ 1100-1110',
  'c2 put C = c2.1 @ 1200-',
  'c2 put D = c2.2 ! @ 1300-1310',
].join('\n')

describe('availability', () => {
  const verdictAfter = (type: 'fail' | 'info', error: string) => {
    const request = { process: 0, f: 'lock', key: 'door', value: null }
    return availableChecker.check(
      [
        { ...request, type: 'invoke', time: 0 },
        { ...request, type, error, time: 1e6 },
      ],
      LIMITS,
    ).verdict
  }

  test.each(['differs', 'held', 'not-held', 'old-token', 'not-a-number', 'no-funds', 'wounded', 'no-row', 'key-does-not-exist'])(
    'takes the failure %s as an answer, unless its outcome is unknown',
    (error) => expect([verdictAfter('fail', error), verdictAfter('info', error)]).toEqual(['valid', 'invalid']),
  )

  test.each(['no-leader', 'no-quorum', 'timeout', 'overloaded', 'locked', 'temporarily-unavailable', 'a-new-code'])(
    'takes the failure %s as a lack of service',
    (error) => expect(verdictAfter('fail', error)).toBe('invalid'),
  )

  test('reports by client and fault, counts not-found separately, and gives the time to the first ok', () => {
    const verdict = availabilityChecker.check(lineageScript(SIDES), LIMITS, [CUT])
    expect(verdict).toMatchObject({
      verdict: 'valid',
      why: '4 of 6 (67 %) answered, 1 of them with "not-found", 1 refused, 1 never answered',
    })
    expect(verdict.rows).toEqual([
      ['since', 'who', 'asked', 'ok', 'not-found', 'refused', 'unknown', 'first ok after'],
      ['0.000s at first', 'c1', '1', '100 %', '0', '0', '0', '10 ms'],
      ['1.000s partition n1 n2 | n3 n4 n5', 'c1', '2', '100 %', '0', '0', '0', '400 ms'],
      ['1.000s partition n1 n2 | n3 n4 n5', 'c2', '3', '33 %', '1', '1', '1', '110 ms'],
    ])
  })

  test('groups many clients into one row when no fault distinguishes them', () => {
    const many = Array.from({ length: 5 }, (_, at) => `l${at} put A${at} = l${at}.1 @ ${at}-10`)
    const rows = availabilityChecker.check(lineageScript(many.join('\n')), LIMITS, [
      { ...CUT, text: 'cut l2 | n1', nodes: ['l2', 'n1'] },
    ]).rows
    expect(rows?.map((row) => row[1])).toEqual(['who', '4 l clients', 'l2'])
  })

  test('groups operations by partition side and second', () => {
    const operations = pairOperations(lineageScript(SIDES))
    const cells = availabilityOf(
      operations,
      Array.from({ length: 10 }, (_, second) => second * 1e9),
      ({ invoke }) => (invoke.client === 'c2' ? 'minority' : 'majority'),
    )
    expect(cells.map(({ group, sinceNs, asked, ok }) => [sinceNs / 1e9, group, asked, ok])).toEqual([
      [0, 'majority', 1, 1],
      [1, 'majority', 2, 2],
      [1, 'minority', 3, 1],
    ])
  })

  test.each<[string, 'valid' | 'invalid' | 'unknown', string]>([
    ['all answered within a second', 'valid', 'c1 put A @ 0-10\nc2 get -> none @ 0-900'],
    ['a refused cas was answered', 'valid', 'c1 cas A B -> !none @ 0-10'],
    ['one too late', 'invalid', 'c1 put A @ 0-1001\nc2 get -> none @ 0-900'],
    ['one never', 'invalid', 'c1 put A @ 0-10\nc2 get @ 5-'],
  ])('available: %s: %s', (_, verdict, text) => {
    const found = availableChecker.check(script(text), LIMITS)
    expect(found.verdict).toBe(verdict)
    if (verdict === 'invalid') expect(availableChecker.check(found.witness, LIMITS).verdict).toBe('invalid')
  })

  test("ignores recent requests that are still pending, and the lab's own reads before a check", () => {
    const scene = { atNs: 1_200e6, settings: {}, delays: { sinceMs: 0, samplesMs: [] } }
    const at = (text: string) => availableChecker.check(script(text), LIMITS, [], scene)
    expect(at('c1 put A @ 0-10\nl1 get @ 1198-')).toMatchObject({ verdict: 'valid' })
    expect(at('c1 put A @ 0-10\nl1 get @ 100-')).toMatchObject({ verdict: 'invalid' })
    expect(at('c1 put A @ 0-10\nc90 get @ 100-')).toMatchObject({ verdict: 'valid', operations: 1 })
    expect(availabilityChecker.check(script('c1 put A @ 0-10\nc90 get @ 100-'), LIMITS).why).toBe('1 of 1 (100 %) answered')
  })

  test('a refused request is a violation, and an empty history is unknown', () => {
    expect(availableChecker.check(lineageScript('c2 put D = c2.2 ! @ 300-310'), LIMITS).verdict).toBe('invalid')
    expect(availableChecker.check([], LIMITS).verdict).toBe('unknown')
    expect(availabilityChecker.check([], LIMITS).verdict).toBe('unknown')
  })
})

describe('staleness', () => {
  const THREE = ['c1 put A = c1.1 @ 0-10', 'c1 put B = c1.2 over c1.1 @ 20-30', 'c1 put C = c1.3 over c1.2 @ 40-50'].join('\n')

  test('reports freshness and versions behind by time since the acknowledgement', () => {
    const reads = 'c2 get -> A = c1.1 @ 51-52\nc3 get -> B = c1.2 @ 57-58\nc4 get -> C = c1.3 @ 58-59\nc5 get -> C = c1.3 @ 75-76'
    const probes = freshnessSamplesOf(pairOperations(lineageScript(`${THREE}\n${reads}`)))
    expect(probes.map(({ tMs, fresh, missed }) => [tMs, fresh, missed])).toEqual([
      [1, false, 2],
      [7, false, 1],
      [8, true, 0],
      [25, true, 0],
    ])
    expect(freshnessBuckets(probes).map(({ fromMs, reads: count, fresh }) => [fromMs, count, fresh])).toEqual([
      [1, 1, 0],
      [5, 2, 1],
      [20, 1, 1],
    ])
    const verdict = stalenessChecker.check(lineageScript(`${THREE}\n${reads}`), LIMITS)
    expect(verdict.why).toBe('2 of 4 reads were stale (50 %). They came up to 7.0 ms after the write, and were at most 2 versions behind')
    expect(verdict.rows?.[1]).toEqual(['1 ms', '1', '0.000', '0.000 to 0.793', '2.00'])
  })

  test('a version newer than, or superseding, the latest acknowledged write counts as fresh', () => {
    const text = `${THREE}\nc9 put D = c9.1 @ 55-90\nc2 get -> D = c9.1 @ 60-61\nc8 put E = c8.1 over c1.3 @ 55-\nc3 get -> E = c8.1 @ 62-63`
    expect(freshnessSamplesOf(pairOperations(lineageScript(text))).map(({ fresh }) => fresh)).toEqual([true, true])
  })

  test('is unknown when there is nothing to measure', () => {
    expect(stalenessChecker.check(lineageScript('c2 get -> none = @ 0-1'), LIMITS).verdict).toBe('unknown')
    expect(stalenessChecker.check(script('c1 put A @ 0-1'), LIMITS).verdict).toBe('unknown')
  })
})
