import { describe, expect, test } from 'vitest'
import type { Verdict } from '../../../src/checkers/checker.ts'
import { nothingLostChecker } from '../../../src/checkers/durability/nothing-lost.ts'
import { formatVerdict } from '../../../src/checkers/explain/verdict-format.ts'
import { versionsChecker } from '../../../src/checkers/versions/versions-checker.ts'
import { lineageScript } from './lineage-history-dsl.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }

function losses(text: string): Verdict {
  return nothingLostChecker.check(lineageScript(text), LIMITS)
}

function all(text: string): Verdict {
  return versionsChecker.check(lineageScript(text), LIMITS)
}

test("a version from a client's later incarnation is no phantom while that client has a write of unknown version", () => {
  const text = 'c1 put A = c1.2.1 @ 0-10\nc1 put B @ 20-\nc3 get -> B = c1.2.2 @ 40-50'
  expect(losses(text)).toMatchObject({ verdict: 'unknown' })
  expect(losses(text.replace('c1.2.2', 'c2.2.2'))).toMatchObject({ verdict: 'invalid' })
})

test('siblings that a resolve found deleted on both sides are not lost once the tombstone is purged', () => {
  const sides = 'c1 put A = c1.1 @ 0-10\nc1 del = c1.2 over c1.1 @ 20-30\nc2 put B = c2.1 @ 0-10\nc2 del = c2.2 over c2.1 @ 20-30'
  const text = `${sides}\nc3 resolve -> none = c3.1 over c1.2 c2.2 @ 40-50\nc4 get -> none = @ 60-70`
  expect(losses(text)).toMatchObject({ verdict: 'valid' })
})

test.each([
  ['the first of the reads that all miss it', 'A = c1.1', 'B = c2.1', 40],
  ['no read that a later one corrects', 'B = c2.1', 'A | B = c1.1 c2.1', 80],
  ['no read that shows its successor', 'B = c2.1', 'C = c1.2', 80],
])('the witness of a lost version has %s', (_, first, second, atMs) => {
  const writes = 'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 @ 0-10\nc1 put C = c1.2 over c1.1 @ 11-'
  const reads = ['B = c2.1 @ 5-15', `${first} @ 20-30`, `${second} @ 40-50`, 'B = c2.1 @ 80-90', 'B = c2.1 @ 100-110']
  const { witness } = all([writes, ...reads.map((read) => `c3 get -> ${read}`)].join('\n'))
  expect(witness.filter(({ f, type }) => f === 'get' && type === 'invoke').map(({ time }) => time / 1e6)).toEqual([atMs])
})

describe('a lost version is reported with the read that misses it', () => {
  test.each<[string, string, string]>([
    [
      'a later write without its context (lww)',
      'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 @ 20-30\nc3 get -> B = c2.1 @ 40-50',
      "c1's put of the value A",
    ],
    ['nothing there at all', 'c1 put A = c1.1 @ 0-10\nc3 get -> none = @ 40-50', "c1's put of the value A"],
    [
      'replaced only by one that is lost itself',
      'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 over c1.1 @ 20-30\nc4 put C = c4.1 @ 20-30\nc3 get -> C = c4.1 @ 40-50',
      "c1's put of the value A",
    ],
    [
      'replaced only by an unknown one that left no trace',
      'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 over c1.1 @ 20-\nc3 get -> none = @ 40-50',
      "c1's put of the value A",
    ],
    ['one of two siblings', 'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 @ 0-10\nc3 get -> A = c1.1 @ 40-50', "c2's put of the value B"],
    [
      'seen in between, gone at last',
      'c1 put A = c1.1 @ 0-10\nc3 get -> A = c1.1 @ 20-30\nc3 get -> none = @ 40-50',
      "c1's put of the value A",
    ],
    ['a delete: the value is back', 'c1 put A = c1.1 @ 0-10\nc2 del = c2.1 over c1.1 @ 20-30\nc3 get -> A = c1.1 @ 40-50', "c2's del"],
    [
      'a delete of what had replaced the value',
      'c1 put A = c1.1 @ 0-10\nc1 put B = c1.2 over c1.1 @ 12-15\nc2 del = c2.1 over c1.2 @ 20-30\nc3 get -> A = c1.1 @ 40-50',
      "c2's del",
    ],
    [
      'a put under an unknown delete, with the older value back',
      'c1 put A = c1.1 @ 0-10\nc1 put B = c1.2 over c1.1 @ 12-15\nc2 del = c2.1 over c1.2 @ 20-\nc3 get -> A = c1.1 @ 40-50',
      "c1's put of the value B",
    ],
    ['a phantom', 'c1 put A = c1.1 @ 0-10\nc3 get -> A | Z = c1.1 c9.1 @ 40-50', 'c9.1, which no client wrote'],
    ['a refused write', 'c1 put A = c1.1 @ 0-10\nc2 put Z = c2.1 ! @ 12-15\nc3 get -> A | Z = c1.1 c2.1 @ 40-50', 'had been refused'],
    ['a write read before it was asked', 'c3 get -> A = c1.1 @ 0-10\nc1 put A = c1.1 @ 20-30\nc3 get -> A = c1.1 @ 40-50', 'not begun'],
    [
      'one version with the values of two unanswered writes',
      'c1 put A @ 0-\nc1 put B @ 5-\nc2 put C = c2.1 @ 0-10\nc3 get -> A = c1.1 @ 20-30\nc3 get -> B | C = c1.1 c2.1 @ 40-50',
      'belongs to c1.1',
    ],
    ['another value', 'c1 put A = c1.1 @ 0-10\nc3 get -> B = c1.1 @ 40-50', 'belongs to c1'],
  ])('%s', (_, text, named) => {
    const verdict = losses(text)
    expect(verdict, verdict.why).toMatchObject({ verdict: 'invalid', key: 'x' })
    expect(verdict.why).toContain(named)
    expect(nothingLostChecker.check(verdict.witness, LIMITS).verdict, 'the witness alone').toBe('invalid')
    expect(all(text).verdict).toBe('invalid')
  })
})

