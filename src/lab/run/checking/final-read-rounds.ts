/** Reads keys at the nodes that a mode's guarantees cover. It follows the leader, and asks again after a refusal. */
import type { OperationRequest } from '../../../history/event-types.ts'
import { finalReadClients } from '../../../history/final-read-clients.ts'
import type { EndpointId, OperationResult } from '../../../protocol/machine.ts'
import type { FinalReadScope } from '../../../protocol/mode.ts'
import type { RunPort } from '../run-interface.ts'

export const READ_TIMEOUT_MS = 5_000
/** How long a key may stay unanswered, or a node silent, if no fault is in force. It leaves time for the election of a real server. */
const ELECTION_WAIT_MS = 15_000
/** How long a node that refuses is asked again although others have answered. It may be loading its data after a restart. */
const REFUSAL_WAIT_MS = 2_000
const FIRST_PAUSE_MS = 100
const MAX_PAUSE_MS = 1_000
/** A node that has only some of the keys refuses the others, so one refusal says little. After so many in a row, its round ends. */
const MAX_REFUSALS_IN_A_ROW = 32
/** A read that fails after this share of its timeout has timed out, whatever its error says: a client program gives up a little early. */
const TIMED_OUT_SHARE = 0.75
/** The error codes of a read that got no answer from its node. */
const SILENT_CODES: readonly unknown[] = ['timeout', 'unreachable', 'connection-lost', 'stopped']
/** The error codes by which a node says that reads are not its job. */
const NO_READER_CODES: readonly unknown[] = ['redirected', 'unsupported']

/** The node that a read is sent to; undefined if the client chooses it. */
export type ReadTarget = EndpointId | undefined

export interface ReadPlan {
  /** The read operation, such as `get`. */
  readonly f: string
  readonly scope: FinalReadScope | undefined
  /** Returns the keys to read at a target. Called once for each target. */
  keysAt(target: ReadTarget): readonly string[]
  /** Performs a read and records it. If omitted, the history gets none of the reads. */
  record?(client: EndpointId, request: OperationRequest): Promise<OperationResult>
  /** Restricts the reads to this node. */
  readonly only?: EndpointId
  /** Ends all reading after this time. */
  readonly limitMs?: number
  /** No failed read is repeated after this time. */
  readonly retryMs?: number | undefined
}

export interface ReadFailure {
  /** `no-reader`: the node sends readers elsewhere. `refused`: it answered with another error. `silent`: it did not answer. */
  readonly kind: 'no-reader' | 'refused' | 'silent'
  readonly why: string
}

/** What one target has answered. */
export interface Copy {
  readonly target: ReadTarget
  readonly answers: Map<string, OperationResult>
  /** The keys that the target was to answer, and has not. */
  readonly pending: Set<string>
  failure: ReadFailure | null
}

export interface ReadResult {
  readonly f: string
  /** One for each target of the last round, the leader first. */
  readonly copies: readonly Copy[]
  /** The keys that no target has answered. */
  readonly unanswered: readonly string[]
}

/** Reads until every target has answered every key, or until waiting longer would not help. */
export async function readInRounds(run: RunPort, plan: ReadPlan): Promise<ReadResult> {
  const reader = new RoundReader(run, plan)
  let copies = await reader.currentCopies()
  for (let pauseMs = FIRST_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS)) {
    const result = await reader.readRound(copies)
    if (result.unanswered.length === 0 && !copies.some((copy) => reader.awaitsCopy(copy))) return result
    const next = await reader.currentCopies()
    // A read at a leader that was being replaced may have used up the whole wait. Its successor is asked all the same.
    const hasNewTarget = next.some(({ failure, pending }) => failure === null && pending.size > 0) && !sameTargets(next, copies)
    if (result.unanswered.length > 0 && !reader.awaitsAnswers(hasNewTarget)) return result
    await run.clock.delay(pauseMs, run.ending)
    if (run.ending.aborted) return result
    copies = await reader.currentCopies()
  }
}

function sameTargets(a: readonly Copy[], b: readonly Copy[]): boolean {
  return a.length === b.length && a.every((copy) => b.includes(copy))
}

class RoundReader {
  readonly #run: RunPort
  readonly #plan: ReadPlan
  readonly #startNs: number
  readonly #copies = new Map<ReadTarget, Copy>()

  constructor(run: RunPort, plan: ReadPlan) {
    this.#run = run
    this.#plan = plan
    this.#startNs = run.clock.nowNs()
  }

