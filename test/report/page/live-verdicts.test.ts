/** The report shows the verdict that the screen's header showed, and knows whether the run is still going on. */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { renderRunPage } from '../../../src/report/page/run-page.ts'
import { outcomeBadge } from '../../../src/report/page/sections/verdicts.ts'
import { readRecording } from '../../../src/report/recording/run-folder-reader.ts'
import { ownerMark } from '../../../src/util/io/process-identity.ts'
import { suite } from '../result-fixtures.ts'
import { type Line, operation, type RunFiles, runFolder, seconds, started } from '../run-folder-builder.ts'

const witness = [...operation(1, 2, { f: 'put', value: 'new' }), ...operation(3, 4, { f: 'get', answer: 'old' })]
const STALE = { verdict: 'invalid', why: 'Stale read', proof: ['the table of operations'] }
const NOT_PROMISED = { notPromised: 'dynamo mode does not promise this' }
const passedCheck = {
  time: 1,
  type: 'check',
  name: 'nothing-lost',
  verdict: { verdict: 'valid', why: '', witness: [], operations: 2, open: 0 },
}

function live(row: Line): Line {
  const valid = { check: 'linearizable', verdict: 'valid', why: '', upToNs: seconds(4), coverage: 'whole', isRequired: true }
  return { time: seconds(5), type: 'verdicts', rows: [{ ...valid, ...row }] }
}

async function reportOf(events: readonly Line[], files: RunFiles & { readonly isRunning?: boolean } = { isRunning: true }) {
  const folder = runFolder({ ...files, events: [started(), ...events] })
  if (files.isRunning) writeFileSync(join(folder, 'pid'), ownerMark())
  const recording = await readRecording(folder)
  return { ...recording, badge: outcomeBadge(recording).source, page: renderRunPage(recording) }
}

test('a violation that only the live check found leads the page, with its witness', async () => {
  const { badge, judgements, explanation } = await reportOf([passedCheck, live({ ...STALE, ...NOT_PROMISED, witness })])
  expect(badge).toMatch(/sign-bad.*linearizable did not hold \(not promised\)/)
  expect(judgements.at(-1)?.witness).toHaveLength(2)
  expect(explanation.cause?.rule).toBe('linearizable')
})

test('a recording without the witness shows the lines of the proof', async () => {
  const { badge, page } = await reportOf([live(STALE)])
  expect(badge).toMatch(/sign-bad.*linearizable did not hold</)
  expect(page).toContain('<pre>the table of operations</pre>')
})

test.each([
  ['linearizable so far', 'linearizable'],
  ['election-safety', 'invariants'],
])('the broken invariant "%s" is a verdict of %s', async (name, check) => {
  const { judgements } = await reportOf([{ time: 1, type: 'invariants', rows: [{ name, holds: false, why: 'it broke' }] }])
  expect(judgements).toMatchObject([{ name: check, verdict: 'invalid' }])
})

test('a violation that "check" has found too is listed once', async () => {
  const typed = { ...passedCheck, name: 'linearizable', verdict: { ...passedCheck.verdict, verdict: 'invalid', witness } }
  const { judgements } = await reportOf([typed, live({ ...STALE, ...NOT_PROMISED })])
  expect(judgements).toMatchObject([{ operations: 2, ...NOT_PROMISED }])
})

test('a pass says how far it reaches', async () => {
  expect((await reportOf([passedCheck, live({})])).badge).toMatch(/sign-good.*still running.*every check passed/)
  expect((await reportOf([passedCheck, live({ coverage: 'behind' })])).badge).toMatch(/sign-open.*no violation up to 4\.0 s/)
})

test('a lab that passed stays passed, and lists what was not promised below its first screen', async () => {
  const result = { kind: 'lab', status: 'passed', ...suite({}) }
  const { badge, explanation, page } = await reportOf([live({ ...STALE, ...NOT_PROMISED, witness })], { result })
  expect(badge).toContain('sign-good')
  expect(explanation.cause).toBeNull()
  expect(page).toContain('id="violation-linearizable"')
})

test('only a run whose process is alive is running, and one that stopped has not passed', async () => {
  expect((await reportOf([])).badge).toContain('still running')
  expect((await reportOf([passedCheck], {})).badge).toMatch(/sign-open.*stopped without a result/)
})
