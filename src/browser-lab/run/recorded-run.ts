/**
 * A lab on a simulated computer that moves tick by tick, and records its inputs. The same recording gives the same run, in a browser and
 * in Node. For that, all inputs of a tick must be given in one synchronous stretch, and nothing else may call into the lab's clock.
 */

import { parseGameLine } from '../../course/challenges/game-lines.ts'
import type { GameState } from '../../course/challenges/game-state.ts'
import type { ProgressSaver } from '../../course/lessons/lesson-lab.ts'
import { type LessonStop, outlineOf } from '../../course/lessons/places/outline.ts'
import type { LessonPlayer } from '../../course/lessons/player/player.ts'
import type { PlayPhase } from '../../course/lessons/player/state.ts'
import type { Lab } from '../../lab/lab.ts'
import type { Answer } from '../../language/answer-types.ts'
import { DEFAULT_TIMING } from '../../protocol/timing-seed.ts'
import type { RunObserver } from '../../runtime/process/run-observer.ts'
import { boot, type SimulatedLab } from '../../simulated-lab/boot.ts'
import { isLine } from './link.ts'
import { whyNotCommand } from './page-rules.ts'
import { type Input, LIMITS, type Press, type Recording, Refused, type Setup, TICK_MS, type TimedInput } from './recording.ts'

export interface RunOptions {
  /** Without it, a lesson's progress is not kept. */
  readonly saver?: ProgressSaver | undefined
  /** The folder that gets the run folders. */
  readonly baseDir: string
}

interface OpenedLab {
  readonly lab: Lab
  readonly player: LessonPlayer | null
}

export interface GivenCommand {
  readonly answer: Promise<Answer>
  /** The input that stops waiting for the answer. */
  readonly cancel: Press
}

const BUSY_PHASES: readonly PlayPhase['kind'][] = ['opening', 'running', 'mending', 'rebuilding', 'judging']
const NO_SAVER: ProgressSaver = { saveProgress: () => {}, next: () => null, onSaveError: () => {} }

export class RecordedRun {
  readonly setup: Setup
  readonly lab: Lab
  readonly player: LessonPlayer | null
  /** Set in a lesson that is no challenge. */
  readonly outline: readonly LessonStop[] | undefined
  readonly inputs: TimedInput[] = []
  /** The lab time at the end of the last tick. It is read once a tick, because each reading advances the clock by a nanosecond. */
  labNs = 0
  readonly #booted: SimulatedLab
  readonly #observers: RunObserver[] = []
  readonly #unanswered = new Map<number, AbortController>()

  static async open(setup: Setup, options: RunOptions): Promise<RecordedRun> {
    const booted = boot({ timing: DEFAULT_TIMING, pace: 'on-request' })
    const { computer } = booted
    let isSettled = false
    const opening = computer.run(() => openOn(booted, setup, options))
    const settle = (): void => {
      isSettled = true
    }
    opening.then(settle, settle)
    try {
      while (!isSettled) await computer.advanceTo(computer.nowMs + TICK_MS)
      return new RecordedRun(setup, booted, await opening)
    } catch (error) {
      booted.stop()
      throw error
    }
  }

  private constructor(setup: Setup, booted: SimulatedLab, { lab, player }: OpenedLab) {
    this.setup = setup
    this.#booted = booted
    this.lab = lab
    this.player = player
    this.outline = player === null || this.game !== undefined ? undefined : outlineOf(player.state.lesson.parts)
  }

  get nowMs(): number {
    return this.#booted.computer.nowMs
  }

  get hash(): string {
    return this.#booted.computer.hash
  }

  /** Set in a challenge. */
  get game(): GameState | undefined {
    return this.player?.state.game
  }

  /** Whether the lesson's player is at work, and does not wait for the student. */
  get isLessonBusy(): boolean {
    return this.player !== null && BUSY_PHASES.includes(this.player.state.phase.kind)
  }

  /** Whether a challenge is rebuilding its cluster. The page neither shows nor stores these moments. */
  get isRebuilding(): boolean {
    return this.game?.activity === 'replaying'
  }

  /** Whether a command of the user waits for its answer. */
  get isAnswering(): boolean {
    return this.#unanswered.size > 0
  }

