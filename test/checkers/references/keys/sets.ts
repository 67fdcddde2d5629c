/** References for `set` and `set-full`. Each element is a state machine of its own. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { byKey, isReadAfter, keyspace, lastReadOf, type Operations, readsOf } from './keyspace.ts'
import { elementsOf, type SetForm } from './set-stores.ts'
import { expectedBy, READS, valueAfter, WRITES } from './values.ts'

interface Element {
  readonly timesAdded: number
  /** Whether it was added and not removed since. A removed element may be back, so its absence is never demanded. */
  readonly isDue: boolean
}

interface Rules {
  /** Whether every read is judged, with its duplicates, and not only the last one. */
  readonly isFull: boolean
  /** Whether a `put` may remove an element that its client did not know. */
  readonly allowsBlindPuts: boolean
}

/** The elements that an operation writes or returns. */
function namedBy(operation: HistoryOperation): string[] {
  const { f, invoke } = operation
  if (READS.includes(f)) return elementsOf(resultOf(operation))
  return elementsOf(f === 'cas' ? valueAfter(null, f, invoke.value) : invoke.value)
}

/** The elements that the client of a `put` had last read or written. */
function knownTo(put: HistoryOperation, ofKey: Operations): string[] {
  let known: string[] = []
  for (const operation of succeeded(ofKey, ...READS, ...WRITES)) {
    if (operation.invoke.client !== put.invoke.client || operation.end > put.begin) continue
    known = [...(operation.f === 'append' ? known : []), ...namedBy(operation)]
  }
  return known
}

function fits(element: string, ofKey: Operations, last: HistoryOperation, { isFull, allowsBlindPuts }: Rules): boolean {
  const removes = (write: HistoryOperation): boolean => {
    if (write.f === 'cas') return elementsOf(expectedBy(write.invoke.value)).includes(element)
    return write.f === 'del' || (write.f === 'put' && (allowsBlindPuts || knownTo(write, ofKey).includes(element)))
  }
  const effect = (state: Element, operation: HistoryOperation): Element[] => {
    const times = namedBy(operation).filter((named) => named === element).length
    if (!READS.includes(operation.f)) return [{ timesAdded: state.timesAdded + times, isDue: times > 0 }]
    if (times === 0) return state.isDue ? [] : [state]
    return state.timesAdded >= (isFull ? times : 1) ? [state] : []
  }
  const names = (operation: HistoryOperation): boolean => namedBy(operation).includes(element)
  const writes = attempted(ofKey, ...WRITES).filter((write) => names(write) || removes(write))
  // An element may appear late, so an earlier read that lacks it proves nothing.
  const reads = readsOf(ofKey).filter((read) => read === last || (isFull && names(read)))
  return possible([...writes, ...reads], { timesAdded: 0, isDue: false }, effect)
}

function hasExecution(ofKey: Operations, rules: Rules): boolean {
  const last = lastReadOf(ofKey)
  if (last === undefined) return true
  const elements = new Set([...attempted(ofKey, ...WRITES), ...readsOf(ofKey)].flatMap(namedBy))
  return [...elements].every((element) => fits(element, ofKey, last, rules))
}

function lacksEvidence(ofKey: Operations, isFull: boolean): boolean {
  const reads = readsOf(ofKey)
  const shown = (isFull ? reads : reads.slice(-1)).flatMap(namedBy)
  const isJudged = (write: HistoryOperation): boolean => isReadAfter(ofKey, write) || namedBy(write).every((one) => shown.includes(one))
  if (!succeeded(ofKey, ...WRITES).every(isJudged)) return true
  return !hasExecution(ofKey, { isFull, allowsBlindPuts: false }) && hasExecution(ofKey, { isFull, allowsBlindPuts: true })
}

/** The manual: a set was never read, or for `set-full`, no element stayed in it, or no read followed the write of an absent one. */
function mayBeUnknown(ofKey: Operations, isFull: boolean): boolean {
  const last = lastReadOf(ofKey)
  if (last === undefined) return true
  if (!isFull || !hasExecution(ofKey, { isFull, allowsBlindPuts: true })) return false
  const stayed = namedBy(last)
  const unread = succeeded(ofKey, ...WRITES).filter((write) => !isReadAfter(ofKey, write))
  return stayed.length === 0 || unread.flatMap(namedBy).some((element) => !stayed.includes(element))
}

function setReference(form: SetForm, isFull: boolean): Reference {
  return {
    name: form.name,
    faults: form.faults,
    store: (random, fault) => keyspace(form, random, () => form.store(random, fault)),
    hasExecution: (operations) => byKey(operations).every((ofKey) => hasExecution(ofKey, { isFull, allowsBlindPuts: true })),
    lacksEvidence: (operations) => readsOf(operations).length === 0 || byKey(operations).some((ofKey) => lacksEvidence(ofKey, isFull)),
    mayBeUnknown: (operations) => byKey(operations).some((ofKey) => mayBeUnknown(ofKey, isFull)),
  }
}

export const finalSet = (form: SetForm): Reference => setReference(form, false)
export const fullSet = (form: SetForm): Reference => setReference(form, true)
