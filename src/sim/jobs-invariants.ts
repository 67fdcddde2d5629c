/** What must hold at every moment in jobs mode, judged from outside: by the messages of the servers, and by what servers and balancers say. */
import type { EndpointId, InspectQuery } from '../machine/contract.ts'
import { type Body, readBody, readJob } from '../modes/jobs/messages.ts'
import { openAt, readBalancer, readServer } from '../modes/jobs/view.ts'
import { type Monitor, type NodeStep, type NodeTruth, Violation } from './monitor.ts'

interface Question {
  readonly name: string
  readonly sinceUs: number
  readonly workUs: number
}

/** What came to a server in its present life, by who asked and the question's own name. */
interface Book {
  readonly life: number
  readonly questions: Map<string, Question>
}

/** What a balancer did about the job of one name. */
interface Dispatch {
  /** Clients' requests for it: one that gave up on this balancer may come back to it. */
  readonly requests: Set<string>
  /** The server of each request that the balancer made, by the request's id. */
  readonly servers: Map<string, EndpointId>
}

export class JobsMonitor implements Monitor {
  readonly watchesStatus = true
  readonly #balancers: readonly EndpointId[]
  readonly #tries: number
  /** By balancer, in its present incarnation. */
  readonly #dispatches = new Map<EndpointId, Map<string, Dispatch>>()
  readonly #books = new Map<EndpointId, Book>()
  /** Which servers did a job, by its name. */
  readonly #doneBy = new Map<string, Set<EndpointId>>()
  /** Clients were told that nobody did them. */
  readonly #refused = new Set<string>()
  #look: (id: EndpointId, query: InspectQuery) => unknown = () => null
  #done = 0
  #notDone = 0

  constructor(balancers: readonly EndpointId[], tries: number) {
    this.#tries = tries
    this.#balancers = balancers
  }

