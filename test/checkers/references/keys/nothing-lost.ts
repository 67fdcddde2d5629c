/** References for durability without recorded versions: the writes of each key must give its last read. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { byKey, copyOf, indeterminate, isReadAfter, isResent, keyspace, lastReadOf, type Operations } from './keyspace.ts'
import { REGISTER_FAULTS, type RegisterOptions, registerStore } from './register-store.ts'
import { isNumber, textOf, UPDATES, type Value, valueAfter, WRITES } from './values.ts'
import { lagging, type Weakening } from './weak-stores.ts'

/** How often a write may take effect. With `lost adds` it is once, but an acknowledged add may have no effect. */
type Freedom = 'once' | 'twice' | 'further copies' | 'lost adds'

/** A write in the search, which takes effect between `least` and `most` times in a row. */
type Step = HistoryOperation & { readonly least?: number; readonly most?: number }

/** Stands for all the values that only an overwrite can turn into the last read. This keeps the search small. */
const OTHER = '?'

function stepsOf(write: HistoryOperation, freedom: Freedom, shown: readonly Value[]): Step[] {
  if (freedom === 'once') return [write]
  if (freedom === 'lost adds') return [{ ...write, least: write.f === 'add' ? 0 : 1 }]
  if (freedom === 'twice' || !isResent(write)) return [write, { ...copyOf(write), least: 0 }]
  // The stores resend only positive adds. Adds commute, so their copies can be in a row, and cannot exceed the read.
  const most = write.f === 'add' ? Math.ceil((Number(shown[0]) || 1) / Number(write.invoke.value)) : 1
  return [write, { ...indeterminate(copyOf(write)), most }]
}

function isWritten(sibling: Value, writes: Operations, read: HistoryOperation): boolean {
  return writes.some(({ f, invoke, begin }) => begin < read.end && valueAfter(null, f, invoke.value) === sibling)
}

/** Returns whether the writes that build on a value might turn it into one that the last read shows. */
function mayLeadTo(shown: readonly Value[], writes: Operations): (value: string) => boolean {
  const hasArithmetic = writes.some(({ f }) => f === 'add' || f === 'mul')
  const mayFall = writes.some(({ f, invoke }) => f === 'mul' || (f === 'add' && Number(invoke.value) < 0))
  return (value) =>
    shown.some((text) => text?.startsWith(value)) ||
    (hasArithmetic && isNumber(value) && (mayFall || shown.some((text) => Number(value) <= Number.parseInt(text ?? '', 10))))
}

/**
 * The manual compares values as numbers if arithmetic follows the last overwrite. An `add` specifies a number and not its spelling, and a
 * store that computes with a key may keep it as a number. A lost write cannot hide in that, unless it wrote the same number. With an
 * `append` it can: `01` may be an append of 1 to 0.
 */
function isNumeric(ofKey: Operations): boolean {
  return unreplaced(ofKey, 'add', 'mul').length > 0 && attempted(ofKey, 'append').length === 0
}

function shownBy(read: HistoryOperation, ofKey: Operations): Value[] {
  const texts = [resultOf(read)].flat().map(textOf)
  return isNumeric(ofKey) ? texts.map(asNumber) : texts
}

function asNumber(text: Value): Value {
  return text !== null && isNumber(text) ? String(BigInt(text)) : text
}

/** The changes of these kinds that no overwrite has certainly replaced. A copy of a resent one may arrive at any time. */
function unreplaced(ofKey: Operations, ...kinds: readonly string[]): Operations {
  const overwrites = succeeded(ofKey, 'put', 'write', 'del', 'cas').filter(({ end }) => end < (lastReadOf(ofKey)?.begin ?? 0))
  return attempted(ofKey, ...kinds).filter((change) => isResent(change) || overwrites.every(({ begin }) => begin < change.end))
}