describe('no version is lost when', () => {
  test.each<[string, string]>([
    ['all siblings are there', 'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 @ 0-10\nc3 get -> A | B = c1.1 c2.1 @ 40-50'],
    [
      'one resolved them, and it was replaced in turn',
      'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 @ 0-10\nc3 put C = c3.1 over c1.1 c2.1 @ 20-30\nc3 put D = c3.2 over c3.1 @ 31-32\nc3 get -> D = c3.2 @ 40-50',
    ],
    [
      'one of unknown outcome replaced it and is there',
      'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 over c1.1 @ 20-\nc3 get -> B = c2.1 @ 40-50',
    ],
    ['it was deleted, and the tombstone reaped', 'c1 put A = c1.1 @ 0-10\nc2 del = c2.1 over c1.1 @ 20-30\nc3 get -> none = @ 40-50'],
    ['it was perhaps deleted, and the tombstone reaped', 'c1 put A = c1.1 @ 0-10\nc2 del = c2.1 over c1.1 @ 20-\nc3 get -> none = @ 40-50'],
    ['a delete left what it had not seen', 'c1 put A = c1.1 @ 0-10\nc2 del = c2.1 @ 20-30\nc3 get -> A = c1.1 c2.1 @ 40-50'],
    ['a write of unknown outcome is not there', 'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 @ 20-\nc3 get -> A = c1.1 @ 40-50'],
    ['a client that never came back wrote it', 'c1 put A = c1.1 @ 0-10\nc2 put B @ 20-\nc3 get -> A | B = c1.1 c2.1 @ 40-50'],
    ['a load client that never came back wrote it', 'c1 put A = c1.1 @ 0-10\nl2 put B @ 20-\nc3 get -> A | B = c1.1 l2.3.7 @ 40-50'],
    ['a read in between was stale', 'c1 put A = c1.1 @ 0-10\nc3 get -> none = @ 20-30\nc3 get -> A = c1.1 @ 40-50'],
  ])('%s', (_, text) => {
    expect(losses(text)).toMatchObject({ verdict: 'valid', witness: [] })
    expect(all(text)).toMatchObject({ verdict: 'valid' })
  })

  test('a superseded version returned as a sibling is reported, and only `versions` is invalid', () => {
    const text = 'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 over c1.1 @ 20-30\nc3 get -> A | B = c1.1 c2.1 @ 40-50'
    expect(losses(text)).toMatchObject({ verdict: 'valid', why: 'none of 2 acknowledged puts lost; 1 false sibling, on 1 key' })
    const verdict = all(text)
    expect(verdict).toMatchObject({
      verdict: 'invalid',
      why: expect.stringContaining("c2's put of the value B had replaced what c1's put of the value A wrote"),
    })
    expect(versionsChecker.check(verdict.witness, LIMITS).verdict).toBe('invalid')
  })

  test('a false sibling is a violation even if a later read no longer returns it', () => {
    const text =
      'c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 over c1.1 @ 20-30\nc3 get -> A | B = c1.1 c2.1 @ 40-50\nc3 get -> B = c2.1 @ 60-70'
    expect(all(text).verdict).toBe('invalid')
  })

  test('a deleted value returned with its tombstone is a violation, although no write was lost', () => {
    const text = 'c1 put A = c1.1 @ 0-10\nc2 del = c2.1 over c1.1 @ 20-30\nc3 get -> A = c1.1 c2.1 @ 40-50'
    expect(losses(text)).toMatchObject({ verdict: 'valid', why: expect.stringContaining('1 deleted sibling') })
    expect(all(text)).toMatchObject({ verdict: 'invalid', why: expect.stringContaining("c2's del had deleted") })
  })
})

