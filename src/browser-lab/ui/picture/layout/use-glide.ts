/** Moves the processes smoothly to their new seats when a partition pulls the sides apart, or a heal brings them together. */
import { useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { EndpointId } from '../../../../protocol/machine.ts'
import { between, type Disc } from '../geometry.ts'
import type { Seat, Seating } from './seats.ts'

const GLIDE_MS = 700

/** `arrangement` changes whenever the processes should glide. Other changes, such as a new size, take effect at once. */
export function useGlide(target: Seating, arrangement: string, isStill: boolean): Seating {
  const [, setFrameMs] = useState(0)
  const glide = useRef({ arrangement, from: target, shown: target, startMs: Number.NEGATIVE_INFINITY })
  const { current } = glide
  if (current.arrangement !== arrangement) Object.assign(current, { arrangement, from: current.shown, startMs: performance.now() })
  const fraction = isStill ? 1 : Math.min(1, (performance.now() - current.startMs) / GLIDE_MS)
  current.shown = fraction === 1 ? target : blended(current.from, target, fraction * fraction * (3 - 2 * fraction))
  useLayoutEffect(() => {
    if (fraction === 1) return
    const request = requestAnimationFrame(setFrameMs)
    return () => cancelAnimationFrame(request)
  })
  return current.shown
}

function blended(from: Seating, to: Seating, fraction: number): Seating {
  const blend = <Place extends Disc & Partial<Seat>>(before: ReadonlyMap<EndpointId, Disc>, after: ReadonlyMap<EndpointId, Place>) =>
    new Map([...after].map(([id, place]) => [id, moved(before.get(id) ?? place, place, fraction)]))
  return { ...to, processes: blend(from.processes, to.processes), clients: blend(from.clients, to.clients) }
}

/** The caption keeps its new place relative to the process. */
function moved<Place extends Disc & Partial<Seat>>(from: Disc, to: Place, fraction: number): Place {
  const { x, y } = between(from, to, fraction)
  const caption = to.caption && { ...to.caption, x: to.caption.x + x - to.x, y: to.caption.y + y - to.y }
  return { ...to, x, y, radius: from.radius + (to.radius - from.radius) * fraction, ...(caption && { caption }) }
}
