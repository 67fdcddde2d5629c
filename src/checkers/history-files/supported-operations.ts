/** The operations that each model supports. Those of other objects are skipped. Any other is rejected, because its effect is unknown. */
import { BadHistory } from '../../history/bad-history-error.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { isFromLab } from '../../history/process-label.ts'
import { modeStoreOf } from '../../models/mode-stores.ts'
import { storeOf } from '../../models/operations.ts'
import type { CheckSpec } from '../checker.ts'
import { countKinds } from '../scope.ts'
import { storeOfOperation } from '../subhistory-check.ts'

const NODE_OPERATIONS = ['join', 'leave', 'remove']
const STORE_OPERATIONS = ['get', 'put', 'del', 'cas', 'add', 'mul', 'append', 'resolve', ...NODE_OPERATIONS]
const KEY_VALUE_OPERATIONS = [...STORE_OPERATIONS, 'read', 'write']

/**
 * The operations that each model accepts. `asks` are the model's own. `stored` are key-value operations, accepted only if the history has
 * no `read`.
 */
const OPERATIONS_BY_MODEL: Readonly<Record<string, { readonly asks: readonly string[]; readonly stored?: readonly string[] }>> = {
  set: { asks: ['add', 'read'], stored: STORE_OPERATIONS },
  'set-full': { asks: ['add', 'read'], stored: STORE_OPERATIONS },
  counter: { asks: ['add', 'read'], stored: STORE_OPERATIONS },
  queue: { asks: ['enqueue', 'dequeue', 'push', 'take', 'done', 'queue'] },
  'at-least-once': { asks: ['push', 'take', 'enqueue', 'dequeue'] },
  bank: { asks: ['transfer', 'read'] },
  watches: { asks: ['watch', ...KEY_VALUE_OPERATIONS] },
  mutex: { asks: ['acquire', 'release'] },
}
/** These models look only at whether an operation completed. */
const ACCEPT_ANY_OPERATION: ReadonlySet<string> = new Set(['availability', 'available'])

/** An event before or after its values are normalized. */
type NamedEvent = Omit<HistoryEvent, 'value' | 'was'>

function operationsOfModel(history: readonly NamedEvent[], model: string): { asks: readonly string[]; supported: ReadonlySet<string> } {
  const { asks, stored } = OPERATIONS_BY_MODEL[model] ?? { asks: KEY_VALUE_OPERATIONS }
  return { asks, supported: new Set(stored !== undefined && !history.some(({ f }) => f === 'read') ? [...asks, ...stored] : asks) }
}

/** Returns a test for the operations that belong to no store but that of keys, as every unknown one does. */
function keyValueTest(history: readonly NamedEvent[]): (f: string) => boolean {
  // Detect a mode's own store by the shape of the whole event, not by the operation name alone: other systems also use names such as
  // `insert`.
  const usesModeStore = history.some((event) => modeStoreOf(event.f)?.matches(event) === true)
  return (f) => storeOfOperation(f) === 'keys' || (modeStoreOf(f) !== null && !usesModeStore)
}

/**
 * Returns a test for the events of objects that the model does not judge. An operation of keys counts only beside operations of the model,
 * and only on another key than theirs. Otherwise the model is the wrong one, or the history has other names for its operations, as `put`
 * for `enqueue`.
 */
export function otherObjectTest(history: readonly NamedEvent[], { name, of }: CheckSpec): (event: NamedEvent) => boolean {
  if (ACCEPT_ANY_OPERATION.has(name)) return () => false
  const { supported } = operationsOfModel(history, name)
  const isKeyValue = keyValueTest(history)
  const own = history.filter(({ f, about }) => about === undefined && supported.has(f))
  // The lab's queues have names of their own, so a key may have the same.
  const ownKeys = new Set(own.filter((event) => storeOf(event.f) !== 'queues' || !isFromLab(event)).map(({ key }) => key))
  return ({ f, key, about }) => {
    if (about !== undefined || supported.has(f)) return false
    if (!isKeyValue(f)) return storeOfOperation(f) !== of
    return KEY_VALUE_OPERATIONS.includes(f) && own.length > 0 && key !== null && !ownKeys.has(key)
  }
}

export function rejectUnsupportedOperations(history: readonly HistoryEvent[], model: string): void {
  if (ACCEPT_ANY_OPERATION.has(model)) return
  const { asks, supported } = operationsOfModel(history, model)
  const isKeyValue = keyValueTest(history)
  const isOnData = dataKeyTest(history)
  // The key of a membership change is a node. On a key with data, `remove` is another tool's name for a write.
  const isSupported = (event: HistoryEvent): boolean => supported.has(event.f) && !(NODE_OPERATIONS.includes(event.f) && isOnData(event))
  const at = history.findIndex((event) => event.about === undefined && !isSupported(event) && isKeyValue(event.f))
  if (at === -1) {
    if (OPERATIONS_BY_MODEL[model] === undefined) rejectListAppends(history)
    return
  }
  const f = history[at]?.f
  const why =
    f === 'txn'
      ? `the model ${model} does not check transactions (txn). Choose the model list-append or rw-register`
      : `the model ${model} does not support the operation "${f}"; supported: ${asks.filter((name) => !NODE_OPERATIONS.includes(name)).join(', ')}`
  const help = f === 'txn' ? '' : '. Choose another model, or rename the operation'
  throw new BadHistory(at + 1, `${why}${help}`)
}

/** Returns a test for the events of another tool on a key that is read or written. */
function dataKeyTest(history: readonly HistoryEvent[]): (event: HistoryEvent) => boolean {
  let keys: ReadonlySet<string | null> | undefined
  return (event) => {
    keys ??= new Set(history.filter(({ f, about }) => about === undefined && !NODE_OPERATIONS.includes(f)).map(({ key }) => key))
    return !isFromLab(event) && keys.has(event.key)
  }
}

/** Returns a note on the data operations that the model skips, because they belong to another object or to a user's protocol. */
export function describeOutOfScope(history: readonly NamedEvent[], checker: CheckSpec): readonly string[] {
  const { name, of } = checker
  if (ACCEPT_ANY_OPERATION.has(name)) return []
  const isOfOtherObject = otherObjectTest(history, checker)
  const isInScope = (f: string): boolean =>
    of === undefined || storeOfOperation(f) === of || OPERATIONS_BY_MODEL[name]?.asks.includes(f) === true
  const isSkipped = (event: NamedEvent): boolean =>
    event.about === 'own' || isOfOtherObject(event) || (event.about === undefined && !isInScope(event.f))
  const judged = of === 'locks' ? fencedWritesOf(history) : null
  const skipped = history.filter((event) => event.type === 'invoke' && isSkipped(event) && !judged?.has(event))
  return skipped.length === 0
    ? []
    : [`these operations were not checked, because ${name} does not support them: ${countKinds(skipped.map(({ f }) => f))}`]
}

/** Returns the invocations whose response names a lock. The check of locks judges their fencing tokens. */
function fencedWritesOf(history: readonly NamedEvent[]): ReadonlySet<NamedEvent | undefined> {
  const invocations = new Map<number, NamedEvent>()
  const fenced = new Set<NamedEvent | undefined>()
  for (const event of history) {
    if (event.type === 'invoke') invocations.set(event.process, event)
    else if (event.facts?.lock !== undefined) fenced.add(invocations.get(event.process))
  }
  return fenced
}

/** Rejects other tools' list-append histories: our models treat `append` as concatenation and would mistake a list for siblings. */
function rejectListAppends(history: readonly HistoryEvent[]): void {
  if (history.some(isFromLab)) return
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
