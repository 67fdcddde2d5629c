/** Chooses the inputs that take a lesson to a later card. They are ordinary inputs, so a link repeats the run. */
import type { PlayState } from '../../course/lessons/player/state.ts'
import type { Input } from '../run/recording.ts'
import { type Card, frontierOf } from './cards.ts'
import { pendingTask } from './shown-steps.ts'

/**
 * Runs each step up to the card and the card's own, and passes each question before it without an answer. Returns null at the card, and
 * where only the user can decide: at an exercise, after a failure, and after changes to the cluster.
 */
export function inputTowards(cards: readonly Card[], index: number, state: PlayState): Input | null {
  const frontier = frontierOf(cards, state)
  const { kind } = cards[frontier] ?? {}
  if (state.game !== undefined || frontier > index) return null
  if (kind === 'question') return frontier < index ? { type: 'pass' } : null
  const task = pendingTask(state)
  if (task !== undefined) return { type: 'try', line: task.command }
  return kind === 'block' && state.phase.kind === 'ready' ? { type: 'advance' } : null
}
