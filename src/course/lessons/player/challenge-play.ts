/** The lesson player's part in a challenge: it hands the student's lines to the game, and follows the game's state. */

import { withPathsFrom } from '../../../lab/commands/saved-session.ts'
import type { ChallengeLab } from '../../../runner/challenge/attempt.ts'
import { Game } from '../../challenges/game.ts'
import { type GameState, roundOf } from '../../challenges/game-state.ts'
import { savedAttackOf } from '../../challenges/saved-attack.ts'
import type { NextLesson, PlayInput } from './state.ts'

export interface ChallengeHost {
  readonly title: string
  dispatch(input: PlayInput): void
  next(): NextLesson | null
}

/** Resolves when the student can make the first move. */
export function playChallenge(on: ChallengeLab, host: ChallengeHost): Promise<void> {
  const { lab, options } = on
  const cluster = { ...lab.setup, title: host.title }
  let next: NextLesson | null = null
  const game = new Game(on, (state: GameState) => {
    if (roundOf(state) === 'done') next ??= host.next()
    host.dispatch({ type: 'game', game: state, next })
  })
  lab.session.isPlayed = true
  lab.referee = (line) => game.do(line)
  lab.handout = (file) => savedAttackOf(game.state, withPathsFrom(file, options.mode, cluster))
  return game.start()
}
