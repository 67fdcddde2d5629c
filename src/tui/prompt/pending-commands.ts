/**
 * Tracks submitted commands until they end. Lines pasted together run one after another. A typed line starts at once, unless an earlier
 * line has not started yet: then it joins the queue.
 */
import type { Answer } from '../../language/answer-types.ts'
import { commandNameOfLine, isDataCommandLine } from '../../language/command-classification.ts'
import { tryParse } from '../../language/parser/parse-errors.ts'
import { tokenize } from '../../language/parser/tokenizer.ts'
import { plural } from '../../util/plural.ts'
import type { SessionCounts } from '../session/exit-summary.ts'
import { isUsageError, type LabPort } from '../session/lab-interface.ts'
import { isQuitCommand } from './input-conventions.ts'

export const MAX_PENDING = 1000

export type CommandOutcome =
  | { readonly type: 'answer'; readonly answer: Answer }
  | { readonly type: 'lines'; readonly lines: readonly string[] }
  | { readonly type: 'error'; readonly error: unknown }
  /** The user stopped waiting for the command. `asked` is true if it had already been sent to the lab. */
  | { readonly type: 'stopped'; readonly asked: boolean }

export interface PendingCommand {
  readonly line: string
  /** Id of the script (a group of lines submitted together) that this command belongs to. Stopping one line drops the rest. */
  readonly script: number
  readonly sinceMs: number
  readonly abort: AbortController
  /** Whether the command has been sent to the lab, and so may take effect. */
  asked: boolean
}

export interface PendingCommandsOptions {
  readonly lab: LabPort
  /** Commands handled by the prompt itself; each returns its output lines. */
  readonly locals: ReadonlyMap<string, () => Promise<readonly string[]>>
  readonly counts: SessionCounts
  /** Returns the monotonic time in milliseconds. */
  now(): number
  remember(line: string): void
  started(command: PendingCommand): void
  /** Called when a started command has waited for those before it, and begins to run. */
  begun(command: PendingCommand): void
  /** Called exactly once for each started command. */
  ended(command: PendingCommand, outcome: CommandOutcome): void
  /** Adds a remark to the transcript. */
  note(text: string): void
  quit(): void
  /** Leaves the lab to start a lesson, unless `signal` aborts first. Rejects with a usage error if there is no such lesson. */
  play(lesson: string, signal: AbortSignal): Promise<void>
}

/** Returns the line that a refused command was probably meant to be. */
export function correctionOf(outcome: CommandOutcome): string | null {
  if (outcome.type === 'answer') return outcome.answer.correction ?? null
  return outcome.type === 'error' && isUsageError(outcome.error) ? (outcome.error.correction ?? null) : null
}

export class PendingCommands {
  readonly #options: PendingCommandsOptions
  #list: readonly PendingCommand[] = []
  readonly #begun = new WeakSet<PendingCommand>()
  #scriptCount = 0
  /** Resolves when the most recently submitted group of lines, and any group that it waited for, has ended. */
  #lastScriptDone: Promise<void> = Promise.resolve()
  #opened: boolean

  constructor(options: PendingCommandsOptions) {
    this.#options = options
    const { opened } = options.lab
    this.#opened = opened === undefined
    void opened?.then(() => {
      this.#opened = true
    })
  }

  /** The commands that have not ended yet, oldest first. */
  get list(): readonly PendingCommand[] {
    return this.#list
  }

