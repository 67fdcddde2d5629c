/** A load balancer. It knows the servers only by what it sent to them and heard from them; other balancers it does not know at all. */

import type { Control, EndpointId, InspectQuery } from '../../machine/contract.ts'
import type { Random } from '../../machine/random.ts'
import { reached } from '../../machine/situations.ts'
import { SECOND } from '../../machine/time.ts'
import { DisklessMachine } from '../diskless.ts'
import type { HelperRoleOptions } from '../mode.ts'
import { Asks } from './asks.ts'
import { type Bug, readBug } from './bugs.ts'
import { Inbox, type Ticket } from './inbox.ts'
import { type Body, type Job, type Reply, readBody, readReply } from './messages.ts'
import { Chooser, withSample } from './policies.ts'
import { LiveOptions } from './settings.ts'
import { situations } from './situations.ts'

/** More jobs at one balancer are refused. */
const MOST_JOBS = 2_000
/** A failed job counts as open for so long, where failures count. */
const FAILURE_COUNTS_US = SECOND

interface Task extends Job {
  readonly ticket: Ticket
  readonly tried: Set<EndpointId>
  /** A server that was asked is silent: it may have done the job. */
  isUnsure: boolean
  isOver: boolean
}

interface Peer {
  readonly id: EndpointId
  readonly place: number
  /** Jobs that were sent to it, and that it has not answered. */
  open: number
  /** Failed jobs that still count. */
  failures: number
  /** What it told last. */
  told: number
  latencyUs: number | null
  /** When its last job ended, in whatever way. */
  lastEndUs: number
  isSilent: boolean
}

export interface BalancerStatus {
  readonly role: 'balancer'
  /** Jobs that came and are not answered yet; they wait here, or they are open at a server. */
  readonly jobs: number
  readonly waiting: number
  readonly open: Readonly<Record<EndpointId, number>>
  readonly done: number
  readonly notDone: number
  /** Jobs that a second server had to do. */
  readonly retried: number
  readonly silent: readonly EndpointId[]
}

export class Balancer extends DisklessMachine {
  readonly #id: EndpointId
  readonly #options: LiveOptions
  readonly #bug: Bug
  readonly #random: Random
  readonly #peers: readonly Peer[]
  readonly #chooser: Chooser
  #asks: Asks | null = null
  #inbox: Inbox | null = null
  /** policy=pull: they wait here until a server has room. */
  #queue: Task[] = []
  /** Until when it is busy with jobs that came before, and how many those are. */
  #busyUntilUs = 0
  #atDesk = 0
  #jobs = 0
  #done = 0
  #notDone = 0
  #retried = 0
  #stopAskingLoads: () => void = () => undefined

