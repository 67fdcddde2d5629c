/** Makes terminal output non-blocking. Otherwise a paused terminal (ctrl-S) would freeze this process and the lab's network. */
import { fstatSync } from 'node:fs'
import type { WriteStream } from 'node:tty'
import type { CliContext } from '../context.ts'

/** How long to wait for a stalled terminal to accept the last output after the TUI closes. */
const FLUSH_TIMEOUT_MS = 6_000

export interface StandardStreams {
  readonly stdout: NodeJS.WriteStream
  /** The same stream as `stdout` if both are the same terminal, which preserves the order of writes. */
  readonly stderr: NodeJS.WriteStream
}

export function standardStreams({ stdout, stderr }: Pick<NodeJS.Process, 'stdout' | 'stderr'>): StandardStreams {
  for (const stream of [stdout, stderr]) if (stream.isTTY) makeNonBlocking(stream)
  return { stdout, stderr: isSameTerminal(stdout, stderr) ? stdout : stderr }
}

interface Blockable {
  readonly _handle?: { setBlocking?(blocking: boolean): unknown } | null
}

/**
 * Node makes TTY writes blocking and has no public API to undo that. If this private method disappears, writes simply block again. The
 * stream has its own file descriptor, so the shell is unaffected.
 */
function makeNonBlocking(stream: WriteStream): void {
  const { _handle: handle } = stream as Blockable
  handle?.setBlocking?.(false)
}

function isSameTerminal(stdout: NodeJS.WriteStream, stderr: NodeJS.WriteStream): boolean {
  return stdout.isTTY && stderr.isTTY && fstatSync(1).rdev === fstatSync(2).rdev
}

/** Calls back once all streams are flushed, with no time limit. */
export function whenFlushed(streams: readonly NodeJS.WritableStream[], callback: () => void): void {
  const [first, ...others] = streams
  if (first === undefined) callback()
  else first.write('', () => whenFlushed(others, callback))
}

/** Returns `code` once the terminal has accepted the sequences that restore it. Exits the process if the terminal stays stalled. */
export async function flushAfterScreen(context: Pick<CliContext, 'exit'>, output: NodeJS.WritableStream, code: number): Promise<number> {
  const timer = setTimeout(() => context.exit(code), FLUSH_TIMEOUT_MS)
  await new Promise<void>((resolve) => whenFlushed([output], resolve))
  clearTimeout(timer)
  return code
}
