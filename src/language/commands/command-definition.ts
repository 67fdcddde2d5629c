/** A command's description together with its parser, and the builders of the lists of built-in commands. */

import type { CommandBody, ParsedCommand, TimeLimited } from '../command-ast.ts'
import type { CommandTraits } from '../command-effect.ts'
import type { ArgumentCursor } from '../parser/argument-cursor.ts'
import type { Token } from '../parser/tokenizer.ts'
import type { CommandGroup, CommandSpec } from './command-spec.ts'

export interface CommandDefinition extends CommandSpec, CommandTraits {
  parse(cursor: ArgumentCursor, inner: NestedParser): CommandForm
}

/** What a command's parser returns. A form whose effect differs from that of the record, such as `clock n1 ok`, states its own. */
export type CommandForm = CommandBody & TimeLimited & Partial<Pick<CommandTraits, 'effect'>>

/** The parser's services for a command whose argument is raw text or another command. */
export interface NestedParser {
  /** Offset in the line at which the text after the command's name starts; `end` is where it ends. */
  readonly start: number
  readonly end: number
  /** The tokens after the command's name, including options. */
  readonly tokens: readonly Token[]
  command(tokens: readonly Token[]): ParsedCommand
  /** The names of all commands, in all modes. */
  commands(): readonly string[]
}

/** A command as its group's list has it. Its arguments and options may be left out if it has none. */
export type CommandEntry = Omit<CommandDefinition, 'group' | 'args' | 'options'> & Partial<Pick<CommandDefinition, 'args' | 'options'>>

export function inGroup(group: CommandGroup, entries: readonly CommandEntry[]): CommandDefinition[] {
  return entries.map((entry) => ({ group, args: [], options: [], ...entry }))
}

/** Declares a command that is a single word. */
export function plainCommand(name: PlainCommandName, traits: CommandTraits, help: string): CommandEntry {
  return { name, ...traits, usage: [name], help, examples: [name], parse: () => ({ name }) }
}

/** Declares a command whose only argument is a node set. */
export function nodeSetCommand(name: NodeSetCommandName, traits: CommandTraits, help: string, ...examples: string[]): CommandEntry {
  return {
    name,
    ...traits,
    usage: [`${name} S`],
    help,
    examples,
    args: [{ kind: 'nodes' }],
    parse: (cursor) => ({ name, nodes: cursor.nodes() }),
  }
}

type PlainCommandName =
  'status' | 'nodes' | 'links' | 'ops' | 'events' | 'metrics' | 'settings' | 'report' | 'release' | 'recover' | 'undo' | 'mark' | 'quit'
type NodeSetCommandName = 'wake' | 'log' | 'promote' | 'transfer' | 'honest'
