/** Merges the verdicts from during the run, including those of the live check, with the final ones in `result.json`. */
import { failedCheck } from '../formats/reporter-phrases.ts'
import { withLiveVerdicts } from './live-verdicts.ts'
import type { EventSummary, ReportedCheck, SavedResult } from './model.ts'
import { toShownOperations } from './operation-pairing.ts'

/** The minimum number of operations shown as evidence for each violation, even when the page is cut down to fit its size limit. */
const MIN_WITNESS_OPERATIONS = 8

/** Whether the check found a violation and has operations to draw as evidence. A violation that the lab expected counts too. */
export function isViolation({ verdict, witness }: ReportedCheck): boolean {
  return verdict === 'invalid' && witness.length > 0
}

/**
 * Returns each checker's last verdict. If that verdict is `unknown`, an earlier violation is kept. If it is `valid`, the earlier violation
 * is dropped, since the replicas may have converged in between, unless it failed a step. `maxOperations` limits the total number of operations shown as evidence.
 */
export function collectVerdicts(
  { checks, live }: EventSummary,
  result: SavedResult | null,
  maxOperations: number,
): readonly ReportedCheck[] {
  const failed = (result?.cases ?? []).flatMap((one) => failedCheck(one) ?? [])
  const interim = checks.map(({ witness, ...check }): ReportedCheck => {
    const lines = toShownOperations(witness)
    const hasFailed = check.verdict === 'invalid' && failed.some(({ name }) => name === check.name)
    return {
      ...check,
      passed: check.verdict === 'valid',
      final: false,
      ...(hasFailed && { failedStep: true }),
      witness: lines,
      witnessLeft: 0,
    }
  })
  const last = new Map<string, ReportedCheck>()
  const violations = new Map<string, ReportedCheck>()
  const record = (one: ReportedCheck): void => {
    last.set(one.name, one)
    if (isViolation(one) || one.failedStep) violations.set(one.name, one)
    else if (one.verdict === 'valid' && !violations.get(one.name)?.failedStep) violations.delete(one.name)
  }
  for (const one of interim) record(one)
  for (const { witness, ...check } of result?.checks ?? [])
    record({ ...check, final: true, atNs: last.get(check.name)?.atNs ?? null, witness: toShownOperations(witness), witnessLeft: 0 })
  const recorded = [...last.values()].flatMap((one) => {
    const violation = violations.get(one.name)
    return violation === undefined || violation === one ? [one] : [violation, one]
  })
  const all = withLiveVerdicts(recorded, live, result)
  const share = Math.floor(maxOperations / Math.max(1, all.filter(isViolation).length))
  return all.map((one) => truncateWitness(one, Math.max(MIN_WITNESS_OPERATIONS, share)))
}

function truncateWitness(check: ReportedCheck, maxOperations: number): ReportedCheck {
  const { witness } = check
  return witness.length <= maxOperations
    ? check
    : { ...check, witness: witness.slice(0, maxOperations), witnessLeft: witness.length - maxOperations }
}
