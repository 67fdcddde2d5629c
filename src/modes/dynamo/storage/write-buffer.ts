/** Buffers writes in memory (Dynamo §6.1) until there are 1,000 keys or `flush-every` passes. A crash loses them, though acknowledged. */
import { assert } from '../../../protocol/assert.ts'
import type { NodeContext } from '../core/node-context.ts'
import type { KeyCopy } from '../versions/version-types.ts'

const MAX_BUFFERED = 1_000

export class WriteBuffer {
  readonly #ctx: NodeContext
  readonly #write: (key: string, copy: KeyCopy) => void
  readonly #buffered = new Map<string, KeyCopy>()
  #cancelTimer: (() => void) | null = null

  constructor(ctx: NodeContext, write: (key: string, copy: KeyCopy) => void) {
    this.#ctx = ctx
    this.#write = write
  }

  get size(): number {
    return this.#buffered.size
  }

  has(key: string): boolean {
    return this.#buffered.has(key)
  }

  add(key: string, copy: KeyCopy): void {
    this.#buffered.set(key, copy)
    if (this.#buffered.size >= MAX_BUFFERED) this.flush()
    else this.#cancelTimer ??= this.#ctx.after(this.#ctx.options.flushUs, () => this.flush())
    assert(this.#buffered.size < MAX_BUFFERED, 'the write buffer is bounded')
  }

  delete(key: string): void {
    this.#buffered.delete(key)
  }

  flush(): void {
    // Return early if there is nothing to do, as every durable write calls this. An empty buffer may still have a timer to cancel.
    if (this.#buffered.size === 0 && this.#cancelTimer === null) return
    this.#cancelTimer?.()
    this.#cancelTimer = null
    const entries = [...this.#buffered]
    this.#buffered.clear()
    for (const [key, copy] of entries) this.#write(key, copy)
  }
}