  /**
   * Runs the lines in order; with `follows`, only after the previous submission has ended. Returns the number accepted, which MAX_PENDING
   * limits.
   */
  submit(lines: readonly string[], follows = false): number {
    if (!follows) this.#scriptCount++
    const queued = this.#list.filter((command) => !(this.#opened && this.#begun.has(command)))
    const commands = lines.slice(0, Math.max(0, MAX_PENDING - this.#list.length)).map((line) => this.#register(line, this.#scriptCount))
    if (!follows && queued.length > 0 && lines.every((line) => this.#mayOvertake(line))) {
      this.#options.note(`this runs before ${plural(queued.length, 'waiting command')}; next in the queue: ${queued[0]?.line}`)
      void this.#runInOrder(commands)
    } else if (follows || queued.length > 0) {
      this.#lastScriptDone = this.#lastScriptDone.then(() => this.#runInOrder(commands))
    } else {
      this.#lastScriptDone = this.#runInOrder(commands)
    }
    return commands.length
  }

  /** Tracks a command that was given to the lab by other means, such as a replay. */
  adopt(line: string, answer: (signal: AbortSignal) => Promise<Answer>): void {
    const command = this.#register(line, ++this.#scriptCount)
    command.asked = true
    this.#begun.add(command)
    this.#options.begun(command)
    answer(command.abort.signal).then(
      (value) => this.#finish(command, { type: 'answer', answer: value }),
      (error: unknown) => this.#finish(command, { type: 'error', error }),
    )
  }

  /** While time is stopped, the queue may never move, so every command may pass it. */
  #mayOvertake(line: string): boolean {
    if (isQuitCommand(line)) return true
    return this.#opened && (this.#isTimeStopped || commandNameOfLine(line) === 'speed')
  }

  get #isTimeStopped(): boolean {
    return this.#options.lab.scene.slowMotion?.speed === 0
  }

  /** Aborts the newest command, and all pending commands that were submitted together with it. */
  stopNewest(): void {
    const newest = this.#list.at(-1)
    if (newest === undefined) return
    for (const command of this.#list.filter((other) => other.script === newest.script)) {
      command.abort.abort()
      this.#finish(command, { type: 'stopped', asked: command.asked })
      this.#options.counts[command.asked ? 'unknown' : 'refused']++
    }
  }

  /** Aborts all pending commands without reporting an outcome. */
  abandon(): void {
    for (const command of this.#list) command.abort.abort()
  }

  #register(line: string, script: number): PendingCommand {
    this.#options.remember(line)
    const command = { line, script, sinceMs: this.#options.now(), abort: new AbortController(), asked: false }
    this.#list = [...this.#list, command]
    this.#options.started(command)
    return command
  }

  async #runInOrder(commands: readonly PendingCommand[]): Promise<void> {
    for (const command of commands) {
      if (command.abort.signal.aborted) continue
      // In stopped time a request ends only through later lines, such as `step`.
      const needsLaterLines = this.#isTimeStopped && (command.line.endsWith(' &') || isDataCommandLine(command.line))
      this.#begun.add(command)
      this.#options.begun(command)
      const running = this.#run(command)
      if (!needsLaterLines) await running
    }
  }

  async #run(command: PendingCommand): Promise<void> {
    const { line, abort } = command
    const { lab, locals, counts } = this.#options
    if (isQuitCommand(line)) return this.#options.quit()
    try {
      const lesson = parsePlayCommand(line)
      if (lesson !== null) return await this.#options.play(lesson, abort.signal)
      const local = locals.get(line)
      if (local !== undefined) {
        this.#finish(command, { type: 'lines', lines: await local() })
        return
      }
      await lab.opened
      if (abort.signal.aborted) return
      command.asked = true
      const answer = await lab.do(line, { signal: abort.signal })
      if (this.#finish(command, { type: 'answer', answer })) counts[answer.status]++
    } catch (error) {
      if (this.#finish(command, { type: 'error', error })) counts.refused++
    }
  }

  #finish(command: PendingCommand, outcome: CommandOutcome): boolean {
    if (!this.#list.includes(command)) return false
    this.#list = this.#list.filter((other) => other !== command)
    this.#options.ended(command, outcome)
    return true
  }
}

/** Returns the lesson name from `play LESSON`, or null for any other line. The lab reports malformed `play` commands. */
function parsePlayCommand(line: string): string | null {
  const tokenized = /^play\s/.test(line) ? tryParse(() => tokenize(line)) : null
  if (tokenized?.ok !== true || tokenized.value.tokens.length !== 2) return null
  const lesson = tokenized.value.tokens[1]
  return lesson?.kind === 'word' || lesson?.kind === 'quoted' ? lesson.text : null
}
