/** A recording determines a run on the simulated computer: how it starts, and each input with its virtual time. */
import type { Outline } from '../../course/lessons/places/outline.ts'
import type { Place } from '../../course/lessons/places/place.ts'
import type { ModeDefaults } from '../../protocol/pinned-defaults.ts'

/** Inputs reach the run, and the page looks at it, only at multiples of this much virtual time. */
export const TICK_MS = 20

export const LIMITS = {
  /** The value of `nodes`. */
  nodes: 16,
  /** The nodes and helpers of a cluster, however it has grown. */
  processes: 24,
  inputs: 2_000,
  lineLength: 2_000,
  linkLength: 500_000,
  ms: 3_600_000,
  fileBytes: 256 * 2 ** 20,
} as const

/** Settings as a link spells them, such as `{ nodes: '3' }`. */
export type Settings = Readonly<Record<string, string>>

/** `inMode` chooses among the modes of a lesson. Without it, the lesson is played in its first. */
export type Setup = ({ readonly mode: string; readonly settings?: Settings } | { readonly lesson: string; readonly inMode?: string }) & {
  /** See `RunOptions.defaults`. Only `parseLink` sets it. */
  readonly defaults?: ModeDefaults
}

/** `do` gives a line to the lab, and `try` offers it to the lesson as the command that it asked for. */
export const LINE_INPUTS = ['do', 'try'] as const
/** `cancel` names an earlier `do` by its index among the inputs. `choose` answers a lesson's question. */
export const NUMBER_INPUTS = ['cancel', 'choose'] as const
/** The other keys of a lesson. */
export const PLAIN_INPUTS = ['advance', 'as-it-is', 'retry', 'explain', 'stop', 'pass'] as const

export type Input =
  | { readonly type: (typeof LINE_INPUTS)[number]; readonly line: string }
  | { readonly type: (typeof NUMBER_INPUTS)[number]; readonly index: number }
  | { readonly type: (typeof PLAIN_INPUTS)[number] }

/** An input without a line. */
export type Press = Exclude<Input, { readonly line: string }>

export type TimedInput = Input & { readonly atMs: number }

export interface Recording {
  readonly setup: Setup
  /** In order of time. All come before `untilMs`. */
  readonly inputs: readonly TimedInput[]
  readonly untilMs: number
  /** The build that made the recording, and its computer's hash at `untilMs`. Absent if the run has not begun. */
  readonly origin?: { readonly build: string; readonly hash: string }
  /** The lesson as it was played. Recordings of 0.7.0 and earlier lack it, and so do those of a challenge. */
  readonly outline?: Outline
}

/** Asks a replay to follow the lesson's pace instead of the recorded times. */
export interface CatchUp {
  /** A digest of each block and question of the lesson, as it was recorded. Runs that version 0.4.0 saved lack them. */
  readonly stepDigests?: readonly number[] | undefined
  /** Set if the lesson has other stops than it had in the recording: how far the student had come. */
  readonly place?: Place | undefined
}

export function newRecording(setup: Setup): Recording {
  return { setup, inputs: [], untilMs: 0 }
}

/** A recording, a link or a line that the page does not accept. The message is for the user. */
export class Refused extends Error {
  readonly code = 'usage'
}
