/** Turns the result of a workload's checker into its verdict. This is the only place where strictness changes how Maelstrom nodes are judged. */
import type { Verdict } from '../checker.ts'
import { withLeftOut, withNotes } from '../scope.ts'
import type { WorkloadResult } from './types.ts'

/**
 * In a strict verdict a gap is a violation, and whatever was left out prevents a pass. Otherwise the verdict is Maelstrom's own, and both
 * are notes.
 */
export function workloadVerdict({ verdict, gaps, leftOut = [] }: WorkloadResult, isStrict: boolean): Verdict {
  if (!isStrict) {
    const tolerated = [...gaps.map(({ why }) => why), ...leftOut]
    return withNotes(
      verdict,
      tolerated.map((why) => `${why} (Maelstrom accepts this, but a strict run does not)`),
    )
  }
  // A safety violation comes first, since no delay can explain it.
  const worstGap = gaps.find(({ missed }) => missed !== true) ?? gaps[0]
  const decisive = verdict.verdict === 'invalid' ? undefined : worstGap
  const judged: Verdict = decisive === undefined ? verdict : { ...verdict, ...decisive, verdict: 'invalid' }
  const others = gaps.filter((gap) => gap !== decisive).map(({ why }) => why)
  return withLeftOut(withNotes(judged, others), leftOut)
}
