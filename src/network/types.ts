/** Types of the network layer: link rules, link counters, trace records, and the interface to the fault-injecting UDP relay (`UdpRelay`). */
import type { EndpointId } from '../protocol/machine.ts'
import type { DelaySample } from './delay-sampler.ts'

/** `uniform`: the delay plus or minus the jitter. `exp`: exponentially distributed, with the delay as its mean. */
export type DelayDistribution = 'uniform' | 'exp'

/** The rules of one directed link, applied in this order: cut, loss, corrupt, duplicate, rate, delay with jitter. Probabilities 0 to 1. */
export interface LinkRules {
  readonly cut: boolean
  /** Set together with `cut` by `disconnect`: the link's TCP connections are reset, where a cut alone would stall them. */
  readonly reset?: true
  /** Whether datagrams are queued, up to a limit, until `release`. */
  readonly hold: boolean
  readonly loss: number
  readonly corrupt: number
  readonly duplicate: number
  /** The probability that a datagram is held back, for at most 50 ms, so that the next one overtakes it. */
  readonly reorder: number
  /** Bandwidth limit in bytes per second; 0 for none. Up to 64 KiB are queued, and further datagrams are dropped. */
  readonly rate: number
  readonly delayMs: number
  readonly jitterMs: number
  readonly shape: DelayDistribution
  /** The delay between the zones of the link's ends. It is no fault, and `delayMs` adds to it. */
  readonly distanceMs: number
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
  distanceMs: 0,
}

/** The rules that can affect a message. */
export const FAULT_RULES = ['cut', 'reset', 'hold', 'loss', 'corrupt', 'duplicate', 'reorder', 'rate', 'delay'] as const
export type FaultRule = (typeof FAULT_RULES)[number]

/** How many messages each rule has affected, by link (`from>to`). A link without any is absent. */
export type TouchCounts = Readonly<Record<string, Readonly<Record<FaultRule, number>>>>

export function isRuleActive(rules: LinkRules, rule: FaultRule): boolean {
  return rule === 'delay' ? rules.delayMs + rules.jitterMs > 0 || rules.shape !== 'uniform' : Boolean(rules[rule])
}

/** Whether any fault is in force on the link. A distance is none. */
export function isFaulty(rules: LinkRules): boolean {
  return FAULT_RULES.some((rule) => isRuleActive(rules, rule))
}

export interface LinkUpdate {
  readonly from: EndpointId
  readonly to: EndpointId
  readonly rules: LinkRules
}

export const DROP_REASONS = ['cut', 'loss', 'rate', 'queue-full', 'unmapped', 'send-error'] as const
export type DropReason = (typeof DROP_REASONS)[number]

/** Datagram counts of one link, duplicates included. `dropped` is keyed by `DropReason`. */
export interface LinkCounters {
  readonly passed: number
  readonly bytes: number
  readonly corrupted: number
  readonly duplicated: number
  readonly reordered: number
  readonly held: number
  readonly dropped: Readonly<Record<string, number>>
  /** Between real servers: how many of `passed` and `dropped` were UDP datagrams. Absent if the link has had none. */
  readonly datagrams?: { readonly passed: number; readonly dropped: number }
}

export type FateCounts = Readonly<Record<string, number>>

export interface TraceRecord {
  /** Nanoseconds since the run began. */
  readonly time: number
  readonly from: EndpointId
  readonly to: EndpointId
  readonly bytes: number
  /** What became of the datagram: `passed`, or the reason why it was dropped. In a `PastTrace`, it may still be `held`. */
  readonly fate: string
  /** The datagram's first bytes, or the whole datagram if it is short. */
  readonly head: Uint8Array
  /** The `type` in the body of a JSON message (`?` if it has none). If it is set, `head` is the start of that body, or empty. */
  readonly type?: string
  readonly damaged?: true
  /** The departure time of a passed datagram, in nanoseconds since the run began. */
  readonly left?: number
}

/** Times are nanoseconds since the run began. */
export interface TimeSpan {
  readonly fromNs: number
  readonly toNs: number
}

export interface PastTrace {
  readonly records: readonly TraceRecord[]
  /** Whether the records are all datagrams of the span that have been delivered or dropped, or are held. */
  readonly isComplete: boolean
}

