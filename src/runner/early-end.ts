/** Adapts the final checks to a lab that ended early without failing, as after a stall. Its later commands say nothing about this cluster. */

import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import type { CheckResult } from '../report/result.ts'

/** Returns the lab without the clusters that it never reached. `lastLine` is that of the last command that ran. */
export function untilNextReset(labRun: LabRun, lastLine: number): LabRun {
  const steps = labRun.parts.flatMap((part) => (part.kind === 'lab' ? part.steps : []))
  const endLine = steps.find(({ command, line }) => command.name === 'reset' && line > lastLine)?.line
  return beforeLine(labRun, endLine)
}

/** Returns the lab without its steps from that line on. */
export function beforeLine(labRun: LabRun, endLine = Number.POSITIVE_INFINITY): LabRun {
  const parts = labRun.parts.map((part) =>
    part.kind === 'lab' ? { ...part, steps: part.steps.filter(({ line }) => line < endLine) } : part,
  )
  return { ...labRun, parts }
}

/** The lab may have ended before the violation that it expects. */
export function acceptValid(check: CheckResult): CheckResult {
  return check.verdict === 'valid' ? { ...check, passed: true } : check
}
