/**
 * Line mode: reads one command per line from standard input and waits for each unless it ends in `&`. Answers start in column 0, events
 * start with `#`, and errors go to standard error with the line number.
 */
import { setTimeout as delay } from 'node:timers/promises'
import { isSmallStall } from '../events/folded-stalls.ts'
import type { Scene } from '../events/scene/scene.ts'
import type { Answer, LabEvent } from '../language/answer-types.ts'
import { formatAnswerTable } from '../language/answers/answer-format.ts'
import { commandNameOfLine } from '../language/command-classification.ts'
import { givesVerdict } from '../language/command-effect.ts'
import { mayStillHappenSuffix, namesCommand } from '../language/line-effect.ts'
import { exitOfError } from '../report/exit-codes.ts'
import { DOUBLE_INTERRUPT_MS, isQuitCommand, normaliseInputLine } from '../tui/prompt/input-conventions.ts'
import { exitSummaryOf, newSessionCounts } from '../tui/session/exit-summary.ts'
import { isUsageError, type LabPort } from '../tui/session/lab-interface.ts'
import { answerText, eventText, isBackgroundCommand, isCommandEcho } from '../tui/transcript/result-and-event-text.ts'
import { TwoLeadersTip } from '../tui/transcript/two-leaders-tip.ts'
import { messageOf } from '../util/error-message.ts'
import { exit } from '../util/exit-code-table.ts'
import { EnvironmentFailure } from '../util/io/environment-errors.ts'
import { printable } from '../util/text-width.ts'
import { conclude } from '../verdict/conclusion.ts'
import { type CliContext, printLine, printLines } from './context.ts'

/** Maximum number of concurrent `&` commands. At the limit, the next line waits for one to finish. */
const MAX_BACKGROUND = 1000

/** How long to wait for the end of the input, once nobody reads the output. */
const END_OF_INPUT_MS = 500

/** Whether a failure of the command makes the whole script fail. */
function isAsserting(line: string): boolean {
  return namesCommand(line, givesVerdict) || ['always', 'run'].includes(commandNameOfLine(line))
}

/** A script that asks for a file must not end with 0 without it. */
const WRITING_COMMANDS = ['save', 'report']

function stoppedAnswer(line: string, hasLabFailed: boolean): Answer {
  const why = hasLabFailed ? 'the lab stopped before the command ended' : 'you interrupted the command'
  return { status: 'unknown', code: 'stopped', text: `${why}${mayStillHappenSuffix(line)}`, ms: 0 }
}

export interface LineModeOptions {
  readonly lab: LabPort
  readonly lines: AsyncIterable<string>
  readonly context: Pick<CliContext, 'stdout' | 'stderr' | 'onInterrupt' | 'onStop' | 'exit' | 'isInteractive' | 'terminal'>
  readonly locals: ReadonlyMap<string, () => Promise<readonly string[]>>
  readonly stdoutClosed: AbortSignal
}

/** Runs the input, closes the lab and returns the exit code. One ctrl-c stops the current command; two in a row exit with 130. */
export async function runLineMode(options: LineModeOptions): Promise<number> {
  const { lab, context } = options
  const session = new LineSession(options)
  const unsubscribers = [
    context.onInterrupt(() => session.interrupt()),
    context.onStop((signal) => {
      if (signal !== 'SIGINT') session.end()
    }),
  ]
  lab.on('event', (event) => session.handleEvent(event))
  try {
    const input = options.lines[Symbol.asyncIterator]()
    let unread: Promise<IteratorResult<string>> | null = null
    while (!session.isOver) {
      unread = input.next()
      const next = await Promise.race([unread, session.stopped])
      if (next === 'left' || next.done === true) break
      unread = null
      await Promise.race([session.handleLine(next.value), session.stopped])
    }
    await Promise.race([session.waitForBackground(), session.stopped])
    if (options.stdoutClosed.aborted) await session.noteUnjudgedInput(() => hasMoreCommands(input, unread ?? input.next()))
  } catch (error) {
    session.handleError(error)
  }
  for (const unsubscribe of unsubscribers) unsubscribe()
  const { scene } = lab
  await lab.close().catch((error: unknown) => session.handleError(error))
  for (const { message } of lab.session?.warnings ?? []) printLine(context.stderr, `warning: ${message}`)
  if (context.isInteractive === true) printLines(context.stderr, session.summary(scene))
  return session.code
}

/** Input that is still open after a short wait counts as holding a command. */
async function hasMoreCommands(input: AsyncIterator<string>, first: Promise<IteratorResult<string>>): Promise<boolean> {
  const deadlineMs = performance.now() + END_OF_INPUT_MS
  const timeout = delay(END_OF_INPUT_MS, 'open' as const)
  for (let next = first; ; next = input.next()) {
    const line = await Promise.race([next, timeout])
    if (line === 'open') return true
    if (line.done === true) return false
    const text = normaliseInputLine(line.value)
    if (text !== '' && !text.startsWith('#')) return !isQuitCommand(text)
    if (performance.now() > deadlineMs) return true
  }
}

class LineSession {
  readonly #options: LineModeOptions
  readonly #background = new Set<Promise<void>>()
  readonly stopped: Promise<'left'>
  readonly #twoLeaders = new TwoLeadersTip()
  readonly #exitCodes: number[] = []
  readonly #tally = newSessionCounts(performance.now())
  #resolveStopped: (left: 'left') => void = () => {}
  #lineNumber = 0
  #running: AbortController | null = null
  #armedUntilMs = 0
  #hasReportedError = false
  #hasQuit = false
  /** Whether a command was still running when the reader of the output left. */
  #wasCut = false
  isOver = false

