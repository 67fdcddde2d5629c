/**
 * Events as ShiViz reads them (https://bestchai.bitbucket.io/shiviz/): two lines each, `host {"host":3,"other":1}` and what happened. It refuses a log in
 * which the own entry of a host does not begin at 1 and grow by one. Of a busy run only a part of the messages is recorded, so the events are counted anew.
 */

import type { EndpointId } from '../machine/contract.ts'
import { escapeControls } from '../machine/control-characters.ts'
import { type EventName, readEventName } from '../machine/event-names.ts'
import type { Happening } from '../stream/happenings.ts'

/** For the field that ShiViz calls "log parsing regular expression". The field begins empty, and ShiViz's default has the event first. */
export const SHIVIZ_LINES = '(?<host>\\S*) (?<clock>{.*})\\n(?<event>.*)'

/** Of an uploaded file ShiViz takes line 1 for that expression and line 2 for the delimiter between executions, here none (js/shiviz.js). */
export function shivizLog(all: readonly Happening[]): string {
  const hosts = new Map<EndpointId, EventName[]>()
  for (const { name } of all) {
    const event = readEventName(name)
    if (event === null) continue
    const known = hosts.get(event.id)
    if (known === undefined) hosts.set(event.id, [event])
    else known.push(event)
  }
  for (const events of hosts.values()) events.sort(byAge)
  const inOrder = [...all].sort((a, b) => a.atNs - b.atNs)
  const events = inOrder.map((one) => `${one.id} ${JSON.stringify(clockOf(one, hosts))}\n${words(one)}\n`)
  return `${SHIVIZ_LINES}\n\n${events.join('')}`
}

/** Of each host: how many of its events are in the past, this one included. */
function clockOf({ stamp }: Happening, hosts: ReadonlyMap<EndpointId, readonly EventName[]>): Readonly<Record<string, number>> {
  const clock: Record<string, number> = {}
  for (const word of stamp.split(' ').slice(1)) {
    const event = readEventName(word)
    const count = event === null ? 0 : countUpTo(hosts.get(event.id) ?? [], event)
    if (event !== null && count > (clock[event.id] ?? 0)) clock[event.id] = count
  }
  return clock
}

function countUpTo(events: readonly EventName[], last: EventName): number {
  let [low, high] = [0, events.length]
  while (low < high) {
    const middle = (low + high) >>> 1
    const event = events[middle]
    if (event !== undefined && byAge(event, last) <= 0) low = middle + 1
    else high = middle
  }
  return low
}

function byAge(a: EventName, b: EventName): number {
  return a.life - b.life || a.count - b.count
}

function words({ what, to, arrivedNs, name }: Happening): string {
  const text = to === null ? what : `${what} to ${to}${arrivedNs === null ? ', dropped' : ''}`
  return `${escapeControls(text.replace(/\s+/g, ' ')).trim() || 'event'} (${name})`
}
