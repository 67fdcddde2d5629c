/** Renders a lesson's headings, paragraphs, lists, tables, quotes, code, emphasis and links as HTML, and the rest as plain text. */

import { type MarkdownBlock, readBlocks } from '../../util/markdown/block-parser.ts'
import { figureLabel } from '../../util/markdown/figure-label.ts'
import { findFrontMatter, splitLines } from '../../util/markdown/front-matter.ts'
import { type Inline, type References, readInline, referencesIn, takeDefinitions } from '../../util/markdown/inline-parser.ts'
import { EMPTY_HTML, type Html, html } from './html.ts'

export interface FenceText {
  readonly info: string
  /** One-based line number in the file. */
  readonly line: number
  readonly body: readonly string[]
}

type DrawFence = (fence: FenceText) => Html | null

interface Context {
  readonly fence: DrawFence
  readonly references: References
}

/**
 * Renders Markdown as HTML. `fence` is called for each fenced code block, even a nested one. It returns HTML for a special block, or null
 * for ordinary code.
 */
export function renderMarkdown(text: string, fence: DrawFence): Html {
  const lines = splitLines(text)
  const front = findFrontMatter(lines)
  const begin = front?.closed === true ? front.end : 0
  const blocks = readBlocks(lines.slice(begin))
  return renderBlocks(blocks, { references: referencesIn(blocks), fence: ({ line, ...rest }) => fence({ ...rest, line: line + begin }) })
}

function renderBlocks(blocks: readonly MarkdownBlock[], context: Context): Html {
  return html`${blocks.map((block) => renderBlock(block, context))}`
}

function renderBlock(block: MarkdownBlock, context: Context): Html {
  const { fence, references } = context
  switch (block.kind) {
    case 'heading':
      return renderHeading(block.level, renderInline(block.text, references))
    case 'paragraph': {
      const text = takeDefinitions(block.text)
      return text === '' ? EMPTY_HTML : html`<p>${renderInline(text, references)}</p>\n`
    }
    case 'fence': {
      const { info, line, body } = block
      return fence({ info, line, body }) ?? code(body)
    }
    case 'code':
      return code(block.body)
    case 'quote':
      return html`<blockquote>${renderBlocks(block.blocks, context)}</blockquote>`
    case 'list': {
      const items = block.items.map(
        (item) => html`<li>${renderListItem(item.blocks, context)}</li>
`,
      )
      return block.ordered ? html`<ol>${items}</ol>` : html`<ul>${items}</ul>`
    }
    case 'table':
      return table(block.rows, references)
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

function renderHeading(level: number, title: Html): Html {
  // Shift headings down two levels, because the page uses h1 and h2 itself.
  const depth = Math.min(6, level + 2)
  return html`<h${depth}${level === 1 ? html` class="lesson-title"` : null}>${title}</h${depth}>\n`
}

function renderListItem(blocks: readonly MarkdownBlock[], context: Context): Html {
  const [first] = blocks
  return blocks.length === 1 && first?.kind === 'paragraph' ? renderInline(first.text, context.references) : renderBlocks(blocks, context)
}

function table([head = [], ...body]: readonly (readonly string[])[], references: References): Html {
  return html`<table><thead><tr>${head.map((cell) => html`<th scope="col">${renderInline(cell, references)}</th>`)}</tr></thead>
<tbody>${body.map(
    (row) => html`<tr>${head.map((_, i) => html`<td>${renderInline(row[i] ?? '', references)}</td>`)}</tr>
`,
  )}</tbody></table>`
}

export function renderInline(text: string, references: References = {}): Html {
  return html`${readInline(text, references).map(renderNode)}`
}

function renderNode(node: Inline): Html {
  switch (node.kind) {
    case 'text':
      return html`${node.text}`
    case 'code':
      return html`<code>${node.text}</code>`
    case 'break':
      return html`<br/>`
    case 'image':
      return html`<em>${figureLabel(node.alt, node.source)}</em>`
    case 'link': {
      const label = html`${node.children.map(renderNode)}`
      return /^https?:\/\//.test(node.target) ? html`<a href="${node.target}" rel="noreferrer">${label}</a>` : label
    }
    default:
      return html`<${node.kind}>${node.children.map(renderNode)}</${node.kind}>`
  }
}
