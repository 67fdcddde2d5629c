/** The settings of primary mode, how they read as text, and what they become. Times are microseconds. */
import type { SettingSpec, Settings } from '../mode.ts'
import { rpcSetting } from '../rpc.ts'
import { parseChoice, parseCount, parseDuration, parseSwitch } from '../setting-values.ts'

const REPLICATIONS = ['sync', 'semi', 'async'] as const
const CHECKS = ['both', 'request', 'timer'] as const
const READS = ['primary', 'any', 'own-writes', 'sticky', 'position'] as const

export const settings: readonly SettingSpec[] = [
  {
    name: 'replication',
    kind: 'choice',
    choices: REPLICATIONS,
    fallback: 'sync',
    live: true,
    help: 'when a write is answered: once all backups have it, one of them, or only the primary',
  },
  {
    name: 'semi-wait',
    kind: 'duration',
    fallback: '1s',
    live: true,
    help: 'replication=semi: the primary answers alone once no backup has answered for so long',
  },
  {
    name: 'lease',
    kind: 'duration',
    word: 'off',
    fallback: '2s',
    live: true,
    help: 'how long the primary may serve without a word of the monitor; off: as long as it likes',
  },
  {
    name: 'lease-check',
    kind: 'choice',
    choices: CHECKS,
    fallback: 'both',
    live: true,
    help: 'when the primary looks whether it still has its lease: at each request and before its answer, at the request, or by a timer',
  },
  {
    name: 'fencing',
    kind: 'on-off',
    fallback: 'on',
    live: true,
    help: 'backups refuse what comes from a primary of an earlier epoch',
  },
  {
    name: 'failover',
    kind: 'choice',
    choices: ['auto', 'manual'],
    fallback: 'auto',
    live: true,
    help: 'who replaces a primary that is silent: the monitor, or promote',
  },
  {
    name: 'controller',
    kind: 'choice',
    choices: ['one', 'raft'],
    fallback: 'one',
    live: false,
    stored: true,
    help: 'the monitor: one process, v0, or three on Raft, of which one may die',
  },
  {
    name: 'silence',
    kind: 'duration',
    fallback: '1s',
    live: true,
    help: 'for the monitor, a server that is silent for so long counts as down',
  },
  { name: 'ping', kind: 'duration', fallback: '100ms', live: true, help: 'how often servers tell the monitor how they are' },
  {
    name: 'replicas',
    kind: 'count',
    min: 0,
    fallback: '0',
    live: false,
    help: 'how many servers, the last ones, only have copies to read: no write waits for them, and none becomes primary',
  },
  {
    name: 'reads',
    kind: 'choice',
    choices: READS,
    fallback: 'primary',
    live: true,
    help: 'who answers reads. any: any server, from its own copy. own-writes, sticky, position: the same, each with a way to avoid stale reads',
  },
  {
    name: 'own-writes-for',
    kind: 'duration',
    fallback: '2s',
    live: true,
    help: 'reads=own-writes: for so long after a write its client reads at the primary',
  },
  {
    name: 'sessions',
    kind: 'count',
    fallback: '4096',
    live: false,
    stored: true,
    help: 'client sessions kept; the least recently used expires',
  },
  { name: 'keep-tail', kind: 'count', fallback: '5000', live: true, help: 'entries that are kept for backups that are late' },
  rpcSetting,
]

export const presets: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  fast: { lease: '500ms', silence: '300ms', ping: '50ms' },
  async: { replication: 'async', lease: 'off' },
}

export interface PrimaryOptions {
  readonly replication: (typeof REPLICATIONS)[number]
  readonly semiWaitUs: number
  /** Infinity: no lease is needed. */
  readonly leaseUs: number
  readonly leaseCheck: (typeof CHECKS)[number]
  readonly fencing: boolean
  readonly failover: 'auto' | 'manual'
  readonly controller: 'one' | 'raft'
  readonly silenceUs: number
  readonly pingUs: number
  readonly replicas: number
  readonly reads: (typeof READS)[number]
  readonly ownWritesUs: number
  readonly sessions: number
  readonly keepTail: number
}

/** Missing settings take their defaults. Throws RangeError, naming the setting, for text that does not parse. */
export function readOptions(given: Settings): PrimaryOptions {
  const text = (name: string): string => given[name] ?? settings.find((spec) => spec.name === name)?.fallback ?? ''
  return {
    replication: parseChoice('replication', text('replication'), REPLICATIONS),
    semiWaitUs: parseDuration('semi-wait', text('semi-wait')),
    leaseUs: text('lease') === 'off' ? Number.POSITIVE_INFINITY : parseDuration('lease', text('lease')),
    leaseCheck: parseChoice('lease-check', text('lease-check'), CHECKS),
    fencing: parseSwitch('fencing', text('fencing')),
    failover: parseChoice('failover', text('failover'), ['auto', 'manual']),
    controller: parseChoice('controller', text('controller'), ['one', 'raft']),
    silenceUs: parseDuration('silence', text('silence')),
    pingUs: parseDuration('ping', text('ping')),
    replicas: parseCount('replicas', text('replicas'), 0),
    reads: parseChoice('reads', text('reads'), READS),
    ownWritesUs: parseDuration('own-writes-for', text('own-writes-for')),
    sessions: parseCount('sessions', text('sessions')),
    keepTail: parseCount('keep-tail', text('keep-tail')),
  }
}

/** Why these settings contradict each other; null if they do not. */
export function refuse(given: Settings, nodes: number): string | null {
  const { pingUs, silenceUs, leaseUs, replicas } = readOptions(given)
  const ms = (us: number): string => `${us / 1_000}ms`
  if (replicas >= nodes) return `replicas=${replicas} leaves no server that can be the primary: there are ${nodes}`
  if (2 * pingUs > silenceUs)
    return `ping=${ms(pingUs)} is too seldom: the monitor takes a server to be down after silence=${ms(silenceUs)}, so ping must be half of that at most`
  if (2 * pingUs > leaseUs)
    return `ping=${ms(pingUs)} is too seldom: each ping renews lease=${ms(leaseUs)}, so ping must be half of that at most`
  return null
}
