/**
 * One attempt at a challenge: a fresh cluster, the set-up, and then moves. Each move starts at a time that only the earlier moves decide.
 * So the same moves give the same run in the terminal, in the page, after an undo and in marking.
 */

import { waitUntilReady } from '../../lab/context/cluster-readiness.ts'
import { abortableDelay } from '../../lab/context/command-context.ts'
import type { Lab } from '../../lab/lab.ts'
import type { CheckPolicy } from '../../lab/run/check-policy.ts'
import { endIdleChecker } from '../../lab/run/checking/checker-thread.ts'
import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import { removeRunFolder } from '../../lab/run/recording/run-folder.ts'
import type { RunOptions } from '../../lab/run/run-options.ts'
import type { ParsedCommand, SettingChange } from '../../language/command-ast.ts'
import type { Challenge, LabBlock } from '../../language/lab-file/lab-file-types.ts'
import { BlockRunner } from '../block-runner.ts'
import { BlockState } from '../block-state.ts'
import { judgeGoal } from './goal.ts'
import type { Goal, Move } from './result-types.ts'

/** The end of each pause, in which the host stops time for the student. The page needs a few ticks of it to deliver an input. */
const INPUT_WINDOW_MS = 80

export interface ChallengeLab {
  readonly lab: Lab
  readonly file: string
  readonly challenge: Challenge
  /** The options of the cluster before any repair. */
  readonly options: RunOptions
  readonly signal: AbortSignal
}

export type RunBlock = (block: LabBlock) => Promise<BlockState>

export class Attempt {
  moves: readonly Move[] = []
  goal: Goal = { status: 'unknown', conditions: [] }
  /** Why the set-up has failed, if it has. No move is made then. */
  setupFailure: string | null = null
  /** Set once the next move could no longer start as it does in a replay. */
  isStale = false
  /** Set if `decide` has undone the faults, so that the cluster is no longer as the moves left it. */
  isRecovered = false
  readonly #on: ChallengeLab
  #nextStart: Promise<void> = Promise.resolve()

  /** Replaces the lab's cluster. `repair` has the settings to change. */
  static async start(on: ChallengeLab, repair: readonly SettingChange[] = [], runBlock: RunBlock = blockRunnerOn(on)): Promise<Attempt> {
    const { lab, options, challenge, signal } = on
    const attempt = new Attempt(on)
    const repaired = repair.length === 0 ? {} : optionsFromSettings(options.mode, [...options.given, ...repair], options.labDir)
    await lab.reset(() => ({ ...options, ...repaired, isChallenge: true }), 'forgotten')
    // The folders of abandoned attempts would displace the user's other runs.
    for (const folder of lab.earlier.splice(0)) removeRunFolder(folder)
    // With the thread of an earlier attempt, the first check would take less time.
    endIdleChecker()
    await waitUntilReady(lab, signal)
    for (const block of challenge.setup) {
      const state = await runBlock(block)
      if (!state.wrong) continue
      attempt.setupFailure = state.result([]).why
      return attempt
    }
    lab.session.beginBlock(lab.run.clock.nowNs(), await lab.run.passedMessages())
    await attempt.#pause()
    return attempt
  }

  /** Makes these moves on a fresh cluster, but none after the goal is met. */
  static async replay(on: ChallengeLab, moves: readonly Pick<Move, 'command'>[], repair?: readonly SettingChange[]): Promise<Attempt> {
    const attempt = await Attempt.start(on, repair)
    for (const { command } of moves) if (attempt.isOpen) await attempt.move(command, { scripted: true })
    return attempt
  }

  private constructor(on: ChallengeLab) {
    this.#on = on
  }

  get isOpen(): boolean {
    return this.setupFailure === null && this.goal.status !== 'met' && !this.#on.signal.aborted
  }

  /** Resolves after the move's pause. The caller has checked the rules. `onAnswer` is called when `moves` has the answer. */
  async move(command: ParsedCommand, { scripted, onAnswer }: { readonly scripted: boolean; onAnswer?(): void }): Promise<void> {
    const { lab, signal } = this.#on
    await this.#nextStart
    const index = this.moves.length
    this.moves = [...this.moves, { command, answer: null }]
    const answered = lab.execute(command, { scripted, signal: AbortSignal.any([signal, lab.run.ending]) }).then((answer) => {
      this.moves = this.moves.with(index, { command, answer })
      onAnswer?.()
    })
    // An error in the background is the lab's own failure, which `#pause` reports.
    if (command.background) answered.catch(() => {})
    else await answered
    await this.#pause()
  }

  /** If the goal is undecided, undoes all faults, and lets the checks read the data themselves. No move may follow. */
  async decide(): Promise<void> {
    const { lab, signal } = this.#on
    if (!this.isOpen || this.goal.status !== 'unknown') return
    this.isRecovered = true
    await lab.execute(lab.parse('recover'), { author: 'lab', signal })
    await this.#pause('reads')
  }

  async #pause(checkPolicy: CheckPolicy = 'history-only'): Promise<void> {
    const { lab, challenge, signal } = this.#on
    const { run, session } = lab
    await abortableDelay(challenge.pauseMs - INPUT_WINDOW_MS, signal)
    if (run.failure !== null) throw run.failure
    if (signal.aborted) return
    this.goal = await judgeGoal({ run, session, signal, author: 'lab', checkPolicy }, challenge.check)
    await run.sceneTracker.catchUp()
    this.isStale = false
    this.#nextStart = abortableDelay(INPUT_WINDOW_MS, signal).then(() => {
      this.isStale = true
    })
  }
}

export function blockRunnerOn({ lab, file, signal }: ChallengeLab): RunBlock {
  const runner = new BlockRunner({ lab, signal, nowNs: () => lab.run.clock.nowNs(), cut: () => null, onOver: () => {} })
  return async (block) => {
    const state = new BlockState(file, block, 'compare')
    await runner.run(state, () => !signal.aborted)
    return state
  }
}
