/** The moments of a run to which the picture has a shortcut: violations and failed steps. */
import { isViolation } from '../check-verdicts.ts'
import type { ReportedCheck } from '../model.ts'
import { failureOfBlock, failureOfCheck, type JudgedRun } from '../real-run/focus.ts'
import type { FailureMoment, ProvingOperation, TimedText } from './played-run.ts'

/** The picture seats no more clients than this. */
const MAX_PROVING = 6

export interface FailedStep extends TimedText {
  readonly line: number
}

/** Returns when the last of the shown operations that prove a violation ended. One of unknown outcome counts from its start. */
export function witnessEndNs({ witness }: ReportedCheck): number {
  return Math.max(...witness.map(provingNs))
}

function provingNs({ beginNs, endNs, outcome }: ReportedCheck['witness'][number]): number {
  return outcome === 'info' ? beginNs : (endNs ?? beginNs)
}

/** Of a truncated witness, the operation that ended last is not known. */
function proofOf({ witness, witnessLeft, cycle }: ReportedCheck): ProvingOperation[] {
  const last = witness.toSorted((a, b) => provingNs(a) - provingNs(b)).slice(-MAX_PROVING)
  return last.map(({ client, node, asked, answered, key, confirmed }, at) => {
    const contradicts = cycle !== undefined || (witnessLeft === 0 && at === last.length - 1)
    return { client, node, asked, answered, key, confirmed, contradicts }
  })
}

/** A step fails when its command is answered. Without a result, only the end of the step is known. */
export function failedSteps({ story, result }: JudgedRun): readonly FailedStep[] {
  return story.blocks
    .filter(({ status }) => status === 'failed')
    .map(({ atNs, line, heading }) => {
      const block = result?.cases.find((one) => one.line === line && one.status === 'failed')
      return { atNs: block === undefined ? atNs : failureOfBlock(block, story).atNs, text: `Failed step: ${heading}`, line }
    })
}

export function failureMoments(run: JudgedRun): readonly FailureMoment[] {
  const violations = run.judgements
    .filter(({ verdict }) => verdict === 'invalid')
    .map((check) => {
      const { cause, atNs } = failureOfCheck(check, run.story)
      const text = cause.heading ?? `Violated: ${check.name}`
      return isViolation(check) ? { atNs: witnessEndNs(check), text, proof: proofOf(check) } : { atNs, text }
    })
  return [...violations, ...failedSteps(run)].sort((a, b) => a.atNs - b.atNs)
}
