/** Parses a line of events.jsonl, and adds display text to events that were recorded without it. */
import type { LabEvent } from '../../events/event-types.ts'
import type { EventDecoder } from '../../events/stored/event-reader.ts'
import { parseJsonObject } from '../../util/io/json-lines.ts'

/** Returns the events of one line, or null for a malformed line, such as the truncated last line of a killed run. */
export function parseEventLine(line: string, decoder: EventDecoder): readonly LabEvent[] | null {
  return decoder.decode(parseJsonObject(line))?.map(withText) ?? null
}

/**
 * Adds display text to recorded events for checker verdicts and lab-file blocks. They have none, because a live lab reports them
 * separately.
 */
function withText(event: LabEvent): LabEvent {
  if (event.text !== undefined) return event
  if (event.type === 'check') return withCheckText(event)
  if (event.type !== 'block' || typeof event.heading !== 'string') return event
  const failed = event.status === 'failed'
  return { ...event, text: `${event.status === 'begun' ? '' : `${event.status}: `}${event.heading}`, ...(failed ? { failed } : {}) }
}

function withCheckText(event: LabEvent): LabEvent {
  const { name, verdict: found } = event
  if (typeof found !== 'object' || found === null || !('verdict' in found)) return event
  const why = 'why' in found && found.why !== '' ? `: ${found.why}` : ''
  return { ...event, text: `${name} ${found.verdict}${why}`, ...(found.verdict === 'invalid' ? { failed: true } : {}) }
}
