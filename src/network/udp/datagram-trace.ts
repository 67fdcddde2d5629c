/**
 * A ring buffer that records each datagram's first bytes and whether it passed. Typed arrays avoid allocation and transfer quickly between
 * threads.
 */
import type { EndpointId } from '../../protocol/machine.ts'
import { headLength, idOnEndpoint, MAX_DATAGRAM_BYTES } from '../../runtime/node/wire/envelope.ts'
import type { DropReason, TimeSpan, TraceRecord } from '../types.ts'

export const TRACE_RECORDS = 16_384
/** Size of the buffer that holds the first bytes of every traced datagram. It allows 256 bytes per record on average. */
const HEADS_BYTES = TRACE_RECORDS * 256
/** Between two calls of `take`, datagrams are kept whole up to this many bytes, so that a quiet run has every message's body. */
export const WHOLE_BYTES = 192 * 1024
const FATES: readonly ('passed' | DropReason)[] = ['passed', 'cut', 'loss', 'rate', 'queue-full', 'unmapped', 'send-error']
/**
 * The positions of a record's numbers. Times are nanoseconds since the run began, and `left` is NaN for a dropped datagram. `headAt` is the
 * offset of the datagram's first bytes (its head). In the ring that offset only grows, so it is taken modulo the buffer's size.
 */
const FIELD = { time: 0, left: 1, from: 2, to: 3, bytes: 4, fate: 5, damaged: 6, headAt: 7, headBytes: 8 } as const
const FIELDS = Object.keys(FIELD).length

/** Trace records packed for transfer between threads, oldest first. */
export interface PackedTrace {
  readonly names: readonly EndpointId[]
  readonly numbers: Float64Array
  readonly heads: Uint8Array
  readonly lost: number
}

export class TraceRing {
  readonly #names: EndpointId[] = []
  readonly #numbers = new Float64Array(TRACE_RECORDS * FIELDS)
  readonly #heads = new Uint8Array(HEADS_BYTES)
  #headsEnd = 0
  #pushed = 0
  #taken = 0
  #wholeBytes = 0

  /** Returns the numeric code that stands for an endpoint in `push`. */
  codeOf(name: EndpointId): number {
    const code = this.#names.indexOf(name)
    return code >= 0 ? code : this.#names.push(name) - 1
  }

