/** The CLI entry point. `bin/splitbrain.js` calls `launch`, which connects `main` to the real process. */

import { resolve } from 'node:path'
import { type Command, CommanderError } from 'commander'
import { NEEDS_REAL_SERVERS } from '../application/app-spec.ts'
import { isSchedulePath } from '../events/saved-steps.ts'
import { DEFAULT_MODE } from '../modes/default-mode.ts'
import { modeWithSynonym, namesMode } from '../modes/mode-table.ts'
import { packagePath } from '../package.ts'
import { compareIds, isNode } from '../protocol/endpoint-ids.ts'
import { exitOfError } from '../report/exit-codes.ts'
import { maskedError } from '../secrets/credentials.ts'
import { firstErrorOf, messageOf } from '../util/error-message.ts'
import { exit } from '../util/exit-code-table.ts'
import { commandHint, shellQuote } from '../util/io/command-hint.ts'
import { EnvironmentFailure } from '../util/io/environment-errors.ts'
import { guardOutputs, OutputRefused } from '../util/io/output-guard.ts'
import { UsageError } from '../util/usage-error.ts'
import type { LabStart } from './commands/interactive-lab.ts'
import { type CliContext, printLine, withWorkflowGuard } from './context.ts'
import { normaliseDashes } from './flags/dash-normalisation.ts'
import { flagValue } from './flags/flag-value.ts'
import { modeFromFlag } from './flags/mode-flag.ts'
import { detectSwallowedFlags } from './flags/npm-swallowed-flags.ts'
import { excludedSimFlags } from './flags/sim-flags.ts'
import { asksForWatch, mayAskForWatch, WATCHER_PID } from './flags/watch-flag.ts'
import { lazyModules } from './lazy-modules.ts'
import { COMMAND_FILES, filesNamedBy } from './output/command-files.ts'
import { connectToContext } from './output/commander-output.ts'
import { standardStreams, whenFlushed } from './output/non-blocking-streams.ts'
import type { PendingResults } from './output/pending-results.ts'
import { buildProgram } from './program.ts'
import { checkResourceLimits } from './resource-limits.ts'
import { unknownWordMessage } from './spelling-suggestions.ts'
import { onStopSignal } from './stop-signals.ts'

/** The subcommands that take a mode's settings as flags. */
const SETTING_FLAG_COMMANDS = new Set(['sim', 'debug', 'explore'])

/** The subcommands that start a cluster or several threads. */
const THREADED_COMMANDS = new Set(['run', 'chaos', 'minimise', 'play', 'mark', 'sim'])

/** Runs the CLI and returns the exit code. Never rejects: every error becomes one line on standard error. */
export async function main(argv: readonly string[], context: CliContext): Promise<number> {
  const code = await runCommand(argv, context)
  // The message of a wrong flag or a failed lab names its own cure. Scripts get no further line.
  if ((code === exit.environment || code === exit.unknown) && context.isInteractive === true)
    printLine(context.stderr, `For common causes, see ${packagePath('docs/getting-started/install.md#troubleshooting')}`)
  return code
}

async function runCommand(argv: readonly string[], baseContext: CliContext): Promise<number> {
  let context = withWorkflowGuard(baseContext)
  let pending: PendingResults | null = null
  try {
    if (argv[0] === '__complete') return await (await import('./completion/complete-words.ts')).completeWords(context, argv.slice(1))
    // Maelstrom passes a word with a typographic dash to the node, so its command gets the words as they were typed.
    const words = argv[0] === 'maelstrom' ? argv : normaliseDashes(argv)
    if (context.env[WATCHER_PID] !== undefined) context = (await import('./watch/watched-run.ts')).connectToWatcher(context)
    const watched = commandToWatch(words, context)
    if (watched !== undefined) return await (await import('./watch/watcher.ts')).watchCommand(context, watched, words)
    pending = await claimResults(words, context)
    const code = await dispatch(words, context, pending)
    pending?.finish()
    return code
  } catch (thrown) {
    const error = firstErrorOf(thrown)
    const message = maskedError(messageOf(error), context.env)
    pending?.fail(error, message)
    if (error instanceof CommanderError || error instanceof OutputRefused) context.watcher?.reportBadFlags()
    if (error instanceof CommanderError) return error.exitCode === 0 ? exit.passed : exit.usage
    // A multi-line message lists one problem per line, each with its own location, so it gets no prefix.
    printLine(context.stderr, message.includes('\n') ? message : `splitbrain: ${message}`)
    if (context.env.SPLITBRAIN_DEBUG !== undefined && error instanceof Error) printLine(context.stderr, error.stack ?? '')
    return exitOfError(error)
  }
}

function subcommandsOf(context: CliContext): readonly Command[] {
  return buildProgram({ context, start: null, done: () => {} }).program.commands
}

