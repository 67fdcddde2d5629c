/** The operations that a user's protocol must serve after the faults: those of a new client, of the old ones, and those in flight. */

import { ABANDONED } from '../../protocol/abandoned-result.ts'
import type { Id, Op } from '../../protocol/public/types.ts'
import type { Random } from '../../protocol/random.ts'
import { MS, SECOND } from '../../protocol/time.ts'
import { classifyCuts, describeLastingFaults, type LastingFaults } from '../../sim/liveness/lasting-faults.ts'
import { type ClientRequest, FRESH_CLIENT, type RecoveryPhase } from '../../sim/sim-test.ts'
import { isKeyValue, type Program } from '../resolved-definition.ts'
import { formatOp } from '../step-text.ts'
import type { ObservedCluster } from './observed-cluster.ts'
import { mayPin } from './scenario.ts'
import type { CustomWorkload } from './workload.ts'

/** The time allowed after the faults for a protocol to answer requests again and to satisfy its `atEnd` rules. */
export const RECOVERY_US = 30 * SECOND
export const POLL_US = 50 * MS
const FIRST_TIMEOUT_US = SECOND
const MAX_FINAL_READS = 8
/** How long the operations in flight get before the new client begins. Some protocols complete them only with a later write. */
const HEAD_START_US = 2 * SECOND
const AFTER_FAULTS = `${RECOVERY_US / SECOND} s after the last fault`
const ADVICE = 'If the protocol need not recover from these faults, set recovers: false in define(), or allow fewer faults in "faults"'

export type FinalPhase = Pick<RecoveryPhase, 'nowUs' | 'oldClients' | 'advance' | 'settle' | 'tryRequest' | 'giveUp'>
export type OperationsInFlight = Pick<ObservedCluster, 'removeDeadlines' | 'isInFlight' | 'hasReply'>

interface RetryOptions {
  readonly client?: Id
  /** Whether a failure that a working system gives too counts as an answer. Default true. */
  readonly acceptsRefusal?: boolean
}

export class FinalOperations {
  readonly #program: Program
  readonly #workload: CustomWorkload
  readonly #cluster: OperationsInFlight
  readonly #random: Random
  /** How long an operation may go without success. */
  readonly #limitUs: number
  /** The operations that were in flight when the faults ended, and that must be answered. */
  #inFlight: readonly Op[] = []
  /** The length of the history when the fault phase ended. */
  #earlierEntries = 0

  constructor(program: Program, workload: CustomWorkload, cluster: OperationsInFlight, random: Random, limitUs = RECOVERY_US) {
    this.#program = program
    this.#workload = workload
    this.#cluster = cluster
    this.#random = random
    this.#limitUs = limitUs
  }

  /** Only `at-least-once` promises an answer to each operation. An `at-most-once` write is lost for good if its node crashes. */
  onFaultsEnd(): void {
    const { client = {}, recovers } = this.#program.definition
    this.#earlierEntries = this.#workload.entries.length
    if (recovers !== false && !('kind' in client) && client.delivery === 'at-least-once') this.#inFlight = this.#cluster.removeDeadlines()
  }

