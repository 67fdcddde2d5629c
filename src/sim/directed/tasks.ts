/** Jobs in tasks on a calm network, led to the moments in which a rule of the coordinator or of map matters. */
import type { EndpointId } from '../../machine/contract.ts'
import { SECOND } from '../../machine/time.ts'
import { jobs } from '../../modes/jobs/jobs.ts'
import { type CoordinatorStatus, readCoordinator, type TaskRow } from '../../modes/mapreduce/status.ts'
import type { Endpoint } from '../endpoint.ts'
import { Violation } from '../monitor.ts'
import { TasksMonitor } from '../tasks-invariants.ts'
import { Scene } from './scene.ts'

/** None of these jobs needs nearly so long. */
const LONGEST_US = 6 * SECOND
const WANTED = 'a 3, b 2, c 2, d 1'

class TaskScene extends Scene {
  readonly #monitor: TasksMonitor
  readonly #job: number

  /** `work`: how long a task takes at each server. */
  constructor(seed: number, bug: string, nodes: readonly EndpointId[], work: string, reducers: number) {
    const monitor = new TasksMonitor(['q0'], false)
    super({ mode: jobs, seed, bug, nodes, settings: { work, silence: '300ms', backups: 'off' }, monitor: () => monitor })
    this.#monitor = monitor
    const options = { lines: 'aba abc cd', reducers: String(reducers) }
    this.#job = this.begin('c1', 'job', 'count', 'usual', { options, timeoutMs: 60_000 })
  }

  get status(): CoordinatorStatus {
    const coordinator = this.world.helpers.find(({ id }) => id === 'q0')
    const status = readCoordinator(coordinator?.inspect({ what: 'status' }))
    if (status === null) throw new Violation('scenario', 'there is no coordinator')
    return status
  }

  task(kind: 'map' | 'reduce', number: number): TaskRow | undefined {
    return this.status.tasks.find((task) => task.kind === kind && task.number === number)
  }

  /** Who has done it, or does it. */
  workerOf(kind: 'map' | 'reduce', number: number): Endpoint {
    const [, id] = this.task(kind, number)?.attempts.at(-1) ?? []
    const worker = this.world.nodes.find((node) => node.id === id)
    if (worker === undefined) throw new Violation('scenario', `nobody has ${kind} ${number}`)
    return worker
  }

  /** Answers how many runs there were. */
  end(): number {
    if (!this.world.runUntil(this.world.now() + LONGEST_US, () => this.answered(this.#job)))
      throw new Violation('a job ends', 'nobody can go on, and the client waits')
    const { value, facts } = this.answer(this.#job) ?? {}
    this.#monitor.told(value ?? '', WANTED, facts ?? {})
    return Number(facts?.runs)
  }
}

const FIVE: readonly EndpointId[] = ['n1', 'n2', 'n3', 'n4', 'n5']

/** One of three maps is done when its worker dies, and nobody has fetched anything yet. */
export function mapIsLost(bug: string, seed: number): void {
  const scene = new TaskScene(seed, bug, FIVE, '100ms,100ms,1s,100ms', 2)
  const done = (): TaskRow | undefined => scene.status.tasks.find(({ isDone }) => isDone)
  scene.until('a map was done', () => done() !== undefined)
  scene.world.crash(scene.workerOf('map', done()?.number ?? 0), false)
  const runs = scene.end()
  if (runs !== 6) throw new Violation('what is lost runs again', `${runs} runs, and 5 tasks of which one was lost take 6`)
}

/** One reduce is done and another one is not, when a worker dies that has done a map. */
export function resultIsSafe(bug: string, seed: number): void {
  const scene = new TaskScene(seed, bug, FIVE, '100ms,100ms,100ms,300ms,3s', 2)
  scene.until('a reduce was done', () => scene.status.tasks.some(({ kind, isDone }) => kind === 'reduce' && isDone))
  const reducing = [1, 2].map((number) => scene.workerOf('reduce', number))
  const idle = [1, 2, 3].map((number) => scene.workerOf('map', number)).find((worker) => !reducing.includes(worker))
  if (idle !== undefined) scene.world.crash(idle, false)
  scene.end()
}

/** A worker sleeps in a reduce, somebody else does that, and then the sleeper has done it too. */
export function sleeperIsLate(bug: string, seed: number): void {
  const scene = new TaskScene(seed, bug, FIVE, '100ms,100ms,100ms,200ms,4s', 2)
  scene.until('both reduces ran', () => [1, 2].every((number) => scene.task('reduce', number)?.attempts.length === 1))
  const quick = scene.workerOf('reduce', 1).id === 'n5' ? 2 : 1
  const sleeper = scene.workerOf('reduce', quick)
  scene.world.sleep(sleeper)
  scene.until('another one has done it', () => scene.task('reduce', quick)?.isDone === true)
  scene.world.wake(sleeper)
  scene.end()
}

/** Three of four reduces have their pieces of a map that is lost, and the fourth gets its piece from the second run. */
export function mapRunsTwice(bug: string, seed: number): void {
  const scene = new TaskScene(seed, bug, ['n1', 'n2', 'n3'], '100ms,1s,1s', 4)
  scene.until('the last reduce ran', () => scene.task('reduce', 4)?.attempts.length === 1)
  scene.world.crash(scene.workerOf('reduce', 4), false)
  scene.end()
}
