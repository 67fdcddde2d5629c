/** What one `splitbrain chaos` is to do. The command line reads its flags into a plan, and nothing below it sees a flag. */
import { resolve } from 'node:path'
import { optionsFromSettings } from '../lab/run/options-from-settings.ts'
import type { RunOptions } from '../lab/run/run-options.ts'
import type { RoundChoices } from '../protocol/mode-chaos.ts'
import type { CiSlice } from '../util/ci-slice.ts'
import type { RoundSpec } from './rounds/round.ts'

export interface ChaosPlan {
  /** The first round. Each further one takes the next seed. */
  readonly spec: RoundSpec
  /** The system in the user's words, for the command that repeats a round. */
  readonly typed: TypedSystem
  /** Whether the simulator searches before the rounds. */
  readonly searches: boolean
  /** Infinite in a hunt that only its time ends. */
  readonly rounds: number
  readonly hunt: HuntTime | null
  /** The number of short labs, if the user has chosen it. */
  readonly shortLabs: number | undefined
  readonly stopsAtViolation: boolean
  /** How many seeds or labs run at once, if the user has chosen it. */
  readonly concurrency: number | undefined
  readonly shard: CiSlice | undefined
  readonly isSimulated: boolean
  readonly isVerbose: boolean
  readonly realTime: boolean
  readonly strict: boolean | undefined
  readonly patience: number
  readonly bin: string | undefined
  /** The folder that holds `.splitbrain/`. */
  readonly baseDir: string
}

export interface TypedSystem {
  readonly mode: string | undefined
  readonly nodes: number | undefined
  readonly set: readonly string[]
  readonly passEnv: readonly string[]
}

export interface HuntTime {
  readonly lengthMs: number
  /** No round begins after this time of `performance.now()`. */
  readonly endMs: number
}

export type Print = (lines: readonly string[]) => void

export function withChoices(spec: RoundSpec, choices: RoundChoices): RoundSpec {
  return { ...spec, choices: { ...spec.choices, ...choices } }
}

/** Returns the options of a cluster on which `chaos` finds something out before its labs. */
export function ownClusterOptions({ spec, bin, baseDir, patience }: ChaosPlan): RunOptions {
  const settings = [...spec.settings, { name: 'seed', value: String(spec.seed) }]
  if (bin !== undefined) settings.push({ name: 'bin', value: bin })
  return { ...optionsFromSettings(spec.mode, settings), baseDir: resolve(baseDir), patience, attach: false }
}
