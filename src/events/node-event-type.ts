import type { LabEvent } from './event-types.ts'

/** Returns the type of the event that a node emitted, or null if the lab's event holds none. */
export function typeOfNodeEvent({ event }: LabEvent): string | null {
  return typeof event === 'object' && event !== null && 'type' in event && typeof event.type === 'string' ? event.type : null
}
