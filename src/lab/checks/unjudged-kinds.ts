/** Accounts for the kinds of operations that no final check of a mode judges, so that none of them passes unnoticed. */

import { checkCatalog } from '../../checkers/catalog.ts'
import type { Verdict } from '../../checkers/checker.ts'
import { countKinds, nothingJudged } from '../../checkers/scope.ts'
import { MEMBERSHIP_OPERATIONS, operationsJudgedBy } from '../../checkers/subhistory-check.ts'
import { isSyntheticAt } from '../../history/earlier-run-writes.ts'
import type { EventColumns } from '../../history/event-columns.ts'
import { READ, WRITE } from '../../models/id-workload.ts'
import type { Mode } from '../../protocol/mode.ts'
import { WORKLOAD_CHECK } from '../../protocol/mode-checks.ts'
import { findModeCommand, isOwnOperation } from '../../protocol/mode-commands.ts'

/** The name of the result that a lab gets if it used an operation that is neither judged nor declared to be out of scope. */
export const SCOPE_CHECK = 'scope'

export type Accounting = 'judged' | 'administration' | 'unaccounted' | { readonly outOfScope: string }

/** Tells what the mode's final checks do with an operation. A protocol may give its own operation the name of a built-in one. */
export function accountFor(mode: Mode, f: string, isOwn = isOwnOperation(mode, f)): Accounting {
  if (!isOwn && (MEMBERSHIP_OPERATIONS.includes(f) || findModeCommand(mode, 'administration', f))) return 'administration'
  if (mode.data?.http !== undefined && (f === WRITE || f === READ)) return 'judged'
  const isJudgedBy = (check: Mode['checks'][number]): boolean => {
    // A mode's own check and a workload's receive the whole history.
    if (typeof check !== 'string') return check.reads !== 'states'
    if (check === WORKLOAD_CHECK) return true
    const spec = checkCatalog.get(check)
    return !isOwn && spec !== undefined && operationsJudgedBy(spec).includes(f)
  }
  if (mode.checks.some(isJudgedBy)) return 'judged'
  const declared = findModeCommand(mode, 'operation', f)?.outOfScope
  if (declared !== undefined) return { outOfScope: declared }
  // The author of a protocol file chooses its checks, and may rely on `always` rules or on a lab's expectations alone.
  const isProtocolFile = mode.source !== undefined && mode.driver === undefined
  return isProtocolFile ? { outOfScope: 'the protocol defines no check, history rule or guarantee for these operations' } : 'unaccounted'
}

/** Returns the verdict of SCOPE_CHECK, or null if every operation in the history is accounted for. */
export function judgeScope(mode: Mode, history: EventColumns): Verdict | null {
  const names = unjudgedOperations(mode, history).flatMap(({ f, accounting }) => (accounting === 'unaccounted' ? [f] : []))
  return names.length === 0 ? null : nothingJudged(`no check of ${mode.name} mode covers ${countKinds(names)}`)
}

/** Describes the operations in the history that the mode declares to be out of scope, one clause for each reason. */
export function describeOutOfScope(mode: Mode, history: EventColumns): readonly string[] {
  const declared = unjudgedOperations(mode, history).flatMap(({ f, accounting }) =>
    typeof accounting === 'object' ? [{ f, reason: accounting.outOfScope }] : [],
  )
  return [...Map.groupBy(declared, ({ reason }) => reason)].map(([reason, all]) => `${countKinds(all.map(({ f }) => f))}: ${reason}`)
}

function unjudgedOperations(mode: Mode, history: EventColumns): readonly { readonly f: string; readonly accounting: Accounting }[] {
  const [ofData, ofOwn] = [new Map<string, Accounting>(), new Map<string, Accounting>()]
  const found: { readonly f: string; readonly accounting: Accounting }[] = []
  for (let at = 0; at < history.length; at++) {
    if (history.typeAt(at) !== 'invoke' || history.isAdministrationAt(at) || isSyntheticAt(history, at)) continue
    const f = history.fAt(at)
    const known = history.isDataAt(at) ? ofData : ofOwn
    const accounting = known.getOrInsertComputed(f, () => accountFor(mode, f, known === ofOwn && isOwnOperation(mode, f)))
    if (accounting !== 'judged' && accounting !== 'administration') found.push({ f, accounting })
  }
  return found
}
