/** The name and the format number of a run's event file. */

export const EVENTS_FILE = 'events.jsonl'

/** Raise this when an event changes its meaning or gains a field that readers need, and migrate the old form in `event-migration.ts`. */
export const EVENTS_FORMAT = 2

/** The first line of the file. It has the shape of an event, so that a script that skips unknown types needs no special case. */
export const EVENTS_HEADER = { time: 0, type: 'format', format: EVENTS_FORMAT } as const
