/** Lists the figures that a lab's text shows. Those in comments and code do not count, so they are never published. */
import { leafBlocks, type MarkdownBlock, readBlocks } from '../../util/markdown/block-parser.ts'
import { parseCheckboxChoice } from '../../util/markdown/checkbox-choice.ts'
import { findFrontMatter, splitLines } from '../../util/markdown/front-matter.ts'
import { type Inline, readInline, referencesIn } from '../../util/markdown/inline-parser.ts'
import { visibleText } from '../lesson/passages.ts'

export interface FigureUse {
  readonly source: string
  /** The line number in the file, from 1. */
  readonly line: number
}

export function figureUsesIn(labText: string): readonly FigureUse[] {
  if (!labText.includes('![')) return []
  const lines = splitLines(labText)
  const blocks = readBlocks(lines.fill('', 0, findFrontMatter(lines)?.end ?? 0))
  const references = referencesIn(blocks)
  return leafBlocks(blocks).flatMap((block) => {
    const images = textsOf(block).flatMap((text) => imagesIn(readInline(text, references)))
    const blockLines = lines.slice(block.line - 1, block.end - 1)
    // The parser gives no positions within a block.
    return images.map(({ source, alt }) => {
      const offsets = [`(${source}`, `![${alt}`].map((part) => blockLines.findIndex((line) => line.includes(part)))
      return { source, line: block.line + (offsets.find((offset) => offset >= 0) ?? 0) }
    })
  })
}

/** Headings and a question's choices show only the alternative text of an image. */
function textsOf(block: MarkdownBlock): readonly string[] {
  if (block.kind === 'paragraph' || block.kind === 'html') return [visibleText(block)]
  if (block.kind === 'table') return block.rows.flat()
  if (block.kind !== 'fence') return []
  if (/^predict(?:\s|$)/.test(block.info)) return [block.body.filter((line) => parseCheckboxChoice(line) === null).join(' ')]
  return /^lab(?:\s|$)/.test(block.info) ? block.body.filter((line) => /^\s*>\s*#/.test(line)) : []
}

function imagesIn(nodes: readonly Inline[]): readonly Extract<Inline, { kind: 'image' }>[] {
  return nodes.flatMap((node) => ('children' in node ? imagesIn(node.children) : node.kind === 'image' ? node : []))
}
