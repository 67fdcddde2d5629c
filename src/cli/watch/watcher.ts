/** `run --watch` and `sim --watch`: repeats the command when its files change. This process runs none of the user's code. */

import { setTimeout as sleep } from 'node:timers/promises'
import type { Command } from 'commander'
import { exitCodeLabel } from '../../report/exit-codes.ts'
import { resolveLabPath } from '../../runner/bundled-labs.ts'
import type { SeededTest } from '../../runner/failed-tests.ts'
import { exit, SIGNAL_EXIT_CODES } from '../../util/exit-code-table.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import { UsageError } from '../../util/usage-error.ts'
import { type CliContext, printLine } from '../context.ts'
import { filesNamedBy, splitWords } from '../output/command-files.ts'
import type { RunMessage, Scope } from './messages.ts'
import { type RunProcess, startRun } from './run-process.ts'
import { KEY_HELP, readKeys, type WatchAction } from './watch-keys.ts'
import { WatchedFiles } from './watched-files.ts'

const POLL_MS = 150
const MAX_POLL_MS = 2_000
/** The pause is this many times as long as the last poll, so that a large folder does not take the processor from the cluster. */
const PAUSE_FACTOR = 30

/** `argv` begins with the subcommand. */
export function watchCommand(context: CliContext, command: Command, argv: readonly string[]): Promise<number> {
  const words = argv.slice(1)
  const { flags, operands } = splitWords(command, words)
  const takesPaths = command.registeredArguments.length > 0
  const paths = takesPaths ? operands : []
  if (takesPaths && flags.has('--failed'))
    throw new UsageError('--watch cannot be combined with --failed. In a watch, press f to run what failed')
  if (takesPaths && paths.length === 0) throw new UsageError('--watch needs a lab file or a folder. For the current folder, add "."')
  if (paths.includes('-')) throw new UsageError('--watch cannot watch standard input. Name a lab file or a folder')
  const { inputs, outputs } = filesNamedBy(command, words)
  const files = new WatchedFiles({ inputs: inputs.paths, tests: paths.map(resolveLabPath), outputs: outputs.map(({ path }) => path) })
  return new Watcher(context, argv, files).watch()
}

class Watcher {
  readonly #context: CliContext
  readonly #argv: readonly string[]
  readonly #files: WatchedFiles
  /** Null between runs, and while a run is being stopped. */
  #run: RunProcess | null = null
  /** What has no result yet. A run that ends early, or cannot load its files, leaves this to the next one. */
  #due: Scope = 'all'
  /** The run that a key has asked for. */
  #requested: Scope | null = null
  /** The tests whose latest result is not a pass. */
  #failed: readonly string[] = []
  /** The seeds of those tests, for each mode or configuration. */
  #failures: readonly SeededTest[] = []
  #lastCode: number | null = null
  /** Setting this ends the watch. */
  #exitCode: number | null = null

  constructor(context: CliContext, argv: readonly string[], files: WatchedFiles) {
    this.#context = context
    this.#argv = argv
    this.#files = files
  }

  async watch(): Promise<number> {
    const { terminal, onStop } = this.#context
    const unsubscribe = onStop((signal) => this.#end(SIGNAL_EXIT_CODES[signal]))
    const restoreTerminal = terminal === null ? undefined : readKeys(terminal.input, (action) => this.#act(action))
    try {
      this.#start()
      return await this.#poll()
    } finally {
      // Node resets the terminal when a process exits, so the run must end before the terminal is restored.
      await this.#stop()
      restoreTerminal?.()
      unsubscribe()
    }
  }

  async #poll(): Promise<number> {
    let changed: readonly string[] = []
    while (this.#exitCode === null) {
      const startMs = performance.now()
      const fresh = this.#files.takeChanges()
      const pauseMs = Math.min(MAX_POLL_MS, Math.max(POLL_MS, (performance.now() - startMs) * PAUSE_FACTOR))
      changed = union(changed, fresh)
      // A run waits for a poll without changes, because an editor or Git writes in several steps.
      if (changed.length > 0 && fresh.length === 0) {
        await this.#restart(changed, `${summarise(changed)} changed`)
        changed = []
      } else if (this.#requested !== null) {
        const scope = this.#requested
        this.#requested = null
        await this.#restart(scope, scope === 'all' ? scope : summarise(scope))
      }
      await sleep(pauseMs)
    }
    return this.#exitCode
  }

  async #restart(scope: Scope, reason: string): Promise<void> {
    await this.#stop()
    if (this.#exitCode !== null) return
    this.#due = scope === 'all' || this.#due === 'all' ? 'all' : union(this.#due, scope)
    this.#print(`\nRERUN  ${reason}`)
    this.#start()
  }

  #start(): void {
    if (this.#due === 'all') this.#files.reset()
    const run = startRun(this.#argv, { scope: this.#due, failures: this.#failures }, (message) => this.#receive(message))
    this.#run = run
    run.ended.then((code) => this.#run === run && this.#finish(code))
  }

  async #stop(): Promise<void> {
    const run = this.#run
    this.#run = null
    await run?.stop()
  }

  #receive(message: RunMessage): void {
    switch (message.type) {
      case 'read':
        this.#files.add(message.path, message.stamp)
        break
      case 'rewrote':
        this.#files.accept(message.path, message.stamp)
        break
      case 'results': {
        const earlier = this.#failed.filter((file) => message.selected.includes(file) && !message.ran.includes(file))
        this.#failed = union(earlier, message.failed)
        this.#due = message.planned.filter((file) => !message.ran.includes(file))
        break
      }
      case 'failures':
        this.#failures = [...this.#failures.filter(({ file }) => !message.planned.includes(file)), ...message.failures]
        break
      case 'bad-flags':
        // After the first run, the cause may be an edit that removed a setting.
        if (this.#lastCode === null) this.#end(exit.usage)
        break
      case 'output-closed':
        this.#end(exit.interrupted)
    }
  }

  #finish(code: number): void {
    this.#run = null
    if (this.#exitCode !== null) return
    const hasEarlierFailure = code === exit.passed && this.#failed.length > 0
    this.#lastCode = hasEarlierFailure ? exit.failed : code
    const label = code === exit.usage ? 'error' : exitCodeLabel(code)
    this.#print(`\nWATCH  ${hasEarlierFailure ? `${summarise(this.#failed)} did not pass earlier` : label}; waiting for file changes`)
    if (this.#context.terminal !== null) this.#print(KEY_HELP)
  }

  #act(action: WatchAction): void {
    if (action === 'interrupt') this.#end(exit.interrupted)
    else if (action === 'hang-up') this.#end(SIGNAL_EXIT_CODES.SIGHUP)
    else if (action === 'quit') this.#end((this.#run === null ? this.#lastCode : null) ?? exit.interrupted)
    else if (action === 'help') this.#print(KEY_HELP)
    else if (action === 'all') this.#requested = 'all'
    else if (this.#lastCode === null || this.#lastCode === exit.passed) this.#print('no run has failed')
    else this.#requested = this.#failed.length > 0 ? this.#failed : 'all'
  }

  #end(code: number): void {
    this.#exitCode ??= code
  }

  /** Standard output may hold a report. */
  #print(text: string): void {
    printLine(this.#context.stderr, text)
  }
}

function union(first: readonly string[], second: readonly string[]): string[] {
  return [...new Set([...first, ...second])]
}

function summarise([first = '', ...others]: readonly string[]): string {
  return `${displayPath(first)}${others.length === 0 ? '' : ` and ${others.length} more`}`
}
