/** The flags that bound a search of `splitbrain explore`, and their limits. Loaded at every CLI start, so it imports nothing. */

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
/** Upper limit on crashes and on timeouts per trace. Both counts must fit together into one 32-bit integer of a search state. */
export const MAX_BUDGET = 10_000
