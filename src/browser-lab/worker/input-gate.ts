/**
 * Lets the screen's inputs through to the run, but only between two ticks. The screen also acts from timers and from the answers of
 * earlier commands, which can fall in the middle of a tick.
 */
import type { Answer } from '../../language/answer-types.ts'
import type { GivenCommand, RecordedRun } from '../run/recorded-run.ts'

export class InputGate {
  /** Whether the run stands between two ticks, within `open`. */
  isOpen = false
  readonly #run: RecordedRun
  readonly #work: (() => void)[] = []
  readonly #commands: (() => void)[] = []

  constructor(run: RecordedRun) {
    this.#run = run
  }

  get hasCommand(): boolean {
    return this.#commands.length > 0
  }

  /** Does the work now if the gate is open, and otherwise when it opens. */
  pass(work: () => void): void {
    if (this.isOpen) work()
    else this.#work.push(work)
  }

  /** Does all waiting work, and then starts a waiting command if `takesCommand` and the run allow it. */
  open(takesCommand: () => boolean): void {
    this.isOpen = true
    try {
      for (const work of this.#work.splice(0)) work()
      if (takesCommand() && this.#run.takesCommand) this.#commands.shift()?.()
    } finally {
      this.isOpen = false
    }
  }

  command(line: string, signal?: AbortSignal): Promise<Answer> {
    return new Promise((resolve, reject) => {
      this.#commands.push(() => {
        try {
          signal?.throwIfAborted()
          resolve(this.answerOf(this.#run.command(line), signal))
        } catch (error) {
          reject(error)
        }
      })
    })
  }

  /** Returns a command's answer, and cancels the command if the signal aborts. */
  answerOf({ answer, cancel }: GivenCommand, signal?: AbortSignal): Promise<Answer> {
    signal?.addEventListener('abort', () => this.pass(() => this.#run.press(cancel)), { once: true })
    return answer
  }
}
