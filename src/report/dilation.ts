/** Sums up how long lab time has waited for the machine, for results. */
import type { Dilation } from './result.ts'
import { SIGNIFICANT_STALL_MS } from './stalls.ts'

export interface DilationTotals {
  readonly hostMs: number
  readonly lagMs: number
  readonly reachedFloor: boolean
}

export const NO_DILATION: DilationTotals = { hostMs: 0, lagMs: 0, reachedFloor: false }

export function addTotals(a: DilationTotals, b: DilationTotals = NO_DILATION): DilationTotals {
  return { hostMs: a.hostMs + b.hostMs, lagMs: a.lagMs + b.lagMs, reachedFloor: a.reachedFloor || b.reachedFloor }
}

/** Returns a result's field `dilation`, unless lab time has waited for less than one significant stall. */
export function dilationField({ hostMs, lagMs, reachedFloor }: DilationTotals = NO_DILATION): { readonly dilation?: Dilation } {
  if (lagMs < SIGNIFICANT_STALL_MS) return {}
  const pace = Math.min(0.99, Math.round(100 * (1 - lagMs / hostMs)) / 100)
  return { dilation: { waitedMs: Math.round(lagMs), pace, ...(reachedFloor && { reachedFloor }) } }
}
