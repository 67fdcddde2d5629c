/** References for a counter that only grows. Each read is judged by itself. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { byKey, copyOf, indeterminate, isReadAfter, isResent, keyspace, type Operations, readsOf } from './keyspace.ts'
import { REGISTER_FAULTS, type RegisterOptions, registerStore } from './register-store.ts'
import { isNumber, textOf } from './values.ts'
import type { Weakening } from './weak-stores.ts'

export type CounterOptions = RegisterOptions & { readonly isKeyless?: boolean }

function explains(ofKey: Operations, read: HistoryOperation): boolean {
  const shown = Number(resultOf(read))
  // A read may count any of the adds that overlap it, whatever their order.
  const adds = attempted(ofKey, 'add').map((add) => (add.end < read.begin ? add : indeterminate(add)))
  const copies = adds.filter(isResent).map((add) => indeterminate(copyOf(add)))
  const effect = (sum: number, operation: HistoryOperation): number[] => {
    if (operation === read) return sum === shown ? [sum] : []
    const amount = Number(operation.invoke.value)
    const sums = [sum + amount]
    if (copies.includes(operation)) for (let next = sum + 2 * amount; next <= shown; next += amount) sums.push(next)
    return sums
  }
  return possible([...adds, ...copies, read], 0, effect)
}

function lacksEvidence(ofKey: Operations): boolean {
  const reads = readsOf(ofKey)
  if (!reads.every((read) => isNumber(textOf(resultOf(read))))) return true
  return !succeeded(ofKey, 'add').every((add) => isReadAfter(ofKey, add))
}

/** A key of `get` is a counter only if it has an add. */
function countersIn(operations: Operations): Operations[] {
  const hasRead = operations.some(({ f }) => f === 'read')
  return byKey(operations).filter((ofKey) => hasRead || attempted(ofKey, 'add').length > 0)
}

export function counter(name: string, options: CounterOptions, weaken: Weakening = (store) => store): Reference {
  const shape = { read: options.kinds[0], isKeyless: options.isKeyless === true }
  return {
    name,
    faults: REGISTER_FAULTS,
    store: (random, fault) => keyspace(shape, random, () => weaken(registerStore(options, random, fault), random)),
    hasExecution: (operations) => countersIn(operations).every((ofKey) => readsOf(ofKey).every((read) => explains(ofKey, read))),
    lacksEvidence: (operations) => countersIn(operations).flatMap(readsOf).length === 0 || countersIn(operations).some(lacksEvidence),
  }
}
