/**
 * One that lost its disk does not vote until the others have taken it in anew. If all have lost theirs, nobody is left to do that. Then they begin as if
 * there had never been any of them, which is right only if they were without their disks all at one time.
 *
 * Each tells the others in which life it lost its disk, and what it has heard from them. Who reads its own loss in the words of another one knows that
 * this one was without its disk at a time when it had lost its own already. Neither can have been taken in since, as that needs two that remember. Once
 * it has read that from all others, nobody remembers anything.
 */
import type { EndpointId, Message } from '../../machine/contract.ts'

export interface Loss extends Message {
  readonly type: 'council-lost'
  readonly lostIn: number
  readonly heard: readonly (readonly [EndpointId, number])[]
  /** It is without its disk still. False: it only answers one that is. */
  readonly asks: boolean
}

export class Founding {
  readonly #id: EndpointId
  readonly #others: readonly EndpointId[]
  readonly #heard = new Map<EndpointId, number>()
  /** They read of its loss before they said this. */
  readonly #sure = new Set<EndpointId>()
  /** What it said when it began anew: those that have not heard it yet still need it. */
  #last: Loss | null = null

  constructor(id: EndpointId, helpers: readonly EndpointId[]) {
    this.#id = id
    this.#others = helpers.filter((other) => other !== id)
  }

  /** `lostIn`: the life in which the disk was lost; 0: it remembers. Null: there is nothing to say. */
  words(lostIn: number): Loss | null {
    return lostIn === 0 ? this.#last : { type: 'council-lost', lostIn, heard: [...this.#heard], asks: true }
  }

  /**
   * The answer of a member that has its disk to one that lost it. `isBlank`: it has no entry and no vote, so it remembers as little as one without a
   * disk. That is so after it began anew and restarted before the others had heard of it; they would otherwise wait for ever.
   */
  answer(to: EndpointId, { lostIn }: Loss, isBlank: boolean): Loss | null {
    return isBlank ? { type: 'council-lost', lostIn: 0, heard: [[to, lostIn]], asks: false } : this.#last
  }

  /** True: all have lost their disks, and it may begin anew. */
  hear(from: EndpointId, { lostIn, heard }: Loss, ownLoss: number): boolean {
    if (ownLoss === 0 || !this.#others.includes(from)) return false
    this.#heard.set(from, Math.max(lostIn, this.#heard.get(from) ?? 0))
    if (heard.some(([id, life]) => id === this.#id && life === ownLoss)) this.#sure.add(from)
    if (this.#sure.size < this.#others.length) return false
    this.#last = { type: 'council-lost', lostIn: ownLoss, heard: [...this.#heard], asks: false }
    return true
  }
}

export function readLoss(raw: unknown): Loss | null {
  const { type, lostIn, heard, asks } = (raw ?? {}) as Partial<Loss>
  const isPair = (pair: unknown): boolean => Array.isArray(pair) && typeof pair[0] === 'string' && Number.isSafeInteger(pair[1])
  if (type !== 'council-lost' || typeof asks !== 'boolean' || !Number.isSafeInteger(lostIn)) return null
  return Array.isArray(heard) && heard.every(isPair) ? (raw as Loss) : null
}
