/** The reference for a linearizable lock without owners or leases. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import { attempted, possible, type Reference, succeeded } from '../reference.ts'
import { faultsOf } from './keyspace.ts'

const KINDS = ['acquire', 'release']

const effect = (isHeld: boolean, { f }: HistoryOperation): boolean[] => (isHeld === (f === 'acquire') ? [] : [!isHeld])

export const mutex: Reference = {
  name: 'acquire release',
  faults: ['second grant', 'forgotten grant', 'refused request applied'],
  store(random, fault) {
    const strikes = faultsOf(random, fault)
    let isHeld = false
    return {
      ask: () => ({ f: random.pick(KINDS) }),
      apply({ f }) {
        if (strikes('forgotten grant')) isHeld = false
        if (f === 'acquire' && isHeld && strikes('second grant')) return {}
        if (isHeld === (f === 'acquire')) return { type: 'fail' }
        isHeld = !isHeld
        return strikes('refused request applied') ? { type: 'fail' } : {}
      },
      spoil: ({ type }) => ({ type: type === 'ok' ? 'fail' : 'ok' }),
    }
  },
  hasExecution: (operations) => possible(attempted(operations, ...KINDS), false, effect),
  // Both operations are a cas, so an acknowledged one counts as a read. A failed one does not say that the lock has answered.
  lacksEvidence: (operations) => succeeded(operations, ...KINDS).length === 0,
}
