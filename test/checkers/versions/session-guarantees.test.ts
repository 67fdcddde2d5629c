import { describe, expect, test } from 'vitest'
import type { Verdict } from '../../../src/checkers/checker.ts'
import { formatVerdict } from '../../../src/checkers/explain/verdict-format.ts'
import { sessionReportOf, sessionsChecker } from '../../../src/checkers/versions/session-guarantees.ts'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { pairOperations } from '../../../src/history/operation-pairing.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { quickOr, SLOW } from '../../quick-tier.ts'
import { script } from '../history-dsl.ts'
import { lineageScript } from './lineage-history-dsl.ts'
import { randomLineage } from './random-lineage.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }
const A = 'c1 put A = c1.1 @ 0-10'
const B_OVER_A = 'c2 put B = c2.1 over c1.1 @ 20-30'

function judge(text: string): Verdict {
  return sessionsChecker.check(lineageScript(text), LIMITS)
}

describe('session guarantees violated', () => {
  test.each<[string, string, string]>([
    [
      'read-your-writes: an append that began from a list without its own (lww)',
      'c1 append ,a -> ,a = c1.1 @ 0-10\nc2 append ,b -> ,b = c2.1 @ 5-20\nc1 append ,c -> ,b,c = c1.2 over c2.1 @ 30-40',
      'read-your-writes broken 1 of 1',
    ],
    ['read-your-writes: not there', `${A}\nc1 get -> none = @ 20-30`, 'read-your-writes broken 1 of 1'],
    ['read-your-writes: an older one there', `${A}\nc2 put B = c2.1 over c1.1 @ 20-30\nc2 get -> A = c1.1 @ 40-50`, 'read-your-writes'],
    ['read-your-writes: its delete undone', `${A}\nc1 del = c1.2 over c1.1 @ 12-15\nc1 get -> A = c1.1 @ 40-50`, 'read-your-writes'],
    [
      'monotonic reads: the newer, then the older',
      `${A}\n${B_OVER_A}\nc3 get -> B = c2.1 @ 40-50\nc3 get -> A = c1.1 @ 60-70`,
      'monotonic reads broken 1 of 1 (100 %)',
    ],
    [
      'monotonic reads: a sibling gone',
      `${A}\nc2 put B = c2.1 @ 0-10\nc3 get -> A | B = c1.1 c2.1 @ 40-50\nc3 get -> B = c2.1 @ 60-70`,
      'monotonic reads',
    ],
    ['monotonic reads: not found', `${A}\nc3 get -> A = c1.1 @ 40-50\nc3 get -> none = @ 60-70`, 'monotonic reads'],
    [
      'monotonic reads: a delete seen, and the value again',
      `${A}\nc2 del = c2.1 over c1.1 @ 20-30\nc3 get -> none = c2.1 @ 40-50\nc3 get -> A = c1.1 @ 60-70`,
      'monotonic reads',
    ],
    [
      'monotonic writes: the second without the first',
      'c1 put A = c1.1 @ 0-10\nc1 put B = c1.2 @ 12-15\nc3 get -> B = c1.2 @ 40-50',
      'monotonic writes broken 1 of 1',
    ],
    [
      'writes follow reads: an answer without its question',
      `${A}\nc2 get -> A = c1.1 @ 12-15\nc2 put B = c2.1 @ 20-30\nc3 get -> B = c2.1 @ 40-50`,
      'writes follow reads broken 1 of 1',
    ],
  ])('%s', (_, text, rate) => {
    const verdict = judge(text)
    expect(verdict, verdict.why).toMatchObject({ verdict: 'invalid', key: 'x', why: expect.stringContaining(rate) })
    expect(sessionsChecker.check(verdict.witness, LIMITS).verdict, 'the witness alone').toBe('invalid')
  })
})

describe('session guarantees upheld', () => {
  test.each<[string, string]>([
    ['a client reads what it wrote', `${A}\nc1 get -> A = c1.1 @ 20-30`],
    ['or what replaced it', `${A}\n${B_OVER_A}\nc1 get -> B = c2.1 @ 40-50`],
    ['or nothing, once it was deleted and the tombstone reaped', `${A}\nc2 del = c2.1 over c1.1 @ 20-30\nc1 get -> none = @ 40-50`],
    ['or nothing, after its own delete', `${A}\nc1 del = c1.2 over c1.1 @ 20-30\nc1 get -> none = @ 40-50`],
    ['a stale read of a client that had seen nothing', `${A}\n${B_OVER_A}\nc3 get -> A = c1.1 @ 40-50\nc3 get -> B = c2.1 @ 60-70`],
    ['a write that was not acknowledged', 'c1 put A = c1.1 @ 0-\nc1 get -> none = @ 20-30\nc1 get -> none = @ 40-50'],
    ['a read under way when the write was answered', 'c1 get -> none = @ 5-30\nc1 put A = c1.1 @ 0-10\nc1 get -> A = c1.1 @ 40-50'],
    ['a blind write beside its first', 'c1 put A = c1.1 @ 0-10\nc1 put B = c1.2 @ 12-15\nc3 get -> A | B = c1.1 c1.2 @ 40-50'],
    ['a version that nobody can place', `${A}\nc2 put B @ 20-\nc1 get -> B = c2.1 @ 40-50`],
    ['what a client that never came back may have deleted', `${A}\nc2 del @ 20-\nc1 get -> none = @ 40-50`],
  ])('%s', (_, text) => {
    const verdict = judge(text)
    expect(verdict, verdict.why).toMatchObject({ verdict: 'valid', witness: [] })
  })
})

