/** Classifies commands as injecting or undoing a fault, for `expect faults` and the event stream. */
import type { Fault, FaultEvent } from '../../../history/event-types.ts'
import type { CommandBody, ParsedCommand } from '../../language/command-ast.ts'
import { clearsLinks } from '../../language/command-classification.ts'
import { type CommandParts, partsOf } from '../../language/command-parts.ts'

export type FaultChange = 'fault' | 'undone'

/** The answer of a `recover` that found nothing to undo. */
export const NOTHING_BROKEN = 'nothing is broken'

export function classifyFaultChange(command: CommandBody): FaultChange | null {
  switch (command.name) {
    case 'kill':
    case 'sleep':
    case 'powercut':
    case 'wipe':
    case 'partition':
    case 'isolate':
    case 'cut':
    case 'disconnect':
    case 'hold':
    case 'lie':
    case 'drop':
      return 'fault'
    case 'restart':
    case 'wake':
    case 'heal':
    case 'release':
    case 'honest':
    case 'recover':
    case 'undo':
      return 'undone'
    case 'disk':
      if (['files', 'snapshot', 'sync'].includes(command.change.kind)) return null
      return command.change.kind === 'ok' ? 'undone' : 'fault'
    case 'clock':
      return command.change.kind === 'ok' ? 'undone' : 'fault'
    case 'link':
      return clearsLinks(command.change) ? 'undone' : 'fault'
    // There is no default, so that a new command does not compile until it is classified.
    case 'put':
    case 'append':
    case 'get':
    case 'del':
    case 'cas':
    case 'add':
    case 'mul':
    case 'resolve':
    case 'mode-data':
    case 'transaction':
    case 'join':
    case 'leave':
    case 'remove':
    case 'promote':
    case 'transfer':
    case 'chaos':
    case 'load':
    case 'reset':
    case 'wait':
    case 'at':
    case 'after':
    case 'every':
    case 'every-stop':
    case 'speed':
    case 'step':
    case 'pending':
    case 'await':
    case 'status':
    case 'nodes':
    case 'links':
    case 'ops':
    case 'events':
    case 'metrics':
    case 'report':
    case 'log':
    case 'stderr':
    case 'peek':
    case 'keys':
    case 'before':
    case 'offset':
    case 'check':
    case 'let':
    case 'expect':
    case 'always':
    case 'mark':
    case 'set':
    case 'help':
    case 'save':
    case 'run':
    case 'learn':
    case 'play':
    case 'quit':
    case 'nothing':
    case 'mode-command':
    case 'exec':
      return null
  }
}

/** Returns the command with its node sets resolved, as the history recorded it: `kill leader` becomes `kill n3`. */
export function resolvedFaultText(command: ParsedCommand, recorded: readonly FaultEvent[]): string {
  // Use the command as entered, because the history's record of these faults omits their amount (such as the delay).
  if (command.name === 'clock' || command.name === 'disk' || command.name === 'link') return command.text
  if (command.name === 'undo') return recorded[0]?.text ?? command.text
  return recorded.findLast(({ kind }) => kind === command.name)?.text ?? command.text
}

/** Returns the command with its node sets resolved and with its options, so that it repeats what it did. */
export function resolvedParts(command: ParsedCommand, recorded: readonly FaultEvent[]): CommandParts {
  const parts = partsOf(command)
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
