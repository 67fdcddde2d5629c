/** What a command of the debugger gets and returns. */
import { UsageError } from '../util/usage-error.ts'
import type { DebugSession } from './session.ts'

export interface CommandScope {
  readonly session: DebugSession
  /** Aborted by ctrl-c. The command then throws the signal's reason, or returns what it has so far. */
  readonly signal: AbortSignal
  /** The columns that the answer may use. */
  readonly width: number
  /** Reports on long work. */
  progress?(text: string): void
}

export interface Answer {
  readonly lines?: readonly string[]
  /** Whether the command went to a step, which plain output then prints. */
  readonly moved?: true
}

export interface DebugCommand {
  /** The name, and then other names. */
  readonly names: readonly [string, ...string[]]
  /** Each way to write the command, and what it does. */
  readonly help: readonly (readonly [usage: string, effect: string])[]
  /** `rest` is the line after the command's name. Throws UsageError if the command cannot be carried out. */
  run(scope: CommandScope, rest: string): Answer | Promise<Answer>
}

export function wordsOf(rest: string): string[] {
  return rest.split(/\s+/).filter(Boolean)
}

/** Parses a whole number, which may follow a `#`. */
export function numberOf(word: string, what: string): number {
  if (!/^#?\d{1,9}$/.test(word)) throw new UsageError(word === '' ? `${what} is missing` : `expected ${what}, not ${word}`)
  return Number(word.replace('#', ''))
}

export function takesNothing(name: string, rest: string): void {
  if (rest !== '') throw new UsageError(`${name} takes no arguments, but got ${rest}`)
}
