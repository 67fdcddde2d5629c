/** Finds a key that a protocol refuses for good after chaos, while its other keys work. The simulator judges `recovers` in the same way. */
import { type HistoryOperation, pairOperations } from '../../../history/operation-pairing.ts'
import { isDataError } from '../../../protocol/data-errors.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../../protocol/time.ts'
import type { CheckResult } from '../../../report/result.ts'
import type { Run } from '../../run/run.ts'
import { FIRST_CLIENT } from '../../run/run-options.ts'

export const RECOVERS_CHECK = 'recovers'
/** A working store serves these whatever the key holds. A `cas`, or an operation of the protocol's own, may rightly fail for ever. */
const ALWAYS_SERVED = ['get', 'put', 'del', 'append']
const DEFAULT_WAIT_MS = 30_000
const PAUSE_MS = 200

/**
 * Repeats each request that `mustAnswer` covers, and that was the last of its operation and key and got no service. The repetitions are
 * not recorded, so no check of the history may follow. Returns no result if all are served.
 */
export async function checkStuckKeys(run: Run): Promise<CheckResult[]> {
  const { mustAnswer } = run.mode.chaos?.(run.settings, run.cluster.ids.length) ?? {}
  const required = ALWAYS_SERVED.filter((f) => mustAnswer?.operations.includes(f))
  if (mustAnswer === undefined || required.length === 0) return []
  const withinMs = (mustAnswer.withinMs ?? DEFAULT_WAIT_MS) + run.backOffMs
  const operations = pairOperations(run.history.settle()).filter(({ f, invoke }) => required.includes(f) && invoke.about === undefined)
  const latest = new Map(operations.map((operation) => [`${operation.f} ${operation.invoke.key}`, operation]))
  for (const [name, operation] of latest) {
    const code = operation.outcome === 'ok' ? null : await lastingError(run, operation, withinMs)
    if (code === null) continue
    const why = `"${name}" still ends with ${code} ${withinMs / 1000} s after the faults, though other requests are served. Look for a lock or other state that a fault left behind`
    return [{ name: RECOVERS_CHECK, verdict: 'invalid', passed: false, why, witness: [], operations: operations.length, open: 0 }]
  }
  return []
}

async function lastingError(run: Run, { f, invoke: { key, value } }: HistoryOperation, withinMs: number): Promise<string | null> {
  const client = await run.client(FIRST_CLIENT)
  const { patience } = run.options
  const request = { f, key: key ?? '', value: typeof value === 'string' ? value : null, timeoutMs: DEFAULT_OPERATION_TIMEOUT_MS * patience }
  for (const endMs = run.clock.nowMs() + withinMs * patience; !run.ending.aborted; await run.clock.delay(PAUSE_MS, run.ending)) {
    const { outcome, code = 'timeout' } = await client.invoke(request, { recorded: false, until: run.ending })
    if (outcome === 'ok' || isDataError(code) || run.mode.data?.answerCodes?.includes(code)) return null
    if (run.clock.nowMs() >= endMs) return code
  }
  return null
}
