/** Splits a lesson's prose into passages, which the page shows one at a time. */
import { type MarkdownBlock, readBlocks } from '../../util/markdown/block-parser.ts'
import { splitLines } from '../../util/markdown/front-matter.ts'
import { takeDefinitions } from '../../util/markdown/inline-parser.ts'
import { hasShowComment } from './show-comment.ts'
import { hasSubjectComment } from './subject-comments.ts'

/** Two paragraphs share a passage if each has at most this many characters, which is two lines on a phone. */
const SHORT_PARAGRAPH = 100

/** Returns the Markdown of each passage: a paragraph, with the lists, tables, quotes and code that follow it. */
export function passagesOf(markdown: string): readonly string[] {
  const lines = splitLines(markdown)
  const passages: MarkdownBlock[][] = []
  for (const block of readBlocks(lines)) {
    if (block.kind === 'rule' || ('text' in block && visibleText(block) === '')) continue
    const last = passages.at(-1)
    if (last !== undefined && continues(last, block)) last.push(block)
    else passages.push([block])
  }
  const sourceOf = ({ line, end }: MarkdownBlock): string => lines.slice(line - 1, end - 1).join('\n')
  return passages.map((blocks) => blocks.map((block) => sourceOf(block).trimEnd()).join('\n\n'))
}

/** Returns a block's text without HTML comments and the definitions of reference links. */
export function visibleText({ kind, text }: Extract<MarkdownBlock, { text: string }>): string {
  if (kind === 'html') return text.replace(/<!(?=--).*?(?:-->|$)/gs, '').trim()
  return kind === 'paragraph' ? takeDefinitions(text) : text
}

function continues(passage: readonly MarkdownBlock[], block: MarkdownBlock): boolean {
  const last = passage.at(-1)
  if (!('text' in block) || last?.kind === 'heading') return true
  if (passage.length > 1 || last?.kind !== 'paragraph' || block.kind !== 'paragraph') return false
  // A figure needs most of the panel's height, so it shares a passage only with a short introduction.
  if (last.text.includes('![') || (block.text.includes('![') && !last.text.endsWith(':'))) return false
  // A paragraph that directs the picture must not change that of the card before.
  if (hasShowComment(block.text) || hasSubjectComment(block.text)) return false
  return Math.max(last.text.length, block.text.length) <= SHORT_PARAGRAPH
}
