/**
 * The coordinator gives tasks to workers, one job after the other. It hears from each worker while a job runs; what a silent one did, and what maps it
 * had done, somebody else does again. Its table is kept, so whoever decides after it goes on from there. If the
 * table is lost, the client's next request starts the job again as a new execution.
 */

import type { EndpointId } from '../../machine/contract.ts'
import { byNumber, isNode } from '../../machine/ids.ts'
import type { Random } from '../../machine/random.ts'
import { reached } from '../../machine/situations.ts'
import { SECOND } from '../../machine/time.ts'
import { BoundedMap } from '../bounded-map.ts'
import type { Decider, Keeper } from '../council/decider.ts'
import { fits, MAX_VALUE_BYTES } from '../limits.ts'
import type { HelperRoleOptions } from '../mode.ts'
import { type Ended, parseForCoordinator, type ToClient, type ToCoordinator, type ToWorker } from './messages.ts'
import { ordersFor, resultOf } from './orders.ts'
import { pictureOf } from './picture.ts'
import { situations } from './situations.ts'
import { type CoordinatorStatus, statusOf } from './status.ts'
import { type Attempt, isDone, type JobSpec, type Kind, type Task, TaskTable } from './task-table.ts'
import { Workers } from './workers.ts'

type Report = Extract<ToCoordinator, { type: 'report' }>

/** What it has to know of the settings, which may change while it runs. */
export interface CoordinatorOptions {
  readonly now: { readonly silenceUs: number; readonly backups: boolean }
  set(name: string, value: string): void
}

/** A client asks four times in `silence`. Nobody waits for a job that was not asked for so long, as a part of `silence`. */
const FORGOTTEN = 10
const MOST_DROPPED = 1_000
/** The results of so many jobs are remembered, for clients whose answer was lost before the next job began. */
const MAX_RESULTS = 64
/** How often people hear how far a long job is. */
const PROGRESS_US = 5 * SECOND
/** A task gets a second worker when it takes so many times as long as the longest one of its kind that is done. */
const SLOW = 2

export class Coordinator implements Decider {
  readonly #servers: readonly EndpointId[]
  readonly #bug: string
  readonly #keeper: Keeper
  readonly #random: Random
  readonly #options: CoordinatorOptions
  #table: TaskTable | null = null
  #isChanged = false
  readonly #workers: Workers
  /** By attempt. */
  readonly #begunUs = new Map<number, number>()
  readonly #longestUs = new Map<Kind, number>()
  /** Those that have to hear something now, not only at the next call. */
  readonly #toTell = new Set<EndpointId>()
  #over = new Map<EndpointId, number[]>()
  /** The execution that each worker has to drop, as its report showed. */
  readonly #stale = new Map<EndpointId, string>()
  /** The last execution that this process ended. */
  #retired: string | null = null
  /** By request. */
  #results = new BoundedMap<string, ToClient>(MAX_RESULTS)
  #client: EndpointId | null = null
  #answers: { readonly to: EndpointId; readonly message: ToClient }[] = []
  /** Their clients do not wait any more. What they asked may still be on its way. */
  readonly #dropped = new BoundedMap<string, true>(MOST_DROPPED)
  #askedUs = 0
  #nowUs = 0
  #calledUs = 0
  /** When this process began with the job, and how many tasks were done then. */
  #beganUs = 0
  #doneBefore = 0
  #toldUs = 0

  constructor({ nodes, bug, random }: Pick<HelperRoleOptions, 'nodes' | 'bug' | 'random'>, keeper: Keeper, options: CoordinatorOptions) {
    this.#servers = [...nodes].sort(byNumber)
    this.#workers = new Workers(this.#servers)
    this.#bug = bug
    this.#keeper = keeper
    this.#random = random
    this.#options = options
  }

