/** A server that is not the primary: it takes the primary's log, entry by entry, and says where its own ends. */

import type { EndpointId } from '../../machine/contract.ts'
import { reached } from '../../machine/situations.ts'
import type { PeerMessage } from './messages.ts'
import { decodeEntry, type Entry } from './record.ts'
import { learnMap } from './roles.ts'
import { situations } from './situations.ts'
import type { ServerState } from './state.ts'

type Ship = Extract<PeerMessage, { type: 'ship' }>

/** Whether what comes from a primary of this epoch counts here. Whoever has been replaced is told. */
export function isFromPrimary(state: ServerState, from: EndpointId, epoch: number): boolean {
  const { map, options } = state
  if (epoch < map.epoch && options.fencing && state.bug !== 'accept-old-epoch') {
    reached(situations.oldPrimaryFenced)
    state.send(from, { type: 'deposed', map })
    return false
  }
  if (epoch === map.epoch && from !== map.primary) {
    state.drop('not-the-primary')
    return false
  }
  // Who is what will come with the next round.
  return epoch <= map.epoch
}

export function handleShip(state: ServerState, from: EndpointId, ship: Ship): void {
  // Without fencing a primary believes nobody but the monitor that there is another one.
  if (ship.map !== undefined && (state.duty === null || state.options.fencing)) learnMap(state, ship.map)
  if (!isFromPrimary(state, from, ship.epoch)) return
  if (ship.epoch < state.map.epoch) {
    answerByNumber(state, from, ship)
    return
  }
  if (ship.serves === true) state.heardServingUs = state.nowUs
  takeEntries(state, ship)
  const { log, life } = state
  const claims = state.bug === 'ack-by-position' ? Math.max(log.last, ship.prevIndex) : log.last
  const lastEpoch = claims > log.last ? ship.prevEpoch : log.lastEpoch
  state.sendDurably(from, { type: 'shipped', epoch: ship.epoch, round: ship.round, last: claims, lastEpoch, life })
}

function takeEntries(state: ServerState, ship: Ship): void {
  const taken = appendEntries(state, ship)
  if (state.bug === 'apply-out-of-order') taken.reverse()
  for (const entry of taken) state.apply(entry)
}

/** Answers with those that are new here. */
function appendEntries(state: ServerState, { prevIndex, prevEpoch, entries }: Ship): Entry[] {
  const { log } = state
  const taken: Entry[] = []
  // Something before them is missing, or another entry stands there: the primary sees it from where this log ends.
  if (log.epochAt(prevIndex) !== prevEpoch) return taken
  for (const bytes of entries) {
    const entry = decodeEntry(bytes)
    if (entry === null) {
      state.drop('malformed-entry')
      return taken
    }
    if (entry.index <= log.last) {
      if (log.epochAt(entry.index) !== entry.epoch) return taken
      continue
    }
    if (entry.index !== log.last + 1 || entry.epoch < log.lastEpoch) return taken
    state.append(entry)
    taken.push(entry)
  }
  return taken
}

/**
 * `fencing=off`: nobody looks at the epoch. A server that has an entry of that number takes the old primary's for the same one, and says that it
 * has it; so the old primary answers its client, and the write is nowhere.
 */
function answerByNumber(state: ServerState, from: EndpointId, { epoch, round, prevIndex, prevEpoch, entries }: Ship): void {
  const newest = decodeEntry(entries.at(-1) ?? new Uint8Array())
  const end = { last: newest?.index ?? prevIndex, lastEpoch: newest?.epoch ?? prevEpoch }
  if (end.last > state.log.last) return
  state.sendDurably(from, { type: 'shipped', epoch, round, ...end, life: state.life })
}
