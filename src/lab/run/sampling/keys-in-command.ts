/** Extracts the keys that a command mentions, so that the views can show the state of those keys. */
import type { ParsedCommand, SetExpr } from '../../../language/command-ast.ts'

type CommandFields = Omit<ParsedCommand, 'text'> & Readonly<Record<string, unknown>>

/** Finds keys in data commands (`put city Oslo`), mode commands (`ring city`) and node sets (`replica(city,1)`). */
export function keysMentionedIn(command: ParsedCommand): readonly string[] {
  if (command.name === 'at' || command.name === 'after' || command.name === 'every') return keysMentionedIn(command.command)
  const fields: CommandFields = { ...command }
  const own = typeof fields.key === 'string' ? [fields.key] : []
  return [...own, ...('nodes' in command ? keysOfSet(command.nodes) : [])]
}

function keysOfSet(set: unknown): readonly string[] {
  const items = typeof set === 'object' && set !== null && 'items' in set ? (set as SetExpr).items : []
  return items.flatMap((item) => ('key' in item ? [item.key] : []))
}

const VALUE_COMMANDS: readonly string[] = ['put', 'get', 'del', 'append', 'cas', 'add', 'mul', 'resolve']

export function accessedKeyOf(command: ParsedCommand): string | null {
  if (command.name === 'at' || command.name === 'after' || command.name === 'every') return accessedKeyOf(command.command)
  return VALUE_COMMANDS.includes(command.name) && 'key' in command && typeof command.key === 'string' ? command.key : null
}
