/**
 * Questions to other endpoints. A question is asked again until it is answered, or until the other one has been silent for too long. Each names the
 * life of the other one that it is for: a late copy of it must do nothing after a restart.
 */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import type { Timers } from '../timers.ts'
import type { Body } from './messages.ts'
import { situations } from './situations.ts'

interface Waiting {
  readonly to: EndpointId
  readonly body: Body
  readonly sinceUs: number
  readonly forever: boolean
  /** The other one began another life while it had the question: what it did before, nobody knows. */
  isUnsure: boolean
  life: number | null
  done(answer: Body | null, isUnsure: boolean): void
  callOff(): void
}

export interface AsksOptions {
  /** Tells this life's questions from those of an earlier one. */
  readonly token: string
  readonly timers: Timers
  /** How long another one may be silent. */
  silenceUs(): number
  send(to: EndpointId, body: Body): void
}

export class Asks {
  readonly #options: AsksOptions
  readonly #waiting = new Map<string, Waiting>()
  readonly #heardUs = new Map<EndpointId, number>()
  readonly #lives = new Map<EndpointId, number>()
  #asked = 0

  constructor(options: AsksOptions) {
    this.#options = options
  }

  /**
   * `done` runs later, with null for silence; `forever`: silence ends nothing, since there is nobody else to ask. The function returned calls the
   * question off.
   */
  ask(to: EndpointId, body: Body, done: Waiting['done'], forever = false): () => void {
    const id = `${this.#options.token}.${++this.#asked}`
    const sinceUs = this.#options.timers.nowUs
    const life = this.#lives.get(to) ?? null
    const waiting: Waiting = { to, body, sinceUs, forever, isUnsure: false, life, done, callOff: () => undefined }
    this.#waiting.set(id, waiting)
    this.#send(id, waiting)
    return () => this.#end(id, waiting)
  }

  /** True if it was an answer, to a question that still waits or not. */
  receive(from: EndpointId, body: Body): boolean {
    if (typeof body.re !== 'string') return false
    this.#heardUs.set(from, this.#options.timers.nowUs)
    const waiting = this.#waiting.get(body.re)
    if (waiting === undefined || waiting.to !== from || body.type === 'got') return true
    if (body.type === 'other-life') this.#retell(body.re, waiting, Number(body.life))
    else {
      this.#end(body.re, waiting)
      waiting.done(body, waiting.isUnsure)
    }
    return true
  }

  /** To the life that the other one has now. It may have had the question in the one before. */
  #retell(id: string, waiting: Waiting, life: number): void {
    if (!Number.isSafeInteger(life) || life <= (waiting.life ?? 0)) return
    if (waiting.life !== null) {
      reached(situations.restartedUnderRequest)
      waiting.isUnsure = true
    }
    waiting.life = life
    this.#lives.set(waiting.to, Math.max(life, this.#lives.get(waiting.to) ?? 0))
    waiting.callOff()
    this.#send(id, waiting)
  }

  #send(id: string, waiting: Waiting): void {
    const { timers, silenceUs, send } = this.#options
    const { to, body, life } = waiting
    send(to, { ...body, id, life: life ?? 0 })
    waiting.callOff = timers.after(silenceUs() / 2, () => {
      const heardUs = Math.max(waiting.sinceUs, this.#heardUs.get(to) ?? 0)
      if (waiting.forever || timers.nowUs - heardUs < silenceUs()) this.#send(id, waiting)
      else {
        this.#end(id, waiting)
        waiting.done(null, true)
      }
    })
  }

  #end(id: string, waiting: Waiting): void {
    this.#waiting.delete(id)
    waiting.callOff()
  }
}
