/** Turns the verdicts that the page shows into the last lines of a downloaded lab, so that a run with another result fails. */
import { checkCatalog } from '../../checkers/catalog.ts'
import { liveRuleName } from '../../events/history-verdicts.ts'
import type { ClosingLines } from '../../lab/commands/saved-session.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'
import type { Frame } from './timeline.ts'

/** A check of the nodes' state, such as `converged`, is left out. Its verdict holds only for the moment of its command, which is saved. */
export function shownChecksOf({ scene: { verdicts = [], invariants }, session }: Frame): ClosingLines {
  const ofHistory = verdicts.filter(({ check }) => checkCatalog.has(check))
  const passed = ofHistory.filter(({ verdict, isRequired }) => verdict === 'valid' && isRequired)
  const violated: { readonly check: string; readonly upToNs: number }[] = ofHistory.filter(({ verdict }) => verdict === 'invalid')
  const liveRules = verdicts.map(({ check }) => liveRuleName(check))
  const breaksInvariant = invariants.some(({ name, holds }) => holds === false && !liveRules.includes(name))
  const { observers } = session.mode
  if (breaksInvariant && observers?.createInvariantWatch !== undefined) violated.push({ check: INVARIANTS_CHECK, upToNs: session.nowNs })
  return {
    lines: [...violated.map(({ check }) => `expect not ${check}`), ...passed.map(({ check }) => `expect ${check}`)],
    checks: [...violated, ...passed].map(({ check }) => check),
    // A load can cause a violation long after the last command.
    notBeforeNs: Math.max(0, ...violated.map(({ upToNs }) => upToNs)),
  }
}
