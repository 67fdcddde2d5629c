/** What `sim --for` expects of a mode's guided search, and what a search reports. */

import type { SimViolation } from '../runner/run-violation.ts'
import type { SeedRemarks } from '../runner/seed-remarks.ts'
import type { Schedule } from '../schedule/schedule.ts'

/** A failing run: a plain seed, or else a schedule. */
export interface Finding {
  readonly violation: SimViolation
  readonly seed: number
  readonly schedule?: Schedule
}

export interface SearchCounts {
  /** The number of guided runs. */
  runs: number
  /** The guided runs that ended with a recovery phase. */
  recoveries: number
  /** The number of plain seeds. */
  seeds: number
  /** The plain seeds without a verdict. */
  undecided: number[]
  remarks: SeedRemarks
  /** The steps of nodes, in the simulator and in the fast engine. */
  steps: number
  // `simulatorWork` defines the unit of work.
  /** The work of the plain seeds, in the unit of the search's budget. */
  seedWork: number
  /** The work of the guided runs. */
  guidedWork: number
  /** The work of the replays of guided runs in the simulator. */
  replayWork: number
  /** The features reached, summed over the epochs. */
  features: number
  /** The candidates for a violation that the simulator did not confirm. */
  refused: number
  /** The candidates that were not replayed, because too many like them were. */
  skipped: number
  /** The guided runs that the simulator replayed. */
  replayed: number
  /** The replays with a step that the simulator could not or must not make. */
  diverged: number
  /** The operations that began: in guided runs, or in the seeds if the mode has no guided search. */
  operations: number
  /** The number of operations that succeeded. */
  succeeded: number
  /** The first error of the workload or the configuration that ended an epoch early. */
  mistake?: string
}

export function emptyCounts(): SearchCounts {
  const confirmations = { refused: 0, skipped: 0, replayed: 0, diverged: 0 }
  return {
    runs: 0,
    recoveries: 0,
    seeds: 0,
    undecided: [],
    remarks: {},
    steps: 0,
    seedWork: 0,
    guidedWork: 0,
    replayWork: 0,
    features: 0,
    ...confirmations,
    operations: 0,
    succeeded: 0,
  }
}

/** The costs of a step and of a start in the simulator. */
const SIMULATOR_WORK = { step: 45, start: 1_000 }

/**
 * Returns the work of a run in the simulator. A search divides its work by counts and not by time, so that its seed gives the same runs on
 * every machine. The unit is a memoised step of the fast engine.
 */
export function simulatorWork({ steps, messages }: { readonly steps: number; readonly messages: number }): number {
  return SIMULATOR_WORK.start + SIMULATOR_WORK.step * Math.max(steps, messages)
}

export function totalWork({ seedWork, guidedWork, replayWork }: SearchCounts): number {
  return seedWork + guidedWork + replayWork
}

export interface GuidedSearch {
  /** Makes a few more runs, and adds them to the counts that the search was created with. */
  next(): Finding | null
}
