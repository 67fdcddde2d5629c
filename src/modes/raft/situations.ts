/**
 * Declares Raft's rare situations, and the moments at which its multi-step procedures begin. The simulator counts how often each is
 * reached, and injects faults there.
 */
import { declareSituations } from '../../protocol/situations.ts'

export const situations = declareSituations('raft', {
  electionRetried: 'an election timed out without a winner',
  candidateRefused: 'a majority refused a candidate',
  staleLogRefused: 'a voter refused a candidate whose log was behind',
  voteIgnored: 'a voter ignored a candidate because it had a leader or a lease in force',
  leaderElected: 'a candidate won an election',
  quorumLost: 'a leader stepped down because it could not reach a majority',
  writesOrphaned: 'a leader stepped down while clients waited for their writes',

  entriesOverwritten: 'a follower deleted uncommitted entries',
  oldTermNotCounted: 'a majority held an entry of an earlier term that the leader could not commit yet',
  appendOverlapsSnapshot: 'an append began among entries that a snapshot had replaced',
  followerLostLog: 'a leader found that a follower had lost acknowledged entries',
  oldIncarnationAnswered: "a leader got an answer from a follower's earlier incarnation",

  retryAnsweredFromSession: 'a retried write was answered from its session',
  retryJoinedEntry: 'a retried write waited for the entry of its first copy',
  refusedCopyReturned: 'a copy of a refused write reached the same node as leader',
  writeOverloaded: 'a leader refused a write at its limit of uncommitted bytes',
  sessionExpired: 'a session expired to make room for a new one',

  readAwaitsCommit: 'a read waited for a new leader to commit an entry of its term',
  leaseBeforeCommit: 'a read waited for a new leader to commit, although the leader held a lease',
  leaseRead: 'a leader answered a read under its lease',
  readAfterAbandonedOffer: 'a leader that uses leases got a read after a failed leadership transfer',
  followerReadAwaitsLog: 'a follower had its read index before it had applied that entry',
  followerReadAbandoned: 'a follower gave up a read that no leader confirmed',

  transferBegun: 'a leader began a transfer',
  transferOffered: 'a leader told the target of a transfer to campaign',
  transferAbandoned: 'a leader gave up a transfer',
  lateOfferAccepted: 'a node campaigned on an offer of a transfer that was already given up',
  staleOfferIgnored: 'a node ignored an offer that was out of date',

  configurationAppended: 'a leader appended a new configuration',
  configurationOverwritten: 'a log was truncated exactly at the entry of a configuration',
  jointInherited: 'a new leader found a change of voters half done',
  learnerPromoted: 'a learner caught up and was made a voter',
  leaderRemoved: 'a leader committed its own removal',
  wipedNodeRenewed: 'a node that lost its disk was readmitted',
  changeRefused: 'a leader refused a change of the members',

  snapshotBegun: 'a node began to write a snapshot',
  snapshotRestored: 'a node restarted from a snapshot',
  snapshotChunkReceived: 'a follower received a chunk of a snapshot, with more to come',
  snapshotChunkMissing: 'a follower got a chunk of a snapshot before an earlier one',
  snapshotReceived: 'a follower received the last chunk of a snapshot',
  snapshotInstalled: 'a follower installed a snapshot',
  snapshotResumed: 'a follower resumed a snapshot after a restart or under another leader',
  snapshotSuperseded: 'a follower dropped a partial snapshot for another one',
  snapshotAwaitsLeader: 'a restarted follower held back a whole snapshot until a leader sent it again',
})
