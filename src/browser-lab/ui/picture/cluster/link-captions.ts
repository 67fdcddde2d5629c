/** Names the faults of links. Equal faults on several links get one caption, since more would overlap. */
import { compareIds } from '../../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import { groupBy } from '../../../../util/group-by.ts'
import { between, boxAround, overlap, type Point } from '../geometry.ts'
import { placeOn, type Route } from '../layout/routes.ts'
import type { Seating } from '../layout/seats.ts'
import { type Link, stateOfLink } from '../network.ts'
import { textWidth } from '../text-width.ts'

/** With more endpoints, a caption does not list them. */
const MAX_NAMED = 4
/** The font size of a caption, as in cluster.css. */
const FONT_EM = 0.78
const MIN_FONT_PX = 11

type Direction = readonly [from: EndpointId, to: EndpointId]

/** Returns the links that bear a caption: the first of each kind. A cut link has only its mark. */
export function linkCaptions(links: readonly Link[]): ReadonlyMap<Link, string> {
  const captioned = links.filter((link) => ['impaired', 'one-way'].includes(stateOfLink(link)))
  const groups = [...groupBy(captioned, (link) => (stateOfLink(link) === 'one-way' ? '' : wordsOf(link))).values()]
  return new Map(groups.flatMap((group) => (group[0] === undefined ? [] : [[group[0], captionOf(group[0], group)] as const])))
}

/** Returns the place nearest to the link's mark at which the caption covers no process. With `hasBadge`, it stands below that mark. */
export function captionPlace(route: Route, mark: Point, text: string, hasBadge: boolean, { em, processes, centre }: Seating): Point {
  const fontPx = Math.max(MIN_FONT_PX, FONT_EM * em)
  const width = textWidth(text, fontPx)
  const usual = { x: mark.x, y: mark.y + (hasBadge ? 1.3 * em : 0) }
  const inwards = [0.3, 0.6].map((share) => between(usual, centre, share))
  const isFree = ({ x, y }: Point): boolean =>
    ![...processes.values()].some((seat) => overlap({ x: x - width / 2, y: y - fontPx / 2, width, height: fontPx }, boxAround(seat)))
  const { x, y } = [usual, placeOn(route, 0.65), placeOn(route, 0.35), ...inwards].find(isFree) ?? usual
  return { x, y }
}

function captionOf(first: Link, group: readonly Link[]): string {
  if (stateOfLink(first) === 'one-way') {
    const open = named(group.map(({ a, b, forth }) => (forth?.cut ? [b, a] : [a, b])))
    return open === null ? 'one way only' : `only ${open}`
  }
  const isSymmetric = group.some(({ forth, back }) => forth?.words === back?.words)
  const impaired = isSymmetric ? null : named(group.map(({ a, b, forth }) => (forth === undefined ? [b, a] : [a, b])))
  return impaired === null ? wordsOf(first) : `${impaired}: ${wordsOf(first)}`
}

/** Returns null unless these are all directions from some endpoints to others, and those are few. */
function named(directions: readonly Direction[]): string | null {
  const sources = [...new Set(directions.map(([from]) => from))].sort(compareIds)
  const targets = [...new Set(directions.map(([, to]) => to))].sort(compareIds)
  const isComplete = sources.length * targets.length === directions.length
  return isComplete && sources.length + targets.length <= MAX_NAMED ? `${sources.join(' ')} → ${targets.join(' ')}` : null
}

function wordsOf({ forth, back }: Link): string {
  return (forth ?? back)?.words ?? ''
}
