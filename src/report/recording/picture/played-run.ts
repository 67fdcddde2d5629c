/** What a report and the viewer of its picture pass to each other. Times are nanoseconds since the start of the run. */
import type { LabEvent } from '../../../events/event-types.ts'

export interface TimedText {
  readonly atNs: number
  readonly text: string
}

export interface PlayedRun {
  readonly endNs: number
  /** Set for a run of `sim` or `explore`, which records neither the messages' contents nor which of them are routine. */
  readonly isFromSearch: boolean
  readonly failures: readonly TimedText[]
  /** In order of time. Only a `note` has a text, and a `faces` event has `ids` only if they have changed. */
  readonly events: readonly LabEvent[]
}

/** The moment that the timeline, the first diagram and the picture share. */
export interface RunCursor {
  /** Null until something has moved the cursor. */
  readonly atNs: number | null
  moveTo(atNs: number): void
  onMove(listener: (atNs: number) => void): void
}
