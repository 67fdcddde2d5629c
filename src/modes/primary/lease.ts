/**
 * How long a primary may serve without a word of the monitor. The monitor appoints nobody else before the lease is over on its own clock. The
 * primary counts from when it asked, which was earlier, and uses only a part, since clocks run at different rates.
 */
import { reached } from '../../machine/situations.ts'
import { situations } from './situations.ts'
import type { ServerState } from './state.ts'

/** Clocks may differ by a tenth: (1 - 0.1) / (1 + 0.1). */
const SHARE = 0.8

/** The monitor's answer to what was asked then. */
export function renewLease(state: ServerState, leaseUs: number, askedUs: number): void {
  const fromUs = state.bug === 'lease-from-reply' ? state.nowUs : askedUs
  const share = state.bug === 'lease-from-reply' ? 1 : SHARE
  if (state.duty !== null && leaseUs > 0) state.leaseUntilUs = Math.max(state.leaseUntilUs, fromUs + Math.floor(leaseUs * share))
}

/** The primary may serve: it has its lease, or needs none. `asked`: whether it looks at the clock, or relies on its timer. */
export function mayServe(state: ServerState, when: 'request' | 'answer'): boolean {
  const { duty, options, leaseUntilUs, nowUs } = state
  if (duty === null || !duty.isConfirmed) return false
  const looks = options.leaseCheck === 'both' || (options.leaseCheck === 'request' && when === 'request')
  if (!Number.isFinite(options.leaseUs) || state.bug === 'local-reads') return true
  return looks ? nowUs < leaseUntilUs : leaseUntilUs > Number.NEGATIVE_INFINITY
}

/** On a tick: the timer that ends the lease. */
export function endLease(state: ServerState): void {
  if (state.duty === null || state.nowUs < state.leaseUntilUs || state.leaseUntilUs === Number.NEGATIVE_INFINITY) return
  state.leaseUntilUs = Number.NEGATIVE_INFINITY
  if (!Number.isFinite(state.options.leaseUs)) return
  reached(situations.leaseExpired)
  state.emit('lease-over', { epoch: state.map.epoch })
}
