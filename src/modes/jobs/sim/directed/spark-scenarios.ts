/** Hand-scripted simulations, on a fault-free network, that each expose a deliberate bug of Spark. */
import { nodeIds } from '../../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import { DirectedCluster } from '../../../../sim/directed/directed-cluster.ts'
import { Violation } from '../../../../sim/invariants/invariant-checker.ts'
import { DEFAULT_WORK } from '../../client.ts'
import { asCoordinatorStatus, isSparkJob, type SparkJobStatus } from '../../mapreduce/coordinator/coordinator-status.ts'
import { jobs } from '../../mode.ts'
import { MapReduceInvariantChecker } from '../mapreduce-invariants.ts'

const MAX_JOB_MS = 30_000

/** One Spark job on four workers. The invariant checker judges `same-result` and `only-lost`. */
export class SparkScene extends DirectedCluster {
  readonly #job: number

  /** `work` is the duration of a task at each server. */
  constructor(seed: number, bug: string, name: string, options: Readonly<Record<string, string>>, work = '100ms') {
    const createChecker = (): MapReduceInvariantChecker => new MapReduceInvariantChecker(['q0'], false)
    super({ mode: jobs, seed, bug, nodes: nodeIds(4), settings: { work, silence: '300ms' }, createChecker })
    this.#job = this.send('c1', 'job', name, DEFAULT_WORK, { options, timeoutMs: 60_000 })
  }

  get status(): SparkJobStatus | null {
    const status = asCoordinatorStatus(this.statusOf('q0'))
    return isSparkJob(status) ? status : null
  }

  crashAfterRound(round: number, id: EndpointId): this {
    this.until(`round ${round} was done`, () => this.status?.spark.roundMs.length === round)
    this.kill(id)
    return this
  }

  awaitResult(): SparkJobStatus {
    const status = this.wait(MAX_JOB_MS, () => this.hasResult(this.#job)) ? this.status : null
    if (status === null) throw new Violation('a job ends', 'the job makes no progress, and the client is still waiting')
    return status
  }
}

/** A worker crashes with two cached partitions. */
export function cacheIsLost(bug: string, seed: number): void {
  new SparkScene(seed, bug, 'sums', { rounds: '4', parts: '8' }).crashAfterRound(2, 'n2').awaitResult()
}

/** A worker crashes with shuffle output of three rounds. */
export function shuffleOutputIsLost(bug: string, seed: number): void {
  new SparkScene(seed, bug, 'ranks', { rounds: '4', parts: '4' }).crashAfterRound(3, 'n2').awaitResult()
}

/** A slow worker crashes when the others have written their partitions of a checkpoint, and it has not. */
export function crashDuringCheckpoint(bug: string, seed: number): void {
  const scene = new SparkScene(seed, bug, 'ranks', { rounds: '3', parts: '4', checkpoint: '2' }, '100ms,200ms,100ms')
  scene.until('a part of the checkpoint was written', () => scene.status?.spark.stored.length === 3)
  scene.kill('n2')
  scene.awaitResult()
}
