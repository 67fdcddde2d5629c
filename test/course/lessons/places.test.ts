import { describe, expect, it } from 'vitest'
import { parseLink } from '../../../src/browser-lab/run/link.ts'
import { alignPlace } from '../../../src/course/lessons/places/alignment.ts'
import { formatOutline, idOf, type Outline, outlineOf, parseOutline } from '../../../src/course/lessons/places/outline.ts'
import { placeOf } from '../../../src/course/lessons/places/place.ts'
import { releasedOutline } from '../../../src/course/lessons/places/released-outlines.ts'
import { labContext } from '../../../src/lab/context/lab-file-context.ts'
import { parseLab } from '../../../src/language/lab-file/lab-file-parser.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { STORED_LESSON_RUNS } from './stored-lesson-runs.ts'

/** Each word is a stop: the letter of its kind, and its text. The right choice of a question is the second. */
const outline = (words: string): Outline =>
  parseOutline(
    words
      .split(' ')
      .map((word) => `${word[0]}${idOf(word.slice(1))}${word[0] === 'q' ? '-1' : ''}`)
      .join('.'),
  ) ?? []

/** Each word is an input. One that ends in `!` starts nothing, so the next follows in the next tick. */
function place(stops: string, words: string) {
  let atMs = 0
  const inputs = (words.match(/\S+/g) ?? []).map((word) => {
    const [type = '', argument] = word.replace('!', '').split(':')
    const input = { type, atMs, ...(type === 'choose' ? { index: Number(argument) } : { line: argument }) }
    atMs += word.endsWith('!') ? 20 : 1_000
    return input
  })
  return placeOf(outline(stops), inputs, atMs)
}

describe('an outline', () => {
  // Stored links hold these ids.
  it('has a stop for each input that the lesson waits for, with lasting ids', async () => {
    await loadMode('raft')
    const block = (info: string, ...lines: string[]): string => `\`\`\`${info}\n${lines.join('\n')}\n\`\`\`\n`
    const question = block('predict', 'Does it work?', '- [ ] no', '- [x] yes', 'because: it does')
    const text = [
      '---\nmode: raft\n---\n# Mine\nText.\n',
      block('lab', '> put a 1', '> # you: Kill n1.', '> kill n1'),
      question,
      block('lab', '> # you: Restart n1.', '> restart n1', '> get a'),
      question,
      block('lab todo own', '> put b 1'),
      block('lab check own', '> expect leaders = 1'),
    ].join('\n')
    const stops = outlineOf(parseLab(text, 'mine.md', labContext).lab.runs[0].parts)
    expect(stops.map(({ kind }) => kind)).toEqual(['heading', 'block', 'task', 'question', 'task', 'question', 'exercise'])
    expect(formatOutline(stops)).toMatchInlineSnapshot(`"h5yor.bimgp.t1qch.qt1hk-1.tahqs.qp6ov-1.eas34"`)
    expect(parseOutline(formatOutline(stops))).toEqual(stops.map(({ kind, id, right }) => ({ kind, id, right })))
  })

  it.each(['', 'b12', 'z1234', 'b1234.', 'q1234-x', Array(1_001).fill('b1234').join('.')])('is not read from a damaged text', (text) => {
    expect(parseOutline(text)).toBeNull()
  })

  it('is known for the released lessons only', () => {
    for (const lesson of ['election/first-leader', 'chord/hops']) expect(releasedOutline(lesson, '0.5.0-1645d091')).not.toBeNull()
    for (const [lesson, build] of [
      ['election/first-leader', '0.3.0-794e74ff'],
      ['election/first-leader', '9.0.0-794e74ff'],
      ['constructor', '0.7.0-51faa581'],
    ])
      expect(releasedOutline(lesson, build)).toBeNull()
  })
})

