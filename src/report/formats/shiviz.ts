/**
 * Exports events for ShiViz (https://bestchai.bitbucket.io/shiviz/), two lines each: `host {"host":3,"other":1}` and a description. ShiViz
 * requires each host's own counter to start at 1 and grow by one. A busy run records only some messages, so the events are renumbered.
 */
import type { StampedEvent } from '../../events/causality/stamped-events.ts'
import { type EventName, parseEventName } from '../../protocol/logical-timestamps.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { partitionPoint } from '../../util/binary-search.ts'
import { escapeControls } from '../../util/control-characters.ts'

/** The regular expression with which ShiViz parses this log. Its default one would expect the description before the clock. */
export const SHIVIZ_REGEX = '(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)'

/**
 * Builds the file to upload to ShiViz. Its first line is the regular expression that parses the log. Its second line, the delimiter between
 * executions, is empty (see js/shiviz.js in ShiViz).
 */
export function shivizLog(all: readonly StampedEvent[]): string {
  const names = all.flatMap(({ name }) => parseEventName(name) ?? [])
  const hosts = Map.groupBy(names, ({ id }) => id)
  for (const events of hosts.values()) events.sort(compareEvents)
  const inOrder = [...all].sort((a, b) => a.atNs - b.atNs)
  const events = inOrder.map((event) => `${event.id} ${JSON.stringify(vectorClockOf(event, hosts))}\n${eventText(event)}\n`)
  return `${SHIVIZ_REGEX}\n\n${events.join('')}`
}

/**
 * Returns an event's vector clock for ShiViz. Each host's entry counts its recorded events that happened before this one, this one
 * included.
 */
function vectorClockOf({ stamp }: StampedEvent, hosts: ReadonlyMap<EndpointId, readonly EventName[]>): Readonly<Record<string, number>> {
  const clock: Record<string, number> = {}
  for (const entry of stamp.split(' ').slice(1)) {
    const event = parseEventName(entry)
    const count = event === null ? 0 : countUpTo(hosts.get(event.id) ?? [], event)
    if (event !== null && count > (clock[event.id] ?? 0)) clock[event.id] = count
  }
  return clock
}

function countUpTo(events: readonly EventName[], last: EventName): number {
  return partitionPoint(events.length, (index) => compareEvents(events[index] as EventName, last) <= 0)
}

function compareEvents(a: EventName, b: EventName): number {
  return a.incarnation - b.incarnation || a.count - b.count
}

function eventText({ what, to, arrivedNs, name }: StampedEvent): string {
  const text = to === null ? what : `${what} to ${to}${arrivedNs === null ? ', dropped' : ''}`
  return `${escapeControls(text.replace(/\s+/g, ' ')).trim() || 'event'} (${name})`
}
