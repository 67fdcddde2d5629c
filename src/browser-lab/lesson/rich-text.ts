/** Turns a lesson's Markdown into a tree that the worker can post to the page, where `ui/lesson/Rich.tsx` draws it. */
import { existsSync, readFileSync } from 'node:fs'
import type { GlossaryEntry } from '../../protocol/mode.ts'
import { labsFolder } from '../../runner/bundled-labs.ts'
import { type MarkdownBlock, readBlocks } from '../../util/markdown/block-parser.ts'
import { splitLines } from '../../util/markdown/front-matter.ts'
import { type Inline, type References, readInline, referencesIn } from '../../util/markdown/inline-parser.ts'
import { visibleText } from './passages.ts'
import { createTermMarker, type RichTerm } from './term-marker.ts'

export { passagesOf } from './passages.ts'

export type RichText = readonly RichNode[]

export type RichNode =
  | string
  | { readonly kind: 'p' | 'blockquote' | 'ul' | 'li' | 'strong' | 'em' | 's' | 'code' | 'pre'; readonly children: RichText }
  | { readonly kind: 'ol'; readonly start: number; readonly children: RichText }
  | { readonly kind: 'br' | 'hr' }
  /** The first row is the header. */
  | { readonly kind: 'table'; readonly rows: readonly (readonly RichText[])[] }
  | { readonly kind: 'link'; readonly href: string; readonly children: RichText }
  | RichTerm
  | RichFigure

/** Names a figure. Its bytes stay in the page, and never reach the worker. */
export interface RichFigure {
  readonly kind: 'figure'
  readonly lesson: string
  readonly source: string
  readonly alt: string
}

export interface TextContext {
  /** The lesson's name in the page, such as `dynamo/cart`. */
  readonly lesson: string
  readonly mode: string
  /** The mode's own glossary, `mode.display?.glossary`. Without it, only the course's terms are explained. */
  readonly modeTerms?: readonly GlossaryEntry[] | undefined
  /** Is applied to every leaf of text or code. */
  substitute(text: string): string
}

const LINK_TARGET = /^(?:https?:\/\/|#(?:lesson|mode)=)/i
/** A short formula such as `R + W > N` stays on one line. */
const OPERATOR = /(?<=\w) ([=+<>≤≥×−]) (?=\w)/g

export function richBlocks(markdown: string, context: TextContext): RichText {
  return new PassageConverter(context).blocks(readBlocks(splitLines(markdown)))
}

/** With `hasControls` false, the result has no terms, links or figures, so it can go inside a button or a heading. */
export function richInline(markdown: string, context: TextContext, options: { readonly hasControls?: boolean } = {}): RichText {
  return new PassageConverter(context).inline(markdown, options.hasControls)
}

const referencesByLesson = new Map<string, References>()

/** A reference link may be defined anywhere in the lesson's file, and not only in the passage that uses it. */
function referencesOf(lesson: string): References {
  const file = `${labsFolder()}${lesson}.md`
  const references =
    referencesByLesson.get(lesson) ?? (existsSync(file) ? referencesIn(readBlocks(splitLines(readFileSync(file, 'utf8')))) : {})
  referencesByLesson.set(lesson, references)
  return references
}

class PassageConverter {
  readonly #context: TextContext
  readonly #markTerms: (text: string) => RichText

  constructor(context: TextContext) {
    this.#context = context
    this.#markTerms = createTermMarker(context)
  }

  blocks(blocks: readonly MarkdownBlock[]): RichText {
    return blocks.flatMap((block) => this.#block(block) ?? [])
  }

  inline(markdown: string, hasControls = true): RichText {
    const references = markdown.includes('[') ? referencesOf(this.#context.lesson) : {}
    return this.#spans(readInline(markdown, references), hasControls)
  }

  #block(block: MarkdownBlock): RichNode | null {
    switch (block.kind) {
      case 'heading':
        return { kind: 'p', children: [{ kind: 'strong', children: this.inline(block.text) }] }
      case 'paragraph':
      case 'html': {
        const children = this.inline(visibleText(block))
        return children.length === 0 ? null : { kind: 'p', children }
      }
      case 'fence':
      case 'code':
        return { kind: 'pre', children: [this.#context.substitute(block.body.join('\n'))] }
      case 'quote':
        return { kind: 'blockquote', children: this.blocks(block.blocks) }
      case 'list': {
        const children = block.items.map((item): RichNode => ({ kind: 'li', children: this.blocks(item.blocks) }))
        return block.ordered
          ? { kind: 'ol', start: Number.parseInt(block.items[0]?.marker ?? '1', 10), children }
          : { kind: 'ul', children }
      }
      case 'table':
        return { kind: 'table', rows: block.rows.map((row) => row.map((cell) => this.inline(cell))) }
      case 'rule':
        return { kind: 'hr' }
    }
  }

  #spans(nodes: readonly Inline[], hasControls: boolean): RichText {
    return nodes.flatMap((node) => this.#span(node, hasControls))
  }

  #span(node: Inline, hasControls: boolean): RichNode | RichText {
    const context = this.#context
    switch (node.kind) {
      case 'text': {
        const text = context.substitute(node.text.replaceAll('\n', ' ')).replace(OPERATOR, '\u00a0$1\u00a0')
        return hasControls ? this.#markTerms(text) : text
      }
      case 'code':
        return { kind: 'code', children: [context.substitute(node.text)] }
      case 'break':
        return { kind: 'br' }
      case 'image': {
        const alt = context.substitute(node.alt)
        return hasControls ? { kind: 'figure', lesson: context.lesson, source: node.source, alt } : alt
      }
      case 'link':
        // A figure is a button, which cannot be inside a link.
        if (!hasControls || !LINK_TARGET.test(node.target) || node.children.some(({ kind }) => kind === 'image'))
          return this.#spans(node.children, hasControls)
        return { kind: 'link', href: node.target, children: node.children.length === 0 ? [node.target] : this.#spans(node.children, false) }
      default:
        return { kind: node.kind, children: this.#spans(node.children, hasControls) }
    }
  }
}
