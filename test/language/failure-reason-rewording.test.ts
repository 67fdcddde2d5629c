import { expect, it } from 'vitest'
import { failureOutcome } from '../../src/lab/commands/data-commands.ts'
import { rephraseForScreen } from '../../src/language/answers/answer-format.ts'
import { displayedReason, displayedValue } from '../../src/language/answers/failure-reason-rewording.ts'
import { jobs } from '../../src/modes/jobs/mode.ts'
import { maelstrom } from '../../src/modes/maelstrom/mode.ts'
import { REPLY_PHRASES } from '../../src/protocol/reply-reasons.ts'

const BUILT_IN = { name: 'sharded' }

it('shows each reason as its own row says, whatever the other rows are', () => {
  expect(REPLY_PHRASES.filter(([shown, sent]) => displayedReason(BUILT_IN, sent) !== shown)).toEqual([])
})

it('rewords the heading of a table, but no stored value', () => {
  expect(displayedValue(BUILT_IN, 'table', 'users is cut by account')).toBe('users is split by account')
  expect(displayedValue(BUILT_IN, 'get', 'users is cut by account')).toBe('users is cut by account')
})

it('does not reword the stored value that a failed cas quotes', () => {
  const was = 'nobody holds it'
  const why = `the value was ${was}`
  expect(failureOutcome(BUILT_IN, { id: 1, attempts: 1, outcome: 'fail', code: 'mismatch', was, why }, 1000, '')).toMatchObject({
    text: why,
  })
})

it('does not reword a quoted cell in a reason', () => {
  expect(displayedReason(BUILT_IN, 'g2 did not answer; what came: Ada "is no member"')).toContain('received: Ada "is no member"')
})

it('names what a request waited for, whatever its sentence says', () => {
  const result = { id: 1, attempts: 1, outcome: 'fail', code: 'timeout', why: 'late', waitsFor: 'a is locked by c2' } as const
  expect(failureOutcome(BUILT_IN, result, 1000, '')?.text).toContain('a is locked by c2')
})

it.each([{ name: 'chord', source: { path: '/chord.ts', compiled: '' } }, maelstrom])("keeps a user's text in $name", (mode) => {
  for (const why of ['there is no part 7', ...REPLY_PHRASES.map(([, sent]) => `sorry, ${sent}`)])
    expect(displayedReason(mode, why)).toBe(why)
  expect(displayedValue(mode, 'table', 'wood is cut by hand')).toBe('wood is cut by hand')
  expect(displayedReason(mode, 'too many operations wait for this client')).toContain('try again later')
})

it("keeps the error that a user's job threw", () => {
  const why = 'map 1: the map is full'
  expect(failureOutcome(jobs, { id: 1, attempts: 1, outcome: 'fail', code: 'failed', why }, 1000, '')).toMatchObject({
    text: why,
  })
})

it.each([
  ['unknown timeout: no answer', 'unknown (timeout): no answer'],
  ['fail no-leader: no majority', 'fail (no-leader): no majority'],
  ['unknown check: fresh: unknown', 'fresh: unknown'],
  ['fail check: fresh: valid', 'fail (check): fresh: valid'],
  ['fail expected: healthy', 'fail: expected healthy'],
])('shows "%s" as "%s" on the screen, in the first line only', (line, shown) => {
  expect(rephraseForScreen([line, line])).toEqual([shown, line])
})
