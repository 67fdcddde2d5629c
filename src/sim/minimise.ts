/** Makes a failing seed small: leaves out faults and operations, and calms the rest, while the same rule still breaks. */
import type { Mode } from '../modes/mode.ts'
import { fewest } from './fewest.ts'
import { CALM } from './network.ts'
import type { Recording } from './recording.ts'
import { defaultSettings, type ScenarioChanges } from './scenario.ts'
import { type SimResult, simulate } from './simulate.ts'
import { drawTrial } from './trials.ts'

export interface MinimiseOptions {
  readonly mode: Mode
  readonly seed: number
  readonly bug?: string
  /** Runs it may take. */
  readonly mostRuns?: number
}

export interface Size {
  readonly faults: number
  readonly asks: number
}

/** What is left, to be run again. */
export interface Minimised {
  readonly recorded: Recording
  readonly changes: ScenarioChanges
  readonly result: SimResult
  readonly before: Size
  readonly after: Size
  /** What of the scenario could be made calm: `a calm network`. */
  readonly calmed: readonly string[]
  readonly runs: number
}

const MOST_RUNS = 500
/** After the broken rule nothing needs to happen any more. */
const AFTER_US = 1_000

/** Null for a seed that breaks nothing. */
export function minimise(options: MinimiseOptions): Minimised | null {
  let recorded: Recording = { deeds: [], asks: [], peaceUs: 0 }
  const { mode, seed, bug = 'none' } = options
  const found = simulate({
    ...{ mode, seed, bug },
    onRecording: (made) => {
      recorded = made
    },
  })
  return found.violation === undefined ? null : new Search(options, found, recorded).run()
}

class Search {
  readonly #options: MinimiseOptions
  readonly #invariant: string
  readonly #before: Size
  readonly #calmed: string[] = []
  #recorded: Recording
  #changes: ScenarioChanges = {}
  #result: SimResult
  #runs = 1

  constructor(options: MinimiseOptions, found: SimResult, recorded: Recording) {
    this.#options = options
    this.#invariant = found.violation?.invariant ?? ''
    this.#result = found
    this.#recorded = recorded
    this.#before = sizeOf(recorded)
  }

  run(): Minimised {
    this.#endEarly()
    for (let size = Number.POSITIVE_INFINITY; this.#size < size; ) {
      size = this.#size
      this.#dropFaults()
      this.#dropAsks()
      this.#calm()
      this.#endEarly()
    }
    const [recorded, changes, result] = [this.#recorded, this.#changes, this.#result]
    return { recorded, changes, result, before: this.#before, after: sizeOf(recorded), calmed: this.#calmed, runs: this.#runs }
  }

  get #size(): number {
    const { faults, asks } = sizeOf(this.#recorded)
    return faults + asks
  }

  readonly #mayTry = (): boolean => this.#runs < (this.#options.mostRuns ?? MOST_RUNS)

  /** Whether this smaller run breaks the same rule; if so, it is what is left. */
  #breaks(recorded: Recording, changes: ScenarioChanges): boolean {
    this.#runs++
    const { mode, seed, bug = 'none' } = this.#options
    const result = simulate({ mode, seed, bug, recorded, changes })
    if (result.violation?.invariant !== this.#invariant) return false
    this.#recorded = recorded
    this.#changes = changes
    this.#result = result
    return true
  }

  /** Where it broke under faults, all that was to come after it goes at once. */
  #endEarly(): void {
    const atUs = (this.#result.violation?.atUs ?? 0) + AFTER_US
    const { deeds, asks, peaceUs } = this.#recorded
    if (atUs >= peaceUs || !this.#mayTry()) return
    const early = { deeds: deeds.filter((deed) => deed.atUs <= atUs), asks: asks.filter((ask) => ask.atUs <= atUs), peaceUs: atUs }
    this.#breaks(early, this.#changes)
  }

  #dropFaults(): void {
    const { deeds, ...others } = this.#recorded
    const faults = [...new Set(deeds.map(({ fault }) => fault))]
    const still = (some: readonly number[]): boolean =>
      this.#breaks({ ...others, deeds: deeds.filter(({ fault }) => some.includes(fault)) }, this.#changes)
    fewest(faults, still, this.#mayTry)
  }

  #dropAsks(): void {
    const { asks, ...others } = this.#recorded
    fewest(asks, (some) => this.#breaks({ ...others, asks: some }, this.#changes), this.#mayTry)
  }

  #calm(): void {
    const tries: readonly (readonly [string, ScenarioChanges])[] = [
      ['a calm network', { network: CALM }],
      ['quick disks', { syncUs: [100, 200] }],
      ['timers on time', { timerLateUs: 0 }],
    ]
    for (const [words, change] of tries) this.#try(words, change)
    for (const [words, change] of this.#usualSettings()) this.#try(words, change)
  }

  #try(words: string, change: ScenarioChanges): void {
    if (this.#calmed.includes(words) || !this.#mayTry()) return
    if (this.#breaks(this.#recorded, { ...this.#changes, ...change })) this.#calmed.push(words)
  }

  /** Each setting that the seed has drawn otherwise, as people start. One at a time: each builds on what was changed before it. */
  *#usualSettings(): Generator<readonly [string, ScenarioChanges]> {
    const { mode, seed } = this.#options
    const { settings: drawn, nodes } = drawTrial(mode, seed).scenario
    for (const [name, usual] of Object.entries(defaultSettings(mode))) {
      const settings = { ...drawn, ...this.#changes.settings, [name]: usual }
      if (drawn[name] !== usual && (mode.refuse?.(settings, nodes.length) ?? null) === null) yield [`${name}=${usual}`, { settings }]
    }
  }
}

function sizeOf({ deeds, asks }: Recording): Size {
  return { faults: new Set(deeds.map(({ fault }) => fault)).size, asks: asks.length }
}