function findSubcommand(name: string, context: CliContext): Command | undefined {
  return subcommandsOf(context).find((one) => one.name() === name)
}

function commandToWatch([name = '', ...words]: readonly string[], context: CliContext): Command | undefined {
  if (context.watcher !== undefined || !mayAskForWatch(words)) return undefined
  const command = findSubcommand(name, context)
  return command !== undefined && asksForWatch(command, words) ? command : undefined
}

/** Runs before the flags are checked and the mode is loaded, because a mistake in either must not leave an earlier result in place. */
async function claimResults(argv: readonly string[], context: CliContext): Promise<PendingResults | null> {
  const at = argv[0]?.startsWith('-') ? argv.findIndex((word) => Object.hasOwn(COMMAND_FILES, word)) : 0
  const name = argv[at] ?? ''
  const outputFlags = Object.keys(COMMAND_FILES[name]?.outputs ?? {})
  if (outputFlags.every((flag) => flagValue(flag, argv) === null)) return null
  const command = findSubcommand(name, context)
  const files = command && filesNamedBy(command, argv.slice(at + 1))
  if (files === undefined || files.results.length === 0) return null
  return new (await import('./output/pending-results.ts')).PendingResults(files, context.env)
}

async function dispatch(argv: readonly string[], context: CliContext, pending: PendingResults | null = null): Promise<number> {
  const taken = detectSwallowedFlags(argv, context.env)
  if (taken !== null) throw new UsageError(taken)
  const first = argv[0] ?? ''
  const isSubcommand = first !== '' && !first.startsWith('-')
  const labHelp = await labHelpFor(argv, context)
  if (labHelp !== null) {
    printLine(context.stdout, labHelp)
    return exit.passed
  }
  if (first === 'help') return dispatch([...argv.slice(1, 2).map((topic) => (topic === 'all' ? '--all' : topic)), '--help'], context)
  if (first === 'maelstrom') return (await import('./commands/maelstrom.ts')).maelstromCommand(context, argv.slice(1))
  const start = isSubcommand ? await subcommandStartOf(first, argv) : await labStartOf(argv)
  let code: number = exit.passed
  const done = (result: number): void => {
    code = result
  }
  const asksForHelp = argv.includes('--help') || argv.includes('-h')
  const benchNames = first === 'bench' && asksForHelp ? (await import('../bench/bench-command.ts')).BENCH_NAMES : []
  const { program, settingFlags } = buildProgram({ context, start, benchNames, listsAll: argv.includes('--all'), done })
  const subcommands = [...program.commands.map((command) => command.name()), 'help']
  if (isSubcommand && !subcommands.includes(first)) throw new UsageError(unknownCommandMessage(first, subcommands))
  if (!isSubcommand && flagValue('--app', argv) !== null && !program.options.some(({ long }) => long === '--app'))
    throw new UsageError(NEEDS_REAL_SERVERS)
  connectToContext(program, context)
  const excluded = first === 'sim' ? excludedSimFlags(argv) : []
  const resolved = settingFlags.get(isSubcommand ? first : program.name())?.resolveClashes(argv, excluded)
  for (const warning of resolved?.warnings ?? []) printLine(context.stderr, `splitbrain: ${warning}`)
  const words = resolved?.argv ?? argv
  program.hook('preAction', (_, command) => {
    if (command !== program) rejectFlagsBeforeCommand(command, program)
    checkWorkingDirectory()
    const { outputs, inputs } = filesNamedBy(command, words.slice(1))
    guardOutputs(outputs, inputs)
    pending?.begin()
    if (command === program || THREADED_COMMANDS.has(command.name())) checkResourceLimits()
  })
  await program.parseAsync(words, { from: 'user' })
  return code
}

/** Returns the lab's help for `help kill` or `kill --help`. A subcommand of the same name, such as `check`, comes first. */
async function labHelpFor(argv: readonly string[], context: CliContext): Promise<string | null> {
  const [first = '', second = ''] = argv
  const topic = first === 'help' ? second : second === '--help' || second === '-h' ? first : ''
  if (!/^[a-z][\w -]*$/i.test(topic) || topic === 'all' || namesMode(topic) || modeWithSynonym(topic) !== undefined) return null
  const subcommands = [...subcommandsOf(context).map((command) => command.name()), 'help']
  return subcommands.includes(topic) ? null : (await import('./commands/lab-help.ts')).labHelpText(topic, argv, subcommands)
}

function unknownCommandMessage(word: string, subcommands: readonly string[]): string {
  const hint = (command: string): string => commandHint(`splitbrain ${command} ${shellQuote(word)}`)
  if (/\.md$/i.test(word))
    return `unknown command "${word}". To run that lab, write ${hint('run')}. To follow it step by step, write ${hint('play')}`
  if (isSchedulePath(word))
    return `unknown command "${word}". To run that schedule, write ${hint('run')}. To step through it, write ${hint('debug')}`
  const mode = namesMode(word) ? word : modeWithSynonym(word)
  return mode === undefined
    ? `${unknownWordMessage('command', word, subcommands)}; ${commandHint('splitbrain help --all')} lists them`
    : `unknown command "${word}". To open that mode, write ${commandHint(`splitbrain --mode ${shellQuote(mode)}`)}`
}

