/** Decides whether the final reads could have shown a loss. They cannot for a write that a later one has replaced. */
import type { WriteEvidence } from '../../../checkers/data-anomalies.ts'
import { ONCE_INTERVAL_NS, PUTS_BETWEEN_ONCE_KEYS } from '../../../workload/load/once-keys.ts'

/** A load's timer adds to the interval between its keys that are written once. */
const MAX_GAP_NS = 1.5 * ONCE_INTERVAL_NS

/** Whether the writes that stayed are spread at least as densely as those of a load with `once=on`. `writes` are in the order of time. */
export function isLossVisible(writes: readonly WriteEvidence[]): boolean {
  let hidden: number[] = []
  for (const { write, isHidden } of writes) {
    if (!isHidden) hidden = []
    else if (hidden.push(write.invoke.time) > PUTS_BETWEEN_ONCE_KEYS && write.invoke.time - (hidden[0] as number) > MAX_GAP_NS) return false
  }
  return writes.every(({ isHidden }) => !isHidden) || writes.some(({ write, isHidden }) => !isHidden && write.outcome === 'ok')
}
