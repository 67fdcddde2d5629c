/** Raft mode: one leader, a replicated log, a linearizable store. */

import { dataCommands, dataOptions } from '../led/stores/commands.ts'
import { operationsOf } from '../led/stores/operations.ts'
import type { Mode } from '../mode.ts'
import { bugs } from './bugs.ts'
import { RaftClient } from './client.ts'
import { refuse } from './contradictions.ts'
import { face } from './face.ts'
import { glossary } from './glossary.ts'
import { CHANGES } from './messages.ts'
import { newestKeys } from './newest-keys.ts'
import { RaftNode } from './node.ts'
import { predict } from './predict.ts'
import { quorumOf } from './quorum.ts'
import { presets, readOptions, settings } from './settings.ts'
import { situations } from './situations.ts'
import { keySubjects } from './store-subjects.ts'
import { counters, describe, membershipOf, readStatus, subjects, summarize } from './view.ts'
import { RaftWatch } from './watch.ts'

export const raft: Mode = {
  name: 'raft',
  settings,
  presets,
  banner: {
    claim: 'agree on one store',
    tries: ['put city Oslo', 'kill leader', 'get city'],
    keeps: { word: 'log', means: 'the logs side by side, aligned by index' },
  },
  led: { lead: 'leader', follow: 'follower', followAll: 'followers', term: 'term', event: 'became-leader' },
  glossary,
  situations: Object.values(situations),
  bugs,
  operations: ['get', ...operationsOf('keys'), ...operationsOf('locks'), ...operationsOf('queues'), ...CHANGES],
  dataCommands,
  dataOptions,
  remembers: (status) => readStatus(status)?.lostDisk === false,
  logsMembers: true,
  membership: (nodes) => {
    const known = membershipOf(nodes)
    return known === null ? null : { members: known.ids, voters: known.voters }
  },
  createNode: (options) => new RaftNode(options),
  createClient: (options) => new RaftClient(options),
  refuse,
  predict,
  // One election may be waited for, and a few may be split.
  settlesMs: (given) => (10 * readOptions(given).electionMaxUs) / 1_000,
  // The last heartbeat may be as old as the pause between two.
  silenceMs: (given) => (readOptions(given).electionMinUs - readOptions(given).heartbeatUs) / 1_000,
  subjects,
  keySubjects,
  summarize,
  face,
  watch: () => new RaftWatch(),
  readsFrom: () => 'lead',
  counters,
  newestKeys,
  tolerates: (nodes) => nodes - quorumOf(nodes),
  describe,
  checks: ['nothing-lost', 'linearizable', 'locks', 'queue'],
}
