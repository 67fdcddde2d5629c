/** The operations that a quorum must serve while the other nodes keep their faults: the rule `progress`. */
import { Stall } from '../sim/invariants/invariant-checker.ts'
import { classifyCuts, describeLastingFaults, type LastingFaults } from '../sim/liveness/lasting-faults.ts'
import { FRESH_CLIENT } from '../sim/sim-test.ts'
import type { Program } from '../user-protocol/resolved-definition.ts'
import type { FinalPhase, FinalRequests, NextRequest, Unanswered } from './final-requests.ts'
import { mayWait, mustAnswer } from './operation-rules.ts'
import { mayPin } from './scenario.ts'

export class QuorumOperations {
  readonly #program: Program
  readonly #requests: FinalRequests
  readonly #phase: FinalPhase
  readonly #faults: LastingFaults
  readonly #except: readonly string[]

  /** The faults must be active. They are again when `check` returns null. */
  constructor(program: Program, requests: FinalRequests, phase: FinalPhase, faults: LastingFaults) {
    this.#program = program
    this.#requests = requests
    this.#phase = phase
    this.#faults = faults
    this.#except = program.definition.progress?.except ?? []
  }

  /** Returns why the quorum does not serve, or null. */
  check(judgesEach: boolean): Stall | null {
    const requests = this.#requests
    const firstEntry = requests.entries.length
    // A `get` that may wait is left to `#checkOperation`, which finds out whether the faults are the cause.
    const skipsReads = this.#except.includes('get') || mayWait(this.#program, 'get')
    const readsOfKeys = (): NextRequest[] => (skipsReads ? [] : requests.readsOfKeysSince(0))
    const reads = readsOfKeys()
    // If no key was used before, the key to read is known only after the write.
    const stalled =
      this.#firstUnanswered(reads) ??
      this.#checkSomeWrite(judgesEach) ??
      this.#firstUnanswered((reads.length > 0 ? reads : readsOfKeys()).slice(0, 1))
    if (stalled !== null) return this.#explain(stalled, '')
    for (const f of judgesEach ? requests.unansweredSince(firstEntry) : []) {
      const stall = this.#except.includes(f) ? null : this.#checkOperation(f)
      if (stall !== null) return stall
    }
    return null
  }

  #firstUnanswered(series: readonly NextRequest[]): Unanswered | null {
    for (const next of series) {
      const stalled = this.#requests.retry(this.#phase, this.#aimed(next))
      if (stalled !== null) return stalled
    }
    return null
  }

  #checkSomeWrite(judgesEach: boolean): Unanswered | null {
    return this.#requests.retryAnyWrite(this.#phase, FRESH_CLIENT, {
      triesOthers: judgesEach || this.#except.length > 0,
      senderOf: (f) => (this.#requests.senderOf(f, this.#phase) === FRESH_CLIENT ? FRESH_CLIENT : undefined),
      except: this.#except,
      aim: (next) => this.#aimed(next),
    })
  }

  /**
   * An operation that the quorum does not answer may rightly wait, for a lock or for the end of a lease. So the faults are blamed only if
   * it is answered each of two times that they end, and at no time while they last. The second wait is long enough for that lease.
   */
  #checkOperation(f: string): Stall | null {
    const [requests, phase] = [this.#requests, this.#phase]
    const client = requests.senderOf(f, phase)
    if (client === undefined) return null
    const tryQuorum = (isForRemark: boolean, atLeastUs = 0): Unanswered | null =>
      requests.retry(phase, this.#aimed(requests.ofKind(f, client)), { client, isForRemark, atLeastUs })
    const isAnsweredByAll = (): boolean => {
      phase.endFaults(null)
      const stalled = requests.retry(phase, requests.ofKind(f, client), { client, isForRemark: true })
      phase.endFaults(this.#faults)
      return stalled === null
    }
    if (mustAnswer(this.#program).includes(f)) {
      const stalled = tryQuorum(false)
      return stalled === null ? null : this.#explain(stalled, '')
    }
    const startUs = phase.nowUs
    if (tryQuorum(true) === null || !isAnsweredByAll()) return null
    const stalled = tryQuorum(false, 2 * (phase.nowUs - startUs))
    return stalled !== null && isAnsweredByAll() ? this.#explain(stalled, ', but it is answered when all nodes are back') : null
  }

  /** The default client keeps to a node that answers, even if it only refuses. So every second attempt names a node of the quorum. */
  #aimed(next: NextRequest): NextRequest {
    const { quorum } = this.#faults
    let attempts = 0
    return () => {
      const request = next()
      const isAimed = request.via === undefined ? attempts++ % 2 === 1 && mayPin(this.#program) : !quorum.includes(request.via)
      return isAimed ? { ...request, via: this.#requests.random.pick(quorum) } : request
    }
  }

  #explain({ waited, text, kinds, endUs }: Unanswered, contrast: string): Stall {
    const isPartial = classifyCuts(this.#faults).partial.length > 0
    const advice = `If the protocol does not guarantee this, raise progress.quorum${isPartial ? ', or set partialPartitions: false' : ''}`
    const exemption = `If only this operation needs more nodes, add '${kinds.at(-1)}' to progress.except`
    return new Stall(
      'progress',
      `${waited} after ${describeLastingFaults(this.#faults)}, ${text}${contrast}. ${advice}. ${exemption}`,
      endUs,
    )
  }
}
