/** Tests the lesson reducer with every key in every phase, without a cluster. */
import { expect, test } from 'vitest'
import { progressCounts } from '../../../src/course/lessons/lesson-builder.ts'
import { choiceOrder, isComplete, openQuestion } from '../../../src/course/lessons/player/questions.ts'
import { nextStopIndex, type PlayTransition, reducePlay, retryStartIndex, startPlay } from '../../../src/course/lessons/player/reducer.ts'
import type { PlayInput, PlayState } from '../../../src/course/lessons/player/state.ts'
import type { CaseResult, CaseStatus } from '../../../src/report/result.ts'
import { block, labText } from '../../runner/run-labs-fixture.ts'
import { lessonFrom } from './player-harness.ts'

const QUESTION = '```predict\nWhich?\n- [ ] a\n- [x] b\nbecause: so.\n```\n'
/**
 * Parts by index: 0 heading, 1 question, 2 heading, 3 block, 4 heading, 5 todo, 6 heading, 7 check, 8 heading, 9 question, 10 block; 11 is
 * the end.
 */
const LESSON = lessonFrom(
  labText(
    QUESTION +
      block('One', ['> put a 1', '> get a']) +
      block('Do', [], 'lab todo it') +
      block('Judge', ['> get a'], 'lab check it') +
      '## Last\n' +
      QUESTION +
      '```lab\n> get a\n```\n',
  ),
)

function result(at: number, status: CaseStatus): CaseResult {
  const part = LESSON.parts[at]
  const heading = part?.kind === 'lab' ? part.heading : ''
  return {
    file: 'lesson.md',
    line: 1,
    heading,
    status,
    why: status === 'passed' ? null : 'get a: none',
    commands: [],
    events: [],
    stalls: [],
    ms: 10,
  }
}

/** Applies the inputs in order from the start of the lesson, and returns the last transition. */
function after(...inputs: readonly PlayInput[]): PlayTransition {
  return inputs.reduce<PlayTransition>(({ state }, input) => reducePlay(state, input), { state: startPlay(LESSON), effects: [] })
}

const enter: PlayInput = { type: 'go-on', changes: null }
const end = (at: number, status: CaseStatus = 'passed'): PlayInput => ({ type: 'block-ended', at, result: result(at, status) })
const toOne: readonly PlayInput[] = [{ type: 'opened' }, { type: 'choose', choice: 0 }]
const toDo = [...toOne, enter, end(3)]
const done = [...toDo, { type: 'typed' }, enter] as const
const toLast = [...done, end(5), end(7)]

test('a choice is recorded, and no other input answers a question', () => {
  const asked = after({ type: 'opened' })
  expect(asked.state.phase).toEqual({ kind: 'asking', at: 1 })
  for (const input of [
    enter,
    { type: 'choose', choice: 2 },
    { type: 'choose', choice: -1 },
    { type: 'retry' },
    { type: 'as-it-is' },
  ] as const)
    expect(reducePlay(asked.state, input)).toMatchObject({ state: { phase: { kind: 'asking', at: 1 } }, effects: [] })
  const chosen = after(...toOne)
  expect(chosen.state.predictions.get(1)).toBe(0)
  expect(chosen).toMatchObject({ state: { phase: { kind: 'ready', at: 3 } }, effects: [{ type: 'keep' }] })
})

test('only a running block can be stopped, and the state is unchanged until it ends', () => {
  const running = after(...toOne, enter)
  expect(reducePlay(running.state, { type: 'stop' })).toEqual({ state: running.state, effects: [{ type: 'stop', at: 3 }] })
  for (const { state } of [after(), after(...toOne), after(...toDo), after(...toOne, enter, end(3, 'failed'))])
    expect(reducePlay(state, { type: 'stop' })).toEqual({ state, effects: [] })
})

test('a block runs once, reports step progress, and reveals the answer only when it ends', () => {
  const running = after(...toOne, enter)
  expect(running.effects).toEqual([{ type: 'run', at: 3 }])
  expect(reducePlay(running.state, enter)).toEqual({ state: running.state, effects: [] })
  const [line = 0] = running.state.blocks.get(3)?.steps.map((step) => step.line) ?? []
  const ticked = after(
    ...toOne,
    enter,
    { type: 'step-begun', at: 3, line },
    { type: 'step-ended', at: 3, line, passed: true, answer: ['ok'] },
  )
  expect(ticked.state.blocks.get(3)?.steps).toMatchObject([{ status: 'passed', answer: ['ok'] }, { status: 'waiting' }])
  expect(ticked.state.revealed.size).toBe(0)
  expect(after(...toDo).state.revealed).toEqual(new Set([1]))
})

test('a todo starts immediately, and its check runs immediately after it', () => {
  expect(after(...toDo)).toMatchObject({
    state: { phase: { kind: 'doing', at: 5 } },
    effects: [{ type: 'begin-todo', at: 5 }, { type: 'keep' }],
  })
  expect(after(...done).effects).toEqual([{ type: 'end-todo', at: 5 }])
  expect(after(...done, end(5)).state.blocks.get(5)?.status).toBe('passed')
  expect(after(...done, end(5))).toMatchObject({
    state: { phase: { kind: 'running', at: 7 } },
    effects: [{ type: 'run', at: 7 }, { type: 'keep' }],
  })
  expect(after(...toLast).state.phase).toEqual({ kind: 'asking', at: 9 })
})

