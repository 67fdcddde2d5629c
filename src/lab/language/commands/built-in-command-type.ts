/** The interface of a built-in command: its spec and its parse function. */
import type { CommandBody, ParsedCommand } from '../command-ast.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import type { Token } from '../parser/tokenizer.ts'
import type { CommandSpec } from './command-spec.ts'

export interface CoreCommand extends CommandSpec {
  /** Non-standard parsing. `free`: unknown options are settings. `raw`: the command parses itself. `wraps`: a duration, then a command. */
  readonly reads?: 'free' | 'raw' | 'wraps'
  parse(cursor: ArgumentCursor, inner: NestedParser): CommandBody
}

/** Parser access for commands that contain raw text or another command. */
export interface NestedParser {
  /** Offset in the line at which the text after the command's name starts; `end` is where it ends. */
  readonly start: number
  readonly end: number
  /** The tokens after the command's name, including options. */
  readonly tokens: readonly Token[]
  command(tokens: readonly Token[], column: number): ParsedCommand
  /** The names of all commands, in all modes. */
  commands(): readonly string[]
}

export const NO_OPTIONS: CommandSpec['options'] = []
