/** Drives an open run through the phases of a Maelstrom test: operations under faults, then the extra requests, recovery and the final operations. */
import { completionOf, requestOf } from '../drivers/maelstrom/operation-sources.ts'
import { abortableDelay } from '../lab/context/command-context.ts'
import type { Run } from '../lab/run/run.ts'
import type { Workload } from '../modes/maelstrom/workloads/types.ts'
import { seededRandom } from '../protocol/random.ts'
import { endAllFaults, runNemesis } from './nemesis/nemesis.ts'
import { type Invoke, runFinalPhase, runMainPhase, runRounds } from './operation-scheduler.ts'
import { measurePace, type Pace } from './pace.ts'
import type { MalformedReplies, Period } from './results/test-record.ts'
import type { TestOptions } from './test-options.ts'

/** The time between the end of all faults and the final operations. Maelstrom waits this long even if there were no faults. */
export const RECOVERY_S = 10
const DEFAULT_TIMEOUT_MS = 5_000

/** With fewer workers than nodes, each remaining node gets a worker too, which sends only the extra requests and the final operations. */
export function workerCountOf({ concurrency, nodes }: TestOptions): number {
  return Math.max(concurrency, nodes.length)
}

export class TestPhases {
  /** The time of the first operation, in nanoseconds since the run began. */
  startNs = 0
  /** Set when the time limit has passed. */
  pace: Pace | undefined
  /** Set when the extra requests have ended. */
  extraRequests: Period | undefined
  readonly malformed = new Map<string, MalformedReplies>()
  readonly #run: Run
  readonly #options: TestOptions
  readonly #counts = { ok: 0, fail: 0, info: 0 }
  #phase = { name: 'starting', startMs: 0, seconds: 0 }

  constructor(run: Run, options: TestOptions) {
    this.#run = run
    this.#options = options
  }

  /** Describes the current phase and the operations so far, such as `12 of 20 s: 118 ok, 0 failed, 2 unknown`. */
  get progress(): string {
    const { name, startMs, seconds } = this.#phase
    const elapsed = Math.min(seconds, Math.round((performance.now() - startMs) / 1000))
    const { ok, fail, info } = this.#counts
    const faults = this.#run.faults()
    const faultText = faults.length === 0 ? '' : `; ${faults.length > 3 ? `${faults.length} faults` : faults.join(', ')}`
    return `${name}${seconds === 0 ? '' : `, ${elapsed} of ${seconds} s`}: ${ok} ok, ${fail} failed, ${info} unknown${faultText}`
  }

  /** Runs all phases. Aborting `stop` ends the open operations at once, with an unknown outcome. `onStart` precedes the first. */
  async perform(workload: Workload, stop: AbortController, onStart: () => void): Promise<void> {
    const [run, options, { signal }] = [this.#run, this.#options, stop]
    const invoke = await this.#openClients(workload, signal)
    const generator = workload.createGenerator(options, seededRandom(`${options.seed}/workload`), 0)
    const workers = { generator, invoke, signal }
    this.startNs = run.clock.nowNs()
    onStart()
    this.#begin('running', options.timeLimitS)
    const stopOthers = (error: unknown): void => stop.abort(error)
    const runRequests = async (): Promise<void> => {
      this.pace = await measurePace(() => runMainPhase(workers, options))
    }
    // The nemesis starts first, so that a partition at time 0 is in force for the first operation.
    await Promise.all([runNemesis(run, options, signal).catch(stopOthers), runRequests().catch(stopOthers)])
    if (signal.aborted) return
    await endAllFaults(run, options)
    // A rate of 0 asks for no requests.
    const rounds = options.rate > 0 ? generator.extraRounds : undefined
    const fromNs = run.clock.nowNs()
    await runRounds(workers, rounds?.beforeRecovery())
    if (generator.finalPhase !== undefined || rounds?.afterRecovery !== undefined) await this.#waitForRecovery(signal)
    await runRounds(workers, rounds?.afterRecovery?.())
    this.extraRequests = { fromNs, toNs: run.clock.nowNs() }
    await runFinalPhase(workers, workerCountOf(options))
  }

  async #waitForRecovery(signal: AbortSignal): Promise<void> {
    this.#begin('waiting for recovery', RECOVERY_S)
    // The wait has short steps, so that a stall of the lab, in which no message travels, does not use it up.
    for (let step = 0; step < RECOVERY_S * 2 && !signal.aborted; step++) await abortableDelay(500, signal)
    if (!signal.aborted) this.#begin('final operations', 0)
  }

  #begin(name: string, seconds: number): void {
    this.#phase = { name, seconds, startMs: performance.now() }
    this.#run.events.emit('note', seconds === 0 ? name : `${name} for ${seconds} s`)
  }

  /** Opens a client for each worker: worker i is the client `ci`, and sends to node i mod N. */
  async #openClients(workload: Workload, signal: AbortSignal): Promise<Invoke> {
    const { ids } = this.#run.cluster
    const clients = await Promise.all(Array.from({ length: workerCountOf(this.#options) }, (_, worker) => this.#run.client(`c${worker}`)))
    const timeoutMs = workload.timeoutMs?.(this.#options) ?? DEFAULT_TIMEOUT_MS
    signal.addEventListener('abort', () => clients.map((client) => client.giveUp()), { once: true })
    return async (worker, operation) => {
      const [client, node] = [clients[worker], ids[worker % ids.length]]
      if (client === undefined || node === undefined) throw new RangeError(`there is no worker ${worker}`)
      const result = await client.invoke({ ...requestOf(operation, node), timeoutMs })
      this.#counts[result.outcome]++
      if (result.code === 'malformed-rpc-response') {
        const earlier = this.malformed.get(operation.f) ?? { f: operation.f, why: result.why ?? '', count: 0 }
        this.malformed.set(operation.f, { ...earlier, count: earlier.count + 1 })
      }
      return completionOf(result)
    }
  }
}
