/** The primary's log on its way to the others, and what they say of it. */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import { sendWhole } from './copies.ts'
import type { Duty } from './duty.ts'
import { mayServe } from './lease.ts'
import { MOST_SHIPPED_BYTES, type PeerMessage, type Ping } from './messages.ts'
import type { Shipment } from './shipment.ts'
import { situations } from './situations.ts'
import type { ServerState } from './state.ts'

/** One step sends a server at most this many messages. */
const MOST_A_STEP = 32
/** Entries that a server may lack and still count from now on: it will have them in a moment. */
const NEAR = 64

/** At the end of each step. */
export function ship(state: ServerState): void {
  const { duty } = state
  if (duty === null) return
  if (state.nowUs >= duty.nextRoundUs) beginRound(state, duty)
  for (const shipment of duty.shipments.values()) {
    if (shipment.isKnown && !shipment.needsWhole && shipment.next < state.log.first) {
      reached(situations.logTrimmedPastFollower)
      shipment.needsWhole = true
    }
    if (shipment.needsWhole) sendWhole(state, shipment)
    for (let sent = 0; sent < MOST_A_STEP && shipment.mayShip && shipment.next <= state.log.last; sent++) shipEntries(state, shipment)
  }
}

/** Everybody is asked where he is. Whoever answers follows this primary still. */
export function beginRound(state: ServerState, duty: Duty): void {
  duty.round++
  duty.nextRoundUs = state.nowUs + state.options.pingUs
  for (const shipment of duty.shipments.values()) {
    shipment.repeat(state.options.pingUs, state.nowUs)
    state.send(
      shipment.id,
      message(state, duty, { prevIndex: state.log.last, entries: [], map: state.map, serves: mayServe(state, 'request') }),
    )
  }
}

function shipEntries(state: ServerState, shipment: Shipment): void {
  const { log, duty } = state
  if (duty === null) return
  const entries: Uint8Array[] = []
  let bytes = 0
  const from = shipment.next
  for (let index = from; index <= log.last; index++) {
    const entry = log.entry(index)
    if (entry === null || (entries.length > 0 && bytes + entry.bytes.length > MOST_SHIPPED_BYTES)) break
    entries.push(entry.bytes)
    bytes += entry.bytes.length
  }
  state.send(shipment.id, message(state, duty, { prevIndex: from - 1, entries }))
  shipment.shipped(from - 1 + entries.length, bytes, state.nowUs)
}

type Ship = Extract<PeerMessage, { type: 'ship' }>

function message({ map, log }: ServerState, { round }: Duty, parts: Pick<Ship, 'prevIndex' | 'entries' | 'map' | 'serves'>): Ship {
  return { type: 'ship', epoch: map.epoch, round, prevEpoch: log.epochAt(parts.prevIndex) ?? 0, ...parts }
}

export function handleShipped(
  state: ServerState,
  from: EndpointId,
  { epoch, round, last, lastEpoch, life }: Extract<PeerMessage, { type: 'shipped' }>,
): void {
  const { duty, map, log } = state
  const shipment = duty?.shipments.get(from)
  if (duty === null || shipment === undefined || epoch !== map.epoch || life < shipment.life) {
    state.drop('late-answer')
    return
  }
  shipment.heardUs = state.nowUs
  shipment.round = Math.max(shipment.round, Math.min(round, duty.round))
  shipment.end = { last, lastEpoch }
  if (last === 0 || log.epochAt(last) === lastEpoch) shipment.has(last, life, state.nowUs)
  else {
    reached(situations.logDiverged)
    shipment.strays(life)
  }
}

/** Who has everything that was answered before this epoch; who is so close that writes may wait for him; and who does not answer. For the monitor. */
export function reportOf({ duty, log, map, nowUs, options }: ServerState): Pick<Ping, 'whole' | 'near' | 'lives' | 'silent'> {
  const all = [...(duty?.shipments.values() ?? [])]
  const heard = all.filter((one) => one.isKnown && !one.needsWhole && nowUs - one.heardUs < options.silenceUs)
  return {
    whole: heard.filter(({ id, match }) => map.backups.includes(id) && match >= (duty?.beganAt ?? 0)).map(({ id }) => id),
    near: heard.filter(({ match }) => log.last - match <= NEAR).map(({ id }) => id),
    lives: all.map(({ id, life }) => [id, life]),
    silent: all.filter(({ heardUs, sinceUs }) => nowUs - Math.max(heardUs, sinceUs) >= options.silenceUs).map(({ id }) => id),
  }
}
