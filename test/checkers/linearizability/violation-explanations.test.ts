/**
 * Tests the explanation of each kind of violation: who read or wrote what, what preceded it, and when. The last line of the witness is the
 * moment of the violation.
 */
import { expect, test } from 'vitest'
import { historyFileModels } from '../../../src/checkers/history-files/checkers-by-model.ts'
import { script } from '../history-dsl.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }
const CITY = 'c1:city put Oslo @ 1000-1200\nc2:city put Bergen @ 12500-12700'

test.each<[string, string, string, number, string]>([
  [
    'a stale read',
    'kv',
    `${CITY}\nc1:city get -> Oslo @ 14900-15000\nc2:city get -> Bergen @ 18000-18400`,
    15_000,
    'Stale read of key city: c1 read the value Oslo at 15.0 s, but c2 had already replaced it with the value Bergen at 12.7 s',
  ],
  [
    "the checker's own last reads explain nothing that a user's read explains",
    'kv',
    `${CITY}\nc90:city get -> Oslo @ 13000-13100\nc1:city get -> Oslo @ 14900-15000\nc90:city get -> Bergen @ 18000-18400`,
    15_000,
    'Stale read of key city: c1 read the value Oslo at 15.0 s, but c2 had already replaced it with the value Bergen at 12.7 s',
  ],
  [
    'nobody but the checker saw it',
    'kv',
    `${CITY}\nc90:city get -> Oslo @ 18000-18400`,
    18_400,
    'Stale read of key city: the checker (c90) read the value Oslo at 18.4 s, but c2 had already replaced it with the value Bergen at 12.7 s',
  ],
  [
    'a stale read, where the newer write was never answered',
    'kv',
    'c1:city put Oslo @ 1000-1200\nc2:city put Bergen @ 12500-\nc3:city get -> Bergen @ 13000-13100\nc1:city get -> Oslo @ 14900-15000',
    15_000,
    'Stale read of key city: c1 read the value Oslo at 15.0 s, but c3 had already read the value Bergen, which is newer, at 13.1 s',
  ],
  [
    'a deleted value',
    'kv',
    'c1:city put Oslo @ 1000-1200\nc2:city del @ 2000-2300\nc1:city get -> none @ 3000-3100\nc1:city get -> Oslo @ 4000-4100',
    4_100,
    'Stale read of key city: c1 read the value Oslo at 4.1 s, but c2 had already deleted it at 2.3 s',
  ],
  [
    'nothing there',
    'kv',
    'c1:city put Oslo @ 1000-1200\nc1:city get -> none @ 3000-3100',
    3_100,
    'Stale read of key city: c1 read no value at 3.1 s, but c1 had already written the value Oslo at 1.2 s',
  ],
  [
    'a lost write',
    'nothing-lost',
    `${CITY}\nc1:city get -> Oslo @ 14900-15000\nc90:city get -> Oslo @ 18000-18400`,
    15_000,
    "Lost write to key city: c2's put of the value Bergen was confirmed at 12.7 s, but c1 read the value Oslo, which is older, at 15.0 s, and so did every later read",
  ],
  [
    'a lost write that only the last read shows',
    'nothing-lost',
    `${CITY}\nc1:city get -> Bergen @ 14900-15000\nc90:city get -> Oslo @ 18000-18400`,
    18_400,
    "Lost write to key city: c2's put of the value Bergen was confirmed at 12.7 s, but the checker (c90) read the value Oslo, which is older, at 18.4 s",
  ],
  [
    'a lost add',
    'kv',
    'c0:n put 1 @ 0-100\nc1:n add 5 -> 6 @ 1000-1200\nc2:n add 5 -> 6 @ 1100-1400',
    1_400,
    "Lost write to key n: c2's add of 5 answered 6 at 1.4 s, as if c1's add of the value 5, confirmed at 1.2 s, had never happened",
  ],
  [
    'a value that nobody wrote',
    'kv',
    `${CITY}\nc1:city get -> Roma @ 14900-15000`,
    15_000,
    'Wrong value in key city: c1 read the value Roma at 15.0 s, but nobody ever wrote it',
  ],
  [
    'a failed cas that found its own value',
    'kv',
    'c0:x put 1 @ 0-100\nc1:x cas 1 2 -> !2 @ 1000-1200',
    1_200,
    "Wrong value in key x: c1's cas found the value 2 at 1.2 s, but nobody ever wrote it, unless this failed cas did",
  ],
  [
    'what was added, where the sum belongs',
    'kv',
    'c0:n put 7 @ 0-100\nc1:n add 5 -> 12 @ 1000-1200\nc2:n get -> 5 @ 2000-2300',
    2_300,
    'Wrong value in key n: c2 read the value 5 at 2.3 s, but nobody ever wrote it',
  ],
  [
    'a value before it was written',
    'kv',
    'c1:city get -> Oslo @ 1000-1200\nc2:city put Oslo @ 2000-2300',
    1_200,
    "Wrong value in key city: c1 read the value Oslo at 1.2 s, but c2's put of the value Oslo only began at 2.0 s",
  ],
  [
    'a write applied twice',
    'kv',
    'c1:n add 5 -> 5 @ 1000-1200\nc2:n get -> 10 @ 2000-2300',
    2_300,
    "Double write to key n: c2 read the value 10 at 2.3 s, as if c1's add of the value 5, confirmed at 1.2 s, had happened twice",
  ],
  [
    'two cas that both won',
    'kv',
    'c0:seat put free @ 0-100\nc1:seat cas free Alice @ 1000-1200\nc2:seat cas free Bob @ 1100-1500',
    1_500,
    "Conflicting compare-and-set (cas) operations on key seat: c1's cas from free to Alice (1.2 s) and c2's cas from free to Bob (1.5 s) both succeeded from free, which was written only once",
  ],
  [
    'two cas that both found nothing',
    'kv',
    'c1:seat cas none Alice @ 1000-1200\nc2:seat cas none Bob @ 1100-1500',
    1_500,
    "Conflicting compare-and-set (cas) operations on key seat: c1's cas from none to Alice (1.2 s) and c2's cas from none to Bob (1.5 s) both succeeded, but both expected an empty key, and only the first can have found it empty",
  ],
  [
    'a value that two cas wrote: the one without an answer need not have succeeded',
    'kv',
    'c0:x cas none 2 @ 100-\nc1:x cas none 2 @ 200-400\nc2:x put 1 @ 500-700\nc1:x cas 2 1 @ 600-900\nc1:x get -> 1 @ 1000-1200\nc1:x get -> 2 @ 1400-1500',
    1_500,
    'Wrong answer on key x: c1 read the value 2 at 1.5 s, but the value 1 would have been a correct result',
  ],
  [
    'a refused cas that somebody had read',
    'kv',
    'c1:seat cas none Alice -> !Bob @ 1000-1900\nc2:seat get -> Alice @ 1100-1500',
    1_900,
    "Refused write to key seat: c2 read the value Alice at 1.5 s, but c1's cas from none to Alice was refused at 1.9 s, and nobody else had written it",
  ],
])('%s', (_, model, text, ms, why) => {
  const checker = historyFileModels.get(model)
  const verdict = checker?.check(script(text), LIMITS)
  expect(verdict).toMatchObject({ verdict: 'invalid', why })
  expect(verdict?.witness.at(-1)?.time).toBe(ms * 1e6)
  expect(checker?.check(verdict?.witness ?? [], LIMITS).verdict, 'the witness alone').toBe('invalid')
})
