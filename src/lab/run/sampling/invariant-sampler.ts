/**
 * Samples the invariants shown during a run: those that the mode defines, the history checks so far, that no node crashed without a fault,
 * and that health is as predicted.
 */

import { Mutex } from 'async-mutex'
import type { SampleEvent } from '../../../events/event-types.ts'
import type { LabEvent } from '../../../language/answer-types.ts'
import type { InvariantRow, InvariantWatch, WriteAnswer } from '../../../protocol/display-types.ts'
import { LiveInvariant } from '../../../protocol/live-invariant.ts'
import type { EndpointId, MachineEvent } from '../../../protocol/machine.ts'
import type { ClusterInspector, Mode, NodeView, Settings } from '../../../protocol/mode.ts'
import { ChangeDetector } from './change-detector.ts'
import type { IncrementalChecker } from './incremental-checker.ts'

/** The detail text of a passing invariant changes constantly, so it is emitted at most this often. */
const DETAIL_REFRESH_MS = 2_000

export interface InvariantSource {
  readonly settings: Settings
  readonly mode: Pick<Mode, 'observers'>
  /** Returns the disk damage that the lab injected on a node, or undefined. Such damage explains why the node halted. */
  damage(node: EndpointId): string | undefined
}

export class InvariantSampler {
  readonly #run: InvariantSource
  readonly #watch: InvariantWatch | null
  readonly #verdicts: readonly IncrementalChecker[]
  readonly #noCrashRule = new LiveInvariant('no server crashes on its own', '')
  readonly #healthRule = new LiveInvariant('works as well as the faults allow', '')
  readonly #polls = new Mutex()
  readonly #changes = new ChangeDetector()
  #lastStatuses = ''
  #lastSampleMs = Number.NEGATIVE_INFINITY
  readonly #reportedViolations = new Set<string>()

  constructor(run: InvariantSource, verdicts: readonly IncrementalChecker[] = []) {
    this.#run = run
    this.#watch = run.mode.observers?.createInvariantWatch?.(run.settings) ?? null
    this.#verdicts = verdicts
    this.#noCrashRule.markHeld('none did')
    this.#healthRule.markHeld('no finding')
  }

  onEvent(event: LabEvent): void {
    const { type, text = type, node } = event
    if (type === 'node') this.#watch?.onEvent(String(node), event.event as MachineEvent)
    if (type === 'finding') this.#healthRule.markViolated(text)
    if (type !== 'exit') return
    const damage = this.#run.damage(String(node))
    if (event.reason === 'halted' && damage !== undefined) this.#noCrashRule.markHeld(`${String(node)} halted, as it must: ${damage}`)
    else this.#noCrashRule.markViolated(text)
  }

  isDiscarded(answer: WriteAnswer): boolean {
    return this.#watch?.isDiscarded?.(answer) ?? false
  }

  /** The current status of each invariant that the mode defines, one display row each. */
  get modeRows(): readonly InvariantRow[] {
    return this.#watch?.rows() ?? []
  }

  /** Polls run one after another, so that a slow sample cannot overwrite the result of a later check. */
  poll(cluster: ClusterInspector, purpose: 'sample' | 'check' = 'sample'): Promise<void> {
    return this.#polls.runExclusive(async () => this.#watch?.poll?.(cluster, purpose))
  }

  /** Returns a sample if an invariant's status changed, or if its detail text is due for a refresh; otherwise null. */
  sample(nodes: readonly NodeView[], nowMs: number): Extract<SampleEvent, { type: 'invariants' }> | null {
    this.#watch?.checkStatuses(nodes)
    const rows = this.#rows()
    const statuses = rows.map(({ holds }) => holds).join()
    if (statuses === this.#lastStatuses && nowMs - this.#lastSampleMs < DETAIL_REFRESH_MS) return null
    if (this.#changes.ifChanged(rows) === null) return null
    this.#lastStatuses = statuses
    this.#lastSampleMs = nowMs
    return { type: 'invariants', rows }
  }

  /** Returns the invariants violated since the last call. Unexpected outages and crashes are left out, since they have their own events. */
  newlyBroken(): readonly InvariantRow[] {
    const rows = [...this.modeRows, ...this.#verdicts.map(({ row }) => row)]
    const broken = rows.filter(({ name, holds }) => holds === false && !this.#reportedViolations.has(name))
    for (const { name } of broken) this.#reportedViolations.add(name)
    return broken
  }

  #rows(): readonly InvariantRow[] {
    return [...this.#checkedRows(), ...[this.#healthRule.row, this.#noCrashRule.row].map(toShownRow)]
  }

  #checkedRows(): readonly InvariantRow[] {
    return [...this.modeRows.map(toShownRow), ...this.#verdicts.map(({ row }) => row)]
  }
}

/** The count of observations changes with every status report, and would make each sample differ from the last. */
function toShownRow({ name, holds, why }: InvariantRow): InvariantRow {
  return { name, holds, why }
}
