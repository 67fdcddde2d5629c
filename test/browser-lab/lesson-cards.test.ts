/** Tests what a card shows of a block, from states of the lesson player. */
import { describe, expect, it } from 'vitest'
import { cardsOf } from '../../src/browser-lab/lesson/cards.ts'
import { restingLineOf } from '../../src/browser-lab/lesson/resting-line.ts'
import { shownSteps } from '../../src/browser-lab/lesson/shown-steps.ts'
import { briefLines } from '../../src/browser-lab/ui/lesson/brief-lines.ts'
import { actionOfKey } from '../../src/browser-lab/ui/lesson/card-keys.ts'
import { reducePlay, startPlay } from '../../src/course/lessons/player/reducer.ts'
import type { PlayInput } from '../../src/course/lessons/player/state.ts'
import { blockRows } from '../../src/tui/lesson/block-rows.ts'
import { lessonFrom } from '../course/lessons/player-harness.ts'

const block = (...lines: string[]) => `\`\`\`lab\n${lines.map((line) => `> ${line}\n`).join('')}\`\`\`\n`
const lessonOf = (...parts: string[]) => lessonFrom(`---\nmode: raft\n---\n${parts.join('\n')}`)

/** Plays the lesson's blocks by hand. A step is named by its command. */
function playing(...parts: string[]) {
  const lesson = lessonOf(...parts)
  let state = startPlay(lesson)
  const take = (input: PlayInput) => {
    state = reducePlay(state, input).state
  }
  const blocks = lesson.parts.flatMap((part, at) => (part.kind === 'lab' ? [{ ...part, at }] : []))
  const placeOf = (text: string) =>
    blocks.flatMap(({ at, steps }) => steps.flatMap(({ line, command }) => (command.text === text ? [{ at, line }] : [])))[0]
  const begin = (text: string) => take({ type: 'step-begun', ...placeOf(text) })
  const end = (text: string, answer = ['ok'], more = {}) =>
    take({ type: 'step-ended', ...placeOf(text), passed: true, answer, facts: { status: 'ok' }, ...more })
  take({ type: 'opened' })
  take({ type: 'go-on', changes: null })
  return {
    begin,
    end,
    run(text: string, answer?: string[], more?: object) {
      begin(text)
      end(text, answer, more)
    },
    nextBlock() {
      take({ type: 'block-ended', at: state.phase.at, result: { status: 'passed' } })
      take({ type: 'go-on', changes: null })
    },
    lines: (index = 0) => shownSteps(blocks[index], state.blocks.get(blocks[index].at), state.variables, (text) => [text]),
    terminalRows: () =>
      blockRows(blocks[0], state.blocks.get(blocks[0].at), {
        columns: 80,
        style: { colour: false, ascii: true },
        open: false,
        shown: null,
      }).rows.map((row) => row.map(({ text }) => text).join('')),
  }
}

describe('the answer to a background request', () => {
  const told = (lines) => lines.map(({ command, late }) => [command, late])

  it('has a line of its own where it arrived, in the page and in the terminal', () => {
    const play = playing(block('get a &', 'get b &', 'restart n1', 'kill n2'))
    play.begin('get a')
    play.begin('get b')
    play.run('restart n1')
    play.end('get b', ['Bergen'])
    play.end('get a', ['Oslo'])
    play.run('kill n2')
    expect(told(play.lines())).toEqual([
      ['get a', 'request'],
      ['get b', 'request'],
      ['restart n1', undefined],
      ['get b', 'answer'],
      ['get a', 'answer'],
      ['kill n2', undefined],
    ])
    expect(play.lines().findIndex(({ answer }) => answer === 'Oslo')).toBe(4)
    expect(['restart n1', 'Bergen', 'Oslo', 'kill n2'].map((text) => play.terminalRows().findIndex((row) => row.includes(text)))).toEqual([
      2, 3, 4, 5,
    ])
  })

  it("stays in the request's line if no step came in between", () => {
    const play = playing(block('get a &', 'kill n2'))
    play.run('get a', ['Oslo'])
    play.run('kill n2')
    expect(play.lines()).toMatchObject([{ answer: 'Oslo' }, { command: 'kill n2' }])
  })

  it('is on the card of a later block if it arrived there, also when it fails', () => {
    const play = playing(block('get a &'), block('heal'))
    play.begin('get a')
    play.nextBlock()
    play.run('heal')
    play.end('get a', ['Turku'], { passed: false })
    expect(told(play.lines(0))).toEqual([['get a', 'request']])
    expect(briefLines(play.lines(1))).toMatchObject([{ command: 'heal' }, { late: 'answer', status: 'failed', answer: 'Turku' }])
  })
})

