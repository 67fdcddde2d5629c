/** The invariants view: the verdicts on the history, and each continuously checked invariant. A violation stays listed with its proof. */
import { type RuleRow, ruleRowsOf } from '../../events/history-verdicts.ts'
import { ruleTitle } from '../../events/rule-titles.ts'
import type { InvariantRow } from '../../protocol/display-types.ts'
import { printable, wrapLine } from '../../util/text-width.ts'
import { fitColumn } from '../draw/cell-rows.ts'
import { invariantGlyph } from '../style/glyphs.ts'
import { type Style, type StyledRow, span, type Tone } from '../style/styled-text.ts'
import { filterLabel, parseRowFilter } from './row-filter.ts'
import { type Sheet, type SheetRequest, sheetTitle, sheetView } from './scrollable-view-layout.ts'

const MIN_NAME_CELLS = 16
const MAX_NAME_CELLS = 34

export const INVARIANTS_VIEW = '6'

export const invariantsView = sheetView({
  digit: INVARIANTS_VIEW,
  name: 'invariants',
  help: 'the verdicts, and the rules that must always hold: a violation is red, with its proof',
  begins: 'top',
  sheet,
})

function sheet({ scene, state, area, style }: SheetRequest): Sheet {
  const matches = parseRowFilter(state.filter)
  const all = ruleRowsOf(scene)
  const rows = all.filter(({ name, why }) => matches?.([], `${name} ${ruleTitle(name)} ${why}`) !== false)
  const longest = rows.reduce((max, { name }) => Math.max(max, ruleTitle(name).length), MIN_NAME_CELLS)
  const nameCells = Math.min(MAX_NAME_CELLS, longest, Math.max(8, Math.floor(area.columns * 0.55)))
  const body = rows.flatMap((row) => invariantRows(row, nameCells, area.columns, style))
  const headings = [span(`  ${fitColumn('rule', nameCells)}  result so far`, 'dim')]
  const empty = all.length === 0 ? 'no rules checked yet' : 'nothing matches the filter'
  return {
    head: [sheetTitle('invariants', [summarise(rows), filterLabel(state.filter)], style), ...(rows.length > 0 ? [headings] : [])],
    body: body.length > 0 ? body : [[span(empty, 'dim')]],
    foot: [],
  }
}

function summarise(rows: readonly InvariantRow[]): string {
  const count = (holds: boolean | null): number => rows.filter((row) => row.holds === holds).length
  const parts = [
    `${count(true)} hold`,
    count(false) > 0 ? `${count(false)} broken` : '',
    count(null) > 0 ? `${count(null)} not checked yet` : '',
  ]
  return rows.length === 0 ? '' : parts.filter((part) => part !== '').join(', ')
}

/** Renders one invariant. The evidence follows the result, or goes below it at full width if the invariant is violated. */
function invariantRows(rule: RuleRow, nameCells: number, columns: number, style: Style): readonly StyledRow[] {
  const { name, holds, why, notPromised, proof = [] } = rule
  const detail = printable(why).replaceAll('\n', ' ')
  const named = [
    invariantGlyph(holds, style),
    span(' '),
    span(fitColumn(ruleTitle(name), nameCells), holds === false ? 'bad' : 'plain'),
    span('  '),
  ]
  if (holds === false) {
    const below = (texts: readonly string[], tone: Tone): readonly StyledRow[] =>
      texts.flatMap((text) => wrapLine(printable(text), Math.max(8, columns - 4))).map((line) => [span('    '), span(line, tone)])
    return [
      [...named, span(notPromised === undefined ? 'broken' : 'violated', 'bad')],
      ...below(detail === '' ? [] : [detail], 'bad'),
      ...below(proof, 'plain'),
      ...below(notPromised === undefined ? [] : [`Note: ${notPromised}.`], 'warn'),
    ]
  }
  const status = holds === true ? ['holds', detail].filter((part) => part !== '').join(': ') : detail
  const result = notPromised === undefined ? status : `${status}; ${printable(notPromised)}`
  const lines = wrapLine(result, Math.max(8, columns - nameCells - 4))
  return lines.map((line, i): StyledRow => (i === 0 ? [...named, span(line, 'dim')] : [span(' '.repeat(nameCells + 4)), span(line, 'dim')]))
}
