/** Compares the verdicts with the truth about a model application, whose losses and duplicates are known. */

import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { parseRead, parseWrite } from '../../../../src/application/http-requests.ts'
import { FULL_EVIDENCE, hasGrownBy, statedEvidence } from '../../../../src/checkers/application/evidence.ts'
import { checkNoDuplicates, checkWritesKept, listedWrites } from '../../../../src/checkers/application/listed-writes.ts'
import { HttpOperation, type Send } from '../../../../src/drivers/servers/http/http-operation.ts'
import { UsualAnswer } from '../../../../src/drivers/servers/http/success.ts'
import type { Outcome } from '../../../../src/drivers/servers/types.ts'
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import { Secrets } from '../../../../src/secrets/secrets.ts'
import { LIST_SHAPES, ORDERS, PAGINGS, pageOf, type Row, WRITE_SHAPES } from './model-application.ts'

const KEPT = { isOk: true, stored: 1 }
const fate = fc.oneof({ weight: 3, arbitrary: fc.constant(KEPT) }, fc.record({ isOk: fc.boolean(), stored: fc.nat(2) }))
const cases = fc
  .record({
    beforeFault: fc.integer({ min: 1, max: 4 }),
    fates: fc.array(fate, { maxLength: 12 }),
    foreignRows: fc.nat(3),
    answers: fc.constantFrom(...Object.values(WRITE_SHAPES)),
    list: fc.constantFrom(...Object.values(LIST_SHAPES)),
    order: fc.constantFrom(...Object.values(ORDERS)),
    paging: fc.constantFrom(...(Object.keys(PAGINGS) as (keyof typeof PAGINGS)[])),
    size: fc.integer({ min: 2, max: 10 }),
  })
  .filter(({ paging, list }) => list.hasEnvelope || !['next', 'cursor'].includes(paging))
  // Without a primary key, no statement can tell overlapping pages from a duplicate.
  .filter(({ paging, list }) => list.key !== undefined || !['link', 'overlap'].includes(paging))

type Case = typeof cases extends fc.Arbitrary<infer T> ? T : never
type Stated = Record<'success' | 'ids' | 'pages', boolean>

async function verdictsOf(
  { beforeFault, fates, foreignRows, answers, list, order, paging, size }: Case,
  stated: Stated,
): Promise<string[]> {
  const rows: Row[] = Array.from({ length: foreignRows }, (_, pk) => ({ pk, ref: '555000111' }))
  const plan = [...Array.from({ length: beforeFault }, () => KEPT), ...fates]
  const written = new Set<string>()
  const send: Send = async ({ method, path }) => {
    const plain = { status: 200, headers: {}, body: '', url: `http://localhost${path}`, defect: null, bytes: 0 }
    if (method === 'GET') {
      const page = pageOf(rows.toSorted(order), paging, size, new URL(plain.url).searchParams)
      return { ...plain, headers: { link: page.link }, ...list.answer(page.rows, page.envelope) }
    }
    const { isOk, stored } = plan[written.size - 1] ?? KEPT
    for (let copy = 0; copy < stored; copy++) rows.push({ pk: rows.length, ref: path.slice(1) })
    return { ...plain, ...answers.answer(isOk, path.slice(1)) }
  }
  const write = parseWrite({ request: 'POST /{id}', ...(stated.success && { success: answers.success }) })
  const read = parseRead({
    request: 'GET /?page=0',
    ...(stated.ids && { ids: list.ids, key: list.key, ...(stated.pages && { pages: PAGINGS[paging] }) }),
  })
  const usual = new UsualAnswer()
  const isBeforeFaults = (): boolean => written.size <= beforeFault
  const operation = new HttpOperation({ server: 'a1', secrets: new Secrets('secret'), write, read, written, usual, isBeforeFaults }, send)
  const history: HistoryEvent[] = []
  const perform = async (f: string): Promise<Outcome> => {
    const value = f === 'write' ? String(100_000_001 + written.size) : null
    if (value !== null) written.add(value)
    const result = { data: value, ...(await operation.perform({ f, key: '', value })) }
    const event = { f, process: history.length, key: '', about: 'own', value: result.data, facts: result.facts ?? {} } as const
    history.push({ ...event, type: 'invoke', time: history.length }, { ...event, type: result.outcome, time: history.length + 1 })
    return result
  }
  for (const _ of plan) await perform('write')
  const listing = await perform('read')
  expect(listing.outcome, listing.why).toBe('ok')
  const writes = listedWrites(history)
  const hasGrown = hasGrownBy(String((await perform('write')).data), listing, await perform('read'))
  const evidence = hasGrown ? FULL_EVIDENCE : statedEvidence({ write, read }, listing.facts ?? {})
  return [checkWritesKept, checkNoDuplicates].map((check) => {
    const { verdict, why } = check(writes, evidence)
    if (verdict === 'unknown') expect(why).toMatch(/[Uu]nder "(read|write):", add/)
    return verdict
  })
}

function truthOf({ fates }: Case): string[] {
  const violations = [fates.some(({ isOk, stored }) => isOk && stored === 0), fates.some(({ stored }) => stored > 1)]
  return violations.map((isViolated) => (isViolated ? 'invalid' : 'valid'))
}

const RUNS = { numRuns: 1000 }

it('with all statements, each verdict is the truth', async () => {
  const isTrue = fc.property(cases, async (one) => {
    expect(await verdictsOf(one, { success: true, ids: true, pages: true })).toEqual(truthOf(one))
  })
  await fc.assert(isTrue, RUNS)
})

it('without some statements, no verdict is wrong, and evidence decides most', async () => {
  const all: string[] = []
  const statements = fc.record({ success: fc.boolean(), ids: fc.boolean(), pages: fc.boolean() })
  const isNotWrong = fc.property(cases, statements, async (one, stated) => {
    const verdicts = await verdictsOf(one, stated)
    for (const [at, truth] of truthOf(one).entries()) expect([truth, 'unknown'], `check ${at}`).toContain(verdicts[at])
    all.push(...verdicts)
  })
  await fc.assert(isNotWrong, RUNS)
  expect(all.filter((verdict) => verdict === 'unknown').length).toBeLessThan(all.length / 2)
})
