/** The moments of a run to which the picture has a shortcut: violations and failed steps. */
import type { ReportData, ReportedCheck } from '../model.ts'
import type { TimedText } from './played-run.ts'

/** Returns when the last operation of the proof ended. Without a whole proof, it returns when the check was made, if that is known. */
export function violationTimeNs({ witness, witnessLeft, atNs }: ReportedCheck): number | null {
  if (witness.length === 0 || (witnessLeft > 0 && atNs !== null)) return atNs
  return Math.max(...witness.map(({ beginNs, endNs, outcome }) => (outcome === 'info' ? beginNs : (endNs ?? beginNs))))
}

export function failureMoments({ judgements, story, endNs }: ReportData): readonly TimedText[] {
  const violations = judgements
    .filter(({ verdict }) => verdict === 'invalid')
    .map((check) => ({ atNs: violationTimeNs(check) ?? endNs, text: `Violated: ${check.name}` }))
  const steps = story.blocks
    .filter(({ status }) => status === 'failed')
    .map(({ atNs, heading }) => ({ atNs, text: `Failed step: ${heading}` }))
  return [...violations, ...steps].sort((a, b) => a.atNs - b.atNs)
}