  /** Records one datagram. `from` and `to` are endpoint codes from `codeOf`. */
  push(from: number, to: number, bytes: Uint8Array, fate: 'passed' | DropReason, timeNs: number, leftNs: number, damaged = false): void {
    const isWhole = this.#wholeBytes < WHOLE_BYTES && bytes.length <= MAX_DATAGRAM_BYTES
    if (isWhole) this.#wholeBytes += bytes.length
    const length = isWhole ? bytes.length : headLength(bytes)
    // Store a datagram's first bytes in one piece: if they do not fit before the end of the ring buffer, skip to its start.
    const remaining = HEADS_BYTES - (this.#headsEnd % HEADS_BYTES)
    if (length > remaining) this.#headsEnd += remaining
    const numbers = this.#numbers
    const at = (this.#pushed++ % TRACE_RECORDS) * FIELDS
    numbers[at + FIELD.time] = timeNs
    numbers[at + FIELD.left] = leftNs
    numbers[at + FIELD.from] = from
    numbers[at + FIELD.to] = to
    numbers[at + FIELD.bytes] = bytes.length
    numbers[at + FIELD.fate] = FATES.indexOf(fate)
    numbers[at + FIELD.damaged] = Number(damaged)
    numbers[at + FIELD.headAt] = this.#headsEnd
    numbers[at + FIELD.headBytes] = length
    this.#heads.set(bytes.length > length ? bytes.subarray(0, length) : bytes, this.#headsEnd % HEADS_BYTES)
    this.#headsEnd += length
  }

  /** Returns the records since the last call that have not been overwritten. A head that was overwritten comes back empty. */
  take(): PackedTrace {
    const trace = this.peek()
    this.#taken = this.#pushed
    this.#wholeBytes = 0
    return trace
  }

  /** Returns what `take` would return, and leaves it for the next `take`. */
  peek(): PackedTrace {
    const count = Math.min(this.#pushed - this.#taken, TRACE_RECORDS)
    const lost = this.#pushed - this.#taken - count
    const start = ((this.#pushed - count) % TRACE_RECORDS) * FIELDS
    const numbers = copyFromRing(this.#numbers, start, new Float64Array(count * FIELDS))
    const headsStart = Math.max(numbers[FIELD.headAt] ?? this.#headsEnd, this.#headsEnd - HEADS_BYTES)
    const heads = copyFromRing(this.#heads, headsStart % HEADS_BYTES, new Uint8Array(this.#headsEnd - headsStart))
    for (let at = 0; at < numbers.length; at += FIELDS) {
      const headAt = (numbers[at + FIELD.headAt] ?? 0) - headsStart
      numbers[at + FIELD.headAt] = Math.max(0, headAt)
      if (headAt < 0) numbers[at + FIELD.headBytes] = 0
    }
    return { names: [...this.#names], numbers, heads, lost }
  }
}

/** Fills `copy` with the ring's items from `start` on, and returns it. */
function copyFromRing<Items extends Float64Array | Uint8Array>(ring: Items, start: number, copy: Items): Items {
  const beforeWrap = ring.subarray(start, start + copy.length)
  copy.set(beforeWrap)
  copy.set(ring.subarray(0, copy.length - beforeWrap.length), beforeWrap.length)
  return copy
}

/**
 * Returns the earliest time at which a traced datagram was sent, and the latest at which one was sent or delivered. A datagram is traced
 * when it leaves its link, so those of earlier traces were all sent before `firstDeliveryNs`, which is infinite if none was delivered.
 */
export function spanOfTrace({ numbers }: PackedTrace): TimeSpan & { readonly firstDeliveryNs: number } {
  let firstDeliveryNs = Number.POSITIVE_INFINITY
  let fromNs = Number.POSITIVE_INFINITY
  let toNs = Number.NEGATIVE_INFINITY
  for (let at = 0; at < numbers.length; at += FIELDS) {
    const sentNs = numbers[at + FIELD.time] ?? 0
    const leftNs = numbers[at + FIELD.left] ?? Number.NaN
    fromNs = Math.min(fromNs, sentNs)
    toNs = Math.max(toNs, Number.isNaN(leftNs) ? sentNs : leftNs)
    if (!Number.isNaN(leftNs)) firstDeliveryNs = Math.min(firstDeliveryNs, leftNs)
  }
  return { fromNs, toNs, firstDeliveryNs }
}

export function unpackTrace({ names, numbers, heads, lost }: PackedTrace): { records: TraceRecord[]; lost: number } {
  const read = (record: number, field: number): number => numbers[record * FIELDS + field] ?? 0
  const records = Array.from({ length: numbers.length / FIELDS }, (_, i): TraceRecord => {
    const head = heads.subarray(read(i, FIELD.headAt), read(i, FIELD.headAt) + read(i, FIELD.headBytes))
    const record: { -readonly [Field in keyof TraceRecord]: TraceRecord[Field] } = {
      time: read(i, FIELD.time),
      from: idOnEndpoint(head, 'from', names[read(i, FIELD.from)] ?? '?'),
      to: idOnEndpoint(head, 'to', names[read(i, FIELD.to)] ?? '?'),
      bytes: read(i, FIELD.bytes),
      fate: FATES[read(i, FIELD.fate)] ?? '?',
      head,
    }
    // Assign the field instead of using an object spread, for speed: a lab under load produces tens of thousands of records a second.
    if (!Number.isNaN(read(i, FIELD.left))) record.left = read(i, FIELD.left)
    if (read(i, FIELD.damaged) === 1) record.damaged = true
    return record
  })
  return { records, lost }
}
