/**
 * The one-way protocol from a lab to attached dashboards: JSON lines over a Unix socket. The lab sends `hello`, then a full snapshot twice
 * a second (never a diff, so a reader may miss any of them), and `bye` when it ends.
 */

import type { SampledStatusRow } from '../../events/event-types.ts'
import type { VerdictSummary } from '../../events/history-verdicts.ts'
import type { OpenHealthInterval, Scene, SceneFaultMark, ThroughputPoint } from '../../events/scene/scene.ts'
import type { HealthState } from '../../protocol/mode.ts'

/** Increment the version when a field changes its name or meaning, or when the dashboard requires a new field. */
export const ATTACH_PROTOCOL_VERSION = 3
export const SNAPSHOT_EVERY_MS = 500
/** Size limit of a snapshot. The oldest entries of each list are dropped to fit. */
export const MAX_SNAPSHOT_BYTES = 64 * 1024
export const MAX_LINE_BYTES = 1024 * 1024

export interface AttachHello {
  readonly type: 'hello'
  readonly protocol: number
  readonly version: string
  readonly pid: number
  readonly mode: string
  readonly nodes: number
  readonly seed: string
  readonly folder: string
  /** When the lab started, in ISO 8601 format. */
  readonly startedAt: string
}

export type ThroughputSlice = Omit<ThroughputPoint, 'sent'>

export interface FaultLogLine {
  readonly atNs: number
  readonly kind: SceneFaultMark['kind'] | HealthState | 'finding'
  readonly text: string
}

/** The subset of the lab's view model (`Scene`) that a dashboard shows, truncated to fit in a snapshot. */
export interface DashboardScene
  extends Pick<
    Scene,
    'nowNs' | 'mode' | 'seed' | 'bug' | 'tolerates' | 'leader' | 'term' | 'facts' | 'observed' | 'predicted' | 'faultCount' | 'block'
  > {
  /** The mode's names for leader and term. */
  readonly leaderLabels: Scene['leaderLabels']
  readonly nodes: readonly Omit<SampledStatusRow, 'strip'>[]
  readonly faults: readonly string[]
  readonly moreFaults: number
  readonly timers?: Scene['timers']
  /** The speed that `speed` has set. Absent at speed 1. */
  readonly speed?: number | undefined
  readonly pace?: Scene['pace']
  /** The health timeline, without the startup phase. */
  readonly healthTimeline: readonly OpenHealthInterval[]
  readonly marks: readonly SceneFaultMark[]
  readonly throughput: readonly ThroughputSlice[]
  /** Messages per second that nodes sent in the last few seconds, by type, most frequent first. */
  readonly rates: readonly (readonly [type: string, perSecond: number])[]
  readonly log: readonly FaultLogLine[]
  readonly broken: readonly { readonly name: string; readonly why: string }[]
  /** The verdict on the history. */
  readonly verdict: VerdictSummary
  readonly rules: number
  /** Number of monitored invariants that have no verdict yet. */
  readonly unjudged: number
}

export interface AttachSnapshot {
  readonly type: 'snapshot'
  /** The snapshot's sequence number, starting at 1 in each lab. A gap means that snapshots were skipped. */
  readonly seq: number
  /** The run folder, which changes on `reset`. */
  readonly folder: string
  readonly scene: DashboardScene
}

export interface AttachBye {
  readonly type: 'bye'
}

/** Sent instead of `hello` when the lab already has its maximum number of readers. */
export interface AttachBusy {
  readonly type: 'busy'
}

export type AttachMessage = AttachHello | AttachSnapshot | AttachBye | AttachBusy

/**
 * Parses one message; null if the line is not one. The fields are not validated, since only the same user can write to the socket folder.
 */
export function parseAttachMessage(text: string): AttachMessage | null {
  let line: unknown
  try {
    line = JSON.parse(text)
  } catch {
    return null
  }
  if (typeof line !== 'object' || line === null || !('type' in line)) return null
  const isKnownType = line.type === 'hello' || line.type === 'snapshot' || line.type === 'bye' || line.type === 'busy'
  return isKnownType ? (line as AttachMessage) : null
}
