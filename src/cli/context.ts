/** The world a command sees: streams, environment, rooms. Tests bring their own. */

import type { Readable } from 'node:stream'
import type { ReadStream, WriteStream } from 'node:tty'
import { EnvironmentFailure } from '../host/failure.ts'
import { printable } from '../lab/execute/text-width.ts'
import { exit } from '../report/outcome.ts'
import { withoutWorkflowCommands } from '../report/workflow-commands.ts'
import { fitCommands } from '../ui/command-lines.ts'
import type { Rooms } from './rooms.ts'
import type { StopSignal } from './signals.ts'

export interface Output {
  write(text: string): unknown
}

export interface Context {
  readonly stdin: Readable
  readonly stdout: Output
  readonly stderr: Output
  /** In GitHub Actions: the two streams without their guard, for our own workflow commands. Absent elsewhere. */
  readonly workflow?: Pick<Context, 'stdout' | 'stderr'>
  readonly env: Readonly<Record<string, string | undefined>>
  /** Both ends, when both are a terminal that can do more than print. */
  readonly terminal: { readonly input: ReadStream; readonly output: WriteStream } | null
  /** Standard error, where it is a terminal that can rewrite a line. */
  readonly errorTerminal?: { readonly columns: number } | undefined
  readonly rooms: Partial<Rooms>
  /** Somebody types the input and reads the errors, with the terminal echoing between them. Absent: nobody. */
  readonly attended?: boolean
  /** Aborted when standard output has no reader any more. */
  readonly deaf: AbortSignal
  /** Calls back at each ctrl-c until the answer is called. */
  onInterrupt(listener: () => void): () => void
  /** The same, and at each SIGTERM and SIGHUP: for work whose results are kept. */
  onStop(listener: (signal: StopSignal) => void): () => void
  /** For ctrl-c twice, when nothing else will do. */
  exit(code: number): void
}

export function room<Name extends keyof Rooms>(context: Context, name: Name): Rooms[Name] {
  const found = context.rooms[name]
  if (found === undefined) throw new EnvironmentFailure(`this build cannot do that: it has no ${name}`)
  // A Partial's member without undefined is the member; TypeScript does not see it through the index.
  return found as Rooms[Name]
}

/** Whoever reads with their ears gets one line an event instead of a picture that changes. */
export function wantsLines({ INK_SCREEN_READER }: Context['env']): boolean {
  return INK_SCREEN_READER === 'true'
}

/** In GitHub Actions nothing that a command prints may be read as a workflow command, whoever wrote the text. */
export function guarded(context: Context): Context {
  if (context.env.GITHUB_ACTIONS !== 'true') return context
  const { stdout, stderr } = context
  const guard = (output: Output): Output => ({ write: (text) => output.write(withoutWorkflowCommands(text)) })
  return { ...context, stdout: guard(stdout), stderr: guard(stderr), workflow: { stdout, stderr } }
}

/** On a terminal, commands to copy are laid out for its width. In a pipe each stays on its line, for scripts. */
export function fitted({ terminal }: Pick<Context, 'terminal'>, lines: readonly string[]): readonly string[] {
  return terminal === null ? lines : fitCommands(lines, terminal.output.columns || 80)
}

/** For people: what a file, a value or an argument brought along never moves their cursor. */
export function line(output: Output, text: string): void {
  output.write(`${printable(text)}\n`)
}

export function print(output: Output, lines: readonly string[]): void {
  for (const text of lines) line(output, text)
}

/**
 * Work that has nothing to put in order: ctrl-c ends the waiting with 130, and the end of this process ends the work, its threads and its nodes.
 */
export async function untilInterrupt(context: Context, work: () => Promise<number>): Promise<number> {
  let off = (): void => {}
  const interrupted = new Promise<number>((resolve) => {
    off = context.onInterrupt(() => {
      line(context.stderr, 'stopped; what is printed above stands')
      resolve(exit.interrupted)
    })
  })
  try {
    return await Promise.race([work(), interrupted])
  } finally {
    off()
  }
}

/** An AbortSignal that ctrl-c aborts, and whoever else asks this process to end; a second time leaves at once. */
export async function interruptible<T>(context: Context, work: (signal: AbortSignal) => Promise<T>): Promise<T> {
  const abort = new AbortController()
  const off = context.onStop(() => {
    if (abort.signal.aborted) context.exit(130)
    abort.abort()
    line(context.stderr, 'stopping; ctrl-c again leaves at once')
  })
  try {
    return await work(abort.signal)
  } finally {
    off()
  }
}
