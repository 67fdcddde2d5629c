/**
 * Runs jobs with inline input (`lines=`) in memory. Such tasks take almost no time, so each is delayed by the duration in the `work`
 * setting.
 */
import type { Timers } from '../../../shared/timers.ts'
import { type RoutedGroup, SAMPLED_TASKS, sampleGroups, type WorkerSamples } from '../data-samples.ts'
import {
  findBuiltInJob,
  groupPartitions,
  MapOutputBuffer,
  type MapReduceFunctions,
  parseGroups,
  reducePartitionOf,
  reducePartitions,
} from '../map-reduce-functions.ts'
import type { JobConfig, TaskAssignment } from '../messages.ts'
import type { TaskExecutor, TaskOutcome } from './worker.ts'

const CHUNK_BYTES = 32_768

export interface InMemoryExecutorOptions {
  readonly timers: Timers
  readonly workUs: () => number
  readonly bug: string
}

export class InMemoryExecutor implements TaskExecutor {
  /** They outlast their job, so that the picture can still show it. */
  samples: WorkerSamples | null = null
  protected readonly options: InMemoryExecutorOptions
  /** Map output by attempt id, with one partition per reduce task. */
  readonly #mapOutputs = new Map<number, readonly Uint8Array[]>()
  /** Fetched partitions, by reduce attempt id and then by map task. */
  readonly #fetchedPartitions = new Map<number, Uint8Array[]>()

  constructor(options: InMemoryExecutorOptions) {
    this.options = options
  }

  run(terms: JobConfig, order: TaskAssignment, done: (outcome: TaskOutcome) => void): () => void {
    const { timers, workUs } = this.options
    if (order.kind === 'reduce') this.#sample(terms, order, () => this.#groupedInput(order))
    return timers.after('task-done', workUs(), () => {
      const functions = findBuiltInJob(terms.functions)
      if (functions === undefined) done({ output: null, failure: `there is no built-in job named ${terms.functions}` })
      else done({ output: order.kind === 'map' ? this.#map(functions, terms, order) : this.#reduce(functions, order), failure: null })
    })
  }

  /** Runs a map task, and returns the number of values to shuffle. */
  #map(functions: MapReduceFunctions, terms: JobConfig, order: TaskAssignment): string {
    const { reducers, combine } = terms
    const { attempt, before, lines } = order
    // The deliberate bug `random-map` is nondeterministic: each attempt partitions the same pairs differently.
    const shift = this.options.bug === 'random-map' ? before : 0
    const buffer = new MapOutputBuffer(reducers, (key) => (reducePartitionOf(key, reducers) + shift) % reducers)
    for (const line of (lines ?? '').split('\n')) for (const [key, value] of functions.map(line)) buffer.add(key, value)
    const partitions = buffer.encodePartitions(combine ? functions.reduce : null)
    this.keepOutput(attempt, partitions)
    this.#sample(terms, order, () => partitions.flatMap((text, at) => parseGroups(text).map((group) => [...group, at + 1] as const)))
    return String(combine ? buffer.keyCount : buffer.pairCount)
  }

  #reduce(functions: MapReduceFunctions, { attempt }: TaskAssignment): string {
    return reducePartitions(functions, this.takeFetched(attempt))
      .map((pair) => `${JSON.stringify(pair)}\n`)
      .join('')
  }

  #groupedInput({ attempt, number }: TaskAssignment): readonly RoutedGroup[] {
    return groupPartitions(this.#fetchedTexts(attempt)).map((group) => [...group, number])
  }

  #sample({ request: execution }: JobConfig, { attempt, number }: TaskAssignment, groups: () => readonly RoutedGroup[]): void {
    if (number > SAMPLED_TASKS) return
    const earlier = this.samples?.execution === execution ? this.samples.byAttempt : {}
    this.samples = { execution, byAttempt: { ...earlier, [attempt]: sampleGroups(groups()) } }
  }

  #fetchedTexts(attempt: number): string[] {
    return (this.#fetchedPartitions.get(attempt) ?? []).map((bytes) => new TextDecoder().decode(bytes))
  }

  /** Keeps an attempt's output for other workers to fetch, as one text for each of the tasks that read it. */
  protected keepOutput(attempt: number, texts: readonly string[]): void {
    this.#mapOutputs.set(
      attempt,
      texts.map((text) => new TextEncoder().encode(text)),
    )
  }

  /** Returns the texts that were fetched for an attempt, and frees them. */
  protected takeFetched(attempt: number): string[] {
    const partitions = this.#fetchedTexts(attempt)
    this.#fetchedPartitions.delete(attempt)
    return partitions
  }

  readChunk(attempt: number, partition: number, at: number, onChunk: (bytes: Uint8Array | null, size: number) => void): void {
    const bytes = this.#mapOutputs.get(attempt)?.[partition]
    onChunk(bytes?.slice(at, at + CHUNK_BYTES) ?? null, bytes?.length ?? 0)
  }

  storeChunk(reduce: number, map: number, at: number, bytes: Uint8Array, onStored: (failure: null) => void): void {
    const partitions = this.#fetchedPartitions.getOrInsert(reduce, [])
    const before = partitions[map]?.subarray(0, at) ?? new Uint8Array(0)
    const all = new Uint8Array(before.length + bytes.length)
    all.set(before)
    all.set(bytes, before.length)
    partitions[map] = all
    onStored(null)
  }

  discardJob(): void {
    this.#mapOutputs.clear()
    this.#fetchedPartitions.clear()
  }
}
