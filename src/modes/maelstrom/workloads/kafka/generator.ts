/** Generates the kafka workload: sends and polls, now and then an assign or a client's crash, and a final phase that reads every log. */

import { TransactionGenerator } from '../../../../models/transaction-generator.ts'
import type { Random } from '../../../../protocol/random.ts'
import { kafkaRounds } from '../extra-rounds.ts'
import type { Completion, ExtraRounds, Generator, WorkloadOperation, WorkloadOptions } from '../types.ts'
import { highestOffsets, type Offsets, raiseOffset } from './offsets.ts'

// These figures are those of Jepsen's Kafka test, which Maelstrom runs.
const ASSIGN_PROBABILITY = 1 / 64
const ASSIGN_UNPOLLED_PROBABILITY = 1 / 3
const SECONDS_BETWEEN_CRASHES_OF_A_CLIENT = 30
const MEAN_FINAL_POLL_PAUSE_MS = 200
const FINAL_PHASE_MS = 10_000
const TIMEOUT_MS = 5000
const DEFAULT_RATE = 5
/** With many workers and a low rate, crashes would otherwise take the place of every other operation. */
const MAX_CRASH_PROBABILITY = 1 / 2

const CRASH: WorkloadOperation = { f: 'crash', value: null }
const POLL: WorkloadOperation = { f: 'poll', value: [['poll']] }

export class KafkaGenerator implements Generator {
  readonly extraRounds: ExtraRounds
  readonly #random: Random
  readonly #steps: TransactionGenerator
  readonly #crashProbability: number
  /** The highest offset of each key that a send or a poll has reported. */
  readonly #known: Offsets = new Map()
  readonly #polled: Offsets = new Map()
  /** The keys whose highest known offset nobody has polled. */
  readonly #unpolled = new Set<string>()
  /** For each worker in its final phase: the offsets that it has yet to reach, and the time that it has left. */
  readonly #finishing = new Map<number, { readonly targets: Offsets; leftMs: number }>()

  constructor(options: WorkloadOptions, random: Random, firstValue: number) {
    this.#random = random
    this.#steps = new TransactionGenerator(options, random, Math.max(1, firstValue))
    this.extraRounds = kafkaRounds(options, this.#steps)
    const crashesPerSecond = options.concurrency / SECONDS_BETWEEN_CRASHES_OF_A_CLIENT
    this.#crashProbability = Math.min(MAX_CRASH_PROBABILITY, crashesPerSecond / (options.rate ?? DEFAULT_RATE))
  }

  next(): WorkloadOperation {
    if (this.#random.chance(this.#crashProbability)) return CRASH
    if (this.#random.chance(ASSIGN_PROBABILITY)) {
      const unpolled = this.#random.chance(ASSIGN_UNPOLLED_PROBABILITY) ? this.#unpolled : []
      return { f: 'assign', value: [...new Set([...unpolled, String(this.#steps.nextKey())])] }
    }
    const step = this.#steps.nextStep()
    return step.kind === 'read' ? POLL : { f: 'send', value: [['send', String(step.key), step.value]] }
  }

  onCompletion(worker: number, { f, final }: WorkloadOperation, { type, value, error }: Completion): void {
    const finishing = final ? this.#finishing.get(worker) : undefined
    if (finishing !== undefined && error === 'net-timeout') finishing.leftMs -= TIMEOUT_MS
    if (type !== 'ok' || f === 'assign') return
    for (const [key, offset] of highestOffsets(value)) {
      raiseOffset(this.#known, key, offset)
      if (f === 'poll') raiseOffset(this.#polled, key, offset)
      if (this.#polled.get(key) === this.#known.get(key)) this.#unpolled.delete(key)
      else this.#unpolled.add(key)
      if (offset >= (finishing?.targets.get(key) ?? offset)) finishing?.targets.delete(key)
    }
  }

  /** A new client polls every key from offset 0 until it has seen the highest known offsets. Pauses and timeouts use up its time. */
  *finalPhase(worker: number): Iterable<WorkloadOperation | number> {
    if (this.#known.size === 0) return
    const finishing = { targets: new Map(this.#known), leftMs: FINAL_PHASE_MS }
    this.#finishing.set(worker, finishing)
    yield { ...CRASH, final: true }
    yield { f: 'assign', value: [...finishing.targets.keys()], final: true }
    for (;;) {
      yield { ...POLL, final: true }
      const pauseMs = this.#random.between(0, 2 * MEAN_FINAL_POLL_PAUSE_MS)
      finishing.leftMs -= pauseMs
      if (finishing.targets.size === 0 || finishing.leftMs <= 0) return
      yield pauseMs
    }
  }
}
