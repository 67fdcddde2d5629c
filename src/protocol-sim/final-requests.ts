/** Draws the requests of the recovery phase from the protocol's workload, and repeats each until it is answered. */
import { ABANDONED } from '../protocol/abandoned-result.ts'
import { isDataError } from '../protocol/data-errors.ts'
import type { HistoryEntry, Id } from '../protocol/public/types.ts'
import { type Random, seededRandom } from '../protocol/random.ts'
import { MS, SECOND } from '../protocol/time.ts'
import { type ClientRequest, FRESH_CLIENT, type RecoveryPhase } from '../sim/sim-test.ts'
import { toOp } from '../user-protocol/operations.ts'
import { isKeyValue, type Program } from '../user-protocol/resolved-definition.ts'
import { isWaitingPlausible, mayWait } from './operation-rules.ts'
import { RECOVERY_US, RecoveryWait, type WaitLimits } from './recovery-wait.ts'
import { keysOf } from './request-keys.ts'
import type { CustomWorkload } from './workload.ts'

export const POLL_US = 50 * MS
export const FIRST_TIMEOUT_US = SECOND
/** Stands for the key of a request that has neither a key nor an argument. */
const NO_KEY = ''
const MAX_FINAL_READS = 8
/** How often the workload is sampled for a write, for the operations that it sends at all, for one that it is known to send, and for keys. */
const DRAWS = { write: 8, kinds: 60, oneKind: 2000, keys: 2000 }
/** The requests of one operation recur after this many, so that two waits for it try the same keys. */
const VARIANTS = 4

export type FinalPhase = Pick<
  RecoveryPhase,
  'nowUs' | 'oldClients' | 'advance' | 'settle' | 'tryRequest' | 'giveUp' | 'isBusy' | 'endFaults'
>

export type NextRequest = () => ClientRequest

export interface RetryOptions {
  readonly client?: Id
  /** Whether a failure that a working system gives too counts as an answer. Default true. */
  readonly acceptsRefusal?: boolean
  /** Limits the failures that count as an answer to those with these codes. Default: all. */
  acceptsCode?(code: string): boolean
  /** Whether no violation depends on the result. See `RecoveryWait.isOverForRemark`. */
  readonly isForRemark?: boolean
  readonly atLeastUs?: number
}

export interface WriteOptions {
  /** Whether the other writes are tried after one that might rightly wait. */
  readonly triesOthers: boolean
  /** Returns the client that sends this write, or undefined if none does. */
  senderOf(f: string): Id | undefined
  /** The writes that must not be sent. */
  readonly except?: readonly string[]
  aim?(next: NextRequest): NextRequest
}

/** Why a series of requests was given up. */
export interface Unanswered {
  /** The operations of the series. */
  readonly kinds: readonly string[]
  /** What became of the last request, such as `put x still got no answer`. */
  readonly text: string
  /** Its code, if it did not time out. */
  readonly code?: string
  /** How long the series lasted, such as `30 s`. */
  readonly waited: string
  readonly endUs: number
}

/** A code may hold an amount or the name of a client, as in `short by 12`. Codes that differ only in their numbers are of one kind. */
export function kindOfRefusal(code: string): string {
  return code.replaceAll(/-?\d[\d.]*/g, '#')
}

export class FinalRequests {
  readonly random: Random
  readonly #program: Program
  readonly #workload: CustomWorkload
  readonly #seed: number
  readonly #limits: WaitLimits
  #sampledKinds: Set<string> | null = null
  /** For each client, the requests that were sampled in search of a key. */
  readonly #samples = new Map<Id, { readonly f: string; readonly keys: readonly string[] }[]>()

  constructor(program: Program, workload: CustomWorkload, seed: number, limits: WaitLimits) {
    this.random = seededRandom(`${seed}/recovery`)
    this.#program = program
    this.#workload = workload
    this.#seed = seed
    this.#limits = limits
  }

  get entries(): readonly HistoryEntry[] {
    return this.#workload.entries
  }

  draw(client: Id, random = this.random): ClientRequest {
    return this.#workload.draw(client, random)
  }