  at(nowUs: number): void {
    if (nowUs - this.#nowUs > this.#options.now.silenceUs / 2) this.#workers.forgive(nowUs)
    this.#nowUs = nowUs
  }

  begin(kept: string | null, forgot: boolean): void {
    this.#table = TaskTable.read(kept)
    if (this.#running !== null) reached(situations.jobResumed)
    if (forgot) {
      reached(situations.tableLost)
      for (const id of this.#servers) this.#toTell.add(id)
    }
    // What this process decided in an earlier term may never have been committed.
    this.#retired = null
    this.#results = new BoundedMap(MAX_RESULTS)
    this.#stale.clear()
    this.#client = null
    this.#answers = []
    this.#askedUs = this.#nowUs
    this.#goOn()
  }

  /** With a job that is new, or new to this process. */
  #goOn(): void {
    this.#begunUs.clear()
    this.#longestUs.clear()
    this.#over.clear()
    this.#workers.listen(this.#nowUs)
    this.#beganUs = this.#nowUs
    this.#doneBefore = this.#table?.tasks.filter(isDone).length ?? 0
    this.#calledUs = 0
  }

  get deadlineUs(): number {
    return this.#running === null ? Number.POSITIVE_INFINITY : this.#calledUs + this.#options.now.silenceUs / 4
  }

  get status(): CoordinatorStatus {
    return statusOf('coordinator', this.#table, this.#leftUs)
  }

  standby(kept: string | null): CoordinatorStatus {
    return statusOf('standby', TaskTable.read(kept), null)
  }

  set(name: string, value: string): void {
    this.#options.set(name, value)
  }

  get #running(): TaskTable | null {
    return this.#table?.isOver === false ? this.#table : null
  }

  // -- clients

  receive(from: EndpointId, raw: unknown): void {
    const message = parseForCoordinator(raw)
    if (message?.type === 'change') this.#ask(from, message.spec)
    else if (message?.type === 'drop-job') {
      this.#dropped.keep(message.request, true)
      if (this.#running?.spec.request === message.request) this.#stop()
    } else if (message?.type === 'report' && isNode(from)) this.#hear(from, message)
  }

  #ask(client: EndpointId, spec: JobSpec): void {
    const { request } = spec
    if (this.#dropped.get(request) === true) return
    if (this.#table?.spec.request !== request) {
      const result = this.#results.get(request)
      if (result !== undefined) {
        reached(situations.resultRepeated)
        this.#answers.push({ to: client, message: result })
        return
      }
      if (this.#running !== null) {
        reached(situations.jobQueued)
        this.#answers.push({ to: client, message: { ...this.#told(this.#running), request, execution: null, why: 'another job runs' } })
        return
      }
      this.#start(spec)
    }
    this.#client = client
    this.#askedUs = this.#nowUs
    this.#tellClient()
  }

  #start(spec: JobSpec): void {
    reached(situations.jobStarted)
    if (this.#table !== null) this.#results.keep(this.#table.spec.request, this.#told(this.#table))
    // The name is random, because a counter would be lost with the disk. Each incarnation has its own random stream.
    const part = (): string => this.#random.between(0, 0xffffffff).toString(36)
    this.#table = new TaskTable(spec, `${part()}-${part()}`)
    this.#isChanged = true
    this.#goOn()
    this.#keeper.emit('job-begins', { job: spec.functions, maps: spec.lines?.length ?? 0, reduces: spec.reducers })
  }

  /** Nobody waits for it. Whoever asks for it again gets it done from the beginning. */
  #stop(): void {
    reached(situations.jobCancelled)
    this.#retired = this.#table?.execution ?? null
    this.#table = null
    this.#client = null
    this.#isChanged = true
    for (const id of this.#servers) this.#toTell.add(id)
    this.#keeper.emit('job-stopped', {})
  }

  #fail(why: string): void {
    if (this.#running === null) return
    this.#running.failure = why
    this.#ended()
    this.#keeper.emit('job-failed', { why })
  }

  #ended(): void {
    this.#retired = this.#table?.execution ?? null
    this.#isChanged = true
    for (const id of this.#servers) this.#toTell.add(id)
    this.#tellClient()
  }

  #tellClient(): void {
    if (this.#table !== null && this.#client !== null) this.#answers.push({ to: this.#client, message: this.#told(this.#table) })
  }

  /** How the job stands, for its client. */
  #told(table: TaskTable): ToClient {
    const { runs, tasks, pairs } = statusOf('coordinator', table, null)
    const { spec, execution, failure } = table
    const told = { type: 'job-told', request: spec.request, execution, value: '', counts: { runs, tasks: tasks.length, pairs } } as const
    if (failure !== null) return { ...told, state: 'failed', why: failure }
    if (table.isDone) return { ...told, state: 'done', why: '', value: resultOf(table) }
    return { ...told, state: 'waiting', why: 'its tasks are not done' }
  }

  // -- workers

  #hear(from: EndpointId, report: Report): void {
    if (!this.#workers.hears(from, report.life, this.#nowUs)) {
      reached(situations.staleReport)
      return
    }
    const table = this.#running
    if (table === null || report.execution !== table.execution) {
      if (report.execution === null) return
      // An execution is kept before any worker hears of it, so one that does not run now will never run again.
      reached(situations.executionRetired)
      this.#stale.set(from, report.execution)
      this.#toTell.add(from)
      return
    }
    if (this.#lose(from, (life) => life < report.life, 'has started again')) reached(situations.workerRestarted)
    for (const ended of report.ended) this.#end(table, { from, life: report.life }, ended)
    for (const attempt of report.missing) this.#isMissing(table, from, attempt)
  }

  #end(table: TaskTable, { from, life }: { from: EndpointId; life: number }, { attempt: id, output, failure }: Ended): void {
    const [task, attempt] = table.find(id) ?? []
    if (task === undefined || attempt?.worker !== from || attempt.life !== life) return
    this.#isOver(attempt)
    if (table.isOver || attempt.state === 'done') return
    if (failure !== null) {
      this.#fail(failure)
      return
    }
    this.#isChanged = true
    if (attempt.state === 'lost' && !isDone(task)) reached(situations.lostAttemptWins)
    if (!table.finish(task, attempt, output)) {
      reached(situations.lateAttempt)
      // The known-bad variant gives no final name to what a task made: whoever comes later writes into the same place.
      if (this.#bug === 'no-rename') task.output = `${task.output ?? ''}${output ?? ''}`
      attempt.state = 'lost'
      return
    }
    const tookUs = this.#nowUs - (this.#begunUs.get(id) ?? this.#nowUs)
    this.#longestUs.set(task.kind, Math.max(tookUs, this.#longestUs.get(task.kind) ?? 0))
    if (this.#bug !== 'no-rename')
      for (const other of task.attempts) {
        if (other.state !== 'running') continue
        other.state = 'lost'
        this.#isOver(other)
      }
    if (task.kind === 'cut') table.addMaps(Number(output))
    if (task.kind === 'map') reached(situations.mapDone)
    // Whoever reduces may wait for it.
    if (task.kind === 'map') for (const { attempts } of table.of('reduce')) for (const { worker } of attempts) this.#toTell.add(worker)
    if (!table.isOver) return
    reached(situations.jobDone)
    this.#keeper.emit('job-done', { runs: table.attempts, tasks: table.tasks.length })
    this.#ended()
  }

  /** Nobody waits for it any more, and its worker shall know. */
  #isOver({ id, worker }: Attempt): void {
    this.#over.set(worker, [...(this.#over.get(worker) ?? []), id])
    this.#toTell.add(worker)
  }

  /** The worker that made it does not answer the one that wants it, though both may be heard here. */
  #isMissing(table: TaskTable, by: EndpointId, id: number): void {
    const [task, attempt] = table.find(id) ?? []
    if (task?.kind !== 'map' || attempt?.state !== 'done' || this.#bug === 'keep-lost-maps') return
    attempt.state = 'lost'
    this.#isChanged = true
    reached(situations.outputMissing)
    this.#keeper.emit('output-missing', { task: `${task.kind} ${task.number}`, worker: attempt.worker, by })
  }

  /** True if tasks have to run again. */
  #lose(worker: EndpointId, isGone: (life: number) => boolean, why: string): boolean {
    const table = this.#running
    if (table === null) return false
    if (this.#bug === 'keep-lost-maps') {
      for (const { attempts } of table.tasks)
        for (const one of attempts) if (one.worker === worker && isGone(one.life) && one.state === 'running') one.state = 'lost'
      return false
    }
    const again = table.lose(worker, isGone)
    if (again.length === 0) return false
    this.#isChanged = true
    if (this.#bug === 'rerun-all') for (const { attempts } of table.tasks) for (const one of attempts) one.state = 'lost'
    const tasks = again.map(({ kind, number }) => `${kind} ${number}`)
    this.#keeper.emit('tasks-lost', { worker, why, tasks: tasks.slice(0, 8), more: Math.max(0, tasks.length - 8) })
    return true
  }

  // -- what it decides

  decide(): void {
    const { silenceUs } = this.#options.now
    if (this.#running !== null && this.#nowUs - this.#askedUs > FORGOTTEN * silenceUs) this.#stop()
    if (this.#running !== null) {
      for (const id of this.#workers.silent(this.#nowUs, silenceUs))
        if (this.#lose(id, () => true, 'is silent')) reached(situations.workerSilent)
      this.#giveTasks(this.#running)
      this.#tellPeople()
      if (this.#nowUs - this.#calledUs >= silenceUs / 4) {
        this.#calledUs = this.#nowUs
        for (const id of this.#servers) this.#toTell.add(id)
      }
    }
    this.#tellAll()
  }

  #tellPeople(): void {
    if (this.#nowUs - Math.max(this.#toldUs, this.#beganUs) < PROGRESS_US) return
    this.#toldUs = this.#nowUs
    this.#keeper.emit('job-progress', { about: pictureOf(this.status)?.about })
  }

  #giveTasks(table: TaskTable): void {
    // The first to answer shall not get all of it: who is there will have said so by then.
    const isFirst = table.attempts === 0
    if (isFirst && !this.#workers.areComplete && this.#nowUs - this.#beganUs < this.#options.now.silenceUs / 4) return
    for (const task of table.ready) {
      if (task.attempts.some(({ state }) => state === 'running')) continue
      const worker = this.#workers.freeFor(table, task)
      if (worker !== null) this.#give(table, task, worker)
    }
    if (!this.#options.now.backups) return
    for (const task of table.ready) {
      const running = task.attempts.filter(({ state }) => state === 'running')
      const [only] = running
      if (only === undefined || running.length > 1 || !this.#isSlow(task.kind, only)) continue
      const worker = this.#workers.freeFor(table, task)
      if (worker === null) continue
      this.#give(table, task, worker)
      reached(situations.backupTask)
      this.#keeper.emit('backup-task', { task: `${task.kind} ${task.number}`, slow: only.worker, worker })
    }
  }

  #isSlow(kind: Kind, { id }: Attempt): boolean {
    const longestUs = this.#longestUs.get(kind)
    const sinceUs = this.#nowUs - (this.#begunUs.get(id) ?? this.#beganUs)
    return longestUs !== undefined && sinceUs > Math.max(SLOW * longestUs, this.#options.now.silenceUs / 4)
  }

  #give(table: TaskTable, task: Task, worker: EndpointId): void {
    const attempt = table.begin(task, worker, this.#workers.lifeOf(worker) ?? 0)
    this.#begunUs.set(attempt.id, this.#nowUs)
    this.#isChanged = true
    this.#toTell.add(worker)
  }

  /** What was decided is kept first. */
  #tellAll(): void {
    if (this.#isChanged) {
      if (this.#table !== null && !fits(this.#table.write(), MAX_VALUE_BYTES)) this.#isTooLong(this.#table)
      this.#isChanged = false
      this.#keeper.keep(this.#table?.write() ?? 'null')
    }
    for (const { to, message } of this.#answers) this.#keeper.tell(to, message, false)
    this.#answers = []
    for (const id of this.#toTell) {
      const orders = ordersFor(this.#running, id, this.#workers.lifeOf(id), this.#over.get(id) ?? [])
      const stale = this.#stale.get(id)
      // A deposed coordinator would take its successor's execution for a stale one, so it must be confirmed as the leader first.
      const message: ToWorker = { ...orders, retired: stale ?? this.#retired }
      this.#keeper.tell(id, message, stale !== undefined)
      this.#stale.delete(id)
      this.#over.delete(id)
    }
    this.#toTell.clear()
  }

  #isTooLong(table: TaskTable): void {
    table.failure = 'its result is too long for one answer; a job over files can write it to a file'
    for (const task of table.tasks) task.output = null
    this.#answers = []
    this.#ended()
  }

  /** By how long it took until now; null while nothing is done. */
  get #leftUs(): number | null {
    const table = this.#running
    if (table === null || table.of('map').length === 0) return null
    const done = table.tasks.filter(isDone).length
    const ofMine = done - this.#doneBefore
    return ofMine <= 0 ? null : Math.round(((this.#nowUs - this.#beganUs) / ofMine) * (table.tasks.length - done))
  }
}
