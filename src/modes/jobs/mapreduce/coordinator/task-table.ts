/**
 * The task table: the persistent record of a job's tasks and their attempts. When a worker fails, its completed map tasks must run again,
 * but its other completed tasks stay done.
 */
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { DriverState } from '../../spark/driver-status.ts'
import type { SparkOptions } from '../../spark/job-options.ts'

/**
 * The phases in order; each waits for all earlier ones. Only file jobs have `cut` (split input) and `join` (merge output). All tasks of a
 * Spark job have the kind `round`.
 */
export const TASK_KINDS = ['cut', 'map', 'reduce', 'join', 'round'] as const
export type TaskKind = (typeof TASK_KINDS)[number]

export interface TaskAttempt {
  /** The attempt's number within this run of the job, counted from 1. */
  readonly id: number
  readonly worker: EndpointId
  /** The incarnation of the worker that ran the attempt. A worker that restarts loses its earlier map output. */
  readonly life: number
  state: 'running' | 'done' | 'lost'
}

export interface MapReduceTask {
  readonly kind: TaskKind
  readonly number: number
  readonly attempts: TaskAttempt[]
  /** The task's output if it is small, or else a count (of splits, values or keys). */
  output: string | null
}

export interface JobSpec {
  /** The client's request id, which makes resubmission idempotent. */
  readonly request: string
  /** A built-in job such as `count`, or the path of a file with `map` and `reduce`. */
  readonly functions: string
  readonly reducers: number
  /** Whether map tasks run reduce as a combiner before the shuffle. */
  readonly combine: boolean
  /** The input of each map task; null if the input is in files. */
  readonly lines: readonly string[] | null
  readonly files: string | null
  readonly out: string | null
  /** Present only in a Spark job. */
  readonly spark?: SparkOptions
}

/** The event that tells the user what was lost with a worker. */
export interface LossEvent {
  readonly type: string
  readonly fields: Readonly<Record<string, unknown>>
}

const MAX_NAMED_TASKS = 8

export type StoredAttempt = readonly [id: number, worker: EndpointId, life: number, state: TaskAttempt['state']]
type StoredTask = readonly [kind: TaskKind, number: number, attempts: readonly StoredAttempt[], output: string | null]

export interface StoredTaskTable {
  readonly spec: JobSpec
  /** The id of this run of the job. Absent in tables stored by earlier versions of this program. */
  readonly execution?: string
  readonly failure: string | null
  readonly tasks: readonly StoredTask[]
  /** Present only in a Spark job. */
  readonly driver?: DriverState
}

export class TaskTable {
  readonly spec: JobSpec
  /** The unique id of this run of the job. Attempt numbers start from 1 in each run, so they are unique only with this id. */
  readonly execution: string
  readonly tasks: MapReduceTask[] = []
  failure: string | null = null
  readonly allowsBackups: boolean = true
  /** Why the job fails if this table outgrows the size of one stored value. */
  readonly tooLargeReason: string = 'the result of the job is too long to print. Use files= and out= to write it to a file'

  /** Without `tasks`, the table starts with the tasks of a MapReduce job. */
  constructor(spec: JobSpec, execution = spec.request, tasks?: readonly MapReduceTask[]) {
    this.spec = spec
    this.execution = execution
    if (tasks !== undefined) this.tasks.push(...tasks)
    else if (spec.lines === null) this.#add('cut', 1)
    else this.addMaps(spec.lines.length)
  }

  addMaps(maps: number): void {
    this.#add('map', maps)
    this.#add('reduce', this.spec.reducers)
    if (this.spec.lines === null) this.#add('join', 1)
  }

