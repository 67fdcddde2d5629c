/** Describes how close the cluster is to losing an acknowledged write. */
import { mixHash } from '../../util/mix-hash.ts'
import { copiesOfWrites, nodesBehind } from './copies.ts'
import type { Walk } from './walk.ts'

export interface Risks {
  /** The nodes without the acknowledged write that has the fewest copies. */
  readonly behind: readonly number[]
  /** A hash for each leader and helper: how many members of its configuration are behind. Empty if no node is. */
  readonly hashes: readonly number[]
}

export function risksOf({ run, summaries, leaderProbe, memberships }: Walk): Risks {
  const { servers, nodes } = run.scope
  const behind = nodesBehind(copiesOfWrites(run, summaries), nodes.length)
  const deciding = behind.length === 0 ? [] : servers.filter((server) => leaderProbe.serves(server))
  const hashes = deciding.map((server) => {
    const members = memberships.of(server)
    const role = server >= nodes.length ? 2 : Number(behind.includes(server))
    return [behind.length, members.length, members.filter((node) => behind.includes(node)).length].reduce(mixHash, role)
  })
  return { behind, hashes }
}
