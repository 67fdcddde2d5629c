/** Adds Raft's own command to the followers' menus. The roles and the logs are drawn from the status rows. */
import type { PictureSource } from '../../../protocol/mode-picture.ts'
import type { Picture } from '../../../protocol/public/types.ts'
import { asRaftStatus } from './cluster-view.ts'

export function raftPicture({ processes }: PictureSource): Picture {
  const followers = processes.filter(({ state, status }) => {
    const { role, standing } = asRaftStatus(status) ?? {}
    return state === 'live' && role === 'follower' && standing === 'voter'
  })
  return { nodes: Object.fromEntries(followers.map(({ id }) => [id, { commands: { 'Make it the leader': `transfer ${id}` } }])) }
}
