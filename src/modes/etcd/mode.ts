/** etcd mode: the nodes are members of a real etcd cluster. */

import { fenceOptions } from '../../models/lock-queue-syntax.ts'
import type { Mode } from '../../protocol/mode.ts'
import { SERVER_OPERATIONS, serverMode } from '../servers/server-mode.ts'
import { findTooManyServers } from '../servers/settings.ts'
import { switchoverCommand } from '../servers/switchover-command.ts'
import { commands, subjects } from './commands.ts'
import { findResponsible } from './responsible-setting.ts'
import { findSettingsConflict, parseEtcdOptions, readsOption, settings } from './settings.ts'

export const etcd: Mode = serverMode({
  name: 'etcd',
  program: 'the etcd program',
  settings,
  observers: { findResponsible },
  needsMajority: true,
  columns: [
    { name: 'term', from: 'term', help: 'the Raft term of the server' },
    { name: 'commit', from: 'offset', help: 'the highest log index that the server knows to be committed' },
    { name: 'applied', help: 'the highest log index that the server has applied' },
    { name: 'lag', from: 'lag', help: "how far the server's commit index is behind the leader's" },
  ],
  operations: [...SERVER_OPERATIONS, ...commands.map(({ name }) => name), 'switchover'],
  commands: [...commands, switchoverCommand('leader')],
  subjects,
  checks: ['nothing-lost', 'linearizable', 'locks', 'watches'],
  load: { mix: { lock: 0, renew: 0, unlock: 0, holder: 0, watch: 0 } },
  validateSettings: (given, nodes) => findTooManyServers('etcd', nodes) ?? findSettingsConflict(given),
  chaos: () => ({
    // A round has a few thousand entries, far fewer than etcd's default distance between snapshots.
    variations: [[{ 'snapshot-count': '20' }, { 'snapshot-count': '100' }, { 'snapshot-count': '400' }]],
    beforeCrash: ['compact'],
  }),
  faults: {
    refused: { wipe: 'etcd refuses to start a member that has lost its data. To crash a node but keep its data, use the command "kill"' },
  },
  health: {
    // A follower waits for up to two election timeouts. This leaves time for that and a few split votes.
    settleTimeMs: (given) => 8 * parseEtcdOptions(given).electionTimeoutMs,
    timeouts: (given) => [
      { setting: 'election-timeout', ms: parseEtcdOptions(given).electionTimeoutMs, awaits: 'a round trip', roundTrips: 1 },
    ],
    failureTimeoutMs: (given) => parseEtcdOptions(given).electionTimeoutMs - parseEtcdOptions(given).heartbeatMs,
  },
  data: {
    options: [readsOption, ...fenceOptions],
    // A serializable read may be stale by design, so it could not tell a lost write from a late one.
    finalReads: { nodes: 'all', options: { reads: 'linearizable' } },
  },
})
