/** Tests a linearizable key-value store. After the faults, it must serve new and old clients, and all full replicas must be equal. */

import { storeOfOperation } from '../../checkers/subhistory-check.ts'
import type { HistoryEvent } from '../../history/event-types.ts'
import { storeOf } from '../../models/operations.ts'
import type { EndpointId, OperationResult } from '../../protocol/machine.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import { finalChecksOf } from '../../protocol/mode-checks.ts'
import { type Random, seededRandom } from '../../protocol/random.ts'
import { SECOND } from '../../protocol/time.ts'
import { plural } from '../../util/plural.ts'
import { checkPredictionUnderPartitions, mustServe, progressAsPredicted } from '../invariants/health-prediction-check.ts'
import { checkSimHistory, type HistoryCheckResult } from '../invariants/history-checks.ts'
import { type InvariantChecker, Violation } from '../invariants/invariant-checker.ts'
import { MAX_DELAY_US } from '../runner/scenario.ts'
import { type ClientRequest, FRESH_CLIENT, type RecoveryPhase, type SimTest, type SimTestFactory, type Workload } from '../sim-test.ts'
import { LockQueueWorkload } from './lock-queue-workload.ts'
import { type KvInvocation, KvOracle } from './oracle.ts'
import { type KvClientState, type KvWorkloadConfig, nextKvRequest, recordKvResult, uniqueWriteTo } from './request-generator.ts'
import { drawKvScenario, type KvScenario } from './scenario.ts'

/** Time limit of the recovery phase: many election timeouts of the slowest preset. */
const SETTLE_US = 60 * SECOND
/** Number of operations that must succeed under faults, or the run proves too little. */
const MIN_OK_OPS = 5
/** Number of client sessions that the test needs besides the scenario's: one for the final reads and writes, one for membership changes. */
const FRESH_SESSIONS = 2

export type InvariantCheckerFactory = (scenario: KvScenario) => InvariantChecker

/** Optional guarantees of a mode, which the test then verifies. */
export interface KvGuarantees {
  /** Whether every node has every key once the cluster has settled. */
  readonly fullyReplicated: boolean
  /** Whether the mode's health prediction is accurate while links are blocked. */
  readonly servesAsPredicted: boolean
  /** Whether a prediction of service holds while faults outlast the fault phase. */
  readonly servesWithQuorum?: boolean
}

export function drawKvSimTest(createChecker: InvariantCheckerFactory, guarantees: KvGuarantees): SimTestFactory {
  return (mode, seed, changes) => new KvSimTest(mode, { ...drawKvScenario(mode, seed), ...changes }, createChecker, guarantees)
}

class KvSimTest implements SimTest, Workload {
  readonly scenario: KvScenario
  readonly checker: InvariantChecker
  readonly workload: Workload = this
  readonly minOkOps = MIN_OK_OPS
  readonly progress: SimTest['progress']
  readonly #mode: MachineMode
  readonly #oracle = new KvOracle()
  readonly #config: KvWorkloadConfig
  readonly #locksAndQueues: LockQueueWorkload | null
  readonly #guarantees: KvGuarantees
  readonly #clients = new Map<EndpointId, KvClientState>()
  readonly #pending = new Map<EndpointId, KvInvocation>()
  readonly #sentValues = new Set<unknown>()

