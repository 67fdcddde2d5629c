/** A list of small records packed into large buffers (slabs) to save memory. Dropping a prefix does not change the other indexes. */
import { NumberColumn } from './chunked-number-array.ts'

const SLAB_BYTES = 65_536
/** A record larger than this gets a slab of its own. */
const LARGE_BYTES = SLAB_BYTES / 16

export class RecordSlabs {
  readonly #slabs: Uint8Array[] = []
  #droppedSlabs = 0
  /** The offset of each record: slab number × SLAB_BYTES + position within the slab. */
  readonly #offsets = new NumberColumn()
  readonly #lengths = new NumberColumn()
  #used = SLAB_BYTES

  push(bytes: Uint8Array): void {
    if (bytes.length > LARGE_BYTES) {
      this.#slabs.push(Uint8Array.from(bytes))
      this.#addToIndex(0, bytes.length)
      this.#used = SLAB_BYTES
      return
    }
    // Never fill a slab completely: the offset of a following empty record would point into the next slab.
    if (this.#used + bytes.length >= SLAB_BYTES) {
      this.#slabs.push(new Uint8Array(SLAB_BYTES))
      this.#used = 0
    }
    this.#slabs.at(-1)?.set(bytes, this.#used)
    this.#addToIndex(this.#used, bytes.length)
    this.#used += bytes.length
  }

  /** Returns a view of the record's bytes, or undefined if there is no such record. */
  at(index: number): Uint8Array | undefined {
    const offset = this.#offsets.at(index)
    const length = this.#lengths.at(index)
    if (offset === undefined || length === undefined) return undefined
    const begin = offset % SLAB_BYTES
    return this.#slabs[slabOf(offset) - this.#droppedSlabs]?.subarray(begin, begin + length)
  }

  sizeAt(index: number): number {
    return this.#lengths.at(index) ?? 0
  }

  /** Keeps the first `length` records. Slab space is never reused, since views of the removed records may still exist. */
  truncate(length: number): void {
    this.#offsets.truncate(length)
    this.#lengths.truncate(length)
    const last = this.#offsets.at(length - 1)
    this.#slabs.length = last === undefined ? 0 : slabOf(last) + 1 - this.#droppedSlabs
    this.#used = SLAB_BYTES
  }

  dropBefore(before: number): void {
    this.#offsets.dropBefore(before)
    this.#lengths.dropBefore(before)
    const first = this.#offsets.at(before)
    const count = first === undefined ? this.#slabs.length : slabOf(first) - this.#droppedSlabs
    this.#slabs.splice(0, count)
    this.#droppedSlabs += count
    if (this.#slabs.length === 0) this.#used = SLAB_BYTES
  }

  /** Removes all records; the next one pushed gets the index `length`. */
  resetTo(length: number): void {
    this.#offsets.resetTo(length)
    this.#lengths.resetTo(length)
    this.#slabs.length = 0
    this.#used = SLAB_BYTES
  }

  #addToIndex(begin: number, length: number): void {
    this.#offsets.push((this.#droppedSlabs + this.#slabs.length - 1) * SLAB_BYTES + begin)
    this.#lengths.push(length)
  }
}

function slabOf(offset: number): number {
  return Math.floor(offset / SLAB_BYTES)
}
