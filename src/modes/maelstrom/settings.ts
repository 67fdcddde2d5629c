/** The settings of maelstrom mode and their parsed form. Names and defaults follow the options of `maelstrom test`. */

import type { EndpointId } from '../../protocol/machine.ts'
import type { SettingSpec, Settings } from '../../protocol/mode.ts'
import { PASS_ENV_SETTING } from '../../protocol/program-environment.ts'
import { parseDuration } from '../../util/units.ts'
import { settingsReader } from '../shared/settings-reader.ts'
import { workloads } from './workloads/index.ts'
import type { Workload, WorkloadOptions } from './workloads/types.ts'

export const WORKLOAD_NAMES = [
  'echo',
  'unique-ids',
  'broadcast',
  'g-set',
  'g-counter',
  'pn-counter',
  'lin-kv',
  'txn-list-append',
  'txn-rw-register',
  'kafka',
] as const
export const TOPOLOGIES = ['grid', 'line', 'tree', 'tree2', 'tree3', 'tree4', 'total'] as const
export const LATENCY_DISTRIBUTIONS = ['constant', 'uniform', 'exponential'] as const

/** The value of a text setting that the user did not give. */
const NONE = 'none'
const MAX_CONCURRENCY = 10_000

const SPECS: readonly Omit<SettingSpec, 'live'>[] = [
  {
    name: 'workload',
    kind: 'choice',
    choices: WORKLOAD_NAMES,
    defaultValue: 'lin-kv',
    fixedOnResume: true,
    help: 'the Maelstrom workload that your program implements',
  },
  { name: 'bin', kind: 'text', isPath: true, defaultValue: NONE, help: 'the program that each node runs: the path of an executable file' },
  { name: 'args', kind: 'text', defaultValue: '[]', help: 'the arguments of the program: words, or a JSON list of strings' },
  {
    name: 'first-node',
    kind: 'count',
    min: 0,
    max: 1,
    defaultValue: '0',
    fixedOnResume: true,
    help: 'whether node names start at n0 (0) or at n1 (1)',
  },
  // Only the node programs see these names. The lab always uses the ids of `nodeIdsOf`, and the router translates between the two lists
  // by position.
  {
    name: 'node-names',
    kind: 'text',
    defaultValue: NONE,
    fixedOnResume: true,
    help: 'comma-separated node names that the programs see instead of n0, n1 …',
  },
  { name: 'latency', kind: 'text', defaultValue: '0ms', help: 'the mean delay of a message between servers; a bare number is in ms' },
  {
    name: 'latency-dist',
    kind: 'choice',
    choices: LATENCY_DISTRIBUTIONS,
    defaultValue: 'constant',
    help: 'the probability distribution of message delays',
  },
  {
    name: 'topology',
    kind: 'choice',
    choices: TOPOLOGIES,
    defaultValue: 'grid',
    help: 'for the broadcast workload: the neighbours that the topology message suggests',
  },
  { name: 'concurrency', kind: 'text', defaultValue: 'auto', help: 'how many clients generate load: a number, or 2n for two per node' },
  { name: 'key-count', kind: 'count', defaultValue: '10', help: 'how many keys are in use at a time (transaction and kafka workloads)' },
  { name: 'max-txn-length', kind: 'count', defaultValue: '4', help: 'the maximum number of operations in one transaction' },
  {
    name: 'max-writes-per-key',
    kind: 'count',
    defaultValue: '16',
    help: 'how many writes a key gets before a new key replaces it (transaction and kafka workloads)',
  },
  {
    name: 'consistency-models',
    kind: 'text',
    defaultValue: 'strict-serializable',
    help: 'comma-separated consistency models to check (transaction workloads)',
  },
  {
    name: 'strict',
    kind: 'on-off',
    defaultValue: 'on',
    help: "whether an error that Maelstrom tolerates fails the check (on), or the verdict is Maelstrom's own (off)",
  },
  {
    name: 'final-wait',
    kind: 'duration',
    defaultValue: '10s',
    help: 'how long the check gives the nodes to agree after the last operation or fault',
  },
  { name: 'init-timeout', kind: 'duration', defaultValue: '10s', help: 'how long a node may take to answer init' },
  PASS_ENV_SETTING,
]

export const settings: readonly SettingSpec[] = SPECS.map((spec) => ({ ...spec, live: false }))

