/** Summarises faulty links in few lines: `n1 n2 ↔ n3 n4 n5  cut` instead of twelve separate links. */
import type { ImpairedLink } from '../../events/event-types.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Style, Tone } from '../style/styled-text.ts'
import { compareEndpointNames } from './endpoint-order.ts'

export interface LinkFaultLine {
  readonly from: readonly EndpointId[]
  readonly to: readonly EndpointId[]
  /** The text between the `from` and `to` endpoints: a one-way or two-way arrow, or `among each other` if `to` is empty. */
  readonly arrow: string
  readonly words: string
  readonly tone: Tone
}

/** Maximum number of faulty links to summarise. The link matrix still shows the rest. */
const MAX_LINKS = 5_000

/** For each endpoint, the peers to which its link has a given fault. */
type Adjacency = ReadonlyMap<EndpointId, readonly EndpointId[]>

/** Groups endpoints that have the same fault towards the same peers. Blocked links come first, and two-way faults before one-way faults. */
export function summariseLinkFaults(impaired: readonly ImpairedLink[], style: Style): readonly LinkFaultLine[] {
  const byDescription = new Map<string, ImpairedLink[]>()
  for (const link of impaired.slice(0, MAX_LINKS)) byDescription.getOrInsert(link.words, []).push(link)
  const lines = [...byDescription].flatMap(([words, links]) => linesOf(words, links, style))
  return lines.sort((a, b) => Number(b.tone === 'bad') - Number(a.tone === 'bad'))
}

/** Formats a line's endpoints: `n1 n2 ↔ n3`. */
export function linkFaultEnds({ from, arrow, to }: LinkFaultLine): string {
  return [formatIds(from), arrow, formatIds(to)].filter((part) => part !== '').join(' ')
}

function formatIds(ids: readonly EndpointId[]): string {
  return ids.length > 8 ? `${ids.slice(0, 6).join(' ')} and ${ids.length - 6} more` : ids.join(' ')
}

function linesOf(words: string, links: readonly ImpairedLink[], { ascii }: Style): readonly LinkFaultLine[] {
  const pairKeys = new Set(links.map(({ from, to }) => `${from}>${to}`))
  const isSymmetric = (link: ImpairedLink): boolean => pairKeys.has(`${link.to}>${link.from}`)
  const tone = links.some(({ cut }) => cut) ? 'bad' : 'warn'
  const makeLine = (from: readonly EndpointId[], to: readonly EndpointId[], arrow: string, description: string): LinkFaultLine => ({
    from,
    to,
    arrow,
    words: description,
    tone,
  })
  const both = undirected(adjacencyOf(links.filter(isSymmetric))).map(([from, to]) =>
    makeLine(from, to, to.length === 0 ? 'among each other' : ascii ? '<->' : '↔', words),
  )
  const single = groupByNeighbours(adjacencyOf(links.filter((link) => !isSymmetric(link))))
  const oneWay = single.map(([from, to]) => makeLine(from, to, ascii ? '->' : '→', tone === 'bad' ? `${words}, this way only` : words))
  return [...both, ...oneWay]
}

function adjacencyOf(links: readonly ImpairedLink[]): Adjacency {
  const adjacency = new Map<EndpointId, EndpointId[]>()
  for (const { from, to } of links) adjacency.getOrInsert(from, []).push(to)
  for (const others of adjacency.values()) others.sort(compareEndpointNames)
  return adjacency
}

type GroupPair = readonly [from: readonly EndpointId[], to: readonly EndpointId[]]

function groupByNeighbours(adjacency: Adjacency): readonly GroupPair[] {
  const sides = new Map<string, [EndpointId[], readonly EndpointId[]]>()
  for (const [from, to] of adjacency) {
    const side = sides.get(to.join()) ?? [[], to]
    side[0].push(from)
    sides.set(to.join(), side)
  }
  for (const [from] of sides.values()) from.sort(compareEndpointNames)
  return [...sides.values()]
}

/**
 * Summarises two-way link faults as pairs of endpoint groups. If the faulty links are exactly those within one group, that group is paired
 * with an empty list.
 */
function undirected(adjacency: Adjacency): readonly GroupPair[] {
  const cliques = new Map<string, number>()
  const cliqueKey = ([from, to]: readonly [EndpointId, readonly EndpointId[]]): string => [from, ...to].sort(compareEndpointNames).join()
  for (const entry of adjacency) cliques.set(cliqueKey(entry), (cliques.get(cliqueKey(entry)) ?? 0) + 1)
  const isInClique = (entry: readonly [EndpointId, readonly EndpointId[]]): boolean =>
    entry[1].length > 1 && cliques.get(cliqueKey(entry)) === entry[1].length + 1
  const among = [...new Set([...adjacency].filter(isInClique).map(cliqueKey))].map((clique): GroupPair => [clique.split(','), []])
  const emitted = new Set<string>()
  const pairs: GroupPair[] = []
  for (const [from, to] of groupByNeighbours(new Map([...adjacency].filter((entry) => !isInClique(entry))))) {
    // Each two-way fault appears once per direction, so skip a pair whose exact reverse is already listed. If the two directions are
    // grouped differently, a link may be listed twice, but none is omitted.
    if (emitted.has(`${to.join()} ${from.join()}`)) continue
    emitted.add(`${from.join()} ${to.join()}`)
    pairs.push([from, to])
  }
  return [...among, ...pairs]
}
