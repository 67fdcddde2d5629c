/** Splits a lab file into front matter, headings, fenced blocks and prose, and lab blocks into steps. Line numbers start at 1. */
import { type MarkdownBlock, readBlocks } from '../../util/markdown/block-parser.ts'
import { findFrontMatter, splitLines } from '../../util/markdown/front-matter.ts'

export interface Fence {
  readonly kind: 'fence'
  /** The backticks or tildes that open the fence. */
  readonly mark: string
  readonly info: string
  readonly line: number
  readonly body: readonly string[]
  readonly bodyLine: number
  readonly closed: boolean
}

export type MarkdownPiece =
  | { readonly kind: 'front'; readonly text: string; readonly line: number; readonly closed: boolean }
  | { readonly kind: 'heading'; readonly level: number; readonly text: string; readonly line: number }
  | { readonly kind: 'prose'; readonly text: string; readonly line: number }
  | Fence

export function readMarkdown(text: string): MarkdownPiece[] {
  const lines = splitLines(text)
  const front = findFrontMatter(lines)
  const begin = front?.end ?? 0
  const pieces = new PieceCollector(lines, begin)
  pieces.take(readBlocks(lines.slice(begin)), false)
  const first: MarkdownPiece[] =
    front === null ? [] : [{ kind: 'front', text: front.lines.join('\n'), line: front.line, closed: front.closed }]
  return [...first, ...pieces.done()]
}

export function isLabFence(piece: MarkdownPiece): piece is Fence {
  return piece.kind === 'fence' && /^lab(?:\s|$)/i.test(piece.info)
}

/** Collects the headings, fenced blocks and prose of a lab file in order. Prose is everything else, kept verbatim. */
class PieceCollector {
  readonly #lines: readonly string[]
  readonly #offset: number
  readonly #pieces: MarkdownPiece[] = []
  /** Index of the first line that has not been collected yet. */
  #at: number

  constructor(lines: readonly string[], offset: number) {
    this.#lines = lines
    this.#offset = offset
    this.#at = offset
  }

  /**
   * Collects the pieces of the given Markdown blocks. Within a quote or list (`inside`), only lab and predict blocks are extracted; the
   * rest stays prose.
   */
  take(blocks: readonly MarkdownBlock[], inside: boolean): void {
    for (const block of blocks) {
      const line = block.line + this.#offset
      if (block.kind === 'quote') this.take(block.blocks, true)
      else if (block.kind === 'list') for (const item of block.items) this.take(item.blocks, true)
      else if (block.kind === 'heading' && !inside)
        this.#add(line, block.end, { kind: 'heading', level: block.level, text: block.text, line })
      else if (block.kind === 'fence' && (!inside || isLabOrPredict(block.info))) {
        const { kind, mark, info, body, closed } = block
        this.#add(line, block.end, { kind, mark, info, line, body, bodyLine: line + 1, closed })
      }
    }
  }

  done(): readonly MarkdownPiece[] {
    this.#prose(this.#lines.length)
    return this.#pieces
  }

  #add(line: number, end: number, piece: MarkdownPiece): void {
    this.#prose(line - 1)
    this.#pieces.push(piece)
    this.#at = end + this.#offset - 1
  }

  #prose(end: number): void {
    const lines = this.#lines.slice(this.#at, end)
    const first = lines.findIndex((line) => line.trim() !== '')
    if (first >= 0) this.#pieces.push({ kind: 'prose', text: lines.join('\n').trim(), line: this.#at + 1 })
  }
}

/** Whether a fence is `lab` or `predict`, ignoring case, so that a typo such as `Lab` is reported later instead of skipped. */
function isLabOrPredict(info: string): boolean {
  return /^(?:lab|predict)(?:\s|$)/i.test(info)
}

function parseOpeningFence(line: string): Pick<Fence, 'mark' | 'info'> | null {
  const [, mark = '', info = ''] = /^ {0,3}(`{3,}|~{3,})\s*([^`]*)$/.exec(line) ?? []
  return mark === '' ? null : { mark, info: info.trim() }
}

/**
 * Returns the line numbers at which lab blocks open inside this fence because it was left unclosed. Blocks inside a longer outer fence are
 * quoted on purpose, and do not count.
 */
export function swallowedBlockLines({ mark, body, bodyLine }: Fence): readonly number[] {
  return body.flatMap((text, at) => {
    const inner = parseOpeningFence(text)
    if (inner === null || !isLabOrPredict(inner.info)) return []
    return inner.mark[0] === mark[0] && inner.mark.length >= mark.length ? [bodyLine + at] : []
  })
}

/** An unparsed command line of a lab block, with the expected answer lines below it. */
export interface RawStep {
  readonly line: number
  /** The command text, without the `> ` prefix. */
  readonly source: string
  /** Length of the prefix before `source`, for error columns. */
  readonly before: number
  readonly expected: readonly { readonly line: number; readonly text: string }[]
}

export interface RawSteps {
  readonly steps: readonly RawStep[]
  /** Lines that are neither a command nor an expected answer. */
  readonly stray: readonly { readonly line: number; readonly text: string }[]
}

/**
 * Matches the `>` before a command, even if indented. An answer line that starts this way would look like a command, so it is saved as the
 * wildcard `*`.
 */
const COMMAND_PREFIX = /^\s*>(?:\s|$)/

export function readSteps(fence: Fence): RawSteps {
  const steps: { line: number; source: string; before: number; expected: { line: number; text: string }[] }[] = []
  const stray: { line: number; text: string }[] = []
  for (const [i, raw] of fence.body.entries()) {
    const line = fence.bodyLine + i
    const text = raw.trimEnd()
    if (text === '') continue
    const step = steps.at(-1)
    const command = COMMAND_PREFIX.exec(text)
    if (command !== null) steps.push({ line, source: text.slice(command[0].length), before: command[0].length, expected: [] })
    else if (step === undefined || text.trimStart().startsWith('>')) stray.push({ line, text })
    else step.expected.push({ line, text })
  }
  return { steps, stray }
}
