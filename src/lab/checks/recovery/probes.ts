/** The requests with which the lab finds out whether a node serves. The history does not record them. */
import type { OperationRequest } from '../../../history/event-types.ts'
import { READ, UNWRITTEN_ID, WRITE } from '../../../models/id-workload.ts'
import { listKey } from '../../../models/transactions.ts'
import { isDataError } from '../../../protocol/data-errors.ts'
import { PROBE_KEY } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { hasRecoveryTimeSetting } from '../../../protocol/recovery-time.ts'
import { failureKindOf, READ_TIMEOUT_MS, type ReadFailure, type ReadTarget } from '../../run/checking/final-read-rounds.ts'
import type { LoggedRequest } from '../../run/clients/request-log.ts'
import type { Run } from '../../run/run.ts'

export type Probe = Pick<OperationRequest, 'f' | 'key' | 'value' | 'about' | 'options'>

/** The lab's own key, lock or queue in a service. */
export const OWN_KEY = 'splitbrain-probe'

export interface NodeProbes {
  readonly read?: Probe | undefined
  readonly write?: Probe | undefined
}

/**
 * Returns the requests that test a whole node. A built-in mode needs none, since its health probe sends a real request through each node.
 * A user's protocol gets no write, which its states and rules would show.
 */
export function nodeProbesOf(mode: Mode): NodeProbes {
  if (mode.source === undefined) return {}
  if (hasRecoveryTimeSetting(mode)) return serviceProbesOf(mode)
  const { serviceProbe } = mode.health
  const readsProbeKey = typeof serviceProbe === 'object' && serviceProbe.f === 'get' && serviceProbe.key === PROBE_KEY
  return readsProbeKey && mode.data?.finalReads?.nodes === 'all' ? { read: { f: 'get', key: PROBE_KEY, value: null } } : {}
}

function serviceProbesOf({ operations, data }: Mode): NodeProbes {
  const http = data?.http
  if (http?.isApplication === false) {
    const isRequest = http.read !== null && !('command' in http.read.source)
    const read: Probe = { f: READ, key: http.read?.hasId === true ? UNWRITTEN_ID : '', value: null, about: 'own' }
    return { read: isRequest ? read : undefined, write: { f: WRITE, key: '', value: null, about: 'own' } }
  }
  const read = ['get', 'holder', 'queue'].find((f) => operations.includes(f))
  const write = ['put', 'append', 'add'].find((f) => operations.includes(f))
  // A client of `txn` may be able to read only its lists.
  const hasOnlyLists = operations.includes('txn') && write === undefined
  return {
    read: read === undefined ? undefined : { f: read, key: read === 'get' && hasOnlyLists ? listKey(1) : OWN_KEY, value: null },
    write: write === undefined ? idleWriteOf(operations) : { f: write, key: OWN_KEY, value: '1' },
  }
}

/** Returns a write that changes nothing, since nobody holds the lock and the queue is empty. A `lock` could use up a token that a lab expects. */
function idleWriteOf(operations: readonly string[]): Probe | undefined {
  if (operations.includes('unlock')) return { f: 'unlock', key: OWN_KEY, value: null }
  // Without `done`, a `take` subscribes to a broker and consumes what it gets.
  return operations.includes('done') ? { f: 'take', key: OWN_KEY, value: '1s' } : undefined
}

export interface ProbeAnswer {
  readonly target: ReadTarget
  readonly kind: 'served' | ReadFailure['kind']
  readonly why: string
  /** The request and its result, from which a failed check is explained. */
  readonly logged: LoggedRequest
}

/** An error that is the answer of a working system, such as a conflict, counts as served. */
export async function sendProbe(
  run: Run,
  client: EndpointId,
  probe: Probe,
  target: ReadTarget,
  waitMs = READ_TIMEOUT_MS,
): Promise<ProbeAnswer> {
  const timeoutMs = Math.max(waitMs, run.mode.data?.operationTimeoutMs?.(probe.f) ?? 0) * run.options.patience
  // The lab answers a second `push` of the same text itself.
  const value = probe.f === 'push' ? `${OWN_KEY}-${run.clock.nowNs()}` : probe.value
  const request = { ...probe, value, timeoutMs, ...(target !== undefined && { via: target }) }
  const result = await (await run.client(client)).invoke(request, { recorded: false, until: run.ending })
  const { outcome, code = 'timeout', why = code, startNs, endNs } = result
  const isServed = outcome === 'ok' || isDataError(code) || run.mode.data?.answerCodes?.includes(code) === true
  const kind = isServed ? 'served' : failureKindOf(result, (endNs - startNs) / 1e6, timeoutMs)
  return { target, kind, why, logged: { client, request, givenNs: startNs, result } }
}

/** A node that sends the client elsewhere does its job too, as long as some node serves the request. */
export function countWorking(answers: readonly ProbeAnswer[]): number {
  return answers.some(({ kind }) => kind === 'served') ? answers.filter((answer) => !hasFailed(answer)).length : 0
}

export function hasFailed({ kind }: ProbeAnswer): boolean {
  return kind === 'refused' || kind === 'silent'
}
