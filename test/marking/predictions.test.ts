import { expect, it } from 'vitest'
import { labContext } from '../../src/lab/context/lab-file-context.ts'
import { parseLab } from '../../src/language/lab-file/lab-file-parser.ts'
import { makeHandout } from '../../src/marking/handout.ts'
import { matchPredictions, predictionCell } from '../../src/marking/scoring/prediction-answer-matching.ts'
import { fence, keyOf, keyText, papers } from './submission-fixtures.ts'

const who = (...ticks: readonly string[]): string =>
  fence(
    'predict',
    'Who stops',
    'first?',
    ...['one', 'two', 'three'].map((name) => `- [${ticks.includes(name) ? 'x' : ' '}] ${name}`),
    'because: so',
  )
const TODO = fence('lab todo crash', '> # kill somebody', '> kill n1') + fence('lab check crash', '> expect failed = 1')
const KEY = keyText(who('two') + TODO)

/** Returns the CSV `prediction` cell of one block for a submission. */
const cell = (solution: string, text = KEY, block = 'crash'): string => {
  const key = keyOf(text)
  return predictionCell(key.predictions.get(block) ?? [], matchPredictions(solution, key))
}

it('reports the ticked choice and its correctness, matching questions by their text', () => {
  expect(cell(who('two'))).toBe('right: two')
  expect(cell(who('two').replace('stops\nfirst', 'stops   first'))).toBe('right: two')
  expect(cell(who('one'))).toBe('wrong: one')
  expect(cell(who())).toBe('not ticked')
  expect(cell('nothing')).toBe('missing')
})

it.each(['[X]', '[ x ]', '[x ]', '[v]', '[✓]', '[✗]', '[×]', '[х]', '☑', '☒️'])(
  '%s counts as a tick and is cleared in a handout',
  (tick) => {
    const solution = who().replace('[ ] two', `${tick} two`)
    expect(cell(solution)).toBe('right: two')
    expect(makeHandout(solution)).toBe(makeHandout(who()))
  },
)

it('a reworded question is matched by its choices', () => {
  expect(cell(who('two').replace('Who stops', 'Which one stops'))).toBe('right: two')
  expect(cell(who('one').replace('Who stops', 'Which one stops').replace('] two', '] another'))).toBe('missing')
})

it('a handout omits the explanations of wrong choices', () => {
  const told = who('two').replace('] one', '] one\n  no: it is the\n  last')
  expect(makeHandout(told)).toBe(makeHandout(who()))
  expect(cell(who('two'), keyText(told + TODO))).toBe('right: two')
})

it('an ambiguous tick is reported as unclear', () => {
  expect(cell(who().replace('[ ] two', '[?] two'))).toBe('unclear: a tick is [x], not [?]')
  expect(cell(who('two').replace('[ ] one', '[] one'))).toBe('right: two')
})

it('the ticked choices must match the answer key exactly', () => {
  expect(cell(who('one', 'two', 'three'))).toBe('wrong: one and two and three')
  const two = keyText(who('one', 'three') + TODO)
  expect(cell(who('one', 'three'), two)).toBe('right: one and three')
  expect(cell(who('one'), two)).toBe('wrong: one')
})

it('an invented choice is wrong, and a second answer further down is ignored', () => {
  expect(cell(who('two').replaceAll('two', 'all'))).toBe('wrong: not one of the choices')
  expect(cell(who('one') + who('two'))).toBe('wrong: one')
})

it('a question asked twice with the same wording is answered separately each time', () => {
  const key = keyText(who('two') + TODO + who('three') + TODO.replaceAll('crash', 'again'))
  const solution = who('two') + who('three')
  expect([cell(solution, key), cell(solution, key, 'again')]).toEqual(['right: two', 'right: three'])
  expect(cell(who('two'), key, 'again')).toBe('missing')
})

it('a question belongs to the next todo below it, or to the last one', () => {
  const ask = (what: string): string => fence('predict', what, '- [x] yes', '- [ ] no', 'because: so')
  const second = TODO.replaceAll('crash', 'back')
  const { predictions } = keyOf(keyText(ask('1?') + ask('2?') + TODO + ask('3?') + second + ask('4?')))
  const asked = Object.fromEntries([...predictions].map(([name, questions]) => [name, questions.map(({ question }) => question)]))
  expect(asked).toEqual({ crash: ['1?', '2?'], back: ['3?', '4?'] })
})

it('a handout parses as a lab: the key without ticks, explanations or todo commands, but with comments', () => {
  const handout = makeHandout(KEY)
  const lost = KEY.split('\n').filter((line) => !handout.split('\n').includes(line))
  expect(lost).toEqual(['- [x] two', 'because: so', '> kill n1'])
  expect(handout).toContain('- [ ] two\n')
  expect(parseLab(handout, 'handout.md', labContext)).toMatchObject({ ok: true })
  expect(makeHandout(handout)).toBe(handout)
})

it('an answer key is rejected if it has an unanswered question, no todo, or a todo without a check', () => {
  expect(() => keyOf(keyText(who() + TODO))).toThrow(/key\.md:9: no choice is marked as correct/)
  expect(() => keyOf(keyText(who('two') + fence('lab', '> status')))).toThrow(/key\.md has no "lab todo NAME" block/)
  const unjudged = fence('lab todo back', '> restart n1')
  expect(() => keyOf(keyText(TODO + unjudged))).toThrow(/key\.md:16: this "lab todo" block needs a "lab check back" block that checks it/)
  expect(() => keyOf(keyText(TODO.replace('check crash', 'check crash points=0')))).toThrow(
    /key\.md:13: a "lab check" block needs exactly one name\. After it, only points=N/,
  )
  expect(keyOf(keyText(TODO.replace('check crash', 'check crash points=20'))).maxPoints).toEqual(new Map([['crash', 20]]))
})

it('a folder of labs is rejected as an answer key', async () => {
  const { readAnswerKey: readKey } = await import('../../src/marking/answer-key.ts')
  expect(() => readKey(papers({ 'a.md': KEY, 'b.md': KEY }))).toThrow(/contains 2/)
})

it('autocorrected capitals, quotes and dashes do not affect matching of questions and choices', () => {
  const ask = (question: string, right: string): string => fence('predict', question, `- [x] ${right}`, '- [ ] nobody', 'because: so')
  const key = keyText(ask("who can't write?", 'a "leader" - alone...') + TODO)
  expect(cell(ask('Who can’t write?', 'A “leader” – alone…'), key)).toBe('right: a "leader" - alone...')
  expect(cell(who('one').replace('Who stops', 'Which one stops').replace('] one', '] One'))).toBe('wrong: one')
})

it('choices that differ only in case stay distinct', () => {
  const ask = (small: string, big: string): string => fence('predict', 'Which?', `- [${small}] ab`, `- [${big}] AB`, 'because: so')
  const key = keyText(ask('x', ' ') + TODO)
  expect([cell(ask('x', ' '), key), cell(ask(' ', 'x'), key)]).toEqual(['right: ab', 'wrong: AB'])
})
