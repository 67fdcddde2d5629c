/** Describes the faults and repairs that commands made, for the history and the event stream. */
import type { Fault, FaultEvent } from '../../../history/event-types.ts'
import type { CommandBody, ParsedCommand } from '../../../language/command-ast.ts'
import { type CommandParts, partsOf, printCommand } from '../../../language/command-parts.ts'

/** The answer of a `recover` that found nothing to undo. */
export const NOTHING_BROKEN = 'nothing is broken'

/** The kind of the history's record that a server has got its stop signal. */
export const SIGNAL_RECORD = 'signal'

/** Returns the command with its node sets resolved, as the history recorded it: `kill leader` becomes `kill n3`. */
export function resolvedFaultText(command: ParsedCommand, recorded: readonly FaultEvent[]): string {
  // Use the command as entered, because the history's record of these faults omits their amount (such as the delay).
  if (command.name === 'clock' || command.name === 'disk' || command.name === 'link') return command.text
  if ('graceful' in command) return printCommand(resolvedParts(command, recorded))
  if (command.name === 'undo') return recorded[0]?.text ?? command.text
  return recorded.findLast(({ kind }) => kind === command.name)?.text ?? command.text
}

/** Returns the command with its node sets resolved and with its options, so that it repeats what it did. */
export function resolvedParts(command: ParsedCommand, recorded: readonly FaultEvent[]): CommandParts {
  const parts = partsOf(command)
  if ('rolling' in command) {
    const signalled = recorded.flatMap(({ kind, nodes }) => (kind === SIGNAL_RECORD ? nodes : []))
    return signalled.length === 0 ? parts : { ...parts, sides: [[...new Set(signalled)]] }
  }
  const record = recorded.findLast(({ kind }) => kind === command.name)
  return record === undefined || parts.sides.length === 0 ? parts : { ...parts, sides: record.sides ?? [record.nodes] }
}

/** Builds the history's record of a fault command. `args` is the text after the command's name. */
export function faultRecord(kind: CommandBody['name'], nodes: Fault['nodes'] = [], args = nodes.join(' ')): Fault {
  return { kind, nodes, text: args === '' ? kind : `${kind} ${args}` }
}

/** Builds the record of a command that names the sides of links. `args` is the text after the command's name. */
export function linkFaultRecord(kind: CommandBody['name'], sides: NonNullable<Fault['sides']>, args: string): Fault {
  return { ...faultRecord(kind, sides.flat(), args), sides }
}
