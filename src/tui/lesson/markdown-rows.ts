/** Renders Markdown as wrapped terminal rows: paragraphs, lists, tables, quotes, code and emphasis. Other syntax is shown verbatim. */

import { type MarkdownBlock, readBlocks } from '../../util/markdown/block-parser.ts'
import { figureLabel } from '../../util/markdown/figure-label.ts'
import { splitLines } from '../../util/markdown/front-matter.ts'
import { cutToWidth, printable, textWidth } from '../../util/text-width.ts'
import { fitRow, rowWidth, type Span, type Style, type StyledRow, span, type Tone } from '../style/styled-text.ts'

/** An empty span at the end of a wrapped row. Unlike a property of the row, it survives when the row is indented. */
const WRAP_MARK: Span = span('')

type FlatBlock =
  | { readonly kind: 'paragraph'; readonly text: string }
  | { readonly kind: 'item'; readonly indent: number; readonly sign: string; readonly text: string }
  | { readonly kind: 'quote'; readonly text: string }
  | { readonly kind: 'code'; readonly lines: readonly string[] }
  | { readonly kind: 'table'; readonly rows: readonly (readonly string[])[] }
  | { readonly kind: 'rule' }

/** Returns rows of at most `columns` cells, with a blank row between blocks but not between list items. */
export function markdownRows(text: string, columns: number, style: Style): readonly StyledRow[] {
  const pieces = parseFlatBlocks(text)
  return pieces.flatMap((piece, at) => {
    const before = pieces[at - 1]
    const needsGap = before !== undefined && !(before.kind === 'item' && piece.kind === 'item')
    return [...(needsGap ? [[]] : []), ...flatBlockRows(piece, columns, style)]
  })
}

export function inlineRows(text: string, columns: number, style: Style, tone: Tone = 'plain'): readonly StyledRow[] {
  return wrapSpans(inlineSpans(printable(text), style, tone), columns)
}

function parseFlatBlocks(text: string): readonly FlatBlock[] {
  return readBlocks(splitLines(text)).flatMap((block) => flattenBlock(block, 0))
}

function flattenBlock(block: MarkdownBlock, indent: number): readonly FlatBlock[] {
  switch (block.kind) {
    case 'heading':
      return [{ kind: 'paragraph', text: `**${block.text}**` }]
    case 'paragraph':
      return [{ kind: 'paragraph', text: unwrapLines(block.text) }]
    case 'fence':
    case 'code':
      return [{ kind: 'code', lines: block.body }]
    case 'quote':
      return block.blocks
        .flatMap((inner) => flattenBlock(inner, indent))
        .map((piece) => (piece.kind === 'paragraph' ? { ...piece, kind: 'quote' } : piece))
    case 'list':
      return block.items.flatMap(({ marker: sign, blocks }) => flattenListItem(sign, blocks, indent))
    case 'table':
      return [{ kind: 'table', rows: block.rows }]
    case 'rule':
      return [{ kind: 'rule' }]
    // Hide HTML comments, which are notes for lesson authors.
    case 'html':
      return []
  }
}

function flattenListItem(sign: string, blocks: readonly MarkdownBlock[], indent: number): readonly FlatBlock[] {
  const [first, ...others] = blocks
  const text = first?.kind === 'paragraph' ? unwrapLines(first.text) : ''
  const rest = first?.kind === 'paragraph' || first === undefined ? others : blocks
  return [{ kind: 'item', indent, sign, text }, ...rest.flatMap((inner) => flattenBlock(inner, indent + 2))]
}

function unwrapLines(text: string): string {
  return text.replace(/\s*\n\s*/g, ' ')
}

function flatBlockRows(piece: FlatBlock, columns: number, style: Style): readonly StyledRow[] {
  switch (piece.kind) {
    case 'paragraph':
      return inlineRows(piece.text, columns, style)
    case 'item': {
      const sign = /\d/.test(piece.sign) ? piece.sign : style.ascii ? '-' : '•'
      const head = `${' '.repeat(Math.min(piece.indent, 8))}${sign} `
      return hangingIndent(head, inlineRows(piece.text, columns - textWidth(head), style))
    }
    case 'quote':
      return inlineRows(piece.text, columns - 2, style, 'dim').map((row) => [span(style.ascii ? '| ' : '│ ', 'dim'), ...row])
    case 'code':
      return piece.lines.map((line) => fitRow([span('  '), span(printable(line), 'accent')], columns))
    case 'table':
      return tableRows(piece.rows, columns, style)
    case 'rule':
      return [[span((style.ascii ? '-' : '─').repeat(Math.max(0, columns)), 'dim')]]
  }
}

export function hangingIndent(head: string, rows: readonly StyledRow[], tone: Tone = 'plain'): readonly StyledRow[] {
  return rows.map((row, at) => [at === 0 ? span(head, tone) : span(' '.repeat(textWidth(head))), ...row])
}

