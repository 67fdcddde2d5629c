/**
 * The reason that a process records when it waits, refuses or gives up, which `why` quotes.
 *
 * A machine adds `reasonEvent(…)` to its output's events. That changes no message, clock, timer or trace hash. The host drops repeats and
 * limits the rate (`runtime/node/reason-limiter.ts`), so a request of a fast load may have none. The lab keeps the latest in
 * `run.events.reasons()`, apart from the events that screens and reports show.
 *
 * A reason holds at its time, and belongs to one request, one election or the whole cluster. A client runs one request at a time, so the
 * reasons of a request are those between its begin and its end that name its client or the cluster (`reasonsOfRequest`). A process's later
 * reason replaces its earlier one.
 */

import { formatDuration } from '../util/units.ts'
import { compareIds } from './endpoint-ids.ts'
import type { EndpointId, MachineEvent } from './machine.ts'

export const REASON_EVENT = '$reason'

export type ReasonSubject =
  /**
   * `request` is the id in the client's messages, if they have one. It tells a request from the client's previous one. The client of a
   * forwarded request that does not name its origin is the process that forwarded it.
   */
  | { readonly kind: 'request'; readonly client: EndpointId; readonly request?: string | undefined }
  /** `term` is the one in the candidate's messages. */
  | { readonly kind: 'election'; readonly candidate: EndpointId; readonly term: number }
  /** Every request that is under way. A process that sees no requests, such as a monitor, repeats its reason for as long as it holds. */
  | { readonly kind: 'cluster' }

export interface RecordedReason extends ReasonDetails {
  readonly about: ReasonSubject
}

export interface ReasonDetails {
  /** A stable name, such as `no-quorum`. */
  readonly code: string
  /** `goes-on`: the process does the work, but not in the usual way. */
  readonly decision: 'waits' | 'refuses' | 'gives-up' | 'goes-on'
  /** What the process lacks, as a noun phrase: `2 of 3 replies`. */
  readonly waitsFor?: string | undefined
  /** The processes from which it lacks that. It names itself if it waits for its own disk. */
  readonly from?: readonly EndpointId[] | undefined
  /** The rule that applied, as a clause: `it has already voted for n2 in term 4`. */
  readonly rule?: string | undefined
  /** The setting that applied, with its value: `failover=manual`. */
  readonly setting?: string | undefined
}

export interface ReasonEvent extends MachineEvent {
  readonly type: typeof REASON_EVENT
  readonly reason: RecordedReason
}

/** A reason as the lab keeps it. `time` is in nanoseconds since the run began. For a node's reason, it is the arrival at the lab. */
export interface TimedReason {
  readonly time: number
  /** The process that decided: a node, a helper process or the client. */
  readonly node: EndpointId
  readonly reason: RecordedReason
}

/** A reason travels to the lab apart from the answer, so it can arrive this much later. */
const MAX_LAG_NS = 50e6

export function reasonEvent(reason: RecordedReason): ReasonEvent {
  return { type: REASON_EVENT, reason }
}

export function isReasonEvent(event: MachineEvent): event is ReasonEvent {
  return event.type === REASON_EVENT
}

export function aboutRequest(client: EndpointId, request?: string | number): ReasonSubject {
  return { kind: 'request', client, request: request?.toString() }
}

export function durationSetting(name: string, us: number): string {
  return `${name}=${formatDuration(us / 1_000)}`
}

/** A message in which one process passed a request on to another. */
export interface RequestHop {
  readonly from: EndpointId
  readonly to: EndpointId
  readonly ids: readonly string[]
}

/** `ids` are the ids in the client's messages during the request. If the record has none, the time alone decides. */
export function reasonsOfRequest(
  reasons: readonly TimedReason[],
  { client, beginNs, endNs }: { readonly client: EndpointId; readonly beginNs: number; readonly endNs: number },
  ids: ReadonlySet<string> = new Set(),
  hops: readonly RequestHop[] = [],
): TimedReason[] {
  return reasons.filter(({ time, node, reason: { about } }) => {
    // In simulated time, a client gives up one request at the very moment at which it begins the next.
    if (about.kind === 'election' || time <= beginNs) return false
    if (about.kind === 'cluster') return time <= endNs
    if (about.client !== client) {
      const isItsHop = (hop: RequestHop): boolean =>
        hop.from === about.client && hop.to === node && hop.ids.some((id) => id === about.request)
      return time <= endNs + MAX_LAG_NS && hops.some(isItsHop)
    }
    if (about.request === undefined || ids.size === 0) return time <= endNs
    return ids.has(about.request) && time <= endNs + MAX_LAG_NS
  })
}

/** A candidate may try one term several times, so the caller also selects by time. */
export function reasonsOfElection(reasons: readonly TimedReason[], candidate: EndpointId, term: number): TimedReason[] {
  return reasons.filter(({ reason: { about } }) => about.kind === 'election' && about.candidate === candidate && about.term === term)
}

const VERBS: Readonly<Record<RecordedReason['decision'], { readonly alone: string; readonly lacking: string }>> = {
  waits: { alone: 'waited', lacking: 'waited for' },
  refuses: { alone: 'refused', lacking: 'refused for lack of' },
  'gives-up': { alone: 'gave up', lacking: 'gave up waiting for' },
  'goes-on': { alone: 'went on', lacking: 'went on without' },
}

/** Returns a sentence without a full stop: `n1 waited for an acknowledgement from n2 n3: an entry commits on 2 of 3 disks`. */
export function describeReason(node: EndpointId, { decision, waitsFor, from = [], rule, setting }: RecordedReason): string {
  const { alone, lacking } = VERBS[decision]
  const others = from.filter((id) => id !== node).sort(compareIds)
  let text = `${node} ${alone}`
  if (waitsFor !== undefined || others.length > 0) text = `${node} ${lacking} ${waitsFor ?? 'an answer'}`
  if (others.length > 0) text += ` from ${others.join(' ')}`
  if (rule !== undefined) text += `: ${rule}`
  return setting === undefined ? text : `${text} (${setting})`
}
