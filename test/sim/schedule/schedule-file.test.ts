/** Tests the text format of a schedule. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { formatScheduleFile, parseScheduleFile, ScheduleFileError } from '../../../src/sim/schedule/schedule-file.ts'
import { codePoint } from '../../code-point.ts'

const RUNS = { numRuns: 40 }
const text = fc.oneof(fc.string({ unit: codePoint }), fc.constantFrom('true', 'null', '12', 'a b', '"', '\\', '{', 'end', 'atUs=1', '#'))
const node = fc.constantFrom('n1', 'n12', 'b0')
const only = { requiredKeys: [] }
const turn = fc.record({ batched: fc.constant(true), unsynced: fc.constant(true) }, only)
const message = { from: node, to: node, type: text, nth: fc.integer({ min: 1 }) }
const request = fc.record({ f: text, key: text, value: fc.oneof(text, fc.constant(null), fc.tuple(text, text)) })
const kind = (does, fields, options = fc.constant({})) =>
  fc.tuple(fc.record(fields), options, fc.record({ atUs: fc.nat() }, only)).map((parts) => Object.assign({ does }, ...parts))
const choice = fc.oneof(
  kind('deliver', message, turn),
  kind('duplicate', message),
  kind('timer', { node }, turn),
  kind('sync', { node, stream: fc.constant('log') }, turn),
  kind('invoke', { client: fc.constant('c1'), request, timeoutUs: fc.nat() }, turn),
  kind('set', { node, name: text, value: text }, turn),
  kind('act', { node, name: text, args: fc.record({ to: text }) }, turn),
  kind('power-cut', { node }, fc.record({ survives: fc.record({ log: fc.nat() }) }, only)),
  kind('clock', { node, rate: fc.constantFrom(0.9, 1), jumpMs: fc.integer() }),
  kind('lie', { node, how: fc.option(text) }),
)
const file = fc.array(choice, { maxLength: 5 }).chain((choices) =>
  fc.record({
    ...{ mode: text, bug: text, violates: fc.option(text) },
    schedule: fc.record({ seed: fc.integer(), changes: fc.record({ settings: fc.record({ a: text }) }), choices: fc.constant(choices) }),
    outcomes: fc.constant(choices.map((_, at) => ['n1 acts', 'disk.x: 1 -> 2'].slice(at))),
  }),
)

test('a file is read as it was written, with any line ends', async () => {
  const roundTrip = fc.property(file, fc.constantFrom('\n', '\r\n', ' \r\n\r\n'), (given, end) => {
    const { lines: _, ...read } = parseScheduleFile(formatScheduleFile(given).replaceAll('\n', end), 'f')
    expect(read).toEqual(given)
  })
  await fc.assert(roundTrip, RUNS)
})

test('a damaged file is read, or refused with its line', async () => {
  const damaged = fc.property(file, fc.nat(), fc.nat(9), text, (given, place, length, inserted) => {
    const whole = formatScheduleFile(given)
    const at = place % whole.length
    try {
      parseScheduleFile(whole.slice(0, at) + inserted + whole.slice(at + length), 'f')
    } catch (error) {
      expect(error).toBeInstanceOf(ScheduleFileError)
      expect(error.message).toMatch(/^f:\d+: /)
    }
  })
  await fc.assert(damaged, RUNS)
})

const withLines = (...lines) => ['splitbrain schedule 1', 'mode raft', 'seed 1', ...lines].join('\n')

test.each([
  ['', 'f:1: the file is empty'],
  ['# a lab\nput x 1', 'f:2: this is not a schedule file'],
  ['splitbrain schedule 2', 'f:1: the file has version 2'],
  ['splitbrain schedule 1\nseed 1\nend', 'f:1: the line "mode …" is missing'],
  [withLines('timer n1'), 'f:4: the last line must be "end"'],
  [withLines('end', 'timer n1'), 'f:5: only comments can follow'],
  [withLines('seed 2'), 'f:4: "seed" is given twice'],
  [withLines('start nodes []'), 'f:4: nodes must be a list of 1 to 128 different nodes'],
  [withLines('crash n1'), 'f:4: "crash" is not a choice'],
  [withLines('deliver n1 n2 vote'), 'f:4: a value is missing. Write: deliver FROM TO TYPE NTH'],
  [withLines('deliver n1 n2 vote 0'), 'f:4: nth must be a whole number of at least 1, not "0"'],
  [withLines('kill n1 batched'), 'f:4: kill has no option "batched"'],
  [withLines('timer n1 atUs=1e99'), 'f:4: atUs must be a number of microseconds'],
  [withLines('recover', 'timer n1'), 'f:5: "recover" must be the last step of a schedule'],
  [withLines('> n1 crashes'), 'f:4: an outcome (>) must follow a choice'],
])('%j is refused', (content, message) => {
  expect(() => parseScheduleFile(content, 'f')).toThrow(message)
})
