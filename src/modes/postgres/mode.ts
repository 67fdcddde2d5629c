/** PostgreSQL mode: real PostgreSQL servers with streaming replication. Nothing fails over by itself; the user is the operator. */

import type { Mode } from '../../protocol/mode.ts'
import { SERVER_OPERATIONS, serverMode } from '../servers/server-mode.ts'
import { findTooManyServers } from '../servers/settings.ts'
import { switchoverCommand } from '../servers/switchover-command.ts'
import { isNotBetweenBackups } from '../shared/needed-links.ts'
import { bankCommands } from './bank.ts'
import { findResponsible } from './responsible-setting.ts'
import { parsePostgresOptions, settings, validatePostgresSettings } from './settings.ts'
import { transactionsCommand } from './transactions-view.ts'

export const postgres: Mode = serverMode({
  name: 'postgres',
  program: "the folder with PostgreSQL's server programs",
  settings,
  observers: { findResponsible },
  labels: { lead: 'primary', follow: 'standby', followAll: 'standbys', term: 'timeline', event: 'became-primary' },
  columns: [
    { name: 'timeline', from: 'term', help: 'the timeline of the server; each promotion starts a new one' },
    { name: 'wal', from: 'offset', help: 'bytes of write-ahead log (WAL) written (primary) or received (standby)' },
    { name: 'lag', from: 'lag', help: 'how many bytes of the write-ahead log the standby has not received yet' },
    { name: 'follows', help: 'the server from which the standby is streaming now' },
    {
      name: 'waiting-commits',
      isHidden: true,
      help: 'how many commits of clients wait for a synchronous standby',
    },
  ],
  operations: [...SERVER_OPERATIONS, 'mul', ...bankCommands.map(({ name }) => name), 'promote', 'switchover', 'rejoin'],
  checks: ['nothing-lost', 'linearizable', 'transactions'],
  commands: [
    {
      name: 'promote',
      usage: ['promote [S]'],
      help: 'makes a standby the primary; by default, the most up-to-date standby',
      examples: ['promote', 'promote n2'],
      kind: 'administration',
      args: { 'S?': 'nodes' },
      formatSuccess: (node) => `${node} is the primary`,
    },
    switchoverCommand('primary'),
    {
      name: 'rejoin',
      usage: ['rejoin S'],
      help: 'restarts a server as a standby of the primary; pg_rewind discards writes that the primary lacks',
      examples: ['rejoin n1'],
      kind: 'administration',
      args: { S: 'nodes' },
      formatSuccess: (node) => `${node} is a standby`,
    },
    ...bankCommands,
    transactionsCommand,
  ],
  validateSettings: (given, nodes) => findTooManyServers('postgres', nodes) ?? validatePostgresSettings(given, nodes),
  chaos: () => ({ manualFailover: { promote: 'promote', rejoin: 'rejoin' } }),
  health: { refillsAfterDiskLoss: true, needsLink: isNotBetweenBackups },
  data: {
    transactions: {
      refused: {
        strict: 'PostgreSQL supports only the isolation levels read-committed, snapshot and serializable',
        stop: 'PostgreSQL commits on one server, without two-phase commit',
        at: 'PostgreSQL cannot read at a timestamp; to read from one snapshot, type "begin isolation=snapshot"',
      },
    },
    finalReads: { nodes: 'leader' },
    readSource: (given) => (parsePostgresOptions(given).reads === 'primary' ? 'lead' : 'one'),
  },
  banner: {
    claim: 'run PostgreSQL, a primary and its standbys',
    alone: 'runs PostgreSQL',
    tries: ['put city Oslo', 'kill primary', 'get city via=n2'],
    keeps: { word: 'promote', means: 'makes a standby the primary; failover is not automatic' },
  },
})
