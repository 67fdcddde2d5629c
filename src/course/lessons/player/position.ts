import { nextStopIndex } from './reducer.ts'
import type { PlayState } from './state.ts'

/** Returns the index of the block or question at which the player is, or `parts.length` at the end. */
export function currentPartIndex({ phase, lesson, until }: PlayState): number {
  switch (phase.kind) {
    case 'opening':
      return nextStopIndex(lesson, until ?? 0)
    case 'rebuilding':
      return nextStopIndex(lesson, phase.plan.to)
    case 'judging':
    case 'done':
    case 'broken':
      return lesson.parts.length
    case 'asking':
      return phase.again === undefined ? phase.at : lesson.parts.length
    default:
      return phase.at
  }
}
