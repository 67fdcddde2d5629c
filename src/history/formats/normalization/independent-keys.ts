import { BadHistory } from '../../bad-history-error.ts'
import type { HistoryEvent } from '../../event-types.ts'
import { OperationPairer } from '../../operation-pairing.ts'
import type { DraftEvent, DraftHistory } from './event-order.ts'
import { formatKeyId, keyId } from './key-names.ts'

const OPERATIONS_WITHOUT_ARGUMENT: ReadonlySet<string> = new Set(['read', 'get', 'dequeue', 'drain', 'acquire', 'release'])

type KeyValuePair = readonly [key: unknown, value: unknown]

/**
 * Splits values of the form `[key, value]`, as in Jepsen's `independent` tests, into key and value. Does nothing unless every invocation
 * has that form and at least one looks like a read, `[key, null]`. Returns whether it has split them.
 */
export function extractIndependentKeys(drafts: DraftHistory, file: string): boolean {
  const { events, lines } = drafts
  const keyOnlyAt = events.findIndex((event) => isKeyOnlyInvoke(event))
  if (keyOnlyAt === -1) return false
  const other = events.findIndex(({ type, key, value }) => type === 'invoke' && (key !== null || !isPair(value)))
  if (other !== -1) {
    if (!completionsArePairs(events)) return false
    throw new BadHistory(lines[other] ?? 0, `the value must be [key, value], as on line ${lines[keyOnlyAt]}`, file)
  }
  for (const event of events) if (event.type === 'invoke' && isPair(event.value)) unpackPair(event, event.value)
  // A malformed history is rejected later, when a checker pairs its events strictly.
  const pairer = new OperationPairer(({ key, invoke, completion, end }) => {
    if (completion === null) return
    if (isPair(completion.value) && keyId(completion.value[0]) === key) unpackPair(completion, completion.value)
    else if (completion.type === 'ok' && OPERATIONS_WITHOUT_ARGUMENT.has(completion.f))
      throw new BadHistory(lines[end] ?? 0, `the value must be [key, value] with the key ${formatKeyId(key)}, as in its invoke`, file)
    else Object.assign(completion, { key, value: invoke.value })
  }, true)
  for (const event of events) pairer.add(event as HistoryEvent)
  return true
}

/** Copies each invocation's key to its completion, which may omit it, so that per-key checkers see both events. */
export function copyKeysToCompletions({ events }: DraftHistory): void {
  if (events.every(({ key }) => key === null)) return
  const invokedKeys = new Map<number, string | null>()
  for (const event of events) {
    if (event.type === 'invoke') invokedKeys.set(event.process, event.key)
    else event.key ??= invokedKeys.get(event.process) ?? null
  }
}

function isPair(value: unknown): value is KeyValuePair {
  return Array.isArray(value) && value.length === 2 && value[0] !== null
}

function isKeyOnlyInvoke({ type, f, key, value }: DraftEvent): boolean {
  return type === 'invoke' && key === null && OPERATIONS_WITHOUT_ARGUMENT.has(f) && isPair(value) && value[1] === null
}

/**
 * Whether completions use the form `[key, value]` too. True if some read, invoked as `[key, null]`, completes with a pair that has its key.
 */
function completionsArePairs(events: readonly DraftEvent[]): boolean {
  const invokedKeys = new Map<number, string | null>()
  for (const event of events) {
    if (isKeyOnlyInvoke(event)) invokedKeys.set(event.process, keyId((event.value as KeyValuePair)[0]))
    else if (event.type === 'ok' && isPair(event.value) && invokedKeys.get(event.process) === keyId(event.value[0])) return true
    else invokedKeys.delete(event.process)
  }
  return false
}

function unpackPair(event: DraftEvent, [key, value]: KeyValuePair): void {
  event.key = keyId(key)
  event.value = value
}
