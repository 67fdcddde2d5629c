/**
 * Runs Spark tasks on a worker. One task pipelines all narrow steps of a round for one partition (§5.1). Cached partitions and shuffle
 * output are in memory only, so a worker that restarts has neither.
 */
import { reached } from '../../../protocol/situations.ts'
import type { JobConfig, TaskAssignment } from '../mapreduce/messages.ts'
import { InMemoryExecutor } from '../mapreduce/worker/in-memory-executor.ts'
import type { TaskOutcome } from '../mapreduce/worker/worker.ts'
import { isCheckpointRound, type SparkOptions } from './job-options.ts'
import { contributionsOf, INITIAL_RANK, PAGES, type PageRank, POINTS, pointAt, rowsOf, sumByPage, sumPoints } from './programs.ts'
import { situations } from './situations.ts'
import type { PartitionCopy } from './worker-status.ts'

/** Reading a partition from the store, or writing one to it, takes this many times as long as computing one round of it. */
const STORE_COST = 4

/** The output of a task of `sums`. `wasLoaded` is false if the task found its partition in the cache. */
export type SumOutput = readonly [sum: number, wasLoaded: boolean]

export class SparkExecutor extends InMemoryExecutor {
  readonly #cache = new Map<number, number[]>()
  #held: readonly PartitionCopy[] = []

  /** The cached partitions, or the shuffle output. */
  get held(): readonly PartitionCopy[] {
    return this.#held
  }

  get cachedPartitions(): number {
    return this.#cache.size
  }

  override run({ functions, spark }: JobConfig, order: TaskAssignment, done: (outcome: TaskOutcome) => void): () => void {
    const { timers, workUs } = this.options
    if (spark === undefined)
      return timers.after('spark-task-failed', 0, () => done({ output: null, failure: `${functions} is not a Spark job` }))
    const { number: round, partition = 0, lines } = order
    const isSums = functions === 'sums'
    const usesStore = isSums ? !this.#cache.has(partition) : round === 1 || lines !== null || isCheckpointRound(spark, round)
    return timers.after('spark-task-done', workUs() * (usesStore ? 1 + STORE_COST : 1), () =>
      done({ output: isSums ? this.#sum(spark, order) : this.#rank(spark, order), failure: null }),
    )
  }

  /** Runs a task of `sums`, whose `lines` hold the total of the round before. */
  #sum({ partitions, cache }: SparkOptions, { attempt, number: round, partition = 0, lines }: TaskAssignment): string {
    const cached = this.#cache.get(partition)
    if (cached !== undefined) reached(situations.cacheHit)
    let points = cached ?? rowsOf(POINTS, partition, partitions).map(pointAt)
    let offset = round
    // The deliberate bug `change-cached` adds 1 to the cached points in each round, where it should add the round's number to a copy.
    // The sums are the same until a partition is loaded again.
    if (this.options.bug === 'change-cached' && cache) [points, offset] = [points.map((point) => point + 1), 0]
    if (cache) this.#cache.set(partition, points)
    if (cache && cached === undefined) this.#held = [...this.#held, { attempt, round, partition }]
    const output: SumOutput = [sumPoints(points, offset, Number(lines)), cached === undefined]
    return JSON.stringify(output)
  }

  /** Runs a task of `ranks` and keeps its shuffle output. Returns the partition if it is a checkpoint or part of the result, else null. */
  #rank(spark: SparkOptions, order: TaskAssignment): string | null {
    const { partitions, rounds } = spark
    const ranks = this.#readRanks(partitions, order)
    const contributions = ranks.flatMap(contributionsOf)
    const pieces = Array.from({ length: partitions }, (_, target) => contributions.filter(([page]) => page % partitions === target))
    this.keepOutput(
      order.attempt,
      pieces.map((piece) => JSON.stringify(piece)),
    )
    this.#held = [...this.#held, { attempt: order.attempt, round: order.number, partition: order.partition ?? 0 }]
    return order.number === rounds || isCheckpointRound(spark, order.number) ? JSON.stringify(ranks) : null
  }

  /** Builds a partition of `ranks` from its checkpoint (in `lines`), from the job's input, or from the fetched shuffle output. */
  #readRanks(partitions: number, { attempt, number: round, partition = 0, lines }: TaskAssignment): readonly PageRank[] {
    if (lines !== null) {
      reached(situations.checkpointRead)
      return JSON.parse(lines) as PageRank[]
    }
    if (round === 1) return rowsOf(PAGES, partition, partitions).map((page) => [page, INITIAL_RANK])
    return sumByPage(this.takeFetched(attempt).flatMap((piece) => JSON.parse(piece) as PageRank[]))
  }

  override discardJob(): void {
    super.discardJob()
    this.#cache.clear()
    this.#held = []
  }
}
