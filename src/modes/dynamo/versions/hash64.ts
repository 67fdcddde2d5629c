/** An incremental 64-bit hash. It takes values one by one instead of a joined string, for speed: every changed copy is hashed. */
import { formatLane } from '../../shared/replication/hash-chain.ts'

const float = new Float64Array(1)
const words = new Uint32Array(float.buffer)

export class Hash64 {
  #high = 0
  #low = 0

  begin(): void {
    this.#high = 0x811c9dc5
    this.#low = 0x9e3779b9
  }

  /** Hashes a string together with its length, so that the boundaries between strings matter. */
  text(text: string): void {
    let high = this.#high ^ text.length
    let low = this.#low
    for (let i = 0; i < text.length; i++) {
      const unit = text.charCodeAt(i)
      high = Math.imul(high ^ unit, 0x01000193)
      low = Math.imul(low ^ unit, 0x85ebca6b)
      high ^= high >>> 13
      low ^= low >>> 15
    }
    this.#high = Math.imul(high ^ 0x5bd1e995, 0x01000193)
    this.#low = Math.imul(low ^ text.length, 0xc2b2ae35)
  }

  /** Hashes all 64 bits of the number, since timestamps may have fractional milliseconds. */
  number(n: number): void {
    float[0] = n
    this.#word(words[0] ?? 0)
    this.#word(words[1] ?? 0)
  }

  #word(word: number): void {
    const high = Math.imul(this.#high ^ word, 0x85ebca6b)
    const low = Math.imul(this.#low ^ word, 0xc2b2ae35)
    this.#high = high ^ (high >>> 15)
    this.#low = low ^ (low >>> 13)
  }

  get high(): number {
    return finish(this.#high ^ this.#low)
  }

  get low(): number {
    return finish(this.#low)
  }

  get hex(): string {
    return formatLane(this.high) + formatLane(this.low)
  }
}

function finish(h: number): number {
  const mixed = Math.imul(h ^ (h >>> 16), 0xc2b2ae35)
  return (mixed ^ (mixed >>> 13)) >>> 0
}
