/** The flags that bound a search of `splitbrain explore`, and their limits. Every CLI start loads this file, so it has no imports. */

export interface BoundFlags {
  readonly nodes?: number
  readonly clients?: number
  readonly operations?: number | readonly (readonly string[])[]
  readonly crashes?: number
  readonly timers?: number
  readonly depth?: number
}

const BOUND_NAMES: readonly string[] = ['nodes', 'clients', 'operations', 'crashes', 'timers', 'depth']

/** Returns only the bounds. The parsed flags also contain the protocol's settings. */
export function boundsAmong(flags: BoundFlags): BoundFlags {
  return Object.fromEntries(Object.entries(flags).filter(([name]) => BOUND_NAMES.includes(name)))
}

export const MAX_CLIENTS = 9
export const MAX_OPERATIONS = 20
/** Upper limit on the crashes, and on the timeouts, in one trace. A search state packs both counts into one 32-bit integer. */
export const MAX_BUDGET = 10_000
