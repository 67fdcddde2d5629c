/** Plays a student's lines in the teacher's challenge, and keeps the best result. It must run on a simulated computer. */

import { whyUnmet } from '../../../lab/challenge/goal.ts'
import { describeTest } from '../../../lab/challenge/repair.ts'
import type { RepairResult } from '../../../lab/challenge/result-types.ts'
import { Lab } from '../../../lab/lab.ts'
import { isFree } from '../../../lab/language/challenge/challenge-rules.ts'
import { parseLine } from '../../../lab/language/parser/command-parser.ts'
import { runOptionsForLab } from '../../../lab/suites/run-labs.ts'
import { UsageError } from '../../../lab/usage-error.ts'
import { plural } from '../../../util/plural.ts'
import { bundledCourse } from '../../bundled-course.ts'
import { Game } from '../../challenges/game.ts'
import { parseGameLine } from '../../challenges/game-lines.ts'
import type { GameState } from '../../challenges/game-state.ts'
import { loadSource, type PortableSource } from '../portable-source.ts'

/** The limit on the work for one submission. A move is one step. A new cluster is one, plus one for each move that is made again. */
const MAX_STEPS = 1_000
/** A repair runs the service test twice, the known attack, and the student's. */
const CLUSTERS_PER_REPAIR = 4

export interface ReplayRequest {
  readonly source: PortableSource
  /** The lines of each link or saved lab of one submission. */
  readonly games: readonly (readonly string[])[]
  readonly baseDir: string
  readonly maxSteps?: number
}

export interface RoundResult {
  /** Null if the lab cannot tell. */
  readonly passed: boolean | null
  readonly text: string
}

export type ReplayResult = Readonly<Record<'attack' | 'repair', RoundResult>>

export type AttackReplayer = (request: ReplayRequest, signal: AbortSignal) => Promise<ReplayResult>

/** A pass beats an undecided result, which beats a failure. Of two equal results, the later one counts. */
function bestOf(earlier: RoundResult, later: RoundResult): RoundResult {
  const rankOf = ({ passed }: RoundResult): number => [false, null, true].indexOf(passed)
  return rankOf(later) >= rankOf(earlier) ? later : earlier
}

export const replayAttacks: AttackReplayer = async (request, signal) => {
  const { baseDir } = request
  const source = await loadSource(request.source)
  const [labRun] = source.lab.runs
  if (labRun?.challenge === undefined) throw new Error(`${source.file} is no challenge`)
  const options = runOptionsForLab({ source, labRun }, { seed: null, patience: 1, baseDir, course: bundledCourse })
  const lab = await Lab.open(options)
  try {
    lab.session.isPlayed = true
    const game = new Game({ lab, file: source.file, challenge: labRun.challenge, options, signal: lab.stopped }, () => {})
    await game.start()
    return await playAll(game, lab, request, signal)
  } finally {
    await lab.close()
  }
}

async function playAll(game: Game, lab: Lab, { games, maxSteps = MAX_STEPS }: ReplayRequest, signal: AbortSignal): Promise<ReplayResult> {
  let attack: RoundResult = { passed: false, text: 'no move was made' }
  let repair: RoundResult = { passed: false, text: 'no repair was tried' }
  let hasTestedRepair = false
  let fewestMoves = Number.POSITIVE_INFINITY
  let steps = 0
  for (const lines of games) {
    let firstRefusal: string | null = null
    for (const line of game.state.moves.length === 0 ? lines : ['reset', ...lines]) {
      signal.throwIfAborted()
      if (steps > maxSteps) {
        const stopped = {
          passed: null,
          text: `the replay passes the limit of ${maxSteps} steps. Ask for a saved lab, or a link without the earlier tries`,
        }
        return { attack: bestOf(attack, stopped), repair: bestOf(repair, stopped) }
      }
      const [before, cluster] = [game.state, lab.run]
      const refusal = await playLine(game, lab, line)
      const { moves, goal, repair: tested } = game.state
      const isNewRepair = tested !== null && tested !== before.repair
      if (lab.run !== cluster) steps += (1 + moves.length) * (isNewRepair ? CLUSTERS_PER_REPAIR : 1)
      else if (moves.length > before.moves.length) steps++
      if (goal.status === 'met' && moves.length < fewestMoves) {
        fewestMoves = moves.length
        attack = {
          passed: true,
          text: `won in ${plural(fewestMoves, 'move')}${fewestMoves < before.challenge.best ? ', fewer than the key' : ''}`,
        }
      }
      if (isNewRepair) repair = bestOf(repair, repairResultOf(tested))
      hasTestedRepair ||= isNewRepair
      if (moves.length < before.moves.length) firstRefusal = null
      if (goal.status !== 'met') firstRefusal ??= refusal
      else if (refusal !== null && !hasTestedRepair) repair = { passed: false, text: refusal }
    }
    if (attack.passed !== true) attack = bestOf(attack, lossOf(game.state, firstRefusal))
  }
  return {
    attack,
    repair: attack.passed === true ? repair : { passed: attack.passed, text: 'a repair counts only after a winning attack' },
  }
}

/** Returns why the line was refused, or null. Free commands are skipped: they cannot change the run, and some write files. */
async function playLine(game: Game, lab: Lab, line: string): Promise<string | null> {
  const parsed = parseLine(line.trim(), lab.language)
  if ((parsed.ok && isFree(parsed.command)) || parseGameLine(line)?.kind === 'hint') return null
  try {
    const { status, text } = await game.do(line)
    return status === 'refused' ? `"${line}" was refused: ${text}` : null
  } catch (error) {
    if (!(error instanceof UsageError)) throw error
    return `"${line}" is no command: ${error.message}`
  }
}

/** An undecided goal, such as that of an attack without a read, was no win on the student's screen either. */
function lossOf({ moves, goal }: GameState, refusal: string | null): RoundResult {
  if (moves.length === 0) return { passed: false, text: refusal ?? 'no move was made' }
  const after = `after ${plural(moves.length, 'move')}`
  return { passed: false, text: `no win ${after}: ${whyUnmet(goal)}${refusal === null ? '' : `; ${refusal}`}` }
}

function repairResultOf({ name, tests }: RepairResult): RoundResult {
  const open = tests.find(({ passed }) => passed === false) ?? tests.find(({ passed }) => passed === null)
  return open === undefined ? { passed: true, text: `${name} holds` } : { passed: open.passed, text: `with ${name}, ${describeTest(open)}` }
}