test('a todo with no command is checked only after a second Enter, and never passes', () => {
  const warned = after(...toDo, enter)
  expect(warned).toMatchObject({ state: { phase: { kind: 'doing', warned: true } }, effects: [] })
  expect(reducePlay(warned.state, enter).effects).toEqual([{ type: 'end-todo', at: 5 }])
  expect(after(...toDo, enter, enter, end(5))).toMatchObject({ state: { phase: { kind: 'running', at: 7 } } })
  expect(after(...toDo, enter, enter, end(5)).state.blocks.get(5)?.status).toBe('skipped')
  expect(after(...toDo, enter, { type: 'typed' }, enter, end(5)).state.blocks.get(5)?.status).toBe('passed')
})

test("the student's changes are remembered when the lab continues with them in place", () => {
  const changes = { words: ['killed n3'], commands: ['restart n3'] }
  const changed: PlayInput = { type: 'go-on', changes }
  expect(after(...toDo, { type: 'typed' }, changed, end(5), end(7, 'failed')).state.meddled).toEqual(['killed n3'])
  expect(after(...toOne, changed, { type: 'as-it-is' }, end(3)).state.meddled).toEqual(['killed n3'])
  expect(after(...toOne, changed, enter, { type: 'mended', lines: [], whole: true }, end(3)).state.meddled).toEqual([])
  expect(after(...toOne, changed, { type: 'as-it-is' }, end(3, 'failed'), { type: 'retry' }).state.meddled).toEqual([])
})

test("a failed block waits for r, Enter or e; r retries from the start of the student's task", () => {
  const failed = after(...done, end(5), end(7, 'failed'))
  expect(failed.state.phase).toEqual({ kind: 'failed', at: 7, explained: false })
  expect(reducePlay(failed.state, { type: 'explain' }).state.phase).toMatchObject({ explained: true })
  const again = reducePlay(failed.state, { type: 'retry' })
  expect(again.effects).toEqual([{ type: 'rebuild', to: 5, follow: 'run', fresh: true }])
  expect([...again.state.blocks.keys()]).toEqual([3])
  expect(reducePlay(again.state, { type: 'rebuilt', failed: null }).state.phase).toEqual({
    kind: 'doing',
    at: 5,
    typed: false,
    warned: false,
  })
  expect(reducePlay(again.state, { type: 'rebuilt', failed: 3 }).state.phase).toMatchObject({ kind: 'failed', at: 3 })
  expect(reducePlay(failed.state, enter).state).toMatchObject({ phase: { kind: 'asking', at: 9 }, blocks: failed.state.blocks })
})

test("the student's changes prompt before the next block, and are undone, kept, or dropped by a rebuild", () => {
  const changes = { words: ['killed n3'], commands: ['restart n3'] }
  const asked = after(...toOne, { type: 'go-on', changes })
  expect(asked).toEqual({ state: expect.objectContaining({ phase: { kind: 'changed', at: 3, changes } }), effects: [] })
  const mending = reducePlay(asked.state, enter)
  expect(mending.effects).toEqual([{ type: 'mend', changes }])
  const whole = reducePlay(mending.state, { type: 'mended', lines: ['> restart n3'], whole: true })
  expect(whole).toMatchObject({
    state: { notice: { lines: ['The lab undid your changes before this step:', '> restart n3'] } },
    effects: [{ type: 'run', at: 3 }],
  })
  expect(reducePlay(asked.state, { type: 'as-it-is' }).effects).toEqual([{ type: 'run', at: 3 }])
  const broken = reducePlay(mending.state, { type: 'mended', lines: ['> restart n3', 'fail halted: x'], whole: false })
  expect(reducePlay(broken.state, enter).effects).toEqual([{ type: 'rebuild', to: 3, follow: 'run', fresh: true }])
})

test('Enter at the end runs the final checks; a block that fails in the background is reported', () => {
  const last = after(...toLast, { type: 'choose', choice: 1 }, enter, end(10))
  expect(last.state.phase).toEqual({ kind: 'ready', at: 11 })
  // The first question was answered wrongly and is asked again. The extra Enter skips it.
  expect(reducePlay(reducePlay(last.state, enter).state, enter).effects).toEqual([{ type: 'judge' }])
  const late = reducePlay(last.state, { type: 'block-over', at: 3, result: result(3, 'failed') })
  expect(late.state).toMatchObject({ phase: { kind: 'ready', at: 11 }, notice: { lines: ['One: get a: none'], tone: 'warn' } })
  expect(late.state.blocks.get(3)?.status).toBe('failed')
})

