/** Decides what a run of a challenge says about the node, given how much the machine delayed it. */
import type { NodeFailure } from '../../drivers/maelstrom/node-failure.ts'
import { SIGNIFICANT_STALL_MS } from '../../report/stalls.ts'
import { MAX_WAIT_FRACTION } from '../runs/host-capacity.ts'

export interface JudgedRun {
  readonly kind: 'judged'
  /** The check that kept the run from passing. `isProven` is false if its verdict is unknown. */
  readonly failure: { readonly check: string; readonly isProven: boolean; readonly why: string; readonly lines: readonly string[] } | null
  /** Whether the failure is a wrong answer, which no delay can cause. */
  readonly isSafetyViolation: boolean
  /** Whether the run has limits on latency and messages. */
  readonly hasLimits: boolean
  readonly labFaults: readonly string[]
  /** The operations that were sent, as a share of those that the rate asks for. */
  readonly rateShare: number
}

export type RunEnding = JudgedRun | { readonly kind: 'crashed'; readonly why: string; readonly nodeFailure: NodeFailure | null }

/** A message from the process that runs a challenge. The operations, with the final ones, lie between `started` and `stopped`. */
export type GlomersReport = RunEnding | { readonly kind: 'started' | 'stopped' } | { readonly kind: 'stall'; readonly ms: number }

/** How the machine treated a run. A wait is the share of the time for which the worst-off thread of the lab or a node had no CPU. */
export interface HostConditions {
  readonly wait: number
  /** The wait in the worst period of `PEAK_WINDOW_MS`. */
  readonly peakWait: number
  /** The wait in the recovery before the final reads. */
  readonly recoveryWait: number
  readonly longestStallMs: number
}

/**
 * `disturbed`: another run may give a mark. `unmarkable`: the marker must first change something, such as install a compiler, or must
 * decide what a check could not.
 */
export type Outcome =
  | { readonly result: 'passed' }
  | { readonly result: 'failed' | 'disturbed' | 'unmarkable'; readonly why: string; readonly lines?: readonly string[] }

/** About the length of the first partition in the shortest run. A node that is held up for all of it sends nothing into the partition. */
export const PEAK_WINDOW_MS = 2000
const MAX_PEAK_WAIT_OF_PASS = 0.75
const MAX_STALL_MS_OF_PASS = 1000
const MIN_RATE_SHARE_OF_PASS = 0.5
/** A failure needs a calmer machine than a pass, since a right node may have timeouts of its own, far below the clients' 5 s. */
const MAX_PEAK_WAIT_OF_FAILURE = 0.5

export function judgeRun(ending: RunEnding, host: HostConditions): Outcome {
  if (ending.kind === 'crashed') {
    const [why = '', ...lines] = ending.why.split('\n')
    return failedUnless(disturbanceOfFailure(host, host.wait), why, lines)
  }
  const { failure, isSafetyViolation, hasLimits, labFaults, rateShare } = ending
  // Delays change latencies, and how many values share a message, in either direction.
  const ofFigures = hasLimits ? (labFaults[0] ?? disturbanceOfFailure(host, host.wait)) : null
  if (failure === null) {
    const sentTooFew = rateShare < MIN_RATE_SHARE_OF_PASS && (labFaults.length > 0 || host.wait > MAX_WAIT_FRACTION)
    const tooFew = sentTooFew ? `only ${percent(rateShare)} of the requests were sent` : null
    const disturbance = ofFigures ?? heldUp(host, MAX_PEAK_WAIT_OF_PASS, MAX_STALL_MS_OF_PASS) ?? tooFew
    return disturbance === null ? { result: 'passed' } : { result: 'disturbed', why: `${disturbance}, so the run does not count as passed` }
  }
  const { check, isProven, why, lines } = failure
  if (check === 'challenge' && !isProven) return { result: 'disturbed', why }
  const isAboutAnswers = check === 'workload' && isProven
  // No delay excuses a line that is no message, or a safety violation such as two equal ids.
  if (isSafetyViolation) return failedUnless(null, why, lines)
  const disturbance = disturbanceOfFailure(host, isAboutAnswers ? host.recoveryWait : host.wait)
  if (!isProven && disturbance === null) return { result: 'unmarkable', why: `undecided: ${why}` }
  return failedUnless((check === 'challenge' ? ofFigures : null) ?? disturbance, why, lines)
}

export function failedUnless(disturbance: string | null, why: string, lines: readonly string[] = []): Outcome {
  return disturbance === null ? { result: 'failed', why, lines } : { result: 'disturbed', why: `${disturbance}, and this failed: ${why}` }
}

function disturbanceOfFailure(host: HostConditions, wait: number): string | null {
  if (wait > MAX_WAIT_FRACTION) return `the lab or a node waited for a CPU ${percent(wait)} of the time`
  return heldUp(host, MAX_PEAK_WAIT_OF_FAILURE, SIGNIFICANT_STALL_MS)
}

function heldUp({ peakWait, longestStallMs }: HostConditions, maxPeakWait: number, maxStallMs: number): string | null {
  if (longestStallMs >= maxStallMs) return `the lab stalled for ${Math.round(longestStallMs)} ms`
  return peakWait > maxPeakWait
    ? `the lab or a node waited for a CPU during ${percent(peakWait)} of a ${PEAK_WINDOW_MS / 1000} s period`
    : null
}

function percent(share: number): string {
  return `${Math.round(share * 100)} %`
}