/** Rejects flags placed before a subcommand. The subcommand would not receive them, so `--mode dynamo sim` would silently simulate Raft. */
function rejectFlagsBeforeCommand(command: Command, program: Command): void {
  const flag = program.options.find((option) => program.getOptionValueSource(option.attributeName()) === 'cli')?.long
  if (flag == null) return
  const taken = command.options.some(({ long }) => long === flag)
  throw new UsageError(
    taken ? `${flag} must come after ${command.name()}` : `${flag} is an option of the interactive lab; ${command.name()} does not take it`,
  )
}

/** Fails early with one clear message if the working directory has been deleted. */
function checkWorkingDirectory(): void {
  try {
    process.cwd()
  } catch (cause) {
    throw new EnvironmentFailure('the current folder no longer exists. Change to another folder, and try again', cause)
  }
}

/** Loads the mode if the subcommand takes its settings. */
async function subcommandStartOf(name: string, argv: readonly string[]): Promise<LabStart | null> {
  if (!SETTING_FLAG_COMMANDS.has(name)) return null
  if (name === 'explore' && flagValue('--from', argv) !== null) {
    if (flagValue('--set', argv) !== null) throw new UsageError('--from takes the settings from the file. Leave out --set')
    return null
  }
  try {
    return { mode: await modeFromFlag(flagValue('--mode', argv) ?? DEFAULT_MODE) }
  } catch (error) {
    // A submission may load only beside the files of its exercise. The stage loads it there, and reports its errors.
    if (flagValue('--stage', argv) !== null) return null
    throw error
  }
}

/** Loads the mode, and looks up the run named by `--resume`, which determines the mode unless `--mode` is given. */
async function labStartOf(argv: readonly string[]): Promise<LabStart> {
  const [name, run] = [flagValue('--mode', argv), flagValue('--resume', argv)]
  if (!run) return { mode: await modeFromFlag(name ?? DEFAULT_MODE) }
  const { loadRecordedRun, modeToResume } = await import('../lab/run/resume/recorded-run-loader.ts')
  const recorded = await loadRecordedRun(resolve(flagValue('--folder', argv) ?? '.'), run)
  const resumedNodes = [...recorded.members].flatMap(([id, { left }]) => (left || !isNode(id) ? [] : [id])).sort(compareIds)
  return { mode: await modeFromFlag(name ?? modeToResume(recorded)), resumedNodes }
}

/** Ignores errors from a closed pipe or a hung-up terminal, so that work continues. Rethrows all others. */
function ignoreClosedReader(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error
}

export function launch(argv: readonly string[]): void {
  const { stdin, env } = process
  const { stdout, stderr } = standardStreams(process)
  const stdoutClosed = new AbortController()
  stdout.on('error', (error) => {
    ignoreClosedReader(error)
    stdoutClosed.abort()
  })
  process.stderr.on('error', ignoreClosedReader)
  const isFullTerminal = stdin.isTTY && stdout.isTTY && env.TERM !== 'dumb'
  const context: CliContext = {
    stdin,
    stdout,
    stderr,
    env,
    terminal: isFullTerminal ? { input: stdin, output: stdout } : null,
    errorTerminal: stderr.isTTY && env.TERM !== 'dumb' ? stderr : undefined,
    modules: lazyModules,
    isInteractive: stdin.isTTY === true && stderr.isTTY === true,
    stdoutClosed: stdoutClosed.signal,
    onInterrupt: (listener) => {
      process.on('SIGINT', listener)
      return () => process.off('SIGINT', listener)
    },
    onStop: onStopSignal,
    exit: (code) => process.exit(code),
  }
  const end = (code: number): void => {
    const open = [...(stdoutClosed.signal.aborted || stdout.destroyed ? [] : [stdout]), ...(stderr.isTTY ? [stderr] : [])]
    // Exit only after the output is flushed, however long a paused terminal takes. A signal still ends the wait.
    whenFlushed(open, () => process.exit(code))
  }
  process.on('uncaughtException', (error) => {
    // If there is a second handler, it is the interactive prompt's. Leave the error to it, since it closes the lab and restores the
    // terminal first.
    if (process.listenerCount('uncaughtException') > 1) return
    printLine(withWorkflowGuard(context).stderr, `splitbrain: ${error.message}`)
    process.exit(exitOfError(error))
  })
  // Wait one event-loop turn before exiting: a write error, such as a full disk, is emitted asynchronously and must be able to set the exit
  // code.
  main(argv, context).then((code) => setImmediate(end, code))
}