  constructor({ id, nodes, settings, bug, random }: HelperRoleOptions) {
    super()
    this.#id = id
    this.#options = new LiveOptions(settings)
    this.#bug = readBug(bug)
    this.#random = random
    this.#peers = nodes.map((node, place) => ({
      ...{ id: node, place, open: 0, failures: 0, told: 0 },
      ...{ latencyUs: null, lastEndUs: 0, isSilent: false },
    }))
    this.#chooser = new Chooser(nodes.length, random)
  }

  inspect({ what }: InspectQuery): unknown {
    if (what !== 'status') return null
    const status: BalancerStatus = {
      role: 'balancer',
      jobs: this.#jobs,
      waiting: this.#atDesk + this.#queue.length,
      open: Object.fromEntries(this.#peers.map(({ id, open }) => [id, open])),
      done: this.#done,
      notDone: this.#notDone,
      retried: this.#retried,
      silent: this.#peers.flatMap(({ id, isSilent }) => (isSilent ? [id] : [])),
    }
    return status
  }

  protected override start(life: number): void {
    this.#asks = new Asks({
      token: `${this.#id}.${life}.${this.#random.between(0, 0xffffff).toString(36)}`,
      timers: this.timers,
      silenceUs: () => this.#options.now.silenceUs,
      send: (to, body) => this.#send(to, body),
    })
    this.#inbox = new Inbox(life, (to, body) => this.#send(to, body))
    for (const peer of this.#peers) peer.lastEndUs = this.nowUs
    this.#askLoads()
  }

  protected override control(control: Control): void {
    if (control.type !== 'set') return
    this.#options.set(control.name, control.value)
    // Otherwise old loads would count until the old interval is over.
    if (control.name === 'counts' || control.name === 'told-every') this.#askLoads()
    this.#handOut()
  }

  protected override receive(from: EndpointId, raw: unknown): void {
    const body = readBody(raw)
    if (body === undefined) return
    const peer = this.#peers.find(({ id }) => id === from)
    if (peer?.isSilent === true) reached(situations.serverBack)
    if (peer !== undefined) peer.isSilent = false
    if (this.#asks?.receive(from, body) !== false) {
      this.#handOut()
      return
    }
    if (body.type === 'ping') {
      this.#send(from, { type: 'here', load: this.#jobs, re: body.id })
      return
    }
    const job = this.#inbox?.take(from, body)
    if (job == null) return
    const task: Task = { ...job, tried: new Set(), isUnsure: false, isOver: false }
    this.#jobs++
    if (this.#jobs > MOST_JOBS) this.#refuse(task, { code: 'overloaded', why: `${this.#id} has ${MOST_JOBS} jobs already` })
    else this.#handle(task)
  }

  /** To pass on a job is work too: one after the other. */
  #handle(task: Task): void {
    const { nowUs } = this
    this.#busyUntilUs = Math.max(this.#busyUntilUs, nowUs) + this.#options.now.dispatchUs
    if (this.#busyUntilUs === nowUs) {
      this.#queue.push(task)
      this.#handOut()
      return
    }
    this.#atDesk++
    this.timers.after(this.#busyUntilUs - nowUs, () => {
      this.#atDesk--
      this.#queue.push(task)
      this.#handOut()
    })
  }

  /** As many as there are servers for. Only with policy=pull does a job wait here for one. */
  #handOut(): void {
    while (this.#queue.length > 0) {
      const task = this.#queue[0] as Task
      const left = this.#peers.filter(({ id }) => !task.tried.has(id))
      const awake = left.filter(({ isSilent }) => !isSilent)
      const able = awake.length > 0 ? awake : left
      const { policy, slots } = this.#options.now
      const free = policy === 'pull' ? able.filter(({ open, failures }) => open + failures < slots) : able
      if (free.length === 0 && able.length > 0) {
        reached(situations.pullWaits)
        return
      }
      if (awake.length === 0) reached(situations.onlySilentLeft)
      this.#queue.shift()
      const chosen = this.#chooser.choose(free.map(this.#candidate), this.#options.now)
      const peer = free.find(({ id }) => id === chosen?.id)
      if (peer === undefined) this.#refuse(task, { code: 'no-server', why: 'no server is left to ask' })
      else this.#pass(task, peer)
    }
  }

  readonly #candidate = ({ id, place, open, failures, told, latencyUs, lastEndUs }: Peer) => ({
    ...{ id, place, latencyUs, idleUs: open > 0 ? 0 : this.nowUs - lastEndUs },
    open: (this.#options.now.counts === 'told' ? told : open) + failures,
  })

  #pass(task: Task, peer: Peer): void {
    const sinceUs = this.nowUs
    const { idleUs } = this.#candidate(peer)
    task.tried.add(peer.id)
    peer.open++
    const { name, workUs } = task
    this.#asks?.ask(peer.id, { type: 'job', name, workUs }, (answer, isUnsure) => {
      const reply = answer === null ? undefined : readReply(answer)
      if (reply !== undefined || this.#bug !== 'count-leaks') peer.open--
      peer.lastEndUs = this.nowUs
      if (task.isOver) return
      task.isUnsure ||= isUnsure && reply?.type !== 'done'
      if (reply === undefined) this.#isSilent(peer)
      if (reply?.type !== 'done') {
        this.#failed(task, peer, reply ?? { code: 'no-server', why: `${peer.id} does not answer` })
        return
      }
      peer.latencyUs = withSample(peer.latencyUs, this.nowUs - sinceUs, idleUs)
      this.#done++
      this.#end(task, reply)
    })
  }

  #failed(task: Task, peer: Peer, reason: Pick<Extract<Reply, { type: 'not-done' }>, 'code' | 'why'>): void {
    if (reason.code === 'failed' && this.#options.now.countsFailures) {
      reached(situations.failureCounted)
      peer.failures++
      this.timers.after(FAILURE_COUNTS_US, () => {
        peer.failures--
        this.#handOut()
      })
    }
    if (this.#bug === 'retry-all' && task.tried.size < this.#peers.length) {
      for (const other of this.#peers) if (!task.tried.has(other.id)) this.#pass(task, other)
      return
    }
    if (task.tried.size >= Math.min(this.#options.now.tries, this.#peers.length)) {
      reached(situations.triesExhausted)
      this.#refuse(task, reason)
      return
    }
    reached(situations.jobRetried)
    this.#retried++
    this.#queue.unshift(task)
    this.#handOut()
  }

  /** It is passed over until it answers again. */
  #isSilent(peer: Peer): void {
    if (peer.isSilent) return
    reached(situations.serverSilent)
    peer.isSilent = true
    const ping = (): void => {
      if (!peer.isSilent) return
      this.#send(peer.id, { type: 'ping', id: 'ping' })
      this.timers.after(this.#options.now.silenceUs / 4, ping)
    }
    ping()
  }

  #refuse(task: Task, { code, why }: Pick<Extract<Reply, { type: 'not-done' }>, 'code' | 'why'>): void {
    if (task.isUnsure) reached(situations.unsureRefusal)
    this.#notDone++
    this.#end(task, { type: 'not-done', code, why, maybe: task.isUnsure && this.#bug !== 'sure-of-silence' })
  }

  #end(task: Task, reply: Reply): void {
    task.isOver = true
    this.#jobs--
    this.#inbox?.answer(task.ticket, reply)
  }

  /** counts=told: every server is asked how many jobs it has, and until the next time that is all the balancer knows. */
  #askLoads(): void {
    const { counts, toldEveryUs } = this.#options.now
    if (counts === 'told')
      for (const peer of this.#peers) {
        this.#asks?.ask(peer.id, { type: 'ping' }, (answer) => {
          if (typeof answer?.load === 'number') peer.told = answer.load
        })
      }
    this.#stopAskingLoads()
    this.#stopAskingLoads = this.timers.after(toldEveryUs, () => this.#askLoads())
  }

  #send(to: EndpointId, body: Body): void {
    this.output.send.push({ to, message: body })
  }
}
