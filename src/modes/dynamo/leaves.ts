/**
 * A node leaves by itself: it records that, hands over what it keeps, and is done when nobody needs it any more. It goes on with that
 * whether or not somebody still waits for the answer, and after a restart too.
 */

import type { EndpointId } from '../../machine/contract.ts'
import { byNumber, isNode } from '../../machine/ids.ts'
import { reached } from '../../machine/situations.ts'
import type { Departure } from '../mode.ts'
import type { Gossip } from './gossip.ts'
import type { Answer, House } from './house.ts'
import { joinedAt } from './map-history.ts'
import type { NodeMap } from './membership.ts'
import { refuse, refuseGone } from './refusal.ts'
import { lastToLeave } from './ring/history.ts'
import { situations } from './situations.ts'

/** How often a leaver looks whether it has handed everything over. */
const LOOK_US = 50_000
/** Clients that wait for one leave; more are not answered. */
const MOST_WAITING = 64
const GOODBYE_US = 100_000
const GOODBYE_PATIENCE_US = 500_000
/** Who still waits for something from here after so long can get it elsewhere. */
const LONGEST_GOODBYE_US = 15_000_000

export class Leaves {
  readonly #house: House
  readonly #map: NodeMap
  readonly #gossip: Gossip
  #waiting: Answer[] = []
  /** `leaving`: it still looks whether it is done. `gone`: it is, and was told so. */
  #state: 'none' | 'leaving' | 'gone' = 'none'
  /** Whoever answers knows of its own leave, and needs it no more. */
  #isTold = true
  /** Members that have not said so. */
  #untold: readonly EndpointId[] = []

  constructor(house: House, map: NodeMap, gossip: Gossip) {
    this.#house = house
    this.#map = map
    this.#gossip = gossip
    map.onBegin(() => {
      if (this.#hasLeft) reached(situations.leaveResumed)
      this.#follow()
    })
    map.onChange(() => this.#follow())
  }

  /** Null for a member, and for a node that never was one. */
  get departure(): Departure | null {
    if (this.#state === 'none') return null
    const done = this.#state === 'gone'
    return { done, waitsFor: done ? [] : [...new Set([...this.#house.transfers.waitsFor, ...this.#untold])].sort(byNumber) }
  }

  /** `joined`: when the node joined that is to leave, as who asks knows it; null: whenever that was. */
  leave(from: EndpointId, joined: number | null, answer: Answer): void {
    const { id } = this.#house
    const { members } = this.#map.ring
    if (!members.includes(id)) {
      if (isNode(from)) this.#tellOther(answer)
      else if (this.#state === 'leaving') this.#wait(answer)
      else refuseGone(answer, id, this.#map)
      return
    }
    if (joined !== null && joinedAt(this.#map.history, id) > joined) {
      this.#refuseBack(answer)
      return
    }
    if (members.length === 1) {
      refuse(answer, `${id} is the last node of the ring`)
      return
    }
    if (this.#map.change('leave', id) === null) {
      refuse(answer, 'the map is full')
      return
    }
    reached(situations.leaveRecorded)
    this.#gossip.spread()
    if (isNode(from)) this.#tellOther(answer)
    else this.#wait(answer)
  }

  /** It belonged to the ring, and does not now. */
  get #hasLeft(): boolean {
    const { id } = this.#house
    return this.#map.history.some(({ node }) => node === id) && !this.#map.ring.members.includes(id)
  }

  get #isEmpty(): boolean {
    return this.#isTold && this.#house.transfers.outgoing === 0 && this.#house.hints.count() === 0
  }

  /** By its own word, by what it hears, or by what its disk says: once it is out it begins to hand over, and once it is back it stops. */
  #follow(): void {
    if (lastToLeave(this.#map.history) === this.#house.id) this.#house.after(0, () => this.#stay())
    if (this.#hasLeft === (this.#state !== 'none')) return
    if (!this.#hasLeft) {
      this.#end('none')
      return
    }
    this.#state = 'leaving'
    this.#isTold = false
    this.#house.after(0, () => this.#sayGoodbye(this.#house.nowUs + LONGEST_GOODBYE_US))
    this.#look()
  }

  /** Others left at the same time, and what all of them kept has to be somewhere. */
  #stay(): void {
    const { id } = this.#house
    if (lastToLeave(this.#map.history) !== id) return
    for (const answer of this.#waiting.splice(0)) refuse(answer, `${id} is the last node of the ring`)
    if (this.#map.change('join', id) !== null) this.#gossip.spread()
  }

  /** Another node asks for somebody: it is answered at once, and asks again. */
  #tellOther(answer: Answer): void {
    answer({ type: 'leaving', left: this.#state === 'gone', history: this.#map.history }, this.#map.position)
  }

  #wait(answer: Answer): void {
    if (this.#waiting.length < MOST_WAITING) this.#waiting.push(answer)
    else this.#house.drop('too-many-wait-for-leave')
  }

  #look(): void {
    this.#house.after(LOOK_US, () => {
      if (this.#state !== 'leaving') return
      if (this.#isEmpty) this.#end('gone')
      else this.#look()
    })
  }

  #end(state: 'none' | 'gone'): void {
    this.#state = state
    const waiting = this.#waiting
    this.#waiting = []
    for (const answer of waiting) {
      if (state === 'gone') answer({ type: 'changed', node: this.#house.id, history: this.#map.history }, this.#map.position)
      else this.#refuseBack(answer)
    }
  }

  #refuseBack(answer: Answer): void {
    refuse(answer, `${this.#house.id} joined again meanwhile`, true)
  }

  /** Until every member that answers knows, and none of them waits for something from here. */
  #sayGoodbye(untilUs: number): void {
    const house = this.#house
    const { peers } = house.membership
    if (this.#state !== 'leaving') return
    const up = peers.filter((peer) => house.detector.isUp(peer))
    const [known, waiting] = [new Set<EndpointId>(), new Set<EndpointId>()]
    let open = up.length
    const ended = (): void => {
      this.#isTold = peers.length === 0 || (known.size > 0 && (waiting.size === 0 || house.nowUs > untilUs))
      this.#untold = this.#isTold ? [] : known.size === 0 ? peers : [...waiting]
      if (!this.#isTold) house.after(GOODBYE_US, () => this.#sayGoodbye(untilUs))
    }
    if (open === 0) ended()
    for (const peer of up) {
      house.ask(peer, { type: 'goodbye' }, GOODBYE_PATIENCE_US, (said) => {
        if (said?.known === true) known.add(peer)
        if (said?.known === false) this.#gossip.with(peer)
        if (said !== null && (said.known !== true || said.waits === true)) waiting.add(peer)
        if (--open === 0) ended()
      })
    }
  }
}
