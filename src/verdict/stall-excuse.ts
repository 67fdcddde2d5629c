/** Decides what could show that a stall of the machine, and not the cluster, has made a claim fail. */

/** A `state` is about the cluster now, and the rest about the time since the mark. */
export type ClaimNature = 'operations' | 'count' | 'leadership' | 'state'

export interface StalledClaim {
  readonly nature: ClaimNature
  /** The claim had a time limit, and the lost time counts against it. */
  readonly hasDeadline: boolean
  /** The time that the claim lost is long enough to matter. */
  readonly hasLostTime: boolean
  /** A stall caused a change of leader while the claim was watched. */
  readonly hadFailover: boolean
  /** The stalls took a large share of the time. */
  readonly isStarved: boolean
  /** The lab's faults explain an outage in the claim's time. */
  readonly wasOutagePredicted: boolean
}

/**
 * `holds-later`: the claim holds once it gets the lost time back. `still-starved`: the stalls go on, so it cannot be tried again.
 * `accounted`: the stalls explain the count or the election, which cannot be undone, and the cluster serves again.
 */
export type Trial = 'holds-later' | 'still-starved' | 'accounted'

/** Returns the trials that the lab must make, in their order. The first that succeeds leaves the claim without a verdict. */
export function trialsOfStalledClaim(claim: StalledClaim): readonly Trial[] {
  const trials: Trial[] = []
  if (claim.hasLostTime && (claim.hasDeadline || claim.hadFailover || claim.isStarved)) trials.push('holds-later')
  if (claim.isStarved && claim.nature !== 'operations' && !claim.wasOutagePredicted) trials.push('still-starved')
  if (claim.nature !== 'state') trials.push('accounted')
  return trials
}
