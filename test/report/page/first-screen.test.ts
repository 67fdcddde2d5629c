import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { formatSavedSteps } from '../../../src/events/saved-steps.ts'
import { renderPageWithinLimit } from '../../../src/report/page/render-within-size-limit.ts'
import { causeSection } from '../../../src/report/page/sections/cause.ts'
import { hiddenSteps } from '../../../src/report/page/trace/hidden-steps.ts'
import { stateHistoryOf } from '../../../src/report/page/trace/state-panel.ts'
import { explainSavedSteps, parseSavedSteps } from '../../../src/report/recording/saved-steps-explanation.ts'
import { simulatedRun, staleReadSteps } from '../simulated-run-fixture.ts'
import { parseXml } from '../xml-validator.ts'

it('opens on the rule, the setting and the shrunk steps, and keeps their text as text', async () => {
  const page = await renderPageWithinLimit(simulatedRun())
  const first = /<section id="cause".*?<\/section>/s.exec(page)?.[0] ?? ''
  expect(page.indexOf(first)).toBe(page.indexOf('<section'))
  expect(() => parseXml(first)).not.toThrow()
  expect(page.match(/<script/g)).toHaveLength(3)
  for (const words of ['Violated: fresh &lt;/script', '<code>reads: any</code>', 'to n2, not delivered: copy {value:', 'store.ts:12'])
    expect(first).toContain(words)
  expect(first).toContain('shrunk from 5000 to 37 steps')
  expect(page).toContain('Its times differ from those of the steps at the top')
})

it('marks the witness and the violation, and joins each message with its steps', () => {
  const { trace } = explainSavedSteps(staleReadSteps(0), 400)
  expect(trace.processes).toEqual(['c1', 'c2', 'n1', 'n2'])
  expect(trace.steps.slice(-3).map(({ kind, mark }) => [kind, mark])).toEqual([
    ['invoke', 'witness'],
    ['deliver', undefined],
    ['complete', 'violation'],
  ])
  expect(trace.messages.map(({ type, sentStep, endStep }) => `${type} ${sentStep} ${endStep}`)).toEqual([
    'put 0 1',
    'get 4 5',
    'reply 5 6',
    'copy 1 null',
  ])
})

it('says above the steps if shrinking did not finish', () => {
  const section = (shrinkingStopped: boolean): string =>
    causeSection({ ...explainSavedSteps({ ...staleReadSteps(), shrinkingStopped }, 400), messageCounts: [] }).source
  expect(section(true)).toMatch(/not fully shrunk.*class="sentence".*class="trace"/s)
  expect(section(false)).not.toContain('not fully shrunk')
})

it('hides routine steps only in a long run', () => {
  const shown = (beats: number): number => hiddenSteps(explainSavedSteps(staleReadSteps(beats), 400).trace).filter((is) => !is).length
  expect([shown(30), shown(200)]).toEqual([37, 7])
})

it('keeps the last steps of a long run, with the states that the others left', () => {
  const { trace } = explainSavedSteps(staleReadSteps(), 5)
  expect(trace.caption).toContain('Not shown: the first 32.')
  expect(stateHistoryOf(trace).initial[0]).toEqual(['n1', [['value', '"</script><script>alert(1)</script>"']]])
})

it('draws the page from the events if the steps are damaged, and says so', async () => {
  const page = await renderPageWithinLimit(simulatedRun(formatSavedSteps(staleReadSteps()).slice(0, -20)))
  expect(page).toContain('torn or unreadable')
  expect(page).not.toContain('reads: any')
})

it('lists the handlers that a sentence does not name, by fields, and by the text only in a file without them', () => {
  const saved = staleReadSteps(0)
  const listed = (step: object): string[] => {
    const file = { ...saved, steps: [{ ...saved.steps[0], kind: 'timer', text: 'n1 fires the timer vote', ...step }] }
    const { source } = causeSection({ ...explainSavedSteps(parseSavedSteps(JSON.stringify(file)) ?? saved, 100), messageCounts: [] })
    return [...source.matchAll(/class="also">also ([^<]+)/g)].map(([, cause = '']) => cause)
  }
  const causes = ['receives ping from n2', 'fires the timer vote', 'fires the timer beat']
  expect(listed({ handlers: causes.map((cause) => ({ cause })) })).toEqual(['fires the timer beat'])
  const handlers = [
    { cause: 'first', input: 'message' },
    { cause: 'second', input: 'timer' },
    { cause: 'third', input: 'timer' },
  ]
  expect(listed({ handlers, namedHandler: 1 })).toEqual(['third'])
})

it('takes a dropped message and a missing reason from fields, and from the text only in a file without them', () => {
  const saved = staleReadSteps(0)
  const delivery = saved.steps.find(({ message }) => message !== undefined)
  const explain = (step: object, violation: object) => {
    const file = { ...saved, steps: [{ ...delivery, kind: 'network', ...step }], violation: { ...saved.violation, ...violation } }
    const { cause, trace } = explainSavedSteps(parseSavedSteps(JSON.stringify(file)) ?? saved, 100)
    return [trace.messages.some(({ lost }) => lost === 'dropped'), cause.sentence !== file.violation.why]
  }
  const [text, why] = ['the network drops put', 'the rule does not hold']
  expect(explain({ text }, { why })).toEqual([true, true])
  expect(explain({ text: 'other words', isDropped: true }, { why: 'other words', hasReason: false })).toEqual([true, true])
  expect(explain({ text, isDropped: false }, { why, hasReason: true })).toEqual([false, false])
})

it('reads the steps with a byte order mark and CRLF', () => {
  const { violation, ...rest } = staleReadSteps(0)
  const saved = { ...rest, violation: { ...violation, hasReason: true } }
  expect(parseSavedSteps(`\uFEFF${JSON.stringify(saved, null, 2).replaceAll('\n', '\r\n')}`)).toEqual(saved)
})

it('refuses or draws steps in which any one value is replaced', async () => {
  const saved = staleReadSteps(1)
  const other = fc.constantFrom<unknown>(undefined, null, -1, '__proto__', [], {}, [null])
  const check = (position: number, replacement: unknown): void => {
    let seen = 0
    const parsed = parseSavedSteps(JSON.stringify(saved, (_, value) => (seen++ === position ? replacement : value)))
    if (parsed !== null) parseXml(causeSection({ ...explainSavedSteps(parsed, 400), messageCounts: [] }).source)
  }
  await fc.assert(fc.property(fc.integer({ min: 1, max: 260 }), other, check), { numRuns: 200 })
})

it('says what the violated rule requires', () => {
  const saved = staleReadSteps()
  const meaning = 'Reads must be fresh.'
  const explained = explainSavedSteps({ ...saved, violation: { ...saved.violation, meaning } }, 400)
  expect(causeSection({ ...explained, messageCounts: [] }).source).toContain(meaning)
})