test('unknown when no client makes a second operation', () => {
  expect(judge(`${A}\nc2 get -> A = c1.1 @ 20-30`).verdict).toBe('unknown')
})

test('without versions, a linearizable history is valid and one that misses an own write is not', () => {
  expect(sessionsChecker.check(script('c1 put A @ 0-10\nc1 get -> A @ 20-30'), LIMITS)).toMatchObject({ verdict: 'valid' })
  expect(sessionsChecker.check(script('c1 put A @ 0-10\nc1 get -> none @ 20-30'), LIMITS)).toMatchObject({
    verdict: 'invalid',
  })
})

test('the verdict includes violation rates and counts a missed write once', () => {
  const verdict = judge(`${A}\nc1 get -> none = @ 20-30\nc1 get -> none = @ 40-50\nc1 get -> A = c1.1 @ 60-70`)
  expect(formatVerdict(verdict)).toEqual([
    "invalid: Own write missing in key x: c1 read no value at 0.030 s, without its own write: c1's put of the value A, confirmed at 0.010 s; " +
      'read-your-writes broken 1 of 1 (100 %)',
    '  read-your-writes     broken 1 of 1 (100 %)',
    '  monotonic reads        broken 0 of 2 (0 %)',
    '  monotonic writes       broken 0 of 0 (0 %)',
    '  writes follow reads    broken 0 of 0 (0 %)',
    '  who  asked    from ms  to ms  answer',
    '  c1   put x A      0.0   10.0  ok',
    '  c1   get x       20.0   30.0  none',
  ])
})

/** Counts violations of each session guarantee directly from its definition, assuming sequential clients. */
function plainly(history: readonly HistoryEvent[]): Record<string, number> {
  const done = history.filter(({ type, lineage }) => type !== 'invoke' && lineage !== undefined)
  const over = new Map(done.flatMap(({ lineage }) => (lineage?.made === undefined ? [] : [[lineage.made, lineage.over ?? []] as const])))
  const reaches = (from: string, to: string): boolean => (over.get(from) ?? []).some((one) => one === to || reaches(one, to))
  const deletes = done.filter(({ f }) => f === 'del').map((event) => ({ name: event.lineage?.made ?? '', event }))
  const reflects = (read: HistoryEvent, name: string) => read.lineage?.seen?.some((one) => one === name || reaches(one, name))
  const missing = (read: HistoryEvent, name: string): boolean => {
    const seen = read.lineage?.seen ?? []
    if (reflects(read, name)) return false
    if (seen.some((one) => reaches(name, one))) return true
    return !deletes.some((one) => one.name === name || (one.event.time < read.time && reaches(one.name, name)))
  }
  const counts = { 'read-your-writes': 0, 'monotonic reads': 0, 'monotonic writes': 0, 'writes follow reads': 0 }
  for (const client of new Set(done.map((event) => event.client))) {
    let own: string[] = []
    let last: string | null = null
    let previous: readonly string[] = []
    for (const event of done.filter((one) => one.client === client)) {
      if (event.f === 'get') {
        const gone = own.filter((name) => missing(event, name))
        if (gone.length > 0) counts['read-your-writes'] += 1
        own = own.filter((name) => event.lineage?.seen?.includes(name))
        if (previous.some((name) => missing(event, name))) counts['monotonic reads'] += 1
        previous = event.lineage?.seen ?? []
        continue
      }
      const made = event.lineage?.made ?? ''
      const broken = (names: readonly string[]) =>
        done.some((read) => read.f === 'get' && reflects(read, made) && names.some((name) => name !== made && missing(read, name)))
      if (last !== null && broken([last])) counts['monotonic writes'] += 1
      if (broken(previous)) counts['writes follow reads'] += 1
      if (event.type !== 'ok') continue
      own = [...own.filter((name) => !event.lineage?.over?.includes(name)), made]
      last = made
    }
  }
  return counts
}

