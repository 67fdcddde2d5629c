/** Finds free places for the labels of a ring's marks, of arrows and of links. The first point of each list is the usual one. */
import { between, distance, onCircle, type Point } from '../geometry.ts'
import { placeOn, type Route } from '../layout/routes.ts'
import type { Seating } from '../layout/seats.ts'
import { type Font, textWidth } from '../text-width.ts'
import type { Room } from './room.ts'

/** The font sizes of mode-picture.css and cluster.css. */
const ARROW_EM = 0.82
const LINK_EM = 0.78
const MIN_LINK_PX = 11
/** The side of the square that a link's badge keeps free. */
const BADGE_EM = 1.3
/** Other places along a route, as fractions of its way. */
const FRACTIONS = [0.65, 0.35, 0.75, 0.25]

function arrowFont(em: number): Font {
  return { px: ARROW_EM * em, isBold: true }
}

/** `radius` is the distance from the centre at which the mark's line ends. */
export function placeMarkLabel(text: string, turn: number, radius: number, { centre, em }: Seating, room: Room): Point {
  const gap = 0.6 * em + (textWidth(text, arrowFont(em)) / 2) * Math.abs(Math.sin(turn * 2 * Math.PI))
  const at = (further: number): Point => onCircle(centre, radius - gap - further * em, turn)
  return room.place(text, arrowFont(em), [at(0), at(1), at(2)])
}

/** A label that would cover its arrow stands to the right of it. For a clockwise arrow, that is inside the ring. */
export function placeArrowLabel(text: string, route: Route, lane: number, em: number, room: Room): Point {
  const angle = (placeOn(route, 0.5).degrees * Math.PI) / 180
  const [cos, sin] = [Math.abs(Math.cos(angle)), Math.abs(Math.sin(angle))]
  const width = textWidth(text, arrowFont(em))
  const aside = lane + (width * sin + em * cos) / 2 + 0.5 * em
  const isLong = distance(route.start, route.end) > width * cos + em * sin + 1.5 * em
  const usual = isLong ? placeOn(route, lane > 0 ? 0.35 : 0.5, 2 * lane) : placeOn(route, 0.5, aside)
  const onShaft = isLong ? FRACTIONS.map((fraction) => placeOn(route, fraction, 2 * lane)) : []
  const beside = [0.5, ...FRACTIONS].flatMap((fraction) => [placeOn(route, fraction, aside), placeOn(route, fraction, -aside)])
  return room.place(text, arrowFont(em), [usual, ...onShaft, ...beside])
}

/** With `hasBadge`, it reserves the badge's room at the link's mark, and prefers the place below it. */
export function placeLinkCaption(text: string, route: Route, mark: Point, hasBadge: boolean, { em, centre }: Seating, room: Room): Point {
  const font = { px: Math.max(MIN_LINK_PX, LINK_EM * em), isBold: true }
  const side = BADGE_EM * em
  if (hasBadge) room.take([{ x: mark.x - side / 2, y: mark.y - side / 2, width: side, height: side }])
  const usual = { x: mark.x, y: mark.y + (hasBadge ? side : 0) }
  const along = FRACTIONS.map((fraction) => placeOn(route, fraction))
  const inwards = [0.3, 0.6].map((share) => between(usual, centre, share))
  const aside = textWidth(text, font) / 2 + side
  const beside = [aside, -aside].map((right) => placeOn(route, 0.5, right))
  return room.place(text, font, [usual, ...along, ...beside, ...inwards])
}
