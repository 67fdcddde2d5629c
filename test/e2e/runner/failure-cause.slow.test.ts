/** A failed step about requests has their errors and the explanation of one of them, in every format. */
import { expect, it } from 'vitest'
import { causeLines } from '../../../src/report/formats/explanation-text.ts'
import { toJunit } from '../../../src/report/formats/junit.ts'
import { failureLines } from '../../../src/report/formats/reporter-phrases.ts'
import { progressLines } from '../../../src/report/formats/terminal.ts'
import { verdictsSection } from '../../../src/report/page/sections/verdicts.ts'
import { collectVerdicts } from '../../../src/report/recording/check-verdicts.ts'
import { readSavedResult } from '../../../src/report/recording/result-reader.ts'
import { sharedResult } from '../../../src/report/sharing/shared-result.ts'
import { quotation } from '../../../src/util/quotation.ts'
import { run } from '../../report/result-fixtures.ts'
import { parseXml } from '../../report/xml-validator.ts'
import { simulatedTable } from '../simulated-table.ts'

const add = simulatedTable('--seed', '1')
const lab = (front: string, steps: string) =>
  add(
    [
      '---',
      ...front.split('; '),
      'nodes: 3',
      ...(front.includes('checks:') ? [] : ['checks: none']),
      '---',
      '```lab',
      ...steps.split('; ').map((step) => `> ${step}`),
      '```',
      '',
    ].join('\n'),
  )

const OUTAGE = 'load start rate=30/s; sleep n3 for=1s; wait 3s; load stop'
const counted = lab('mode: dynamo; w: 3', `${OUTAGE}; expect unserved-ops = 0`)

it('counts the errors that the claim counted, and is the same in the terminal, JUnit and the stored result', async () => {
  const suite = await counted()
  const [block] = suite.cases
  const { errors, choice } = block.cause
  expect([choice, errors[0].code]).toEqual(['typical', 'no-quorum'])
  expect(block.why).toContain(`unserved-ops = ${errors.reduce((sum, { count }) => sum + count, 0)}`)
  const lines = failureLines(block, suite)
  expect(lines.slice(2, -1)).toEqual(causeLines(block.cause))
  expect(lines.length).toBeLessThanOrEqual(15)
  expect(JSON.stringify(parseXml(toJunit(run(suite))))).toContain(JSON.stringify(lines.join('\n')).slice(1, -1))
  expect(readSavedResult(suite.folder).cases[0].cause).toEqual(block.cause)
})

it("leaves a program's words out of a file for sharing, however long they are", async () => {
  const suite = await counted()
  const [block] = suite.cases
  const explanation = { title: 'put a 1', entries: [{ label: 'reason', text: quotation('hunter '.repeat(40)) }] }
  const foreign = { ...suite, driver: 'service', cases: [{ ...block, cause: { ...block.cause, explanation } }] }
  expect(toJunit(sharedResult(run(foreign), {}))).not.toContain('hunter')
  expect(toJunit(sharedResult(run(foreign), { withLogs: true }))).toContain('hunter')
})

for (const [front, steps, choice, fault] of [
  ['mode: raft', 'put a 1; kill followers; put a 2', 'own', 'down (kill)'],
  ['mode: raft', 'put a 1; disk followers slow=80ms; put a 2; put a 3; expect latency(p50) < 20ms', 'slow', 'disk slow'],
  ['mode: primary', 'put a 1; load start timeout=300ms; kill all; wait 1s; expect healthy within 1s', 'typical', 'down (kill)'],
  ['mode: dynamo; w: 3', `${OUTAGE}; mark; put a 1; expect acked > 5`, undefined, undefined],
  ['mode: dynamo; w: 3', `${OUTAGE}; expect faults = 0`, undefined, undefined],
]) {
  const result = lab(front, steps)
  it(`explains ${choice ?? 'no'} request after "${steps}"`, async () => {
    const suite = await result()
    const [{ status, cause }] = suite.cases
    if (choice !== undefined) expect(failureLines(suite.cases[0], suite).length).toBeLessThanOrEqual(16)
    expect([status, cause?.choice]).toEqual(['failed', choice])
    if (fault !== undefined) expect(cause.explanation.entries.find(({ label }) => label === 'faults').text).toContain(fault)
  })
}

const broken = lab('mode: dynamo; w: 3', `always unserved-ops = 0; ${OUTAGE}; reset`)
it('explains a broken rule with its line, in the terminal, JUnit and the report, even after a reset', { tags: 'deep' }, async () => {
  const suite = await broken()
  const [{ cause, line }] = suite.checks
  expect([line, cause.choice, cause.errors[0].code]).toEqual([8, 'typical', 'no-quorum'])
  const lines = causeLines(cause)
  expect(progressLines({ type: 'suite-end', result: suite }, 1).join('\n')).toContain(lines.map((text) => `    ${text}`).join('\n'))
  expect(JSON.stringify(parseXml(toJunit(run(suite))))).toContain(JSON.stringify(lines.join('\n')).slice(1, -1))
  const judgements = collectVerdicts({ checks: [], live: { invariants: [], verdicts: [] } }, readSavedResult(suite.folder), 10)
  expect(JSON.stringify(verdictsSection({ judgements, result: null, story: { checksLeft: 0 } }))).toContain(lines[0])
})

for (const [front, steps, name, choice] of [
  ['mode: dynamo; w: 3', `always healthy; ${OUTAGE}`, 'always healthy', 'typical'],
  [
    'mode: raft',
    'put a 1; mark; always latency(p50) < 20ms; disk followers slow=80ms; put a 2; put a 3',
    'always latency(p50) < 20ms',
    'slow',
  ],
  ['mode: dynamo; w: 3', `always faults = 0; ${OUTAGE}`, 'always faults = 0', undefined],
  ['mode: dynamo; w: 3; checks: available', OUTAGE, 'available', 'typical'],
]) {
  const result = lab(front, steps)
  it(`explains ${choice ?? 'no'} request for the check "${name}"`, async () => {
    const { passed, cause } = (await result()).checks.find((check) => check.name === name)
    expect([passed, cause?.choice]).toEqual([false, choice])
  })
}

const checked = lab('mode: dynamo; w: 3', `${OUTAGE}; check available`)
it('explains a request for the command that checks availability', { tags: 'deep' }, async () => {
  const [block] = (await checked()).cases
  expect([block.status, block.cause?.choice]).toEqual(['failed', 'typical'])
})

const passed = lab('mode: dynamo; w: 3', `${OUTAGE}; expect unserved-ops > 0`)
it('explains nothing in a pass', async () => {
  const [block] = (await passed()).cases
  expect([block.status, block.cause]).toEqual(['passed', undefined])
})
