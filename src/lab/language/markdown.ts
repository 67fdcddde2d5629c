/** What a lab needs of Markdown: front matter, headings, fences, and prose in between, with line numbers from 1. */
import { type Block, readBlocks } from '../../markdown/blocks.ts'
import { frontLines, splitLines } from '../../markdown/lines.ts'

export interface Fence {
  readonly kind: 'fence'
  /** The signs that open it. */
  readonly mark: string
  readonly info: string
  readonly line: number
  readonly body: readonly string[]
  /** The line of `body[0]`. */
  readonly bodyLine: number
  readonly closed: boolean
}

export type Piece =
  | { readonly kind: 'front'; readonly text: string; readonly line: number; readonly closed: boolean }
  | { readonly kind: 'heading'; readonly level: number; readonly text: string; readonly line: number }
  | { readonly kind: 'prose'; readonly text: string; readonly line: number }
  | Fence

export function readMarkdown(text: string): Piece[] {
  const lines = splitLines(text)
  const front = frontLines(lines)
  const begin = front?.end ?? 0
  const pieces = new Pieces(lines, begin)
  pieces.take(readBlocks(lines.slice(begin)), false)
  const first: Piece[] = front === null ? [] : [{ kind: 'front', text: front.lines.join('\n'), line: front.line, closed: front.closed }]
  return [...first, ...pieces.done()]
}

export function isLabFence(piece: Piece): piece is Fence {
  return piece.kind === 'fence' && /^lab(?:\s|$)/i.test(piece.info)
}

/** The first command or answer with letters beyond ASCII, or null: anywhere else a wrong letter changes nothing that runs. */
export function uncertainLine(text: string): number | null {
  for (const piece of readMarkdown(text)) {
    if (!isLabFence(piece)) continue
    const at = piece.body.findIndex((line) => /[^\x00-\x7f]/.test(line) && !/^\s*>\s*#/.test(line))
    if (at >= 0) return piece.bodyLine + at
  }
  return null
}

/** Blocks in the order of the text; what stands between headings and fences is prose, as it was written. */
class Pieces {
  readonly #lines: readonly string[]
  readonly #offset: number
  readonly #pieces: Piece[] = []
  /** The first line that is in no piece yet, from 0. */
  #at: number

  constructor(lines: readonly string[], offset: number) {
    this.#lines = lines
    this.#offset = offset
    this.#at = offset
  }

  /** `inside` a quote or a list only the blocks of a lab are pieces: other code and headings belong to the prose there. */
  take(blocks: readonly Block[], inside: boolean): void {
    for (const block of blocks) {
      const line = block.line + this.#offset
      if (block.kind === 'quote') this.take(block.blocks, true)
      else if (block.kind === 'list') for (const item of block.items) this.take(item.blocks, true)
      else if (block.kind === 'heading' && !inside)
        this.#add(line, block.end, { kind: 'heading', level: block.level, text: block.text, line })
      else if (block.kind === 'fence' && (!inside || meansLab(block.info))) {
        const { kind, mark, info, body, closed } = block
        this.#add(line, block.end, { kind, mark, info, line, body, bodyLine: line + 1, closed })
      }
    }
  }

  done(): readonly Piece[] {
    this.#prose(this.#lines.length)
    return this.#pieces
  }

  #add(line: number, end: number, piece: Piece): void {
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

/** A slip of the hand, `Lab`, is told by who reads the block. */
function meansLab(info: string): boolean {
  return /^(?:lab|predict)(?:\s|$)/i.test(info)
}

/** Null for a line that opens no fence. */
function opening(line: string): Pick<Fence, 'mark' | 'info'> | null {
  const [, mark = '', info = ''] = /^ {0,3}(`{3,}|~{3,})\s*([^`]*)$/.exec(line) ?? []
  return mark === '' ? null : { mark, info: info.trim() }
}

/** The lines where a block begins that this one swallowed, since nobody closed it. A longer fence shows a lab, and means to. */
export function blocksInside({ mark, body, bodyLine }: Fence): readonly number[] {
  return body.flatMap((text, at) => {
    const inner = opening(text)
    if (inner === null || !meansLab(inner.info)) return []
    return inner.mark[0] === mark[0] && inner.mark.length >= mark.length ? [bodyLine + at] : []
  })
}

/** A command line of a lab block with the answer lines below it, before any grammar. */
export interface RawStep {
  readonly line: number
  /** Without the `> `. */
  readonly source: string
  /** So many characters of the block's line stand before it. */
  readonly before: number
  readonly expected: readonly { readonly line: number; readonly text: string }[]
}

export interface RawSteps {
  readonly steps: readonly RawStep[]
  /** Lines that are neither a command nor below one. */
  readonly stray: readonly { readonly line: number; readonly text: string }[]
}

/** The sign before a command, which may stand further in. No answer line begins so: `asPattern` writes a star for it. */
const COMMAND = /^\s*>(?:\s|$)/

export function readSteps(fence: Fence): RawSteps {
  const steps: { line: number; source: string; before: number; expected: { line: number; text: string }[] }[] = []
  const stray: { line: number; text: string }[] = []
  for (const [i, raw] of fence.body.entries()) {
    const line = fence.bodyLine + i
    const text = raw.trimEnd()
    if (text === '') continue
    const step = steps.at(-1)
    const command = COMMAND.exec(text)
    if (command !== null) steps.push({ line, source: text.slice(command[0].length), before: command[0].length, expected: [] })
    else if (step === undefined || text.trimStart().startsWith('>')) stray.push({ line, text })
    else step.expected.push({ line, text })
  }
  return { steps, stray }
}
