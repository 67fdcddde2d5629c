/** Runs one process of a user's client program, which answers each JSON request on standard input with one line on standard output. */

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import type { LauncherContext } from '../../../cluster/node-handle.ts'
import type { EndpointId, Operation } from '../../../protocol/machine.ts'
import { NOT_INHERITED, programEnvironment } from '../../../protocol/program-environment.ts'
import { LineSplitter } from '../../../util/io/line-splitter.ts'
import { quotation } from '../../../util/quotation.ts'
import { excerpt } from '../../../util/yaml-reader.ts'
import type { Command, Outcome } from '../types.ts'
import { type ExpectedAnswer, parseAnswer } from './client-answer.ts'
import { READ_OPERATIONS, requestFields } from './client-request.ts'

const MAX_ANSWER_BYTES = 1024 * 1024
/** The share of an operation's timeout that the program is told to use, so that it can answer before the lab replaces it. */
export const TIMEOUT_SHARE = 0.8
/** How long the last output of an ended program may take to arrive. A child of the program can keep the pipes open for ever. */
const DRAIN_MS = 100
const STDERR_TAIL_LENGTH = 2_000
/** An interpreter often prints two long paths before the reason for its failure, so the quoted line must be long. */
const MAX_ERROR_LINE_LENGTH = 400

export interface ClientProgramOptions extends Pick<ExpectedAnswer, 'needsNewValue' | 'mayOmitReceipt'> {
  readonly command: Command
  /** Kills the program's process group if the lab dies. */
  readonly watchdog: Pick<LauncherContext['watchdog'], 'addGroup' | 'removeGroup'>
  /** Called with the pid once the program runs, and with null once it is stopped. */
  onProcess?(pid: number | null): void
  /** Masks the secrets in what the program has printed. */
  mask(text: string): string
  onStderr(text: string): void
  /** Called if the program crashes or breaks the protocol, with a sentence for the user. */
  onProblem(why: string): void
}

export class ClientProgram {
  /** Resolves when the process runs. Rejects if it cannot be started. */
  readonly started: Promise<unknown>
  readonly #options: ClientProgramOptions
  readonly #child: ChildProcessWithoutNullStreams
  readonly #lines = new LineSplitter({ maxLength: MAX_ANSWER_BYTES })
  #pending: (ExpectedAnswer & { resolve(outcome: Outcome): void }) | null = null
  #stderrTail = ''
  #hasAnswered = false
  #hasExited = false
  #isStopped = false
  /** Masks before it cuts, since the masker may not recognise a part of a secret. */
  readonly #quote: typeof excerpt = (text, maxLength) => quotation(excerpt(this.#options.mask(text), maxLength))

  constructor(options: ClientProgramOptions) {
    this.#options = options
    const { argv, env, cwd, passEnv = [] } = options.command
    // The program gets its own process group, so that stopping it also ends what a wrapper script has started.
    const child = spawn(argv[0] ?? '', argv.slice(1), { cwd, env: programEnvironment(process.env, passEnv, env), detached: true })
    this.#child = child
    this.started = once(child, 'spawn')
    child.on('error', (error) => this.#fail(`cannot be started: ${error.message}`))
    if (child.pid === undefined) return
    options.watchdog.addGroup(child.pid)
    options.onProcess?.(child.pid)
    // A write fails only if the program has closed its input, which then shows as an exit or as silence.
    child.stdin.on('error', () => {})
    child.stdout.on('data', (chunk: Buffer) => this.#read(chunk))
    child.stderr.setEncoding('utf8').on('data', (text: string) => {
      this.#stderrTail = (this.#stderrTail + text).slice(-STDERR_TAIL_LENGTH)
      options.onStderr(text)
    })
    child.on('exit', (code, signal) => {
      this.#hasExited = true
      const advice = (): string => (this.#hasAnswered ? '' : `. ${NOT_INHERITED}`)
      const report = (): void => this.#fail(`ended with ${signal ?? `exit code ${code}`}${this.#errorLine()}`, advice())
      child.on('close', report)
      setTimeout(report, DRAIN_MS).unref()
    })
  }

  get isUsable(): boolean {
    return !this.#isStopped && !this.#hasExited
  }

  get isBusy(): boolean {
    return this.#pending !== null
  }

  /** Sends one request. Never rejects, and has no timeout of its own: the caller stops a program that stays silent. */
  request(operation: Operation, client: EndpointId, node: EndpointId, address: string): Promise<Outcome> {
    const { id, f, data, timeoutUs } = operation
    if (!this.isUsable) return Promise.resolve({ outcome: 'fail', code: 'client', why: 'the client program ended before the request' })
    return new Promise((resolve) => {
      const { needsNewValue, mayOmitReceipt } = this.#options
      this.#pending = { id, f, data, needsNewValue, mayOmitReceipt, resolve }
      const request = {
        id,
        f,
        ...requestFields(operation),
        client,
        node,
        address,
        timeout_ms: Math.ceil((timeoutUs / 1000) * TIMEOUT_SHARE),
      }
      this.#child.stdin.write(`${JSON.stringify(request)}\n`)
    })
  }

  /** Kills the program. The outcome of an unanswered write is unknown, and an unanswered read has failed. */
  stop(why = 'the client program gave no answer'): void {
    if (this.#isStopped) return
    this.#isStopped = true
    this.#pending?.resolve({ outcome: READ_OPERATIONS.includes(this.#pending.f) ? 'fail' : 'info', code: 'client', why })
    this.#pending = null
    const { pid, stdin, stdout, stderr } = this.#child
    if (pid === undefined) return
    try {
      process.kill(-pid, 'SIGKILL')
    } catch {
      // Every process of the group has already ended.
    }
    this.#options.watchdog.removeGroup(pid)
    this.#options.onProcess?.(null)
    for (const stream of [stdin, stdout, stderr]) stream.destroy()
  }

  #read(chunk: Buffer): void {
    for (const { text } of this.#lines.feed(chunk)) {
      if (text === null) this.#failOverlong()
      else if (text.trim() !== '') this.#receive(text.trim())
    }
    if (this.#lines.isOverlong) this.#failOverlong()
  }

  #receive(line: string): void {
    const pending = this.#pending
    const answer =
      pending === null
        ? `printed ${this.#quote(line)} without a request. Print logs to standard error`
        : parseAnswer(line, pending, this.#quote)
    if (typeof answer === 'string') this.#fail(answer)
    else {
      this.#hasAnswered = true
      this.#pending = null
      pending?.resolve(answer)
    }
  }

  #failOverlong(): void {
    this.#fail('printed a line of more than 1 MiB')
  }

  #fail(phrase: string, advice = ''): void {
    if (this.#isStopped) return
    this.stop(`the client program ${phrase}`)
    this.#options.onProblem(`the client program ${phrase}${advice}`)
  }

  /** Returns the line of standard error that most likely explains a crash: the last that names an error, or else the last. */
  #errorLine(): string {
    const lines = this.#stderrTail.split('\n').filter((line) => line.trim() !== '')
    const line = lines.findLast((one) => /^\S*(?:error|exception|panic)/i.test(one)) ?? lines.at(-1)
    return line === undefined ? '' : `: ${this.#quote(line.trim(), MAX_ERROR_LINE_LENGTH)}`
  }
}