  constructor(mode: MachineMode, scenario: KvScenario, createChecker: InvariantCheckerFactory, guarantees: KvGuarantees) {
    const { keys, nodes, pinned, long, omitted = [] } = scenario
    this.#mode = mode
    this.scenario = scenario
    this.checker = createChecker(scenario)
    this.#config = { keys, nodes, pinned, long, operations: mode.operations.filter((f) => !omitted.includes(f)) }
    this.#locksAndQueues = LockQueueWorkload.draw(scenario.seed, mode.operations, this.#sentValues)
    this.#guarantees = guarantees
    const random = seededRandom(`${scenario.seed}/progress`)
    const write = (): ClientRequest => uniqueWriteTo(random.pick(keys), this.#client(FRESH_CLIENT), mode.operations)
    this.progress = guarantees.servesWithQuorum === true ? progressAsPredicted(mode, scenario, write) : undefined
  }

  get description(): string {
    const { nodes, spares, clients, preset } = this.scenario
    const size = spares.length > 0 ? `${plural(nodes.length, 'node')} and ${plural(spares.length, 'spare')}` : plural(nodes.length, 'node')
    return `${size}, ${plural(clients.length, 'client')}, preset=${preset}`
  }

  next(client: EndpointId, random: Random): ClientRequest {
    const request = nextKvRequest(this.#client(client), this.#config, random)
    return this.#locksAndQueues?.next(client, request) ?? request
  }

  onRequest(client: EndpointId, { f, key, value }: ClientRequest): void {
    this.#sentValues.add(Array.isArray(value) ? value.at(-1) : value)
    // Ignore administrative requests, since they neither read nor write data.
    if (f !== 'get' && storeOf(f) === null) return
    if (storeOfOperation(f) !== 'keys') return
    const invocation: KvInvocation = { f, key, value, order: this.#oracle.nextSequence() }
    this.#pending.set(client, invocation)
    this.#oracle.invoked(invocation)
  }

  onResult(client: EndpointId, result: OperationResult, request: ClientRequest): void {
    const invocation = this.#pending.get(client)
    this.#pending.delete(client)
    if (invocation === undefined) {
      this.#locksAndQueues?.onResult(client, result, request)
      return
    }
    this.#oracle.ended(invocation, result)
    recordKvResult(this.#client(client), invocation, result)
  }

  checkRecovery(phase: RecoveryPhase): void {
    phase.settle(SETTLE_US, 'after the last fault')
    // If the session table is small, a late duplicate request could evict the next client's session. Wait until all duplicates have
    // arrived.
    if (Number(this.scenario.settings.sessions) <= this.scenario.clients.length + FRESH_SESSIONS) phase.advance(MAX_DELAY_US)
    if (this.#guarantees.servesAsPredicted) this.#checkPredictedHealth(phase)
    this.#checkOldClients(phase)
    // Read every key last, since a history whose final writes are never read proves little.
    this.#checkFinalReads(phase)
    phase.settle(SETTLE_US, 'after the last operation')
    if (this.#guarantees.fullyReplicated) this.#compareReplicas(phase)
  }

  checkHistory(history: readonly HistoryEvent[]): HistoryCheckResult | null {
    return checkSimHistory(history, finalChecksOf(this.#mode))
  }

  #checkFinalReads(phase: RecoveryPhase): void {
    const client = this.#client(FRESH_CLIENT)
    for (const key of this.scenario.keys)
      mustServe(phase, () => uniqueWriteTo(key, client, this.#mode.operations), 'after all faults had ended')
    for (const key of this.#oracle.keys()) phase.mustSucceed({ f: 'get', key, value: null })
    for (const request of this.#locksAndQueues?.finalRequests() ?? []) phase.mustSucceed(request)
  }

  #checkOldClients(phase: RecoveryPhase): void {
    const { keys, nodes } = this.scenario
    const view = phase.faultView()
    // The test of transactions cuts some clients off for good.
    for (const [at, id] of phase.oldClients.filter((client) => nodes.every((node) => view.isLinked(client, node))).entries()) {
      const write = (): ClientRequest => uniqueWriteTo(keys[at % keys.length] as string, this.#client(id), this.#mode.operations)
      mustServe(phase, write, 'after all faults had ended', id)
    }
  }

  #checkPredictedHealth(phase: RecoveryPhase): void {
    const { seed, keys } = this.scenario
    const random = seededRandom(`${seed}/standing cuts`)
    const client = this.#client(FRESH_CLIENT)
    const write = (): ClientRequest => uniqueWriteTo(random.pick(keys), client, this.#mode.operations)
    checkPredictionUnderPartitions(phase, { mode: this.#mode, random, write, settleUs: SETTLE_US })
  }

  #compareReplicas(phase: RecoveryPhase): void {
    const replicas = phase.nodeViews().filter(({ id }) => this.checker.isFullReplica?.(id) ?? true)
    const stores = replicas.map((node) => [node.id, JSON.stringify(node.inspect({ what: 'mode', about: 'store', args: {} }))] as const)
    const other = stores.find(([, digest]) => digest !== stores[0]?.[1])
    if (other !== undefined) throw new Violation('equal stores', `the stores of ${stores[0]?.[0]} and ${other[0]} differ in the end`)
    for (const key of this.#oracle.keys()) {
      for (const node of replicas) {
        const { value } = node.peek(key) as { readonly value: string | null }
        this.#oracle.checkFinalCopy(node.id, key, value)
      }
    }
  }

  #client(id: EndpointId): KvClientState {
    return this.#clients.getOrInsertComputed(id, () => ({ id, lastSeen: new Map(), sentValues: this.#sentValues, serial: 0 }))
  }
}
