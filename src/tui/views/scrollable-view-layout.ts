/** The layout that all views share, called a sheet: a fixed header and footer around a scrolling body. */
import type { Scene } from '../../events/scene/scene.ts'
import type { Area, BodyView, ViewState } from '../screen/types.ts'
import { fitRow, rowWidth, type Span, type Style, type StyledRow, span, type Tone } from '../style/styled-text.ts'

export interface Sheet {
  readonly head: readonly StyledRow[]
  readonly body: readonly StyledRow[]
  readonly foot: readonly StyledRow[]
  /** In a menu, the body rows that can be selected. The scroll offset then counts these, and the body follows the selection. */
  readonly choices?: readonly number[]
}

/** The input for rendering a view's content. `need` is the number of body rows to render, counted from the end where the view starts. */
export interface SheetRequest {
  readonly scene: Scene
  readonly state: ViewState
  readonly area: Area
  readonly style: Style
  readonly need: number
}

interface SheetSpec {
  readonly digit: string
  readonly name: string
  readonly help: string
  readonly begins: 'top' | 'bottom'
  sheet(request: SheetRequest): Sheet
}

/** From this width on, views are indented by one column like the other panes. */
const INSET_FROM_COLUMNS = 40

/** Upper bound on the body rows of any view, and so on the scroll range. */
const MAX_ROWS = 10_000

/**
 * The footer is dropped if the body would have fewer rows than this. Six rows hold a table header and five nodes, which must fit below a
 * lesson on a 24-row screen.
 */
const MIN_BODY_ROWS = 6

export function sheetView({ digit, name, help, begins, sheet }: SheetSpec): BodyView {
  const inset = (area: Area): number => (area.columns >= INSET_FROM_COLUMNS ? 1 : 0)
  const draw = (scene: Scene, state: ViewState, area: Area, style: Style, need: number): Sheet =>
    sheet({ scene, state, area: { ...area, columns: area.columns - inset(area) }, style, need: Math.min(need, MAX_ROWS) })
  return {
    digit,
    name,
    help,
    begins,
    extent(scene, state, area, style) {
      const { head, body, foot, choices = [] } = draw(scene, state, area, style, MAX_ROWS)
      if (choices.length > 0) return choices.length - 1
      return Math.max(0, body.length - allocateRows({ head, body, foot }, area.rows).body)
    },
    rows(scene, state, area, style) {
      if (area.rows <= 0 || area.columns <= 0) return []
      // Request one extra row, to find out whether there is more to scroll to.
      const content = draw(scene, state, area, style, state.scroll + area.rows + 1)
      const room = allocateRows(content, area.rows)
      const offset = offsetOfChoice(content, state.scroll, room.body) ?? state.scroll
      const scroll = Math.min(Math.max(0, offset), Math.max(0, content.body.length - room.body))
      const first = begins === 'top' ? scroll : Math.max(0, content.body.length - room.body - scroll)
      const body = content.body.slice(first, first + room.body)
      const more = { above: first, below: content.body.length - first - body.length }
      const columns = area.columns - inset(area)
      const head = content.head.slice(0, room.head).map((row, i) => (i === 0 ? withScrollIndicator(row, more, columns, style) : row))
      const margin = inset(area) === 0 ? [] : [span(' ')]
      return [...head, ...body, ...content.foot.slice(0, room.foot)].map((row) => [...margin, ...fitRow(row, columns)])
    },
  }
}

/** Scrolls in proportion to the selection, so that the text before the first choice and after the last one comes into view too. */
function offsetOfChoice({ body, choices = [] }: Sheet, selected: number, height: number): number | null {
  const index = Math.min(selected, choices.length - 1)
  const row = choices[index]
  if (row === undefined) return null
  const proportional = Math.round(((body.length - height) * index) / Math.max(1, choices.length - 1))
  return Math.min(row, Math.max(row - height + 1, proportional))
}

/** Divides the height among the sections. The header gets at most half, and the footer at most half of the rest. */
function allocateRows({ head, body, foot }: Sheet, rows: number): { readonly head: number; readonly body: number; readonly foot: number } {
  const headRows = Math.min(head.length, Math.max(0, Math.floor(rows / 2)))
  const footRows = Math.max(
    0,
    Math.min(foot.length, Math.floor((rows - headRows) / 2), rows - headRows - Math.min(body.length, MIN_BODY_ROWS)),
  )
  return { head: headRows, body: Math.max(0, rows - headRows - footRows), foot: footRows }
}

/** Adds `↑ more` or `↓ more` at the right edge of the title if rows are hidden. */
function withScrollIndicator(
  row: StyledRow,
  { above, below }: { readonly above: number; readonly below: number },
  columns: number,
  style: Style,
): StyledRow {
  const arrows = style.ascii ? ['^', 'v'] : ['↑', '↓']
  const words = [above > 0 ? `${arrows[0]} more` : '', below > 0 ? `${arrows[1]} more` : ''].filter((word) => word !== '').join(' ')
  if (words === '') return row
  const room = columns - words.length - 2
  if (room < 8) return row
  const cut = fitRow(row, room)
  return [...cut, span(`${' '.repeat(room - rowWidth(cut))}  ${words}`, 'dim')]
}

/** Renders a view's title: its name in bold, then dim notes such as `repeats are grouped · only /vote`. */
export function sheetTitle(name: string, words: readonly string[], style: Style): StyledRow {
  const subtitle = words.filter((word) => word !== '').join(style.ascii ? ', ' : ' · ')
  return [span(name, 'bold'), span(subtitle === '' ? '' : `  ${subtitle}`, 'dim')]
}

export type LegendEntry = readonly [sign: string, words: string, tone: Tone]

export function legendRow(entries: readonly LegendEntry[], columns: number): StyledRow {
  const row: Span[] = []
  for (const [sign, words, tone] of entries) {
    const next = [span(`${row.length === 0 ? '' : '  '}${sign}`, tone), span(` ${words}`, 'dim')]
    if (rowWidth([...row, ...next]) > columns) break
    row.push(...next)
  }
  return row
}
