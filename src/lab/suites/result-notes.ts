/** The notes of a lab's result: those of its commands, and those that only the whole run can give. */

import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'
import { failedCommand } from '../../report/formats/reporter-phrases.ts'
import type { CaseResult, CheckResult } from '../../report/result.ts'
import type { LabNote } from '../../report/warning.ts'
import { plural } from '../../util/plural.ts'
import type { Run } from '../run/run.ts'
import type { Session } from '../session.ts'

export type SessionNotes = Pick<Session, 'notes' | 'addedWaits'>

/** A shorter wait would be shown as 0.0s. */
const SHORTEST_NAMED_MS = 50
const MAX_QUOTED_CHARACTERS = 400

export function notesOfResult(session: SessionNotes, cases: readonly CaseResult[], checks: readonly CheckResult[]): readonly LabNote[] {
  return [...session.notes, ...addedWaitsNote(session, cases, checks)]
}

/**
 * Names the rules that broke on this cluster, unless a check has reported the violation or the lab expects one. Call it after the cluster's
 * last check.
 */
export function noteBrokenRules({ checked, sceneTracker, options }: Run, { brokenRules, notes, expectsViolation }: Session): void {
  if (expectsViolation || options.isChallenge) return
  const violated = [...checked].flatMap(([name, { verdict }]) => (verdict.verdict === 'invalid' ? name : []))
  for (const [rule, why] of brokenRules) {
    // The other rules are checks of the history.
    const isInvariant = sceneTracker.modeInvariants.some(({ name }) => name === rule)
    const isReported = violated.some((name) => (name === INVARIANTS_CHECK) === isInvariant)
    if (!isReported) notes.unshift({ code: 'rule-broken', message: `the rule "${rule}" was broken, but no check asked for it: ${why}` })
  }
}

/** Notes what a reader of the programs' logs must know: that they may have secrets, or have alarming lines. */
export function noteLogs({ driver: { alarmingLines }, credentials }: Run, { notes }: Session): void {
  for (const [path, why] of credentials.unreadFiles)
    notes.push({
      code: 'unmasked-file',
      message: `the values of ${path} are not masked, since ${why}. Read the results before you share them`,
    })
  if (alarmingLines === undefined) return
  const { count, node, first } = alarmingLines
  const found = `the logs have ${plural(count, 'line')} with a word such as CRITICAL, panic or assertion`
  const advice = 'To fail the lab on such lines, list them under "fatal" in the service file'
  notes.push({ code: 'alarming-log', message: `${found}. ${advice}. The first is from ${node}: ${first.slice(0, MAX_QUOTED_CHARACTERS)}` })
}

/** A wait that the author did not write may be the reason for a failure. */
function addedWaitsNote({ addedWaits }: SessionNotes, cases: readonly CaseResult[], checks: readonly CheckResult[]): LabNote[] {
  const failedCase = cases.find(({ status }) => status === 'failed')
  if (failedCase === undefined && checks.every(({ passed }) => passed)) return []
  const line = failedCase && failedCommand(failedCase)?.line
  const waits = [...addedWaits.byLine].flatMap(([at, ms]) =>
    at === line || ms < SHORTEST_NAMED_MS ? [] : `${(ms / 1000).toFixed(1)}s in line ${at}`,
  )
  if (waits.length === 0) return []
  const message = `before the failure, "expect" waited for the effect of a change: ${waits.join(', ')}. With "for", you choose the time`
  return [{ code: 'added-waits', message, ...(line !== undefined && { line }) }]
}
