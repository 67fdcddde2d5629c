/** Decides whether a saved lab has the mode's final checks. It has them unless it states a violation, or they have nothing to judge. */
import { NOTHING_LOST } from '../../../models/id-workload.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { innermostCommand, isDataCommand } from '../../command-classification.ts'
import { isUndecided, loadsOf } from './seen-loads.ts'
import type { SavedStep, SessionEnd } from './session-types.ts'

export interface SavedChecks {
  readonly areOn: boolean
  readonly caveats: readonly string[]
}

export function savedChecksOf(steps: readonly SavedStep[], end: SessionEnd | undefined, checks: Mode['checks']): SavedChecks {
  if (end === undefined) return { areOn: true, caveats: [] }
  // What caused one violation may also break a check that the user has not seen.
  if (end.violations.length > 0) return { areOn: false, caveats: [] }
  if (checks.includes(NOTHING_LOST) && onlyReadsKeys(steps, end))
    return { areOn: false, caveats: ['The lab has no final checks, since no write was acknowledged.'] }
  if (end.idleChecks.length === 0) return { areOn: true, caveats: [] }
  const names = end.idleChecks.join(' and ')
  return {
    areOn: false,
    caveats: [`The lab has no final checks, since the session gave ${names} nothing to judge.`],
  }
}

/** Whether keys were read, but no write was acknowledged that could be lost. */
function onlyReadsKeys(steps: readonly SavedStep[], end: SessionEnd): boolean {
  const served = steps.filter(({ entry }) => entry.printed?.answer.status === 'ok').map(({ command }) => innermostCommand(command))
  const ofKeys = served.filter((command) => isDataCommand(command) && command.name !== 'mode-data')
  const hasServedLoad = loadsOf(steps, end).some((load) => load.firstFailure === null && !isUndecided(load))
  return ofKeys.length > 0 && !hasServedLoad && ofKeys.every(({ effect }) => effect === 'read')
}
