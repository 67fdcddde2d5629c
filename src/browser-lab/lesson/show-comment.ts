/** Reads the comments with which a lesson introduces the parts of the page. */
import { splitLines } from '../../util/markdown/front-matter.ts'

/** The parts that a lesson can introduce with `<!-- show: PART … -->`. docs/guides/browser.md#directing-a-lesson says what each is. */
export const PAGE_PARTS = ['health', 'verdict', 'data', 'terms', 'timers', 'messages', 'clocks', 'controls', 'details'] as const
export type PagePart = (typeof PAGE_PARTS)[number]

/** The views that the same comment can choose. They hold until the next comment. */
const DIAGRAM_VIEWS = ['diagram', 'lamport', 'vectors', 'chain', 'replies'] as const
export const VIEWS = ['cluster', 'quorums', ...DIAGRAM_VIEWS] as const
export type View = (typeof VIEWS)[number]

export const SHOW_WORDS: readonly string[] = [...PAGE_PARTS, ...VIEWS]

const SHOW_COMMENT = /<!--\s*show:([^<>]*)-->/gi

export function isDiagram(views: readonly string[]): boolean {
  return DIAGRAM_VIEWS.some((view) => views.includes(view))
}

/** Returns the words of a lab's `show:` comments that name no part. */
export function unknownParts(labText: string): readonly { readonly line: number; readonly word: string }[] {
  const known: readonly string[] = ['', ...SHOW_WORDS]
  return splitLines(labText).flatMap((text, at) => shownBy(text).flatMap((word) => (known.includes(word) ? [] : { line: at + 1, word })))
}

/** An empty comment gives one empty word. */
export function shownBy(markdown: string): string[] {
  return [...markdown.matchAll(SHOW_COMMENT)].flatMap(([, parts = '']) => parts.toLowerCase().split(/[\s,]+/))
}

export function hasShowComment(markdown: string): boolean {
  return shownBy(markdown).length > 0
}
