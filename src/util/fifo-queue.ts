/** A FIFO queue with amortized constant-time removal. Array `shift` moves all elements, and a paused node can queue thousands. */
export class Fifo<T> {
  #items: (T | undefined)[] = []
  #head = 0
  #tail = 0

  get length(): number {
    return this.#tail - this.#head
  }

  push(item: T): void {
    this.#items[this.#tail++] = item
  }

  peek(): T | undefined {
    return this.#head === this.#tail ? undefined : this.#items[this.#head]
  }

  shift(): T | undefined {
    if (this.#head === this.#tail) return undefined
    const item = this.#items[this.#head]
    this.#items[this.#head++] = undefined
    // The slots of removed items are freed only when many have piled up. Until then, an emptied queue reuses them.
    if (this.#head >= 1024 && this.#head * 2 >= this.#tail) {
      this.#items = this.#items.slice(this.#head, this.#tail)
      this.#tail -= this.#head
      this.#head = 0
    } else if (this.#head === this.#tail) {
      this.#head = 0
      this.#tail = 0
    }
    return item
  }
}
