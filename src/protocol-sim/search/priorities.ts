/**
 * Orders messages by random priorities, as in PCT (Burckhardt et al., ASPLOS 2010) and partial-order sampling (Yuan et al., CAV 2018).
 * A message with a low priority is overtaken by whole operations. A new random choice for each step would almost never delay it so long.
 */
import type { Random } from '../../protocol/random.ts'
import type { Packet } from '../engine/types.ts'

export class Priorities {
  /** The priority of the next move, from 0 to 1. Messages below it wait for that move. */
  ofMove = 0
  readonly #random: Random
  readonly #ofPackets = new Map<Packet, number>()

  constructor(random: Random) {
    this.#random = random
  }

  /** Returns the position of the message that arrives next, or -1 if the move comes first. A duplicate gets a new priority. */
  next(packets: readonly Packet[]): number {
    let first = -1
    let highest = this.ofMove
    for (const [at, packet] of packets.entries()) {
      const priority = this.#ofPackets.get(packet) ?? this.#draw(packet)
      if (priority < highest) continue
      first = at
      highest = priority
    }
    if (first >= 0) this.#ofPackets.delete(packets[first] as Packet)
    return first
  }

  #draw(packet: Packet): number {
    const priority = this.#random.next()
    this.#ofPackets.set(packet, priority)
    return priority
  }
}
