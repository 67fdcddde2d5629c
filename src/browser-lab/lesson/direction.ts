/** Directs the page for a lesson's card: which of its parts are in sight, and what the picture highlights. */
import type { Variables } from '../../course/lessons/player/state.ts'
import type { Card } from './cards.ts'
import { withValues } from './command-text.ts'
import type { RichText } from './rich-text.ts'
import { hasShowComment, isDiagram, PAGE_PARTS, type PagePart, shownBy, VIEWS, type View } from './show-comment.ts'
import { subjectComment, wordsOf } from './subject-comments.ts'

const ENDPOINT = /\b[a-z]\d{1,2}\b/g
/** The student may go on alone from the last card, and after a planned violation the page tells her to click the verdict. */
const PARTS_OF_LAST_CARD: readonly PagePart[] = ['controls', 'verdict']

export interface Direction {
  /** The parts that the lesson has not introduced yet. */
  readonly hidden: readonly PagePart[]
  /** The views that the latest `show:` comment has chosen. */
  readonly views: readonly View[]
  /** The processes and clients that the picture has; empty for all. */
  readonly only: readonly string[]
  /** The picture has the panels whose title contains one of these texts, in lower case; empty for all. */
  readonly panels: readonly string[]
  /** The ids in the card's text, and its bold words in the singular, some of which are roles. */
  readonly named: readonly string[]
  /** Whether the text is about the panel with the nodes' data. */
  readonly namesData: boolean
  /** Whether the lesson has asked for the mode's own view, such as the ring. */
  readonly wantsModeView: boolean
  /** Whether it has, and the step has ended. A small picture then shows that view. */
  readonly wantsData: boolean
}

/** A lesson without a `show:` comment hides nothing. */
export function hiddenParts(cards: readonly Card[], index: number): readonly PagePart[] {
  if (!cards.some(({ passage }) => hasShowComment(passage))) return []
  const shown = cards
    .slice(0, index + 1)
    .flatMap(({ kind, passage }) => [...shownBy(passage), ...(kind === 'end' ? PARTS_OF_LAST_CARD : [])])
  return PAGE_PARTS.filter((part) => !shown.includes(part))
}

export function viewsOf(cards: readonly Card[], index: number): readonly View[] {
  const words = shownBy(cards.slice(0, index + 1).findLast(({ passage }) => hasShowComment(passage))?.passage ?? '')
  return VIEWS.filter((view) => words.includes(view))
}

/** An `only:` or `panels:` comment holds until the next of its kind. */
export function subjectOf(cards: readonly Card[], index: number, variables: Variables): Pick<Direction, 'only' | 'panels'> {
  const latest = (kind: 'only' | 'panels'): string => {
    const texts = cards.slice(0, index + 1).flatMap(({ passage }) => subjectComment(kind, passage) ?? [])
    return withValues(texts.at(-1) ?? '', variables).toLowerCase()
  }
  const titles = latest('panels').split(',')
  return { only: wordsOf(latest('only')), panels: titles.map((title) => title.trim()).filter(Boolean) }
}

/**
 * Returns the index of the block with which the card's diagram begins, or -1. That is the card's latest block, unless the lesson has
 * chosen the diagram earlier. The word `diagram` begins a new one, and an annotation alone continues it.
 */
export function diagramStartOf(cards: readonly Card[], index: number): number {
  const begins = (at: number): boolean =>
    shownBy(cards[at]?.passage ?? '').includes('diagram') || !isDiagram(viewsOf(cards, at)) || !isDiagram(viewsOf(cards, at - 1))
  const first = cards.findLastIndex((_, at) => at <= index && begins(at))
  return cards.findLastIndex(({ kind }, at) => at <= first && kind === 'block')
}

/** Whether the card's own comment names the nodes' data, or a part of them. */
export function namesData(card: Card): boolean {
  return shownBy(card.passage).some((part) => part === 'data' || part === 'clocks')
}

export function namesIn(text: RichText): readonly string[] {
  return text.flatMap((node): readonly string[] => {
    if (typeof node === 'string') return node.match(ENDPOINT) ?? []
    if (!('children' in node)) return []
    const inside = namesIn(node.children)
    return node.kind === 'strong' ? [...inside, plainText(node.children).toLowerCase().replace(/s$/, '')] : inside
  })
}

function plainText(text: RichText): string {
  return text.map((node) => (typeof node === 'string' ? node : node.kind === 'term' ? node.text : '')).join('')
}
