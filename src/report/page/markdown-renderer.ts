/** Renders a lesson's headings, paragraphs, lists, tables, quotes, code, emphasis and links as HTML, and the rest as plain text. */

import { type MarkdownBlock, readBlocks } from '../../util/markdown/block-parser.ts'
import { figureLabel } from '../../util/markdown/figure-label.ts'
import { findFrontMatter, splitLines } from '../../util/markdown/front-matter.ts'
import { EMPTY_HTML, type Html, html } from './html.ts'

export interface FenceText {
  readonly info: string
  /** One-based line number in the file. */
  readonly line: number
  readonly body: readonly string[]
}

type DrawFence = (fence: FenceText) => Html | null

/**
 * Renders Markdown as HTML. `fence` is called for each fenced code block, even a nested one. It returns HTML for a special block, or null
 * for ordinary code.
 */
export function renderMarkdown(text: string, fence: DrawFence): Html {
  const lines = splitLines(text)
  const front = findFrontMatter(lines)
  const begin = front?.closed === true ? front.end : 0
  return renderBlocks(readBlocks(lines.slice(begin)), ({ line, ...rest }) => fence({ ...rest, line: line + begin }))
}

function renderBlocks(blocks: readonly MarkdownBlock[], fence: DrawFence): Html {
  return html`${blocks.map((block) => renderBlock(block, fence))}`
}

function renderBlock(block: MarkdownBlock, fence: DrawFence): Html {
  switch (block.kind) {
    case 'heading':
      return renderHeading(block.level, block.text)
    case 'paragraph':
      return html`<p>${renderInline(block.text)}</p>
`
    case 'fence': {
      const { info, line, body } = block
      return fence({ info, line, body }) ?? code(body)
    }
    case 'code':
      return code(block.body)
    case 'quote':
      return html`<blockquote>${renderBlocks(block.blocks, fence)}</blockquote>`
    case 'list': {
      const items = block.items.map(
        (item) => html`<li>${renderListItem(item.blocks, fence)}</li>
`,
      )
      return block.ordered ? html`<ol>${items}</ol>` : html`<ul>${items}</ul>`
    }
    case 'table':
      return table(block.rows)
    case 'rule':
      return html`<hr/>`
    // HTML blocks are comments for the lesson's author, and are omitted.
    case 'html':
      return EMPTY_HTML
  }
}

function code(body: readonly string[]): Html {
  return html`<pre><code>${body.join('\n')}</code></pre>`
}

function renderHeading(level: number, text: string): Html {
  // Shift headings down two levels, because the page uses h1 and h2 itself.
  const depth = Math.min(6, level + 2)
  return html`<h${depth}${level === 1 ? html` class="lesson-title"` : null}>${renderInline(text)}</h${depth}>\n`
}

function renderListItem(blocks: readonly MarkdownBlock[], fence: DrawFence): Html {
  const [first] = blocks
  return blocks.length === 1 && first?.kind === 'paragraph' ? renderInline(first.text) : renderBlocks(blocks, fence)
}

function table([head = [], ...body]: readonly (readonly string[])[]): Html {
  return html`<table><thead><tr>${head.map((cell) => html`<th scope="col">${renderInline(cell)}</th>`)}</tr></thead>
<tbody>${body.map(
    (row) => html`<tr>${head.map((_, i) => html`<td>${renderInline(row[i] ?? '')}</td>`)}</tr>
`,
  )}</tbody></table>`
}

const INLINE =
  /(?<ticks>`+)(?<code>[^`].*?|)\k<ticks>(?!`)|<!--(?:(?!<!--).)*?-->|\*\*(?<strong>\S(?:[^*]*\S)?)\*\*|(?<![\w*])\*(?<em>\S(?:[^*]*\S)?)\*(?!\w)|(?<!\w)_(?<em2>\S(?:[^_]*\S)?)_(?!\w)|!\[(?<alt>[^[\]]*)\](?:\((?<source>(?:[^()]|\([^()]*\))*)\)|\[[^[\]]*\])|\[(?!!\[)(?<label>[^\]]+)\]\((?<target>[^)\s]+)\)/gs

export function renderInline(text: string): Html {
  const parts: Html[] = []
  let at = 0
  for (const found of text.matchAll(INLINE)) {
    parts.push(html`${text.slice(at, found.index)}`, renderInlineMatch(found.groups ?? {}))
    at = found.index + found[0].length
  }
  return html`${parts}${text.slice(at)}`
}

function renderInlineMatch({ code, strong, em, em2, alt, source, label, target }: Readonly<Record<string, string | undefined>>): Html {
  if (code !== undefined) return html`<code>${code}</code>`
  if (strong !== undefined) return html`<strong>${renderInline(strong)}</strong>`
  const emphasis = em ?? em2
  if (emphasis !== undefined) return html`<em>${renderInline(emphasis)}</em>`
  if (alt !== undefined) return html`<em>${figureLabel(alt, source)}</em>`
  // What remains without a label is an HTML comment.
  if (label === undefined || target === undefined) return EMPTY_HTML
  return /^https?:\/\//.test(target) ? html`<a href="${target}" rel="noreferrer">${renderInline(label)}</a>` : html`${renderInline(label)}`
}
