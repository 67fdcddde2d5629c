/**
 * The bounded ring of what became of each datagram. Numbers in typed arrays: a push allocates next to nothing, and handing the
 * newest to the main thread is a copy of a few arrays, so that looking on does not delay a packet. Of each datagram it keeps the
 * head, with the clock of its sender: what it means is for those who know the envelope.
 */
import type { EndpointId } from '../machine/contract.ts'
import { headLength } from '../node/envelope.ts'
import type { DropReason } from './link.ts'
import type { TraceRecord } from './types.ts'

export const TRACE_RECORDS = 16_384
/** All heads together: 256 bytes each, and larger ones where few come. */
const HEADS_BYTES = TRACE_RECORDS * 256
/** The fate of a datagram that came with other bits than it left with. */
const DAMAGED = 0x80

const FATES: readonly ('passed' | DropReason)[] = ['passed', 'cut', 'loss', 'rate', 'queue-full', 'unmapped', 'send-error']
const FATE_CODE = new Map(FATES.map((fate, code) => [fate, code]))

/** Records as they cross the thread border: columns of equal length, oldest first. */
export interface PackedTrace {
  readonly names: readonly EndpointId[]
  /** Nanoseconds since the run began; `left` is NaN for a datagram that did not pass. */
  readonly time: Float64Array
  readonly left: Float64Array
  readonly from: Uint16Array
  readonly to: Uint16Array
  readonly bytes: Uint16Array
  readonly fate: Uint8Array
  /** One after the other, and where each ends. */
  readonly heads: Uint8Array
  readonly headEnds: Uint32Array
  readonly lost: number
}

export class TraceRing {
  readonly #names: EndpointId[] = []
  readonly #nameCode = new Map<EndpointId, number>()
  readonly #time = new Float64Array(TRACE_RECORDS)
  readonly #left = new Float64Array(TRACE_RECORDS)
  readonly #from = new Uint16Array(TRACE_RECORDS)
  readonly #to = new Uint16Array(TRACE_RECORDS)
  readonly #bytes = new Uint16Array(TRACE_RECORDS)
  readonly #fate = new Uint8Array(TRACE_RECORDS)
  readonly #heads = new Uint8Array(HEADS_BYTES)
  /** Where the head of a record begins, counted over all that were ever kept, and how long it is. */
  readonly #headAt = new Float64Array(TRACE_RECORDS)
  readonly #headBytes = new Uint16Array(TRACE_RECORDS)
  #headsEnd = 0
  /** Records ever pushed, and pushed before the last `take`. */
  #pushed = 0
  #taken = 0

  /** The code by which an endpoint's records are pushed. */
  name(name: EndpointId): number {
    const known = this.#nameCode.get(name)
    if (known !== undefined) return known
    this.#nameCode.set(name, this.#names.length)
    return this.#names.push(name) - 1
  }

  /** `from` and `to` are codes of `name`. */
  push(from: number, to: number, bytes: Uint8Array, fate: 'passed' | DropReason, timeNs: number, leftNs: number, damaged = false): void {
    const at = this.#pushed++ % TRACE_RECORDS
    this.#time[at] = timeNs
    this.#left[at] = leftNs
    this.#from[at] = from
    this.#to[at] = to
    this.#bytes[at] = bytes.length
    this.#fate[at] = (FATE_CODE.get(fate) ?? 0) | (damaged ? DAMAGED : 0)
    const length = headLength(bytes)
    // A head is never parted.
    const room = HEADS_BYTES - (this.#headsEnd % HEADS_BYTES)
    if (length > room) this.#headsEnd += room
    this.#headAt[at] = this.#headsEnd
    this.#headBytes[at] = length
    this.#heads.set(bytes.length > length ? bytes.subarray(0, length) : bytes, this.#headsEnd % HEADS_BYTES)
    this.#headsEnd += length
  }

  /** What came since the last take, as far as the ring still holds it. */
  take(): PackedTrace {
    const kept = Math.min(this.#pushed - this.#taken, TRACE_RECORDS)
    const lost = this.#pushed - this.#taken - kept
    const first = this.#pushed - kept
    this.#taken = this.#pushed
    return {
      names: [...this.#names],
      time: unroll(this.#time, first, new Float64Array(kept)),
      left: unroll(this.#left, first, new Float64Array(kept)),
      from: unroll(this.#from, first, new Uint16Array(kept)),
      to: unroll(this.#to, first, new Uint16Array(kept)),
      bytes: unroll(this.#bytes, first, new Uint16Array(kept)),
      fate: unroll(this.#fate, first, new Uint8Array(kept)),
      ...this.#takeHeads(first, kept),
      lost,
    }
  }

  /** One that was written over by later ones is empty. */
  #takeHeads(first: number, kept: number): Pick<PackedTrace, 'heads' | 'headEnds'> {
    const headEnds = new Uint32Array(kept)
    const heads = new Uint8Array(Math.min(HEADS_BYTES, this.#headsEnd))
    let end = 0
    for (let i = 0; i < kept; i++) {
      const at = (first + i) % TRACE_RECORDS
      const start = this.#headAt[at] ?? 0
      if (this.#headsEnd - start <= HEADS_BYTES) {
        const from = start % HEADS_BYTES
        const length = this.#headBytes[at] ?? 0
        heads.set(this.#heads.subarray(from, from + length), end)
        end += length
      }
      headEnds[i] = end
    }
    return { heads: heads.slice(0, end), headEnds }
  }
}

/** The reading half, for the thread that looks on. */
export function unpackTrace(packed: PackedTrace): { records: TraceRecord[]; lost: number } {
  const name = (code: number | undefined): EndpointId => packed.names[code ?? 0] ?? '?'
  const records = Array.from(packed.time, (time, i): TraceRecord => {
    const left = packed.left[i] ?? Number.NaN
    const bytes = packed.bytes[i] ?? 0
    const fate = packed.fate[i] ?? 0
    const record: { -readonly [Field in keyof TraceRecord]: TraceRecord[Field] } = {
      time,
      from: name(packed.from[i]),
      to: name(packed.to[i]),
      bytes,
      fate: FATES[fate % DAMAGED] ?? '?',
      head: packed.heads.subarray(i === 0 ? 0 : packed.headEnds[i - 1], packed.headEnds[i]),
    }
    // No spreads: a lab under load has tens of thousands of these a second.
    if (!Number.isNaN(left)) record.left = left
    if (fate >= DAMAGED) record.damaged = true
    return record
  })
  return { records, lost: packed.lost }
}

/** Copies `out.length` values that begin at record `first` of an endless column. */
function unroll<T extends Float64Array | Uint16Array | Uint8Array>(ring: T, first: number, out: T): T {
  const start = first % TRACE_RECORDS
  const head = ring.subarray(start, Math.min(start + out.length, TRACE_RECORDS))
  out.set(head)
  out.set(ring.subarray(0, out.length - head.length), head.length)
  return out
}
