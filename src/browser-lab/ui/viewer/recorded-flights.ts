/** Turns recorded messages into flights. Each lasts long enough to be seen at the speed of playing, and a reply waits for its request. */

import type { MessageRecord } from '../../../events/event-types.ts'
import type { PictureScene } from '../../messages.ts'
import { clamp } from '../picture/geometry.ts'
import { endOf, type Flight, seemsReply } from '../picture/motion/flights.ts'
import { HOP_NS, hasRoom, isStillPossible, tracedOf } from '../picture/motion/sampled-flights.ts'

/** How many earlier flights are searched for the request of a reply. */
const RECENT = 16

export function recordedFlights(
  traced: readonly MessageRecord[],
  scene: PictureScene,
  speed: number,
  labelsAll: boolean,
): readonly Flight[] {
  const flights: Flight[] = []
  let playing: Flight[] = []
  let recent: Flight[] = []
  for (const { body, isLost, ...passage } of tracedOf({ ...scene, traced })) {
    const message = { ...passage, isRoutine: passage.isRoutine && !labelsAll }
    playing = playing.filter((flight) => endOf(flight) > message.sentNs)
    if (!hasRoom(playing, message)) continue
    const exact: Flight = {
      ...message,
      key: String(flights.length),
      isReply: seemsReply(message, recent, recent),
      sample: { body },
      ...(isLost && { stop: { why: 'link', at: 'cut' } }),
    }
    const request = exact.isReply
      ? playing.findLast(({ from, to, isReply }) => !isReply && from === exact.to && to === exact.from)
      : undefined
    const sentNs = clamp(request?.dueNs ?? 0, exact.sentNs, exact.sentNs + HOP_NS * speed)
    const slowed = { ...exact, sentNs, dueNs: Math.max(exact.dueNs, sentNs + HOP_NS * speed) }
    recent = [...recent.slice(1 - RECENT), exact]
    playing.push(slowed)
    flights.push(slowed)
  }
  return flights
}

export function flightsAt(flights: readonly Flight[], scene: PictureScene, atNs: number): readonly Flight[] {
  return flights.filter((flight) => flight.sentNs <= atNs && atNs < endOf(flight) && isStillPossible(flight, scene))
}
