/** Hands a workload's operations to the workers at the requested rate, and runs the final phase. */

import { abortableDelay } from '../lab/context/command-context.ts'
import type { Completion, Generator, Rounds, WorkloadOperation } from '../modes/maelstrom/workloads/types.ts'
import { seededRandom } from '../protocol/random.ts'
import type { TestOptions } from './test-options.ts'

/** Runs one operation on a worker, which has no other open. */
export type Invoke = (worker: number, operation: WorkloadOperation) => Promise<Completion>

export interface Workers {
  readonly generator: Generator
  readonly invoke: Invoke
  /** Aborting it stops new operations. Open ones are still awaited. */
  readonly signal: AbortSignal
}

export interface SchedulerCounts {
  readonly operations: number
  /** How long an operation was due while no worker could take it. */
  readonly allBusyMs: number
}

/**
 * The seed chooses each operation's worker. If that worker is busy, the operation waits for it up to this long (or one mean gap, if that
 * is shorter) before it takes another. So a small difference in timing does not change which node gets the operation.
 */
const MAX_WORKER_WAIT_MS = 50
/** How soon the generator is asked again after it had no operation for any idle worker. */
const RETRY_MS = 10
/**
 * No round starts after this time, so that a silent node does not cost a timeout for each round. It is as long as Maelstrom's wait for
 * recovery, since the nodes may first have to elect a leader.
 */
const MAX_ROUNDS_MS = 10_000
/** The pause after a round in which no operation succeeded. */
const FAILED_ROUND_PAUSE_MS = 100

/** Runs operations until the time limit, with gaps uniform between 0 and 2/rate. Resolves when the last one has ended. */
export async function runMainPhase(
  { generator, invoke, signal }: Workers,
  { concurrency, rate, timeLimitS, seed }: Pick<TestOptions, 'concurrency' | 'rate' | 'timeLimitS' | 'seed'>,
): Promise<SchedulerCounts> {
  const random = seededRandom(`${seed}/schedule`)
  const open = new Map<number, Promise<void>>()
  const alarm = new Alarm(signal)
  const errors: unknown[] = []
  let [operations, allBusyMs] = [0, 0]
  let dueMs = performance.now()
  const endMs = dueMs + timeLimitS * 1000
  const workerWaitMs = Math.min(MAX_WORKER_WAIT_MS, 1000 / rate)
  const isRunning = (): boolean => !signal.aborted && errors.length === 0 && performance.now() < endMs
  const waitWhile = async (isWaiting: () => boolean, untilMs: number): Promise<void> => {
    while (isRunning() && isWaiting() && performance.now() < untilMs) await alarm.sleepUntil(Math.min(untilMs, endMs))
  }
  const startOnIdleWorker = (first: number): boolean => {
    for (let offset = 0; offset < concurrency; offset++) {
      const worker = (first + offset) % concurrency
      const operation = open.has(worker) ? null : generator.next(worker)
      if (operation === null) continue
      const ended = invoke(worker, operation)
        .then((completion) => generator.onCompletion?.(worker, operation, completion))
        .catch((error: unknown) => void errors.push(error))
        .then(() => {
          open.delete(worker)
          alarm.ring()
        })
      open.set(worker, ended)
      operations++
      return true
    }
    return false
  }
  if (rate === 0) await waitWhile(() => true, endMs)
  while (isRunning()) {
    const chosen = random.between(0, concurrency - 1)
    await waitWhile(() => true, dueMs)
    await waitWhile(() => open.has(chosen) && open.size < concurrency, dueMs + workerWaitMs)
    while (isRunning() && !startOnIdleWorker(chosen)) {
      await alarm.sleepUntil(Math.min(performance.now() + RETRY_MS, endMs))
      // Time during which all workers were busy is not made up later. A late timer is, or the rate would fall short.
      allBusyMs += performance.now() - dueMs
      dueMs = performance.now()
    }
    dueMs += (random.next() * 2000) / rate
    // An operation may end without any I/O. Yield to the event loop when behind schedule, so that a huge rate cannot starve it.
    if (dueMs < performance.now() - MAX_WORKER_WAIT_MS) await new Promise(setImmediate)
  }
  alarm.close()
  await Promise.all(open.values())
  if (errors.length > 0) throw errors[0]
  return { operations, allBusyMs: Math.round(allBusyMs) }
}

/** Runs the rounds one after the other, and the operations of each concurrently. */
export async function runRounds({ generator, invoke, signal }: Workers, rounds: Rounds | undefined): Promise<void> {
  if (rounds === undefined) return
  const endMs = performance.now() + MAX_ROUNDS_MS
  let round = rounds.next()
  while (round.done !== true && !signal.aborted && performance.now() < endMs) {
    const running = [...round.value].map(async ([worker, operation]) => {
      const completion = await invoke(worker, operation)
      generator.onCompletion?.(worker, operation, completion)
      return completion.type
    })
    const isServed = (await Promise.all(running)).includes('ok')
    if (!isServed) await abortableDelay(FAILED_ROUND_PAUSE_MS, signal)
    round = rounds.next(isServed)
  }
}

/** Runs every worker's final operations. The workers run concurrently, and each runs its own in order. */
export async function runFinalPhase({ generator, invoke, signal }: Workers, concurrency: number): Promise<void> {
  const runWorker = async (worker: number): Promise<void> => {
    for (const step of generator.finalPhase?.(worker) ?? []) {
      if (signal.aborted) return
      if (typeof step === 'number') {
        await abortableDelay(step, AbortSignal.any([signal]))
        continue
      }
      const operation: WorkloadOperation = { ...step, final: true }
      const completion = await invoke(worker, operation)
      generator.onCompletion?.(worker, operation, completion)
    }
  }
  await Promise.all(Array.from({ length: concurrency }, (_, worker) => runWorker(worker)))
}

/** A sleep that `ring` or the abort signal ends early. It has one sleeper at a time. */
class Alarm {
  readonly #signal: AbortSignal
  #wake: (() => void) | null = null
  #timer: NodeJS.Timeout | undefined

  constructor(signal: AbortSignal) {
    this.#signal = signal
    signal.addEventListener('abort', this.ring)
  }

  sleepUntil(atMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve
      this.#timer = setTimeout(this.ring, Math.ceil(atMs - performance.now()))
    })
  }

  readonly ring = (): void => {
    clearTimeout(this.#timer)
    this.#wake?.()
  }

  close(): void {
    this.#signal.removeEventListener('abort', this.ring)
  }
}
