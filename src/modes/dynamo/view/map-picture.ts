/** The picture for `panel=maps`: each node's membership map, and the way that the newest map has taken. */
import { compareIds } from '../../../protocol/endpoint-ids.ts'
import type { Picture, PictureArrow, PictureNode, PictureRow } from '../../../protocol/public/picture-types.ts'
import { plural } from '../../../util/plural.ts'
import { type DynamoStatus, mergedHistoryOf } from './inspect-reply-types.ts'

export function mapPicture(statuses: readonly DynamoStatus[]): Picture {
  const changeCount = mergedHistoryOf(statuses).length
  const informed = statuses.filter((status) => mergedHistoryOf([status]).length === changeCount)
  const nodes = statuses.map((status): [string, PictureNode] => [
    status.id,
    { label: '', holds: [{ text: plural(status.members.length, 'node'), style: informed.includes(status) ? 'good' : 'warn' }] },
  ])
  const arrows = informed.flatMap(({ id, toldBy }): PictureArrow[] =>
    toldBy === undefined ? [] : [{ from: toldBy, to: id, style: 'strong' }],
  )
  return {
    caption: arrows.length === 0 ? "The size of each node's map" : "The size of each node's map, and who told it of the latest change",
    nodes: Object.fromEntries(nodes),
    links: [],
    arrows,
    panels: [{ title: "The members in each node's map", rows: memberRows(statuses) }],
    focus: 'panels',
  }
}

function memberRows(statuses: readonly DynamoStatus[]): PictureRow[] {
  const all = [...new Set(statuses.flatMap(({ members }) => members))].sort(compareIds)
  return statuses.map(({ id, members }) => ({
    label: id,
    items: all.map((text, colour) => (members.includes(text) ? { text, colour } : null)),
  }))
}