  observe(observer: RunObserver): void {
    const observers = this.#observers
    observers.push(observer)
    this.#booted.guest.observation.observer = {
      onDatagram: (datagram) => observers.forEach((one) => void one.onDatagram(datagram)),
      onSend: (...sent) => observers.forEach((one) => void one.onSend?.(...sent)),
      onReceive: (...received) => observers.forEach((one) => void one.onReceive?.(...received)),
      onTurn: (...turn) => observers.forEach((one) => void one.onTurn(...turn)),
    }
  }

  /** Returns the recording up to an earlier tick, at which the computer had this hash. */
  recording(build: string, untilMs = this.nowMs, hash = this.hash): Recording {
    const { setup, outline } = this
    return {
      setup,
      inputs: this.inputs.filter(({ atMs }) => atMs < untilMs),
      untilMs,
      origin: { build, hash },
      ...(outline && { outline }),
    }
  }

  /** Rejects with Refused at a limit of the page, and with ComputerFailure if the computer has to stop. */
  async tick(): Promise<void> {
    if (this.nowMs >= LIMITS.ms) throw new Refused(`it has reached the page's limit of ${LIMITS.ms / 60_000} minutes`)
    if (this.inputs.length > LIMITS.inputs) throw new Refused(`it has reached the page's limit of ${LIMITS.inputs} commands`)
    await this.#booted.computer.advanceTo(this.nowMs + TICK_MS)
    this.labNs = this.lab.nowNs()
    if (this.lab.scene.nodes.length > LIMITS.processes) throw new Refused(`the page runs at most ${LIMITS.processes} processes`)
  }

  /** A line is checked in the grammar of the present mode. So it must wait while a `reset`, or a line that may be one, is under way. */
  get takesCommand(): boolean {
    const last = this.inputs.at(-1)
    return !this.lab.resetting && !(last?.type === 'do' && last.atMs === this.nowMs)
  }

  /** Throws the lab's usage error if the line is no command, and Refused if the page does not run it. */
  checkLine(line: string): void {
    if (!isLine(line)) throw new Refused(`a line in the page has at most ${LIMITS.lineLength} characters, and no control characters`)
    const why = this.#whyNot(line)
    if (why !== null) throw new Refused(why)
  }

  #whyNot(line: string): string | null {
    try {
      return whyNotCommand(this.lab.parse(line))
    } catch (error) {
      if (this.game !== undefined && parseGameLine(line) !== null) return null
      throw error
    }
  }

  /** Starts a command. Call it only while `takesCommand`. If it throws as `checkLine` does, the line is not recorded. */
  command(line: string): GivenCommand {
    this.checkLine(line)
    const index = this.#record({ type: 'do', line })
    const abort = new AbortController()
    this.#unanswered.set(index, abort)
    const answer = this.#booted.computer.unlessFailed(this.lab.do(line, { signal: abort.signal }))
    return { answer: answer.finally(() => this.#unanswered.delete(index)), cancel: { type: 'cancel', index } }
  }

  /** Offers a line to the lesson. Returns true if the lesson has taken it, so that the lab must not run it. */
  tryLine(line: string): boolean {
    this.checkLine(line)
    this.#record({ type: 'try', line })
    return this.player?.interceptLine(line) === true
  }

  /** Gives an input that has no line. */
  press(input: Press): void {
    this.#record(input)
    if (input.type === 'cancel') this.#unanswered.get(input.index)?.abort()
    else if (input.type === 'advance') this.player?.advance()
    else this.player?.handleInput('index' in input ? { type: 'choose', choice: input.index } : { type: input.type })
  }

  stop(): void {
    this.#booted.stop()
  }

  #record(input: Input): number {
    return this.inputs.push({ ...input, atMs: this.nowMs }) - 1
  }
}

async function openOn({ guest }: SimulatedLab, setup: Setup, { saver = NO_SAVER, baseDir }: RunOptions): Promise<OpenedLab> {
  const { defaults } = setup
  if ('mode' in setup) {
    const settings = { seed: String(DEFAULT_TIMING), ...setup.settings }
    return { lab: await guest.openLab({ mode: setup.mode, settings, baseDir, defaults }), player: null }
  }
  const request = { file: setup.lesson, mode: setup.inMode ?? null, until: undefined, seed: null, patience: 1, baseDir, saver }
  const { open, player } = await guest.prepareLesson({ ...request, defaults })
  return { lab: await open(), player }
}
