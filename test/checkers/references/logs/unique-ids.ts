/** The reference for Maelstrom's `unique-ids`. The state is the set of ids that were given out. */
import { isDeepStrictEqual } from 'node:util'
import { possible, type Reference, resultOf, succeeded } from '../reference.ts'
import { nodeOf } from './maelstrom-nodes.ts'

/** The last two forms give ids that differ only in their type, and ids whose fields come in either order. */
const FORMS: readonly ((serial: number, isReversed: boolean) => unknown)[] = [
  (serial) => serial,
  (serial) => `id-${serial}`,
  (serial) => [serial % 2, serial >> 1],
  (serial) => (serial % 2 === 0 ? serial >> 1 : String(serial >> 1)),
  (serial, isReversed) => (isReversed ? { serial, epoch: 1 } : { epoch: 1, serial }),
]

export const uniqueIds: Reference = {
  name: 'generate',
  faults: ['counts on each node', 'counts anew after a restart', 'uses a coarse clock'],
  store(random, fault) {
    const form = random.pick(FORMS)
    const idOf = (serial: number): unknown => form(serial, random.chance(0.5))
    const counts = new Map<unknown, number>()
    return {
      ask: (client) => ({ f: 'generate', node: nodeOf(client) }),
      apply({ node }, nowMs) {
        if (fault === 'uses a coarse clock') return { value: idOf(nowMs >> 2) }
        if (fault === 'counts anew after a restart' && random.chance(0.3)) counts.clear()
        const counter = fault === 'counts on each node' ? node : 'shared'
        const serial = counts.get(counter) ?? 0
        counts.set(counter, serial + 1)
        return { value: idOf(serial) }
      },
      spoil: () => ({ value: idOf(random.between(0, 4)) }),
    }
  },
  hasExecution: (operations) =>
    possible<readonly unknown[]>(succeeded(operations, 'generate'), [], (given, request) => {
      const id = resultOf(request)
      return given.some((other) => isDeepStrictEqual(other, id)) ? [] : [[...given, id].sort()]
    }),
  lacksEvidence(operations) {
    const ids = succeeded(operations, 'generate').map(resultOf)
    const isMap = (id: unknown): boolean => typeof id === 'object' && !Array.isArray(id)
    // Maelstrom gives no verdict on ids that it cannot sort.
    return ids.length === 0 || new Set(ids.map((id) => typeof id)).size > 1 || (ids.length > 1 && ids.some(isMap))
  },
}
