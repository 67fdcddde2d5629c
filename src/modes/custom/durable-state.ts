/** Keeps the durable part of a process's state in the write-ahead log. Each record holds the whole state. */
import { decode, encode } from '../../protocol/codec.ts'
import type { Output } from '../../protocol/machine.ts'

export class DurableState {
  readonly #root: object
  #stored: string
  #position = 0
  #synced = 0

  constructor(root: object) {
    this.#root = root
    this.#stored = JSON.stringify(root)
  }

  recover(log: readonly Uint8Array[]): void {
    const last = log.at(-1)
    if (last !== undefined) this.#stored = decode(last) as string
    Object.assign(this.#root, JSON.parse(this.#stored))
    this.#position = log.length
    this.#synced = log.length
  }

  synced(upTo: number): void {
    this.#synced = upTo
  }

  /** Stores what has changed. Returns the position that a message must wait for, or null if everything is on disk. */
  flush(output: Output): number | null {
    const text = JSON.stringify(this.#root)
    if (text !== this.#stored) {
      this.#stored = text
      output.store.push({ stream: 'log', bytes: encode(text) })
      this.#position++
    }
    return this.#position > this.#synced ? this.#position : null
  }
}
