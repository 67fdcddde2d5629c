/** What `why` has found, as data. `explanation-wording.ts` makes text of it. */

import type { LabEvent } from '../../events/event-types.ts'
import type { PastTrace, TimeSpan } from '../../network/types.ts'
import type { ZoneMap } from '../../network/zone-map.ts'
import { endpointOf } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Mode, Settings } from '../../protocol/mode.ts'
import type { TimedReason } from '../../protocol/recorded-reason.ts'
import { longestRoundTripMs } from '../../protocol/zones.ts'
import type { FaultPeriod } from '../run/fault-periods.ts'
import type { MessageRow } from './message-rows.ts'
import type { QuotedReason } from './quoted-reasons.ts'
import type { MessageRecording } from './recorded-messages.ts'
import type { TimeShare } from './time-spent.ts'

/** All that an explanation is made from. */
export interface RunRecord {
  readonly mode: Mode
  readonly nowNs: number
  /** In slow motion, every link delays its messages. */
  readonly isSlowMotion: boolean
  readonly endpoints: readonly EndpointId[]
  readonly zones: ZoneMap | null
  /** The recent events, without samples. */
  readonly events: readonly LabEvent[]
  readonly reasons: readonly TimedReason[]
  faultsBetween(fromNs: number, toNs: number): readonly FaultPeriod[]
  settingsAt(atNs: number): Settings
  /** Resolves to null in a mode whose messages the lab does not keep. */
  trace(span: TimeSpan): Promise<PastTrace | null>
}

/**
 * What the record lacks. `no-messages`: the mode has none. `discarded`: some of that time are gone. `no-bodies`: some have only their type.
 * `in-flight`: a link may still delay some.
 */
export type RecordGap = 'no-messages' | 'discarded' | 'no-bodies' | 'in-flight'

export interface Explanation extends TimeSpan {
  readonly title: string
  readonly rows: readonly MessageRow[]
  /** What the processes reported meanwhile. */
  readonly events: readonly LabEvent[]
  /** The faults of that time, and those that had just ended. */
  readonly faults: readonly FaultPeriod[]
  /** Where the time went. */
  readonly time: string | null
  /** The data behind `time`, for a request. */
  readonly shares: readonly TimeShare[]
  readonly gaps: readonly RecordGap[]
  /** How it ended, as far as the messages show. */
  readonly reason: { readonly code: string; readonly text: string; readonly answeredBy?: EndpointId | undefined }
  /** The reasons that the processes recorded themselves. */
  readonly quotes: readonly QuotedReason[]
}

/** A fault that ended this long before may still act, through a timeout or a suspicion. */
export const AFTEREFFECT_NS = 2e9

export function longestDistanceMs({ zones }: Pick<RunRecord, 'zones'>): number {
  return zones === null ? 0 : longestRoundTripMs(zones.layout) / 2
}

/** Whether a fault or a distance may still keep a message of these senders on its link. A delayed message is recorded only when it leaves the link. */
export function mayBeInFlight(
  { nowNs, isSlowMotion, endpoints, zones, faultsBetween }: RunRecord,
  span: TimeSpan,
  senders: readonly EndpointId[],
): boolean {
  if (isSlowMotion && span.toNs === nowNs) return true
  const distanceMs = longestDistanceMs({ zones })
  if (distanceMs > 0 && span.toNs + distanceMs * 1e6 > nowNs) return true
  return faultsBetween(span.fromNs, span.toNs).some(({ fault, toNs }) => {
    if ('node' in fault || !senders.some((from) => endpoints.some((to) => fault.covers(endpointOf(from), endpointOf(to))))) return false
    if (fault.effects.includes('rate')) return toNs > nowNs
    return Math.min(toNs, span.toNs) + (fault.delayMs + distanceMs) * 1e6 > nowNs
  })
}

export function gapsOf(recording: MessageRecording | null, isInFlight: boolean): RecordGap[] {
  if (recording === null) return ['no-messages']
  if (!recording.isComplete) return ['discarded']
  return [...(recording.hasAllBodies ? [] : (['no-bodies'] as const)), ...(isInFlight ? (['in-flight'] as const) : [])]
}
