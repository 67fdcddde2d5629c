/** Finds apparent lab blocks that Markdown does not parse as blocks, because silently skipping one could make a failing lab pass. */
import { MAX_DEPTH, type MarkdownBlock, readBlocks } from '../../util/markdown/block-parser.ts'
import { findFrontMatter, splitLines } from '../../util/markdown/front-matter.ts'
import { normalizeForComparison } from '../parser/unicode-normalizer.ts'

export interface SkippedBlock {
  /** The line number, from 1. */
  readonly line: number
  readonly why: string
  /** Whether Markdown displays the block as a code example. The author may intend that, so it is reported as a warning instead of an error. */
  readonly shown: boolean
}

/** Matches a well-formed opening fence, after any quote or list markers. */
const OPENING = /^[\s>*+\-\d.)]*(?:`{3,}|~{3,})\s*(?:lab|predict)(?:\s[^`]*)?$/i
/** Matches a malformed opening fence. Ordinary prose can match too, so a match counts only if a command follows it. */
const MALFORMED_OPENING = /[`~'´‘’‛′ˋ｀]{2}\s*lab(?:\s[^`~'´‘’‛′ˋ｀]*)?$|^[\s>]*`{3,}\s*lab\s*`+\s*$/i
const ONE_LINE_BLOCK = /^\s*`{3,}\s*lab\s+>\s.*`\s*$/i
const COMMAND = /^\s*>\s*\S/
/** Matches `lab` with a letter missing, added or swapped, or with punctuation as in `{.lab}` and `lab:`. */
const MISSPELT_NAME = /^\W*(?:\w?lab\w?|la|lb|ab|lba|alb|laab)(?![\w-])/i

/** The names with which an author marks a fence as an example. */
const EXAMPLE_NAME = /^(?:text|markdown|md)$/i
const SHELL_NAME = /^(?:(?:ba|z|fi)?sh|shell|console|powershell|cmd)$/i
/** Matches the lines that are commands of both a shell and the lab, where `kill 3` names the node n3. */
const SHELL_COMMAND = /^(?:(?:kill|sleep)\s+[-%\d]|(?:exec|wait|help|set|let|history)\b)/
const SHELL_PROMPT = /^\s*[$%] /

/** With `isCommand`, also finds the fences that hold commands but are not named `lab`. */
export function findSkippedBlocks(text: string, isCommand?: (line: string) => boolean): readonly SkippedBlock[] {
  const all = splitLines(text)
  const offset = findFrontMatter(all)?.end ?? 0
  const lines = all.slice(offset)
  const findIn = (blocks: readonly MarkdownBlock[], nested: boolean): readonly SkippedBlock[] =>
    blocks.flatMap((block, at) => {
      if (block.kind === 'quote' && isCommand !== undefined && continuesLabBlock(blocks[at - 1], lines[block.line - 1] ?? '', isCommand))
        return [
          {
            line: block.line,
            shown: true,
            why: 'this command stands after the end of the block, so it does not run. Move the closing ``` below it',
          },
        ]
      if (block.kind === 'quote') return findIn(block.blocks, true)
      if (block.kind === 'list') return block.items.flatMap((item) => findIn(item.blocks, true))
      const skipped = skippedInLeaf(block, lines, nested, offset)
      if (skipped.length > 0 || isCommand === undefined) return skipped
      return block.kind === 'fence' ? commandsInOtherFence(block, isCommand) : strayLines(block, lines, isCommand)
    })
  return findIn(readBlocks(lines), false).map((skipped) => ({ ...skipped, line: skipped.line + offset }))
}

/** Finds would-be lab blocks inside a Markdown block that has no child blocks. Line numbers count from the end of the front matter. */
function skippedInLeaf(block: MarkdownBlock, lines: readonly string[], nested: boolean, offset: number): readonly SkippedBlock[] {
  const error = (line: number, why: string): SkippedBlock => ({ line, why, shown: false })
  const note = (line: number, why: string): SkippedBlock => ({ line, why, shown: true })
  const openings = openingsIn(block, lines)
  const begin = block.line + offset
  switch (block.kind) {
    case 'fence': {
      const inner = swallowedBy(block, openings).map((line) =>
        error(line, `this block begins inside the block of line ${begin}; close that block first`),
      )
      const wrong = wrongName(block)
      return wrong === null ? inner : [error(block.line, wrong), ...inner]
    }
    case 'html': {
      const tag = /<(?:!--|[!?]|\w+>?)/.exec(block.text)?.[0] ?? '<'
      if (tag === '<!--') return skippedInComment(block, lines, openings)
      if (block.closed && /^<pre/i.test(tag)) return openings.map((line) => note(line, `this block is nested in <pre>, so it does not run`))
      return openings.map((line) =>
        error(
          line,
          `this block does not run, because it is inside the HTML tag ${tag} of line ${begin}. Close the tag, or put the tag in backticks`,
        ),
      )
    }
    case 'code':
      return openings.map((line) =>
        nested
          ? error(line, 'this block is indented too far, so it is read as an example; begin it below the first letter of the text above it')
          : note(line, 'this block is indented by four spaces or a tab, so it is an example and does not run'),
      )
    default:
      return openings.map((line) => error(line, explainReadAsProse(block, lines[line - 1] ?? '')))
  }
}

/** Returns the lines of `block` that look like the start of a lab block, excluding a fence's own first line. */
function openingsIn(block: MarkdownBlock, lines: readonly string[]): readonly number[] {
  const found: number[] = []
  for (let line = block.kind === 'fence' ? block.line + 1 : block.line; line < block.end; line++) {
    const text = normalizeForComparison(lines[line - 1] ?? '')
    const malformed = MALFORMED_OPENING.test(text) && COMMAND.test(nextText(lines, line))
    if (malformed || OPENING.test(text) || ONE_LINE_BLOCK.test(text)) found.push(line)
  }
  return found
}

function nextText(lines: readonly string[], line: number): string {
  let at = line
  while (lines[at]?.trim() === '') at++
  return lines[at] ?? ''
}

function explainReadAsProse(block: MarkdownBlock, text: string): string {
  if (block.kind === 'paragraph' && block.tooDeep === true)
    return `this block is nested in too many lists and quotes; the limit is ${MAX_DEPTH - 1} levels, and a list counts as two`
  return /^[\s>]*(?: {4}|\t)[`~]{3}/.test(text)
    ? 'this block is indented too far, so it is read as a part of the text above it; put an empty line before it and begin it at the margin'
    : 'this is read as text, not as a block; a block begins with ```lab on a line of its own'
}

type BlockOfKind<Kind> = Extract<MarkdownBlock, { kind: Kind }>

/**
 * Returns the line numbers of lab blocks that a fence hides by mistake: the fence is never closed, or a fence with the same marker opens
 * inside it.
 */
function swallowedBy({ mark, body, closed }: BlockOfKind<'fence'>, openings: readonly number[]): readonly number[] {
  const reopened = body.some((text) => text.replace(/^ {0,3}/, '').startsWith(mark) && /^\s*(?:`+|~+)[^`~]+$/.test(text.trimEnd()))
  return closed && !reopened ? [] : openings
}

/** Returns what follows the prompt of a lab file or of the screen, in each line that has one. */
function typedIn(lines: readonly string[]): string[] {
  return lines.flatMap((text) => /^\s*[>❯]\s*(\S.*)/.exec(text)?.[1]?.trim() ?? [])
}

/** Finds commands that are indented as code, and the front matter of a second lab. */
function strayLines(block: MarkdownBlock, lines: readonly string[], isCommand: (line: string) => boolean): readonly SkippedBlock[] {
  const own = lines.slice(block.line - 1, block.end - 1)
  const note = (why: string): SkippedBlock[] => [{ line: block.line, shown: true, why }]
  if (block.kind === 'code' && typedIn(own).some(isCommand)) return note('these indented commands do not run. Put them in a ```lab block')
  const isFrontMatter = block.kind === 'heading' && lines[block.line - 2]?.trim() === '---' && own.some((text) => /^mode:/i.test(text))
  return isFrontMatter
    ? note('this front matter has no effect, because a file holds one lab. Move the second lab to a file of its own')
    : []
}

/** Markdown reads a command as a quote if its block was closed too early. */
function continuesLabBlock(previous: MarkdownBlock | undefined, line: string, isCommand: (line: string) => boolean): boolean {
  return previous?.kind === 'fence' && /^lab(?:\s|$)/.test(previous.info) && isCommand(line.replace(/^\s*>/, '').trim())
}

/** A fence with a shell prompt is a terminal session, and one with a fence inside quotes a lab file. Both are examples. */
function commandsInOtherFence({ info, body, line }: BlockOfKind<'fence'>, isCommand: (line: string) => boolean): readonly SkippedBlock[] {
  const [word = ''] = info.split(/\s/, 1)
  if (word === 'lab' || word === 'predict' || EXAMPLE_NAME.test(word)) return []
  if (body.some((text) => SHELL_PROMPT.test(text) || OPENING.test(text))) return []
  if (word === 'check' || word === 'todo') return [{ line, shown: true, why: `this block does not run. Begin it with \`\`\`lab ${info}` }]
  const typed = typedIn(body)
  if (!typed.some((text) => !(SHELL_NAME.test(word) && SHELL_COMMAND.test(text)) && isCommand(text))) return []
  return [{ line, shown: true, why: 'the commands in this block do not run. Begin it with ```lab, or with ```text if it is an example' }]
}

function wrongName({ info, body }: BlockOfKind<'fence'>): string | null {
  const [word = ''] = info.split(/\s/, 1)
  if (word === 'lab' || word === 'predict') return null
  const plain = normalizeForComparison(word).normalize('NFKC').toLowerCase()
  if (plain === 'lab' || plain === 'predict') return `this block must be named ${plain}, not ${word}`
  return MISSPELT_NAME.test(plain) && COMMAND.test(nextText(body, 0)) ? `this block must be named lab, not ${word}` : null
}

/**
 * Checks the lab blocks inside an HTML comment. Commenting a block out is supported, so this reports only a comment that is not closed
 * properly.
 */
function skippedInComment(
  { line, end, closed }: BlockOfKind<'html'>,
  lines: readonly string[],
  openings: readonly number[],
): readonly SkippedBlock[] {
  const error = (why: string): readonly SkippedBlock[] => [{ line, why, shown: false }]
  if (!closed) return error('this comment is never closed with -->, so the rest of the file is part of it')
  const last = openings.at(-1)
  if (last === undefined) return []
  const rest = lines.slice(last - 1, end - 1).join('\n')
  if (/\n[ \t>]*<!--/.test(rest)) return error('this comment is not closed with --> before the next one begins, so it hides a block')
  return /\n.*(?:```|~~~)/.test(rest) ? [] : error('this comment ends inside a block; put --> on a line above or below the block')
}