  get marks(): Readonly<Record<string, number>> {
    return {
      'jobs done': this.#done,
      'jobs not done': this.#notDone,
      'jobs done twice': [...this.#doneBy.values()].filter(({ size }) => size > 1).length,
    }
  }

  attach(look: (id: EndpointId, query: InspectQuery) => unknown): void {
    this.#look = look
  }

  stepped({ node, input, output, status }: NodeStep): void {
    for (const one of input.inputs) {
      if (one.kind === 'start') this.#books.set(node, { life: one.incarnation, questions: new Map() })
      if (one.kind === 'message') this.#asked(node, one.from, one.message, input.nowUs)
    }
    for (const { to, message } of output.send) this.#answers(node, to, message, input.nowUs)
    this.#countsOnce(node, status)
  }

  helperStepped({ node, input, output }: NodeStep): void {
    if (!this.#balancers.includes(node)) return
    for (const one of input.inputs) {
      if (one.kind === 'start') this.#dispatches.set(node, new Map())
      const body = one.kind === 'message' ? readBody(one.message) : undefined
      if (body?.type === 'job') this.#dispatchOf(node, body).requests.add(String(body.id))
    }
    this.#balancerAgrees(node)
    for (const { to, message } of output.send) {
      const body = readBody(message)
      if (body?.type !== 'job') continue
      const { requests, servers } = this.#dispatchOf(node, body)
      servers.set(String(body.id), to)
      if (servers.size > requests.size * this.#tries)
        throw new Violation('bounded retries', `${node} tried ${body.name} ${servers.size} times, and tries is ${this.#tries}`)
      if ([...servers.values()].filter((server) => server === to).length > requests.size)
        throw new Violation('bounded retries', `${node} tried ${body.name} at ${to} again`)
    }
  }

  #dispatchOf(balancer: EndpointId, { name }: Body): Dispatch {
    const all = this.#dispatches.get(balancer)
    const dispatch = all?.get(String(name)) ?? { requests: new Set(), servers: new Map() }
    all?.set(String(name), dispatch)
    return dispatch
  }

  /** The client heard how its job ended. */
  told(name: string, outcome: 'ok' | 'fail' | 'info', server: string | null): void {
    if (outcome === 'ok' && this.#doneBy.get(name)?.has(server ?? '') !== true)
      throw new Violation('an answered job is done', `${server} did ${name}, a client was told, and it did not`)
    if (outcome !== 'fail') return
    this.#refused.add(name)
    this.#notDone++
    this.#isRefused(name)
  }

  #isRefused(name: string): void {
    const [server] = this.#doneBy.get(name) ?? []
    if (server !== undefined && this.#refused.has(name))
      throw new Violation('refused for certain', `${server} did ${name}, and its client was told that nobody does it`)
  }

  #asked(node: EndpointId, from: EndpointId, message: unknown, sinceUs: number): void {
    const body = readBody(message)
    const job = body?.type === 'job' ? readJob(body) : undefined
    const book = this.#books.get(node)
    if (body === undefined || job === undefined || book === undefined || body.life !== book.life) return
    const question = `${from} ${body.id}`
    if (!book.questions.has(question)) book.questions.set(question, { name: job.name, sinceUs, workUs: job.workUs ?? 0 })
  }

  #answers(node: EndpointId, to: EndpointId, message: unknown, nowUs: number): void {
    const body = readBody(message)
    if (body?.type !== 'done') return
    const question = this.#books.get(node)?.questions.get(`${to} ${body.re}`)
    if (question === undefined) throw new Violation('work comes before the answer', `${node} answers ${to}, which did not ask`)
    const { name, sinceUs, workUs } = question
    if (nowUs - sinceUs < workUs)
      throw new Violation(
        'work comes before the answer',
        `${node} says after ${nowUs - sinceUs} us that it did ${name}, which takes ${workUs} us`,
      )
    const servers = this.#doneBy.get(name) ?? new Set()
    if (!servers.has(node)) this.#done++
    this.#doneBy.set(name, servers.add(node))
    this.#isRefused(name)
  }

  #countsOnce(node: EndpointId, status: unknown): void {
    const server = readServer(status)
    if (server === null) return
    const { waiting, running, done, refused, failed, bound, slots } = server
    if (waiting > bound) throw new Violation('bounded queue', `${waiting} jobs wait at ${node}, and its bound is ${bound}`)
    if (running > slots) throw new Violation('bounded queue', `${node} does ${running} jobs at the same time, and may do ${slots}`)
    const counted = waiting + running + done + refused + failed
    const asked = this.#books.get(node)?.questions.size ?? 0
    if (counted !== asked) throw new Violation('a question counts once', `${node} counts ${counted} jobs and was asked for ${asked}`)
  }

  /** Each job that a balancer has waits there, or is open at one server. */
  #balancerAgrees(id: EndpointId): void {
    const balancer = readBalancer(this.#look(id, { what: 'status' }))
    if (balancer === null) return
    const { jobs, waiting } = balancer
    const open = openAt(balancer)
    if (jobs !== waiting + open)
      throw new Violation('counts agree', `${id} has ${jobs} jobs, and counts ${waiting} as waiting and ${open} as open at servers`)
  }

  leaving(): void {}
  durable(): void {}

  crashed(node: EndpointId): void {
    this.#books.delete(node)
  }

  /** There is nothing to remember. */
  mayLose(): boolean {
    return true
  }

  remembers(): boolean {
    return true
  }

  row(node: EndpointId, status: unknown): string {
    const server = readServer(status)
    if (server === null) return `${node} ${JSON.stringify(status)}`
    const { waiting, running, done, refused, failed } = server
    return `${node} waiting ${waiting}, running ${running}, done ${done}, refused ${refused}, failed ${failed}`
  }

  unsettled(nodes: readonly NodeTruth[]): string | null {
    for (const { id, status } of nodes) {
      const server = readServer(status)
      if (server === null) return `${id} is not up`
      if (server.waiting + server.running > 0) return `${id} still has jobs`
    }
    for (const id of this.#balancers) {
      const balancer = readBalancer(this.#look(id, { what: 'status' }))
      if (balancer === null) return `${id} is not up`
      if (balancer.jobs > 0 || openAt(balancer) > 0) return `${id} still counts jobs`
      if (balancer.silent.length > 0) return `${id} takes ${balancer.silent.join(' ')} to be down`
    }
    return null
  }
}
