/** Tells the picture which nodes have voted, and which had a write when it was committed. The protocol never reads these records. */
import type { VoteCount } from '../../../protocol/display-types.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ReachedQuorum } from '../../../protocol/node-progress.ts'
import type { Candidacy, QuorumRecord, RaftState } from '../node-state.ts'

export function voteCountOf(raft: RaftState, { votes }: Candidacy): VoteCount {
  const voters = votersOf(raft)
  return { granted: voters.filter((id) => votes.get(id) === true).length, voters: voters.length, isPreVote: raft.role === 'pre-candidate' }
}

export function recordElection(raft: RaftState): void {
  raft.lastElection = recordOf(raft, (id) => raft.candidacy?.votes.get(id) === true)
}

/** Call this in the step that commits the entry, before later acknowledgements arrive. */
export function recordCommittedWrite(raft: RaftState, index: number): void {
  const matchOf = (id: EndpointId): number => (id === raft.id ? raft.log.durableIndex : (raft.leadership?.progress.get(id)?.match ?? 0))
  raft.lastCommittedWrite = recordOf(raft, (id) => matchOf(id) >= index)
}

export function reachedQuorumsOf({ lastCommittedWrite, lastElection }: RaftState, nowUs: number): readonly ReachedQuorum[] {
  const describe = (kind: 'write' | 'vote', record: QuorumRecord | null): ReachedQuorum[] => {
    if (record === null) return []
    const { term, members, voters, atUs } = record
    const label = `${kind === 'vote' ? 'votes' : 'write'} in term ${term}: ${members.length} of ${voters}`
    return [{ kind, label, members, ageMs: (nowUs - atUs) / 1_000 }]
  }
  return [...describe('vote', lastElection), ...describe('write', lastCommittedWrite)]
}

function recordOf(raft: RaftState, counts: (id: EndpointId) => boolean): QuorumRecord {
  const voters = votersOf(raft)
  return { term: raft.term, members: voters.filter(counts), voters: voters.length, atUs: raft.nowUs }
}

function votersOf({ membership }: RaftState): readonly EndpointId[] {
  return membership.isJoint ? membership.ids.filter((id) => membership.isVoter(id)) : membership.voters
}
