// Tells a lab that a stall of the machine left without a verdict from one that did not pass for another reason.

import { SIGNIFICANT_STALL_MS } from '../../src/report/stalls.ts'

/** The warnings that a delay of the lab causes. */
const WARNINGS_OF_DELAY = ['late-command', 'delayed-request']

/** `suite` is an entry of the JSON of `splitbrain run`. */
export function isStalled({ status, cases, checks, warnings = [], stalls }) {
  if (status !== 'unknown') return false
  const block = cases.find((each) => each.status === 'unknown')
  if (block !== undefined) return block.stalled === true
  // A check does not record whether a stall left it undecided, so any significant stall counts.
  const mayBeDelayed = checks.some(({ verdict }) => verdict === 'unknown') || warnings.length > 0
  const hasOtherWarning = warnings.some(({ code }) => !WARNINGS_OF_DELAY.includes(code))
  return mayBeDelayed && !hasOtherWarning && stalls.some(({ labMs }) => labMs >= SIGNIFICANT_STALL_MS)
}
