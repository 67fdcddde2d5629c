/** What a report and the viewer of its picture pass to each other. Times are nanoseconds since the start of the run. */
import type { LabEvent } from '../../../events/event-types.ts'

export interface TimedText {
  readonly atNs: number
  readonly text: string
}

export interface ProvingOperation {
  readonly client: string
  /** The node that answered, if that is known. */
  readonly node: string | null
  readonly asked: string
  readonly answered: string
  readonly key: string | null
  /** The key's value that the node has confirmed with its answer. */
  readonly confirmed?: string | undefined
  /** Whether it contradicts the others: the operation that ended last, or each one of a dependency cycle. */
  readonly contradicts: boolean
}

export interface FailureMoment extends TimedText {
  /** The last operations of a violation's witness, in the order in which they ended. */
  readonly proof?: readonly ProvingOperation[]
}

export interface PlayedRun {
  readonly endNs: number
  /** Set for a run of `sim` or `explore`, which records neither the messages' contents nor which of them are routine. */
  readonly isFromSearch: boolean
  readonly failures: readonly FailureMoment[]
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