  constructor(options: LineModeOptions) {
    this.#options = options
    this.stopped = new Promise((resolve) => {
      this.#resolveStopped = resolve
    })
    if (options.stdoutClosed.aborted) this.#stop()
    options.stdoutClosed.addEventListener(
      'abort',
      () => {
        this.#wasCut = this.#running !== null || this.#background.size > 0
        this.#stop()
      },
      { once: true },
    )
  }

  get code(): number {
    return conclude({ codes: this.#exitCodes })
  }

  async handleLine(typed: string): Promise<void> {
    this.#lineNumber++
    const text = normaliseInputLine(typed)
    if (text === '' || text.startsWith('#')) return
    if (isQuitCommand(text)) {
      this.#hasQuit = true
      this.isOver = true
      return
    }
    const local = this.#options.locals.get(text)
    if (local !== undefined) return this.#print(await local())
    if (!isBackgroundCommand(text)) return this.#run(text, this.#lineNumber)
    if (this.#background.size >= MAX_BACKGROUND) await Promise.race(this.#background)
    const running: Promise<void> = this.#run(text, this.#lineNumber)
      .catch((error: unknown) => {
        this.handleError(error)
        this.#stop()
      })
      .finally(() => this.#background.delete(running))
    this.#background.add(running)
  }

  async waitForBackground(): Promise<void> {
    const { lab } = this.#options
    if (this.#background.size > 0 && lab.scene.slowMotion?.speed === 0) await lab.do(`${lab.builtInName?.('speed') ?? 'speed'} 1`)
    await Promise.all(this.#background)
  }

  /** A script that stopped because nobody reads its output has no verdict, unless all its commands had ended. */
  async noteUnjudgedInput(hasMore: () => Promise<boolean>): Promise<void> {
    if (!this.#wasCut && (this.#hasQuit || !(await hasMore()))) return
    this.#exitCodes.push(exit.unknown)
    printLine(this.#options.context.stderr, 'splitbrain: the output was closed, so the rest of the input did not run')
  }

  interrupt(): void {
    const nowMs = performance.now()
    if (nowMs < this.#armedUntilMs) {
      this.end()
      return
    }
    this.#armedUntilMs = nowMs + DOUBLE_INTERRUPT_MS
    const running = this.#running !== null
    this.#running?.abort()
    const { stderr, isInteractive: attended } = this.#options.context
    // Start a new line after the ^C that the terminal has echoed.
    if (attended === true) printLine(stderr, '')
    printLine(stderr, running ? 'stopped; ctrl-c again quits' : 'ctrl-c again quits')
  }

  /** Ends the session on a stop signal. The lab still closes normally and saves its result. */
  end(): void {
    this.#exitCodes.push(exit.interrupted)
    this.#stop()
  }

  summary(scene: Scene): readonly string[] {
    return exitSummaryOf(this.#options.lab, this.#tally, scene)
  }

  handleEvent(event: LabEvent): void {
    // Stop after a lab failure, because every later command would fail with the same error.
    if (event.type === 'failure') {
      this.handleError(new EnvironmentFailure(event.text ?? 'the lab stopped on an error'))
      this.#stop()
      return
    }
    if (event.type === 'fault') this.#tally.faults++
    if (event.failed === true) this.#exitCodes.push(event.undecided === true ? exit.unknown : exit.failed)
    const text = isCommandEcho(event) || isSmallStall(event) ? null : eventText(event)
    if (text !== null) this.#print([text])
    const tip = this.#twoLeaders.after(event, this.#options.lab.scene.mode)
    if (tip !== null) this.#print([`# ${tip}`])
  }

  /** Records the exit code. Only the first error is printed, since later ones are its consequences. */
  handleError(error: unknown): void {
    this.#exitCodes.push(exitOfError(error))
    if (this.#hasReportedError) return
    this.#hasReportedError = true
    printLine(this.#options.context.stderr, `splitbrain: ${messageOf(error)}`)
  }

  async #run(text: string, number: number): Promise<void> {
    const abort = new AbortController()
    if (!isBackgroundCommand(text)) this.#running = abort
    try {
      const stopped = new Promise<null>((resolve) => abort.signal.addEventListener('abort', () => resolve(null), { once: true }))
      const answer = await Promise.race([this.#options.lab.do(text, { signal: abort.signal, blocksInput: true }), stopped])
      this.#printAnswer(text, answer ?? stoppedAnswer(text, this.#hasReportedError))
    } catch (error) {
      if (!isUsageError(error)) throw error
      this.#tally.refused++
      this.#exitCodes.push(exit.usage)
      printLine(this.#options.context.stderr, `line ${number}: ${error.message}`)
    } finally {
      if (this.#running === abort) this.#running = null
    }
  }

  #printAnswer(text: string, answer: Answer): void {
    this.#tally[answer.status]++
    this.#print(answerText(text, answer).lines)
    // The table, the note and the advice are printed as comments, so that scripts that parse answers can ignore them.
    const remarks = [formatAnswerTable(answer) ?? [], answer.note ?? [], answer.advice ?? []].flat()
    if (remarks.length > 0) this.#print(remarks.map((remark) => `# ${printable(remark)}`))
    if (answer.status === 'ok') return
    if (isAsserting(text)) this.#exitCodes.push(answer.status === 'unknown' ? exit.unknown : exit.failed)
    else if (WRITING_COMMANDS.includes(commandNameOfLine(text))) this.#exitCodes.push(exit.environment)
  }

  #print(lines: readonly string[]): void {
    for (const text of lines) printLine(this.#options.context.stdout, text)
  }

  #stop(): void {
    this.isOver = true
    this.#running?.abort()
    this.#resolveStopped('left')
  }
}