function explainsLastRead(ofKey: Operations, freedom: Freedom): boolean {
  const read = lastReadOf(ofKey)
  if (read === undefined) return true
  const writes = attempted(ofKey, ...WRITES)
  const shown = shownBy(read, ofKey)
  if (shown.length > 1 && !shown.every((sibling) => isWritten(sibling, writes, read))) return false
  const matters = mayLeadTo(shown, writes)
  const applied = (held: Value, { f, invoke }: Step): Value => {
    const after = valueAfter(held, f, invoke.value)
    return after === null || (after !== undefined && matters(after)) ? after : OTHER
  }
  const effect = (held: Value, step: Step): Value[] => {
    if (step === read) return shown.includes(held) ? [held] : []
    const { least = 1, most = 1 } = step
    const values = [held]
    while (values.length <= most && (values.length === 1 || values.at(-1) !== OTHER)) values.push(applied(values.at(-1) ?? null, step))
    return values.slice(least)
  }
  return possible([...writes.flatMap((write) => stepsOf(write, freedom, shown)), read], null, effect)
}

/** Whether the last read needs a repeated add, and a lost one of the other sign since the last overwrite would give it too. */
function mayHideLostAdd(ofKey: Operations): boolean {
  const signs = new Set(unreplaced(ofKey, 'add').map(({ invoke }) => Math.sign(Number(invoke.value))))
  return signs.has(1) && signs.has(-1) && explainsLastRead(ofKey, 'lost adds')
}

function lacksEvidence(ofKey: Operations): boolean {
  if (!succeeded(ofKey, ...WRITES).every((write) => isReadAfter(ofKey, write))) return true
  if (explainsLastRead(ofKey, 'once')) return false
  return mayHideLostAdd(ofKey) && explainsLastRead(ofKey, 'twice')
}

/** Whether the writes give the last read if these changes, all appends or all adds of one sign, may be repeated at any later moment. */
function explainsWithAnyCopies(ofKey: Operations, read: HistoryOperation, changes: Operations): boolean {
  const [shown = null] = shownBy(read, ofKey)
  const hasNotPassedRead = (value: string, { f, invoke }: HistoryOperation): boolean =>
    f === 'append' ? shown?.startsWith(value) === true : (Number(shown) - Number(value)) * Number(invoke.value) >= 0
  const afterCopies = (held: Value, until: number): Value[] => {
    const values = new Set([held])
    for (const value of values)
      for (const change of changes.filter(({ begin }) => begin < until)) {
        const after = valueAfter(value, change.f, change.invoke.value)
        if (typeof after === 'string' && hasNotPassedRead(after, change)) values.add(after)
      }
    return [...values]
  }
  return possible<Value>([...attempted(ofKey, ...WRITES), read], null, (held, operation) => {
    const values = afterCopies(held, operation.end)
    if (operation === read) return values.filter((value) => value === shown)
    return values
      .map((value) => valueAfter(value, operation.f, operation.invoke.value))
      .map((after) => (after === undefined ? OTHER : after))
  })
}

/** "Writes applied twice" in the manual: appends, or adds of one sign, give `unknown` for a third copy, and any other mix for a second. */
function needsDoubtfulCopy(ofKey: Operations): boolean {
  const read = lastReadOf(ofKey)
  if (read === undefined || explainsLastRead(ofKey, 'once')) return false
  const changes = unreplaced(ofKey, ...UPDATES).filter(({ begin }) => begin < read.end)
  if (changes.length === 0) return false
  const directions = new Set(changes.map(({ f, invoke }) => (f === 'add' ? Math.sign(Number(invoke.value)) : f)))
  const isAllowed = explainsLastRead(ofKey, 'further copies')
  if (directions.size > 1 || directions.has('mul')) return isAllowed
  return !isAllowed && explainsWithAnyCopies(ofKey, read, changes)
}

export function nothingLost(name: string, options: RegisterOptions, weaken: Weakening = (store) => store): Reference {
  const shape = { read: 'get', maxRequests: 6, needsFinalRead: weaken === lagging }
  return {
    name,
    faults: REGISTER_FAULTS,
    store: (random, fault) => keyspace(shape, random, () => weaken(registerStore(options, random, fault), random)),
    // The first search is only a short cut, as the second one includes it.
    hasExecution: (operations) =>
      byKey(operations).every((ofKey) => explainsLastRead(ofKey, 'once') || explainsLastRead(ofKey, 'further copies')),
    lacksEvidence: (operations) => succeeded(operations, ...WRITES).length === 0 || byKey(operations).some(lacksEvidence),
    mayBeUnknown: (operations) => byKey(operations).some(needsDoubtfulCopy),
  }
}
