/**
 * Tests expectations on checker verdicts: `invalid` needs a witness, `unknown` fails both the plain and the negated form, and an empty
 * history proves nothing.
 */
import { afterEach, expect, test } from 'vitest'
import { Lab } from '../../../../src/lab/lab.ts'
import { operationCountsOf } from '../../../../src/lab/results/run-totals.ts'
import { runOptionsOf } from '../../../../src/runner/open-lab.ts'
import { freshFolder, must, openSmall, say } from '../../../lab/real-lab.ts'

const open: Lab[] = []
afterEach(() => Promise.all(open.splice(0).map((lab) => lab.close())))

async function one(): Promise<Lab> {
  const lab = await openSmall({ nodes: 1 })
  open.push(lab)
  return lab
}

/** Records a fabricated operation in the history, to imitate a faulty store. */
function lie(lab: Lab, f: string, value: string | null, read: string | null): void {
  const { recorder } = lab.run.history
  const operation = recorder.begin('c9', { f, key: 'city', value, timeoutMs: 1_000 })
  operation.end({ id: 0, outcome: 'ok', value: read, attempts: 1 })
}

test('a history that is empty or has no acknowledged operation is unknown, and fails both plain and `not` forms', async () => {
  const lab = await one()
  for (const form of ['linearizable', 'not linearizable', 'nothing-lost', 'not nothing-lost'])
    expect(await say(lab, `expect ${form}`)).toMatch(/^unknown expected: .* no operation was acknowledged/)
  expect(await say(lab, 'check')).toMatch(/^unknown.*: nothing-lost: unknown/)
  expect(await lab.check('linearizable')).toMatchObject({ verdict: 'unknown', witness: [] })
})

test("a history in which only the lab's own operations succeeded proves nothing", async () => {
  const lab = await openSmall()
  open.push(lab)
  await must(lab, 'expect healthy within 20s', 'kill n1 n2')
  expect(await say(lab, 'put city Oslo timeout=300ms')).toMatch(/^(unknown|fail)/)
  await must(lab, 'recover', 'expect healthy within 20s')
  for (const form of ['linearizable', 'not linearizable'])
    expect(await say(lab, `expect ${form}`)).toMatch(/^unknown expected: .* no operation was acknowledged/)
})

test("a check's own reads are not counted in expectations or results", async () => {
  const lab = await one()
  await must(lab, 'put city Oslo timeout=10s', 'put river Akerselva', 'check', 'expect acked = 2', 'mark', 'expect nothing-lost')
  expect(await say(lab, 'expect acked > 0 within 50ms')).toMatch(/^fail expected: .*acked\(all\) = 0/)
  expect(operationCountsOf(lab)).toEqual({ ok: 2, fail: 0, info: 0 })
})

test('a history that hit its size limit is never valid; a violation before the limit is still reported', async () => {
  const lab = await Lab.open({ ...runOptionsOf({ nodes: 1, settings: { preset: 'fast' }, baseDir: freshFolder() }), historyEvents: 4 })
  open.push(lab)
  await must(lab, 'put city Oslo timeout=10s', 'get city')
  expect(await lab.check('linearizable')).toMatchObject({ verdict: 'valid', operations: 2 })
  await must(lab, 'get city')
  for (const form of ['linearizable', 'not linearizable'])
    expect(await say(lab, `expect ${form}`)).toMatch(/^unknown expected: .*the history reached its size limit/)
  expect(await lab.check('nothing-lost')).toMatchObject({ verdict: 'unknown' })

  const lying = await Lab.open({ ...runOptionsOf({ nodes: 1, settings: { preset: 'fast' }, baseDir: freshFolder() }), historyEvents: 4 })
  open.push(lying)
  lie(lying, 'put', 'Oslo', null)
  lie(lying, 'get', null, 'Bergen')
  await must(lying, 'get other timeout=10s')
  expect(await lying.check('linearizable')).toMatchObject({ verdict: 'invalid' })
})

test('a violation is found with its witness; then `not` holds and the plain form fails', async () => {
  const lab = await one()
  lie(lab, 'put', 'Oslo', null)
  lie(lab, 'get', null, 'Bergen')
  expect(await say(lab, 'expect not linearizable')).toBe('ok')
  expect(await say(lab, 'expect linearizable')).toMatch(/^fail expected: linearizable, but linearizable is invalid: /)
  const verdict = await lab.check('linearizable')
  expect(verdict.verdict).toBe('invalid')
  expect(verdict.witness.map((event) => event.value)).toContain('Bergen')
  expect(await say(lab, 'check linearizable')).toMatch(/^fail.*: linearizable: invalid/)
})

test('nothing-lost detects a lost write that no client had read', async () => {
  const lab = await one()
  await say(lab, 'put other x timeout=10s')
  lie(lab, 'put', 'Oslo', null)
  expect(await say(lab, 'expect not nothing-lost')).toBe('ok')
  expect(await say(lab, 'expect nothing-lost')).toMatch(/^fail expected: nothing-lost, but nothing-lost is invalid/)
})

test('an unknown checker is a usage error, also through the API', async () => {
  const lab = await one()
  await expect(lab.check('sorted')).rejects.toMatchObject({ code: 'usage' })
  await expect(lab.do('check sorted')).rejects.toMatchObject({ code: 'usage' })
})
