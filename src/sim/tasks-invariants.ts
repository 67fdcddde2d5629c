/** What must hold at every moment while a job is done in tasks, judged from outside: by what workers are told, and by what the coordinator says. */
import type { EndpointId, InspectQuery } from '../machine/contract.ts'
import { readServer } from '../modes/jobs/view.ts'
import { parseForCoordinator, parseForWorker, type ToWorker } from '../modes/mapreduce/messages.ts'
import { type CoordinatorStatus, readCoordinator } from '../modes/mapreduce/status.ts'
import { type Monitor, type NodeStep, type NodeTruth, Violation } from './monitor.ts'
import { checkIncarnation, checkTable } from './tasks-rules.ts'

export class TasksMonitor implements Monitor {
  readonly watchesStatus = true
  readonly #coordinators: readonly EndpointId[]
  readonly #hasBackups: boolean
  /** Reduce tasks, by execution and number, of which a worker was told that they are over: from then on their results are safe. */
  readonly #safe = new Set<string>()
  /** What each attempt stood for when a worker first heard of it, by execution and attempt. */
  readonly #meanings = new Map<string, string>()
  /** Attempts that their workers reported as ended, by execution and attempt. */
  readonly #reported = new Set<string>()
  readonly #retired = new Set<string>()
  /** By worker, after its last step. */
  readonly #executions = new Map<EndpointId, string | null>()
  /** By coordinator, after its last step. */
  readonly #tables = new Map<EndpointId, CoordinatorStatus>()
  #look: (id: EndpointId, query: InspectQuery) => unknown = () => null
  #jobs = 0
  #runs = 0
  #tasks = 0

  constructor(coordinators: readonly EndpointId[], hasBackups: boolean) {
    this.#hasBackups = hasBackups
    this.#coordinators = coordinators
  }

  get marks(): Readonly<Record<string, number>> {
    return { 'jobs done in tasks': this.#jobs, tasks: this.#tasks, 'runs of tasks': this.#runs }
  }

  attach(look: (id: EndpointId, query: InspectQuery) => unknown): void {
    this.#look = look
  }

  /** A client heard how its job ended. */
  told(value: string, wanted: string, { tasks = 0, runs = 0 }: Readonly<Record<string, string | number>>): void {
    this.#jobs++
    this.#tasks += Number(tasks)
    this.#runs += Number(runs)
    if (value !== wanted)
      throw new Violation('one process comes to the same', `a job answered ${value}, and one process comes to ${wanted}`)
  }

  stepped({ node, input, output, status }: NodeStep): void {
    const retired: (string | null)[] = []
    for (const one of input.inputs) {
      if (one.kind === 'start') this.#executions.delete(node)
      const message = one.kind === 'message' ? parseForWorker(one.message) : null
      if (message?.type !== 'orders') continue
      retired.push(message.retired)
      this.#hears(node, message)
    }
    const [before, now] = [this.#executions.get(node) ?? null, readServer(status)?.tasks.execution ?? null]
    if (before !== null && before !== now && !retired.includes(before))
      throw new Violation('only a retired execution is dropped', `${node} dropped ${before}, and nobody had told it that this is over`)
    this.#executions.set(node, now)
    for (const { message } of output.send) {
      const report = parseForCoordinator(message)
      if (report?.type === 'report') for (const { attempt } of report.ended) this.#reported.add(`${report.execution} ${attempt}`)
    }
  }

  helperStepped({ node, input, output }: NodeStep): void {
    if (!this.#coordinators.includes(node)) return
    if (input.inputs.some(({ kind }) => kind === 'start')) this.#tables.delete(node)
    const reports = input.inputs.flatMap((one) => {
      const report = one.kind === 'message' ? parseForCoordinator(one.message) : null
      return one.kind === 'message' && report?.type === 'report' ? [{ ...report, from: one.from }] : []
    })
    const isAlone = this.#coordinators.length === 1
    // Asking costs, and a replicated coordinator makes many steps for Raft alone.
    if (!isAlone && output.store.length === 0) {
      this.#tables.delete(node)
      return
    }
    const now = readCoordinator(this.#look(node, { what: 'status' }))
    const last = this.#tables.get(node)
    this.#tables.delete(node)
    if (now?.role !== 'coordinator' || now.execution === null) return
    this.#tables.set(node, now)
    checkTable(now, last?.execution === now.execution ? last : null, this.#hasBackups)
    for (const task of now.tasks)
      for (const [id, worker, , state] of task.attempts)
        if (state === 'done' && !this.#reported.has(`${now.execution} ${id}`))
          throw new Violation('done means reported', `${task.kind} ${task.number} counts as done, and ${worker} never said so`)
    // Of several, one that no longer decides may not know yet what is done.
    if (!isAlone) return
    for (const { from, life, execution } of reports) if (execution === now.execution) checkIncarnation(now, from, life)
    if (this.#retired.has(now.execution) && now.state !== 'done' && now.state !== 'failed')
      throw new Violation('a retired execution is over', `${node} runs ${now.execution}, and workers were told to drop it`)
    for (const { kind, number, isDone } of now.tasks)
      if (kind === 'reduce' && !isDone && this.#safe.has(`${now.execution} ${number}`))
        throw new Violation('what is safe runs once', `reduce ${number} runs again, and its result was safe`)
  }

  /** Orders are judged where they arrive: one that waited for a disk and never left has told nobody anything. */
  #hears(worker: EndpointId, { terms, tasks, over, retired }: Extract<ToWorker, { type: 'orders' }>): void {
    if (retired !== null) this.#retired.add(retired)
    if (terms === null) return
    for (const { attempt, kind, number, lines } of tasks) {
      const [name, meaning] = [`${terms.request} ${attempt}`, `${kind} ${number} at ${worker}${lines === null ? '' : ` (${lines})`}`]
      const known = this.#meanings.get(name) ?? meaning
      if (known !== meaning) throw new Violation('an attempt number is used once', `attempt ${attempt} was ${known}, and is now ${meaning}`)
      this.#meanings.set(name, meaning)
    }
    const table = this.#coordinators.length === 1 ? this.#tables.get(this.#coordinators[0] ?? '') : undefined
    if (table?.execution !== terms.request) return
    for (const { kind, number, isDone, attempts } of table.tasks)
      if (kind === 'reduce' && isDone && attempts.some(([id, , , state]) => state === 'done' && over.includes(id)))
        this.#safe.add(`${terms.request} ${number}`)
  }

  leaving(): void {}
  durable(): void {}
  crashed(): void {}

  /** Whatever a worker has can be made again. */
  mayLose(): boolean {
    return true
  }

  remembers(): boolean {
    return true
  }

  row(node: EndpointId, status: unknown): string {
    const { doing, holds } = readServer(status)?.tasks ?? { doing: [], holds: [] }
    return `${node} does ${doing.join(', ') || 'nothing'}, holds maps ${holds.join(' ') || 'none'}`
  }

  unsettled(nodes: readonly NodeTruth[]): string | null {
    for (const { id, status } of nodes) {
      const server = readServer(status)
      if (server === null) return `${id} is not up`
      if (server.tasks.doing.length > 0) return `${id} still does ${server.tasks.doing.join(', ')}`
    }
    return null
  }
}
