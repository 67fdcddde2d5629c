/** Gives the shrinker runs of the fast engine. Runs with the same start share one cache of handler calls. */
import type { Id } from '../../protocol/public/types.ts'
import { SECOND } from '../../protocol/time.ts'
import type { ScenarioChanges } from '../../sim/runner/scenario.ts'
import type { Schedule } from '../../sim/schedule/schedule.ts'
import type { ShrinkEngine, TrialRun } from '../../sim/shrinking/shrink-engine.ts'
import { FRESH_CLIENT } from '../../sim/sim-test.ts'
import type { SimulatedMode } from '../../sim/simulation.ts'
import type { Program } from '../../user-protocol/resolved-definition.ts'
import type { EngineStart } from '../engine/start-engine.ts'
import { RECOVERY_US } from '../recovery-wait.ts'
import { EngineRun } from './engine-run.ts'
import { TrialCluster } from './trial-cluster.ts'

/** The caches are dropped between two runs when they are larger than this. A run that takes its cache to twice as much is given up. */
const MAX_CACHE_BYTES = 64 * 1024 * 1024
/** How long the recovery phase waits at first. A stall costs its whole wait, and most protocols recover far sooner than they must. */
const FIRST_WAIT_US = 2 * SECOND

export class ProtocolShrinkEngine implements ShrinkEngine {
  readonly #program: Program
  readonly #start: EngineStart
  readonly #clients: readonly Id[]
  readonly #maxBytes: number
  /** The clusters by their changes, as JSON. */
  readonly #clusters = new Map<string, TrialCluster>()
  #waitUs = FIRST_WAIT_US
  #restoreBuiltIns: (() => unknown) | undefined

  constructor(mode: SimulatedMode, program: Program, bug: string, { seed, choices }: Schedule, maxBytes = MAX_CACHE_BYTES) {
    this.#program = program
    this.#start = { mode, bug, seed }
    this.#clients = [...choices.flatMap((choice) => (choice.does === 'invoke' ? [choice.client] : [])), FRESH_CLIENT]
    this.#maxBytes = maxBytes
  }

  /** An estimate of the memory that the caches hold. */
  get bytes(): number {
    return [...this.#clusters.values()].reduce((sum, { bytes }) => sum + bytes, 0)
  }

  start(changes: ScenarioChanges): TrialRun | null {
    if (changes.clocks !== undefined || changes.draws !== undefined || changes.sendsToSelf === true) return null
    this.#restoreBuiltIns ??= this.#program.file?.watchBuiltIns()
    if (this.bytes > this.#maxBytes) this.#clusters.clear()
    const key = JSON.stringify(changes)
    const cluster =
      this.#clusters.get(key) ?? new TrialCluster(this.#program, { ...this.#start, changes }, this.#clients, 2 * this.#maxBytes)
    this.#clusters.set(key, cluster)
    return new EngineRun(cluster, this.#waitUs)
  }

  /** Waits longer from now on if the short wait was the cause. A race within the recovery phase is another cause. */
  onRefused(stillFails: () => boolean): void {
    const waitUs = this.#waitUs
    this.#waitUs = RECOVERY_US
    this.#waitUs = stillFails() ? waitUs : Math.min(RECOVERY_US, 2 * waitUs)
  }

  restoreBuiltIns(): void {
    this.#restoreBuiltIns?.()
    this.#restoreBuiltIns = undefined
  }
}
