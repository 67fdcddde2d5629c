/** Warns about a claim that has held only because a latency leaves requests out. */

import type { Expectation } from '../../../language/command-ast.ts'
import { plural } from '../../../util/plural.ts'
import type { CommandScope } from '../../context/command-context.ts'
import type { OmittedRequests } from '../../session/omission-types.ts'
import type { ClaimEvaluation } from '../claim-evaluation.ts'

/**
 * Adds an evaluation to those of a claim that must hold for some time. An outage is remembered, although later requests or a `mark` may
 * hide it.
 */
export function omittedSoFar(earlier: OmittedRequests | undefined, evaluation: ClaimEvaluation): OmittedRequests | undefined {
  return evaluation.omitted ?? (earlier?.isSlight === false ? earlier : undefined)
}

/** Call after a claim has passed. */
export function warnIfLatencyOmitted({ session, line }: CommandScope, { text }: Expectation, omitted: OmittedRequests | undefined): void {
  if (omitted === undefined) return
  const subject = omitted.variable === undefined ? 'it' : `$${omitted.variable}`
  const advice = omitted.isEstimate ? 'Use a load with a rate and claim due-latency' : 'Claim that figure'
  const why = `${subject} leaves out the requests that had to wait or failed. ${describeFigure(omitted)}`
  const message = `"${text}" holds only because ${why}. ${advice}, or put "mark" after the outage`
  session.warn({ code: 'omitted-latency', message, ...(line !== undefined && { line }) })
}

function describeFigure({ of, fullMs, unserved, isEstimate }: OmittedRequests): string {
  const isBounded = Number.isFinite(fullMs)
  if (isEstimate)
    return isBounded
      ? `At the rate that the clients otherwise reached, ${of} would be about ${Math.round(fullMs)} ms`
      : `At the rate that the clients otherwise reached, so many would never be served that ${of} would break any limit`
  if (isBounded) return `Counted from when each was due, due-latency(${of}) is ${fullMs.toFixed(1)} ms`
  return `With ${plural(unserved, 'request')} never served, due-latency(${of}) breaks any limit`
}
