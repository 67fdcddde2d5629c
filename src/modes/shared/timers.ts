/** Cancellable timers for a machine. They fire in order of time, and ties in order of creation. */

interface Entry {
  readonly atUs: number
  readonly order: number
  /** The callback; null once it has run or was cancelled. */
  run: (() => void) | null
}

/**
 * Most timers are cancelled long before they are due. A heap above this size is compacted when more than half of its entries are cancelled.
 */
const MIN_COMPACTION_SIZE = 256

export class Timers {
  /** A binary min-heap. Cancelled entries are removed lazily, when they reach the top. */
  #heap: Entry[] = []
  #activeCount = 0
  #nextOrder = 0
  nowUs = 0

  /** Returns a function that cancels the timer. */
  after(delayUs: number, run: () => void): () => void {
    const entry: Entry = { atUs: this.nowUs + Math.max(0, Math.round(delayUs)), order: this.#nextOrder++, run }
    this.#push(entry)
    this.#activeCount++
    return () => {
      if (entry.run === null) return
      entry.run = null
      this.#activeCount--
      if (this.#heap.length > MIN_COMPACTION_SIZE && this.#heap.length > 2 * this.#activeCount) this.#compact()
    }
  }

  /**
   * The absolute time of the next timer; Infinity if there is none. Skips cancelled timers, since an idle turn costs as much as a message.
   */
  get deadlineUs(): number {
    const heap = this.#heap
    while (heap[0]?.run === null) this.#pop()
    return heap[0]?.atUs ?? Number.POSITIVE_INFINITY
  }

  /** Runs all due timers. Timers that they create run in a later turn even if already due, so that each turn terminates. */
  runDue(): void {
    if (this.deadlineUs > this.nowUs) return
    const due: Entry[] = []
    while ((this.#heap[0]?.atUs ?? Number.POSITIVE_INFINITY) <= this.nowUs) due.push(this.#pop())
    for (const entry of due) {
      const { run } = entry
      if (run === null) continue
      entry.run = null
      this.#activeCount--
      run()
    }
  }

  #push(entry: Entry): void {
    const heap = this.#heap
    let at = heap.length
    heap.push(entry)
    while (at > 0) {
      const parentIndex = (at - 1) >> 1
      const parent = heap[parentIndex] as Entry
      if (!isBefore(entry, parent)) break
      heap[at] = parent
      at = parentIndex
    }
    heap[at] = entry
  }

  /** Removes the earliest entry. The heap must not be empty. */
  #pop(): Entry {
    const heap = this.#heap
    const first = heap[0] as Entry
    const last = heap.pop() as Entry
    if (heap.length === 0) return first
    let at = 0
    for (;;) {
      let childIndex = 2 * at + 1
      if (childIndex >= heap.length) break
      if (childIndex + 1 < heap.length && isBefore(heap[childIndex + 1] as Entry, heap[childIndex] as Entry)) childIndex++
      const child = heap[childIndex] as Entry
      if (!isBefore(child, last)) break
      heap[at] = child
      at = childIndex
    }
    heap[at] = last
    return first
  }

  /** Removes the cancelled entries. A sorted array is a valid heap. */
  #compact(): void {
    this.#heap = this.#heap.filter(({ run }) => run !== null).sort((a, b) => a.atUs - b.atUs || a.order - b.order)
  }
}

function isBefore(a: Entry, b: Entry): boolean {
  return a.atUs < b.atUs || (a.atUs === b.atUs && a.order < b.order)
}
