/** The operations that a user's protocol must serve after the faults: those of a new client, of the old ones, and those in flight. */

import type { Id, Op } from '../protocol/public/types.ts'
import { SECOND } from '../protocol/time.ts'
import type { Stall } from '../sim/invariants/invariant-checker.ts'
import type { LastingFaults } from '../sim/liveness/lasting-faults.ts'
import type { Scenario, StuckRequest } from '../sim/runner/scenario.ts'
import { FRESH_CLIENT } from '../sim/sim-test.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import { NodeRequests } from './each-node.ts'
import {
  FIRST_TIMEOUT_US,
  type FinalPhase,
  FinalRequests,
  kindOfRefusal,
  type NextRequest,
  POLL_US,
  type Unanswered,
} from './final-requests.ts'
import type { Refusal } from './lasting-refusals.ts'
import type { ObservedCluster } from './observed-cluster.ts'
import { isWaitingPlausible, mayWait, mustAnswer } from './operation-rules.ts'
import { promptWords } from './prompt-words.ts'
import { QuorumOperations } from './quorum-operations.ts'
import { RECOVERY_US, type WaitLimits } from './recovery-wait.ts'
import { DEFAULT_LONGEST_FAULT_US, longestFaultUs } from './scenario.ts'
import type { CustomWorkload } from './workload.ts'

/** How long the operations in flight get before the new client begins. Some protocols complete them only with a later write. */
const HEAD_START_US = 2 * SECOND
const ADVICE =
  'If the protocol need not recover from these faults, set recovers: false in define(), or allow fewer faults in "faults". If it is only slow, set recovers.withinMs'

export type OperationsInFlight = Pick<ObservedCluster, 'removeDeadlines' | 'isInFlight' | 'hasReply'>

type StuckKey = Unanswered & { readonly key: string }

export class FinalOperations {
  /** The operations that got no answer after the faults, and need none. With `key`, other keys were served. */
  readonly notServed = new Map<string, Unanswered & Partial<StuckKey>>()
  /** The operations that must be answered, but that the workload did not send. Null until `checkEach` has run. */
  notSent: string[] | null = null
  readonly #program: Program
  readonly #requests: FinalRequests
  readonly #cluster: OperationsInFlight
  readonly #limits: WaitLimits
  readonly #judgesEach: boolean
  readonly #judgesKeys: boolean
  readonly #judgesRefusals: boolean
  readonly #clientsGiveUp: boolean
  /** The operations that were in flight when the faults ended, and that must be answered. */
  #inFlight: readonly Op[] = []
  /** The length of the history when the fault phase ended, and when the last lasting fault did. */
  #earlierEntries = 0
  #entriesUnderFaults = 0

  constructor(program: Program, workload: CustomWorkload, cluster: OperationsInFlight, scenario: Scenario, limits: WaitLimits) {
    this.#program = program
    this.#requests = new FinalRequests(program, workload, scenario.seed + (scenario.finalDraw ?? 0), limits)
    this.#cluster = cluster
    this.#limits = limits
    this.#judgesEach = scenario.livenessRules !== 1
    this.#judgesKeys = this.#judgesEach && scenario.livenessRules !== 2
    this.#judgesRefusals = this.#judgesKeys && scenario.livenessRules !== 3
    this.#clientsGiveUp = scenario.idleRecovery !== undefined && scenario.stuckRequest === undefined
  }

