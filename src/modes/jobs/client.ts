/** The client role: it gives a job to a balancer, and to the next one if that is silent. With `via` it can ask a server itself. */

import { unreachable } from '../../machine/assert.ts'
import type { Control, EndpointId, InspectQuery, Operation, OperationResult } from '../../machine/contract.ts'
import type { Random } from '../../machine/random.ts'
import { reached } from '../../machine/situations.ts'
import { parseDuration } from '../../machine/units.ts'
import { DisklessMachine } from '../diskless.ts'
import { coordinatorIds } from '../mapreduce/coordinator-ids.ts'
import { Request, readSpec, wantsTasks } from '../mapreduce/request.ts'
import type { ClientRoleOptions } from '../mode.ts'
import { Asks } from './asks.ts'
import { balancerIds } from './balancer-ids.ts'
import { type Body, readBody, readReply } from './messages.ts'
import { LiveOptions } from './settings.ts'
import { situations } from './situations.ts'

interface Pending {
  readonly operation: Operation
  attempts: number
  /** One that was asked is silent: the job may be done there. */
  isUnsure: boolean
  callOff(): void
  callOffTimeout(): void
  /** Of a job that the coordinator cuts into tasks. */
  request: Request | null
}

/** What a job without a length of its own has as its value: the setting `work` decides. */
export const USUAL_WORK = 'usual'

export class JobsClient extends DisklessMachine {
  readonly #id: EndpointId
  readonly #options: LiveOptions
  readonly #random: Random
  readonly #balancers: readonly EndpointId[]
  readonly #pending = new Map<number, Pending>()
  /** The balancer that is asked first: clients begin at different ones, and stay while it answers. */
  #first: number
  #asks: Asks | null = null
  /** Tells this life's questions from those of an earlier one. */
  #token = ''

  constructor({ id, settings, random }: ClientRoleOptions) {
    super()
    this.#id = id
    this.#options = new LiveOptions(settings)
    this.#random = random
    this.#balancers = balancerIds(settings)
    this.#first = Number(id.slice(1)) % this.#balancers.length
  }

  inspect({ what }: InspectQuery): unknown {
    return what === 'status' ? { pending: this.#pending.size } : null
  }

  protected override start(life: number): void {
    this.#token = `${this.#id}.${life}.${this.#random.between(0, 0xffffff).toString(36)}`
    this.#asks = new Asks({
      token: this.#token,
      timers: this.timers,
      silenceUs: () => this.#options.now.silenceUs,
      send: (to, body) => this.output.send.push({ to, message: body }),
    })
  }

  protected override receive(from: EndpointId, message: unknown): void {
    const body = readBody(message)
    if (body === undefined || this.#asks?.receive(from, body) !== false) return
    for (const { request } of [...this.#pending.values()]) request?.receive(from, body)
  }

  protected override control(control: Control): void {
    switch (control.type) {
      case 'invoke':
        this.#invoke(control.operation)
        return
      case 'set':
        this.#options.set(control.name, control.value)
        return
      case 'give-up':
        for (const pending of [...this.#pending.values()]) this.#unanswered(pending, 'stopped', 'nobody waits any more')
        return
      case 'chore-done':
      case 'reach':
      case 'nodes':
        return
      default:
        unreachable(control)
    }
  }

  #invoke(operation: Operation): void {
    const callOffTimeout = this.timers.after(operation.timeoutUs, () => this.#unanswered(pending, 'timeout', 'no answer in time'))
    const pending: Pending = { operation, attempts: 0, isUnsure: false, callOff: () => undefined, callOffTimeout, request: null }
    this.#pending.set(operation.id, pending)
    if (operation.f === 'job' && wantsTasks(operation)) this.#request(pending)
    else if (operation.f === 'job') this.#try(pending)
    else if (operation.f === 'get' && operation.via !== undefined) this.#ping(pending, operation.via)
    else this.#end(pending, { outcome: 'fail', code: 'malformed', why: `servers of this mode do jobs, and no ${operation.f}` })
  }

  /** The probe's question: is anybody there? */
  #ping(pending: Pending, to: EndpointId): void {
    pending.attempts++
    pending.callOff =
      this.#asks?.ask(to, { type: 'ping' }, (answer) => {
        if (answer === null) this.#ping(pending, to)
        else this.#end(pending, { outcome: 'ok', value: null, node: to })
      }) ?? pending.callOff
  }

  #request(pending: Pending): void {
    const spec = readSpec(pending.operation, `${this.#token}.job${pending.operation.id}`)
    if (typeof spec === 'string') {
      this.#end(pending, { outcome: 'fail', code: 'malformed', why: spec })
      return
    }
    const request = new Request({
      spec,
      coordinators: coordinatorIds(this.#options.now.coordinator),
      timers: this.timers,
      silenceUs: () => this.#options.now.silenceUs,
      send: (to, message) => this.output.send.push({ to, message }),
      end: (result) => this.#end(pending, result),
    })
    pending.request = request
    pending.callOff = () => request.drop()
  }

  #try(pending: Pending): void {
    const { key, value, via } = pending.operation
    const to = via ?? this.#balancers[this.#first % this.#balancers.length] ?? ''
    pending.attempts++
    const workMs = value === null || value === USUAL_WORK ? null : parseDuration(String(value))
    const job = { type: 'job', name: key, workUs: workMs === null ? null : Math.round(workMs * 1_000) }
    const heard = (answer: Body | null, isUnsure: boolean): void => {
      pending.isUnsure ||= isUnsure
      const reply = answer === null ? undefined : readReply(answer)
      if (reply === undefined) {
        reached(situations.balancerFailover)
        this.#first++
        this.#try(pending)
      } else if (reply.type === 'done') {
        const [waited, worked] = [Math.round(reply.waitedUs / 1_000), Math.round(reply.workedUs / 1_000)]
        const note = `waited ${waited} ms, worked ${worked} ms`
        this.#end(pending, { outcome: 'ok', value: reply.server, node: reply.server, note, facts: { waited, worked } })
      } else {
        const isKnown = !pending.isUnsure && !reply.maybe
        this.#end(pending, { outcome: isKnown ? 'fail' : 'info', code: reply.code, why: reply.why })
      }
    }
    const isAlone = via !== undefined || this.#balancers.length === 1
    pending.callOff = this.#asks?.ask(to, job, heard, isAlone) ?? pending.callOff
  }

  /** Whoever has the job may still do it. */
  #unanswered(pending: Pending, code: string, why: string): void {
    this.#end(pending, { outcome: 'info', code, why })
  }

  #end(pending: Pending, result: Omit<OperationResult, 'id' | 'attempts'>): void {
    pending.callOff()
    pending.callOffTimeout()
    const { id } = pending.operation
    const attempts = pending.request?.attempts ?? pending.attempts
    if (this.#pending.delete(id)) this.output.results.push({ id, attempts, ...result })
  }
}
