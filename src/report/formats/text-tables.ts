/** Renders a run's tables as lines of text, for the terminal and for JUnit. */
import { alignColumns } from '../../util/aligned-columns.ts'
import { wrapWords } from '../../util/text-width.ts'
import { describeConstants, groupRows, type Table } from '../table.ts'

const WIDTH = 80
const INDENT = '  '
const GAP = '  '

/** An empty line separates the tables. Their notes follow the last one, each once. */
export function textTables(tables: readonly Table[]): readonly string[] {
  const notes = [...new Set(tables.flatMap((table) => table.notes))]
  const blocks = tables.map((table) => [
    ...(table.title === null ? [] : [table.title]),
    ...fittedLines(table),
    ...describeConstants(table).flatMap((sentence) => wrapIndented(sentence, WIDTH)),
  ])
  return [...blocks, ...(notes.length === 0 ? [] : [notes])].flatMap((lines, at) => (at === 0 ? lines : ['', ...lines]))
}

/** A table of figures has a line for each row if that fits 80 columns and repeats no group. Otherwise each group gets a heading. */
function fittedLines(table: Table): readonly string[] {
  const { head, rows, labels } = table
  if (labels === undefined) return alignColumns([head, ...rows])
  const plain = alignColumns([...stackedHead(head), ...rows], (column) => column >= labels.all)
  const groups = groupRows(table)
  if (plain.every(({ length }) => length <= WIDTH) && (labels.groups === 0 || groups.size === rows.length)) return plain

  const widths = head.map((_, column) => Math.max(...[...stackedHead(head), ...rows].map((row) => row[column]?.length ?? 0)))
  return splitColumns(widths, labels.all).flatMap((columns, at) => [...(at === 0 ? [] : ['']), ...groupedLines(table, labels, columns)])
}

/** Divides the columns from `first` on into the fewest parts that each fit a line. A part is its first column and the one after its last. */
function splitColumns(widths: readonly number[], first: number): readonly (readonly [number, number])[] {
  const starts = [first]
  let used = 0
  for (let column = first; column < widths.length; column++) {
    const width = GAP.length + (widths[column] ?? 0)
    used += width
    if (used <= WIDTH) continue
    starts.push(column)
    used = width
  }
  return starts.map((start, at) => [start, starts[at + 1] ?? widths.length])
}

function groupedLines(table: Table, labels: NonNullable<Table['labels']>, columns: readonly [number, number]): readonly string[] {
  const { head, rows } = table
  const indent = labels.groups === 0 ? '' : INDENT
  const headLines = stackedHead(head).map((line) => line.slice(...columns))
  const aligned = alignColumns([...headLines, ...rows.map((row) => row.slice(...columns))], () => true)
  const figuresWidth = Math.max(...aligned.map(({ length }) => length))
  const label = (row: readonly string[]): string => indent + row.slice(labels.groups, labels.all).join(' ')
  const labelWidth = Math.min(Math.max(...rows.map((row) => label(row).length)), Math.max(0, WIDTH - figuresWidth - GAP.length))
  const beside = (words: string, figures = ''): readonly string[] =>
    words.length > labelWidth ? [words, ...beside('', figures)] : [`${words.padEnd(labelWidth)}${GAP}${figures}`.trimEnd()]
  const figuresByRow = new Map(rows.map((row, at) => [row, aligned[headLines.length + at]]))
  return [
    ...aligned.slice(0, headLines.length).flatMap((line) => beside('', line)),
    ...[...groupRows(table)].flatMap(([heading, own]) => [
      ...(heading === '' ? [] : wrapIndented(heading, WIDTH)),
      ...own.flatMap((row) => beside(label(row), figuresByRow.get(row))),
    ]),
  ]
}

/** Puts a name of two words, such as `read p99`, on two lines, which halves the width of its column. */
function stackedHead(head: readonly string[]): readonly (readonly string[])[] {
  const words = head.map((name) => name.split(' '))
  const lower = words.map((own) => own.at(-1) ?? '')
  return words.every(({ length }) => length === 1) ? [lower] : [words.map((own) => own.slice(0, -1).join(' ')), lower]
}

function wrapIndented(text: string, width: number): readonly string[] {
  if (text.length <= width) return [text]
  const room = width - INDENT.length
  const lines = wrapWords(text, room).flatMap((line) => line.match(new RegExp(`.{1,${room}}`, 'gu')) ?? [])
  return lines.map((line, at) => (at === 0 ? line : INDENT + line))
}
