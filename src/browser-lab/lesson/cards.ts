/** Divides a lesson into cards, of which the page shows one at a time, and finds the player's place among them. */
import { currentPartIndex } from '../../course/lessons/player/position.ts'
import type { PlayState } from '../../course/lessons/player/state.ts'
import { passagesOf } from './rich-text.ts'

export interface Card {
  /** `feedback` gives the answer to a question, after the block that shows it. `end` has the final review and the verdict. */
  readonly kind: 'text' | 'block' | 'question' | 'feedback' | 'end'
  /** The index of its part of the lesson. */
  readonly at: number
  readonly heading: string
  /** The Markdown of its text. A block and the end take the passage directly before them, if there is one. */
  readonly passage: string
}

/** A challenge has a single card. */
export function cardsOf({ lesson: { parts, title }, game }: PlayState): readonly Card[] {
  if (game !== undefined) return [{ kind: 'block', at: parts.indexOf(game.challenge.attack), heading: title, passage: '' }]
  const cards: Card[] = []
  const unrevealed: number[] = []
  let heading = title
  const add = (kind: Card['kind'], at: number, passage = ''): void => void cards.push({ kind, at, heading, passage })
  const takePassage = (at: number): string =>
    cards.at(-1)?.kind === 'text' && cards.at(-1)?.at === at - 1 ? (cards.pop()?.passage ?? '') : ''
  const reveal = (): void => {
    for (const at of unrevealed.splice(0)) add('feedback', at)
  }
  for (const [at, part] of parts.entries()) {
    if (part.kind === 'heading') heading = part.text
    else if (part.kind === 'prose') {
      // A code block is a part of its own, but belongs to the passage that introduces it.
      for (const passage of passagesOf(`${takePassage(at)}\n\n${part.text}`)) add('text', at, passage)
    } else if (part.kind === 'predict') {
      add('question', at)
      unrevealed.push(at)
    } else {
      add('block', at, takePassage(at))
      reveal()
    }
  }
  reveal()
  add('end', parts.length, takePassage(parts.length))
  return cards
}

/** Returns the index of the card at which the player waits or works. The student cannot read beyond it. */
export function frontierOf(cards: readonly Card[], state: PlayState): number {
  return state.game === undefined ? cardOfPart(cards, currentPartIndex(state)) : 0
}

/** Returns the index of the latest card on which the student has acted; -1 before the first action. */
export function latestActionOf(cards: readonly Card[], state: PlayState): number {
  const { phase, blocks, predictions } = state
  const isUntouched =
    phase.kind === 'opening' ||
    phase.kind === 'ready' ||
    (phase.kind === 'asking' && phase.again === undefined) ||
    (phase.kind === 'doing' && !phase.typed)
  if (!isUntouched) return frontierOf(cards, state)
  // A retry returns to an earlier block, but keeps the answers to later questions.
  const current = currentPartIndex(state)
  return cardOfPart(cards, Math.max(...[...blocks.keys(), ...predictions.keys()].filter((at) => at < current)))
}

function cardOfPart(cards: readonly Card[], at: number): number {
  return cards.findIndex((card) => card.at === at)
}
