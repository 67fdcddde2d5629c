/** What a worker reports about its share of a Spark job. */

/** A partition (counted from 0) of a round (counted from 1), with the attempt that makes this copy of it. */
export interface PartitionCopy {
  readonly attempt: number
  readonly round: number
  readonly partition: number
}

export interface RunningPartition extends PartitionCopy {
  /** Whether the task still lacks shuffle output of the round before. */
  readonly isFetching: boolean
}

export interface SparkWorkerStatus {
  /** Whether the job's partitions are shuffle output, of which each round has its own. Otherwise they are parts of the input. */
  readonly isWide: boolean
  readonly running: readonly RunningPartition[]
  /** The cached partitions, or the shuffle output. */
  readonly held: readonly PartitionCopy[]
}
