/** Reads from the driver's log which copies of partitions the workers have made, and which of them replace a lost one. */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { SparkJobStatus } from '../mapreduce/coordinator/coordinator-status.ts'
import type { PartitionCopy } from './worker-status.ts'

export interface LoggedCopy extends PartitionCopy {
  readonly worker: EndpointId
  readonly incarnation: number
  /** Whether the driver counts the copy as lost. */
  readonly isGivenUp: boolean
}

export class PartitionCopies {
  /** The shuffle output or the cached partitions, in the order of their completion. */
  readonly all: readonly LoggedCopy[]
  readonly #isWide: boolean
  readonly #firstAttempts = new Map<string, number>()

  constructor(status: SparkJobStatus) {
    this.all = loggedCopies(status)
    this.#isWide = status.job === 'ranks'
    for (const copy of this.all.toReversed()) this.#firstAttempts.set(this.#keyOf(copy), copy.attempt)
  }

  /** Whether another attempt had made the partition before. */
  isRepeat(copy: PartitionCopy): boolean {
    return (this.#firstAttempts.get(this.#keyOf(copy)) ?? copy.attempt) !== copy.attempt
  }

  get recomputed(): readonly LoggedCopy[] {
    return this.all.filter((copy) => this.isRepeat(copy))
  }

  /** A cached partition is the same in all rounds. */
  #keyOf({ round, partition }: PartitionCopy): string {
    return this.#isWide ? `${round} ${partition}` : `${partition}`
  }
}

function loggedCopies({ job, tasks, spark }: SparkJobStatus): readonly LoggedCopy[] {
  const isWide = job === 'ranks'
  if (!isWide && !spark.cache) return []
  const byAttempt = new Map<unknown, LoggedCopy>()
  for (const [index, { number: round, attempts }] of tasks.entries())
    for (const [attempt, worker, incarnation, state] of attempts) {
      const partition = index % spark.partitions
      const isGivenUp = isWide ? state === 'lost' : spark.cachedAt[partition] !== worker
      // The last round of `ranks` sends its output to the driver.
      if (!isWide || round < spark.rounds) byAttempt.set(attempt, { attempt, round, partition, worker, incarnation, isGivenUp })
    }
  return spark.log.flatMap(([type, , attempt]) => (type === (isWide ? 'done' : 'loaded') ? (byAttempt.get(attempt) ?? []) : []))
}
