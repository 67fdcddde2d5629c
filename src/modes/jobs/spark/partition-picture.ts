/**
 * The parts of the picture that belong to a Spark job: the partitions on their workers, the checkpoints, and the input of a task. A worker
 * reports what it holds. Only the driver knows what was lost, and what replaces it.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import type { NodeView } from '../../../protocol/mode.ts'
import type { PictureArrow, PictureItem } from '../../../protocol/public/types.ts'
import type { SparkJobStatus } from '../mapreduce/coordinator/coordinator-status.ts'
import type { JobServerStatus } from '../node.ts'
import { asJobServerStatus } from '../view.ts'
import { isCheckpointRound } from './job-options.ts'
import { type LoggedCopy, PartitionCopies } from './partition-copies.ts'
import type { PartitionCopy, RunningPartition, SparkWorkerStatus } from './worker-status.ts'

/** With more arrows, the shuffle would hide the workers. */
const MAX_ARROWS = 7

export interface WorkerLook {
  readonly label: string | undefined
  readonly holds: readonly PictureItem[]
}

/** Returns the look of each server. `job` is null while no driver answers. */
export function workerLooks(job: SparkJobStatus | null, servers: readonly NodeView[]): readonly WorkerLook[] {
  if (job === null) return servers.map((server) => lookWithoutDriver(statusOf(server)?.spark ?? null))
  const copies = new PartitionCopies(job)
  return servers.map((server) => workerLook(server, job, copies))
}

function lookWithoutDriver(own: SparkWorkerStatus | null): WorkerLook {
  if (own === null) return { label: undefined, holds: [] }
  return {
    label: activityOf(own, () => false, 0),
    holds: [...runningItems(own), ...own.held.map((copy) => partitionItem(copy, own.isWide))],
  }
}

function workerLook(server: NodeView, job: SparkJobStatus, copies: PartitionCopies): WorkerLook {
  const status = statusOf(server)
  // A worker that has missed the end of an earlier job still has the partitions of that job.
  if (status?.spark && status.tasks.execution !== job.execution) return lookWithoutDriver(status.spark)
  const isWide = job.job === 'ranks'
  // Workers free their memory when the job ends, so nothing counts as lost afterwards.
  const made = job.state === 'round' ? copies.all.filter(({ worker }) => worker === server.id) : []
  const lost = made.filter((copy) => isLost(copy, server))
  // A paused worker may have no status, but it still has what the driver knows of.
  const own = status?.spark ?? { isWide, running: [], held: status === null ? made : [] }
  const kept = own.held.filter(({ attempt }) => !lost.some((copy) => copy.attempt === attempt))
  const isRepeat = (copy: PartitionCopy): boolean => copies.isRepeat(copy)
  const checkpointRound = checkpointRounds(job).at(-1) ?? 0
  return {
    label: activityOf(own, isRepeat, copies.recomputed.filter(({ worker }) => worker === server.id).length),
    holds: [
      ...runningItems(own),
      ...kept.filter(isRepeat).map((copy): PictureItem => ({ text: nameOf(copy, isWide), style: 'good' })),
      ...kept.filter((copy) => !isRepeat(copy)).map((copy) => partitionItem(copy, isWide)),
      ...lost.map((copy) => lostItem(nameOf(copy, isWide), !copy.isGivenUp || copy.round >= checkpointRound)),
    ],
  }
}

function isUp({ state }: NodeView): boolean {
  return state === 'live' || state === 'asleep'
}

function statusOf(server: NodeView): JobServerStatus | null {
  return isUp(server) ? asJobServerStatus(server.status) : null
}

/** A crash loses a copy at once, although the driver notices that only later. */
function isLost({ incarnation, isGivenUp }: LoggedCopy, server: NodeView): boolean {
  return isGivenUp || !isUp(server) || incarnation < (statusOf(server)?.incarnation ?? 0)
}

function nameOf({ round, partition }: PartitionCopy, isWide: boolean): string {
  return isWide ? `R${round}:P${partition + 1}` : `part ${partition + 1}`
}

function partitionItem(copy: PartitionCopy, isWide: boolean): Exclude<PictureItem, string> {
  return { text: nameOf(copy, isWide), ...(!isWide && { colour: copy.partition }) }
}

function lostItem(text: string, isNeeded: boolean): PictureItem {
  return isNeeded ? { text, style: 'bad' } : { text: `✗\u00a0${text}`, style: 'dim' }
}

function isLoading({ partition }: RunningPartition, { isWide, held }: SparkWorkerStatus): boolean {
  return !isWide && !held.some((copy) => copy.partition === partition)
}

function runningItems(worker: SparkWorkerStatus): readonly PictureItem[] {
  return worker.running.flatMap((task): readonly PictureItem[] => {
    const pending = { ...partitionItem(task, worker.isWide), tentative: true }
    if (task.isFetching) return [pending]
    if (worker.isWide) return [{ text: `▸${pending.text}`, style: 'strong' }]
    return [{ text: `▸round ${task.round}`, style: 'strong' }, ...(isLoading(task, worker) ? [pending] : [])]
  })
}

function activityOf(worker: SparkWorkerStatus, isRepeat: (copy: PartitionCopy) => boolean, recomputed: number): string | undefined {
  const task = worker.running.find(({ isFetching }) => !isFetching)
  if (task !== undefined && isLoading(task, worker)) return isRepeat(task) ? 'loading again' : 'loading'
  if (task !== undefined && worker.isWide && isRepeat(task)) return 'recomputing'
  if (recomputed > 0) return `${recomputed} recomputed`
  if (task !== undefined) return 'computing'
  return worker.running.length > 0 ? 'needs input' : undefined
}

/** Returns the rounds whose partitions are all in the shared store. */
function checkpointRounds({ tasks, spark }: SparkJobStatus): readonly number[] {
  const rounds = Array.from({ length: spark.rounds }, (_, i) => i + 1).filter((round) => isCheckpointRound(spark, round))
  return rounds.filter((round) => spark.stored.filter((index) => tasks[index]?.number === round).length === spark.partitions)
}

/** The driver's task table is the shared store. Returns undefined for a job without checkpoints. */
export function checkpointItems(job: SparkJobStatus): readonly PictureItem[] | undefined {
  if (job.spark.checkpoint === 0) return undefined
  return checkpointRounds(job)
    .map((round) => ({ text: `checkpoint R${round}`, colour: 0 }))
    .reverse()
}

/** Shows where the earliest running task of `ranks` gets its input. The arrows of all tasks would join each worker with each other one. */
export function inputArrows(job: SparkJobStatus, driver: EndpointId, servers: readonly NodeView[]): readonly PictureArrow[] {
  const { tasks, spark } = job
  const index = tasks.findIndex(({ attempts }) => attempts.some(([, , , state]) => state === 'running'))
  const { number: round = 0, attempts = [] } = tasks[index] ?? {}
  const [, to] = attempts.find(([, , , state]) => state === 'running') ?? []
  if (job.job !== 'ranks' || job.state !== 'round' || to === undefined) return []
  if (servers.find(({ id }) => id === to)?.state !== 'live') return []
  if (spark.stored.includes(index)) return [{ from: driver, to, label: `R${round}`, style: 'strong' }]
  const inputs = new PartitionCopies(job).all.filter((copy) => copy.round === round - 1)
  const sources = servers.filter((server) => server.id !== to && inputs.some((copy) => copy.worker === server.id && !isLost(copy, server)))
  return sources.length > MAX_ARROWS ? [] : sources.map(({ id: from }) => ({ from, to, label: `R${round - 1}` }))
}
