/** The persistent lists in which the fast engine records a run: its events, its history and its steps. */
import { assert } from '../../protocol/assert.ts'
import type { Id } from '../../protocol/public/types.ts'
import { typeInSchedule } from '../../sim/schedule/message-log.ts'
import type { Choice } from '../../sim/schedule/schedule.ts'
import type { Composite } from '../../user-protocol/interned/values.ts'
import { mixHash } from '../../util/mix-hash.ts'
import { type ClusterState, type HistoryMark, type Invocation, type Packet, type TracedEvent, toArray } from './types.ts'

/** An event that no handler emitted, such as a crash, appears only in the trace of a guarantee. */
export function addEvent(cluster: ClusterState, event: Composite, incarnation: number, isEmitted: boolean): TracedEvent {
  let equal = cluster.lastEvent
  while (equal !== null && equal.event !== event) equal = equal.previous
  return link(cluster, { event, incarnation, atUs: cluster.nowUs, isDistinct: isEmitted && equal === null })
}

/** Removes the newest events of a process. They are told apart by time, since an earlier removal has copied the entries. */
export function removeEvents(cluster: ClusterState, undone: readonly TracedEvent[]): void {
  const events = toArray(cluster.lastEvent)
  cluster.lastEvent = null
  for (const entry of events) if (!undone.some(({ event, atUs }) => event === entry.event && atUs === entry.atUs)) link(cluster, entry)
}

function link(cluster: ClusterState, { event, incarnation, atUs, isDistinct }: Omit<TracedEvent, 'hash' | 'previous'>): TracedEvent {
  const previous = cluster.lastEvent
  const before = previous?.hash ?? 0
  cluster.lastEvent = { event, incarnation, atUs, isDistinct, hash: isDistinct ? mixHash(before, event.id) : before, previous }
  return cluster.lastEvent
}

export function addMark(cluster: ClusterState, invocation: Invocation, result: HistoryMark['result'], resultId: number): void {
  const previous = cluster.lastMark
  const hash = mixHash(mixHash(previous?.hash ?? 0, invocation.input.content.id), resultId)
  cluster.lastMark = { invocation, result, atUs: cluster.nowUs, hash, previous }
}

/** Returns the choices with which the simulator repeats the run. */
export function choicesOf({ lastStep, lastPacket }: ClusterState, ids: readonly Id[]): Choice[] {
  const counts = new Map<string, number>()
  const positions = new Map<Packet, number>()
  for (const packet of toArray(lastPacket)) {
    const { from, to, name } = packet.input
    const series = `${from} ${to} ${typeInSchedule(name)}`
    const nth = (counts.get(series) ?? 0) + 1
    counts.set(series, nth)
    positions.set(packet, nth)
  }
  return toArray(lastStep).map(({ packet, choice }) => {
    if (packet === null) return choice as Choice
    const { from, to, name } = packet.input
    const nth = positions.get(packet)
    assert(nth !== undefined, 'a delivered packet was sent in the same run')
    return { ...choice, does: 'deliver', from: ids[from] as Id, to: ids[to] as Id, type: typeInSchedule(name), nth }
  })
}
