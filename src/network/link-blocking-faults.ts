/** Faults that block directed links (partition, cut, hold), each with the endpoint groups that the user named in the command. */
import type { EndpointId } from '../protocol/machine.ts'
import { groupLinks } from './link-grouping.ts'

/** The endpoints on each side of a fault, as the user named them: `n1 n2 | n3`. */
export interface FaultSides {
  readonly groups: readonly (readonly EndpointId[])[]
  /** The sign between the groups: `|` for both directions, `->` for one way from the first group to the second. */
  readonly separator: '|' | '->'
}

export interface LinkBlock {
  /** Text displayed before the fault's endpoint groups. `suffix` is displayed after them. */
  readonly prefix: string
  readonly sides: FaultSides
  readonly suffix: string
  /** The command that creates the fault, if it differs from the displayed text. */
  readonly command?: string
  /** The name of the fault's creator, such as chaos. A creator can heal its own faults and leave the others in place. */
  readonly owner: string
  /** The directed links that this fault blocks, each as `from>to`. */
  readonly links: ReadonlySet<string>
}

export function formatSides({ groups, separator }: FaultSides): string {
  return groups.map((group) => group.join(' ')).join(` ${separator} `)
}

export function formatLinkBlock({ prefix: head, sides, suffix: note }: LinkBlock): string {
  return `${head} ${formatSides(sides)}${note}`
}

export function linksBetween(as: readonly EndpointId[], bs: readonly EndpointId[], oneWay: boolean): Set<string> {
  const links = new Set<string>()
  for (const a of as) {
    for (const b of bs) {
      if (a === b) continue
      links.add(`${a}>${b}`)
      if (!oneWay) links.add(`${b}>${a}`)
    }
  }
  return links
}

/**
 * Returns the list with a link-blocking fault added. To keep the list bounded, a fault is dropped if other faults of the same owner already
 * block all its links.
 */
export function withLinkBlock(all: readonly LinkBlock[], added: LinkBlock): LinkBlock[] {
  const list = all.filter(({ owner: by }) => by === added.owner)
  const ofOtherOwners = all.filter(({ owner: by }) => by !== added.owner)
  const isCovered = (block: LinkBlock, by: readonly LinkBlock[]): boolean =>
    [...block.links].every((link) => by.some(({ links }) => links.has(link)))
  if (isCovered(added, list)) return [...all]
  let remaining = [...list, added]
  for (const block of list) {
    const others = remaining.filter((item) => item !== block)
    if (isCovered(block, others)) remaining = others
  }
  return [...ofOtherOwners, ...remaining]
}

export function linkBlockWithout(block: LinkBlock, id: EndpointId): LinkBlock | null {
  const links = linksWithout(block.links, id)
  if (links.size === 0) return null
  if (links.size === block.links.size) return block
  return { ...block, sides: sidesWithout(block.sides, id), suffix: '', links }
}

/** Returns what is left of a fault once some links are repaired. Its command no longer describes that, so it becomes several `prefix`. */
export function linkBlockAfterRepair(block: LinkBlock, repaired: ReadonlySet<string>, prefix: string): LinkBlock[] {
  const left = [...block.links].filter((link) => !repaired.has(link))
  if (left.length === block.links.size) return [block]
  return linkBlocksOf(left, prefix, block.owner)
}

export function linkBlocksOf(links: readonly string[], prefix: string, owner: string): LinkBlock[] {
  const directed = links.map((link) => link.split('>')).map(([from = '', to = '']) => ({ from, to }))
  return groupLinks(directed).map((sides) => ({
    prefix,
    sides,
    suffix: '',
    owner,
    links: linksBetween(...sides.groups, sides.separator === '->'),
  }))
}

export function linksWithout(links: ReadonlySet<string>, id: EndpointId): Set<string> {
  return new Set([...links].filter((link) => !link.split('>').includes(id)))
}

export function sidesWithout({ groups, separator }: FaultSides, id: EndpointId): FaultSides {
  const remaining = groups.map((group) => group.filter((item) => item !== id))
  return { groups: remaining.filter((group) => group.length > 0), separator }
}

/** Returns a fault that treats `twin` as it treats `member`. A fault that names `twin` already stays as it is. */
export function linkBlockWithTwin(block: LinkBlock, member: EndpointId, twin: EndpointId): LinkBlock {
  const { groups } = block.sides
  if (groups.flat().includes(twin)) return block
  const twinned = [...block.links].map((link) =>
    link
      .split('>')
      .map((id) => (id === member ? twin : id))
      .join('>'),
  )
  const sides = { ...block.sides, groups: groups.map((group) => (group.includes(member) ? [...group, twin] : group)) }
  return { ...block, sides, links: block.links.union(new Set(twinned)) }
}
