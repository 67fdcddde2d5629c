/** Draws the identifier circle with the successors, the newest lookup, and the fingers of the node that began it. */
import type { Id, Observed, Picture, PictureArrow, PictureNode, PicturePanel, World } from 'splitbrain/protocol'
import { config, fingerStart, peerOf, plural } from './identifiers.ts'
import { liveMembers, type Member, topology } from './inspection.ts'
import { PROBE } from './lookup.ts'
import { node } from './node.ts'
import { isMember, type nodeState } from './state.ts'

/** `owner` is null while the lookup runs. */
type ShownLookup = { key: number; path: Id[]; owner: Id | null }

const successorOf = (member: Member | undefined): Id | undefined => member?.state.disk.successors[0]?.node

export function picture(world: World): Picture {
  const settings = config(world)
  const size = 2 ** settings.bits
  const members = liveMembers(world)
  const lookup = runningLookup(members) ?? finishedLookup(world, members)
  const origin = members.find((member) => member.node === (lookup?.path[0] ?? world.nodes[0])) ?? members[0]
  const ring = Object.fromEntries(world.nodes.map((id) => [id, peerOf(id, settings).id / size]))
  if (lookup !== undefined) ring[`key ${lookup.key}`] = lookup.key / size
  return {
    caption: captionOf(members, lookup),
    ring,
    links: [],
    arrows: arrowsOf(members, lookup, settings.fingers ? origin : undefined),
    nodes: Object.fromEntries(world.all(node).map((state) => [state.id, nodeOf(world, state, lookup)])),
    panels: [fingerTable(world, origin, lookup)],
  }
}

function runningLookup(members: readonly Member[]): ShownLookup | undefined {
  const lookups = members.flatMap(({ state }) => Object.values(state.memory.lookups))
  const lookup = lookups.find(({ purpose }) => purpose.kind === 'client' && purpose.op.client !== PROBE)
  return lookup && { key: lookup.key, path: lookup.path, owner: null }
}

/** A finished lookup is shown until the last node on its path has another successor. */
function finishedLookup(world: World, members: readonly Member[]): ShownLookup | undefined {
  const named = (id: Id | undefined): Member | undefined => members.find((member) => member.node === id)
  const lookup = named(world.events('resolved').at(-1)?.from)?.state.memory.lastLookup
  return lookup && successorOf(named(lookup.path.at(-1))) === lookup.owner ? lookup : undefined
}

function captionOf(members: readonly Member[], lookup: ShownLookup | undefined): string {
  if (members.length === 0) return 'No member of the ring is up.'
  if (lookup?.owner === null) return `${lookup.path[0]} looks up key ${lookup.key}, and asks ${lookup.path.at(-1)}.`
  const { rings } = topology(members)
  if (rings.length > 1) return `The successors form ${rings.length} separate rings. A key has an owner in each.`
  for (const [index, member] of members.entries()) {
    const [actual, next] = [successorOf(member), members[(index + 1) % members.length]?.node]
    if (actual !== next) return `The successor of ${member.node} is ${actual}, but the next live member is ${next}.`
  }
  if (lookup === undefined) return `Each of ${plural(members.length, 'member')} points at its successor on the ring.`
  return `${lookup.path[0]} looked up key ${lookup.key} in ${plural(lookup.path.length - 1, 'hop')}. Its owner is ${lookup.owner}.`
}

/** Two nodes get one arrow in each direction: a hop covers a successor, and that covers a finger. */
function arrowsOf(members: readonly Member[], lookup: ShownLookup | undefined, origin: Member | undefined): PictureArrow[] {
  const path = lookup?.path ?? []
  const fingers = origin?.state.memory.fingers.flatMap((finger): PictureArrow[] =>
    finger === null ? [] : [{ from: origin.node, to: finger.node, style: 'dim' }],
  )
  const successors = members.map((member) => ({ from: member.node, to: successorOf(member) ?? member.node }))
  const hops = path.slice(1).map((to, at): PictureArrow => ({ from: path[at] ?? to, to, label: `${at + 1}`, style: 'strong' }))
  const arrows = [...(fingers ?? []), ...successors, ...hops]
  return [...new Map(arrows.map((arrow) => [`${arrow.from} ${arrow.to}`, arrow])).values()]
}

function nodeOf(world: World, state: Observed<typeof nodeState>, lookup: ShownLookup | undefined): PictureNode {
  const { id } = state
  const place = peerOf(id, config(world)).id
  if (!isMember(state))
    return { label: state.disk.joining === null ? 'not joined' : 'joining', style: 'dim', commands: { 'Join the ring': `join ${id}` } }
  return {
    label: id === lookup?.owner ? `${place} owner` : `${place}`,
    style: id === lookup?.owner ? 'good' : undefined,
    commands: { 'Look up a key from here': `lookup city via=${id}`, 'Leave the ring': `leave ${id}` },
  }
}

/** Of consecutive fingers that point at one node, only the last gets a row. */
function fingerTable(world: World, origin: Member | undefined, lookup: ShownLookup | undefined): PicturePanel {
  if (origin === undefined) return { title: 'Fingers' }
  const { bits, fingers: areUsed } = config(world)
  const { fingers } = origin.state.memory
  const rows = fingers.flatMap((finger, index) => {
    if (index + 1 < bits && finger?.node === fingers[index + 1]?.node) return []
    const isRepeated = index > 0 && finger?.node === fingers[index - 1]?.node
    const isTaken = areUsed && finger !== null && finger.node === lookup?.path[1]
    return {
      label: `${isRepeated ? '… ' : ''}+${2 ** index}`,
      items: [`${fingerStart(origin.id, index, bits)}`, finger?.node ?? '?'],
      note: isTaken ? 'hop 1' : undefined,
    }
  })
  return { title: `Fingers of ${origin.node} (${areUsed ? 'dashed arrows' : 'not used'})`, columns: ['start', 'node'], rows }
}
