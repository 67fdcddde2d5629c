/** Which operations a model judges. One that it does not know may have changed everything, so a history with it gets no verdict. */
import { BadHistory } from '../history/bad-history.ts'
import { isProcessLabel } from '../history/process-label.ts'
import type { HistoryEvent } from '../history/types.ts'
import { ownStoreOf } from '../modes/own-stores.ts'
import { askedStore } from './part.ts'

/** Of a key-value store, and of registers, which are one with a single key. */
const STORE = ['get', 'put', 'del', 'cas', 'add', 'mul', 'append', 'resolve', 'join', 'leave', 'remove']
const KEY_VALUE = [...STORE, 'read', 'write']

/** What is asked of a workload; `stored`: the same kept in the lab's own store, as text, where nothing is called `read`. */
const MODELS: Readonly<Record<string, { readonly asks: readonly string[]; readonly stored?: readonly string[] }>> = {
  set: { asks: ['add', 'read'], stored: STORE },
  'set-full': { asks: ['add', 'read'], stored: STORE },
  counter: { asks: ['add', 'read'], stored: STORE },
  queue: { asks: ['enqueue', 'dequeue'] },
  bank: { asks: ['transfer', 'read'] },
  mutex: { asks: ['acquire', 'release'] },
}
/** They ask who was answered, and not what. */
const ANY: ReadonlySet<string> = new Set(['availability', 'available'])

/** Throws BadHistory at the first event that the model cannot judge. */
export function refuseUnknownOperations(history: readonly HistoryEvent[], model: string): void {
  if (ANY.has(model)) return
  const { asks, stored } = MODELS[model] ?? { asks: KEY_VALUE }
  const known = new Set(stored !== undefined && !history.some(({ f }) => f === 'read') ? [...asks, ...stored] : asks)
  // Other systems have an insert too, which asks none of the lab's stores.
  const hasOwn = history.some((event) => !known.has(event.f) && ownStoreOf(event.f)?.isAsked(event) === true)
  const isOfKeys = (f: string): boolean => askedStore(f) === 'keys' || (ownStoreOf(f) !== null && !hasOwn)
  const at = history.findIndex(({ f, about }) => about === undefined && !known.has(f) && isOfKeys(f))
  if (at === -1) {
    if (MODELS[model] === undefined) refuseAppendedLists(history)
    return
  }
  const f = history[at]?.f
  const why =
    f === 'txn'
      ? 'no model here judges transactions (txn): Elle does'
      : `${model} does not know the operation ${f}: it judges ${asks.join(' ')}`
  const help = f === 'txn' ? '' : '. Choose another model, or rename the operation'
  throw new BadHistory(at + 1, `${why}${help}`)
}

/**
 * An append of the lab's store makes one text longer, and several values are siblings there. Elsewhere an append may add to a list: what a read answers
 * then looks like siblings, and a right answer would be called wrong. The lab names its clients.
 */
function refuseAppendedLists(history: readonly HistoryEvent[]): void {
  if (history.some(({ client }) => client !== undefined && !isProcessLabel(client))) return
  const appended = new Set(history.filter(({ f }) => f === 'append').map(({ key, value }) => `${key}\n${String(value)}`))
  if (appended.size === 0) return
  const at = history.findIndex(
    ({ type, f, key, value }) =>
      type === 'ok' &&
      f !== 'append' &&
      Array.isArray(value) &&
      value.length > 1 &&
      value.every((one) => appended.has(`${key}\n${String(one)}`)),
  )
  if (at === -1) return
  const why =
    'this read answers a list of what was appended, and the model judges appends to text. Rename append to add, and choose --model set-full'
  throw new BadHistory(at + 1, why)
}
