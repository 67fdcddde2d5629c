/** The latest records of what the TCP relay carried. It keeps sizes and no contents, which may hold passwords. */
import { TailBuffer } from '../../util/tail-buffer.ts'
import type { TraceRecord } from '../types.ts'

/** `data` is the bytes of one read, which need not be one message of the servers' protocol. */
export type SegmentType = 'connect' | 'data' | 'close' | 'reset'

export const MAX_TRACE_RECORDS = 16_384
const NO_BYTES = new Uint8Array(0)

export class SegmentTrace {
  #records = new TailBuffer<TraceRecord>(MAX_TRACE_RECORDS)

  push(
    { from, to }: Pick<TraceRecord, 'from' | 'to'>,
    type: SegmentType | 'datagram',
    bytes: number,
    fate: string,
    arrivedMs: number,
    leftMs: number,
  ): void {
    const time = Math.round(arrivedMs * 1e6)
    if (fate === 'passed') this.#records.push({ time, from, to, bytes, fate, type, head: NO_BYTES, left: Math.round(leftMs * 1e6) })
    else this.#records.push({ time, from, to, bytes, fate, type, head: NO_BYTES })
  }

  /** Returns the newest records since the last call, oldest first, and how many older ones it leaves out. */
  take(): { records: readonly TraceRecord[]; lost: number } {
    const { all, left } = this.#records
    this.#records = new TailBuffer(MAX_TRACE_RECORDS)
    return { records: all, lost: left }
  }
}
