/** What the references of keys share: independent keys, final reads, and the copies of a write. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Store } from '../generated-histories.ts'
import { succeeded } from '../reference.ts'
import { READS } from './values.ts'

export type Operations = readonly HistoryOperation[]

/** The probability that a faulty store misbehaves in an operation which gives it the chance. */
const FAULT_RATE = 0.4

/** Returns a function that tells whether the named fault strikes now. */
export const faultsOf = (random: Random, fault: string | null) => (name: string) => name === fault && random.chance(FAULT_RATE)

interface Keyspace {
  readonly read: string
  /** Set if earlier reads may be stale, so that only an answered final read makes the history correct. */
  readonly needsFinalRead?: boolean
  readonly maxRequests?: number
  /** Set if the operations name no key. */
  readonly isKeyless?: boolean
}

/** Makes a store of one or two independent keys. The final read of a key is sometimes missing, and sometimes fails. */
export function keyspace({ read, needsFinalRead, maxRequests = 8, isKeyless }: Keyspace, random: Random, storeOfKey: () => Store): Store {
  const keys: (string | null)[] = isKeyless ? [null] : random.pick([['x'], ['x'], ['x'], ['x', 'y']])
  const stores = new Map(keys.map((key) => [key, storeOfKey()]))
  const at = (key: string | null): Store => stores.get(key) as Store
  return {
    maxRequests,
    last: keys.filter(() => needsFinalRead || random.chance(0.85)).map((key) => ({ f: read, key, final: true })),
    ask(client) {
      const key = random.pick(keys)
      return { ...at(key).ask(client), key }
    },
    apply(invoke, nowMs) {
      if (invoke.final && !needsFinalRead && random.chance(0.05)) return { type: 'fail', error: 'timeout' }
      return at(invoke.key).apply(invoke, nowMs)
    },
    spoil: (completion) => at(completion.key).spoil(completion),
  }
}

export function byKey(operations: Operations): Operations[] {
  const keys = new Set(operations.map(({ key }) => key))
  return [...keys].map((key) => operations.filter((operation) => operation.key === key))
}

export const readsOf = (operations: Operations): HistoryOperation[] => succeeded(operations, ...READS)

/** The answered read that began last, since it must reflect the most writes. */
export const lastReadOf = (operations: Operations): HistoryOperation | undefined => readsOf(operations).at(-1)

export const isReadAfter = (operations: Operations, write: HistoryOperation): boolean =>
  readsOf(operations).some(({ begin }) => begin > write.end)

/** Whether the lab sent the write with `rpc=at-least-once`. */
export const isResent = ({ completion }: HistoryOperation): boolean => completion?.facts?.copies !== undefined

/** Returns the operation as one that may take effect at any moment after its request, or never. */
export const indeterminate = (operation: HistoryOperation): HistoryOperation => ({
  ...operation,
  outcome: 'info',
  end: Number.POSITIVE_INFINITY,
})

/** The search tells operations apart by `begin`, so the copy of a write begins a little later than the write. */
export const copyOf = (write: HistoryOperation): HistoryOperation => ({ ...write, begin: write.begin + 0.5 })
