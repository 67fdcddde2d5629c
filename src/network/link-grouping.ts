/** Describes a set of directed links as few pairs of endpoint groups, for commands such as `cut` and `heal`. */
import { compareIds } from '../protocol/endpoint-ids.ts'
import type { EndpointId } from '../protocol/machine.ts'

export interface DirectedLink {
  readonly from: EndpointId
  readonly to: EndpointId
}

export interface LinkGroup {
  readonly groups: readonly [readonly EndpointId[], readonly EndpointId[]]
  readonly separator: '|' | '->'
}

/** Returns groups that cover exactly these links. The links that exist in both directions come first. */
export function groupLinks(links: readonly DirectedLink[]): LinkGroup[] {
  const names = new Set(links.map(({ from, to }) => `${from}>${to}`))
  const isBothWays = ({ from, to }: DirectedLink): boolean => names.has(`${to}>${from}`)
  const oneWay = links.filter((link) => !isBothWays(link))
  return [...cover(links.filter(isBothWays), '|'), ...cover(oneWay, '->')]
}

/** Senders with the same receivers share a group. The group that covers most links comes first. */
function cover(links: readonly DirectedLink[], separator: LinkGroup['separator']): LinkGroup[] {
  const bySender = Map.groupBy(links, ({ from }) => from)
  const receiversOf = (id: EndpointId): EndpointId[] => (bySender.get(id) ?? []).map(({ to }) => to).sort(compareIds)
  const [best] = [...Map.groupBy([...bySender.keys()].sort(compareIds), (id) => receiversOf(id).join()).values()]
    .map((left) => ({ left, right: receiversOf(left[0] ?? '') }))
    .sort((p, q) => q.left.length * q.right.length - p.left.length * p.right.length)
  if (best === undefined) return []
  const covers = (from: EndpointId, to: EndpointId): boolean => best.left.includes(from) && best.right.includes(to)
  const rest = links.filter(({ from, to }) => !covers(from, to) && !(separator === '|' && covers(to, from)))
  return [{ groups: [best.left, best.right], separator }, ...cover(rest, separator)]
}
