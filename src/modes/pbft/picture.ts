/** Draws the phases of the newest request of a user at each replica, with the votes that it has received. */
import type { Id, Picture, PictureArrow, PictureItem, PictureNode, PictureRow, World } from 'splitbrain/protocol'
import { NULL_DIGEST, type Phase } from './messages.ts'
import { maxFaulty, primaryOf, quorumOf } from './quorums.ts'
import { replica } from './replica.ts'
import { correctReplicas, type Seen } from './screen.ts'
import { type SlotSummary, summariseSlot } from './slot-summary.ts'

export function picture(world: World): Picture {
  const replicas = world.all(replica)
  const seq = Math.max(0, ...replicas.map(({ memory }) => memory.cost.seq))
  const n = world.nodes.length
  return {
    caption: captionOf(world, seq),
    focus: 'panels',
    nodes: Object.fromEntries(replicas.map((seen) => [seen.id, nodeOf(seen)])),
    arrows: falseVotes(world, seq),
    panels: [
      {
        title: 'Votes needed and received (✗ conflicts)',
        columns: ['pre-prepare', `${quorumOf(n) - 1} prepares`, `${quorumOf(n)} commits`],
        rows: replicas.map((seen) => rowOf(world, seen, seq)),
      },
    ],
  }
}

function slotOf(seen: Seen, seq: number): SlotSummary | null {
  return summariseSlot(seen, seq) ?? seen.memory.discardedSlots.find((slot) => slot.seq === seq) ?? null
}

function nodeOf({ id, hasLied, disk, memory }: Seen): PictureNode {
  const role = disk.isActive ? (memory.isPrimary ? 'primary' : 'backup') : `wants view ${disk.view}`
  const commands = { 'Lie: send conflicting votes': `lie ${id} two-faced`, 'Lie: send false replies': `lie ${id} wrong-reply` }
  if (hasLied) return { label: role === 'primary' ? 'lying primary' : 'liar', style: 'bad', commands }
  return { label: role, style: disk.isActive ? (memory.isPrimary ? 'strong' : 'dim') : 'warn', commands }
}

function falseVotes(world: World, seq: number): PictureArrow[] {
  const liars = world.all(replica).filter(({ hasLied }) => hasLied)
  const arrows = correctReplicas(world).flatMap((seen) => {
    const slot = slotOf(seen, seq)
    const senders = liars.filter(({ id }) => slot?.prepare.other.includes(id) || slot?.commit.other.includes(id))
    return senders.map(({ id }): PictureArrow => ({ from: id, to: seen.id, style: 'bad' }))
  })
  return arrows.map((arrow, at) => (at === 0 ? { ...arrow, label: 'false vote' } : arrow))
}

/** One sign for each replica, in the order of their ids. The primary sends no prepare (§4.2), so its place has a dash. */
function votesItem(nodes: readonly Id[], slot: SlotSummary, phase: Phase): PictureItem {
  const { matching, other, hasQuorum } = slot[phase]
  const silentSign = (id: Id): string => (phase === 'prepare' && id === primaryOf(nodes, slot.view) ? '–' : '○')
  const text = nodes.map((id) => (matching.includes(id) ? '●' : other.includes(id) ? '✗' : silentSign(id))).join('')
  return hasQuorum ? { text, style: 'good' } : { text, tentative: true }
}

function rowOf({ nodes }: World, seen: Seen, seq: number): PictureRow {
  const slot = slotOf(seen, seq)
  const note = seen.hasLied ? 'liar' : slot !== null && seen.disk.executed >= seq ? 'executed' : undefined
  if (slot === null)
    return { label: seen.id, items: seq > 0 && seq <= seen.disk.stable.seq ? [{ text: 'checkpointed', style: 'dim' }] : [], note }
  const request: PictureItem = slot.digest === NULL_DIGEST ? { text: 'null', style: 'warn' } : slot.request
  return { label: seen.id, items: [request, votesItem(nodes, slot, 'prepare'), votesItem(nodes, slot, 'commit')], note }
}

function captionOf(world: World, seq: number): string {
  const { nodes } = world
  const correct = correctReplicas(world)
  if (correct.length === 0) return 'No replica is up.'
  const slots = correct.flatMap((seen) => slotOf(seen, seq) ?? [])
  const committed = slots.filter(({ commit }) => commit.hasQuorum)
  if (new Set(committed.map(({ digest }) => digest)).size > 1) return `Replicas have committed different requests as number ${seq}.`
  const changing = correct.filter(({ disk }) => !disk.isActive)
  if (changing.length > maxFaulty(nodes.length)) return `View change: ${changing.length} replicas ask for a new primary.`
  const liars = world.all(replica).filter(({ hasLied }) => hasLied)
  const suffix = liars.length === 0 ? '' : liars.length === 1 ? ` ${liars[0]?.id} is a liar.` : ` There are ${liars.length} liars.`
  const slot = committed[0] ?? slots.find(({ prepare }) => prepare.hasQuorum) ?? slots[0]
  if (slot === undefined) return `${nodes.length} replicas vote on each request, and ${maxFaulty(nodes.length)} of them may lie.${suffix}`
  const phase = slot.commit.hasQuorum ? 'committed' : slot.prepare.hasQuorum ? 'prepared' : 'pre-prepared'
  return `"${slot.request}" is ${phase} as #${seq} in view ${slot.view}.${suffix}`
}