/** Each column is as wide as its widest cell. If the table is too wide, all columns shrink proportionally. */
function tableRows(rows: readonly (readonly string[])[], columns: number, style: Style): readonly StyledRow[] {
  const count = Math.max(0, ...rows.map((row) => row.length))
  const spans = rows.map((row) => Array.from({ length: count }, (_, i) => inlineSpans(printable(row[i] ?? ''), style, 'plain')))
  const naturalWidths = Array.from({ length: count }, (_, i) => Math.max(1, ...spans.map((row) => rowWidth(row[i] ?? []))))
  const available = Math.max(count, columns - 2 * (count - 1))
  const sum = naturalWidths.reduce((all, width) => all + width, 0)
  const widths = sum <= available ? naturalWidths : naturalWidths.map((width) => Math.max(1, Math.floor((width * available) / sum)))
  return spans.flatMap((row, at) => {
    const cells = row.map((cell, i) =>
      wrapSpans(at === 0 ? cell.map((fragment) => ({ ...fragment, tone: 'bold' as const })) : cell, widths[i] ?? 1),
    )
    const height = Math.max(1, ...cells.map((cell) => cell.length))
    return Array.from({ length: height }, (_, line) =>
      joinTableCells(
        cells.map((cell) => cell[line] ?? []),
        widths,
      ),
    )
  })
}

function joinTableCells(cells: readonly StyledRow[], widths: readonly number[]): StyledRow {
  return cells.flatMap((cell, i) => {
    const pad = i === cells.length - 1 ? 0 : (widths[i] ?? 0) - rowWidth(cell) + 2
    return pad > 0 ? [...cell, span(' '.repeat(pad))] : cell
  })
}

const INLINE =
  /(`+)(?<code>.+?)\1(?!`)|(?<comment><!--(?:(?!<!--).)*?-->)|\*\*(?<strong>\S(?:.*?\S)?)\*\*|(?<![\w*])\*(?<em>[^\s*](?:[^*]*[^\s*])?)\*(?!\w)|(?<![\w_])_(?<under>[^\s_](?:[^_]*[^\s_])?)_(?!\w)|!\[(?<alt>[^[\]]*)\](?:\((?<source>(?:[^()]|\([^()]*\))*)\)|\[[^[\]]*\])|\[(?!!\[)(?<label>[^\]]+)\]\((?<target>[^)\s]+)\)/u

/** Parses inline markup, and drops HTML comments. Without colour the backticks and asterisks are kept, so that no information is lost. */
function inlineSpans(text: string, style: Style, tone: Tone): readonly Span[] {
  const spans: Span[] = []
  let rest = text
  for (let found = INLINE.exec(rest); found !== null; found = INLINE.exec(rest)) {
    const { code, comment, strong, em, under, alt, source, label, target } = found.groups ?? {}
    if (found.index > 0) spans.push(span(rest.slice(0, found.index), tone))
    const emphasis = strong ?? em ?? under
    if (code !== undefined) spans.push(span(style.colour ? code : `\`${code}\``, 'accent'))
    else if (emphasis !== undefined) spans.push(span(style.colour ? emphasis.replaceAll('`', '') : found[0], 'bold'))
    else if (alt !== undefined) spans.push(span(figureLabel(alt, source), 'dim'))
    else if (comment === undefined) spans.push(span(label ?? '', tone), span(` (${target ?? ''})`, 'dim'))
    rest = rest.slice(found.index + found[0].length)
  }
  return rest === '' ? spans : [...spans, span(rest, tone)]
}

export function wrapSpans(spans: readonly Span[], columns: number): readonly StyledRow[] {
  const width = Math.max(1, columns)
  const rows: Span[][] = [[]]
  let used = 0
  let blank: Tone | null = null
  for (const word of splitWords(spans)) {
    if (word === 'blank') {
      blank = 'plain'
      continue
    }
    const size = rowWidth(word)
    if (used > 0 && blank !== null && used + 1 + size > width) {
      rows.push([])
      used = 0
    } else if (used > 0 && blank !== null) {
      appendSpan(rows, span(' ', rows.at(-1)?.at(-1)?.tone === word[0]?.tone ? (word[0]?.tone ?? 'plain') : 'plain'))
      used += 1
    }
    blank = null
    for (const fragment of word) used = appendSplitting(rows, fragment, used, width)
  }
  return rows.map((row, at) => (at < rows.length - 1 ? [...row, WRAP_MARK] : row))
}

/** Whether the row's text goes on in the next row. */
export function isWrapped(row: StyledRow): boolean {
  return row.at(-1) === WRAP_MARK
}

function appendSplitting(rows: Span[][], { text, tone }: Span, from: number, width: number): number {
  let used = from
  let rest = text
  while (rest !== '') {
    if (used >= width) {
      rows.push([])
      used = 0
    }
    // Emit a double-width character even if the row is one cell wide, or the loop would never end.
    const head = cutToWidth(rest, width - used) || (used === 0 ? ([...rest][0] ?? rest) : '')
    if (head === '') {
      rows.push([])
      used = 0
      continue
    }
    appendSpan(rows, span(head, tone))
    used += textWidth(head)
    rest = rest.slice(head.length)
  }
  return used
}

function appendSpan(rows: Span[][], fragment: Span): void {
  const row = rows.at(-1)
  const last = row?.at(-1)
  if (row === undefined) return
  if (last?.tone === fragment.tone) row[row.length - 1] = span(last.text + fragment.text, fragment.tone)
  else row.push(fragment)
}

/** Splits spans into words. A word may consist of several spans, as in `**b**old`. */
function splitWords(spans: readonly Span[]): readonly (readonly Span[] | 'blank')[] {
  const words: (Span[] | 'blank')[] = []
  for (const { text, tone } of spans) {
    for (const [part] of text.matchAll(/\s+|\S+/g)) {
      const last = words.at(-1)
      if (/^\s/.test(part)) words.push('blank')
      else if (last === undefined || last === 'blank') words.push([span(part, tone)])
      else last.push(span(part, tone))
    }
  }
  return words
}
