/** Describes a command as a client's request, so that the picture can show its answer at that client. */
import type { ClientRequest } from '../../events/event-types.ts'
import type { Answer } from '../../language/answer-types.ts'
import type { ParsedCommand } from '../../language/command-ast.ts'
import { isClientCommand, isDataCommand, typedNameOf } from '../../language/command-classification.ts'
import { builtInName } from '../../language/commands/command-table.ts'
import type { Run } from '../run/run.ts'
import { operand } from './data-commands.ts'
import { clientOfCommand } from './transactions/open-transactions.ts'

/** No caption has room for a longer value. */
const MAX_VALUE_CHARS = 40

/** Returns undefined for a command that no client sends. */
export function clientRequestOf(run: Run, command: ParsedCommand): ClientRequest | undefined {
  if (!isClientCommand(command)) return undefined
  const whyCommand = builtInName(run.mode, 'why')
  const request = { client: clientOfCommand(run, command), f: typedNameOf(command), ...(whyCommand !== 'why' && { whyCommand }) }
  if (!isDataCommand(command)) return request
  // The operand of a mode's own command may be encoded.
  const given = command.name === 'mode-data' ? null : operand(command)
  const value = typeof given === 'string' ? given : given?.map((each) => each ?? 'none').join(' ')
  return { ...request, key: command.key, ...(value !== undefined && value.length <= MAX_VALUE_CHARS && { value }) }
}

/** Returns the fields that the event of the request's answer has besides the answer. */
export function contextFieldsOf({ mode }: Run, request: ClientRequest | undefined, { context }: Answer): { readonly clock?: string } {
  const clock = request?.key === undefined || context === undefined ? null : mode.display?.readableContext?.(request.key, context)
  return typeof clock === 'string' ? { clock } : {}
}
