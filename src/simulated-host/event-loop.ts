/**
 * The event loop of a simulated computer, in virtual time. Each event belongs to one task: a process or a thread. All microtasks run
 * before the next event, so whatever a promise reaction starts belongs to the same task.
 */
import { Heap } from '../util/heap.ts'

export class Task {
  readonly id: number
  /** The main thread of the task's process. The threads of a process share its file descriptors. */
  readonly process: Task
  /** A dead task's events are dropped, and those of a stopped one wait in `parked`. */
  state: 'running' | 'stopped' | 'dead' = 'running'
  parked: LoopEvent[] = []
  /** The end of the blocking call, such as a sync, that the task is in. Its code runs on at once, but nothing that it causes comes earlier. */
  blockedUntilUs = 0
  /** Receives the task's uncaught exceptions. */
  onError: (error: unknown) => void = () => {}
  /** The functions that free the task's sockets, files and threads when it ends. */
  readonly resources = new Set<() => void>()

  constructor(id: number, process?: Task) {
    this.id = id
    this.process = process ?? this
  }
}

export interface LoopEvent {
  readonly task: Task
  /** Null once the event is cancelled. */
  run: (() => void) | null
}

/** Unwinds the stack of a task that has ended, since `process.exit` must not return. */
export class TaskEnded extends Error {}

export class EventLoop {
  nowUs = 0
  eventCount = 0
  main = new Task(0)
  /** The task whose event or microtasks run now. Code from outside the computer runs as the main task. */
  current = this.main
  #events = new Heap<LoopEvent>()
  readonly #ticks: (() => void)[] = []
  #taskCount = 1

  /** Drops all tasks and events, and starts the time again. `eventCount` goes on, since it only tells events apart. */
  reset(): void {
    this.nowUs = 0
    this.main = new Task(0)
    this.current = this.main
    this.#events = new Heap()
    this.#ticks.length = 0
    this.#taskCount = 1
  }

  /** Creates a thread of `process`, or without it a new process. */
  createTask(process?: Task): Task {
    return new Task(this.#taskCount++, process)
  }

  /** The time at which the current task's next action takes effect. */
  get taskNowUs(): number {
    return Math.max(this.nowUs, this.current.blockedUntilUs)
  }

  get nextUs(): number {
    return this.#events.nextAt
  }

  at(atUs: number, run: () => void, task = this.current): LoopEvent {
    const event = { task, run }
    this.#events.push(atUs, event)
    return event
  }

  after(us: number, run: () => void, task = this.current): LoopEvent {
    return this.at(this.taskNowUs + us, run, task)
  }

  block(us: number): void {
    this.current.blockedUntilUs = this.taskNowUs + us
  }

  resume(task: Task): void {
    if (task.state !== 'stopped') return
    task.state = 'running'
    for (const event of task.parked.splice(0)) this.#events.push(this.nowUs, event)
  }

  end(task: Task): void {
    task.state = 'dead'
    task.parked = []
    for (const free of task.resources) free()
    task.resources.clear()
  }

  /** Runs the next event that is due by `untilUs`. Returns false if there is none. */
  step(untilUs: number): boolean {
    while (this.#events.size > 0 && this.#events.nextAt <= untilUs) {
      const { at, item: event } = this.#events.pop() as { at: number; item: LoopEvent }
      const { task, run } = event
      if (run === null || task.state === 'dead') continue
      if (task.state === 'stopped') task.parked.push(event)
      else if (task.blockedUntilUs > at) this.#events.push(task.blockedUntilUs, event)
      else {
        this.nowUs = Math.max(this.nowUs, at)
        this.current = task
        this.eventCount++
        this.guard(run)
        this.#runTicks()
        return true
      }
    }
    return false
  }

  /** Runs a function right after the current event's callback. If that has returned already, the function runs as a microtask. */
  nextTick(run: () => void): void {
    if (this.#ticks.push(run) === 1) queueMicrotask(() => this.#runTicks())
  }

  #runTicks(): void {
    for (let run = this.#ticks.shift(); run !== undefined; run = this.#ticks.shift()) this.guard(run)
  }

  /** Runs a callback of the current task, and gives its exception to that task. */
  guard(run: () => void): void {
    try {
      run()
    } catch (error) {
      this.raise(error)
    }
  }

  raise(error: unknown): void {
    if (this.current.state !== 'dead' && !(error instanceof TaskEnded)) this.current.onError(error)
  }
}
