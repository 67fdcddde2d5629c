/**
 * The blocks of a Markdown text as CommonMark has them, and tables as GitHub has them. Words inside a block stay as written: whoever shows them reads
 * their emphasis and links.
 *
 * One thing is not CommonMark: right below a line of HTML such as `<details>`, where CommonMark wants an empty line first, blocks are blocks. Else a
 * lab there would be skipped without a word. Comments, `<pre>`, `<script>` and the like hide what is in them, as they should.
 */
import type MarkdownIt from 'markdown-it'
import ParserBlock from 'markdown-it/lib/parser_block.mjs'
import htmlBlock from 'markdown-it/lib/rules_block/html_block.mjs'
import type Token from 'markdown-it/lib/token.mjs'

/** `line` and `end`: the first line, and the one behind the last; from 1. */
export type Block = { readonly line: number; readonly end: number } & (
  | { readonly kind: 'heading'; readonly level: number; readonly text: string }
  /** `tooDeep`: a line at `MAX_DEPTH`, which is kept as text whatever it holds. */
  | { readonly kind: 'paragraph'; readonly text: string; readonly tooDeep?: true }
  | FencedCode
  /** Only indented. */
  | { readonly kind: 'code'; readonly body: readonly string[] }
  /** A comment and the like, which hides what is in it. `closed`: false if it lacks its end marker. */
  | { readonly kind: 'html'; readonly text: string; readonly closed: boolean }
  | { readonly kind: 'quote'; readonly blocks: readonly Block[] }
  /** `sign`: `-`, or `2.` in a numbered list. */
  | {
      readonly kind: 'list'
      readonly ordered: boolean
      readonly items: readonly { readonly sign: string; readonly blocks: readonly Block[] }[]
    }
  | { readonly kind: 'table'; readonly rows: readonly (readonly string[])[] }
  | { readonly kind: 'rule' }
)

export interface FencedCode {
  readonly kind: 'fence'
  /** The signs that open it. */
  readonly mark: string
  readonly info: string
  /** Without what belongs to the quotes, lists and blanks that the fence stands in. */
  readonly body: readonly string[]
  readonly closed: boolean
}

/** Levels of quotes and lists inside each other; a list and its item are two. Bounds the parser's recursion. */
export const MAX_DEPTH = 40
const HIDING = /^\s*<(?:[!?]|(?:pre|script|style|textarea)(?:[\s>]|$))/i
/** CommonMark's HTML blocks 1 to 5, each with its end marker. */
const CLOSED_HTML = /^\s*(?:<!(?=--).*-->|<\?.*>|<!\[.*\]\]>|<![a-z].*>|<\w.*<\/(?:pre|script|style|textarea)>)/is

const parser = new ParserBlock()
parser.ruler.disable('reference')
parser.ruler.at(
  'html_block',
  (state, line, end, silent) => {
    const text = state.src.slice(state.bMarks[line], state.eMarks[line])
    return HIDING.test(text) && htmlBlock(state, line, end, silent)
  },
  { alt: ['paragraph', 'reference', 'blockquote'] },
)
// At its own limit, `maxNesting`, markdown-it drops the rest of the text. This rule takes one line at a time in its place.
parser.ruler.before('table', 'too_deep', (state, line) => {
  if (state.level < MAX_DEPTH) return false
  const token = state.push('too_deep', '', 0)
  token.content = state.getLines(line, line + 1, state.blkIndent, false).trim()
  token.map = [line, line + 1]
  state.line = line + 1
  return true
})
/** What the rules for blocks ask of the whole library. */
const library = { options: { html: true, maxNesting: Number.POSITIVE_INFINITY }, block: parser } as unknown as MarkdownIt

/** Lines end with a line feed alone. */
export function readBlocks(lines: readonly string[]): readonly Block[] {
  const tokens: Token[] = []
  parser.parse(`${lines.join('\n')}\n`, library, {}, tokens)
  return blocksOf(nested(tokens))
}

interface Node {
  readonly token: Token
  readonly children: readonly Node[]
}

/** The library's list has one token where a block opens and one where it ends. */
function nested(tokens: readonly Token[]): readonly Node[] {
  const top: Node[] = []
  const open: Node[][] = [top]
  for (const token of tokens) {
    if (token.nesting < 0) {
      open.pop()
      continue
    }
    const children: Node[] = []
    open.at(-1)?.push({ token, children })
    if (token.nesting > 0) open.push(children)
  }
  return top
}

function blocksOf(nodes: readonly Node[]): readonly Block[] {
  return nodes.flatMap((node) => blockOf(node) ?? [])
}

function blockOf({ token, children }: Node): Block | null {
  const [from, to] = token.map ?? [0, 0]
  const place = { line: from + 1, end: to + 1 }
  switch (token.type) {
    case 'heading_open':
      return { ...place, kind: 'heading', level: Number(token.tag.slice(1)), text: wordsIn(children) }
    case 'paragraph_open':
      return { ...place, kind: 'paragraph', text: wordsIn(children) }
    case 'too_deep':
      return { ...place, kind: 'paragraph', text: token.content, tooDeep: true }
    case 'fence': {
      const body = token.content.split('\n').slice(0, -1)
      return { ...place, kind: 'fence', mark: token.markup, info: token.info.trim(), body, closed: to - from > body.length + 1 }
    }
    case 'code_block':
      return { ...place, kind: 'code', body: token.content.replace(/\n+$/, '').split('\n') }
    case 'html_block':
      return { ...place, kind: 'html', text: token.content, closed: CLOSED_HTML.test(token.content) }
    case 'blockquote_open':
      return { ...place, kind: 'quote', blocks: blocksOf(children) }
    case 'bullet_list_open':
    case 'ordered_list_open': {
      const items = children.map((item) => ({ sign: `${item.token.info}${item.token.markup}`, blocks: blocksOf(item.children) }))
      return { ...place, kind: 'list', ordered: token.type === 'ordered_list_open', items }
    }
    case 'table_open':
      return {
        ...place,
        kind: 'table',
        rows: children.flatMap((part) => part.children.map((row) => row.children.map((cell) => wordsIn(cell.children)))),
      }
    case 'hr':
      return { ...place, kind: 'rule' }
    default:
      return null
  }
}

function wordsIn(nodes: readonly Node[]): string {
  return nodes.map(({ token }) => token.content).join('')
}
