/** Adds what the screen showed at the end of the recording to the verdicts of the checks that a command or a lab ran. */
import { LIVE_CHECK, liveRuleName, type VerdictRow } from '../../events/history-verdicts.ts'
import type { InvariantRow } from '../../protocol/display-types.ts'
import { INVARIANTS_CHECK } from '../../protocol/mode-checks.ts'
import { asJsonObject } from '../../util/io/json-lines.ts'
import type { EventSummary, ReportedCheck, SavedResult } from './model.ts'
import { parseHistoryEvent, toShownOperations } from './operation-pairing.ts'

type LiveState = EventSummary['live']

export function withLiveVerdicts(recorded: readonly ReportedCheck[], live: LiveState, result: SavedResult | null): ReportedCheck[] {
  const isViolated = (name: string): boolean => recorded.some((check) => check.name === name && check.verdict === 'invalid')
  // The one row of invariants that `sim` records has the name of its check.
  const invariants = live.invariants.filter(({ name }) => !isViolated(name))
  const violations = liveViolations({ ...live, invariants }).filter(({ name }) => !isViolated(name))
  // A lab's final checks cover its whole history, so it needs no pass of the live check, and all its verdicts stay.
  const isLab = result?.kind === 'lab'
  const kept = isLab ? recorded : recorded.filter((check) => !violations.some(({ name }) => name === check.name))
  const passes = isLab ? [] : livePasses(live).filter(({ name }) => !recorded.some((check) => check.name === name))
  return [...kept, ...violations, ...passes].map((check) => {
    const row = live.verdicts.find(({ check: name }) => name === check.name)
    return row === undefined ? check : withScope(check, row, isLab)
  })
}

function liveViolations({ verdicts, invariants }: LiveState): readonly ReportedCheck[] {
  const broken = invariants.filter(({ holds }) => holds === false)
  const isLiveCheck = ({ name }: InvariantRow): boolean => name === liveRuleName(LIVE_CHECK)
  const row = verdicts.find(({ check, verdict }) => check === LIVE_CHECK && verdict === 'invalid')
  // A recording without `verdicts` events lists the live check among the invariants.
  const earlierRow = broken.find(isLiveCheck)
  const ofHistory = row === undefined ? earlierRow && liveCheck(LIVE_CHECK, 'invalid', earlierRow.why) : violationOf(row)
  const rule = broken.find((one) => !isLiveCheck(one))
  const ofRule = rule && { ...liveCheck(INVARIANTS_CHECK, 'invalid', `${rule.name}: ${rule.why}`), kind: rule.name }
  return [ofHistory, ofRule].filter((check) => check !== undefined)
}

function violationOf({ check, why, upToNs, witness, responsible, proof }: VerdictRow): ReportedCheck {
  return {
    ...liveCheck(check, 'invalid', why),
    atNs: upToNs,
    ...(responsible !== undefined && { responsible }),
    ...(witness === undefined
      ? { proofLines: proof ?? [] }
      : { witness: toShownOperations(witness.flatMap((event) => parseHistoryEvent(asJsonObject(event)) ?? [])) }),
  }
}

function livePasses({ verdicts }: LiveState): readonly ReportedCheck[] {
  const passed = verdicts.filter(({ check, verdict }) => check === LIVE_CHECK && verdict === 'valid')
  return passed.map(({ check, why }) => liveCheck(check, 'valid', why))
}

function liveCheck(name: string, verdict: 'valid' | 'invalid', why: string): ReportedCheck {
  const passed = verdict === 'valid'
  return { name, verdict, why, passed, isLive: true, final: false, atNs: null, operations: 0, open: 0, witness: [], witnessLeft: 0 }
}

/** Adds whether the check was promised and, to a pass that later operations have outdated, how far it reaches. */
function withScope(check: ReportedCheck, { verdict, notPromised, coverage, upToNs }: VerdictRow, isLab: boolean): ReportedCheck {
  if (check.verdict !== verdict) return check
  const isOutdated = verdict === 'valid' && coverage !== 'whole' && !check.final && !isLab
  // A check that failed a lab was required by that lab, whatever the mode promises.
  const isRequired = isLab && (check.failedStep === true || (check.final && !check.passed))
  return { ...check, ...(notPromised !== undefined && !isRequired && { notPromised }), ...(isOutdated && { upToNs }) }
}
