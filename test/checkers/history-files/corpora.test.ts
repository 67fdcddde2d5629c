import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { checkHistoryBytes } from '../../../src/checkers/history-files/check-file.ts'
import { readHistoryBytes } from '../../../src/history/history-loader.ts'
import { type CorpusCase, casesOf, FIXTURES, publishedCorpora } from './corpora.ts'

const LIMITS = { timeMs: Number.POSITIVE_INFINITY, configurations: 1_000_000 }

async function judge(cases: readonly CorpusCase[], model: string): Promise<void> {
  const wrong: string[] = []
  for (const { name, path, expected } of cases) {
    const { verdict, why, witness } = await checkHistoryBytes(readHistoryBytes(path), path, model, LIMITS)
    if (verdict !== expected) wrong.push(`${name}: ${verdict} (${why}), expected ${expected}`)
    if (verdict === 'invalid' && witness.length === 0) wrong.push(`${name}: invalid without a witness`)
  }
  expect(cases.length).toBeGreaterThan(0)
  expect(wrong).toEqual([])
}

/** These histories are linearizable, but none of their reads follows a write of its key. */
const UNREAD = ['gen-cas-unique/h004', 'gen-cas-unique/h011', 'gen-cas-unique/h058', 'gen-kv-unique/h017', 'gen-models/h097']
const withUnread = (cases) =>
  cases.map((each) => (UNREAD.some((name) => each.path.includes(name)) ? { ...each, expected: 'unknown' } : each))

describe('generated histories, verdicts by exhaustive search', () => {
  test.each([
    ['gen-register-unique', 'register'],
    ['gen-register-dup', 'register'],
    ['gen-cas-unique', 'cas-register-strict'],
    ['gen-cas-dup', 'cas-register-strict'],
    ['gen-kv-unique', 'kv'],
  ])('%s', async (set, model) => {
    await judge(withUnread(casesOf(join(FIXTURES, set))), model)
  })

  test('gen-models: histories that are only sequentially consistent are not linearizable', async () => {
    const folder = join(FIXTURES, 'gen-models')
    const table: Record<string, { readonly linearizable?: boolean }> = JSON.parse(readFileSync(join(folder, 'expect.json'), 'utf8'))
    await judge(withUnread(casesOf(folder, (name) => table[name]?.linearizable)), 'kv')
  })
})

const published = publishedCorpora()
describe.skipIf(published === null)('published histories (skipped: no corpora found next to the project, set SPLITBRAIN_CORPORA)', () => {
  test.each([
    ['porcupine-etcd', 'cas-register-strict'],
    ['porcupine-etcd', 'cas-register'],
    ['porcupine-kv', 'kv-strings'],
    ['knossos-mutex', 'mutex'],
    ['jepsen-set', 'set'],
    ['jepsen-set-full', 'set-full'],
    ['jepsen-total-queue', 'queue'],
    ['jepsen-bank', 'bank'],
  ])('%s as %s', async (set, model) => {
    await judge(casesOf(join(published ?? '', set)), model)
  })

  test('knossos-cas-register as cas-register; the history with no answer is valid in Knossos and unknown here', async () => {
    const cases = casesOf(join(published ?? '', 'knossos-cas-register'))
    await judge(
      cases.map((each) => (each.name === 'mongodb-v0-ack-rollback-11' ? { ...each, expected: 'unknown' } : each)),
      'cas-register',
    )
  })

  test('jepsen-counter as counter; the history with no read is valid in Jepsen and unknown here', async () => {
    const cases = casesOf(join(published ?? '', 'jepsen-counter'))
    await judge(
      cases.map((each) => (each.name === 'counter' ? { ...each, expected: 'unknown' } : each)),
      'counter',
    )
  })
})
