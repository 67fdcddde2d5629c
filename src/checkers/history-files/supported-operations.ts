/** The operations that each model supports. A history with any other operation is rejected, because its effect is unknown. */
import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { isProcessLabel } from '../../history/process-label.ts'
import { modeStoreOf } from '../../models/mode-stores.ts'
import type { CheckSpec } from '../checker.ts'
import { countKinds } from '../scope.ts'
import { storeOfOperation } from '../subhistory-check.ts'

const STORE_OPERATIONS = ['get', 'put', 'del', 'cas', 'add', 'mul', 'append', 'resolve', 'join', 'leave', 'remove']
const KEY_VALUE_OPERATIONS = [...STORE_OPERATIONS, 'read', 'write']

/**
 * The operations that each model accepts. `asks` are the model's own. `stored` are key-value operations, accepted only if the history has
 * no `read`.
 */
const OPERATIONS_BY_MODEL: Readonly<Record<string, { readonly asks: readonly string[]; readonly stored?: readonly string[] }>> = {
  set: { asks: ['add', 'read'], stored: STORE_OPERATIONS },
  'set-full': { asks: ['add', 'read'], stored: STORE_OPERATIONS },
  counter: { asks: ['add', 'read'], stored: STORE_OPERATIONS },
  queue: { asks: ['enqueue', 'dequeue'] },
  'at-least-once': { asks: ['push', 'take', 'enqueue', 'dequeue'] },
  bank: { asks: ['transfer', 'read'] },
  watches: { asks: ['watch', ...KEY_VALUE_OPERATIONS] },
  mutex: { asks: ['acquire', 'release'] },
}
/** These models look only at whether an operation completed. */
const ACCEPT_ANY_OPERATION: ReadonlySet<string> = new Set(['availability', 'available'])

export function rejectUnsupportedOperations(history: readonly HistoryEvent[], model: string): void {
  if (ACCEPT_ANY_OPERATION.has(model)) return
  const { asks, stored } = OPERATIONS_BY_MODEL[model] ?? { asks: KEY_VALUE_OPERATIONS }
  const supported = new Set(stored !== undefined && !history.some(({ f }) => f === 'read') ? [...asks, ...stored] : asks)
  // Detect a mode's own store by the shape of the whole event, not by the operation name alone: other systems also use names such as
  // `insert`.
  const usesModeStore = history.some((event) => !supported.has(event.f) && modeStoreOf(event.f)?.matches(event) === true)
  const isKeyValueOperation = (f: string): boolean => storeOfOperation(f) === 'keys' || (modeStoreOf(f) !== null && !usesModeStore)
  const at = history.findIndex(({ f, about }) => about === undefined && !supported.has(f) && isKeyValueOperation(f))
  if (at === -1) {
    if (OPERATIONS_BY_MODEL[model] === undefined) rejectListAppends(history)
    return
  }
  const f = history[at]?.f
  const why =
    f === 'txn'
      ? `the model ${model} does not check transactions (txn). Choose the model list-append or rw-register`
      : `the model ${model} does not support the operation "${f}"; supported: ${asks.join(', ')}`
  const help = f === 'txn' ? '' : '. Choose another model, or rename the operation'
  throw new BadHistory(at + 1, `${why}${help}`)
}

/** Returns a note on the data operations that the model skips, because they belong to another store or to a user's protocol. */
export function describeOutOfScope(history: readonly HistoryEvent[], { name, of }: CheckSpec): readonly string[] {
  if (ACCEPT_ANY_OPERATION.has(name)) return []
  const isInScope = (f: string): boolean =>
    of === undefined || storeOfOperation(f) === of || OPERATIONS_BY_MODEL[name]?.asks.includes(f) === true
  const skipped = history.filter(({ type, f, about }) => type === 'invoke' && (about === 'own' || (about === undefined && !isInScope(f))))
  return skipped.length === 0
    ? []
    : [`these operations were not checked, because ${name} does not support them: ${countKinds(skipped.map(({ f }) => f))}`]
}

/** Rejects other tools' list-append histories: our models treat `append` as concatenation and would mistake a list for siblings. */
function rejectListAppends(history: readonly HistoryEvent[]): void {
  if (history.some(({ client }) => client !== undefined && !isProcessLabel(client))) return
  const appended = new Set(history.filter(({ f }) => f === 'append').map(({ key, value }) => `${key}\n${String(value)}`))
  if (appended.size === 0) return
  const at = history.findIndex(
    ({ type, f, key, value }) =>
      type === 'ok' &&
      f !== 'append' &&
      Array.isArray(value) &&
      value.length > 1 &&
      value.every((element) => appended.has(`${key}\n${String(element)}`)),
  )
  if (at === -1) return
  const why =
    'this read returns a list of the appended elements, but the model checks appends to text. Rename "append" to "add", and choose --model set-full'
  throw new BadHistory(at + 1, why)
}
