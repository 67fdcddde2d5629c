/** A load balancer with retries and passive health checks. It knows the servers only from its own traffic, and shares no state. */
import type { Control, EndpointId, InspectQuery } from '../../../protocol/machine.ts'
import type { HelperMachineOptions } from '../../../protocol/mode.ts'
import type { Random } from '../../../protocol/random.ts'
import { reached } from '../../../protocol/situations.ts'
import { SECOND } from '../../../protocol/time.ts'
import { DisklessMachine } from '../../shared/diskless-machine.ts'
import { type JobsBug, parseJobsBug } from '../bugs.ts'
import { type JobReply, type JobRequest, parseJobReply, parseRpcBody, type RpcBody } from '../rpc/messages.ts'
import { RpcCaller } from '../rpc/rpc-caller.ts'
import { JobInbox, type ReplyAddress } from '../rpc/rpc-receiver.ts'
import { LiveJobsOptions } from '../settings.ts'
import { situations } from '../situations.ts'
import { ServerPicker, updateEwma } from './balancing-policies.ts'
import { relayProbe } from './probe-relay.ts'

/** Maximum number of unanswered jobs at one balancer; further jobs are refused as overloaded. */
const MAX_JOBS = 2_000
/** With the setting `failures=count`, how long a failed job keeps counting towards its server's load. */
const FAILURE_PENALTY_US = SECOND

interface BalancedJob extends JobRequest {
  readonly ticket: ReplyAddress
  readonly tried: Set<EndpointId>
  /** Whether a server timed out or restarted during an attempt, so that the job may have been executed. */
  isIndeterminate: boolean
  isOver: boolean
}

interface Upstream {
  readonly id: EndpointId
  readonly place: number
  open: number
  /** Number of recently failed jobs that still count towards this server's load. */
  failures: number
  /** The load that the server last reported. It is used with the setting `counts=told`, where the balancer polls the servers. */
  told: number
  latencyUs: number | null
  /** When the server's last job ended, successfully or not. */
  lastEndUs: number
  isSilent: boolean
}

export interface BalancerStatus {
  readonly role: 'balancer'
  /** Number of jobs accepted and not yet answered, whether queued here or open at a server. */
  readonly jobs: number
  readonly waiting: number
  readonly open: Readonly<Record<EndpointId, number>>
  readonly done: number
  readonly notDone: number
  readonly retried: number
  readonly silent: readonly EndpointId[]
  /** The servers that got the latest jobs, oldest first. */
  readonly chosen: readonly EndpointId[]
}

const MAX_CHOSEN = 10

export class LoadBalancer extends DisklessMachine {
  readonly #id: EndpointId
  readonly #options: LiveJobsOptions
  readonly #bug: JobsBug
  readonly #random: Random
  readonly #servers: readonly EndpointId[]
  readonly #upstreams: readonly Upstream[]
  readonly #picker: ServerPicker
  #rpc: RpcCaller | null = null
  #inbox: JobInbox | null = null
  /** Jobs waiting to be sent to a server. They wait here only with `policy=pull`, until a server has a free slot. */
  #queue: BalancedJob[] = []
  /** When the balancer will be free again. It handles accepted jobs one at a time, and each takes the simulated time set by `dispatch`. */
  #busyUntilUs = 0
  #awaitingDispatch = 0
  #jobs = 0
  #done = 0
  #notDone = 0
  #retried = 0
  #chosen: readonly EndpointId[] = []
  #cancelLoadPoll: () => void = () => undefined

