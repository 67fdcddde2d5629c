import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { logStepsOf } from '../../../src/chaos/short-labs/log-steps.ts'
import { containsGlob } from '../../../src/util/glob.ts'

const line = (ms, text, node = 'n1') => ({ atNs: ms * 1e6, node, text })
const phrases = (during, usual = [], mask = (text) => text, otherRun = null) =>
  logStepsOf({ usual, during, otherRun, mask }).map(({ node, phrase }) => `${node} ${phrase}`)

describe('the steps in a log', () => {
  test('leave out repetitions, usual lines, and lines that follow another at once', () => {
    const during = [
      line(0, '77:M 12:00:00.000 * Task 4f3a started for slots: 1-128'),
      line(1, '77:M 12:00:00.001 * Connecting'),
      line(100, '12:00:00.100 slow query took 217 ms'),
      line(200, '12:00:00.200 copied chunk 1'),
      line(250, '12:00:00.250 copied chunk 1', 'n2'),
      line(300, '12:00:00.300 copied chunk 2'),
    ]
    expect(phrases(during, [line(-500, '11:59:59.500 slow query took 9 ms', 'n3')])).toEqual([
      'n1 started for slots',
      'n1 copied chunk',
      'n2 copied chunk',
    ])
  })

  test('are named by the message of a structured line, and by the part in which two lines differ', () => {
    const job = 'Slot migration {name: 43ab, operation: export, target_node_id: e36, slots: 1-128}'
    const during = [
      line(0, '{"t":{"$date":"2027-01-04T21:50:13"},"s":"I","c":"REPL","id":21358,"msg":"Replica set state transition"}'),
      line(100, `${job} state: copying`),
      line(200, `${job} state: paused`),
    ]
    expect(phrases(during)).toEqual(['n1 Replica set state transition', 'n1 operation: export, target_node_id', 'n1 state: paused'])
  })

  test.each([
    ['a field', (message, job) => JSON.stringify({ level: 'info', msg: message, job })],
    ['a word of the message', (message, job) => `${job} ${message}`],
    ['a pair', (message, job) => `msg="${message}" job=${job}`],
  ])('hold no name that differs between two runs, as %s', (_, format) => {
    const run = (job) => ['compaction begins', 'segments retired'].map((message, at) => line(100 * at, format(message, job)))
    const [first, second] = [run('tame-wild-dark'), run('tame-wild-calm')]
    expect(phrases(second).join()).toContain('tame')
    expect(phrases(second, [], undefined, first)).toEqual(['n1 compaction begins', 'n1 segments retired'])
  })

  test('leave out a line that only one of two runs has', () => {
    const first = [line(0, 'copy begins'), line(100, 'peer is slow'), line(200, 'copy is done')]
    const second = [line(0, 'copy begins', 'n2'), line(100, 'copy is slow', 'n2'), line(200, 'copy is done', 'n2')]
    expect(phrases(second, [], undefined, first)).toEqual(['n2 copy begins', 'n2 copy is done'])
  })

  test('hold no secret', () => {
    const mask = (text) => text.replace('violet canyon', 'SECRET')
    expect(phrases([line(0, 'logged in with violet canyon (as admin)')], [], mask)).toEqual(['n1 as admin'])
  })

  test('each have a text that first occurs in their own line', async () => {
    const word = fc.constantFrom('copy', 'done', 'shard', 'of', '17', 'a9f', '*', '"', '{', '}', 'x=1', 'größe', '\\', ':', '(open)')
    const text = fc.array(word, { maxLength: 8 }).map((words) => words.join(' '))
    await fc.assert(
      fc.property(fc.array(text, { maxLength: 12 }), (texts) => {
        const during = texts.map((own, at) => line(100 * at, own))
        for (const { phrase, atNs } of logStepsOf({ usual: [], during, otherRun: during, mask: (own) => own }))
          expect(during.find((one) => containsGlob(phrase, one.text))?.atNs).toBe(atNs)
      }),
    )
  })
})
