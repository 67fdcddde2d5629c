/**
 * A server in jobs mode. It runs up to `slots` jobs at a time from a bounded queue and has no persistent state. It is also a worker for
 * MapReduce and Spark.
 */
import type { Control, EndpointId, InspectQuery, MachineTimer, Output, StepInput } from '../../protocol/machine.ts'
import type { NodeMachineOptions } from '../../protocol/mode.ts'
import type { Random } from '../../protocol/random.ts'
import { reached } from '../../protocol/situations.ts'
import { MS, SECOND } from '../../protocol/time.ts'
import { DisklessMachine } from '../shared/diskless-machine.ts'
import { type JobsBug, parseJobsBug } from './bugs.ts'
import { coordinatorIds } from './mapreduce/coordinator/coordinator-ids.ts'
import type { WorkerSamples } from './mapreduce/data-samples.ts'
import { HostTaskExecutor } from './mapreduce/worker/file-job-executor.ts'
import { InMemoryExecutor } from './mapreduce/worker/in-memory-executor.ts'
import { MapReduceWorker, type MapReduceWorkerStatus } from './mapreduce/worker/worker.ts'
import { type JobRefusalCode, type JobReply, type JobRequest, parseRpcBody, type RpcBody } from './rpc/messages.ts'
import { JobInbox, type ReplyAddress } from './rpc/rpc-receiver.ts'
import { LiveJobsOptions, valueForServer } from './settings.ts'
import { situations } from './situations.ts'
import { SparkExecutor } from './spark/executor.ts'
import type { SparkWorkerStatus } from './spark/worker-status.ts'

/**
 * If a job's timer fires late, the next job's start is backdated by up to this much to make up for it. A longer delay means that the
 * process was paused.
 */
const MAX_TIMER_LAG_US = 50 * MS

interface QueuedJob extends JobRequest {
  readonly ticket: ReplyAddress
  readonly sinceUs: number
}

interface RunningJob extends QueuedJob {
  readonly startUs: number
  readonly endUs: number
}

export interface JobServerStatus {
  readonly role: 'server'
  readonly waiting: number
  /** How long the waiting jobs will take, at their mean durations. */
  readonly backlogMs?: number
  readonly running: number
  readonly done: number
  readonly refused: number
  readonly failed: number
  readonly perSecond: number
  readonly bound: number
  readonly slots: number
  readonly tasks: MapReduceWorkerStatus
  /** How many partitions of a Spark job this server has in its cache. */
  readonly cached: number
  /** Null unless this server works on a Spark job. */
  readonly spark: SparkWorkerStatus | null
  readonly incarnation: number
  readonly samples: WorkerSamples | null
}

export class JobServer extends DisklessMachine {
  readonly #id: EndpointId
  readonly #serverIndex: number
  readonly #options: LiveJobsOptions
  readonly #bug: JobsBug
  readonly #random: Random
  readonly #worker: MapReduceWorker
  readonly #inMemoryExecutor: InMemoryExecutor
  readonly #sparkExecutor: SparkExecutor
  readonly #hostExecutor = new HostTaskExecutor((hostTask) => this.output.hostTasks.push(hostTask))
  #inbox: JobInbox | null = null
  #waiting: QueuedJob[] = []
  #running: RunningJob[] = []
  #recentCompletionsUs: number[] = []
  #done = 0
  #refused = 0
  #failed = 0

  constructor({ id, members, settings, bug, random }: NodeMachineOptions) {
    super()
    this.#id = id
    this.#serverIndex = Math.max(0, members.indexOf(id))
    this.#options = new LiveJobsOptions(settings)
    this.#bug = parseJobsBug(bug)
    this.#random = random
    const { timers } = this
    const executorOptions = { timers, bug, workUs: () => this.#defaultWorkUs() }
    this.#inMemoryExecutor = new InMemoryExecutor(executorOptions)
    this.#sparkExecutor = new SparkExecutor(executorOptions)
    this.#worker = new MapReduceWorker({
      id,
      coordinators: coordinatorIds(this.#options.now.coordinator),
      timers,
      silenceUs: () => this.#options.now.silenceUs,
      executorFor: ({ files, spark }) =>
        spark !== undefined ? this.#sparkExecutor : files === null ? this.#inMemoryExecutor : this.#hostExecutor,
      send: (to, message) => this.output.send.push({ to, message }),
    })
  }

  /** Completes due jobs before handling messages, so that new jobs find the freed slots. */
  override step(input: StepInput): Output {
    this.timers.nowUs = input.nowUs
    this.work()
    return super.step(input)
  }