describe('the place of a run', () => {
  it.each([
    ['a task is waiting', 'h1 ba tk qx bb', 'advance', 2],
    ['a task was done by Enter, twice', 'ba tk bb', 'advance advance! advance', 2],
    ['a task was done in other words', 'ba tk bb', 'advance try:other', 2],
    ['a wrong attempt was held', 'ba tk bb', 'advance try:other!', 1],
    ['a line went on to the lab', 'tk bb', 'try:get! do:get', 0],
    ['own faults were undone', 'ba bb bc', 'advance do:kill advance! advance', 2],
    ['own faults were kept', 'ba bb bc', 'advance do:kill advance! as-it-is', 2],
    ['own faults were undone before a task', 'tk bb bc', 'do:kill try:k! advance', 1],
    ['a task ended at once, long after an own command', 'ba tk bb', 'do:get advance try:k!', 2],
    ['a step failed, and was left', 'ba bb bc', 'do:put advance advance!', 1],
    ['a step was tried again', 'h1 ba h2 bb qx bc bd', 'advance advance choose:1 do:put advance retry', 5],
    ['an exercise was skipped', 'eown bb bc', 'advance! advance', 1],
    ['Enter was pressed at a question', 'qx bb', 'advance! advance!', 0],
  ])('is found where %s', (_, stops, inputs, reached) => {
    expect(place(stops, inputs)).toMatchObject({ reached, stage: 'stops' })
  })

  it('has the first answers and those of the review, but none for a question that was passed', () => {
    const [stops, inputs] = ['qx qy qz ba', 'choose:0 pass choose:1 advance advance']
    const answers = new Map([
      [idOf('x'), 0],
      [idOf('z'), 1],
    ])
    expect(place(stops, `${inputs} choose:0 choose:1`)).toMatchObject({
      answers,
      reviewAnswers: new Map([[idOf('x'), 1]]),
      stage: 'review',
    })
    expect(place(stops, `${inputs} choose:1 advance`)).toMatchObject({ answers, reviewAnswers: new Map([[idOf('x'), 1]]), stage: 'over' })
  })

  it("has an answer that was given after the lesson's end", () => {
    const { reviewAnswers } = place('qx ba', 'pass advance advance advance choose:0 choose:1')
    expect(reviewAnswers).toEqual(new Map([[idOf('x'), 1]]))
  })

  it('is at the end after an answer in the review, however few steps were counted', () => {
    expect(place('qx ba', 'choose:0 do:get advance! advance! choose:1')).toMatchObject({ reached: 2, stage: 'over' })
  })

  it('gives no answer to a question that it may not belong to', () => {
    expect(place('u1 u2 qx bb', 'advance choose:0 choose:1').answers).toEqual(new Map([[idOf('x'), 1]]))
    // The line may be a task of the first block, or the start of a second one.
    expect(place('u1 u2 qx bb', 'advance try:k choose:0 choose:1')).toMatchObject({ reached: 1, answers: new Map() })
  })

  it.each(STORED_LESSON_RUNS)(
    'is the one that $release recorded in $lesson, input $number',
    ({ lesson, run, action, right, isOver, number }) => {
      const { inputs, untilMs, origin } = parseLink(run.fragment)
      const stops = releasedOutline(lesson, origin.build)
      const { reached, answers, stage } = placeOf(stops, inputs, untilMs)
      const waits = ({ kind }) => kind !== 'heading'
      expect(stops.slice(0, reached).filter(waits)).toHaveLength(Math.min(number, stops.filter(waits).length))
      expect(stops.filter((stop) => stop.right.includes(answers.get(stop.id)))).toHaveLength(right)
      expect(stage === 'over').toBe(isOver)
      if (action === 'finish') expect(stage).not.toBe('stops')
    },
  )
})

describe("the place in today's lesson", () => {
  it.each([
    ['after all parts of a block that was split', 'ba qx bb', 'advance', 'ba b2 b3 qx bb', 3],
    ['at the same task', 'ba qx bb tk', 'advance choose:1 advance', 'b1 b2 qx bb b3 tk b4', 5],
    ['under the same heading, if all commands have changed', 'h1 ba h2 bb h3 bc', 'advance', 'h1 b1 b2 h2 b3 h3 b4', 4],
    ['after the same share of the steps', 'h1 ba bb h2 bc', 'advance', 'h1 b1 b2 b3 b4 b5 h2 bc', 3],
    ['after a block that was removed', 'ba bb bc', 'advance advance', 'ba bc', 1],
    ['after an answered question that has moved', 'qx ba bb bc bd', 'choose:1 advance', 'ba bb qx bc bd', 3],
    ['at a question that has changed', 'ba qx bb', 'advance', 'ba qy bb', 1],
    ['before the last step, if one was left', 'ba bb bc', 'advance advance', 'ba bb', 1],
    ['at the end, if none was left', 'ba', 'advance', 'ba qx bb', 3],
    ['at the start, if nothing was done', 'ba bb', '', 'b1 b2', 0],
  ])('is %s', (_, earlier, inputs, today, index) => {
    expect(alignPlace(place(earlier, inputs), outline(today))).toBe(index)
  })
})
