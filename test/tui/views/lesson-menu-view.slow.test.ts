import { expect, test } from 'vitest'
import { learnAbout } from '../../../src/course/lessons/learn-command.ts'
import { takeEffects } from '../../../src/tui/prompt/line-editor.ts'
import { type BodyModel, renderBody, scrollContext } from '../../../src/tui/screen/frame-builder.ts'
import { screenLayout } from '../../../src/tui/screen/layout.ts'
import { initialScreenState, reduceScreen, type ScreenState, withOverlay } from '../../../src/tui/screen/screen-state.ts'
import type { Key } from '../../../src/tui/terminal/key-parser.ts'
import { healthyScene } from '../fake-lab.ts'

const style = { colour: false, ascii: false }
const layout = screenLayout({ columns: 80, rows: 24, nodes: 5, banner: 0, guided: false, isPartitioned: false, hasOverlay: true })
const modelOf = (state: ScreenState): BodyModel => ({ scene: healthyScene, state, items: [], views: [], dashboard: null, nowMs: 0 })

function opened(theme: string | null): ScreenState {
  const overview = learnAbout({ XDG_STATE_HOME: '/no/such/folder' }, theme)
  if ('why' in overview) throw new Error(overview.why)
  const { lines, ...menu } = overview
  const answer = { status: 'ok', value: lines.join('\n'), isReport: true, ms: 1, ...menu } as const
  return withOverlay(initialScreenState([]), {
    answer: { type: 'command', line: 'learn', sinceMs: 0, outcome: { type: 'answer', answer } },
  })
}

function press(state: ScreenState, ...keys: readonly (string | Key)[]): ScreenState {
  const context = { complete: () => ({ from: 0, candidates: [] }), nodes: [], impairedLinks: [], ghost: null }
  return keys.reduce<ScreenState>((now, key) => {
    const pressed = typeof key === 'string' ? ({ type: 'key', name: key } as Key) : key
    return reduceScreen(now, pressed, { ...context, ...scrollContext(modelOf(now), layout, style) })
  }, state)
}

const text = (typed: string): Key => ({ type: 'text', text: typed })
const rowsOf = (state: ScreenState): readonly string[] =>
  (renderBody(modelOf(state), layout, style).view ?? []).map((row) => row.map((part) => part.text).join(''))
const submitted = ({ editor }: ScreenState): readonly string[] =>
  takeEffects(editor)[1].flatMap((effect) => (effect.type === 'submit' ? [effect.line] : []))

test.each([
  [null, [], 'election/first-leader'],
  [null, ['up', 'down', 'down', 'up'], 'election/kill-the-leader'],
  [null, ['end', 'down'], 'dynamo/cart'],
  ['all', [], 'election/first-leader'],
  ['all', [text('/dynamo/cart'), 'enter'], 'dynamo/cart'],
])('in the list %s, after %j, Enter plays %s', (theme, keys, lesson) => {
  const state = press(opened(theme), ...keys, 'enter')
  expect([submitted(state), state.answer]).toEqual([[`play ${lesson}`], null])
})

test('the marked row is always in view, and is the lesson that Enter plays', () => {
  let state = press(opened('all'), 'home')
  for (let page = 0; page < 16; page++) {
    const marked = rowsOf(state).flatMap((row) => /^ ▸.* min {2}(\S+)/.exec(row)?.[1] ?? [])
    expect(marked.map((lesson) => `play ${lesson}`)).toEqual(submitted(press(state, 'enter')))
    expect(marked).toHaveLength(1)
    state = press(state, 'pagedown')
  }
  expect(rowsOf(press(state, 'end')).at(-1)).toContain('next: play')
})

test.each([
  ['Esc', null, ['escape'], []],
  ['Enter on a definition', 'split brain', ['enter'], []],
  ['Enter if the filter leaves no lesson', null, [text('/nothing-like-it'), 'enter', 'enter'], []],
  ['a typed command', null, [text('status'), 'enter'], ['status']],
])('%s closes the answer and plays nothing', (_, theme, keys, lines) => {
  const state = press(opened(theme), ...keys)
  expect([submitted(state), state.answer]).toEqual([lines, null])
})
