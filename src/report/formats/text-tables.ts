/** Renders a run's tables as lines of text, for the terminal and for JUnit. */
import { alignColumns } from '../../util/aligned-columns.ts'
import { wrapWords } from '../../util/text-width.ts'
import type { Table } from '../table.ts'

const WIDTH = 80

/** An empty line separates the tables. Their notes follow the last one, each once. */
export function textTables(tables: readonly Table[]): readonly string[] {
  const notes = [...new Set(tables.flatMap((table) => table.notes))]
  const blocks = tables.map((table) => [...(table.title === null ? [] : [table.title]), ...fittedLines(table)])
  return [...blocks, ...(notes.length === 0 ? [] : [notes])].flatMap((lines, at) => (at === 0 ? lines : ['', ...lines]))
}

function fittedLines(table: Table): readonly string[] {
  const { head, rows, listColumn = 0, maySplit } = table
  const whole = tableLines(table)
  if (maySplit !== true || whole.every(({ length }) => length <= WIDTH)) return whole
  const words = (row: readonly string[]): readonly string[] => row.slice(0, listColumn + 1)
  const figures = (row: readonly string[]): readonly string[] => row.toSpliced(1, listColumn)
  return [
    ...tableLines({ ...table, head: words(head), rows: rows.map(words) }),
    '',
    ...tableLines({ ...table, head: figures(head), rows: rows.map(figures), listColumn: 0 }),
  ]
}

/** A table with a list column is fitted to 80 columns: a long name and the further items of a list continue on the next lines. */
function tableLines({ head, rows, listColumn }: Table): readonly string[] {
  if (listColumn === undefined) return alignColumns([head, ...rows])
  const cells = [head, ...rows].map((row) => row.map((cell, at) => (at === listColumn ? cell.split(', ') : [cell])))
  const withoutNames = alignColumns(cells.flatMap(([, ...rest]) => linesOfRow([[''], ...rest])))
  const nameWidth = Math.max(head[0]?.length ?? 0, WIDTH - Math.max(...withoutNames.map(({ length }) => length)))
  const lines = cells.flatMap(([name = [], ...rest]) => linesOfRow([wrapName(name.join(''), nameWidth), ...rest]))
  return alignColumns(lines, (column) => column > listColumn)
}

function wrapName(name: string, width: number): readonly string[] {
  if (name.length <= width) return [name]
  const lines = wrapWords(name, width - 2).flatMap((line) => line.match(new RegExp(`.{1,${width - 2}}`, 'gu')) ?? [])
  return lines.map((line, at) => (at === 0 ? line : `  ${line}`))
}

function linesOfRow(cells: readonly (readonly string[])[]): readonly (readonly string[])[] {
  return Array.from({ length: Math.max(...cells.map(({ length }) => length)) }, (_, at) => cells.map((lines) => lines[at] ?? ''))
}
