/** A retransmission timer with exponential back-off. */
import type { Id } from '../../protocol/public/types.ts'
import type { Endpoint, Timer } from './endpoint.ts'

const FIRST_DELAY_MS = 200
/** TCP backs off much further. This limit lets a connection go on within a second after a fault. */
const MAX_DELAY_MS = 1000

export class Resender {
  readonly #endpoint: Endpoint
  readonly #peer: Id
  readonly #resend: () => void
  #timer: Timer | null = null
  #delayMs = FIRST_DELAY_MS

  constructor(endpoint: Endpoint, peer: Id, resend: () => void) {
    this.#endpoint = endpoint
    this.#peer = peer
    this.#resend = resend
  }

  /** Whether the timer has fired since the last `stop`. */
  get hasResent(): boolean {
    return this.#delayMs > FIRST_DELAY_MS
  }

  /** Does nothing if the timer is running. */
  start(): void {
    this.#timer ??= this.#endpoint.after('resend', this.#peer, this.#delayMs, () => {
      this.#timer = null
      this.#delayMs = Math.min(2 * this.#delayMs, MAX_DELAY_MS)
      this.start()
      this.#resend()
    })
  }

  stop(): void {
    this.#timer?.close()
    this.#timer = null
    this.#delayMs = FIRST_DELAY_MS
  }
}
