/**
 * Runs the lab's live invariants on a simulated cluster under the standard faults. They get only what the lab sees: each node's status four
 * times a second, its events, and the history at the end. Violations that only the simulator can detect do not end the run.
 */

import { checkers } from '../../../../src/checkers/registry.ts'
import type { HistoryEvent } from '../../../../src/history/event-types.ts'
import { type CheckFunction, IncrementalChecker } from '../../../../src/lab/run/sampling/incremental-checker.ts'
import { InvariantSampler } from '../../../../src/lab/run/sampling/invariant-sampler.ts'
import { AssertionFailed } from '../../../../src/protocol/assert.ts'
import type { InvariantRow } from '../../../../src/protocol/display-types.ts'
import type { EndpointId } from '../../../../src/protocol/machine.ts'
import type { NodeView } from '../../../../src/protocol/mode.ts'
import { MS, SECOND } from '../../../../src/protocol/time.ts'
import { type InvariantChecker, type NodeStep, Violation } from '../../../../src/sim/invariants/invariant-checker.ts'
import { SimRun } from '../../../../src/sim/runner/sim-run.ts'
import type { SimTest, Workload } from '../../../../src/sim/sim-test.ts'
import { drawSimTest, type SimulatedMode } from '../../../../src/sim/simulation.ts'
import { SimTrace } from '../../../../src/sim/world/trace.ts'

const TOLD_EVERY_US = 250 * MS
/** How long the simulation continues without faults after the clients have finished. */
const REST_US = 5 * SECOND

export interface Watched {
  readonly mode: SimulatedMode
  readonly seed: number
  readonly bug: string
}

/** Runs one simulation and returns the final invariant rows. */
export async function liveRows({ mode, seed, bug }: Watched): Promise<readonly InvariantRow[]> {
  const drawn = drawSimTest(mode, seed)
  let history: readonly HistoryEvent[] = []
  let nowMs = 0
  const judge = judgeOf(() => history)
  const live = mode.checks.includes('linearizable') ? [new IncrementalChecker('linearizable', judge, () => nowMs)] : []
  const invariants = new InvariantSampler({ settings: drawn.scenario.settings, mode, damage: () => undefined }, live)
  const onlooker = new Onlooker(invariants)
  const run = new SimRun({ mode, bug, test: watchedOnly(drawn, onlooker), trace: new SimTrace(null) })
  try {
    run.execute()
  } catch (error) {
    if (!(error instanceof AssertionFailed)) throw error
    invariants.onEvent({ time: run.nowUs * 1_000, type: 'exit', text: error.message, node: 'one', reason: 'crashed' })
  }
  history = run.history
  nowMs = 60_000
  for (const checker of live) await checker.poll({ path: 'history.jsonl', bytes: history.length, events: history.length, upToNs: 0 })
  onlooker.look(nowMs)
  return onlooker.rows
}

/** Returns a check function that runs in this thread on an in-memory history. */
export function judgeOf(history: () => readonly HistoryEvent[]): CheckFunction {
  return async ({ checker, limits }) => {
    const verdict = checkers.get(checker)?.check(history(), limits)
    if (verdict === undefined) throw new Error(`there is no checker ${checker}`)
    return verdict
  }
}

/** Disables the generated simulation's own checks, so that only the live invariants judge the run. */
function watchedOnly({ scenario, description: about, minOkOps: floorOps, workload: script }: SimTest, monitor: InvariantChecker): SimTest {
  const quiet: Workload = {
    next: (client, random) => script.next(client, random),
    onRequest: (client, ask, nowUs) => script.onRequest?.(client, ask, nowUs),
    onResult: (...ended) => unlessViolated(() => script.onResult(...ended)),
  }
  return {
    scenario,
    description: about,
    minOkOps: floorOps,
    checker: monitor,
    workload: quiet,
    checkRecovery: (stage) => stage.advance(REST_US),
    checkHistory: () => null,
  }
}

function unlessViolated(work: () => void): void {
  try {
    work()
  } catch (error) {
    if (!(error instanceof Violation)) throw error
  }
}

/** Samples each node's status four times a second by that node's clock, as the lab does. */
class Onlooker implements InvariantChecker {
  readonly needsStatus = true
  readonly counters = {}
  /** The most recently emitted rows. */
  rows: readonly InvariantRow[] = []
  readonly #invariants: InvariantSampler
  readonly #views = new Map<EndpointId, NodeView>()
  readonly #toldUs = new Map<EndpointId, number>()

  constructor(invariants: InvariantSampler) {
    this.#invariants = invariants
  }

  look(nowMs: number): void {
    this.rows = this.#invariants.sample([...this.#views.values()], nowMs)?.rows ?? this.rows
  }

  onStep({ node, input, output, status }: NodeStep): void {
    for (const event of output.events) this.#invariants.onEvent({ time: 0, type: 'node', node, event })
    const toldUs = this.#toldUs.get(node)
    if (toldUs !== undefined && input.nowUs - toldUs < TOLD_EVERY_US) return
    this.#toldUs.set(node, input.nowUs)
    this.#see({ id: node, state: 'live', status, statusAgeMs: 0 })
  }

  onCrash(node: EndpointId): void {
    this.#toldUs.delete(node)
    this.#see({ id: node, state: 'dead', status: null, statusAgeMs: Number.POSITIVE_INFINITY })
  }

  #see(view: NodeView): void {
    this.#views.set(view.id, view)
    this.look(0)
  }

  onSend(): void {}
  onDurable(): void {}
  unsettledReason(): null {
    return null
  }
  formatStatus(node: EndpointId): string {
    return node
  }
}
