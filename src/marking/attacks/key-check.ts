/** Plays a challenge's own solution, so that `page` and `mark` refuse a challenge that its key cannot win, or that needs no attack. */

import { lineOf } from '../../language/challenge/challenge-rules.ts'
import type { Challenge, LabStep } from '../../language/lab-file/lab-file-types.ts'
import { idleMovesOf } from '../../runner/challenge/verify-challenge.ts'
import type { LabSource } from '../../runner/lab-loader.ts'
import { messageOf } from '../../util/error-message.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import { UsageError } from '../../util/usage-error.ts'
import { portableSourceOf } from '../portable-source.ts'
import { inTemporaryFolder } from '../temporary-folder.ts'
import type { AttackReplayer, ReplayResult } from './attack-replay.ts'

export type Round = 'attack' | 'repair'

/** Throws UsageError unless the key's own solution passes these rounds. After an abort it returns without a verdict. */
export async function checkOwnSolution(
  source: LabSource,
  challenge: Challenge,
  rounds: readonly Round[],
  replay: AttackReplayer,
  signal: AbortSignal,
): Promise<void> {
  const attack = challenge.attack.steps
  const why = await inTemporaryFolder(async (baseDir) => {
    const playLines = (lines: readonly string[]): Promise<ReplayResult> =>
      replay({ source: portableSourceOf(source), games: [{ lines, from: 'lab' }], baseDir }, signal)
    const play = (steps: readonly LabStep[]): Promise<ReplayResult> => playLines(steps.map(({ command }) => lineOf(command)))
    try {
      const result = await play([...attack, ...(challenge.repair?.block.steps ?? [])])
      const lost = rounds.find((round) => result[round].passed !== true)
      if (lost === undefined) {
        const isWonIdly = (await playLines(idleMovesOf(challenge))).attack.passed === true
        return isWonIdly ? 'waiting alone meets its goal' : undefined
      }
      // After a lost attack the repair is refused, which would distract from the cause.
      const { text, failedMoves = [] } = lost === 'attack' ? (await play(attack)).attack : result.repair
      return [`its own ${lost} does not pass: ${text}`, ...failedMoves].join('\n  ')
    } catch (error) {
      return `the replay of its own solution stopped: ${messageOf(error)}`
    }
  })
  if (why === undefined || signal.aborted) return
  const check = commandHint(`splitbrain run ${shellQuote(source.file)}`)
  throw new UsageError(
    `${source.file} cannot be the key of a challenge, because ${why}\nGive it a goal that needs an attack, put a winning solution into its todo blocks, and check it with: ${check}`,
  )
}