describe('random histories', () => {
  test('the graph traversals agree with the definitions of the guarantees', () => {
    const random = seededRandom('sessions')
    const met = new Map<string, number>()
    for (let round = 0; round < quickOr(60, 400); round++) {
      const spoilt = { forgets: random.pick([0, 0.3]), keeps: random.pick([0, 0.3]), deletes: random.pick([0, 0.3]) }
      const drawn = randomLineage(random, { operations: 18, clients: 3, unknown: 0.1, blind: 0.4, ...spoilt })
      // Drop operations that never completed: a write without lineage has an unknown effect, and separate tests cover that.
      const told = new Set(drawn.filter(({ type }) => type !== 'invoke').map(({ process }) => process))
      const history = drawn.filter(({ process }) => told.has(process))
      const found = sessionReportOf(pairOperations(history)).counts
      for (const [guarantee, broken] of Object.entries(plainly(history))) {
        const counted = expect(found.get(guarantee as 'monotonic reads')?.broken, `${guarantee} in ${JSON.stringify(history)}`)
        // `plainly` lets any delete excuse a missing version. The references of `sessions` say which purges are possible.
        if (spoilt.deletes === 0) counted.toBe(broken)
        else counted.toBeGreaterThanOrEqual(broken)
        met.set(guarantee, (met.get(guarantee) ?? 0) + broken)
      }
      const verdict = sessionsChecker.check(history, LIMITS)
      if (verdict.verdict === 'invalid')
        expect(sessionsChecker.check(verdict.witness, LIMITS).verdict, JSON.stringify(history)).toBe('invalid')
    }
    for (const [guarantee, broken] of met) expect(broken, guarantee).toBeGreaterThan(quickOr(1, 25))
  })

  test('a correct store violates no session guarantee', () => {
    const random = seededRandom('honest sessions')
    for (let round = 0; round < quickOr(50, 300); round++) {
      const history = randomLineage(random, { operations: 40, clients: 4, unknown: 0.1, blind: 0.3, forgets: 0, keeps: 0, deletes: 0.2 })
      const { verdict, why } = sessionsChecker.check(history, LIMITS)
      expect(verdict, `${why}\n${JSON.stringify(history)}`).toBe('valid')
    }
  })
})

test('traversal cost grows about linearly with history length', SLOW, () => {
  const [small = 0, large = 0] = [1_000, 10_000].map((operations) => {
    const random = seededRandom('cost')
    const events = randomLineage(random, { operations, clients: 6, unknown: 0, blind: 0.01, forgets: 0, keeps: 0, deletes: 0.05 })
    let looks = 0
    const look = (target: readonly string[], field: string | symbol): unknown => {
      looks += 1
      return Reflect.get(target, field)
    }
    const watched = events.map((event) => {
      const over = event.lineage?.over
      return over === undefined
        ? event
        : { ...event, lineage: { ...event.lineage, over: new Proxy<readonly string[]>(over, { get: look }) } }
    })
    expect(sessionsChecker.check(watched, LIMITS).verdict).toBe('valid')
    return looks
  })
  expect(small).toBeGreaterThan(1_000)
  expect(large / small).toBeLessThan(14)
})

describe('a purged delete explains a missing version only if', () => {
  const verdictOf = (text: string): string => sessionsChecker.check(lineageScript(text), { timeMs: 1e9, configurations: 1e6 }).verdict
  const own = 'c1 put A = c1.1 @ 0-10\nc1 del = c1.2 over c1.1 @ 20-30\nc1 get -> none = @ 40-50'
  const other = 'c1 put A = c1.1 @ 0-10\nc2 del = c2.1 over c1.1 @ 20-\nc1 get -> none = @ 40-50'

  test.each([own, other])('the version stays away: %s', (text) => {
    expect(verdictOf(`${text}\nc1 get -> none = @ 60-70`)).toBe('valid')
    expect(verdictOf(`${text}\nc1 get -> A = c1.1 @ 60-70`)).toBe('invalid')
  })

  test('the read shows what that delete depends on', () => {
    const writes = 'c1 put A = c1.1 @ 0-10\nc1 del = c1.2 @ 20-30\nc1 put B = c1.3 @ 40-50'
    expect(verdictOf(`${writes}\nc2 get -> A | B = c1.1 c1.3 @ 60-70`)).toBe('valid')
    expect(verdictOf(`${writes}\nc2 get -> B = c1.3 @ 60-70`)).toBe('invalid')
  })

  test('the read shows nothing else that it deleted', () => {
    const text = (over: string): string =>
      `c1 put A = c1.1 @ 0-10\nc1 put B = c1.2 @ 20-30\nc2 del = c2.1 over ${over} @ 32-\nc3 get -> B = c1.2 @ 40-50`
    expect(verdictOf(text('c1.1'))).toBe('valid')
    expect(verdictOf(text('c1.1 c1.2'))).toBe('invalid')
  })
})
