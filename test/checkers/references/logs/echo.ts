/** The reference for Maelstrom's `echo`, in which every request must come back unchanged. */
import { isDeepStrictEqual } from 'node:util'
import { pairOperations } from '../../../../src/history/operation-pairing.ts'
import { type Reference, resultOf, succeeded } from '../reference.ts'

const PAYLOADS = ['hello', 'Hello', '1', 1, [1], { a: 1, b: 2 }, null]

export const echo: Reference = {
  name: 'echo',
  faults: ['answers the previous request', 'answers with text', 'omits the payload', 'refuses'],
  store(random, fault) {
    let previous: unknown = 'hello'
    return {
      ask: () => ({ f: 'echo', value: random.pick(PAYLOADS), node: 'n0' }),
      apply({ value }) {
        const strikes = random.chance(0.3) ? fault : null
        const stale = previous
        previous = value
        if (strikes === 'refuses') return { type: 'fail', error: 'temporarily-unavailable' }
        if (strikes === 'omits the payload') return { value: { type: 'echo_ok', echo: '' } }
        if (strikes === 'answers with text') return { value: { type: 'echo_ok', echo: String(value) } }
        return { value: { type: 'echo_ok', echo: strikes === null ? structuredClone(value) : stale } }
      },
      spoil: () => ({ value: { type: 'echo_ok', echo: random.pick(PAYLOADS) } }),
    }
  },
  hasExecution: (operations) =>
    operations.every(
      (request) =>
        request.outcome === 'info' ||
        (request.outcome === 'ok' && isDeepStrictEqual(resultOf<{ echo: unknown }>(request).echo, request.invoke.value)),
    ),
  lacksEvidence: (operations) => succeeded(operations, 'echo').length === 0,
  /** A timeout breaks this workload's rule, but the generator gives timeouts to the correct store too. So the checker does not get them. */
  present(history) {
    const timedOut = pairOperations(history).filter(({ outcome }) => outcome === 'info')
    return history.filter((event) => !timedOut.some(({ invoke, completion }) => event === invoke || event === completion))
  },
}