  protected override get deadlineUs(): number {
    const jobsUs = Math.min(...this.#running.map(({ endUs }) => endUs), (this.#recentCompletionsUs[0] ?? Number.POSITIVE_INFINITY) + SECOND)
    return Math.min(jobsUs, super.deadlineUs)
  }

  shownState(): object {
    return {
      role: 'server',
      waiting: this.#waiting.map(({ name }) => name),
      running: this.#running.map(({ name }) => name),
      worker: this.#worker.status,
      cachedPartitions: this.#sparkExecutor.cachedPartitions,
    }
  }

  override pendingTimers(): readonly MachineTimer[] {
    return [...this.#running.map(({ endUs }) => ({ name: 'job-done', atUs: endUs })), ...super.pendingTimers()]
  }

  inspect({ what }: InspectQuery): unknown {
    if (what !== 'status') return null
    const { queue, slots, workUs: usual } = this.#options.now
    const meanUs = valueForServer(usual, this.#serverIndex)
    const status: JobServerStatus = {
      role: 'server',
      waiting: this.#waiting.length,
      backlogMs: Math.round(this.#waiting.reduce((sum, { workUs }) => sum + (workUs ?? meanUs), 0) / slots / MS),
      running: this.#running.length,
      done: this.#done,
      refused: this.#refused,
      failed: this.#failed,
      perSecond: this.#recentCompletionsUs.length,
      bound: queue,
      slots,
      tasks: this.#worker.status,
      cached: this.#sparkExecutor.cachedPartitions,
      spark: this.#sparkStatus,
      incarnation: this.#worker.incarnation,
      samples: this.#inMemoryExecutor.samples,
    }
    return status
  }

  get #sparkStatus(): SparkWorkerStatus | null {
    const { jobConfig, runningTasks } = this.#worker
    if (jobConfig?.spark === undefined) return null
    const running = runningTasks.map(({ order: { attempt, number: round, partition = 0 }, isFetching }) => ({
      attempt,
      round,
      partition,
      isFetching,
    }))
    return { isWide: jobConfig.functions === 'ranks', running, held: this.#sparkExecutor.held }
  }

  protected override start(incarnation: number): void {
    this.#worker.start(incarnation)
    this.#inbox = new JobInbox(incarnation, (to, body) => this.#send(to, body), this.#bug !== 'forget-repeats')
  }

  protected override control(control: Control): void {
    if (control.type === 'set') this.#options.set(control.name, control.value)
    if (control.type === 'chore-done') this.#hostExecutor.onHostTaskDone(control.id, control.answer)
  }

  protected override receive(from: EndpointId, raw: unknown): void {
    const body = parseRpcBody(raw)
    if (body === undefined || this.#worker.receive(from, body)) return
    if (body.type === 'ping') {
      this.#send(from, { type: 'here', load: this.#waiting.length + this.#running.length, re: body.id })
      return
    }
    const job = this.#inbox?.accept(from, body)
    if (job == null) return
    const { queue, slots, broken } = this.#options.now
    if (broken.includes(this.#id)) {
      reached(situations.jobFailed)
      this.#failed++
      this.#refuse(job.ticket, 'failed', `the job failed on ${this.#id}`)
    } else if (this.#running.length >= slots && this.#waiting.length >= queue && this.#bug !== 'no-bound') {
      reached(situations.queueFull)
      this.#refused++
      this.#refuse(job.ticket, 'overloaded', `${queue} jobs are already waiting at ${this.#id}, so its queue is full`)
    } else {
      this.#waiting.push({ ...job, sinceUs: this.nowUs })
      this.#startQueuedJobs()
    }
  }

  #refuse(ticket: ReplyAddress, code: JobRefusalCode, why: string): void {
    this.#inbox?.reply(ticket, { type: 'not-done', code, why, maybe: false })
  }

  protected override work(): void {
    for (;;) {
      this.#startQueuedJobs()
      const next = this.#running.reduce<RunningJob | null>((first, job) => (first === null || job.endUs < first.endUs ? job : first), null)
      if (next === null || next.endUs > this.nowUs) break
      this.#running = this.#running.filter((job) => job !== next)
      this.#done++
      this.#recentCompletionsUs.push(next.endUs)
      if (this.#bug !== 'answer-early') this.#inbox?.reply(next.ticket, this.#doneReply(next))
      this.#startQueuedJobs(next.endUs)
    }
    while ((this.#recentCompletionsUs[0] ?? Number.POSITIVE_INFINITY) <= this.nowUs - SECOND) this.#recentCompletionsUs.shift()
  }

  /** Starts queued jobs in free slots. `freeUs` is when the slot became free; 0 means now. */
  #startQueuedJobs(freeUs = 0): void {
    while (this.#running.length < this.#options.now.slots) {
      const job = this.#waiting.shift()
      if (job === undefined) return
      const startUs = Math.max(job.sinceUs, freeUs === 0 ? this.nowUs : freeUs, this.nowUs - MAX_TIMER_LAG_US)
      const running = { ...job, startUs, endUs: startUs + this.#workUs(job) }
      this.#running.push(running)
      if (this.#bug === 'answer-early') this.#inbox?.reply(job.ticket, this.#doneReply(running))
    }
  }

  #workUs({ workUs }: JobRequest): number {
    return workUs ?? this.#defaultWorkUs()
  }

  #defaultWorkUs(): number {
    const { workUs: usual, vary } = this.#options.now
    const mean = valueForServer(usual, this.#serverIndex)
    return vary ? Math.round(-Math.log(1 - this.#random.next()) * mean) : mean
  }

  #doneReply({ sinceUs, startUs, endUs }: RunningJob): JobReply {
    return { type: 'done', server: this.#id, waitedUs: startUs - sinceUs, workedUs: endUs - startUs }
  }

  #send(to: EndpointId, body: RpcBody): void {
    this.output.send.push({ to, message: body })
  }
}