  /** Only `at-least-once` promises an answer to each operation. An `at-most-once` write is lost for good if its node crashes. */
  onFaultsEnd(): void {
    const { client = {}, recovers } = this.#program.definition
    this.#earlierEntries = this.#requests.entries.length
    if (this.#clientsGiveUp) return
    if (recovers !== false && !('kind' in client) && client.delivery === 'at-least-once') this.#inFlight = this.#cluster.removeDeadlines()
  }

  /** Returns why the quorum does not serve a new client while the faults last, or null. */
  checkProgress(phase: FinalPhase, faults: LastingFaults): Stall | null {
    const judgesEach = this.#judgesEach && this.#program.definition.progress?.eachOperation !== false
    return new QuorumOperations(this.#program, this.#requests, phase, faults).check(judgesEach)
  }

  /** Whether the request of an earlier run is not served in this one either, if no other request is sent. */
  staysStuck(phase: FinalPhase, { client, request, code }: StuckRequest): boolean {
    if (request === undefined) {
      this.#awaitInFlight(phase)
      return this.#waitingInFlight().some((op) => op.client === client)
    }
    const acceptsCode = (other: string): boolean => code === undefined || kindOfRefusal(other) !== kindOfRefusal(code)
    const canAsk = client === FRESH_CLIENT || phase.oldClients.includes(client)
    return canAsk && !phase.isBusy(client) && this.#requests.retry(phase, () => request, { client, acceptsCode }) !== null
  }

  /** Returns why the protocol has not recovered, or null. */
  check(phase: FinalPhase): string | null {
    const requests = this.#requests
    this.#entriesUnderFaults = requests.entries.length
    if (this.#inFlight.length === 0) this.#settle(phase)
    else {
      const endUs = phase.nowUs + HEAD_START_US
      while (this.#waitingInFlight().length > 0 && phase.nowUs < endUs) phase.advance(POLL_US)
    }
    // The new client reads the keys before anything overwrites them, writes, and reads again.
    const reads = requests.readsOfKeysSince(0)
    const readAgain = (): NextRequest[] => (reads.length > 0 ? reads : requests.readsOfKeysSince(0)).slice(0, 1)
    if (this.#program.definition.recovers === false) {
      const isAnswered = (next: NextRequest): boolean => phase.tryRequest(next(), FIRST_TIMEOUT_US).outcome !== 'info'
      if ([...reads, () => requests.drawWrite(FRESH_CLIENT)].every(isAnswered)) readAgain().every(isAnswered)
      return null
    }
    const stalled =
      this.#checkReads(phase, reads) ??
      this.#explainStall(this.#write(phase, FRESH_CLIENT)) ??
      this.#checkReads(phase, readAgain()) ??
      this.#checkInFlight(phase)
    const written = requests.entries.length
    // A check of the history needs a read after a write in order to judge it.
    return stalled ?? this.#checkOldClients(phase) ?? this.#checkReads(phase, requests.readsOfKeysSince(written))
  }

  /**
   * Sends each operation that has had no answer since the faults, and then each for its unanswered keys. Returns why one of them breaks
   * `recovers`, or null. Call it last: a request that rightly waits may stay in a queue of the protocol, and so keep another rule from
   * coming true. `isNormal` tells whether a refusal also lasts without a fault.
   */
  checkEach(phase: FinalPhase, isNormal: (refusal: Refusal) => boolean): string | null {
    if (!this.#judgesEach || this.#program.definition.recovers === false) return null
    const requests = this.#requests
    const written = requests.entries.length
    const required = mustAnswer(this.#program)
    this.notSent = []
    for (const f of requests.unansweredSince(this.#entriesUnderFaults)) {
      const client = requests.senderOf(f, phase)
      if (client === undefined && required.includes(f)) this.notSent.push(f)
      const stalled = client === undefined ? null : this.#send(phase, f, client)
      if (stalled !== null && required.includes(f)) return explainUnanswered(stalled)
    }
    const stalled = this.#checkReads(phase, requests.readsOfKeysSince(written))
    if (stalled !== null || !this.#judgesKeys) return stalled
    return this.#checkKeys(phase) ?? (this.#judgesRefusals ? this.#checkRefusals(phase, isNormal) : null)
  }

  /** Returns why fewer than `wanted` of the nodes answer, or null. */
  checkEachNode(phase: FinalPhase, nodes: readonly Id[], wanted: number): string | null {
    const written = this.#requests.entries.length
    const stalled = NodeRequests.of(this.#program, this.#requests, phase)?.check(nodes, wanted) ?? null
    // The checks need a successful read after a write, and after a read that was only redirected.
    return stalled ?? this.#checkReads(phase, this.#requests.readsOfKeysSince(written))
  }

  #checkKeys(phase: FinalPhase): string | null {
    for (const f of Object.keys(this.#program.operations)) {
      if (mayWait(this.#program, f) || this.notServed.has(f)) continue
      const isRequired = mustAnswer(this.#program).includes(f)
      const stalled = this.#firstStuckKey(phase, f, !isRequired)
      if (stalled !== null && isRequired) return explainStuckKey(f, stalled)
      if (stalled !== null) this.notServed.set(f, stalled)
    }
    return null
  }

  #firstStuckKey(phase: FinalPhase, f: string, isForRemark: boolean): StuckKey | null {
    const requests = this.#requests
    for (const [key, oldClient] of requests.unansweredKeys(f)) {
      // The request for an earlier key may have had this one too.
      if (!requests.unansweredKeys(f).has(key)) continue
      const series = this.#seriesFor(phase, f, key, oldClient)
      const stalled = series === null ? null : requests.retry(phase, series.next, { client: series.client, isForRemark })
      if (stalled !== null) return { ...stalled, key }
    }
    return null
  }

  /** Repeats each operation of `mustAnswer` for the keys that it last refused. Returns why one stays refused because of a fault, or null. */
  #checkRefusals(phase: FinalPhase, isNormal: (refusal: Refusal) => boolean): string | null {
    const requests = this.#requests
    for (const f of mustAnswer(this.#program).filter((name) => !mayWait(this.#program, name))) {
      const normalKinds = new Set<string>()
      const acceptsCode = (code: string): boolean => requests.isAnswerCode(code) || normalKinds.has(kindOfRefusal(code))
      for (const [key, last] of requests.refusedKeys(f)) {
        const series = acceptsCode(last.code ?? '') ? null : this.#seriesFor(phase, f, key, last.client)
        const kind = series === null ? null : requests.refusalOf(phase, series.next, series.client)
        if (series === null || kind === null || normalKinds.has(kind)) continue
        if (isNormal({ f, key, kind })) {
          normalKinds.add(kind)
          continue
        }
        const stalled = requests.retry(phase, series.next, { client: series.client, acceptsCode })
        if (stalled === null) continue
        const lastKind = kindOfRefusal(stalled.code ?? kind)
        if (lastKind === kind || !isNormal({ f, key, kind: lastKind })) return explainRefusal(stalled)
      }
    }
    return null
  }

  /** A workload may reserve a key for one client. So if the new client never draws it, the one that last sent it tries. */
  #seriesFor(phase: FinalPhase, f: string, key: string, oldClient: Id): { readonly next: NextRequest; readonly client: Id } | null {
    const fresh = this.#requests.ofKey(f, key, FRESH_CLIENT)
    if (fresh !== null) return { next: fresh, client: FRESH_CLIENT }
    const mayRetry = this.#servesOldClients && phase.oldClients.includes(oldClient) && !phase.isBusy(oldClient)
    const next = mayRetry ? this.#requests.ofKey(f, key, oldClient) : null
    return next === null ? null : { next, client: oldClient }
  }

  get #servesOldClients(): boolean {
    const { recovers } = this.#program.definition
    return typeof recovers !== 'object' || recovers.oldClients !== false
  }

  /** An operation may have a timeout as long as a long fault and the time before it. */
  #settle(phase: FinalPhase): void {
    const faultUs = Math.max(DEFAULT_LONGEST_FAULT_US, longestFaultUs(this.#program), this.#limits.extraFaultUs())
    const extraTimeoutUs = this.#judgesEach ? 2 * faultUs : 0
    phase.settle(RECOVERY_US + extraTimeoutUs, 'after the last fault')
  }

  /** Reads that may wait are still sent, since the history needs those that are answered. */
  #checkReads(phase: FinalPhase, reads: readonly NextRequest[]): string | null {
    const isForRemark = mayWait(this.#program, 'get')
    for (const next of reads) {
      const stalled = this.#requests.retry(phase, next, { isForRemark })
      if (stalled !== null && !isForRemark) return this.#explainStall(stalled)
    }
    return null
  }

  /** Repeats one operation until it is answered, unless it is known not to be. */
  #send(phase: FinalPhase, f: string, client: Id): Unanswered | null {
    const isForRemark = !mustAnswer(this.#program).includes(f)
    const stalled = this.notServed.get(f) ?? this.#requests.retry(phase, this.#requests.ofKind(f, client), { client, isForRemark })
    if (stalled !== null && isForRemark) this.notServed.set(f, stalled)
    return stalled
  }

  #explainStall(stalled: Unanswered | null): string | null {
    return stalled === null
      ? null
      : `${stalled.waited} after the last fault, ${stalled.text}. ${ADVICE}${this.#adviceOnWaiting(stalled.kinds)}`
  }

  #adviceOnWaiting(kinds: readonly string[]): string {
    return this.#isWaitingPlausible(kinds) ? `. If ${kinds.at(-1)} may wait as a lock does, add it to recovers.mayWait` : ''
  }

  /** Whether a correct protocol may leave all these operations without an answer. */
  #isWaitingPlausible(kinds: readonly string[]): boolean {
    return this.#judgesEach && kinds.every((f) => isWaitingPlausible(this.#program, f))
  }

  /** Whether the new client gets no answer to this operation. */
  #isUnserved(phase: FinalPhase, f: string): boolean {
    return this.#requests.senderOf(f, phase) === FRESH_CLIENT && this.#send(phase, f, FRESH_CLIENT) !== null
  }

  /** Lets the client write. If it drew only operations that might wait, it tries the others, and then another client may. */
  #write(phase: FinalPhase, client: Id): Unanswered | null {
    const senderOf = (f: string): Id | undefined => {
      const sender = this.#requests.senderOf(f, phase)
      return sender === FRESH_CLIENT ? client : sender
    }
    return this.#requests.retryAnyWrite(phase, client, { triesOthers: this.#judgesEach, senderOf })
  }

  /** An old client may wait as the new one does. If the new one is served, it may just have come when a lease ended. */
  #writeAsOldClient(phase: FinalPhase, client: Id): Unanswered | null {
    const startUs = phase.nowUs
    const stalled = this.#write(phase, client)
    if (stalled === null || !this.#isWaitingPlausible(stalled.kinds)) return stalled
    const served = stalled.kinds.find((f) => !mayWait(this.#program, f) && !this.#isUnserved(phase, f))
    if (served === undefined) return null
    return this.#requests.retry(phase, this.#requests.ofKind(served, client), { client, atLeastUs: 2 * (phase.nowUs - startUs) })
  }

  #waitingInFlight(): Op[] {
    return this.#inFlight.filter((op) => this.#cluster.isInFlight(op) && !this.#cluster.hasReply(op))
  }

  /** Returns for how long it waited, as text. */
  #awaitInFlight(phase: FinalPhase): string {
    const wait = this.#requests.beginWait(phase)
    while (this.#waitingInFlight().length > 0 && !wait.isOver) phase.advance(wait.pollUs(POLL_US))
    return wait.text
  }

  #checkInFlight(phase: FinalPhase): string | null {
    const waited = this.#awaitInFlight(phase)
    for (const op of this.#waitingInFlight()) {
      if (mayWait(this.#program, op.f)) continue
      if (this.#isWaitingPlausible([op.f]) && (this.#isUnserved(phase, op.f) || !this.#waitingInFlight().includes(op))) continue
      return (
        this.#explainForAll(phase, [op.f]) ??
        `${waited} after the last fault, ${op.client} still resends ${promptWords(this.#program, () => op).request(op)} and gets no answer, though a new client is served. With at-least-once delivery, a repeated request must be answered too${this.#adviceOnWaiting([op.f])}`
      )
    }
    for (const op of this.#inFlight) if (this.#cluster.isInFlight(op)) phase.giveUp(op.client)
    this.#settle(phase)
    return null
  }

  #checkOldClients(phase: FinalPhase): string | null {
    if (!this.#servesOldClients) return null
    const later = this.#requests.entries.slice(this.#earlierEntries)
    const served = new Set(later.filter(({ f, outcome }) => outcome === 'ok' && this.#requests.isWrite(f)).map(({ client }) => client))
    for (const client of phase.oldClients) {
      const stalled = served.has(client) ? null : this.#writeAsOldClient(phase, client)
      if (stalled === null) continue
      return (
        this.#explainForAll(phase, stalled.kinds) ??
        `${stalled.waited} after the last fault, ${client}'s ${stalled.text}, though a new client is served. Look for outdated state that the nodes keep about ${client}, or that ${client} keeps about the nodes. If this is intended, set recovers: { oldClients: false }${this.#adviceOnWaiting(stalled.kinds)}`
      )
    }
    return null
  }

  /** If the new client gets no answer to one of these operations either, no state about an old client is to blame. */
  #explainForAll(phase: FinalPhase, kinds: readonly string[]): string | null {
    for (const f of kinds) {
      if (this.#isWaitingPlausible([f]) || !this.#requests.unansweredSince(this.#entriesUnderFaults).includes(f)) continue
      const stalled = this.#requests.senderOf(f, phase) === FRESH_CLIENT ? this.#send(phase, f, FRESH_CLIENT) : null
      if (stalled !== null) return `${stalled.waited} after the last fault, ${stalled.text}, from any client. ${ADVICE}`
    }
    return null
  }
}

function explainStuckKey(f: string, { waited, text, key }: StuckKey): string {
  return `${waited} after the last fault, ${text}, though other requests are served. Look for a lock or other state that a fault left behind for ${key}. If ${f} may wait as a lock does, name it in recovers.mayWait, and not in recovers.mustAnswer`
}

function explainRefusal({ waited, text }: Unanswered): string {
  return `${waited} after the last fault, ${text}, though no such refusal lasts in runs without faults. Look for a lock or other state that a fault left behind. If the refusal is an answer of a working system, add its code to answerCodes`
}

function explainUnanswered({ waited, text, kinds }: Unanswered): string {
  return `${waited} after the last fault, ${text}, from any client. If ${kinds[0]} may wait as a lock does, name it in recovers.mayWait, and not in recovers.mustAnswer`
}