export interface MaelstromOptions {
  readonly workload: string
  /** The path of the nodes' program, or null if the user gave none. */
  readonly bin: string | null
  readonly args: readonly string[]
  readonly latencyMs: number
  readonly latencyDist: (typeof LATENCY_DISTRIBUTIONS)[number]
  readonly consistencyModels: readonly string[]
  readonly isStrict: boolean
  readonly finalWaitMs: number
  readonly initTimeoutMs: number
}

/** Parses the settings that do not depend on the cluster's size. Throws a RangeError that names an invalid setting. */
export function parseMaelstromOptions(given: Settings): MaelstromOptions {
  const { text, duration, onOff, choice } = settingsReader(settings, given)
  return {
    workload: choice('workload', WORKLOAD_NAMES),
    bin: text('bin') === NONE ? null : text('bin'),
    args: parseArguments(text('args')),
    latencyMs: parseLatency(text('latency')),
    latencyDist: choice('latency-dist', LATENCY_DISTRIBUTIONS),
    consistencyModels: splitList(text('consistency-models')),
    isStrict: onOff('strict'),
    finalWaitMs: duration('final-wait') / 1_000,
    initTimeoutMs: duration('init-timeout') / 1_000,
  }
}

/** Returns the ids by which the lab knows a cluster's nodes, in commands, faults, views and reports: n0, n1, … or n1, n2, … */
export function nodeIdsOf(given: Settings, nodeCount: number): EndpointId[] {
  const first = settingsReader(settings, given).count('first-node', 0)
  return Array.from({ length: nodeCount }, (_, i) => `n${first + i}`)
}

/** Returns the names that the node programs see, in the order in which `init` lists them. The i-th name belongs to the i-th node id. */
export function nodeNamesOf(given: Settings, nodeCount: number): EndpointId[] {
  const names = settingsReader(settings, given).text('node-names')
  return names === NONE ? nodeIdsOf(given, nodeCount) : splitList(names)
}

/** Returns the workload that the settings name. Throws a RangeError if there is none of that name. */
export function workloadOf(given: Settings): Workload {
  const name = settingsReader(settings, given).text('workload')
  const workload = workloads.get(name)
  if (workload === undefined) throw new RangeError(`workload=${name}: expected ${[...workloads.keys()].join(', ')}`)
  return workload
}

/** Returns the options that a workload reads. Throws a RangeError that names an invalid setting. */
export function workloadOptionsOf(
  given: Settings,
  nodes: readonly EndpointId[],
  workload?: Pick<Workload, 'defaultConcurrency'>,
): WorkloadOptions {
  const { text, count, choice } = settingsReader(settings, given)
  return {
    nodes,
    concurrency: parseConcurrency(text('concurrency'), nodes.length) ?? workload?.defaultConcurrency?.(nodes.length) ?? nodes.length,
    latencyMs: parseLatency(text('latency')),
    topology: choice('topology', TOPOLOGIES),
    keyCount: count('key-count'),
    maxTxnLength: count('max-txn-length'),
    maxWritesPerKey: count('max-writes-per-key'),
  }
}

function splitList(text: string): string[] {
  return text.split(/[\s,]+/).filter((item) => item !== '')
}

function parseArguments(text: string): readonly string[] {
  if (!text.startsWith('[')) return text.split(/\s+/).filter((word) => word !== '')
  try {
    const list: unknown[] = JSON.parse(text)
    if (list.every((item) => typeof item === 'string')) return list
  } catch {
    // Text that is not JSON gets the same error as a list of other values.
  }
  throw new RangeError(`args=${text}: expected words, or a JSON list of strings such as ["--log", "a b"]`)
}

function parseLatency(text: string): number {
  const ms = /^\d{1,9}$/.test(text) ? Number(text) : parseDuration(text)
  if (ms === null) throw new RangeError(`latency=${text}: expected a duration such as 100ms`)
  return ms
}

/** Returns the number of clients, or null for `auto`. */
function parseConcurrency(text: string, nodeCount: number): number | null {
  if (text === 'auto') return null
  const match = /^([1-9]\d{0,5})(n?)$/.exec(text)
  if (match === null) throw new RangeError(`concurrency=${text}: expected a number such as 10, or 2n for two clients per node`)
  const clients = Number(match[1]) * (match[2] === 'n' ? nodeCount : 1)
  if (clients > MAX_CONCURRENCY) throw new RangeError(`concurrency=${text}: expected at most ${MAX_CONCURRENCY} clients`)
  return clients
}
