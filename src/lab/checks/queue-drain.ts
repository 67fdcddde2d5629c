/** The final drain: before `at-least-once` is judged, the lab takes messages from every queue at every node, until none is left. */
import { finalReadClients } from '../../history/final-read-clients.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Run } from '../run/run.ts'
import { usedQueues } from './final-read-keys.ts'

const TAKE_TIMEOUT_MS = 5_000
/** A service with leases must not offer a message again while the drain goes on. */
const LEASE = '10m'

/** Returns null if every node has called every queue empty, and otherwise why a message may still be in one. */
export async function drainQueues(run: Run): Promise<string | null> {
  const history = run.history.settle()
  const queues = usedQueues(history)
  // A service that keeps delivering the same message must not hold up the check for ever.
  const maxTakes = history.length + 1
  let gap: string | null = null
  for (const via of await nodesToAsk(run)) {
    // A take may wait for a commit, so readers without a queue of their own share one.
    const pending = Array.from({ length: Math.ceil(finalReadClients.length / Math.max(1, queues.length)) }, () => queues).flat()
    const work = async (client: EndpointId): Promise<void> => {
      for (let key = pending.pop(); key !== undefined; key = pending.pop()) {
        const problem = await drainQueue(run, client, { key, via, maxTakes })
        if (problem === null) continue
        gap ??= `${key} was not emptied${via === undefined ? '' : ` at ${via}`}: ${problem}`
        // An outage costs one timeout, and not one for each queue.
        pending.length = 0
      }
    }
    await Promise.all(finalReadClients.map(work))
  }
  return gap
}

/** Undefined lets the client find the leader. */
async function nodesToAsk(run: Run): Promise<readonly (EndpointId | undefined)[]> {
  if (run.mode.driver === undefined || run.mode.data?.finalReads?.nodes === 'leader') return [undefined]
  await run.refresh()
  return run.views().flatMap(({ id, state }) => (state === 'live' ? [id] : []))
}

interface Drain {
  readonly key: string
  readonly via: EndpointId | undefined
  readonly maxTakes: number
}

async function drainQueue(run: Run, client: EndpointId, { key, via, maxTakes }: Drain): Promise<string | null> {
  const request = { f: 'take', key, value: LEASE, timeoutMs: TAKE_TIMEOUT_MS * run.options.patience, ...(via !== undefined && { via }) }
  for (let takes = 0; takes < maxTakes; takes++) {
    if (run.ending.aborted) return 'the run ended'
    const { outcome, code, why, facts } = await run.operate(client, request)
    // A node with a role that serves no clients answers `unsupported`.
    if (outcome !== 'ok') return code === 'unsupported' ? null : (why ?? code ?? 'no answer')
    if (facts?.text === undefined) return null
  }
  return `it still had messages after ${maxTakes} takes`
}
