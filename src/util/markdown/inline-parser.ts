/** Parses inline Markdown, and the definitions of reference links. HTML comments are dropped; other HTML and entities stay text. */
import MarkdownIt, { type Token } from 'markdown-it'
import { leafBlocks, MAX_DEPTH, type MarkdownBlock } from './block-parser.ts'

export type Inline =
  | { readonly kind: 'text' | 'code' | 'break'; readonly text: string }
  /** `mark` is the delimiter as written, such as `**`. */
  | { readonly kind: 'strong' | 'em' | 's'; readonly mark: string; readonly children: readonly Inline[] }
  /** `target` is unchecked: each renderer decides which addresses it links to. */
  | { readonly kind: 'link'; readonly target: string; readonly children: readonly Inline[] }
  | { readonly kind: 'image'; readonly source: string; readonly alt: string }

/** The definitions of a document, such as `[label]: target`, by normalised label. */
export type References = Record<string, { readonly href: string; readonly title: string }>

/** Matches an image's file name up to the end of the destination. It may contain pairs of parentheses, as in `Screenshot (2).png`. */
const IMAGE_PATH = /^(?:[^\n<>"()]|\([^\n()]*\))+?\.(?:svg|png|jpe?g|gif|webp)(?=\s*(?:[)"']|$))/i
const MAX_PATH_LENGTH = 300

/** This instance of markdown-it keeps the addresses of links as written. */
const library = Object.assign(new MarkdownIt({ html: true, maxNesting: MAX_DEPTH }), {
  normalizeLink: String,
  normalizeLinkText: String,
  validateLink: () => true,
})
const { inline: inlineParser, block: definitionParser, helpers } = library
// The build leaves out the tables of entities.
inlineParser.ruler.disable('entity')
definitionParser.ruler.enableOnly(['reference', 'paragraph'])

const { parseLinkDestination } = helpers
// Unlike CommonMark, the path of an image may have spaces, as many editors allow.
helpers.parseLinkDestination = (text, start, end) => {
  const strict = parseLinkDestination(text, start, end)
  const path = IMAGE_PATH.exec(text.slice(start, Math.min(end, start + MAX_PATH_LENGTH)))?.[0]
  return path?.includes(' ') ? { ...strict, ok: true, pos: start + path.length, str: path } : strict
}

export function readInline(text: string, references: References = {}): readonly Inline[] {
  const tokens: Token[] = []
  inlineParser.parse(text, library, { references }, tokens)
  return buildTree(tokens)
}

/** Returns what follows the definitions at the start of a paragraph, and adds them to `references`. A footnote (`[^1]:`) stays text. */
export function takeDefinitions(paragraph: string, references: References = {}): string {
  if (!/^\[(?!\^)/.test(paragraph)) return paragraph
  const tokens: Token[] = []
  definitionParser.parse(paragraph, library, { references }, tokens)
  return tokens.map(({ content }) => content).join('')
}

export function referencesIn(blocks: readonly MarkdownBlock[]): References {
  const references: References = {}
  for (const block of leafBlocks(blocks)) if (block.kind === 'paragraph') takeDefinitions(block.text, references)
  return references
}

export function plainText(nodes: readonly Inline[]): string {
  return nodes.map((node) => ('children' in node ? plainText(node.children) : node.kind === 'image' ? node.alt : node.text)).join('')
}

function buildTree(tokens: readonly Token[]): readonly Inline[] {
  const top: Inline[] = []
  const open: Inline[][] = [top]
  for (const token of tokens) {
    const siblings = open.at(-1) ?? top
    if (token.nesting < 0) open.pop()
    else if (token.nesting === 0) appendLeaf(siblings, leafOf(token))
    // The library does not limit the nesting of emphasis, and the renderers are recursive.
    else if (open.length > MAX_DEPTH) open.push(siblings)
    else {
      const children: Inline[] = []
      if (token.tag === 'a') siblings.push({ kind: 'link', target: String(token.attrGet('href')), children })
      else siblings.push({ kind: token.tag as 'strong' | 'em' | 's', mark: token.markup, children })
      open.push(children)
    }
  }
  return top
}

function leafOf(token: Token): Inline {
  switch (token.type) {
    case 'code_inline':
      return { kind: 'code', text: token.content }
    case 'image':
      return { kind: 'image', source: String(token.attrGet('src')), alt: plainText(buildTree(token.children ?? [])) }
    case 'hardbreak':
      return { kind: 'break', text: '\n' }
    case 'softbreak':
      return { kind: 'text', text: '\n' }
    case 'html_inline':
      return { kind: 'text', text: token.content.startsWith('<!--') ? '' : token.content }
    default:
      return { kind: 'text', text: token.content }
  }
}

function appendLeaf(siblings: Inline[], leaf: Inline): void {
  const last = siblings.at(-1)
  if (leaf.kind === 'text' && last?.kind === 'text') siblings[siblings.length - 1] = { kind: 'text', text: last.text + leaf.text }
  else if (leaf.kind !== 'text' || leaf.text !== '') siblings.push(leaf)
}
