/** Places the processes on a ring by their positions. Clients sit in the lower left corner, and other processes in the lower right. */

import type { EndpointId } from '../../../../protocol/machine.ts'
import type { Picture } from '../../../../protocol/public/types.ts'
import { clamp, type Disc, onCircle, type Size } from '../geometry.ts'
import { type CaptionPlace, type Cast, captionLinePx, type Seat, type Seating } from './seats.ts'

/** A caption is at least this wide, which is about ten characters. */
const MIN_CAPTION_EM = 5.2

const SPREAD_ROUNDS = 300

export function ringSeating(cast: Cast, { ring: positions = {}, nodes = {} }: Picture, size: Size, em: number): Seating {
  const sorted = Object.entries(positions).sort(([, a], [, b]) => a - b)
  const members = sorted.filter(([name]) => cast.processes.includes(name))
  const span = Math.min(size.width - 9 * em, size.height)
  const radius = clamp(span / (9 + members.length * 0.9), 0.6 * em, 2 * em)
  const hasItems = Object.values(nodes).some(({ holds }) => holds !== undefined)
  const lines = (size.height > 26 * em ? 2 : 1) + (hasItems ? 1.5 : 0)
  const centre = { x: size.width / 2, y: size.height / 2 }
  const ringRadius = Math.max(
    em,
    Math.min(size.width / 2 - radius - (hasItems ? 8 : 5) * em, size.height / 2 - 1.3 * radius - lines * captionLinePx(em)),
  )
  const turns = spread(
    members.map(([, turn]) => turn),
    Math.min(1 / members.length, (2 * radius + 1.6 * em) / (2 * Math.PI * ringRadius)),
  )
  // On a crowded ring the captions would cover each other.
  const isCrowded = 2 * Math.PI * ringRadius < 2.4 * em * members.length
  const captionAt = (turn: number): CaptionPlace => {
    const { x, y } = onCircle(centre, ringRadius + 1.25 * radius, turn)
    if (isCrowded) return { x, y, anchor: 'middle', grows: 'both', width: 0, lines: 0 }
    const across = Math.sin(turn * 2 * Math.PI)
    const nearest = Math.min(1, ...turns.filter((other) => other !== turn).map((other) => Math.abs(Math.sin((other - turn) * Math.PI))))
    const room = 2 * ringRadius * nearest
    if (Math.abs(across) < 0.3)
      return { x, y, anchor: 'middle', grows: y < centre.y ? 'up' : 'down', width: Math.max(MIN_CAPTION_EM * em, room), lines }
    const width = Math.min(18 * em, across > 0 ? size.width - x : x) - 0.6 * em
    return {
      x: x + Math.sign(across) * 0.3 * em,
      y,
      anchor: across > 0 ? 'start' : 'end',
      grows: 'both',
      width,
      lines: clamp(room / (1.7 * em), 2, 5),
    }
  }
  const seated = members.map(([id], at): [EndpointId, Seat] => [
    id,
    { ...onCircle(centre, ringRadius, turns[at] ?? 0), radius, caption: captionAt(turns[at] ?? 0) },
  ])
  const inCorner = (x: number, at: number): Disc => ({ x, y: size.height - (1.3 + 3.4 * at) * em, radius: em })
  const clientSeat = (disc: Disc): Seat => ({
    ...disc,
    caption: { x: disc.x + 1.45 * em, y: disc.y, anchor: 'start', grows: 'both', width: MIN_CAPTION_EM * em, lines: 2 },
  })
  const outside = cast.processes
    .filter((id) => !Object.hasOwn(positions, id))
    .map((id, at): [EndpointId, Seat] => {
      const disc = inCorner(size.width - 1.6 * em, at)
      return [
        id,
        {
          ...disc,
          caption: { x: size.width - 0.3 * em, y: disc.y - 1.1 * em, anchor: 'end', grows: 'up', width: MIN_CAPTION_EM * em, lines: 1 },
        },
      ]
    })
  const marks = sorted
    .filter(([name]) => !cast.processes.includes(name))
    .map(([text, position]) => ({
      text,
      turn: shifted(
        position,
        members.map(([, turn]) => turn),
        turns,
      ),
    }))
  return {
    em,
    size,
    centre,
    processes: new Map([...seated, ...outside]),
    clients: new Map(cast.clients.map((id, at) => [id, clientSeat(inCorner(1.6 * em, at))])),
    ring: { radius: ringRadius, marks },
  }
}

/** Moves sorted positions apart until neighbours have the gap between them. Their order stays. */
function spread(positions: readonly number[], gap: number): readonly number[] {
  const turns = [...positions]
  for (let round = 0; round < SPREAD_ROUNDS; round++) {
    for (const [at, turn] of turns.entries()) {
      const next = (at + 1) % turns.length
      const lack = Math.max(0, gap - ((turns[next] ?? 0) + (next === 0 ? 1 : 0) - turn))
      turns[at] = turn - lack / 2
      turns[next] = (turns[next] ?? 0) + lack / 2
    }
  }
  return turns
}

/** Moves a position as its two neighbours have moved, so that a key stays before its successor. */
function shifted(position: number, before: readonly number[], after: readonly number[]): number {
  const around = (turns: readonly number[]): readonly number[] => [(turns.at(-1) ?? 1) - 1, ...turns, (turns[0] ?? 0) + 1]
  const next = Math.max(
    1,
    around(before).findIndex((turn) => turn >= position),
  )
  const [[from = 0, to = 1], [start = 0, end = 1]] = [around(before).slice(next - 1), around(after).slice(next - 1)]
  return start + ((end - start) * (position - from)) / (to - from || 1)
}
