import { describe, expect, it } from 'vitest'
import { hintRow, keysRow, promptRow } from '../../../src/tui/panes/prompt-rows.ts'
import { initialScreenState, type ScreenState } from '../../../src/tui/screen/screen-state.ts'
import { rowWidth, type StyledRow } from '../../../src/tui/style/styled-text.ts'
import { views } from '../../../src/tui/views/registry.ts'

const style = { colour: true, ascii: false }
const text = (row: StyledRow): string =>
  row
    .map((one) => one.text)
    .join('')
    .trimEnd()
const state = (more: Partial<ScreenState> = {}, line = '', cursor = line.length): ScreenState => {
  const fresh = initialScreenState([])
  return { ...fresh, ...more, editor: { ...fresh.editor, line, cursor } }
}

describe('the prompt', () => {
  it('shows the suggested completion dimmed after the input, and keeps the cursor position', () => {
    const { row, column } = promptRow(state({}, 'put'), 'put city Oslo', 80, style)
    expect([text(row), column]).toEqual(['❯ put city Oslo', 5])
    expect(row.at(-1)).toEqual({ text: ' city Oslo', tone: 'dim' })
  })

  it('a line longer than the screen scrolls around the cursor, allowing for wide characters', () => {
    for (const line of ['x'.repeat(200), '日本'.repeat(80)])
      for (const cursor of [0, 30, 100, line.length]) {
        const { row, column } = promptRow(state({}, line, cursor), null, 40, style)
        expect(rowWidth(row)).toBeLessThanOrEqual(40)
        expect(column).toBeLessThan(40)
      }
  })

  it('shows a different prefix and no cursor while the node list has focus', () => {
    expect(promptRow(state({ focus: 'nodes', node: 'n3' }), null, 80, style)).toMatchObject({ column: null })
    expect(text(promptRow(state({ focus: 'nodes', node: 'n3' }, 'half'), null, 80, style).row)).toBe(' n3  half')
  })

  it('reports a search without matches and does not offer to run anything', () => {
    const searching = (query: string): ScreenState => {
      const { editor, ...rest } = state({}, 'reset')
      return { ...rest, editor: { ...editor, search: { query, match: 0, line: '', cursor: 0 } } }
    }
    const rows = (of: ScreenState) => [
      text(promptRow(of, null, 80, style).row),
      text(keysRow({ state: of, views, banner: null, guide: null }, 80, style)),
    ]
    expect(rows(searching('res'))).toEqual(['(search "res") reset', ' ctrl-r older  Enter runs it  Esc cancels'])
    expect(rows(searching('restart n3'))).toEqual(['(no "restart n3") reset', ' ctrl-r older  Esc cancels'])
  })

  it('shows the filter while it is typed', () => {
    const filtering = state({ focus: 'filter', views: { 1: { scroll: 0, filter: 'n3 !get', node: null } } })
    expect([text(promptRow(filtering, null, 80, style).row), promptRow(filtering, null, 80, style).column]).toEqual([' / n3 !get', 10])
  })
})

describe('the hint row', () => {
  it('prefers candidates to a hint and a hint to a tip, and keeps the selected candidate visible', () => {
    const hint = { text: 'ctrl-c again quits', tone: 'warn' as const }
    expect(text(hintRow(state(), 'a tip', 80))).toBe('  a tip')
    expect(text(hintRow(state({ hint }), 'a tip', 80))).toBe('  ctrl-c again quits')
    const choosing = state({ hint })
    const candidates = Array.from({ length: 40 }, (_, at) => `node${at}`)
    for (const chosen of [-1, 0, 7, 39]) {
      const row = hintRow({ ...choosing, editor: { ...choosing.editor, choice: { from: 0, candidates, chosen } } }, 'a tip', 60)
      expect(rowWidth(row)).toBeLessThanOrEqual(60)
      if (chosen >= 0) expect(row).toContainEqual(expect.objectContaining({ text: `node${chosen}  `, tone: 'reverse' }))
    }
  })
})

describe('the key hints', () => {
  it('list the currently active keys and never truncate a word', () => {
    const row = (of: ScreenState, columns = 200) => text(keysRow({ state: of, views, banner: null, guide: null }, columns, style))
    expect(row(state())).toMatch(/^ \? help {2}Esc nodes {2}1 lab {2}2 messages .* {2}ctrl-d quits .* PgUp scrolls$/)
    for (const columns of [60, 80, 100, 110, 120]) expect(row(state(), columns)).toContain('ctrl-d quits')
    expect(row(state({ focus: 'nodes' }))).toBe(' ↑↓ node  x kill  r restart  s sleep  p isolate  h heal  i prompt  ? help')
    expect(row(state({ focus: 'filter' }))).toMatch(/^ Enter applies it/)
    expect(row(state({ help: 0 }))).toMatch(/^ Esc closes help/)
    expect(row(state(), 80)).toBe(' ? help  Esc nodes  1-6 views  ctrl-d quits  Space freezes  Tab completes')
    const reading = keysRow({ state: state(), views, banner: null, guide: '1, 2 or 3: your guess · alt-up back' }, 80, style)
    expect(text(reading)).toContain('ctrl-d quits  Esc nodes')
    const whole = [...row(state()).trim().split(/ {2,}/), '1-6 views', '']
    for (let columns = 5; columns < 200; columns++) {
      const fitted = row(state(), columns)
      expect(fitted.length).toBeLessThanOrEqual(columns)
      for (const hint of fitted.trim().split(/ {2,}/)) expect(whole).toContain(hint)
    }
  })

  it("list a guide's keys first", () => {
    expect(text(keysRow({ state: state(), views, banner: null, guide: 'Enter continues' }, 80, style))).toMatch(
      /^ Enter continues {2}\? help/,
    )
  })
})
