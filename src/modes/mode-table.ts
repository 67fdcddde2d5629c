/**
 * The table of all built-in modes. It imports no mode statically, so help and hints can use it without slowing the start. Each import
 * path is a literal, so the bundler gives it its own chunk.
 */
import type { Mode } from '../protocol/mode.ts'
import type { Protocol } from '../protocol/public/types.ts'
import type { Simulation } from '../sim/simulation.ts'
import { isModePath } from './mode-path.ts'

interface Entry {
  readonly name: string
  /** What `splitbrain help --all` says about the mode. */
  readonly summary: string
  /** Other names that users may guess for the mode. They do not select it, but produce an error that suggests the right name. */
  readonly synonyms?: readonly string[]
  /** Commands that the mode shares with a core mode, so that a hint can name it before it is loaded. A test compares them with the mode. */
  readonly sharedCommands?: readonly string[]
}

export type ModeEntry = Entry &
  (
    | { readonly kind: 'core'; loadSimulation(): Promise<Simulation> }
    /** A protocol written with `splitbrain/protocol`. It runs like a user's file, but needs no compiler at start. */
    | { readonly kind: 'bundled'; load(): Promise<{ readonly default: Protocol }> }
    /** A mode whose nodes are other programs. */
    | { readonly kind: 'external'; load(): Promise<Mode> }
  )

export const modeTable: readonly ModeEntry[] = [
  {
    name: 'raft',
    kind: 'core',
    summary: 'Raft consensus with five nodes (default)',
    loadSimulation: () => import('./raft/sim/simulation.ts'),
  },
  {
    name: 'dynamo',
    kind: 'core',
    summary: 'no leader: always writable, with siblings',
    loadSimulation: () => import('./dynamo/sim/simulation.ts'),
  },
  {
    name: 'primary',
    kind: 'core',
    summary: 'one primary, its backups, and a monitor for failover',
    synonyms: ['primary-backup'],
    loadSimulation: () => import('./primary/sim/simulation.ts'),
  },
  {
    name: 'sharded',
    kind: 'core',
    summary: 'keys and tables spread over several Raft groups',
    synonyms: ['sharding'],
    loadSimulation: () => import('./sharded/sim/simulation.ts'),
  },
  {
    name: 'jobs',
    kind: 'core',
    summary: 'load balancing, MapReduce and Spark',
    synonyms: ['mapreduce', 'spark'],
    loadSimulation: () => import('./jobs/sim/simulation.ts'),
  },
  { name: 'nfs', kind: 'bundled', summary: 'a stateless file server, and clients that cache', load: () => import('./nfs/protocol.ts') },
  {
    name: 'memcache',
    kind: 'bundled',
    summary: 'look-aside caches with leases, in front of a database',
    load: () => import('./memcache/protocol.ts'),
  },
  { name: 'bayou', kind: 'bundled', summary: 'offline writes, tentative until committed', load: () => import('./bayou/protocol.ts') },
  { name: 'borg', kind: 'bundled', summary: 'a cluster manager that places and replaces tasks', load: () => import('./borg/protocol.ts') },
  { name: 'gfs', kind: 'bundled', summary: 'the Google File System: chunks and record append', load: () => import('./gfs/protocol.ts') },
  {
    name: 'chord',
    kind: 'bundled',
    summary: 'lookups on a ring, in a logarithmic number of hops',
    load: () => import('./chord/protocol.ts'),
  },
  { name: 'pbft', kind: 'bundled', summary: 'agreement among replicas that may lie', load: () => import('./pbft/protocol.ts') },
  { name: 'bitcoin', kind: 'bundled', summary: 'proof of work, forks and double spends', load: () => import('./bitcoin/protocol.ts') },
  {
    name: 'maelstrom',
    kind: 'external',
    summary: 'Maelstrom nodes in any language',
    load: async () => (await import('./maelstrom/mode.ts')).maelstrom,
  },
  { name: 'etcd', kind: 'external', summary: 'a real etcd cluster', load: async () => (await import('./etcd/mode.ts')).etcd },
  {
    name: 'redis',
    kind: 'external',
    summary: 'real Redis or Valkey servers, with Sentinel',
    synonyms: ['valkey', 'sentinel'],
    load: async () => (await import('./redis/mode.ts')).redis,
  },
  {
    name: 'postgres',
    kind: 'external',
    summary: 'real PostgreSQL with standbys',
    sharedCommands: ['begin', 'commit', 'abort', 'pay', 'total', 'txn', 'txns'],
    load: async () => (await import('./postgres/mode.ts')).postgres,
  },
]

export const MODE_NAMES: readonly string[] = modeTable.map(({ name }) => name)

export function findModeEntry(name: string): ModeEntry | undefined {
  return modeTable.find((entry) => entry.name === name)
}

/** Whether the word is the name of a built-in mode, or the path of a user's. */
export function namesMode(word: string): boolean {
  return isModePath(word) || MODE_NAMES.includes(word)
}

/** Returns the name of the mode that has this synonym, such as `redis` for `valkey`. */
export function modeWithSynonym(word: string): string | undefined {
  return modeTable.find(({ synonyms }) => synonyms?.includes(word))?.name
}

export function modesSharing(command: string): string[] {
  return modeTable.filter(({ sharedCommands }) => sharedCommands?.includes(command)).map(({ name }) => name)
}
