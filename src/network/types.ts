/** Link rules, link counters, trace records and the interface of the network shim. */
import type { EndpointId } from '../protocol/machine.ts'
import type { DelaySample } from './delay-sampler.ts'

/** `uniform`: the delay plus or minus the jitter. `exp`: exponentially distributed, with the delay as its mean. */
export type DelayDistribution = 'uniform' | 'exp'

/** The rules of one directed link, applied in this order: cut, loss, corrupt, duplicate, rate, delay with jitter. Probabilities 0 to 1. */
export interface LinkRules {
  readonly cut: boolean
  /** Whether datagrams are queued, up to a limit, until `release`. */
  readonly hold: boolean
  readonly loss: number
  readonly corrupt: number
  readonly duplicate: number
  /** The chance that a datagram waits until the next one has passed, 50 ms at most. */
  readonly reorder: number
  /** Bytes per second; 0 for no limit. The queue holds 64 KiB, then tail-drops. */
  readonly rate: number
  readonly delayMs: number
  readonly jitterMs: number
  readonly shape: DelayDistribution
}

export const OPEN_LINK: LinkRules = {
  cut: false,
  hold: false,
  loss: 0,
  corrupt: 0,
  duplicate: 0,
  reorder: 0,
  rate: 0,
  delayMs: 0,
  jitterMs: 0,
  shape: 'uniform',
}

export interface LinkUpdate {
  readonly from: EndpointId
  readonly to: EndpointId
  readonly rules: LinkRules
}

/** Datagram counts of a link; a duplicate counts again. `dropped` is keyed by reason: cut loss rate queue-full unmapped send-error. */
export interface LinkCounters {
  readonly passed: number
  readonly bytes: number
  readonly corrupted: number
  readonly duplicated: number
  readonly reordered: number
  readonly held: number
  readonly dropped: Readonly<Record<string, number>>
}

export type FateCounts = Readonly<Record<string, number>>

export interface TraceRecord {
  /** Nanoseconds since the run began. */
  readonly time: number
  readonly from: EndpointId
  readonly to: EndpointId
  readonly bytes: number
  /** `passed` or the drop reason. */
  readonly fate: string
  /** The first bytes of the datagram, or all of a short one. */
  readonly head: Uint8Array
  readonly damaged?: true
  /** The departure time of a passed datagram, in nanoseconds since the run began. */
  readonly left?: number
}

export interface ShimReport {
  /** Counters by link, keyed `from>to`. */
  readonly links: Readonly<Record<string, LinkCounters>>
  readonly strangers: number
  /** Number of errors on the relay's sockets, except send errors, which are counted per link. */
  readonly socketErrors: number
  /** Number of datagrams that the kernel dropped at the relay's sockets; null if the system does not report it. */
  readonly kernelDrops: number | null
  /** The longest stall of the worker's loop since the last report, milliseconds. */
  readonly stallMs: number
  /** The receive buffer size as the system reports it. Linux reports twice the granted size, to include overhead. */
  readonly receiveBufferBytes: number
}

/** The lab's handle on the relay, which runs in a worker thread. An exception in the worker is fatal to the lab. */
export interface Shim {
  /** Opens the endpoint's virtual address (a socket on 127.0.0.1) and returns its port. */
  open(id: EndpointId): Promise<number>
  /** Maps a real port to the endpoint, for both sending and receiving. */
  attach(id: EndpointId, realPort: number): Promise<void>
  /** Unmaps the endpoint's real port, but keeps its virtual address. Call on process exit, before the port can be reused. */
  detach(id: EndpointId): Promise<void>
  /** Applies all updates atomically. Resolves to the time they took effect, in nanoseconds since the run began. */
  apply(updates: readonly LinkUpdate[]): Promise<number>
  /** Lifts every hold, delivers the held datagrams in order and counts their fates. Call it before `apply`, which delivers uncounted. */
  release(): Promise<FateCounts>
  report(): Promise<ShimReport>
  /** Returns samples of the actual delays, keyed `from>to`, oldest period first. */
  delays(): Promise<Readonly<Record<string, readonly DelaySample[]>>>
  /** The newest records, oldest first, and how many were lost since the last call. */
  trace(): Promise<{ records: readonly TraceRecord[]; lost: number }>
  onFailure(listener: (error: Error) => void): void
  close(): Promise<void>
}