  async currentCopies(): Promise<readonly Copy[]> {
    return (await this.#targets()).map((target) =>
      this.#copies.getOrInsertComputed(target, () => ({
        target,
        answers: new Map(),
        pending: new Set(this.#plan.keysAt(target)),
        failure: null,
      })),
    )
  }

  async readRound(copies: readonly Copy[]): Promise<ReadResult> {
    const [urgent] = this.#unanswered(copies)
    const isServing = await Promise.all(copies.map((copy, at) => copy.failure === null || this.#servesAgain(copy, at, urgent)))
    await this.#readPending(copies.filter((_, at) => isServing[at]))
    return { f: this.#plan.f, copies, unanswered: this.#unanswered(copies) }
  }

  /** Whether a target that has failed is worth asking again, although every key has an answer from another. */
  awaitsCopy({ pending, failure }: Copy): boolean {
    if (pending.size === 0 || this.#run.faults().length > 0) return false
    if (failure?.kind === 'refused') return this.#mayRetry(REFUSAL_WAIT_MS)
    return failure?.kind === 'silent' && this.#plan.scope?.mayIgnoreReads !== true && this.#mayRetry(ELECTION_WAIT_MS)
  }

  awaitsAnswers(hasNewTarget: boolean): boolean {
    const hasFaults = this.#run.faults().length > 0
    // A client that chooses the node has retried by itself, so under a fault its failure is final.
    if (this.#plan.scope === undefined) return !hasFaults && this.#mayRetry(READ_TIMEOUT_MS)
    return this.#mayRetry(hasFaults && !hasNewTarget ? READ_TIMEOUT_MS : ELECTION_WAIT_MS)
  }

  /** Returns the running nodes in the scope that the readers can reach. One that is cut off from the leader cannot be up to date. */
  async #targets(): Promise<readonly ReadTarget[]> {
    const [run, { scope, only }] = [this.#run, this.#plan]
    if (only !== undefined || scope === undefined) return [only]
    // If no node of a user's protocol serves reads, the client may still find a helper that does.
    const asked = [...this.#copies.values()].filter(({ target }) => target !== undefined)
    const isNoneServing = asked.length > 0 && asked.every(({ answers, failure }) => answers.size === 0 && failure?.kind === 'no-reader')
    if (scope.mayIgnoreReads === true && isNoneServing) return [undefined]
    // Opening a client gives it its side of a partition.
    const [{ id: client }] = await Promise.all([run.client(clientAt(0)), run.refresh()])
    const reachable = run.views().flatMap(({ id, state }) => (state === 'live' && run.plan.isLinked(client, id) ? [id] : []))
    const { leader } = run.summary()
    if (leader === null || !reachable.includes(leader)) return scope.nodes === 'all' ? reachable : []
    return scope.nodes === 'all' ? [leader, ...reachable.filter((id) => id !== leader && run.plan.isLinked(leader, id))] : [leader]
  }

  #unanswered([first, ...others]: readonly Copy[]): readonly string[] {
    if (first === undefined) return this.#plan.keysAt(undefined)
    return [...first.pending].filter((key) => others.every(({ pending }) => pending.has(key)))
  }

  /** Tests a target that has failed with one read. It is not recorded, so that waiting does not fill the history with failures. */
  async #servesAgain(copy: Copy, at: number, urgent: string | undefined): Promise<boolean> {
    const [own] = copy.pending
    if (own === undefined || (urgent === undefined && !this.awaitsCopy(copy))) return false
    return (await this.#read(clientAt(at), copy, urgent ?? own, undefined)).outcome === 'ok'
  }

  /** An outage costs one timeout, not one for each key: a single target ends each client that it fails, and one of several is given up. */
  async #readPending(copies: readonly Copy[]): Promise<void> {
    const reads = inTurns(copies.map((copy) => [...copy.pending].map((key) => ({ copy, key }))))
    const refusals = new Map<Copy, number>()
    let next = 0
    const work = async (client: EndpointId): Promise<void> => {
      for (let read = reads[next++]; read !== undefined && this.#isWithin(Number.POSITIVE_INFINITY); read = reads[next++]) {
        const { copy, key } = read
        if ((refusals.get(copy) ?? 0) >= MAX_REFUSALS_IN_A_ROW) continue
        const result = await this.#read(client, copy, key, this.#plan.record)
        if (result.outcome === 'ok') {
          copy.answers.set(key, result)
          copy.pending.delete(key)
          refusals.delete(copy)
        } else if (this.#plan.scope?.nodes !== 'all') return
        else refusals.set(copy, copy.failure?.kind === 'silent' ? MAX_REFUSALS_IN_A_ROW : (refusals.get(copy) ?? 0) + 1)
      }
    }
    await Promise.all(finalReadClients.slice(0, reads.length).map(work))
  }

  /** Performs one read, and notes its failure in the copy. */
  async #read(client: EndpointId, copy: Copy, key: string, record: ReadPlan['record']): Promise<OperationResult> {
    const [run, { f, scope, limitMs }] = [this.#run, this.#plan]
    const { patience } = run.options
    const timeoutMs = limitMs === undefined ? READ_TIMEOUT_MS * patience : Math.max(1, limitMs * patience - this.#elapsedMs())
    const where = {
      ...(copy.target !== undefined && { via: copy.target }),
      ...(scope?.options !== undefined && { options: scope.options }),
    }
    const request = { f, key, value: null, timeoutMs, ...where }
    const beginMs = this.#elapsedMs()
    const result = await (record?.(client, request) ?? (await run.client(client)).invoke(request, { recorded: false }))
    if (result.outcome === 'ok') return result
    const kind = failureKindOf(result, this.#elapsedMs() - beginMs, timeoutMs)
    copy.failure = { kind, why: result.why ?? result.code ?? 'no answer' }
    return result
  }

  #elapsedMs(): number {
    return (this.#run.clock.nowNs() - this.#startNs) / 1e6
  }

  #mayRetry(ms: number): boolean {
    return this.#isWithin(ms) && this.#elapsedMs() < (this.#plan.retryMs ?? Number.POSITIVE_INFINITY)
  }

  #isWithin(ms: number): boolean {
    return !this.#run.ending.aborted && this.#elapsedMs() < Math.min(ms, this.#plan.limitMs ?? ms) * this.#run.options.patience
  }
}

export function failureKindOf({ code }: OperationResult, tookMs: number, timeoutMs: number): ReadFailure['kind'] {
  if (SILENT_CODES.includes(code) || tookMs >= TIMED_OUT_SHARE * timeoutMs) return 'silent'
  return NO_READER_CODES.includes(code) ? 'no-reader' : 'refused'
}

export function clientAt(index: number): EndpointId {
  return finalReadClients[index % finalReadClients.length] as EndpointId
}

/** Merges lists by taking one item from each in turn. */
function inTurns<T>(lists: readonly (readonly T[])[]): T[] {
  const longest = Math.max(0, ...lists.map(({ length }) => length))
  return Array.from({ length: longest }, (_, at) => lists.flatMap((list) => list[at] ?? [])).flat()
}
