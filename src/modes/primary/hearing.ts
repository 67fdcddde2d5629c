/** What the monitor has heard of each server, how long ago, and whose log is the longest by that. */
import type { EndpointId } from '../../machine/contract.ts'
import { byNumber } from '../../machine/ids.ts'
import type { Ping } from './messages.ts'
import type { PrimaryOptions } from './settings.ts'

interface Heard {
  readonly ping: Ping
  readonly atUs: number
}

/** A monitor that stood still for so long has heard nobody meanwhile, and that is not their fault. As a part of `silence`. */
const STALL_SHARE = 0.5

export class Hearing {
  readonly #heard = new Map<EndpointId, Heard>()
  /** By server: the last ping of the earlier incarnation that had the most complete log. */
  readonly #beforeRestart = new Map<EndpointId, Ping>()
  #nowUs = 0
  /** Nobody was heard before. */
  #listeningSinceUs = 0
  /** It stood still from then until `#listeningSinceUs`: what it reads right after that may be as old. */
  #deafSinceUs = 0

  readonly #options: () => Pick<PrimaryOptions, 'silenceUs' | 'pingUs'>

  /** `options`: as they are now. */
  constructor(options: () => Pick<PrimaryOptions, 'silenceUs' | 'pingUs'>) {
    this.#options = options
  }

  begin(): void {
    this.#heard.clear()
    this.#beforeRestart.clear()
    this.#listeningSinceUs = this.#nowUs
    this.#deafSinceUs = this.#nowUs
  }

  at(nowUs: number): void {
    if (nowUs - this.#nowUs > this.#options().silenceUs * STALL_SHARE) {
      this.#listeningSinceUs = nowUs
      this.#deafSinceUs = this.#nowUs
    }
    this.#nowUs = nowUs
  }

  /** For so long it has been listening. */
  get sinceUs(): number {
    return this.#nowUs - this.#listeningSinceUs
  }

  /** False: a late one, which tells of the past. */
  hear(from: EndpointId, ping: Ping): boolean {
    const known = this.pingOf(from)
    if (known !== null && (ping.life < known.life || (ping.life === known.life && ping.sentUs < known.sentUs))) return false
    if (known !== null && ping.life > known.life && !this.hasLostTail(from)) this.#beforeRestart.set(from, known)
    this.#heard.set(from, { ping, atUs: this.sinceUs < this.#options().pingUs ? this.#deafSinceUs : this.#nowUs })
    return true
  }

  /** 0: never. */
  heardUs(id: EndpointId): number {
    return this.#heard.get(id)?.atUs ?? 0
  }

  /** It was heard lately, or has not had the time to say anything. */
  hears(id: EndpointId): boolean {
    return this.#nowUs - Math.max(this.heardUs(id), this.#listeningSinceUs) < this.#options().silenceUs
  }

  /** A ping comes at least once in this time, unless it is lost or late, or the server is dead. */
  hasJustHeard(id: EndpointId): boolean {
    return this.#nowUs - this.heardUs(id) < this.#options().silenceUs / 2
  }

  pingOf(id: EndpointId): Ping | null {
    return this.#heard.get(id)?.ping ?? null
  }

  isLost(id: EndpointId): boolean {
    return this.pingOf(id)?.lost === true
  }

  /** Its log is shorter than it was before a restart: a power cut took entries that it had reported as stored (sync=never). */
  hasLostTail(id: EndpointId): boolean {
    return compareLogEnds(this.pingOf(id), this.#beforeRestart.get(id) ?? null) < 0
  }

  /** Its log is the reference from now on, whatever it held before. */
  forgetTail(id: EndpointId): void {
    this.#beforeRestart.delete(id)
  }

  compare(a: EndpointId, b: EndpointId): number {
    return this.compareLogs(a, b) || byNumber(b, a)
  }

  compareLogs(a: EndpointId, b: EndpointId): number {
    return compareLogEnds(this.pingOf(a), this.pingOf(b))
  }
}

/** The epoch of the last entry counts first: a deposed primary may have appended any number of entries that nobody acknowledged. */
function compareLogEnds(one: Ping | null, other: Ping | null): number {
  return (one?.lastEpoch ?? 0) - (other?.lastEpoch ?? 0) || (one?.last ?? 0) - (other?.last ?? 0)
}
