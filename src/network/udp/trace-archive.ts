/** Keeps the newest parts of the relay's trace as they were taken, undecoded, so that a past request can be explained without sampling. */
import type { PastTrace, TimeSpan, TraceRecord } from '../types.ts'
import { type PackedTrace, spanOfTrace, unpackTrace } from './datagram-trace.ts'

/** About a minute of the default load on five nodes, or ten minutes without a load. */
export const MAX_ARCHIVE_BYTES = 24_000_000

export interface ArchivedTraces {
  readonly traces: readonly PackedTrace[]
  readonly isComplete: boolean
  /** The datagrams of the span that a link still holds. They enter the trace only when they leave it. */
  readonly held?: readonly TraceRecord[]
}

interface Part {
  readonly trace: PackedTrace
  /** Whether datagrams are missing between the previous part and this one. */
  readonly followsGap: boolean
}

export class TraceArchive {
  readonly #parts: Part[] = []
  #bytes = 0
  #hasDiscarded = false
  #endsInGap = false

  add(trace: PackedTrace): void {
    // A load that overruns the ring would replace the whole archive within seconds, with parts that are incomplete anyway.
    if (trace.lost > 0) this.#endsInGap = true
    if (trace.lost > 0 || trace.numbers.length === 0) return
    this.#parts.push({ trace, followsGap: this.#endsInGap })
    this.#endsInGap = false
    this.#bytes += sizeOf(trace)
    while (this.#bytes > MAX_ARCHIVE_BYTES) {
      this.#bytes -= sizeOf(this.#parts.shift()?.trace ?? trace)
      this.#hasDiscarded = true
    }
  }

  /** Returns the parts that may have datagrams of the span. `untaken` is what the ring has recorded since the last `add`. */
  find({ fromNs, toNs }: TimeSpan, untaken: PackedTrace): ArchivedTraces {
    const parts = [...this.#parts, { trace: untaken, followsGap: this.#endsInGap || untaken.lost > 0 }]
    const traces: PackedTrace[] = []
    let isComplete = true
    let previousEndNs = 0
    for (const [at, { trace, followsGap }] of parts.entries()) {
      const span = spanOfTrace(trace)
      const hasGap = followsGap || (at === 0 && this.#hasDiscarded)
      if (hasGap && previousEndNs <= toNs && span.firstDeliveryNs >= fromNs) isComplete = false
      if (span.fromNs <= toNs && span.toNs >= fromNs) traces.push(trace)
      previousEndNs = span.toNs
    }
    return { traces, isComplete }
  }
}

/** Returns the records that were sent in the span, in the order of their sending. */
export function unpackSpan({ traces, isComplete, held = [] }: ArchivedTraces, { fromNs, toNs }: TimeSpan): PastTrace {
  const isInSpan = ({ time }: TraceRecord): boolean => fromNs <= time && time <= toNs
  const records = [...traces.flatMap((trace) => unpackTrace(trace).records.filter(isInSpan)), ...held]
  return { records: records.sort((a, b) => a.time - b.time), isComplete }
}

function sizeOf({ numbers, heads }: PackedTrace): number {
  return numbers.byteLength + heads.byteLength
}
