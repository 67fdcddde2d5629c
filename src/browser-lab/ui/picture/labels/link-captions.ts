/** Names the faults of links. Equal faults on several links get one caption, since more would overlap. */
import { compareIds } from '../../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import { type Link, stateOfLink } from '../network.ts'

/** With more endpoints, a caption does not list them. */
const MAX_NAMED = 4

type Direction = readonly [from: EndpointId, to: EndpointId]

/** Returns the links that bear a caption: the first of each kind. A cut link has only its mark. */
export function linkCaptions(links: readonly Link[]): ReadonlyMap<Link, string> {
  const captioned = links.filter((link) => ['impaired', 'one-way'].includes(stateOfLink(link)))
  const groups = [...Map.groupBy(captioned, (link) => (stateOfLink(link) === 'one-way' ? '' : wordsOf(link))).values()]
  return new Map(groups.flatMap((group) => (group[0] === undefined ? [] : [[group[0], captionOf(group[0], group)] as const])))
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
