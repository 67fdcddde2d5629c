/** Draws each replica's log of committed and tentative writes, and the calendar that results from it. */
import type { Picture, PictureItem, PictureNode, PictureRow, World } from 'splitbrain/protocol'
import { idOf } from './calendar.ts'
import { PRIMARY, plural, type Write } from './messages.ts'
import { replica } from './replica.ts'
import { outcomesOf, type Server, viewsOf } from './view.ts'
import { csnOf } from './write-log.ts'

/** A row has at most this many committed writes, and as many tentative ones. */
const MAX_WRITES = 3

export function picture(world: World): Picture {
  const servers = world.all(replica)
  return {
    caption: captionOf(world, servers),
    focus: 'panels',
    nodes: Object.fromEntries(servers.map((server) => [server.id, nodeOf(world, server)])),
    panels: [{ title: 'Logs: committed (✓), tentative (dashed)', rows: servers.map(logRow) }],
  }
}

function captionOf(world: World, servers: readonly Server[]): string {
  const committed = Math.max(0, ...servers.map(({ disk }) => csnOf(disk)))
  const tentative = new Set(servers.flatMap(({ disk }) => disk.tentative.map(idOf))).size
  if (tentative === 0)
    return committed === 0
      ? 'Nobody has booked the room yet.'
      : `The primary has committed ${plural(committed, 'write')}. None is tentative.`
  const rollback = world.events('rolled-back').at(-1)
  // An event has no time, so a rollback is mentioned only while its replica has tentative writes.
  if (rollback && servers.some(({ id, disk }) => id === rollback.from && disk.tentative.length > 0)) {
    const [move] = rollback.moves as string[]
    return `${rollback.from} rolled back and reordered its log${move === undefined ? '' : `: ${move}`}.`
  }
  const behind = servers.find(({ disk }) => csnOf(disk) < committed)
  if (behind)
    return `The primary has committed ${plural(committed, 'write')}. ${behind.id} knows of ${plural(csnOf(behind.disk), 'commit')}.`
  const isPrimaryUp = servers.some(({ id, up }) => id === PRIMARY && up)
  return `The logs hold ${plural(tentative, 'tentative write')}. ${isPrimaryUp ? 'Only the primary can commit.' : 'The primary is down, so nothing commits.'}`
}

function textOf({ title, hours: [wanted] }: Write, hour: number | null): string {
  if (wanted === undefined) return `cancel ${title}`
  return hour === wanted ? `${title} ${hour}` : `${title} ${wanted}→${hour ?? 'none'}`
}

function logRow({ id, disk, memory }: Server): PictureRow {
  const items = outcomesOf(disk).map(({ write, hour }, at): PictureItem => {
    const tentative = at >= disk.committed.length
    return { text: textOf(write, hour), colour: Number(write.server.slice(1)) - 1, tentative, style: tentative ? undefined : 'good' }
  })
  const committed = newest(items.slice(0, disk.committed.length), csnOf(disk))
  const tentative = newest(items.slice(disk.committed.length), disk.tentative.length)
  return { label: id, items: [...committed, ...tentative], note: memory.undone > 0 ? `↺ ${memory.undone} undone` : undefined }
}

function newest(items: readonly PictureItem[], total: number): PictureItem[] {
  const shown = items.slice(-MAX_WRITES)
  return total > shown.length ? [{ text: `+${total - shown.length}`, style: 'dim' }, ...shown] : shown
}

function nodeOf({ nodes }: World, server: Server): PictureNode {
  const { id } = server
  const { committedView, fullView } = viewsOf(server)
  const stable = new Set(committedView.bookings.map(({ write }) => write))
  const next = nodes[(nodes.indexOf(id) + 1) % nodes.length]
  return {
    label: id === PRIMARY ? 'primary' : '',
    style: id === PRIMARY ? 'strong' : undefined,
    holds: fullView.bookings.map(({ hour, title, write }) => ({ text: `${hour}:00 ${title}`, tentative: !stable.has(write) })),
    commands: {
      'Book the room': `book talk-${id} 10 11 12 via=${id}`,
      ...(next !== id && { [`Exchange writes with ${next}`]: `meet ${id} ${next}` }),
    },
  }
}
