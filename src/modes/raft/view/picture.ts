/** Adds Raft's own command to the followers' menus, and the stored replies. The roles and the logs are drawn from the status rows. */

import type { PictureSource } from '../../../protocol/mode-picture.ts'
import type { Picture, PicturePanel } from '../../../protocol/public/types.ts'
import { chosenPanels } from '../../shared/panel-setting.ts'
import { asRaftStatus } from './cluster-view.ts'

export function raftPicture(source: PictureSource): Picture {
  const followers = source.processes.filter(({ state, status }) => {
    const { role, standing } = asRaftStatus(status) ?? {}
    return state === 'live' && role === 'follower' && standing === 'voter'
  })
  return {
    ...chosenPanels(source, { replies: replyPanels }),
    nodes: Object.fromEntries(followers.map(({ id }) => [id, { commands: { 'Make it the leader': `transfer ${id}` } }])),
  }
}

/** Shows what each node has stored for the client of the user's latest request. */
function replyPanels({ processes, request }: PictureSource): PicturePanel[] {
  const rows = processes.flatMap(({ id, status }) => {
    const stored = asRaftStatus(status)?.replies?.findLast(([client]) => client === request?.client)
    return stored === undefined ? [] : { label: id, items: [stored[0], `#${stored[1]}`, stored[2]] }
  })
  return rows.length === 0 ? [] : [{ title: 'Stored replies', columns: ['client', 'request', 'reply'], rows }]
}
