/**
 * Finds lab blocks that Markdown does not read as blocks. A lab that skipped one silently could pass although it must fail, so every line that
 * looks like the start of a block is accounted for, whatever the parser made of it.
 */
import { type Block, MAX_DEPTH, readBlocks } from '../../markdown/blocks.ts'
import { frontLines, splitLines } from '../../markdown/lines.ts'
import { asSeen } from './plain-line.ts'

export interface LostBlock {
  /** From 1. */
  readonly line: number
  readonly why: string
  /** True where Markdown shows the block as an example, which the author may have meant: that gets a note. The others are errors. */
  readonly shown: boolean
}

/** A well-formed opening fence, behind any markers of quotes and lists. */
const OPENING = /^[\s>*+\-\d.)]*(?:`{3,}|~{3,})\s*(?:lab|predict)(?:\s[^`]*)?$/i
/** Too few or wrong fence characters, text before the fence, or a backtick behind it. Counts only above a command, since prose can read so too. */
const MALFORMED_OPENING = /[`~'´‘’‛′ˋ｀]{2}\s*lab(?:\s[^`~'´‘’‛′ˋ｀]*)?$|^[\s>]*`{3,}\s*lab\s*`+\s*$/i
const ONE_LINE_BLOCK = /^\s*`{3,}\s*lab\s+>\s.*`\s*$/i
const COMMAND = /^\s*>\s*\S/
/** `lab` with a letter missing, added or swapped, or with punctuation as in `{.lab}` and `lab:`. */
const MISSPELT_NAME = /^\W*(?:\w?lab\w?|la|lb|ab|lba|alb|laab)(?![\w-])/i

export function lostBlocks(text: string): readonly LostBlock[] {
  const all = splitLines(text)
  const offset = frontLines(all)?.end ?? 0
  const lines = all.slice(offset)
  const lost = (blocks: readonly Block[], nested: boolean): readonly LostBlock[] =>
    blocks.flatMap((block) => {
      if (block.kind === 'quote') return lost(block.blocks, true)
      if (block.kind === 'list') return block.items.flatMap((item) => lost(item.blocks, true))
      return lostIn(block, lines, nested, offset)
    })
  return lost(readBlocks(lines), false).map((one) => ({ ...one, line: one.line + offset }))
}

/** `block` holds no other blocks. The lines in the result count from the end of the front matter, as those of `block` do. */
function lostIn(block: Block, lines: readonly string[], nested: boolean, offset: number): readonly LostBlock[] {
  const error = (line: number, why: string): LostBlock => ({ line, why, shown: false })
  const note = (line: number, why: string): LostBlock => ({ line, why, shown: true })
  const openings = openingsIn(block, lines)
  const begin = block.line + offset
  switch (block.kind) {
    case 'fence': {
      const inner = swallowedBy(block, openings).map((line) =>
        error(line, `this block begins inside the one of line ${begin}, which is not closed before it`),
      )
      const wrong = wrongName(block)
      return wrong === null ? inner : [error(block.line, wrong), ...inner]
    }
    case 'html': {
      const tag = /<(?:!--|[!?]|\w+>?)/.exec(block.text)?.[0] ?? '<'
      if (tag === '<!--') return lostInComment(block, lines, openings)
      if (block.closed && /^<pre/i.test(tag)) return openings.map((line) => note(line, `this block stands in <pre>, so it does not run`))
      return openings.map((line) => error(line, `this block is hidden by the ${tag} of line ${begin}; close that, or put it in backticks`))
    }
    case 'code':
      return openings.map((line) =>
        nested
          ? error(line, 'this block stands too far in, so it is read as an example; begin it below the first letter of the text above it')
          : note(line, 'this block is indented by four spaces or a tab, so it is an example and does not run'),
      )
    default:
      return openings.map((line) => error(line, whyProse(block, lines[line - 1] ?? '')))
  }
}

/** The lines of `block` that look like the start of a lab block. The first line of a fence is its own. */
function openingsIn(block: Block, lines: readonly string[]): readonly number[] {
  const found: number[] = []
  for (let line = block.kind === 'fence' ? block.line + 1 : block.line; line < block.end; line++) {
    const text = asSeen(lines[line - 1] ?? '')
    const malformed = MALFORMED_OPENING.test(text) && COMMAND.test(nextText(lines, line))
    if (malformed || OPENING.test(text) || ONE_LINE_BLOCK.test(text)) found.push(line)
  }
  return found
}

/** The first line behind `line` that is not blank. */
function nextText(lines: readonly string[], line: number): string {
  let at = line
  while (lines[at]?.trim() === '') at++
  return lines[at] ?? ''
}

function whyProse(block: Block, text: string): string {
  if (block.kind === 'paragraph' && block.tooDeep === true)
    return `this block stands in too many lists and quotes; the limit is ${MAX_DEPTH - 1} levels, and a list counts as two`
  return /^[\s>]*(?: {4}|\t)[`~]{3}/.test(text)
    ? 'this block stands too far in, so it is read as a part of the text above it; put an empty line before it and begin it at the margin'
    : 'this is read as text, not as a block; a block begins with ```lab on a line of its own'
}

type Of<Kind> = Extract<Block, { kind: Kind }>

/** A longer fence, or one of the other character, may show a lab. It was left open if it never ends, or if a fence like its own opens inside it. */
function swallowedBy({ mark, body, closed }: Of<'fence'>, openings: readonly number[]): readonly number[] {
  const reopened = body.some((text) => text.replace(/^ {0,3}/, '').startsWith(mark) && /^\s*(?:`+|~+)[^`~]+$/.test(text.trimEnd()))
  return closed && !reopened ? [] : openings
}

function wrongName({ info, body }: Of<'fence'>): string | null {
  const [word = ''] = info.split(/\s/, 1)
  if (word === 'lab' || word === 'predict') return null
  const plain = asSeen(word).normalize('NFKC').toLowerCase()
  if (plain === 'lab' || plain === 'predict') return `a block is called ${plain}, not ${word}`
  return MISSPELT_NAME.test(plain) && COMMAND.test(nextText(body, 0)) ? `a block is called lab, not ${word}` : null
}

/** A comment is the way to switch a block off. Only one that lacks its own end hides blocks by accident. */
function lostInComment({ line, end, closed }: Of<'html'>, lines: readonly string[], openings: readonly number[]): readonly LostBlock[] {
  const error = (why: string): readonly LostBlock[] => [{ line, why, shown: false }]
  if (!closed) return error('this comment is never closed with -->, so the rest of the file is part of it')
  const last = openings.at(-1)
  if (last === undefined) return []
  const rest = lines.slice(last - 1, end - 1).join('\n')
  if (/\n[ \t>]*<!--/.test(rest)) return error('this comment is not closed with --> before the next one begins, so it hides a block')
  return /\n.*(?:```|~~~)/.test(rest) ? [] : error('this comment ends inside a block; put --> on a line above or below the block')
}
