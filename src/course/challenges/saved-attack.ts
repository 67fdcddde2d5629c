/** Writes a student's attack as an ordinary lab. `run` plays it on real processes, and `mark` reads the moves and the repair from it. */

import { lineOf } from '../../language/challenge/challenge-rules.ts'
import { DEFAULT_LIMIT_MS } from '../../language/lab-file/front-matter.ts'
import type { LabStep } from '../../language/lab-file/lab-file-types.ts'
import { frontMatter, type SessionToSave } from '../../language/lab-file/session-export.ts'
import type { Move, RepairResult } from '../../runner/challenge/result-types.ts'
import { formatDuration } from '../../util/units.ts'
import { type GameState, hasSeenSolution } from './game-state.ts'
import { choiceOf, triedNames } from './repair-choice.ts'

/** The comment on a `wait` that stands for the pause after a move, and is no move itself. */
export const PAUSE_COMMENT = '# pause'
/** The start of the comment that names the repair for `mark`. `run` does not test it. */
export const REPAIR_COMMENT = '# repair: '
/** The start of a comment that names a repair that was tried, so that `mark` can count them. */
export const TRY_COMMENT = '# tried: '
/** The start of the comment that tells `mark` of the line `solution`. */
export const ASKED_COMMENT = '# asked for: '

export type AttackedCluster = Pick<SessionToSave, 'title' | 'mode' | 'nodes' | 'seed' | 'settings'>

export function savedAttackOf(game: GameState, cluster: AttackedCluster): string {
  const { challenge, moves, tries } = game
  const pause = `> wait ${formatDuration(challenge.pauseMs)} ${PAUSE_COMMENT}`
  const attackMs = moves.reduce((sum, { answer }) => sum + (answer?.ms ?? 0) + challenge.pauseMs, 0)
  const settings = [...cluster.settings, { name: 'checks', value: 'none' }, { name: 'saved-attack', value: 'true' }]
  const asked = hasSeenSolution(game) ? [`> ${ASKED_COMMENT}solution`] : []
  const sections = [
    frontMatter({ ...cluster, settings }, DEFAULT_LIMIT_MS / 2 + 2 * attackMs),
    '## The set-up',
    ...challenge.setup.map(({ steps }) => fence('lab', steps.flatMap(stepLines))),
    '## The attack',
    fence('lab todo attack', [...asked, pause, ...moves.flatMap((move) => [...moveLines(move), pause]), ...repairLines(tries)]),
    '## The goal',
    `This lab passes if the attack meets its goal: ${challenge.goal}`,
    fence('lab check attack', challenge.check.steps.flatMap(stepLines)),
  ]
  return `${sections.join('\n\n')}\n`
}

function repairLines(tries: readonly RepairResult[]): readonly string[] {
  const choice = choiceOf(tries)
  if (choice === undefined) return []
  const names = triedNames(tries)
  const tried = names.length > 1 ? names.map((name) => `> ${TRY_COMMENT}${name}`) : []
  return [...tried, `> ${REPAIR_COMMENT}${choice.name}`]
}

function fence(head: string, lines: readonly string[]): string {
  return [`\`\`\`${head}`, ...lines, '```'].join('\n')
}

function stepLines({ command, expected }: LabStep): readonly string[] {
  return [`> ${lineOf(command)}`, ...expected]
}

/** On real processes a failure may have another code, and only the goal decides. */
function moveLines({ command, answer }: Move): readonly string[] {
  return [`> ${lineOf(command)}`, ...(answer?.status === 'ok' ? [] : ['*'])]
}
