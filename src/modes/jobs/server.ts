/**
 * A server: jobs wait in its queue, and it does one after the other, or `slots` at the same time. Nothing of it is on a disk. Tasks of larger jobs come
 * from the coordinator, and it does them beside its queue.
 */

import type { Control, EndpointId, InspectQuery, Output, StepInput } from '../../machine/contract.ts'
import type { Random } from '../../machine/random.ts'
import { reached } from '../../machine/situations.ts'
import { MS, SECOND } from '../../machine/time.ts'
import { DisklessMachine } from '../diskless.ts'
import { ByHost } from '../mapreduce/by-host.ts'
import { coordinatorIds } from '../mapreduce/coordinator-ids.ts'
import { InMemory } from '../mapreduce/in-memory.ts'
import { Worker, type WorkerStatus } from '../mapreduce/worker.ts'
import type { NodeRoleOptions } from '../mode.ts'
import { type Bug, readBug } from './bugs.ts'
import { Inbox, type Ticket } from './inbox.ts'
import { type Body, type Job, type RefusalCode, type Reply, readBody } from './messages.ts'
import { eachHas, LiveOptions } from './settings.ts'
import { situations } from './situations.ts'

/** A timer that fires late takes no time from the next job. One that is later by more: the process stood still, and no work was done. */
const LATE_US = 50 * MS

interface Waiting extends Job {
  readonly ticket: Ticket
  readonly sinceUs: number
}

interface Running extends Waiting {
  readonly startUs: number
  readonly endUs: number
}

export interface ServerStatus {
  readonly role: 'server'
  readonly waiting: number
  readonly running: number
  readonly done: number
  readonly refused: number
  readonly failed: number
  /** Jobs done in the last second. */
  readonly perSecond: number
  /** The most that may wait. */
  readonly bound: number
  readonly slots: number
  readonly tasks: WorkerStatus
}

export class Server extends DisklessMachine {
  readonly #id: EndpointId
  readonly #place: number
  readonly #options: LiveOptions
  readonly #bug: Bug
  readonly #random: Random
  readonly #worker: Worker
  readonly #byHost = new ByHost((chore) => this.output.chores.push(chore))
  #inbox: Inbox | null = null
  #waiting: Waiting[] = []
  #running: Running[] = []
  /** When the jobs of the last second were done. */
  #recentUs: number[] = []
  #done = 0
  #refused = 0
  #failed = 0

  constructor({ id, members, settings, bug, random }: NodeRoleOptions) {
    super()
    this.#id = id
    this.#place = Math.max(0, members.indexOf(id))
    this.#options = new LiveOptions(settings)
    this.#bug = readBug(bug)
    this.#random = random
    const { timers } = this
    const inMemory = new InMemory({ timers, bug, workUs: () => this.#usualWorkUs() })
    this.#worker = new Worker({
      id,
      coordinators: coordinatorIds(this.#options.now.coordinator),
      timers,
      silenceUs: () => this.#options.now.silenceUs,
      handsFor: ({ files }) => (files === null ? inMemory : this.#byHost),
      send: (to, message) => this.output.send.push({ to, message }),
    })
  }

  /** What was done before the messages came makes room for them. */
  override step(input: StepInput): Output {
    this.timers.nowUs = input.nowUs
    this.work()
    return super.step(input)
  }

  protected override get deadlineUs(): number {
    const jobsUs = Math.min(...this.#running.map(({ endUs }) => endUs), (this.#recentUs[0] ?? Number.POSITIVE_INFINITY) + SECOND)
    return Math.min(jobsUs, super.deadlineUs)
  }

  inspect({ what }: InspectQuery): unknown {
    if (what !== 'status') return null
    const { queue, slots } = this.#options.now
    const status: ServerStatus = {
      role: 'server',
      waiting: this.#waiting.length,
      running: this.#running.length,
      done: this.#done,
      refused: this.#refused,
      failed: this.#failed,
      perSecond: this.#recentUs.length,
      bound: queue,
      slots,
      tasks: this.#worker.status,
    }
    return status
  }

  protected override start(life: number): void {
    this.#worker.start(life)
    this.#inbox = new Inbox(life, (to, body) => this.#send(to, body), this.#bug !== 'forget-repeats')
  }

  protected override control(control: Control): void {
    if (control.type === 'set') this.#options.set(control.name, control.value)
    if (control.type === 'chore-done') this.#byHost.done(control.id, control.answer)
  }

  protected override receive(from: EndpointId, raw: unknown): void {
    const body = readBody(raw)
    if (body === undefined || this.#worker.receive(from, body)) return
    if (body.type === 'ping') {
      this.#send(from, { type: 'here', load: this.#waiting.length + this.#running.length, re: body.id })
      return
    }
    const job = this.#inbox?.take(from, body)
    if (job == null) return
    const { queue, slots, broken } = this.#options.now
    if (broken.includes(this.#id)) {
      reached(situations.jobFailed)
      this.#failed++
      this.#refuse(job.ticket, 'failed', `the job failed on ${this.#id}`)
    } else if (this.#running.length >= slots && this.#waiting.length >= queue && this.#bug !== 'no-bound') {
      reached(situations.queueFull)
      this.#refused++
      this.#refuse(job.ticket, 'overloaded', `${queue} jobs wait at ${this.#id} already`)
    } else {
      this.#waiting.push({ ...job, sinceUs: this.nowUs })
      this.#begin()
    }
  }

  #refuse(ticket: Ticket, code: RefusalCode, why: string): void {
    this.#inbox?.answer(ticket, { type: 'not-done', code, why, maybe: false })
  }

  /** What is done by now, in its order, and what can begin in its place. */
  protected override work(): void {
    for (;;) {
      this.#begin()
      const next = this.#running.reduce<Running | null>((first, job) => (first === null || job.endUs < first.endUs ? job : first), null)
      if (next === null || next.endUs > this.nowUs) break
      this.#running = this.#running.filter((job) => job !== next)
      this.#done++
      this.#recentUs.push(next.endUs)
      if (this.#bug !== 'answer-early') this.#inbox?.answer(next.ticket, this.#doneReply(next))
      this.#begin(next.endUs)
    }
    while ((this.#recentUs[0] ?? Number.POSITIVE_INFINITY) <= this.nowUs - SECOND) this.#recentUs.shift()
  }

  /** `freeUs`: since when there is room. */
  #begin(freeUs = 0): void {
    while (this.#running.length < this.#options.now.slots) {
      const job = this.#waiting.shift()
      if (job === undefined) return
      const startUs = Math.max(job.sinceUs, freeUs === 0 ? this.nowUs : freeUs, this.nowUs - LATE_US)
      const running = { ...job, startUs, endUs: startUs + this.#workUs(job) }
      this.#running.push(running)
      if (this.#bug === 'answer-early') this.#inbox?.answer(job.ticket, this.#doneReply(running))
    }
  }

  #workUs({ workUs }: Job): number {
    return workUs ?? this.#usualWorkUs()
  }

  #usualWorkUs(): number {
    const { workUs: usual, vary } = this.#options.now
    const mean = eachHas(usual, this.#place)
    return vary ? Math.round(-Math.log(1 - this.#random.next()) * mean) : mean
  }

  #doneReply({ sinceUs, startUs, endUs }: Running): Reply {
    return { type: 'done', server: this.#id, waitedUs: startUs - sinceUs, workedUs: endUs - startUs }
  }

  #send(to: EndpointId, body: Body): void {
    this.output.send.push({ to, message: body })
  }
}
