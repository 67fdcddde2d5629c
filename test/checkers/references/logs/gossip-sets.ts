/** The reference for Maelstrom's `broadcast` and `g-set`. A read sees any subset of the elements, but a read at the end sees them all. */
import type { HistoryOperation } from '../../../../src/history/operation-pairing.ts'
import type { Random } from '../../../../src/protocol/random.ts'
import type { Store } from '../generated-histories.ts'
import { attempted, possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { finalWorkers, lacksFinalRead, nodeOf } from './maelstrom-nodes.ts'

const FAULTS = [
  'drops an element',
  'does not gossip an element',
  'forgets all at a restart',
  'keeps a list',
  'applies a refused add',
  'invents an element',
]

function store(add: string, random: Random, fault: string | null): Store {
  const strikes = (name: string, probability = 0.5): boolean => fault === name && random.chance(probability)
  const last = finalWorkers(random).map((worker) => ({ f: 'read', ...worker }))
  const repeats = random.chance(0.2)
  /** An element without a node has reached all of them. */
  let held: { element: unknown; node?: string | undefined }[] = []
  let serial = 0
  return {
    last,
    ask: (client) => ({
      node: nodeOf(client),
      ...(random.chance(0.55) ? { f: add, value: repeats ? random.between(0, 2) : serial++ } : { f: 'read' }),
    }),
    apply({ f, value, node, final }) {
      if (strikes('forgets all at a restart', 0.2)) held = []
      if (f === add) {
        if (random.chance(0.05)) return { type: 'fail', error: 'temporarily-unavailable' }
        if (!strikes('drops an element')) held.push({ element: value, ...(strikes('does not gossip an element') && { node }) })
        return strikes('applies a refused add') ? { type: 'fail', error: 'temporarily-unavailable' } : {}
      }
      if (final && random.chance(0.08) && node === last.at(1)?.node) return { type: 'info', error: 'timeout' }
      const elements = [...new Set(held.filter((entry) => (entry.node ?? node) === node).map(({ element }) => element))]
      if (strikes('keeps a list')) elements.push(...elements.slice(0, 1))
      if (strikes('invents an element', 0.3)) elements.push(serial)
      const lags = !final && last.length === 2
      return { value: random.shuffle(elements.filter(() => !lags || random.chance(0.7))) }
    },
    spoil({ f, type, value }) {
      if (f === add || type !== 'ok') return undefined
      const [elements, flipped] = [value as unknown[], random.between(0, serial)]
      return { value: elements.includes(flipped) ? elements.filter((element) => element !== flipped) : [...elements, flipped] }
    },
  }
}

function hasExecution(add: string, operations: readonly HistoryOperation[]): boolean {
  const reads = succeeded(operations, 'read')
  return possible<readonly unknown[]>([...attempted(operations, add), ...reads], [], (elements, operation) => {
    if (operation.f === add) return [[...new Set([...elements, operation.invoke.value])].sort()]
    const shown = resultOf<unknown[]>(operation)
    const isSubset = elements.filter((element) => shown.includes(element)).length === shown.length
    const isAtEnd = operation.invoke.final === true || operation === reads.at(-1)
    return isSubset && (!isAtEnd || shown.length === elements.length) ? [elements] : []
  })
}

export function gossipSet(add: string): Reference {
  return {
    name: `${add} read`,
    faults: FAULTS,
    store: (random, fault) => store(add, random, fault),
    hasExecution: (operations) => hasExecution(add, operations),
    lacksEvidence(operations) {
      const shown = succeeded(operations, 'read').flatMap((read) => resultOf<unknown[]>(read))
      const lastBegin = succeeded(operations, 'read').at(-1)?.begin ?? -1
      const isUnread = ({ invoke, end }: HistoryOperation): boolean => end > lastBegin && !shown.includes(invoke.value)
      return lacksFinalRead(operations, 'read') || shown.length === 0 || succeeded(operations, add).some(isUnread)
    },
    // "An acknowledged element was never read", in the manual. As in Maelstrom, the read that began last decides.
    mayBeUnknown(operations) {
      const last = succeeded(operations, 'read').at(-1)
      const isInRead = (read: HistoryOperation, { invoke }: HistoryOperation): boolean => resultOf<unknown[]>(read).includes(invoke.value)
      const isKnown = (addition: HistoryOperation): boolean => succeeded(operations, 'read').some((read) => isInRead(read, addition))
      return last !== undefined && attempted(operations, add).some((one) => one.end > last.begin && isKnown(one) && !isInRead(last, one))
    },
  }
}
