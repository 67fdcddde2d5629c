/** Redis mode: the nodes are real Redis or Valkey servers, and three Sentinels replace a primary that falls silent. */

import type { Mode } from '../../protocol/mode.ts'
import { SERVER_OPERATIONS, serverMode, UNPROMISED_DAMAGE } from '../servers/server-mode.ts'
import { findTooManyServers } from '../servers/settings.ts'
import { switchoverCommand } from '../servers/switchover-command.ts'
import { isNotBetweenBackups } from '../shared/needed-links.ts'
import { findResponsible } from './responsible-setting.ts'
import { parseRedisOptions, presets, settings, validateRedisSettings } from './settings.ts'

const SENTINELS = ['s1', 's2', 's3']

export const redis: Mode = serverMode({
  name: 'redis',
  program: 'redis-server or valkey-server',
  settings,
  observers: { findResponsible },
  labels: { lead: 'primary', follow: 'replica', followAll: 'replicas', term: 'epoch', event: 'became-primary' },
  columns: [
    { name: 'epoch', from: 'term', help: 'a number that grows with each failover; a replica shows that of its primary' },
    { name: 'follows', help: 'the server that a replica copies, or that a Sentinel names as the primary' },
    { name: 'offset', from: 'offset', help: "the server's replication offset, in bytes" },
    { name: 'lag', from: 'lag', help: "how many bytes the server's offset is behind the primary's" },
  ],
  operations: [...SERVER_OPERATIONS, 'switchover'],
  commands: [switchoverCommand('primary')],
  presets,
  validateSettings: (given, nodes) => findTooManyServers('redis', nodes) ?? validateRedisSettings(given, nodes),
  chaos: (given) =>
    parseRedisOptions(given).persistence === 'off'
      ? { onRequest: { ...UNPROMISED_DAMAGE, powercut: 'with persistence=off, a server keeps nothing on disk' } }
      : {},
  topology: {
    helperKinds: [{ letter: 's', name: 'sentinel', hasDisk: true, redundant: true, besideNode: true }],
    helpers: () => SENTINELS,
  },
  health: {
    refillsAfterDiskLoss: true,
    needsLink: isNotBetweenBackups,
    // After a split vote the Sentinels wait for two failover timeouts. They demote an old primary about 10 s after they reach it again.
    settleTimeMs: (given) => {
      const { downAfterMs, failoverTimeoutMs, sentinelPeriods } = parseRedisOptions(given)
      return downAfterMs + 2 * failoverTimeoutMs + (sentinelPeriods === 'fast' ? 2_000 : 12_000)
    },
    timeouts: (given) => [{ setting: 'down-after', ms: parseRedisOptions(given).downAfterMs, awaits: 'a round trip', roundTrips: 1 }],
    failureTimeoutMs: (given) => parseRedisOptions(given).downAfterMs,
  },
  data: { finalReads: { nodes: 'leader' } },
  banner: {
    claim: 'run Redis, watched by three Sentinels',
    alone: 'runs Redis, watched by three Sentinels',
    tries: ['put city Oslo', 'kill primary', 'get city timeout=10s'],
  },
  glossary: [
    { word: 'sentinel', means: 'A Redis process that watches the primary. When two of the three cannot reach it, they promote a replica.' },
    { word: 'offset', means: "How many bytes of the primary's stream of writes a server has." },
  ],
})
