/** Answers a student's lines in a challenge: moves, looks, `hint`, `solution`, `moves`, `undo`, `reset`, and `set NAME=VALUE` for a repair. */

import { Mutex } from 'async-mutex'
import { type CommandOutcome, fail, ok, refused, report, unknown } from '../../lab/run/command-outcome.ts'
import type { Answer } from '../../language/answer-types.ts'
import { findRepair, isFree, lineOf, repairNameOf, whyNotMove } from '../../language/challenge/challenge-rules.ts'
import type { ParsedCommand } from '../../language/command-ast.ts'
import { parseLine } from '../../language/parser/command-parser.ts'
import { Attempt, type ChallengeLab } from '../../runner/challenge/attempt.ts'
import { describeTest, testRepair } from '../../runner/challenge/repair.ts'
import type { Move } from '../../runner/challenge/result-types.ts'
import { withoutUndoHint } from '../lessons/player/step-display.ts'
import { parseGameLine } from './game-lines.ts'
import { type GameState, isAssignment, newGame, roundOf } from './game-state.ts'
import { repairHeadline, rulesLines, SOLUTION_NOTE } from './game-text.ts'

export class Game {
  state: GameState
  readonly #on: ChallengeLab
  readonly #onChange: (state: GameState) => void
  readonly #turns = new Mutex()
  #pendingLines = 0
  #attempt: Attempt | null = null

  constructor(on: ChallengeLab, onChange: (state: GameState) => void) {
    this.#on = on
    this.#onChange = onChange
    this.state = newGame(on.challenge)
  }

  /** Rejects if the set-up fails, or already meets the goal. */
  async start(): Promise<void> {
    await this.#inTurn(() => this.#rewind([]))
  }

  /** Lines are answered in order, and none can be cancelled. Rejects with UsageError if the line is no command. */
  async do(line: string): Promise<Answer> {
    return { ms: 0, ...(await this.#inTurn(() => this.#answer(line.trim()))) }
  }

  async #inTurn<T>(work: () => Promise<T>): Promise<T> {
    this.#pendingLines++
    if (this.state.activity === 'waiting') this.#update({ activity: 'answering' })
    try {
      return await this.#turns.runExclusive(work)
    } finally {
      if (--this.#pendingLines === 0) this.#update({ activity: 'waiting' })
    }
  }

  #update(change: Partial<GameState>): void {
    this.state = { ...this.state, ...change }
    this.#onChange(this.state)
  }

  async #answer(line: string): Promise<CommandOutcome> {
    const { lab } = this.#on
    const own = parseGameLine(line)
    if (own?.kind === 'hint') return this.#hint()
    if (own?.kind === 'solution') return this.#solution()
    if (own?.kind === 'rules') return report(rulesLines(this.state))
    if (own?.kind === 'repair') return this.#repair(own.settings)
    const command = lab.parse(line)
    if (command.name === 'undo' || command.name === 'reset') return this.#takeBack(command.name)
    if (!isFree(command)) return this.#move(command)
    // A look asks the nodes, and may draw one at random. The replay before the next move undoes both.
    if (command.effect === 'look') this.#attempt = null
    return lab.execute(command)
  }

