/** The bottom rows of the screen: the input line, completions or errors, and key hints. */
import { type Offers, offersAll } from '../../language/offers.ts'
import type { ModeBanner } from '../../protocol/mode.ts'
import { cutToWidth, ellipsize, printable, textWidth } from '../../util/text-width.ts'
import { type EditorState, isSearchFailing } from '../prompt/line-editor.ts'
import { canOpenNodeView, menuCommand, NODE_VIEW, type ScreenState, viewState } from '../screen/screen-state.ts'
import type { BodyView } from '../screen/types.ts'
import { glyphFor } from '../style/glyphs.ts'
import { fitRow, rowWidth, type Span, type Style, type StyledRow, span } from '../style/styled-text.ts'
import { viewLabels } from '../views/view-labels.ts'

export interface PromptRow {
  readonly row: StyledRow
  /** The cursor's column; null if the input line does not have the focus. */
  readonly column: number | null
}

export function promptRow(state: ScreenState, ghost: string | null, columns: number, style: Style): PromptRow {
  const { editor, focus } = state
  if (focus === 'filter') {
    const row = [span(' /', 'accent'), span(` ${printable(viewState(state).filter)}`)]
    return { row: fitRow(row, columns), column: Math.min(columns - 1, rowWidth(row)) }
  }
  if (focus === 'nodes') {
    const row = [span(` ${state.node ?? 'no node'} `, 'reverse'), span(editor.line === '' ? '' : ` ${printable(editor.line)}`, 'dim')]
    return { row: fitRow(row, columns), column: null }
  }
  return lineRow(editor, ghost, columns, style)
}

export function lineRow(editor: EditorState, ghost: string | null, columns: number, style: Style): PromptRow {
  const found = isSearchFailing(editor) ? 'no' : 'search'
  const glyph = editor.search === null ? `${glyphFor('prompt', style)} ` : `(${found} "${printable(editor.search.query)}") `
  const head = cutToWidth(glyph, Math.max(0, columns - 8))
  const room = Math.max(1, columns - textWidth(head) - 1)
  const line = printable(editor.line)
  const { from, column } = horizontalScroll(line, printable(editor.line.slice(0, editor.cursor)).length, room)
  const shown = cutToWidth(line.slice(from), room)
  const rest = ghost?.startsWith(editor.line) ? ellipsize(printable(ghost.slice(editor.line.length)), room - textWidth(shown)) : ''
  return { row: [span(head, 'accent'), span(shown, 'bold'), span(rest, 'dim')], column: textWidth(head) + column }
}

/** Returns the first visible position of the input line and the cursor's column. A long line scrolls by half a screen at a time. */
function horizontalScroll(line: string, cursor: number, room: number): { readonly from: number; readonly column: number } {
  const cursorCells = textWidth(line.slice(0, cursor))
  if (cursorCells <= room) return { from: 0, column: cursorCells }
  const half = Math.max(1, Math.floor(room / 2))
  const hidden = Math.ceil((cursorCells - room) / half) * half
  const from = cutToWidth(line, hidden).length
  return { from, column: textWidth(line.slice(from, cursor)) }
}

/** Shows completions, or else an error, or else the tip. The row is always present, so that the layout does not shift. */
export function hintRow({ editor, hint }: Pick<ScreenState, 'editor' | 'hint'>, tip: string, columns: number): StyledRow {
  if (editor.choice !== null)
    return fitRow([span('  '), ...completionSpans(editor.choice.candidates, editor.choice.chosen, columns - 2)], columns)
  if (hint !== null) return fitRow([span(`  ${printable(hint.text).replaceAll('\n', ' ')}`, hint.tone)], columns)
  return fitRow([span(`  ${tip}`, 'dim')], columns)
}

/** Renders the page of completion candidates that contains the selected one. */
function completionSpans(candidates: readonly string[], chosen: number, cells: number): StyledRow {
  let first = 0
  let width = 0
  for (let at = 0; at <= chosen; at++) {
    const next = textWidth(candidates[at] ?? '') + 2
    if (width + next > cells - 2) {
      first = at
      width = 0
    }
    width += next
  }
  return candidates.slice(first).map((word, at) => span(`${word}  `, first + at === chosen ? 'reverse' : 'plain'))
}

export interface KeyHintsInput {
  readonly offers?: Offers | undefined
  readonly speed?: number | undefined
  readonly state: ScreenState
  readonly views: readonly BodyView[]
  readonly banner: ModeBanner | null
  /** The lesson's key hints; null outside a lesson. */
  readonly guide: string | null
}

