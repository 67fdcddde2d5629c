/** Describes how close the cluster is to losing an acknowledged write. */
import { mixHash } from '../../../util/mix-hash.ts'
import { copiesOfWrites, nodesBehind } from './copies.ts'
import type { Walk } from './walk.ts'

/** A node that lacks this many writes may need more than one message to catch up, or a snapshot. */
const FAR_BEHIND = 4

export interface Risks {
  /** The nodes without the acknowledged write that has the fewest copies. */
  readonly behind: readonly number[]
  /** A hash for each leader and helper: how many members of its configuration are behind. Empty if no node is. */
  readonly hashes: readonly number[]
  readonly isFarBehind: boolean
}

export function risksOf({ run, summaries, leaderProbe, memberships }: Walk): Risks {
  const { servers, nodes } = run.scope
  const writes = copiesOfWrites(run, summaries).filter(({ isAcknowledged, missingAt }) => isAcknowledged && missingAt.length < nodes.length)
  const behind = nodesBehind(writes, nodes.length)
  const deciding = behind.length === 0 ? [] : servers.filter((server) => leaderProbe.serves(server))
  const hashes = deciding.map((server) => {
    const members = memberships.of(server)
    const role = server >= nodes.length ? 2 : Number(behind.includes(server))
    return [behind.length, members.length, members.filter((node) => behind.includes(node)).length].reduce(mixHash, role)
  })
  const isFarBehind = behind.some((node) => writes.filter(({ missingAt }) => missingAt.includes(node)).length >= FAR_BEHIND)
  return { behind, hashes, isFarBehind }
}
