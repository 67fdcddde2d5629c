/** The Google File System (Ghemawat, Gobioff and Leung, SOSP 2003), reduced to record append. See docs/modes/gfs.md. */
import { chunkserver } from './chunkserver.ts'
import { client } from './client.ts'
import { always, records, sometimes } from './guarantees.ts'
import { master } from './master.ts'
import { config, MASTER, p } from './messages.ts'
import { operations, workload } from './operations.ts'
import { picture } from './picture.ts'
import { scenarios } from './scenarios.ts'
import { describe, queries, subjects, summary, view } from './view.ts'

export default p.define({
  name: 'gfs',
  nodes: 5,
  roles: { n: chunkserver, [MASTER]: master },
  client,
  operations,
  workload,
  probe: { f: 'fsck' },
  settings: {
    replicas: { default: 3, kind: 'count', min: 1, max: 9, fixed: true, help: 'how many replicas each chunk has' },
    chunk: { default: 8, kind: 'count', min: 1, max: 32, fixed: true, help: 'how many records fit in a chunk' },
    lease: { default: 2000, kind: 'duration', min: 500, max: 600_000, fixed: true, help: "how long a primary's lease lasts" },
    silence: { default: 1000, kind: 'duration', min: 500, max: 600_000, help: 'how long the master waits for a heartbeat' },
    retry: { default: 200, kind: 'duration', min: 50, max: 60_000, help: 'how long a client waits before it tries again' },
    cache: { default: 30_000, kind: 'duration', min: 0, max: 3_600_000, help: 'how long a client caches the locations of chunks' },
    clones: { default: 2, kind: 'count', min: 0, max: 64, help: 'how many chunks are re-replicated at once; 0 for none' },
  },
  validate(nodes, settings) {
    const { replicas } = config({ settings })
    return replicas > nodes
      ? `${replicas} replicas need ${replicas} chunkservers, but the cluster has ${nodes}. Add nodes, or use --replicas ${nodes}`
      : null
  },
  configure: (random) => ({
    nodes: random.between(3, 5),
    settings: {
      replicas: random.pick([2, 3, 3]),
      chunk: random.pick([3, 8, 32]),
      lease: random.pick([500, 1000, 2000]),
      silence: random.pick([500, 1000]),
      retry: random.pick([100, 200]),
    },
  }),
  guarantees: { records },
  always,
  sometimes,
  recovers: { mustAnswer: true },
  scenarios,
  bugs: {
    'no-version': { breaks: 'a replica with an old version counts as absent', caughtBy: 'records' },
    'ok-after-primary': { breaks: 'an append succeeds only when all replicas have the record', caughtBy: 'records' },
    'own-end': { breaks: 'a secondary writes at the slot that the primary chose', caughtBy: 'records' },
    'current-first': {
      breaks: 'the master uses a new chunk version only after the replicas have stored it',
      caughtBy: 'the current version has a replica',
    },
    'clone-under-lease': { breaks: 'a chunk is not cloned while it accepts appends', caughtBy: 'records' },
    'clone-unsealed': { breaks: 'a replica that is being cloned refuses late writes sent under the expired lease', caughtBy: 'records' },
  },
  view,
  picture,
  queries,
  subjects,
  summary,
  describe,
  about: {
    routineMessages: ['heartbeat'],
    claim: 'store files in replicated chunks',
    alone: 'stores files in chunks',
    tries: ['append log a', 'kill secondary(log)', 'read log raw'],
    helpers: { v: 'master' },
    glossary: {
      master: 'The process v0. It knows the chunks of each file and their versions. No record passes through it.',
      chunkserver: 'A server that stores replicas of chunks, and reports them to the master.',
      primary: 'The replica that holds the lease on a chunk. It chooses the slot of each record.',
      hole: 'A slot that a replica skipped, because it missed the write. Readers ignore it.',
      duplicate: 'A record that is stored again, because the client retried its append. Readers drop it by its id.',
      stale: "A replica whose version is below the master's. It may lack records, so the master counts it as absent.",
      're-replication': 'When a chunk has too few replicas, the master tells another chunkserver to copy it.',
    },
  },
})
