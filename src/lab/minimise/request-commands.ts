/** Writes an operation of a history as the command that sends it. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { Mode } from '../../protocol/mode.ts'
import { argumentsOf, findModeCommand } from '../../protocol/mode-commands.ts'
import { attempt } from '../../util/attempt.ts'
import { quote } from '../../util/quoted-text.ts'
import { isClientCommand } from '../language/command-classification.ts'
import { parseLine } from '../language/parser/command-parser.ts'

/** Returns null if no command sends this operation. */
export function commandOf(invocation: HistoryEvent, mode: Mode): string | null {
  const text = [invocation.f, ...wordsOf(invocation, mode)].join(' ')
  const parsed = parseLine(text, { mode })
  return parsed.ok && isClientCommand(parsed.command) ? text : null
}

function wordsOf({ f, key, value }: HistoryEvent, mode: Mode): string[] {
  // A step of a transaction is `[append, list, element]` or `[r, list, null]`.
  if (f === 'txn' && Array.isArray(value)) return value.flat().flatMap((word) => (word === null ? [] : String(word)))
  const spec = findModeCommand(mode, 'operation', f)
  if (spec?.hasNamedArguments === true) {
    const named: Record<string, unknown> = attempt(() => JSON.parse(String(value))) ?? {}
    return argumentsOf(spec).flatMap(({ name }) => [named[name] ?? []].flat().map(wordFor))
  }
  const keyWords = key === null ? [] : [wordFor(key)]
  if (value === null) return keyWords
  return [...keyWords, ...(spec?.duration === undefined ? [value].flat().map(wordFor) : [`for=${value}`])]
}

export function wordFor(value: unknown): string {
  if (value === null) return 'none'
  const text = typeof value === 'string' ? value : JSON.stringify(value)
  return /^[\w.;:/-]+$/.test(text) && text !== 'none' ? text : quote(text)
}