export interface NetworkTrace {
  readonly records: readonly TraceRecord[]
  /** How many records were overwritten unread since the last call. */
  readonly lost: number
  /** The exact counts of the whole run by message type. Maelstrom's router has them, and the TCP relay for datagrams. */
  readonly totals?: readonly (readonly [type: string, sent: number, lost: number])[]
}

/** A datagram that was sent in slow motion. Times are milliseconds since the run began. */
export interface Departure {
  /** Identifies the datagram in this run. */
  readonly id: number
  readonly from: EndpointId
  readonly to: EndpointId
  readonly sentMs: number
  /** When it arrives, or would have arrived if its link had not dropped it. */
  readonly dueMs: number
  readonly isDropped: boolean
  readonly bytes: Uint8Array
}

export interface TransitReport {
  /** The datagrams that were sent in slow motion since the last report, up to a limit. In stopped time, also earlier ones still in flight. */
  readonly departures: readonly Departure[]
  /** The departures that have left their link since the last report. */
  readonly ended: readonly { readonly id: number; readonly isDropped: boolean }[]
  /** The lab time of the next delivery; Infinity if there is none. */
  readonly nextMs: number
  /** How many packets the relay has received so far. */
  readonly packets: number
}

export interface NetworkReport {
  /** Counters by link, keyed `from>to`. */
  readonly links: Readonly<Record<string, LinkCounters>>
  /** Number of datagrams dropped because their sender or receiver is unknown, or their packet is malformed. */
  readonly strangers: number
  /** Number of errors on the relay's sockets, except send errors, which are counted per link. */
  readonly socketErrors: number
  /** Number of UDP packets that the kernel dropped at the relay's sockets; null if the system does not report it. */
  readonly kernelDrops: number | null
  /** The longest stall of the relay thread's event loop since the last report, in milliseconds. */
  readonly stallMs: number
  /** The lab time that passed in that stall. Default: all of it. */
  readonly stallLabMs?: number
  /** The receive buffer size as the system reports it. Linux reports twice the granted size, to include overhead. */
  readonly receiveBufferBytes: number
}

/** The lab's handle on the network between the endpoints, whatever carries the messages. Its failure is fatal to the lab. */
export interface Network {
  /** Applies all updates atomically. Resolves to the time they took effect, in nanoseconds since the run began. */
  apply(updates: readonly LinkUpdate[]): Promise<number>
  /** Returns the counts from just before the latest `apply` changed the rules. */
  touched(): TouchCounts
  /**
   * Delivers all held datagrams in order, and counts how many passed or were dropped. Call it before ending a hold with `apply`, which
   * would also deliver them but without counting.
   */
  release(): Promise<FateCounts>
  /** Closes the open connections between the two sides, and returns their number. Absent if the network has no connections. */
  closeConnections?(as: readonly EndpointId[], bs: readonly EndpointId[]): number
  report(): Promise<NetworkReport>
  /** Returns samples of each link's actual delays, keyed `from>to`: one sample per period of unchanged rules, oldest first. */
  delays(): Promise<Readonly<Record<string, readonly DelaySample[]>>>
  /** Returns the newest datagram trace records, oldest first. */
  trace(): Promise<NetworkTrace>
  /** Returns the datagrams that were sent in a span of time, without sampling. Absent if the network keeps none. */
  pastTrace?(span: TimeSpan): Promise<PastTrace>
  onFailure(listener: (error: Error) => void): void
}

/** The lab's handle on the UDP relay, which runs in a worker thread. An exception in the worker is fatal to the lab. */
export interface UdpRelay extends Network {
  /** Opens the relay socket on 127.0.0.1 that stands in for the endpoint (its virtual address), and returns its port. */
  open(id: EndpointId): Promise<number>
  /** Tells the relay which port the endpoint's process really uses, for both sending and receiving. Endpoints may share a port. */
  attach(id: EndpointId, realPort: number): Promise<void>
  /** Forgets the port of the endpoint's process, but keeps its relay socket. Call on process exit, before the port can be reused. */
  detach(id: EndpointId): Promise<void>
  /** Sets the least time that a datagram takes in slow motion. The health probe's own datagrams take none. */
  setTransitTime(ms: number): Promise<void>
  /** Delivers the datagrams that are due, and reports on those in flight. */
  transitReport(): Promise<TransitReport>
  /** Loses the departure with this id. Resolves to false if it is no longer in flight. */
  dropInFlight(id: number): Promise<boolean>
  close(): Promise<void>
}
