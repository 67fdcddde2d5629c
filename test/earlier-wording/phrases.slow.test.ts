import { createHash } from 'node:crypto'
import { expect, it } from 'vitest'
import { ANSWER_PHRASES } from '../../src/earlier-wording/line-rules.ts'
import phrases from '../../src/earlier-wording/phrases.json' with { type: 'json' }
import { type PhraseChange, rewritePhrases } from '../../src/util/phrase-rewriter.ts'
import { accepts, printed, stored } from '../language/printed-answers.ts'

const PLACEHOLDER = /\{(\d)\}/g

it.each(['ok bent the clock of n1', 'ok bent * n1', 'none OR * bent the clock of n1'])(
  '"%s" accepts only the right answer',
  async (old) => {
    expect(await accepts([old], ['ok changed the clock of n1'])).toBe(true)
    expect(await accepts([old], ['ok changed the clock of n2'])).toBe(false)
    expect(await accepts([old], ['refused: cannot change the clock of n1'])).toBe(false)
  },
)

it.each([
  ['t has no column x; it has a b c', 't has no column x; available columns: a, b, c'],
  ['t has 3 columns (a b c), but you gave 1 value', 't has 3 columns (a, b, c), but you gave 1 value'],
  ['there is no checker x; there are a b c', 'there is no checker x. Available checkers: a, b, c'],
])('accepts choices that are separated by spaces: %s', async (old, today) => {
  expect(await accepts([old], [today])).toBe(true)
  expect(await accepts([old], [today.replace('b, ', '')])).toBe(false)
})

it('carries values over as text, in every occurrence', async () => {
  const change: PhraseChange = ['at most {1} of {2};', 'of {2}, {1} are the most;']
  expect(rewritePhrases('at most 3 of $&; at most 4 of {1};', [change]).at(-1)).toBe('of $&, 3 are the most; of {1}, 4 are the most;')
  expect(rewritePhrases('at most 3', [change])).toEqual(['at most 3'])
})

it('tries phrases alone and together, up to a limit', async () => {
  const changes = [...'abcdefghijkl'].map((letter): PhraseChange => [letter, letter.toUpperCase()])
  expect(rewritePhrases('ab', changes)).toEqual(['ab', 'Ab', 'aB', 'AB'])
  const many = rewritePhrases('abcdefghijkl', changes)
  expect(many.at(-1)).toBe('ABCDEFGHIJKL')
  expect(many).toHaveLength(70)
})

it('has no phrase that drops a value, or is short enough to be a stored word', async () => {
  const names = (text: string): string => [...new Set(text.match(PLACEHOLDER))].sort().join()
  const isShort = (text: string): boolean => !/\S\s+\S/.test(text) || !/[a-z]/i.test(text)
  expect(ANSWER_PHRASES.filter(([today, before]) => names(today) !== names(before) || isShort(today))).toEqual([])
})

it('accepts the earlier wording of every phrase', async () => {
  const answer = (text: string): string[] => [text.replace(PLACEHOLDER, 'value$1').replace(/^ /, 'x ').replace(/ $/, ' x')]
  for (const [today, before] of ANSWER_PHRASES) expect(await accepts(answer(before), answer(today)), today).toBe(true)
})

it('rewords no phrase that is a stored value, a cell, an output, or is quoted in a reason or a report', async () => {
  const text = (phrase: string): string => phrase.replace(PLACEHOLDER, 'v$1').trim()
  const differing = ANSWER_PHRASES.map((change) => change.map(text)).filter(([today = '', before]) => today !== before && /\s/.test(today))
  for (const [today = '', before = ''] of differing.filter((_, at) => at % 7 === 0)) {
    const results = [
      await accepts([before], stored(today)),
      await accepts([`id  ${before}`], printed('mode-data', { status: 'ok', value: `id  ${today}` })),
      await accepts([before], printed('exec', { status: 'ok', value: today })),
      await accepts(
        ['fail exit: code 1', before],
        printed('exec', { status: 'fail', code: 'exit', text: `code 1\n${today}`, quotes: [today] }),
      ),
      await accepts(
        [`fail conflict: the value was ${before}`],
        printed('cas', { status: 'fail', code: 'conflict', text: `the value was ${today}`, quotes: [today] }),
      ),
      await accepts([`n1 ${before}`], [`n1 ${today}`], [today]),
    ]
    expect(results, today).not.toContain(true)
  }
})

it('rewords the sentence around a value', async () => {
  const today = 'fail old-token: my shop has already issued the newer token 2, so this write is rejected'
  expect(await accepts(['fail old-token: my shop has given out token 2 since'], [today], ['my shop', 'a', '2'])).toBe(true)
  expect(await accepts(['n1 home'], ['n1 replica'], ['replica'])).toBe(false)
})

it('is frozen', () => {
  expect(createHash('sha256').update(JSON.stringify(phrases)).digest('hex').slice(0, 16)).toBe('a430106eb7261ffd')
})