export type KeyHint = readonly [key: string, action: string]

export const FILTER_HINTS: readonly KeyHint[] = [
  ['Enter', 'applies it'],
  ['Esc', 'shows everything'],
  ['!word', 'excludes it'],
]

/** Width reserved for the other key hints, including the quit key. */
const OTHER_HINTS_CELLS = 36

/** Returns the key hints for switching views: each view's name if all fit, or else only the range of number keys. */
function viewHints(views: readonly BodyView[], banner: ModeBanner | null, columns: number): readonly KeyHint[] {
  if (views.length === 0) return []
  const named: readonly KeyHint[] = [['1', 'lab'], ...views.map((view): KeyHint => [view.digit, viewLabels(view, banner).name])]
  const width = named.reduce((sum, [key, action]) => sum + key.length + action.length + 3, 0)
  return width + OTHER_HINTS_CELLS <= columns ? named : [[`1-${views.at(-1)?.digit ?? ''}`, 'views']]
}

function speedHints(speed: number): readonly KeyHint[] {
  if (speed === 1) return []
  if (speed === 0)
    return [
      ['.', 'step'],
      ['+', 'resume'],
    ]
  return [
    ['+', 'faster'],
    ['-', 'slower'],
    ['0', 'stop time'],
  ]
}

export function keysRow(
  { state, views, banner, guide, speed = 1, offers = offersAll }: KeyHintsInput,
  columns: number,
  style: Style,
): StyledRow {
  const hints = hintsOf(state, [...speedHints(speed), ...viewHints(views, banner, columns)], guide, style)
  const offered = hints.filter(([key]) => offers(key))
  return hintsRow(offered, state.view, columns)
}

/** Renders the key hints, with the current view's key highlighted. Hints that do not fit are dropped from the right. */
export function hintsRow(hints: readonly KeyHint[], view: string, columns: number): StyledRow {
  const spans: Span[] = []
  for (const [key, action] of hints) {
    const next: readonly Span[] = [
      span(spans.length === 0 ? ' ' : '  '),
      span(key, key === view ? 'reverse' : 'accent'),
      span(action === '' ? '' : ` ${action}`, 'dim'),
    ]
    if (rowWidth([...spans, ...next]) > columns) break
    spans.push(...next)
  }
  return spans
}

function hintsOf(state: ScreenState, digits: readonly KeyHint[], guide: string | null, style: Style): readonly KeyHint[] {
  const { focus, help, answer, editor, view } = state
  const back: KeyHint = ['Esc', 'back']
  const arrows = glyphFor('upDown', style)
  if (help !== null)
    return [
      ['Esc', 'closes help'],
      [glyphFor('leftRight', style), 'other topics'],
    ]
  switch (focus) {
    case 'filter':
      return FILTER_HINTS
    case 'nodes':
      return [
        [arrows, 'node'],
        ...(view === NODE_VIEW ? [back] : []),
        ...(canOpenNodeView(state) ? [['Enter', 'details'] as const] : []),
        ['x', 'kill'],
        ['r', 'restart'],
        ['s', 'sleep'],
        ['p', 'isolate'],
        ['h', 'heal'],
        ['i', 'prompt'],
        ['?', 'help'],
      ]
    case 'prompt': {
      if (editor.search !== null)
        return [['ctrl-r', 'older'], ...(isSearchFailing(editor) ? [] : [['Enter', 'runs it'] as const]), ['Esc', 'cancels']]
      if (editor.line === '' && menuCommand(state) !== null)
        return [
          [arrows, 'select'],
          ['Enter', 'plays the lesson'],
          ['Esc', 'closes the menu'],
          ['/', 'filter'],
        ]
      if (answer !== null)
        return [
          [`${arrows} PgUp PgDn`, 'scroll'],
          ['Esc', 'closes the answer'],
          ['/', 'filter'],
          ['ctrl-p', 'earlier commands'],
        ]
      // During a lesson the row is crowded, so the quit hint comes before the hints for views, where it is not cut off.
      const quitHint: KeyHint = ['ctrl-d', 'quits']
      const nodes: KeyHint = view === NODE_VIEW ? back : ['Esc', 'nodes']
      const primary: readonly KeyHint[] =
        guide === null ? [['?', 'help'], nodes, ...digits, quitHint] : [[guide, ''], ['?', 'help'], quitHint, nodes, ...digits]
      return [...primary, ['Space', 'freezes'], ['Tab', 'completes'], ['/', 'filter'], ['PgUp', 'scrolls']]
    }
  }
}
