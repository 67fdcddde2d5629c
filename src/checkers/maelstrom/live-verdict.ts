/** Applies a workload's checker to the history of a live lab, which can be checked many times while it grows. */
import type { HistoryEvent } from '../../history/event-types.ts'
import type { Checker } from '../checker.ts'
import { workloadCheckers } from './index.ts'
import type { WorkloadCheckOptions } from './types.ts'
import { workloadVerdict } from './workload-verdict.ts'

export interface LiveCheckOptions extends Omit<WorkloadCheckOptions, 'limits'> {
  /** If false, the verdict is Maelstrom's own. */
  readonly isStrict: boolean
  /** When this check's final reads began. Earlier final reads count as ordinary operations, since the nodes had not settled. */
  readonly finalFromNs: number
}

/** Returns the checker for a workload, or undefined if there is no such workload. */
export function liveChecker(workload: string, options: LiveCheckOptions): Pick<Checker, 'check'> | undefined {
  const check = workloadCheckers.get(workload)
  if (check === undefined) return undefined
  const { isStrict, finalFromNs, ...checkOptions } = options
  const unmarkEarlier = (event: HistoryEvent): HistoryEvent => {
    if (event.final !== true || event.time >= finalFromNs) return event
    const { final: _, ...ordinary } = event
    return ordinary
  }
  return { check: (history, limits) => workloadVerdict(check(history.map(unmarkEarlier), { ...checkOptions, limits }), isStrict) }
}