  drawWrite(client: Id): ClientRequest {
    const drawn = Array.from({ length: DRAWS.write }, () => this.draw(client))
    return drawn.find(({ f }) => this.isWrite(f)) ?? this.draw(client)
  }

  isWrite(f: string): boolean {
    return this.#program.operations[f]?.readOnly !== true
  }

  readsOfKeysSince(entry: number): NextRequest[] {
    const used = this.entries.slice(entry).flatMap(({ f, key = '' }) => (isKeyValue(this.#program, f) ? [key] : []))
    const keys = 'get' in this.#program.operations ? [...new Set(used)].slice(-MAX_FINAL_READS) : []
    return keys.map((key) => () => ({ f: 'get', key, value: null }))
  }

  /** Returns the operations of which no request has been answered since this entry of the history. */
  unansweredSince(entry: number): string[] {
    const answered = this.entries.slice(entry).filter((entry) => this.#isAnswered(entry))
    return Object.keys(this.#program.operations).filter((name) => !answered.some(({ f }) => f === name))
  }

  /** Returns the keys whose last request of this operation got no answer, each with the client of that request. */
  unansweredKeys(f: string): Map<string, Id> {
    const unanswered = new Map<string, Id>()
    for (const entry of this.entries.filter((other) => other.f === f)) {
      for (const key of keysOf(entry)) {
        if (this.#isAnswered(entry)) unanswered.delete(key)
        else unanswered.set(key, entry.client)
      }
    }
    return unanswered
  }

  /** Returns the keys whose last request of this operation was refused with a code that is not known as an answer, each with that entry. */
  refusedKeys(f: string): Map<string, HistoryEntry> {
    const refused = new Map<string, HistoryEntry>()
    for (const entry of this.entries.filter((other) => other.f === f)) {
      const keys = keysOf(entry)
      for (const key of keys.length === 0 ? [NO_KEY] : keys) {
        if (entry.outcome === 'fail' && !this.isAnswerCode(entry.code ?? '')) refused.set(key, entry)
        else if (entry.outcome !== 'unknown') refused.delete(key)
      }
    }
    return refused
  }

  isAnswerCode(code: string): boolean {
    return isDataError(code) || this.#program.definition.answerCodes?.includes(code) === true
  }

  /** Repeats a request until it is answered, and returns the kind of its refusal; null if it is served or gets no answer. */
  refusalOf(phase: FinalPhase, next: NextRequest, client: Id): string | null {
    const isAnswered = this.retry(phase, next, { client, isForRemark: true }) === null
    const { outcome, code = '' } = this.entries.at(-1) ?? {}
    return isAnswered && outcome === 'fail' && !this.isAnswerCode(code) ? kindOfRefusal(code) : null
  }

  /**
   * Returns an idle client that the workload gives this operation, preferably the new one. A workload may reserve an operation for one
   * client, such as a single writer, or leave it out.
   */
  senderOf(f: string, phase: FinalPhase): Id | undefined {
    if (this.#sampledKinds === null) {
      const random = seededRandom(`${this.#seed}/kinds`)
      this.#sampledKinds = new Set(Array.from({ length: DRAWS.kinds }, () => this.#workload.draw(FRESH_CLIENT, random).f))
    }
    if (this.#sampledKinds.has(f)) return FRESH_CLIENT
    return phase.oldClients.find((id) => !phase.isBusy(id) && this.entries.some((entry) => entry.client === id && entry.f === f))
  }

  /** Returns a series of requests of one operation. It yields another operation only if the workload has stopped sending this one. */
  ofKind(f: string, client: Id): NextRequest {
    let count = 0
    return () => {
      const random = seededRandom(`${this.#seed}/kinds/${f}/${count++ % VARIANTS}`)
      for (let left = DRAWS.oneKind; ; left--) {
        const request = this.#workload.draw(client, random)
        if (request.f === f || left === 0) return request
      }
    }
  }

  /**
   * Returns a series of requests of one operation and key, or null if the workload does not give the client one. They are drawn and not
   * copied from the history, since the protocol may rely on values that never recur.
   */
  ofKey(f: string, key: string, client: Id): NextRequest | null {
    const drawSample = (at: number): ClientRequest => this.#workload.draw(client, seededRandom(`${this.#seed}/keys/${at}`))
    const samples = this.#samples.getOrInsert(client, [])
    for (let at = 0; at < DRAWS.keys; at++) {
      if (at === samples.length) {
        const op = toOp(drawSample(at), client, 0, this.#program)
        samples.push({ f: op.f, keys: keysOf(op) })
      }
      if (samples[at]?.f === f && (key === NO_KEY || samples[at]?.keys.includes(key))) return () => drawSample(at)
    }
    return null
  }

  beginWait(phase: FinalPhase): RecoveryWait {
    return new RecoveryWait(phase, this.#limits)
  }

  /** Sends new requests until one is answered, and returns null; or until the wait is over. */
  retry(phase: FinalPhase, next: NextRequest, options: RetryOptions = {}): Unanswered | null {
    const { client, acceptsRefusal = true, acceptsCode = () => true, isForRemark = false, atLeastUs = 0 } = options
    const wait = this.beginWait(phase)
    const kinds = new Set<string>()
    for (let timeoutUs = FIRST_TIMEOUT_US; ;) {
      const request = next()
      const { outcome, code = '' } = phase.tryRequest(request, timeoutUs, client)
      const mayFail = this.#mayFail(request.f) || code === 'differs' || code === 'not-a-number'
      if (outcome === 'ok' || (outcome === 'fail' && acceptsRefusal && mayFail && acceptsCode(code))) return null
      kinds.add(request.f)
      const isSilent = outcome === 'info' && code !== ABANDONED.code
      if ((isForRemark ? wait.isOverForRemark : wait.isOver) && wait.waitedUs >= atLeastUs) {
        const fate = isSilent ? 'got no answer' : outcome === 'info' ? 'ended as unknown' : `failed with ${code}`
        const text = `${`${request.f} ${request.key}`.trim()} still ${fate}`
        return { kinds: [...kinds], text, waited: wait.text, endUs: phase.nowUs, ...(!isSilent && { code }) }
      }
      // An operation may itself wait for some of the code's timeouts.
      if (isSilent)
        timeoutUs = Math.min(timeoutUs * 2, 8 * FIRST_TIMEOUT_US + Math.max(this.#limits.baseUs - RECOVERY_US, 4 * wait.longestIdleUs))
      else phase.advance(wait.pollUs(4 * POLL_US))
    }
  }

  /**
   * Gets any one write answered, and returns null. It begins with those that the client draws, and tries each other write while all so far
   * might rightly wait. If none is answered, it returns a series that `mayWait` does not excuse.
   */
  retryAnyWrite(phase: FinalPhase, client: Id, options: WriteOptions): Unanswered | null {
    const { triesOthers, senderOf, except = [], aim = (next) => next } = options
    const program = this.#program
    const unanswered: Unanswered[] = []
    const writes = Object.keys(program.operations).filter((f) => this.isWrite(f) && !except.includes(f))
    // Null stands for the writes that the client draws, which could be among the exceptions.
    for (const f of except.length === 0 ? [null, ...writes] : writes) {
      if (f !== null && unanswered.some(({ kinds }) => kinds.includes(f))) continue
      const sender = f === null ? client : senderOf(f)
      if (sender === undefined) continue
      const stalled = this.retry(phase, aim(f === null ? () => this.drawWrite(sender) : this.ofKind(f, sender)), { client: sender })
      if (stalled === null || !triesOthers || !stalled.kinds.every((kind) => isWaitingPlausible(program, kind))) return stalled
      unanswered.push(stalled)
    }
    return unanswered.find(({ kinds }) => !kinds.every((f) => mayWait(program, f))) ?? null
  }

  #isAnswered({ f, outcome }: HistoryEntry): boolean {
    return outcome === 'ok' || (outcome === 'fail' && this.#mayFail(f))
  }

  /** Some requests fail even in a working system, such as acquiring a held lock, or a `cas` that finds another value. */
  #mayFail(f: string): boolean {
    return !isKeyValue(this.#program, f) || f === 'cas'
  }
}
