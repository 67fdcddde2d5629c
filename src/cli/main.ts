/** From arguments to an exit code. `launch` is what `bin/splitbrain.js` calls; `main` is the same without the process around it. */

import { resolve } from 'node:path'
import { type Command, CommanderError } from 'commander'
import { EnvironmentFailure } from '../host/failure.ts'
import { printable } from '../lab/execute/text-width.ts'
import { UsageError } from '../lab/usage-error.ts'
import { packageVersion } from '../package.ts'
import { exit, exitOfError } from '../report/outcome.ts'
import { toType } from '../to-type.ts'
import { builtRooms } from './built-rooms.ts'
import { type Context, guarded, line } from './context.ts'
import { plainFlags } from './plain-flags.ts'
import { buildProgram, subcommands } from './program.ts'
import type { EarlierCluster } from './rooms.ts'
import { onStopSignal } from './signals.ts'
import { standardStreams, whenWritten } from './standard-streams.ts'
import { unknownWord } from './suggest.ts'
import { takenByNpm } from './taken-by-npm.ts'

/** Never rejects: every error becomes one line on standard error and an exit code. */
export async function main(argv: readonly string[], world: Context): Promise<number> {
  const context = guarded(world)
  try {
    return await dispatch(plainFlags(argv), context)
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? exit.passed : exit.usage
    const message = error instanceof Error ? error.message : String(error)
    // Several problems stand a line each and name their own place.
    line(context.stderr, message.includes('\n') ? message : `splitbrain: ${message}`)
    // One line for people; whoever mends Splitbrain asks for more.
    if (context.env.SPLITBRAIN_DEBUG !== undefined && error instanceof Error) line(context.stderr, error.stack ?? '')
    return exitOfError(error)
  }
}

async function dispatch(argv: readonly string[], context: Context): Promise<number> {
  const taken = takenByNpm(argv, context.env)
  if (taken !== null) throw new UsageError(taken)
  const first = argv[0] ?? ''
  const named = first !== '' && !first.startsWith('-')
  if (named && !subcommands.includes(first))
    throw new UsageError(`${unknownWord('command', first, subcommands)}; ${toType('splitbrain --help')} lists them`)
  if (first === 'help') return dispatch([...argv.slice(1, 2), '--help'], context)
  const modes = named || context.rooms.modes === undefined ? [] : await context.rooms.modes()
  const resumed = named ? null : await resumedCluster(argv, context)
  const chosen = wordAfter('--mode', argv) ?? resumed?.mode ?? 'raft'
  const mode = modes.find((one) => one.name === chosen) ?? null
  if (modes.length > 0 && mode === null) {
    const names = modes.map((one) => one.name)
    throw new UsageError(`${unknownWord('mode', chosen, names)} (${names.join(', ')})`)
  }
  let code: number = exit.passed
  const done = (result: number): void => {
    code = result
  }
  const program = buildProgram({ context, version: packageVersion(), modes, mode, resumed, done })
  for (const command of [program, ...program.commands]) {
    command.exitOverride().configureOutput({
      writeOut: (text) => void context.stdout.write(text),
      writeErr: (text) => void context.stderr.write(printable(text)),
      // Commander puts its suggestion on a line of its own; here an error is one line.
      outputError: (text, write) =>
        write(
          `splitbrain: ${text
            .trim()
            .replace(/^error: /, '')
            .replaceAll('\n', ' ')}\n`,
        ),
    })
  }
  program.hook('preAction', (_, command) => {
    if (command !== program) refuseFlagsBefore(command, program)
    checkFolder()
  })
  await program.parseAsync(argv, { from: 'user' })
  return code
}

/** `--mode dynamo sim` would simulate Raft: a flag in front of a command is the lab's own, and no lab is opened. */
function refuseFlagsBefore(command: Command, program: Command): void {
  const flag = program.options.find((option) => program.getOptionValueSource(option.attributeName()) === 'cli')?.long
  if (flag == null) return
  const taken = command.options.some(({ long }) => long === flag)
  throw new UsageError(
    taken ? `${flag} belongs behind ${command.name()}` : `${flag} is for the lab itself; ${command.name()} does not take it`,
  )
}

/** Paths are read and runs are written from here; without it each command would fail in words of its own. */
function checkFolder(): void {
  try {
    process.cwd()
  } catch (cause) {
    throw new EnvironmentFailure('this folder no longer exists', cause)
  }
}

/** The mode decides which flags there are, so it is read before the others. Of several the last counts, as with every flag. */
function wordAfter(flag: string, argv: readonly string[]): string | null {
  const at = argv.findLastIndex((word) => word === flag || word.startsWith(`${flag}=`))
  if (at < 0) return null
  const word = argv[at] ?? ''
  return word.includes('=') ? word.slice(flag.length + 1) : (argv[at + 1] ?? '')
}

/** A cluster that goes on has its mode already. */
async function resumedCluster(argv: readonly string[], context: Context): Promise<EarlierCluster | null> {
  const run = wordAfter('--resume', argv)
  if (run === null || run === '' || context.rooms.earlierCluster === undefined) return null
  return context.rooms.earlierCluster(run, resolve(wordAfter('--folder', argv) ?? '.'))
}

/** Work goes on without a reader: a pipe that was closed, a terminal that hung up. Any other error is thrown. */
function readerLeft(error: NodeJS.ErrnoException): void {
  if (error.code !== 'EPIPE' && error.code !== 'EIO') throw error
}

/** Runs `main` on this process and ends it when everything is written. */
export function launch(argv: readonly string[]): void {
  const { stdin, env } = process
  const { stdout, stderr } = standardStreams(process)
  const deaf = new AbortController()
  stdout.on('error', (error) => {
    readerLeft(error)
    deaf.abort()
  })
  process.stderr.on('error', readerLeft)
  const capable = stdin.isTTY && stdout.isTTY && env.TERM !== 'dumb'
  const context: Context = {
    stdin,
    stdout,
    stderr,
    env,
    terminal: capable ? { input: stdin, output: stdout } : null,
    errorTerminal: stderr.isTTY && env.TERM !== 'dumb' ? stderr : undefined,
    rooms: builtRooms,
    attended: stdin.isTTY === true && stderr.isTTY === true,
    deaf: deaf.signal,
    onInterrupt: (listener) => {
      process.on('SIGINT', listener)
      return () => process.off('SIGINT', listener)
    },
    onStop: onStopSignal,
    exit: (code) => process.exit(code),
  }
  const end = (code: number): void => {
    const open = [...(deaf.signal.aborted || stdout.destroyed ? [] : [stdout]), ...(stderr.isTTY ? [stderr] : [])]
    // A terminal that was stopped shows the rest when it goes on. Nobody listens for signals any more: each ends this process at once.
    whenWritten(open, () => process.exit(code))
  }
  process.on('uncaughtException', (error) => {
    // The prompt has a handler of its own, which closes the lab and restores the terminal first.
    if (process.listenerCount('uncaughtException') > 1) return
    line(guarded(context).stderr, `splitbrain: ${error.message}`)
    process.exit(exitOfError(error))
  })
  // What could not be written, as to a full disk, is heard a moment later, and decides the exit code.
  main(argv, context).then((code) => setImmediate(end, code))
}