  #hint(): CommandOutcome {
    const { challenge, hintsShown } = this.state
    if (roundOf(this.state) !== 'attack') return refused('the hints are for the attack')
    if (hintsShown === challenge.hints.length) {
      const why = hintsShown === 0 ? 'this challenge has no hints' : 'there are no more hints'
      return refused(isAssignment(this.state) ? why : `${why}. If you are stuck, type "solution"`)
    }
    this.#update({ hintsShown: hintsShown + 1, movesAtHint: this.state.moves.length })
    return ok(`hint ${hintsShown + 1} of ${challenge.hints.length}`)
  }

  /** The known repair is shown only after a win, so that a student who needs help with the attack can still find it alone. */
  #solution(): CommandOutcome {
    const { challenge, solutionShown } = this.state
    if (isAssignment(this.state)) return refused('this is an assignment: only your teacher has the solution')
    const repair = roundOf(this.state) === 'attack' ? null : challenge.repair?.known
    const lines = challenge.attack.steps.map(({ command }) => lineOf(command))
    if (repair) lines.push(`set ${repairNameOf(repair)}`)
    if (lines.length > solutionShown.length) this.#update({ solutionShown: lines })
    return report(['The known solution, from the start:', ...lines.map((line) => `  ${line}`), SOLUTION_NOTE])
  }

  async #takeBack(how: 'undo' | 'reset'): Promise<CommandOutcome> {
    const { moves } = this.state
    const last = moves.at(-1)
    if (last === undefined) return refused('you have made no move yet')
    await this.#rewind(how === 'undo' ? moves.slice(0, -1) : [])
    return ok(how === 'undo' ? `took back: ${lineOf(last.command)}` : 'took back all moves')
  }

  async #rewind(moves: readonly Move[]): Promise<Attempt> {
    this.#update({ activity: 'replaying' })
    const attempt = await Attempt.replay(this.#on, moves)
    const isWonIdly = moves.length === 0 && attempt.goal.status === 'met'
    const mistake = attempt.setupFailure ?? (isWonIdly ? 'it meets the goal without any move' : null)
    if (mistake !== null) throw new Error(`the set-up of ${this.#on.file} is wrong: ${mistake}`)
    this.#attempt = attempt
    this.#update({ activity: 'answering', moves: attempt.moves, goal: attempt.goal, repair: null })
    return attempt
  }

  async #move(command: ParsedCommand): Promise<CommandOutcome> {
    const { challenge, moves } = this.state
    if (roundOf(this.state) !== 'attack') return refused('your attack has won. To try another one, take a move back, or start again')
    const made = moves.map((move) => lineOf(move.command))
    const why = whyNotMove(challenge, made, command)
    if (why !== null) return refused(why)
    const attempt = this.#attempt?.isStale === false ? this.#attempt : await this.#rewind(moves)
    const isRefused = (): boolean => attempt.moves[moves.length]?.answer?.status === 'refused'
    const onAnswer = (): void => {
      if (attempt === this.#attempt && this.state.activity === 'answering' && !isRefused()) this.#update({ moves: attempt.moves })
    }
    await attempt.move(command, { scripted: false, onAnswer })
    // A refused command is no move, so the time that it took is given back.
    if (isRefused()) await this.#rewind(moves)
    else this.#update({ moves: attempt.moves, goal: attempt.goal })
    const answer = attempt.moves.at(-1)?.answer ?? unknown('pending', 'the request goes on during your next moves')
    // The command that ends a fault need not be a move here.
    return answer.text === undefined ? answer : { ...answer, text: withoutUndoHint(answer.text) }
  }

  async #repair(settings: string): Promise<CommandOutcome> {
    const { challenge, moves } = this.state
    if (challenge.repair === null) return refused('the settings of this challenge are fixed')
    if (roundOf(this.state) === 'attack') return refused('an attack may not change the settings. Win first, and then repair the system')
    // `set` itself takes only the settings that can change in a running cluster.
    const parsed = parseLine(`reset ${settings}`, this.#on.lab.language)
    const choice = parsed.ok ? findRepair(challenge.repairs, parsed.command) : undefined
    if (choice === undefined) return refused(`choose one of these repairs: ${challenge.repairs.map(repairNameOf).join(', ')}`)
    this.#attempt = null
    this.#update({ activity: 'replaying' })
    const repair = await testRepair(this.#on, challenge.repair.service, choice, moves)
    this.#update({ activity: 'answering', repair, tries: [...this.state.tries, repair] })
    const failed = repair.tests.find(({ passed }) => passed === false) ?? repair.tests.find(({ passed }) => passed === null)
    return failed === undefined ? ok(repairHeadline(repair).text) : fail('repair', describeTest(failed))
  }
}