  #add(kind: TaskKind, count: number): void {
    for (let number = 1; number <= count; number++) this.tasks.push({ kind, number, attempts: [], output: null })
  }

  get attempts(): number {
    return this.tasks.reduce((sum, { attempts }) => sum + attempts.length, 0)
  }

  tasksOfKind(kind: TaskKind): readonly MapReduceTask[] {
    return this.tasks.filter((task) => task.kind === kind)
  }

  get isDone(): boolean {
    return this.tasks.every(isTaskDone)
  }

  get isOver(): boolean {
    return this.isDone || this.failure !== null
  }

  /**
   * The unfinished tasks of the earliest unfinished phase. If map output is lost during the reduce phase, the map phase is unfinished
   * again.
   */
  get readyTasks(): readonly MapReduceTask[] {
    const first = this.tasks.find((task) => !isTaskDone(task))
    return first === undefined ? [] : this.tasks.filter((task) => task.kind === first.kind && !isTaskDone(task))
  }

  nameOf({ kind, number }: MapReduceTask): string {
    return `${kind} ${number}`
  }

  /** Returns the only worker that may run the task, or null if any worker may. */
  requiredWorkerOf(_task: MapReduceTask): EndpointId | null {
    return null
  }

  /**
   * Whether a running task keeps its worker from taking `next`. A worker that is running a reduce task may still take a map task, because
   * the reduce task may be waiting for that map's output.
   */
  occupiesWorker(running: MapReduceTask, next: MapReduceTask): boolean {
    return (running.kind === 'map') === (next.kind === 'map')
  }

  /** Returns the tasks that fetch this task's output. */
  consumersOf({ kind }: MapReduceTask): readonly MapReduceTask[] {
    return kind === 'map' ? this.tasksOfKind('reduce') : []
  }

  findAttempt(attempt: number): readonly [MapReduceTask, TaskAttempt] | null {
    for (const task of this.tasks) {
      const found = task.attempts.find(({ id }) => id === attempt)
      if (found !== undefined) return [task, found]
    }
    return null
  }

  startAttempt(task: MapReduceTask, worker: EndpointId, life: number): TaskAttempt {
    const attempt: TaskAttempt = { id: this.attempts + 1, worker, life, state: 'running' }
    task.attempts.push(attempt)
    return attempt
  }

  /** Completes the task with this attempt's output. Returns false if another attempt finished first. */
  completeAttempt(task: MapReduceTask, attempt: TaskAttempt, output: string | null): boolean {
    if (isTaskDone(task)) return false
    attempt.state = 'done'
    task.output = output
    return true
  }

  /**
   * Marks a worker's running attempts as lost, and also its completed map attempts whose output is still needed. Returns the tasks to run
   * again.
   */
  loseAttempts(worker: EndpointId, isGone: (life: number) => boolean): readonly MapReduceTask[] {
    return this.tasks.filter((task) => {
      const wasDone = isTaskDone(task)
      let hasLost = false
      for (const attempt of task.attempts) {
        if (attempt.worker !== worker || !isGone(attempt.life) || attempt.state === 'lost') continue
        if (attempt.state === 'done' && (task.kind !== 'map' || !this.needsMaps)) continue
        attempt.state = 'lost'
        hasLost = true
      }
      return hasLost && (wasDone || !task.attempts.some(({ state }) => state === 'running'))
    })
  }

  /** Gives up the work of a failed worker. Returns null if nothing has to run again. */
  loseWorker(worker: EndpointId, isGone: (life: number) => boolean): LossEvent | null {
    const names = this.loseAttempts(worker, isGone).map((task) => this.nameOf(task))
    if (names.length === 0) return null
    return { type: 'tasks-lost', fields: { tasks: names.slice(0, MAX_NAMED_TASKS), more: Math.max(0, names.length - MAX_NAMED_TASKS) } }
  }

  /** Gives up an attempt's output, which a worker could not fetch. Returns false if the output does not count any more. */
  loseOutput(task: MapReduceTask, attempt: TaskAttempt): boolean {
    if (task.kind !== 'map' || attempt.state !== 'done') return false
    attempt.state = 'lost'
    return true
  }

  get needsMaps(): boolean {
    return this.tasksOfKind('reduce').some((task) => !isTaskDone(task))
  }

  serialize(): string {
    return JSON.stringify(this.toStored())
  }

  protected toStored(): StoredTaskTable {
    const { spec, execution, failure } = this
    const tasks = this.tasks.map(
      ({ kind, number, attempts, output }): StoredTask => [
        kind,
        number,
        attempts.map(({ id, worker, life, state }) => [id, worker, life, state]),
        output,
      ],
    )
    return { spec, execution, failure, tasks }
  }

  static deserialize(
    text: string | null,
    create = (spec: JobSpec, execution?: string): TaskTable => new TaskTable(spec, execution),
  ): TaskTable | null {
    const stored = text === null ? null : (JSON.parse(text) as StoredTaskTable | null)
    if (stored === null) return null
    const table = create(stored.spec, stored.execution)
    table.restore(stored)
    return table
  }

  protected restore({ failure, tasks }: StoredTaskTable): void {
    this.failure = failure
    this.tasks.length = 0
    for (const [kind, number, attempts, output] of tasks) {
      const all = attempts.map(([id, worker, life, state]): TaskAttempt => ({ id, worker, life, state }))
      this.tasks.push({ kind, number, attempts: all, output })
    }
  }
}

export function isTaskDone({ attempts }: MapReduceTask): boolean {
  return attempts.some(({ state }) => state === 'done')
}

/** The attempt that completed a task, and the worker that holds its output. */
export type MapOutputLocation = readonly [attempt: number, worker: EndpointId]

export function outputLocationOf(task: MapReduceTask): MapOutputLocation | null {
  const done = completedAttemptOf(task)
  return done === null ? null : [done.id, done.worker]
}

export function completedAttemptOf({ attempts }: MapReduceTask): TaskAttempt | null {
  return attempts.find(({ state }) => state === 'done') ?? null
}