describe('inconclusive histories are unknown, not valid', () => {
  test.each<[string, string, string]>([
    [
      'a key that nobody read since',
      'c1 put A = c1.1 @ 0-10\nc3 get -> A = c1.1 @ 5-8',
      'x was never read after the last acknowledged write',
    ],
    ['no acknowledged write', 'c1 put A = c1.1 @ 0-\nc3 get -> none = @ 20-30', 'no write was acknowledged'],
    [
      'who may have replaced it never told',
      'c1 put A = c1.1 @ 0-10\nc2 put B @ 20-\nc3 get -> B = c2.1 @ 40-50',
      "c2's put of B was never answered",
    ],
    ['who may have deleted it never told', 'c1 put A = c1.1 @ 0-10\nc2 del @ 20-\nc3 get -> none = @ 40-50', "c2's del was never answered"],
  ])('%s', (_, text, why) => {
    expect(losses(text)).toMatchObject({ verdict: 'unknown', why: expect.stringContaining(why), witness: [] })
  })

  test('a history without version information', () => {
    const [invoke, ok] = lineageScript('c1 put A = c1.1 @ 0-10').map(({ lineage: _, ...event }) => event)
    expect(versionsChecker.check(invoke === undefined || ok === undefined ? [] : [invoke, ok], LIMITS).verdict).toBe('unknown')
  })
})

test('a history with two writes of the same version id is rejected', () => {
  expect(() => losses('c1 put A = c1.1 @ 0-10\nc1 put B = c1.1 @ 20-30')).toThrow('c1.1 is also the version of the write')
})

test('reports the loss rate of appends under last-writer-wins', () => {
  const appends = Array.from({ length: 7 }, (_, at) => `c${at} append ,${at} -> ,${at} = c${at}.1 @ 0-10`)
  const verdict = losses([...appends, 'c9 get -> ,6 = c6.1 @ 40-50'].join('\n'))
  expect(verdict.why).toContain('6 of 7 acknowledged appends lost, 86 %')
})

test('formats a lost write for the terminal', () => {
  const verdict = losses('c1 put A = c1.1 @ 0-10\nc2 put B = c2.1 @ 20-30\nc3 get -> B = c2.1 @ 40-50')
  expect(formatVerdict(verdict)).toEqual([
    "invalid: Lost write to key x: c1's put of the value A was confirmed at 0.010 s, but c3 read the value B at 0.050 s, which had not replaced it; " +
      '1 of 2 acknowledged puts lost, 50 %',
    '  who  asked    from ms  to ms  answer',
    '  c1   put x A      0.0   10.0  ok',
    '  c2   put x B     20.0   30.0  ok',
    '  c3   get x       40.0   50.0  B',
  ])
})

describe('an append happens before the read that shows it', () => {
  /** Each append has read the versions that it supersedes. */
  const check = (text: string): Verdict => {
    const history = lineageScript(text).map(({ lineage, ...event }) =>
      lineage === undefined ? event : { ...event, lineage: { seen: lineage.over, ...lineage } },
    )
    return versionsChecker.check(history, LIMITS)
  }
  const chain = (from: number): string =>
    `c1 append b -> ab = c1.1 over c2.1 @ 0-50\nc3 get -> ab = c1.1 @ 10-20\nc2 put a = c2.1 @ ${from}-40\nc3 get -> ab = c1.1 @ 60-70`

  test('and so does the write that it read', () => {
    expect(check(chain(15)).verdict).toBe('valid')
    expect(check(chain(25))).toMatchObject({ verdict: 'invalid', kind: 'nobody' })
  })

  test('so two cannot have read each other', () => {
    const text = 'c1 append a -> ba = c1.1 over c2.1 @ 0-10\nc2 append b -> ab = c2.1 over c1.1 @ 0-10\nc3 get -> ab = c2.1 @ 20-30'
    expect(check(text)).toMatchObject({ verdict: 'invalid', kind: 'nobody' })
  })
})

test('a doubtful read is unknown if too many unanswered writes may have made its versions', () => {
  const verdictWith = (appends: number): string => {
    const unanswered = Array.from({ length: appends }, (_, at) => `c1 append a @ ${at}-`)
    return losses([...unanswered, 'c2 put A = c2.1 @ 30-35', 'c3 get -> A | a | b | c = c2.1 c1.1 c1.2 @ 40-50'].join('\n')).verdict
  }
  expect([verdictWith(2), verdictWith(20)]).toEqual(['invalid', 'unknown'])
})
