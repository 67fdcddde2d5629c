/**
 * The coordinator's table of one job: its tasks, and each attempt at one. What a map task made stays with the worker that made it, and is lost with
 * that worker. What any other task made is in the store that all share, and stays.
 */
import type { EndpointId } from '../../machine/contract.ts'

/** In this order: a task may begin once all tasks of the kinds before it are done. `cut` and `join` are only there for a job over files. */
export const KINDS = ['cut', 'map', 'reduce', 'join'] as const
export type Kind = (typeof KINDS)[number]

export interface Attempt {
  /** Counted through one execution of the job, from 1. */
  readonly id: number
  readonly worker: EndpointId
  /** Which of its lives: a restart loses what the one before had. */
  readonly life: number
  state: 'running' | 'done' | 'lost'
}

export interface Task {
  readonly kind: Kind
  /** Among those of its kind, from 1. */
  readonly number: number
  readonly attempts: Attempt[]
  /** What it made, where that is small enough to stand in the table. */
  output: string | null
}

export interface JobSpec {
  /** The name that its client gave it: one that asks again means the same job. */
  readonly request: string
  /** `count`, or the path of a file with `map` and `reduce`. */
  readonly functions: string
  readonly reducers: number
  /** A map task reduces its own pairs before they travel. */
  readonly combine: boolean
  /** For each map task its lines; null: the lines are in files. */
  readonly lines: readonly string[] | null
  readonly files: string | null
  readonly out: string | null
}

export type WrittenAttempt = readonly [id: number, worker: EndpointId, life: number, state: Attempt['state']]
type WrittenTask = readonly [kind: Kind, number: number, attempts: readonly WrittenAttempt[], output: string | null]

interface Written {
  readonly spec: JobSpec
  /** Absent in tables of earlier versions. */
  readonly execution?: string
  readonly failure: string | null
  readonly tasks: readonly WrittenTask[]
}

export class TaskTable {
  readonly spec: JobSpec
  /**
   * Names this run of the job. A coordinator that no longer knows a job starts it again with attempt 1, so an attempt number means something only
   * together with this name, which is never used twice.
   */
  readonly execution: string
  readonly tasks: Task[] = []
  /** Why it cannot be done; null while it can. */
  failure: string | null = null

  constructor(spec: JobSpec, execution = spec.request) {
    this.spec = spec
    this.execution = execution
    if (spec.lines === null) this.#add('cut', 1)
    else this.addMaps(spec.lines.length)
  }

  /** With what comes after them. */
  addMaps(maps: number): void {
    this.#add('map', maps)
    this.#add('reduce', this.spec.reducers)
    if (this.spec.lines === null) this.#add('join', 1)
  }

  #add(kind: Kind, count: number): void {
    for (let number = 1; number <= count; number++) this.tasks.push({ kind, number, attempts: [], output: null })
  }

  get attempts(): number {
    return this.tasks.reduce((sum, { attempts }) => sum + attempts.length, 0)
  }

  of(kind: Kind): readonly Task[] {
    return this.tasks.filter((task) => task.kind === kind)
  }

  get isDone(): boolean {
    return this.tasks.every(isDone)
  }

  get isOver(): boolean {
    return this.isDone || this.failure !== null
  }

  /** The kinds of which a task may run now. Maps may have to run again while reduces wait for them. */
  get ready(): readonly Task[] {
    const first = this.tasks.find((task) => !isDone(task))
    return first === undefined ? [] : this.tasks.filter((task) => task.kind === first.kind && !isDone(task))
  }

  find(attempt: number): readonly [Task, Attempt] | null {
    for (const task of this.tasks) {
      const found = task.attempts.find(({ id }) => id === attempt)
      if (found !== undefined) return [task, found]
    }
    return null
  }

  begin(task: Task, worker: EndpointId, life: number): Attempt {
    const attempt: Attempt = { id: this.attempts + 1, worker, life, state: 'running' }
    task.attempts.push(attempt)
    return attempt
  }

  /** The first attempt that ends makes the task done; the others came for nothing. */
  finish(task: Task, attempt: Attempt, output: string | null): boolean {
    if (isDone(task)) return false
    attempt.state = 'done'
    task.output = output
    return true
  }

  /** What this worker does, and the maps that it has done: nobody can fetch them any more. Answers the tasks that have to run again. */
  lose(worker: EndpointId, isGone: (life: number) => boolean): readonly Task[] {
    return this.tasks.filter((task) => {
      const before = isDone(task)
      let hasLost = false
      for (const attempt of task.attempts) {
        if (attempt.worker !== worker || !isGone(attempt.life) || attempt.state === 'lost') continue
        if (attempt.state === 'done' && (task.kind !== 'map' || !this.needsMaps)) continue
        attempt.state = 'lost'
        hasLost = true
      }
      return hasLost && (before || !task.attempts.some(({ state }) => state === 'running'))
    })
  }

  /** Once all reduces are done nobody wants what the maps made. */
  get needsMaps(): boolean {
    return this.of('reduce').some((task) => !isDone(task))
  }

  write(): string {
    const { spec, execution, failure } = this
    const tasks = this.tasks.map(
      ({ kind, number, attempts, output }): WrittenTask => [
        kind,
        number,
        attempts.map(({ id, worker, life, state }) => [id, worker, life, state]),
        output,
      ],
    )
    return JSON.stringify({ spec, execution, failure, tasks })
  }

  /** What `write` made; null for null. */
  static read(text: string | null): TaskTable | null {
    const written = text === null ? null : (JSON.parse(text) as Written | null)
    if (written === null) return null
    const { spec, execution, failure, tasks } = written
    const table = new TaskTable(spec, execution)
    table.failure = failure
    table.tasks.length = 0
    for (const [kind, number, attempts, output] of tasks) {
      const all = attempts.map(([id, worker, life, state]): Attempt => ({ id, worker, life, state }))
      table.tasks.push({ kind, number, attempts: all, output })
    }
    return table
  }
}

export function isDone({ attempts }: Task): boolean {
  return attempts.some(({ state }) => state === 'done')
}

export function doneBy({ attempts }: Task): Attempt | null {
  return attempts.find(({ state }) => state === 'done') ?? null
}
