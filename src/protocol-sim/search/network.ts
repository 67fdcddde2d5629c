/** The messages of a guided run that have not arrived, and the faults that hold them back. */
import type { Random } from '../../protocol/random.ts'
import type { Input, Packet } from '../engine/types.ts'

/** A set of processes has one bit for each. In a cluster of more than 32, some share a bit, and so share their network faults. */
export const EVERYONE = -1

export function setOf(processes: readonly number[]): number {
  return processes.reduce((set, process) => set | (1 << process), 0)
}

export function has(set: number, process: number): boolean {
  return ((set >> process) & 1) === 1
}

export interface NetworkFaults {
  /** For each receiver, the set of senders whose messages are held. */
  readonly cut: readonly number[]
  /** The servers that the newest partition left out, and those whose timers wait. */
  readonly outside: number
  readonly paused: number
}

export const HEALED: NetworkFaults = { cut: [], outside: 0, paused: 0 }

/** The probability that a full list loses a message of the new one's type. Heartbeats would otherwise push out all rare messages. */
const SAME_TYPE_EVICTION = 0.9

export class Network {
  /** The messages that arrive before any time passes, unless a fault holds them. */
  ready: Packet[]
  /** The messages that arrive much later, or never. */
  held: Packet[]
  faults: NetworkFaults
  /** Infinity if the network must lose nothing. */
  readonly #maxHeld: number

  constructor(ready: Packet[], held: Packet[], faults: NetworkFaults, maxHeld: number) {
    this.ready = ready
    this.held = held
    this.faults = faults
    this.#maxHeld = maxHeld
  }

  copy(): Network {
    return new Network(this.ready.slice(), this.held.slice(), this.faults, this.#maxHeld)
  }

  blocks({ from, to }: Input): boolean {
    return has(this.faults.cut[to] ?? 0, from)
  }

  hold(packet: Packet, random: Random): void {
    const { held } = this
    const { input } = packet
    let at = Number.isFinite(this.#maxHeld) ? held.findIndex((other) => other.input === input) : -1
    if (at < 0 && held.length >= this.#maxHeld) {
      if (random.chance(SAME_TYPE_EVICTION)) at = held.findLastIndex((other) => other.input.nameHash === input.nameHash)
      if (at < 0) at = random.between(0, held.length - 1)
    }
    held[at < 0 ? held.length : at] = packet
  }

  holdReady(isHeld: (input: Input) => boolean, random: Random): void {
    for (const packet of this.ready.splice(0)) {
      if (isHeld(packet.input)) this.hold(packet, random)
      else this.ready.push(packet)
    }
  }

  release(isReleased: (input: Input) => boolean): void {
    for (const packet of this.held.splice(0)) (isReleased(packet.input) ? this.ready : this.held).push(packet)
  }

  /** Keeps only the first of equal ready messages, such as the heartbeats of a long wait. */
  dropRepeats(): void {
    const seen = new Set<Input>()
    this.ready = this.ready.filter(({ input }) => !seen.has(input) && seen.add(input))
  }

  oldest(): Packet | undefined {
    let oldest: Packet | undefined
    for (const list of [this.held, this.ready])
      for (const packet of list) if (oldest === undefined || packet.sentUs < oldest.sentUs) oldest = packet
    return oldest
  }

  /** Returns false if the message is no longer pending. */
  remove(packet: Packet): boolean {
    const list = this.held.includes(packet) ? this.held : this.ready
    const at = list.indexOf(packet)
    if (at >= 0) list.splice(at, 1)
    return at >= 0
  }
}
