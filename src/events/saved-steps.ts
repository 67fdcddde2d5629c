/** The steps that lead to a violation, as `sim --out` and `explore --out` save them, so that a report need not run the user's code. */
import type { HistoryEvent } from '../history/event-types.ts'
import type { Step } from './step-types.ts'

export const STEPS_FILE = 'steps.json'
export const SCHEDULE_EXTENSION = '.schedule'
/** The schedule that repeats the steps. */
export const FOLDER_SCHEDULE = `run${SCHEDULE_EXTENSION}`
/** A longer run keeps only its last steps. */
export const MAX_SAVED_STEPS = 1_000
/** The warning on a trace whose shrinking was stopped. It fits one line of a terminal. */
export const NOT_FULLY_SHRUNK = 'This trace is not fully shrunk: some of its steps may not be needed.'
export const MAX_STEPS_BYTES = 8 * 2 ** 20

/** Why a run is stuck, in sentences. */
export interface StallExplanation {
  /** The operations that get no answer. */
  readonly waits: readonly string[]
  /** What each process does over and over. */
  readonly repeats: readonly string[]
  /** Names the step after which no future recovers, or says why there is none. That step need not be the faulty one. */
  readonly cause: string
  /** That step's number. */
  readonly step?: number
}

export interface SavedSteps {
  readonly version: 1
  /** The first start of each process, with its state. */
  readonly starts: readonly Step[]
  /** The last steps before the violation. If the first one's number is above 1, earlier steps were left out for their size. */
  readonly steps: readonly Step[]
  /** The number of steps of the seed's whole run, if `steps` is a shrunk run. It then differs from the folder's events and history. */
  readonly shrunkFrom?: number
  /** Set if shrinking was ended by its time limit or by the user. */
  readonly shrinkingStopped?: boolean
  readonly violation: {
    readonly rule: string
    /** One sentence that says what the rule requires. */
    readonly meaning?: string
    readonly why: string
    /** False if the rule only returned false, so that `why` says nothing. Absent in the files of earlier versions. */
    readonly hasReason?: boolean
    /** The operations that prove it, at the times of `steps`. Empty unless a check of the history failed. */
    readonly witness: readonly HistoryEvent[]
  }
  /** Present for a violation of liveness. */
  readonly stall?: StallExplanation
  /** The deliberate bug (`bug: NAME`) or the setting that is responsible, and what it does. */
  readonly cause?: { readonly setting: string; readonly why: string }
}

export function isSchedulePath(path: string): boolean {
  return path.toLowerCase().endsWith(SCHEDULE_EXTENSION)
}

/** Returns the text of the file. It leaves out the earliest steps, and then the states, until the text is within the limit. */
export function formatSavedSteps(saved: SavedSteps): string {
  let steps = saved.steps.slice(-MAX_SAVED_STEPS)
  for (; steps.length > 1; steps = steps.slice(steps.length >> 1)) {
    const text = JSON.stringify({ ...saved, steps })
    if (Buffer.byteLength(text) < MAX_STEPS_BYTES) return `${text}\n`
  }
  const text = JSON.stringify({ ...saved, steps })
  if (Buffer.byteLength(text) < MAX_STEPS_BYTES) return `${text}\n`
  const bare = ({ parts: _, ...step }: Step): Step => ({ ...step, state: null, changes: [], sent: [] })
  return `${JSON.stringify({ ...saved, starts: saved.starts.map(bare), steps: steps.map(bare) })}\n`
}