describe('a card without details', () => {
  const REPORT = { facts: { status: 'ok', isReport: true } }
  const TIMEOUT = { facts: { status: 'unknown', code: 'timeout' } }

  it("leaves out the housekeeping, but keeps its captions and the student's tasks", () => {
    const play = playing(
      block('set election=10m-11m', 'wait 1s', 'speed 1', '# Look.', 'status', '# you: Slow down.', 'speed 1/20', 'get a'),
    )
    for (const text of ['set election=10m-11m', 'wait 1s', 'speed 1']) play.run(text)
    play.run('status', ['n1', 'n2'], REPORT)
    play.run('speed 1/20')
    play.run('get a', ['two', 'lines'])
    expect(play.lines()).toHaveLength(6)
    expect(briefLines(play.lines()).map(({ command, caption }) => command ?? caption)).toEqual([['Look.'], 'speed 1/20', 'get a'])
  })

  it('shortens a timeout, but shows a failed step in full', () => {
    const play = playing(block('put a 1', 'wait 1s'))
    play.run('put a 1', ['unknown timeout: why'], TIMEOUT)
    play.run('wait 1s', ['unknown timeout: why'], { ...TIMEOUT, passed: false })
    expect(briefLines(play.lines()).map(({ answer }) => answer.includes('why'))).toEqual([false, true])
  })
})

describe('a block rests', () => {
  const restingCommand = (...lines: string[]) => {
    const part = lessonOf(block(...lines)).parts.find(({ kind }) => kind === 'lab')
    return part.steps.find(({ line }) => `${line}` === restingLineOf(part))?.command.text ?? null
  }

  it.each([
    [['kill n1', 'expect degraded'], null],
    [['kill n1', 'expect degraded', 'restart n1', 'expect healthy'], 'expect degraded'],
    [['kill n1', 'restart n1', 'expect healthy'], null],
    [['kill n1', 'expect degraded', '# you: Repair it.', 'restart n1', 'expect healthy'], null],
    [['isolate n1', 'expect degraded', 'heal', 'expect leaders = 1'], null],
    [['# rest', 'kill n1', 'expect degraded', 'restart n1'], 'kill n1'],
    [['kill n1', '# rest', 'expect degraded', 'expect failed = 1', '# Next.', 'expect leaders = 1'], 'expect failed = 1'],
  ])('%j: after %s', (lines, command) => expect(restingCommand(...lines)).toBe(command))
})

describe('a block without a text', () => {
  const QUESTION = '```predict\nWhich?\n- [x] this\n- [ ] that\nbecause: so.\n```\n'
  const passages = (...parts: string[]) =>
    cardsOf(startPlay(lessonOf(...parts))).flatMap(({ kind, passage }) => (kind === 'block' ? [passage] : []))

  it('does not repeat the passage before its question', () => {
    expect(passages('Before.', QUESTION, '## Step', block('heal'))).toEqual([''])
  })

  it("repeats neither the question nor an earlier block's text", () => {
    expect(passages('First.', block('heal'), QUESTION, block('heal'), 'Own.', block('heal'))).toEqual(['First.', '', 'Own.'])
  })
})

describe('the keys of a card', () => {
  const viewWith = (id: string, more = {}) => ({ index: 1, buttons: [{ id, action: id }], ...more })
  const actionsOf = (view) => ['ArrowRight', 'PageDown'].map((key) => actionOfKey(key, view))

  it('go on, and only Page Down runs a step', () => {
    expect(actionsOf(viewWith('next'))).toEqual(['next', 'next'])
    expect(actionsOf(viewWith('run'))).toEqual([null, 'run'])
  })

  it('take no decision for the student', () => {
    for (const id of ['retry', 'continue', 'undo', 'check', 'next-lesson']) expect(actionsOf(viewWith(id))).toEqual([null, null])
    expect(actionsOf(viewWith('next', { question: { isOpen: true } }))).toEqual([null, null])
    expect(actionsOf(viewWith('next', { challenge: {} }))).toEqual([null, null])
  })
})
