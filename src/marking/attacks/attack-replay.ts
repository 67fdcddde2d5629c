/** Plays a student's lines in the teacher's challenge, and judges the best attack and one repair. It must run on a simulated computer. */

import { bundledCourse } from '../../course/bundled-course.ts'
import { Game } from '../../course/challenges/game.ts'
import { parseGameLine } from '../../course/challenges/game-lines.ts'
import type { GameState } from '../../course/challenges/game-state.ts'
import { choiceOf, triedNames } from '../../course/challenges/repair-choice.ts'
import { Lab } from '../../lab/lab.ts'
import { formatAnswer } from '../../language/answers/answer-format.ts'
import { isFree, lineOf } from '../../language/challenge/challenge-rules.ts'
import { parseLine } from '../../language/parser/command-parser.ts'
import { whyUnmet } from '../../runner/challenge/goal.ts'
import { describeTest } from '../../runner/challenge/repair.ts'
import type { Move, RepairResult } from '../../runner/challenge/result-types.ts'
import { runOptionsForLab } from '../../runner/run-labs.ts'
import { plural } from '../../util/plural.ts'
import { UsageError } from '../../util/usage-error.ts'
import { loadSource, type PortableSource } from '../portable-source.ts'

/** The limit on the work for one submission. A move is one step. A new cluster is one, plus one for each move that is made again. */
const MAX_STEPS = 1_000
/** A repair runs the service test twice, the known attack, and the student's. Repeats of the last are not counted. */
const CLUSTERS_PER_REPAIR = 4

/** The lines of one link or lab. */
export interface SubmittedGame {
  readonly lines: readonly string[]
  /** A lab names its choice of repair last. A link hands in the one that the page has named. */
  readonly from: 'lab' | 'link'
}

export interface ReplayRequest {
  readonly source: PortableSource
  readonly games: readonly SubmittedGame[]
  readonly baseDir: string
  readonly maxSteps?: number
}

export interface RoundResult {
  /** Null if the lab cannot tell. */
  readonly passed: boolean | null
  readonly text: string
  /** In a lost attack, a sentence for each move that was not answered with `ok`. */
  readonly failedMoves?: readonly string[]
}

export interface ReplayResult {
  readonly attack: RoundResult
  /** The repair that is handed in. */
  readonly repair: RoundResult
  readonly firstRepair: RoundResult
  /** The number of different repairs that were tried. */
  readonly tries: number
}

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
  await using lab = await Lab.open(options)
  lab.session.isPlayed = true
  const game = new Game({ lab, file: source.file, challenge: labRun.challenge, options, signal: lab.stopped }, () => {})
  await game.start()
  return await playAll(game, lab, request, signal)
}

async function playAll(game: Game, lab: Lab, { games, maxSteps = MAX_STEPS }: ReplayRequest, signal: AbortSignal): Promise<ReplayResult> {
  let attack: RoundResult = { passed: false, text: 'no move was made' }
  let whyNoRepair = 'no repair was tried'
  let choice: RepairResult | undefined
  let fewestMoves = Number.POSITIVE_INFINITY
  let steps = 0
  let isCutShort = false
  for (const { lines, from } of games) {
    const earlierTries = game.state.tries.length
    let firstRefusal: string | null = null
    for (const line of game.state.moves.length === 0 ? lines : ['reset', ...lines]) {
      signal.throwIfAborted()
      isCutShort = steps > maxSteps
      if (isCutShort) break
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
      if (moves.length < before.moves.length) firstRefusal = null
      if (goal.status !== 'met') firstRefusal ??= refusal
      else whyNoRepair = refusal ?? whyNoRepair
    }
    const tries = game.state.tries.slice(earlierTries)
    choice = (from === 'lab' ? tries.at(-1) : choiceOf(tries)) ?? choice
    if (isCutShort) break
    if (attack.passed !== true) attack = bestOf(attack, lossOf(game.state, firstRefusal))
  }
  if (attack.passed !== true) whyNoRepair = 'a repair counts only after a winning attack'
  const hasAsked = games.some(({ lines }) => lines.some((line) => parseGameLine(line)?.kind === 'solution'))
  if (hasAsked) attack = { ...attack, text: `${attack.text}; asked for the solution` }
  const { tries } = game.state
  const result: ReplayResult = {
    attack,
    repair: repairResultOf(choice, whyNoRepair),
    firstRepair: repairResultOf(tries[0], whyNoRepair),
    tries: triedNames(tries).length,
  }
  return isCutShort ? cutShort(result, maxSteps) : result
}

/** What has passed stays. Anything else might have passed in the lines that were not played. */
function cutShort({ attack, repair, firstRepair, tries }: ReplayResult, maxSteps: number): ReplayResult {
  const stopped: RoundResult = {
    passed: null,
    text: `the replay passes the limit of ${maxSteps} steps. Ask for a saved lab, or a link without the earlier tries`,
  }
  return { attack: bestOf(attack, stopped), repair: bestOf(repair, stopped), firstRepair: tries === 0 ? stopped : firstRepair, tries }
}

/** Returns why the line was refused, or null. Free commands are skipped: they cannot change the run, and some write files. */
async function playLine(game: Game, lab: Lab, line: string): Promise<string | null> {
  const parsed = parseLine(line.trim(), lab.language)
  const isHelp = ['hint', 'solution'].includes(parseGameLine(line)?.kind ?? '')
  if ((parsed.ok && isFree(parsed.command)) || isHelp) return null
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
  const text = `no win ${after}: ${whyUnmet(goal)}${refusal === null ? '' : `; ${refusal}`}`
  return { passed: false, text, failedMoves: failedMovesOf(moves) }
}

function failedMovesOf(moves: readonly Move[]): readonly string[] {
  const failed = moves.flatMap(({ command, answer }) =>
    answer === null || answer.status === 'ok' ? [] : [`"${lineOf(command)}" was answered: ${formatAnswer(answer, command.name).join(' ')}`],
  )
  const mayLackClient = failed.length > 0 && moves.some(({ command }) => command.name === 'isolate')
  return mayLackClient
    ? [...failed, '"isolate" also cuts a node off from the clients. "partition n1 | n2 n3" cuts only between nodes']
    : failed
}

function repairResultOf(repair: RepairResult | undefined, whyNone: string): RoundResult {
  if (repair === undefined) return { passed: false, text: whyNone }
  const { name, tests } = repair
  const open = tests.find(({ passed }) => passed === false) ?? tests.find(({ passed }) => passed === null)
  return open === undefined ? { passed: true, text: `${name} holds` } : { passed: open.passed, text: `with ${name}, ${describeTest(open)}` }
}
