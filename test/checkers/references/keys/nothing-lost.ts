/** References for durability without recorded versions: the writes of each key must give its last read. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { byKey, copyOf, indeterminate, isReadAfter, isResent, keyspace, lastReadOf, type Operations } from './keyspace.ts'
import { REGISTER_FAULTS, type RegisterOptions, registerStore } from './register-store.ts'
import { isNumber, textOf, type Value, valueAfter, WRITES } from './values.ts'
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
  const isNumeric = unreplaced(ofKey, 'add', 'mul').length > 0 && attempted(ofKey, 'append').length === 0
  const shown = [resultOf(read)].flat().map((value) => (isNumeric ? asNumber(textOf(value)) : textOf(value)))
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
    // The verdict is also unknown if the read needs three copies of a write, or two in a mix of operations.
    maxUnknown: options.operands === undefined ? 0 : 0.12,
  }
}
