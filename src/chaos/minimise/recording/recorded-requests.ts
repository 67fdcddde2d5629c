/** Turns the operations of a load, and the final reads, into the commands that send them. */
import type { HistoryEvent } from '../../../history/event-types.ts'
import { isFinalRead } from '../../../history/final-reads.ts'
import { pairOperations } from '../../../history/operation-pairing.ts'
import type { ParsedCommand } from '../../../language/command-ast.ts'
import { isClientCommand } from '../../../language/command-classification.ts'
import { type CommandParts, commandParts, printCommand, withOptions } from '../../../language/command-parts.ts'
import { parseLine } from '../../../language/parser/command-parser.ts'
import { isUserClient } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { argumentsOf, findModeCommand } from '../../../protocol/mode-commands.ts'
import { isRecord, parseJson } from '../../../util/json-path.ts'
import { quote } from '../../../util/quoted-text.ts'
import { formatDuration } from '../../../util/units.ts'
import type { RecordedStep } from '../script.ts'

export interface RecordedRequest extends Omit<RecordedStep, 'id' | 'leader'> {
  readonly key: string | null
  readonly isFinal: boolean
  readonly isWrite: boolean
  readonly hasSucceeded: boolean
  /** A witness names an operation by the time of its invocation. */
  readonly invokedNs: number
}

const MAX_REFUSALS_OF_SHAPE = 20

/** Returns null unless the command is a request in this mode. */
type RequestParser = (command: CommandParts) => ParsedCommand | null

/** Leaves out the operations that no command can send. */
export function recordedRequests(history: readonly HistoryEvent[], mode: Mode): RecordedRequest[] {
  const parse = requestParser(mode)
  const operations = pairOperations(history, true).filter(({ invoke }) => isFinalRead(invoke) || !isUserClient(invoke.client ?? ''))
  return operations.flatMap((operation) => {
    const { invoke: invocation } = operation
    const command = commandOf(invocation, mode, parse)
    if (command === null) return []
    const completion = operation.completion ?? invocation
    return {
      role: 'request',
      isOfLoad: true,
      command: withOptions(command, { as: invocation.client, ...optionsForSameOutcome(invocation, completion, command, parse) }),
      beginMs: invocation.time / 1e6,
      endMs: completion.time / 1e6,
      key: invocation.key,
      isFinal: isFinalRead(invocation) || invocation.final === true,
      isWrite: parse(command)?.effect === 'write',
      hasSucceeded: completion.type === 'ok',
      invokedNs: invocation.time,
    }
  })
}

/** An answered request goes to the node that answered it, and an unanswered one gives up after the same time. */
function optionsForSameOutcome(
  invocation: HistoryEvent,
  { type, time, node }: HistoryEvent,
  command: CommandParts,
  parse: RequestParser,
): { readonly via?: EndpointId; readonly timeout?: string } {
  if (type === 'info') return { timeout: formatDuration(Math.max(1, Math.ceil((time - invocation.time) / 1e6))) }
  if (type !== 'ok' || node === undefined) return {}
  return parse(withOptions(command, { via: node })) !== null ? { via: node } : {}
}

/** Returns null if no command sends this operation. */
export function commandOf(invocation: HistoryEvent, mode: Mode, parse = requestParser(mode)): CommandParts | null {
  const forms = argumentForms(invocation, mode).map((parts) => commandParts(invocation.f, parts))
  return forms.find((command) => parse(command) !== null) ?? null
}

/**
 * Parsing each of a load's thousands of requests takes seconds, so one request stands for all with the same shape. A request may be refused
 * for one odd value, so a shape is given up only after several.
 */
function requestParser(mode: Mode): RequestParser {
  const accepted = new Map<string, ParsedCommand>()
  const refusals = new Map<string, number>()
  return (command) => {
    const shape = JSON.stringify([command.name, command.words.length, Object.keys(command.options)])
    const refused = refusals.get(shape) ?? 0
    if (!accepted.has(shape) && refused < MAX_REFUSALS_OF_SHAPE) {
      const parsed = parseLine(printCommand(command), { mode })
      if (parsed.ok && isClientCommand(parsed.command)) accepted.set(shape, parsed.command)
      else refusals.set(shape, refused + 1)
    }
    return accepted.get(shape) ?? null
  }
}

/** Returns the ways in which a command may take the operation's arguments, the likeliest first. */
function argumentForms({ f, key, value }: HistoryEvent, mode: Mode): Partial<CommandParts>[] {
  const spec = findModeCommand(mode, 'operation', f)
  const named = spec?.hasNamedArguments === true ? parseJson(String(value)) : undefined
  if (spec !== undefined && isRecord(named))
    return [{ words: argumentsOf(spec).flatMap(({ name }) => [named[name] ?? []].flat().map(wordFor)) }]
  const keyWords = key === null || key === '' ? [] : [wordFor(key)]
  if (value === null) return [{ words: keyWords }]
  if (spec?.duration !== undefined) return [{ words: keyWords, options: { for: String(value) } }]
  // A step of a transaction is `[append, list, element]` or `[r, list, null]`.
  const items = f === 'txn' ? [value].flat(2).filter((item) => item !== null) : [value].flat()
  return [
    { words: [...keyWords, ...items.map(wordFor)] },
    { words: [...keyWords, JSON.stringify(value)] },
    // The command may choose its argument itself, as `write` does for an application.
    { words: [] },
  ]
}

export function wordFor(value: unknown): string {
  if (value === null) return 'none'
  const text = typeof value === 'string' ? value : JSON.stringify(value)
  return /^[\w.;:/-]+$/.test(text) && text !== 'none' ? text : quote(text)
}
