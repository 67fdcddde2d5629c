/**
 * The test of `replication=semi` and `async`. These may lose writes in a failover, and a replaced primary may go on answering. Until one of
 * the two happens, a run must be linearizable. Afterwards, results may be stale, but hold no invented value and no write twice.
 */
import type { EndpointId, OperationResult } from '../../../protocol/machine.ts'
import { Violation } from '../../../sim/invariants/invariant-checker.ts'
import { type KvInvocation, KvOracle } from '../../../sim/kv-workload/oracle.ts'
import type { ClientRequest, SimTest, Workload } from '../../../sim/sim-test.ts'
import type { PrimaryInvariantChecker } from './invariants.ts'

/** Written and read once the cluster has settled, when no write may be lost any more. */
const FINAL_KEY = 'r8'

export function withWeakGuarantees(test: SimTest, checker: PrimaryInvariantChecker): SimTest {
  const { workload } = test
  const checkRecovery = test.checkRecovery.bind(test)
  const checkHistory = test.checkHistory.bind(test)
  return Object.assign(test, {
    workload: new WeakWorkload(workload, checker),
    checkRecovery: (phase) => {
      checkRecovery(phase)
      phase.mustSucceed({ f: 'put', key: FINAL_KEY, value: 'last' })
      const { value } = phase.mustSucceed({ f: 'get', key: FINAL_KEY, value: null })
      if (value !== 'last')
        throw new Violation('nothing lost', `after all faults ended, get ${FINAL_KEY} did not return the value of the last put`)
    },
    checkHistory: (history) => (checker.hasForked ? null : checkHistory(history)),
  } satisfies Partial<SimTest>)
}

class WeakWorkload implements Workload {
  readonly #strict: Workload
  readonly #checker: PrimaryInvariantChecker
  /** This oracle is told that all operations began at the start of the run, so it demands no order among them. */
  readonly #oracle = new KvOracle()
  readonly #pending = new Map<EndpointId, KvInvocation>()

  constructor(strict: Workload, checker: PrimaryInvariantChecker) {
    this.#strict = strict
    this.#checker = checker
  }

  next(...args: Parameters<Workload['next']>): ClientRequest {
    return this.#strict.next(...args)
  }

  onRequest(client: EndpointId, request: ClientRequest, nowUs: number): void {
    this.#strict.onRequest?.(client, request, nowUs)
    if (request.f === 'promote') return
    const invocation = { f: request.f, key: request.key, value: request.value, order: 0 }
    this.#pending.set(client, invocation)
    this.#oracle.invoked(invocation)
  }

  onResult(client: EndpointId, result: OperationResult, request: ClientRequest): void {
    const unknown = { ...result, outcome: 'info' } as const
    this.#strict.onResult(client, this.#checker.hasForked ? unknown : result, request)
    const invocation = this.#pending.get(client)
    this.#pending.delete(client)
    // Two primaries may give two adds the same number, and one may apply a cas that fails at the other.
    if (invocation !== undefined) this.#oracle.ended(invocation, request.f === 'add' || request.f === 'cas' ? unknown : result)
  }
}
