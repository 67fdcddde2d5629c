/** The bounds that a user can set, and their limits. The command line loads this file at every start, so it imports nothing. */

export interface BoundFlags {
  readonly nodes?: number
  readonly clients?: number
  readonly operations?: number | readonly (readonly string[])[]
  readonly crashes?: number
  readonly timers?: number
  readonly depth?: number
}

export const MAX_CLIENTS = 9
export const MAX_OPERATIONS = 20
/** The crashes and the timeouts of a trace share one 32-bit word of its state. */
export const MAX_BUDGET = 10_000
