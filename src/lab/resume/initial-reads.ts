/** Reads every known key of a resumed cluster before the first command runs. */
import { finalReadClients } from '../../history/final-reads.ts'
import type { OperationResult } from '../../protocol/machine.ts'
import type { RunPort } from '../run/run-interface.ts'

/** One deadline for all reads, so that an unavailable store does not keep the user from the prompt. */
const TOTAL_TIMEOUT_MS = 10_000

/** Reads each key's current value. Keys that could not be read in time are missing from the result. */
export async function readInitialValues(run: RunPort, keys: readonly string[]): Promise<ReadonlyMap<string, OperationResult>> {
  const found = new Map<string, OperationResult>()
  const waiting = [...keys]
  const endNs = run.clock.nowNs() + TOTAL_TIMEOUT_MS * run.options.patience * 1e6
  const reader = async (id: string): Promise<void> => {
    const client = await run.client(id)
    for (let key = waiting.shift(); key !== undefined; key = waiting.shift()) {
      const timeoutMs = (endNs - run.clock.nowNs()) / 1e6
      if (timeoutMs <= 0 || run.ending.aborted) return
      // These reads are not recorded: their results become the initial state of the history.
      const result = await client.invoke({ f: 'get', key, value: null, timeoutMs }, { recorded: false })
      if (result.outcome === 'ok') found.set(key, result)
    }
  }
  await Promise.all(finalReadClients.slice(0, waiting.length).map(reader))
  return found
}