  /** Returns why the protocol has not recovered, or null. */
  check(phase: FinalPhase): string | null {
    if (this.#inFlight.length === 0) phase.settle(RECOVERY_US, 'after the last fault')
    else this.#awaitInFlight(phase, HEAD_START_US)
    if (this.#program.definition.recovers === false) {
      for (const next of this.#newClientRequests()) if (phase.tryRequest(next(), FIRST_TIMEOUT_US).outcome === 'info') break
      return null
    }
    const stalled = this.#checkNewClient(phase, this.#newClientRequests()) ?? this.#checkInFlight(phase)
    const written = this.#workload.entries.length
    // A check of the history needs a read after a write in order to judge it.
    return stalled ?? this.#checkOldClients(phase) ?? this.#checkNewClient(phase, this.#readsOfKeysSince(written))
  }

  /** Returns why the quorum does not serve a new client while the faults last, or null. */
  checkProgress(phase: FinalPhase, faults: LastingFaults): string | null {
    const { quorum } = faults
    for (const next of this.#newClientRequests()) {
      let attempts = 0
      // The default client keeps to a node that answers, even if it only refuses. So every second attempt names a node of the quorum.
      const redirected = (): ClientRequest => {
        const request = next()
        const isAimed = request.via === undefined ? attempts++ % 2 === 1 && mayPin(this.#program) : !quorum.includes(request.via)
        return isAimed ? { ...request, via: this.#random.pick(quorum) } : request
      }
      const stalled = this.#retry(phase, redirected)
      if (stalled === null) continue
      const isPartial = classifyCuts(faults).partial.length > 0
      const advice = `If the protocol does not guarantee this, raise progress.quorum${isPartial ? ', or set partialPartitions: false' : ''}`
      return `${RECOVERY_US / SECOND} s after ${describeLastingFaults(faults)}, ${stalled}. ${advice}`
    }
    return null
  }

  /** Sends requests until one succeeds, or the time is over. */
  tryAnything(phase: FinalPhase): void {
    this.#retry(phase, () => this.#workload.draw(FRESH_CLIENT, this.#random), { acceptsRefusal: false })
  }

  /** Reads the keys before anything overwrites them, writes, and reads again. */
  *#newClientRequests(): Generator<() => ClientRequest> {
    const reads = this.#readsOfKeysSince(0)
    yield* reads
    yield () => this.#drawWrite(FRESH_CLIENT)
    // If no key was used before, the key to read is known only after the write.
    yield* (reads.length > 0 ? reads : this.#readsOfKeysSince(0)).slice(0, 1)
  }

  #readsOfKeysSince(entry: number): (() => ClientRequest)[] {
    const used = this.#workload.entries.slice(entry).flatMap(({ f, key = '' }) => (isKeyValue(this.#program, f) ? [key] : []))
    const keys = 'get' in this.#program.operations ? [...new Set(used)].slice(-MAX_FINAL_READS) : []
    return keys.map((key) => () => ({ f: 'get', key, value: null }))
  }

  #checkNewClient(phase: FinalPhase, requests: Iterable<() => ClientRequest>): string | null {
    for (const next of requests) {
      const stalled = this.#retry(phase, next)
      if (stalled !== null) return `${AFTER_FAULTS}, ${stalled}. ${ADVICE}`
    }
    return null
  }

  #drawWrite(client: Id): ClientRequest {
    const drawn = Array.from({ length: 8 }, () => this.#workload.draw(client, this.#random))
    return drawn.find(({ f }) => this.#isWrite(f)) ?? this.#workload.draw(client, this.#random)
  }

  #isWrite(f: string): boolean {
    return this.#program.operations[f]?.readOnly !== true
  }

  /** Returns an operation that no node has answered within this time. */
  #awaitInFlight(phase: FinalPhase, withinUs: number): Op | undefined {
    const deadlineUs = phase.nowUs + withinUs
    for (;;) {
      const waiting = this.#inFlight.find((op) => this.#cluster.isInFlight(op) && !this.#cluster.hasReply(op))
      if (waiting === undefined || phase.nowUs >= deadlineUs) return waiting
      phase.advance(POLL_US)
    }
  }

  #checkInFlight(phase: FinalPhase): string | null {
    const stuck = this.#awaitInFlight(phase, this.#limitUs)
    if (stuck !== undefined)
      return `${AFTER_FAULTS}, ${stuck.client} still resends ${formatOp(stuck)} and gets no answer, though a new client is served. With at-least-once delivery, a repeated request must be answered too`
    for (const op of this.#inFlight) if (this.#cluster.isInFlight(op)) phase.giveUp(op.client)
    phase.settle(RECOVERY_US, 'after the last fault')
    return null
  }

  #checkOldClients(phase: FinalPhase): string | null {
    const { recovers } = this.#program.definition
    if (typeof recovers === 'object' && recovers.oldClients === false) return null
    const later = this.#workload.entries.slice(this.#earlierEntries)
    const served = new Set(later.filter(({ f, outcome }) => outcome === 'ok' && this.#isWrite(f)).map(({ client }) => client))
    for (const client of phase.oldClients) {
      const stalled = served.has(client) ? null : this.#retry(phase, () => this.#drawWrite(client), { client })
      if (stalled !== null)
        return `${AFTER_FAULTS}, ${client}'s ${stalled}, though a new client is served. Look for outdated state that the nodes keep about ${client}, or that ${client} keeps about the nodes. If this is intended, set recovers: { oldClients: false }`
    }
    return null
  }

  /** Sends new requests until one succeeds, and returns null. At the deadline, returns what became of the last one. */
  #retry(phase: FinalPhase, next: () => ClientRequest, { client, acceptsRefusal = true }: RetryOptions = {}): string | null {
    const deadlineUs = phase.nowUs + this.#limitUs
    for (let timeoutUs = FIRST_TIMEOUT_US; ; ) {
      const request = next()
      const { outcome, code } = phase.tryRequest(request, timeoutUs, client)
      // Some requests fail even in a working system, such as acquiring a held lock, or a `cas` that finds another value.
      const mayFail = !isKeyValue(this.#program, request.f) || code === 'differs' || request.f === 'cas' || code === 'not-a-number'
      if (outcome === 'ok' || (outcome === 'fail' && acceptsRefusal && mayFail)) return null
      const isSilent = outcome === 'info' && code !== ABANDONED.code
      const fate = isSilent ? 'got no answer' : outcome === 'info' ? 'ended as unknown' : `failed with ${code}`
      if (phase.nowUs >= deadlineUs) return `${`${request.f} ${request.key}`.trim()} still ${fate}`
      if (isSilent) timeoutUs = Math.min(timeoutUs * 2, 8 * FIRST_TIMEOUT_US)
      else phase.advance(4 * POLL_US)
    }
  }
}
