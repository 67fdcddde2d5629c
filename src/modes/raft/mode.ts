/** The `Mode` definition of Raft: one leader, a replicated log and a linearizable store. */

import { fenceOptions, lockQueueCommands } from '../../models/lock-queue-syntax.ts'
import { operationsOf } from '../../models/operations.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import type { ElectionTerms, ModeHealth } from '../../protocol/mode.ts'
import { describeClientMessage } from '../shared/client/message-contents.ts'
import { SESSION_LOAD } from '../shared/client/session-load.ts'
import { MESSAGE_LABELS } from '../shared/message-labels.ts'
import { panelSetting } from '../shared/panel-setting.ts'
import { bugs } from './bugs.ts'
import { raftChaos } from './chaos.ts'
import { RaftClient } from './client.ts'
import { glossary } from './glossary.ts'
import { quorumSize } from './membership/quorum.ts'
import { MEMBERSHIP_OPERATIONS } from './messages.ts'
import { RaftNode } from './node.ts'
import { findResponsible } from './responsible-setting.ts'
import { parseRaftOptions, presets, settings } from './settings.ts'
import { findSettingsConflict } from './settings-conflicts.ts'
import { situations } from './situations.ts'
import { asRaftStatus, clusterMembershipOf, describeRaftEvent, raftCounters, raftSubjects, summarizeRaft } from './view/cluster-view.ts'
import { predictRaftHealth } from './view/health-prediction.ts'
import { RaftLiveInvariants } from './view/live-invariants.ts'
import { lockQueueSubjects } from './view/lock-and-queue-expect-subjects.ts'
import { raftPicture } from './view/picture.ts'
import { recentlyWrittenKeys } from './view/recently-written-keys.ts'
import { readableRaftMessage } from './view/shown-state.ts'
import { raftStatusRow } from './view/status-row.ts'

export const raftTimings: Pick<ModeHealth, 'settleTimeMs' | 'failureTimeoutMs' | 'timeouts' | 'awaitedSyncs'> = {
  // Time for the cluster to recover from a fault: enough for one election timeout and several split votes.
  settleTimeMs: (given) => (10 * parseRaftOptions(given).electionMaxUs) / 1_000,
  // The shortest leader outage that can trigger an election. It is the election timeout minus one heartbeat interval, since the last
  // heartbeat may already be that old.
  failureTimeoutMs: (given) => (parseRaftOptions(given).electionMinUs - parseRaftOptions(given).heartbeatUs) / 1_000,
  timeouts: (given) => {
    const election = { setting: 'election', ms: parseRaftOptions(given).electionMaxUs / 1_000 }
    return [
      { ...election, awaits: 'a round trip', roundTrips: 1 },
      // The follower asks the leader, which asks a majority before it replies.
      { ...election, awaits: "a follower's read", roundTrips: 2 },
    ]
  },
  awaitedSyncs: () => 'quorum',
}

export const raftElection: ElectionTerms = {
  phases: [
    { event: 'pre-vote-started', request: 'pre-vote', reply: 'pre-vote-reply' },
    { event: 'election-started', request: 'vote', reply: 'vote-reply' },
  ],
  timeoutSetting: 'election',
}

export const raft: MachineMode = {
  name: 'raft',
  settings: [...settings, panelSetting('replies')],
  presets,
  situations: Object.values(situations),
  bugs,
  operations: ['get', ...operationsOf('keys'), ...operationsOf('locks'), ...operationsOf('queues'), ...MEMBERSHIP_OPERATIONS],
  commands: lockQueueCommands,
  createNode: (options) => new RaftNode(options),
  createClient: (options) => new RaftClient(options),
  validateSettings: findSettingsConflict,
  subjects: [...raftSubjects, ...lockQueueSubjects],
  observers: { createInvariantWatch: () => new RaftLiveInvariants(), findResponsible },
  checks: ['nothing-lost', 'linearizable', 'locks', 'queue'],
  topology: { leaderLabels: { lead: 'leader', follow: 'follower', followAll: 'followers', term: 'term', event: 'became-leader' } },
  membership: {
    isInLog: true,
    current: (nodes) => {
      const membership = clusterMembershipOf(nodes)
      return membership === null ? null : { members: membership.ids, voters: membership.voters }
    },
  },
  health: {
    hasRecoveredFromDiskLoss: (status) => asRaftStatus(status)?.lostDisk === false,
    predict: predictRaftHealth,
    ...raftTimings,
    summarize: summarizeRaft,
    faultTolerance: (nodes) => nodes - quorumSize(nodes),
  },
  data: { options: fenceOptions, readSource: () => 'lead', recentKeys: recentlyWrittenKeys },
  load: { ...SESSION_LOAD, mix: Object.fromEntries(lockQueueCommands.map(({ name }) => [name, 0])) },
  chaos: raftChaos,
  display: {
    banner: {
      claim: 'agree on one store',
      tries: ['put city Oslo', 'kill leader', 'get city'],
      keeps: { word: 'log', means: 'the logs side by side, aligned by index' },
    },
    glossary,
    election: raftElection,
    probeMessages: ['read-index', 'read-index-reply'],
    messageLabels: MESSAGE_LABELS,
    routineMessages: ['heartbeat', 'heartbeat-reply'],
    readableMessage: readableRaftMessage,
    describeContents: describeClientMessage,
    picture: { draw: raftPicture },
    statusRow: raftStatusRow,
    counters: raftCounters,
    describeEvent: describeRaftEvent,
  },
}
