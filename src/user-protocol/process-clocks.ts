/** The clocks of a process as a rule sees them. */
import type { Id, Observed } from '../protocol/public/types.ts'

export type Clocks = Pick<Observed, 'now' | 'wall'>
export type AddClocks = <T extends { readonly id: Id }>(view: T) => T & Clocks

/**
 * Returns a function that adds the clocks to the view of a process. They are read on demand, since a rule's result can be cached only if
 * it has read none. They are inherited, so that a rule which copies or compares whole processes does not depend on the time.
 */
export function clocksFrom(read: (id: Id, clock: keyof Clocks) => number): AddClocks {
  const property = (clock: keyof Clocks) => ({
    get(this: { readonly id: Id }): number {
      return read(this.id, clock)
    },
  })
  const prototype = Object.defineProperties({}, { now: property('now'), wall: property('wall') })
  return (view) => Object.setPrototypeOf(view, prototype)
}