  constructor({ id, nodes, settings, bug, random }: HelperMachineOptions) {
    super()
    this.#id = id
    this.#options = new LiveJobsOptions(settings)
    this.#bug = parseJobsBug(bug)
    this.#random = random
    this.#servers = nodes
    this.#upstreams = nodes.map((node, place) => ({
      ...{ id: node, place, open: 0, failures: 0, told: 0 },
      ...{ latencyUs: null, lastEndUs: 0, isSilent: false },
    }))
    this.#picker = new ServerPicker(nodes.length, random)
  }

  shownState(): object {
    const { role, jobs, waiting, open, silent } = this.inspect({ what: 'status' }) as BalancerStatus
    return { role, jobs, waiting, open, silent }
  }

  inspect({ what }: InspectQuery): unknown {
    if (what !== 'status') return null
    const status: BalancerStatus = {
      role: 'balancer',
      jobs: this.#jobs,
      waiting: this.#awaitingDispatch + this.#queue.length,
      open: Object.fromEntries(this.#upstreams.map(({ id, open }) => [id, open])),
      done: this.#done,
      notDone: this.#notDone,
      retried: this.#retried,
      silent: this.#upstreams.flatMap(({ id, isSilent }) => (isSilent ? [id] : [])),
      chosen: this.#chosen,
    }
    return status
  }

  protected override start(incarnation: number): void {
    this.#rpc = new RpcCaller({
      token: `${this.#id}.${incarnation}.${this.#random.between(0, 0xffffff).toString(36)}`,
      timers: this.timers,
      silenceUs: () => this.#options.now.silenceUs,
      send: (to, body) => this.#send(to, body),
    })
    this.#inbox = new JobInbox(incarnation, (to, body) => this.#send(to, body))
    for (const upstream of this.#upstreams) upstream.lastEndUs = this.nowUs
    this.#pollLoads()
  }

  protected override control(control: Control): void {
    if (control.type !== 'set') return
    this.#options.set(control.name, control.value)
    // When a polling setting changes, poll the servers' loads at once, or stale loads would be used until the old interval ends.
    if (control.name === 'counts' || control.name === 'told-every') this.#pollLoads()
    this.#dispatch()
  }

  protected override receive(from: EndpointId, raw: unknown): void {
    const body = parseRpcBody(raw)
    if (body === undefined) return
    const relayed = relayProbe(from, body, this.#servers)
    if (relayed !== null) {
      this.output.send.push(...relayed)
      return
    }
    const upstream = this.#upstreams.find(({ id }) => id === from)
    if (upstream?.isSilent === true) reached(situations.serverBack)
    if (upstream !== undefined) upstream.isSilent = false
    if (this.#rpc?.receive(from, body) !== false) {
      this.#dispatch()
      return
    }
    if (body.type === 'ping') {
      this.#send(from, { type: 'here', load: this.#jobs, re: body.id })
      return
    }
    const job = this.#inbox?.accept(from, body)
    if (job == null) return
    const task: BalancedJob = { ...job, tried: new Set(), isIndeterminate: false, isOver: false }
    this.#jobs++
    if (this.#jobs > MAX_JOBS) this.#refuse(task, { code: 'overloaded', why: `${this.#id} has ${MAX_JOBS} jobs already` })
    else this.#admit(task)
  }

  /** Queues a job after the `dispatch` delay, which models the balancer's own serial work per job. */
  #admit(task: BalancedJob): void {
    const { nowUs } = this
    this.#busyUntilUs = Math.max(this.#busyUntilUs, nowUs) + this.#options.now.dispatchUs
    if (this.#busyUntilUs === nowUs) {
      this.#queue.push(task)
      this.#dispatch()
      return
    }
    this.#awaitingDispatch++
    this.timers.after('dispatch', this.#busyUntilUs - nowUs, () => {
      this.#awaitingDispatch--
      this.#queue.push(task)
      this.#dispatch()
    })
  }

  /** Sends queued jobs to servers until the queue is empty or, with `policy=pull`, no slot is free. */
  #dispatch(): void {
    while (this.#queue.length > 0) {
      const task = this.#queue[0] as BalancedJob
      const untried = this.#upstreams.filter(({ id }) => !task.tried.has(id))
      const healthy = untried.filter(({ isSilent }) => !isSilent)
      const eligible = healthy.length > 0 ? healthy : untried
      const { policy, slots } = this.#options.now
      const free = policy === 'pull' ? eligible.filter(({ open, failures }) => open + failures < slots) : eligible
      if (free.length === 0 && eligible.length > 0) {
        reached(situations.pullWaits)
        return
      }
      if (healthy.length === 0) reached(situations.onlySilentLeft)
      this.#queue.shift()
      const chosen = this.#picker.pick(free.map(this.#toCandidate), this.#options.now)
      const upstream = free.find(({ id }) => id === chosen?.id)
      if (upstream === undefined) this.#refuse(task, { code: 'no-server', why: 'the balancer has no server left that could take the job' })
      else this.#forward(task, upstream)
    }
  }

  readonly #toCandidate = ({ id, place, open, failures, told, latencyUs, lastEndUs }: Upstream) => ({
    ...{ id, place, latencyUs, idleUs: open > 0 ? 0 : this.nowUs - lastEndUs },
    open: (this.#options.now.counts === 'told' ? told : open) + failures,
  })

  #forward(task: BalancedJob, upstream: Upstream): void {
    const sinceUs = this.nowUs
    const { idleUs } = this.#toCandidate(upstream)
    task.tried.add(upstream.id)
    upstream.open++
    this.#chosen = [...this.#chosen, upstream.id].slice(-MAX_CHOSEN)
    const { name, workUs } = task
    this.#rpc?.call(upstream.id, { type: 'job', name, workUs }, (response, isIndeterminate) => {
      const reply = response === null ? undefined : parseJobReply(response)
      if (reply !== undefined || this.#bug !== 'count-leaks') upstream.open--
      upstream.lastEndUs = this.nowUs
      if (task.isOver) return
      task.isIndeterminate ||= isIndeterminate && reply?.type !== 'done'
      if (reply === undefined) this.#markDown(upstream)
      if (reply?.type !== 'done') {
        this.#onAttemptFailed(task, upstream, reply ?? { code: 'no-server', why: `${upstream.id} does not answer` })
        return
      }
      upstream.latencyUs = updateEwma(upstream.latencyUs, this.nowUs - sinceUs, idleUs)
      this.#done++
      this.#finish(task, reply)
    })
  }

  #onAttemptFailed(task: BalancedJob, upstream: Upstream, reason: Pick<Extract<JobReply, { type: 'not-done' }>, 'code' | 'why'>): void {
    if (reason.code === 'failed' && this.#options.now.countsFailures) {
      reached(situations.failureCounted)
      upstream.failures++
      this.timers.after('failure-penalty', FAILURE_PENALTY_US, () => {
        upstream.failures--
        this.#dispatch()
      })
    }
    if (this.#bug === 'retry-all' && task.tried.size < this.#upstreams.length) {
      for (const other of this.#upstreams) if (!task.tried.has(other.id)) this.#forward(task, other)
      return
    }
    if (task.tried.size >= Math.min(this.#options.now.tries, this.#upstreams.length)) {
      reached(situations.triesExhausted)
      this.#refuse(task, reason)
      return
    }
    reached(situations.jobRetried)
    this.#retried++
    this.#queue.unshift(task)
    this.#dispatch()
  }

  /** Ejects a server from load balancing, and pings it until it replies again. */
  #markDown(upstream: Upstream): void {
    if (upstream.isSilent) return
    reached(situations.serverSilent)
    upstream.isSilent = true
    const ping = (): void => {
      if (!upstream.isSilent) return
      this.#send(upstream.id, { type: 'ping', id: 'ping' })
      this.timers.after('ping', this.#options.now.silenceUs / 4, ping)
    }
    ping()
  }

  #refuse(task: BalancedJob, { code, why }: Pick<Extract<JobReply, { type: 'not-done' }>, 'code' | 'why'>): void {
    if (task.isIndeterminate) reached(situations.unsureRefusal)
    this.#notDone++
    this.#finish(task, { type: 'not-done', code, why, maybe: task.isIndeterminate && this.#bug !== 'sure-of-silence' })
  }

  #finish(task: BalancedJob, reply: JobReply): void {
    task.isOver = true
    this.#jobs--
    this.#inbox?.reply(task.ticket, reply)
  }

  /** With the setting `counts=told`, asks every server for its load. The balancer uses these values until the next poll. */
  #pollLoads(): void {
    const { counts, toldEveryUs } = this.#options.now
    if (counts === 'told')
      for (const upstream of this.#upstreams) {
        this.#rpc?.call(upstream.id, { type: 'ping' }, (response) => {
          if (typeof response?.load === 'number') upstream.told = response.load
        })
      }
    this.#cancelLoadPoll()
    this.#cancelLoadPoll = this.timers.after('poll-loads', toldEveryUs, () => this.#pollLoads())
  }

  #send(to: EndpointId, body: RpcBody): void {
    this.output.send.push({ to, message: body })
  }
}
