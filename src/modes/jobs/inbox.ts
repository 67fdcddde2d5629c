/** Jobs that come in at a server or a balancer. A job that its asker repeats counts once, and gets the answer that it got before. */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { BoundedMap } from '../bounded-map.ts'
import { type Body, type Job, type Reply, readJob } from './messages.ts'
import { situations } from './situations.ts'

/** Of the newest answers so many are known, in case one was lost. */
const MOST_ANSWERS = 8_192

/** Who asked, and the name of the question. */
export interface Ticket {
  readonly from: EndpointId
  readonly id: string
}

export class Inbox {
  readonly #life: number
  readonly #send: (to: EndpointId, body: Body) => void
  readonly #remembers: boolean
  readonly #inHand = new Set<string>()
  readonly #answered = new BoundedMap<string, Reply>(MOST_ANSWERS)

  /** `remembers` false: a known-bad variant that takes each repeated question for a new one. */
  constructor(life: number, send: (to: EndpointId, body: Body) => void, remembers = true) {
    this.#life = life
    this.#send = send
    this.#remembers = remembers
  }

  /** A new job, or null where nothing is to do any more. */
  take(from: EndpointId, body: Body): (Job & { readonly ticket: Ticket }) | null {
    const { id } = body
    const job = body.type === 'job' ? readJob(body) : undefined
    if (typeof id !== 'string' || id.length > 96 || job === undefined) return null
    if (body.life !== this.#life) {
      this.#send(from, { type: 'other-life', life: this.#life, re: id })
      return null
    }
    const name = `${from} ${id}`
    const answer = this.#answered.get(name)
    if (this.#remembers && answer !== undefined) {
      reached(situations.repeatAnswered)
      this.#send(from, { ...answer, re: id })
    } else if (this.#remembers && this.#inHand.has(name)) {
      reached(situations.repeatInProgress)
      this.#send(from, { type: 'got', re: id })
    } else {
      this.#inHand.add(name)
      return { ...job, ticket: { from, id } }
    }
    return null
  }

  answer({ from, id }: Ticket, reply: Reply): void {
    const name = `${from} ${id}`
    this.#inHand.delete(name)
    this.#answered.keep(name, reply)
    this.#send(from, { ...reply, re: id })
  }
}
