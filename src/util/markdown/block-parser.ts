/**
 * Parses Markdown into CommonMark blocks and GitHub tables, leaving inline markup as written. Unlike CommonMark, it also parses blocks that
 * directly follow an HTML line such as `<details>`; otherwise lab commands there would be skipped silently. The content of comments,
 * `<pre>`, `<script>` and the like is still not parsed.
 */
import MarkdownIt, { type Token } from 'markdown-it'

/** A Markdown block. `line` is its first line and `end` the line after its last, both from 1. */
export type MarkdownBlock = { readonly line: number; readonly end: number } & (
  | { readonly kind: 'heading'; readonly level: number; readonly text: string }
  /** A paragraph. `tooDeep` marks a line that was kept as plain text because its nesting reached `MAX_DEPTH`. */
  | { readonly kind: 'paragraph'; readonly text: string; readonly tooDeep?: true }
  | FencedCode
  | { readonly kind: 'code'; readonly body: readonly string[] }
  /** An HTML comment or an element such as `<pre>`, whose content is not parsed. `closed` is false if its end marker is missing. */
  | { readonly kind: 'html'; readonly text: string; readonly closed: boolean }
  | { readonly kind: 'quote'; readonly blocks: readonly MarkdownBlock[] }
  /** A list. Each item's `marker` is `-`, or a number such as `2.` in a numbered list. */
  | {
      readonly kind: 'list'
      readonly ordered: boolean
      readonly items: readonly { readonly marker: string; readonly blocks: readonly MarkdownBlock[] }[]
    }
  | { readonly kind: 'table'; readonly rows: readonly (readonly string[])[] }
  | { readonly kind: 'rule' }
)

export interface FencedCode {
  readonly kind: 'fence'
  /** The backticks or tildes that open the fence. */
  readonly mark: string
  readonly info: string
  /** The content lines, without the prefixes and indentation of enclosing quotes and lists. */
  readonly body: readonly string[]
  readonly closed: boolean
}

/** Maximum nesting of quotes and lists, which bounds the parser's recursion. A list and its item count as two levels. */
export const MAX_DEPTH = 40
const RAW_HTML_START = /^\s*<(?:[!?]|(?:pre|script|style|textarea)(?:[\s>]|$))/i
/** Matches an HTML block that has its end marker: a comment, declaration, `<pre>` or the like (CommonMark's block types 1 to 5). */
const CLOSED_HTML = /^\s*(?:<!(?=--).*-->|<\?.*>|<!\[.*\]\]>|<![a-z].*>|<\w.*<\/(?:pre|script|style|textarea)>)/is

const library = new MarkdownIt({ html: true, maxNesting: Number.POSITIVE_INFINITY })
const parser = library.block
// The library exports no single rule, so this parser has only the one that is needed.
const htmlRuler = new MarkdownIt.ParserBlock().ruler
htmlRuler.enableOnly('html_block')
parser.ruler.disable('reference')
parser.ruler.at(
  'html_block',
  (state, line, end, silent) => {
    const text = state.src.slice(state.bMarks[line], state.eMarks[line])
    return RAW_HTML_START.test(text) && htmlRuler.getRules('').some((rule) => rule(state, line, end, silent))
  },
  { alt: ['paragraph', 'reference', 'blockquote'] },
)
// Keep text that is nested too deeply as plain lines. With its own `maxNesting` limit, markdown-it would drop the rest of the text.
parser.ruler.before('table', 'too_deep', (state, line) => {
  if (state.level < MAX_DEPTH) return false
  const token = state.push('too_deep', '', 0)
  token.content = state.getLines(line, line + 1, state.blkIndent, false).trim()
  token.map = [line, line + 1]
  state.line = line + 1
  return true
})

/** Parses lines into Markdown blocks. The lines must not contain line terminators. */
export function readBlocks(lines: readonly string[]): readonly MarkdownBlock[] {
  const tokens: Token[] = []
  parser.parse(`${lines.join('\n')}\n`, library, {}, tokens)
  return blocksOf(buildTree(tokens))
}

/** Replaces each quote and list with the blocks inside it. */
export function leafBlocks(blocks: readonly MarkdownBlock[]): readonly MarkdownBlock[] {
  return blocks.flatMap((block) => {
    if (block.kind === 'list') return block.items.flatMap((item) => leafBlocks(item.blocks))
    return block.kind === 'quote' ? leafBlocks(block.blocks) : block
  })
}

interface TokenNode {
  readonly token: Token
  readonly children: readonly TokenNode[]
}

function buildTree(tokens: readonly Token[]): readonly TokenNode[] {
  const top: TokenNode[] = []
  const open: TokenNode[][] = [top]
  for (const token of tokens) {
    if (token.nesting < 0) {
      open.pop()
      continue
    }
    const children: TokenNode[] = []
    open.at(-1)?.push({ token, children })
    if (token.nesting > 0) open.push(children)
  }
  return top
}

function blocksOf(nodes: readonly TokenNode[]): readonly MarkdownBlock[] {
  return nodes.flatMap((node) => blockOf(node) ?? [])
}

function blockOf({ token, children }: TokenNode): MarkdownBlock | null {
  const [from, to] = token.map ?? [0, 0]
  const position = { line: from + 1, end: to + 1 }
  switch (token.type) {
    case 'heading_open':
      return { ...position, kind: 'heading', level: Number(token.tag.slice(1)), text: textOf(children) }
    case 'paragraph_open':
      return { ...position, kind: 'paragraph', text: textOf(children) }
    case 'too_deep':
      return { ...position, kind: 'paragraph', text: token.content, tooDeep: true }
    case 'fence': {
      const body = token.content.split('\n').slice(0, -1)
      return { ...position, kind: 'fence', mark: token.markup, info: token.info.trim(), body, closed: to - from > body.length + 1 }
    }
    case 'code_block':
      return { ...position, kind: 'code', body: token.content.replace(/\n+$/, '').split('\n') }
    case 'html_block':
      return { ...position, kind: 'html', text: token.content, closed: CLOSED_HTML.test(token.content) }
    case 'blockquote_open':
      return { ...position, kind: 'quote', blocks: blocksOf(children) }
    case 'bullet_list_open':
    case 'ordered_list_open': {
      const items = children.map((item) => ({ marker: `${item.token.info}${item.token.markup}`, blocks: blocksOf(item.children) }))
      return { ...position, kind: 'list', ordered: token.type === 'ordered_list_open', items }
    }
    case 'table_open':
      return {
        ...position,
        kind: 'table',
        rows: children.flatMap((part) => part.children.map((row) => row.children.map((cell) => textOf(cell.children)))),
      }
    case 'hr':
      return { ...position, kind: 'rule' }
    default:
      return null
  }
}

function textOf(nodes: readonly TokenNode[]): string {
  return nodes.map(({ token }) => token.content).join('')
}
