/** Answers questions about a parsed command from its syntax tree, so that no rule depends on how the command was spelled. */
import { isNode } from '../protocol/endpoint-ids.ts'
import type { ParsedCommand } from './command-ast.ts'
import { isClientCommand } from './command-classification.ts'

export function withNestedCommands(command: ParsedCommand): readonly ParsedCommand[] {
  return 'command' in command ? [command, ...withNestedCommands(command.command)] : [command]
}

/** Whether the command refers to a node by its id, as in `kill n2`, `kill 2` or `expect leader = n2`. Stored keys and values do not count. */
export function namesNode(command: ParsedCommand): boolean {
  if ('command' in command) return namesNode(command.command)
  return containsNodeId(isClientCommand(command) ? command.options : command)
}

function containsNodeId(part: unknown): boolean {
  // An argument may hold a list of ids (`n1,n2`) or an event reference (`n1:42`).
  if (typeof part === 'string') return part.split(/[ ,:]/).some(isNode)
  if (typeof part !== 'object' || part === null) return false
  // Search the field `text` only in the operand of a comparison. In other syntax nodes, that field is merely the command's source text.
  const isOperand = 'kind' in part && part.kind === 'text'
  return Object.entries(part).some(([field, value]) => field !== 'key' && (field !== 'text' || isOperand) && containsNodeId(value))
}

/** Whether the command is `expect recovered`, without `not`. */
export function demandsRecovery(command: ParsedCommand): boolean {
  if (command.name !== 'expect') return false
  const { not, claim } = command.expectation
  return !not && claim.kind === 'statement' && claim.statement.kind === 'recovered'
}

/** Whether the command is a `let` that binds a variable to the leader. `leadName` is the mode's name for that role. */
export function bindsLeader(command: ParsedCommand, leadName: string): boolean {
  if (command.name !== 'let') return false
  const { value } = command
  return value.kind === 'set'
    ? value.set.items.some(({ kind }) => kind === 'lead')
    : value.fact.kind === 'mode' && value.fact.name === leadName
}