test('a wrongly answered question is repeated at the end until it is correct or skipped', () => {
  const last = after(...toLast, { type: 'choose', choice: 0 }, enter, end(10), enter)
  expect(last).toMatchObject({ state: { phase: { kind: 'asking', at: 1, again: { wrong: null } } }, effects: [] })
  expect(progressCounts(last.state)).toMatchObject({ right: 0, learnt: 0, asked: 2 })
  const wrong = reducePlay(last.state, { type: 'choose', choice: 0 })
  expect(wrong.state.phase).toEqual({ kind: 'asking', at: 1, again: { wrong: 0 } })
  const right = reducePlay(wrong.state, { type: 'choose', choice: 1 })
  expect(right.state.phase).toEqual({ kind: 'asking', at: 9, again: { wrong: null } })
  const open = reducePlay(right.state, enter)
  expect(open.effects).toEqual([{ type: 'judge' }])
  expect(progressCounts(open.state)).toMatchObject({ right: 0, learnt: 1, asked: 2 })
})

test('a finished lesson still takes answers to the questions that were left open', () => {
  const left = after(...toLast, { type: 'pass' }, enter, end(10), enter, enter, enter)
  const done = reducePlay(left.state, { type: 'judged', outcome: { suite: {}, next: null } }).state
  const choose = (state: PlayState, choice: number): PlayTransition => reducePlay(state, { type: 'choose', choice })
  expect([openQuestion(done), isComplete(done), choose(done, 7).effects]).toEqual([1, false, []])
  expect(openQuestion(choose(done, 0).state)).toBe(1)
  const second = choose(done, 1).state
  expect([openQuestion(second), isComplete(second)]).toEqual([9, false])
  const { state, effects } = choose(second, 1)
  expect([openQuestion(state), isComplete(state), effects]).toEqual([null, true, [{ type: 'keep' }]])
  expect(progressCounts(state)).toMatchObject({ right: 0, learnt: 2 })
})

test('choices are shuffled differently each time a question is asked, and none is lost', () => {
  const text = `\`\`\`predict\nWhich?\n${['a', 'b', 'c', 'd', 'e'].map((one) => `- [${one === 'a' ? 'x' : ' '}] ${one}\n`).join('')}because: so.\n\`\`\`\n`
  const lesson = lessonFrom(labText(text + block('One', ['> put a 1'])))
  const at = lesson.parts.findIndex(({ kind }) => kind === 'predict')
  expect(choiceOrder(startPlay(lesson), at, false)).toEqual([0, 1, 2, 3, 4])
  const orders = [1, 2, 3].flatMap((shuffle) => [false, true].map((again) => choiceOrder(startPlay(lesson, null, shuffle), at, again)))
  for (const order of orders) expect([...order].sort()).toEqual([0, 1, 2, 3, 4])
  expect(new Set(orders.map(String)).size).toBeGreaterThan(3)
})

test('starting at a heading runs the preceding blocks without asking their questions', () => {
  const opened = reducePlay(startPlay(LESSON, 4), { type: 'opened' })
  expect(opened.effects).toEqual([{ type: 'rebuild', to: 4, follow: 'show', fresh: false }])
  expect(reducePlay(opened.state, { type: 'rebuilt', failed: null }).state.phase).toMatchObject({ kind: 'doing', at: 5 })
  expect(reducePlay(startPlay(LESSON, 0), { type: 'opened' }).state.phase).toEqual({ kind: 'asking', at: 1 })
})

test('a question skipped by the set-up is asked at the end, so a lesson played in two sessions can be learnt', () => {
  const onFrom = (...inputs: readonly PlayInput[]): PlayTransition =>
    inputs.reduce<PlayTransition>(({ state }, input) => reducePlay(state, input), { state: startPlay(LESSON, 8), effects: [] })
  const last = onFrom({ type: 'opened' }, { type: 'rebuilt', failed: null }, { type: 'choose', choice: 1 }, enter, end(10), enter)
  expect(last.state.phase).toEqual({ kind: 'asking', at: 1, again: { wrong: null } })
  expect(progressCounts(reducePlay(last.state, { type: 'choose', choice: 1 }).state)).toMatchObject({ right: 1, learnt: 2, asked: 2 })
  const open = reducePlay(last.state, enter)
  expect([open.effects, progressCounts(open.state).learnt]).toEqual([[{ type: 'judge' }], 1])
})

test('keys that do not apply in the current phase are ignored', () => {
  const states: readonly PlayState[] = [startPlay(LESSON), after(...done).state, after({ type: 'broke', why: 'x' }).state]
  for (const state of states)
    for (const input of [enter, { type: 'retry' }, { type: 'explain' }, { type: 'as-it-is' }, { type: 'choose', choice: 0 }] as const)
      expect(reducePlay(state, input)).toEqual({ state, effects: [] })
})

test('nextStopIndex and retryStartIndex return the expected lesson parts', () => {
  expect([0, 1, 2, 8, 10, 11].map((from) => nextStopIndex(LESSON, from))).toEqual([1, 1, 3, 9, 10, 11])
  expect([3, 7, 10].map((at) => retryStartIndex(LESSON, at))).toEqual([3, 5, 10])
})
