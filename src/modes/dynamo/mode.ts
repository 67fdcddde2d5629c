/** Defines Dynamo mode: an always-writable store that keeps each key on N nodes of a hash ring and lets readers resolve conflicts. */

import { PROBE_KEY } from '../../protocol/endpoint-ids.ts'
import type { Message } from '../../protocol/machine.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import type { DataOptionSpec, Settings } from '../../protocol/mode.ts'
import { MESSAGE_LABELS } from '../shared/message-labels.ts'
import { bugs } from './bugs.ts'
import { dynamoChaos } from './chaos.ts'
import { DynamoClient } from './client/client.ts'
import { DynamoLoadBalancer } from './client/load-balancer.ts'
import { DYNAMO_OPERATIONS, UNSUPPORTED_OPERATIONS } from './client/operation-parser.ts'
import { LOAD_BALANCER_ID } from './client/request-router.ts'
import { dynamoCommands } from './commands/command-specs.ts'
import { glossary } from './glossary.ts'
import { DynamoNode } from './node.ts'
import { LOCAL } from './quorum.ts'
import { findResponsible } from './responsible-setting.ts'
import { parseDynamoOptions, presets, settings, validateDynamoSettings } from './settings.ts'
import { simSettings } from './sim-settings.ts'
import { situations } from './situations.ts'
import { readableContext } from './view/clock-format.ts'
import { dynamoKeySubjects, dynamoSubjects, summarizeDynamoCluster } from './view/cluster-summary.ts'
import { describeDynamoEvent } from './view/event-descriptions.ts'
import { predictDynamoHealth } from './view/health-prediction.ts'
import { asDynamoStatus } from './view/inspect-reply-types.ts'
import { dynamoLiveChecks } from './view/live-convergence-checks.ts'
import { DynamoLiveInvariants } from './view/live-invariants.ts'
import { describeContents } from './view/message-contents.ts'
import { dynamoCounters } from './view/metrics.ts'
import { fetchAllKeys } from './view/node-queries.ts'
import { dynamoPicture } from './view/picture.ts'
import { joinedNodesOf, placementOf } from './view/ring-from-statuses.ts'
import { readableDynamoMessage } from './view/shown-state.ts'
import { dynamoStatusRow, ringPictureOf } from './view/status-row.ts'

const READS = ['get', 'del', 'append', 'resolve']
const WRITES = ['put', 'del', 'append', 'resolve']

/** The reply to a gossip request carries a membership history only if the two maps differ. */
const gossipWithoutNews = {
  type: 'gossip',
  when: ({ history }: Message & { readonly history?: unknown }): boolean => history === undefined || history === null,
}

const dataOptions: readonly DataOptionSpec[] = [
  {
    name: 'r',
    kind: 'count',
    choices: [LOCAL],
    help: 'R for this operation: how many replies a read waits for',
    operations: READS,
  },
  {
    name: 'w',
    kind: 'count',
    choices: [LOCAL],
    help: 'W for this operation: how many acknowledgements a write waits for',
    operations: WRITES,
  },
  {
    name: 'quorum',
    kind: 'choice',
    choices: ['sloppy', 'strict'],
    help: 'with strict, only replicas count for the quorum; with sloppy, fallback nodes count too',
    operations: ['put', ...READS],
  },
  { name: 'blind', kind: 'flag', help: 'writes without the context of the last read, which creates a sibling', operations: ['put', 'del'] },
  {
    name: 'context',
    kind: 'text',
    help: 'for programs: the context from an earlier get, which names the versions to replace',
    operations: ['put', 'del'],
  },
]

/** The health probe cycles through this many keys, which are never written and are spread around the ring. */
const PROBE_KEYS = 256

export const dynamo: MachineMode = {
  name: 'dynamo',
  settings,
  presets,
  bugs,
  situations: Object.values(situations),
  operations: DYNAMO_OPERATIONS,
  createNode: (options) => new DynamoNode(options),
  load: { opensSessions: true },
  createClient: (options) => new DynamoClient(options),
  createHelper: (options) => new DynamoLoadBalancer(options),
  validateSettings: validateDynamoSettings,
  simSettings,
  subjects: [...dynamoSubjects, ...dynamoKeySubjects],
  commands: dynamoCommands,
  observers: { createInvariantWatch: () => new DynamoLiveInvariants(), findResponsible },
  checks: [...dynamoLiveChecks, 'nothing-lost'],
  topology: {
    // V8's young generation size in MB, large enough that pending writes are freed before promotion. Saves 10 % CPU per put when all cores
    // are busy.
    semiSpaceMb: 16,
    helperKinds: [{ letter: 'b', name: 'load balancer', inRequestPath: true }],
    helpers: (given) => (parseDynamoOptions(given).coordination === 'server' ? [LOAD_BALANCER_ID] : []),
    replicasOf: placementOf,
  },
  membership: {
    leaveProgress: (status) => asDynamoStatus(status)?.departure ?? null,
    current: (nodes) => {
      const members = joinedNodesOf(nodes).map(({ id }) => id)
      return { members, voters: members }
    },
  },
  health: {
    refillsAfterDiskLoss: true,
    probeKey: (turn) => `${PROBE_KEY}${turn % PROBE_KEYS}`,
    predict: predictDynamoHealth,
    settleTimeMs: (given: Settings) => (4 * parseDynamoOptions(given).detectorUs) / 1_000,
    timeouts: (given) => [
      {
        setting: 'detector-timeout',
        ms: parseDynamoOptions(given).detectorUs / 1_000,
        awaits: 'a round trip',
        roundTrips: 1,
        breaksLink: true,
      },
    ],
    awaitedSyncs: (given) => {
      const { durability, n, w } = parseDynamoOptions(given)
      if (durability === 'buffered') return 'none'
      // Which disks a local quorum needs depends on the client's zone.
      if (w === LOCAL) return undefined
      // Only one replica syncs, and with W < N the others can acknowledge a write before it.
      if (durability === 'one') return w < n ? 'none' : undefined
      // No fallback node stands in for the coordinator, so with W = N it needs its own disk even in a sloppy quorum.
      return w >= n ? 'all' : 'quorum'
    },
    summarize: summarizeDynamoCluster,
  },
  data: { unsupported: UNSUPPORTED_OPERATIONS, recentKeys: fetchAllKeys, options: dataOptions, readSource: () => 'several' },
  chaos: dynamoChaos,
  display: {
    banner: {
      claim: 'share the keys on a hash ring',
      tries: ['put cart eggs', 'kill replica(cart,1)', 'get cart'],
      partsApart: true,
      keeps: { word: 'ring', means: 'the owners of the ring, and the replicas of recently used keys' },
    },
    glossary,
    messageLabels: MESSAGE_LABELS,
    routineMessages: [
      gossipWithoutNews,
      'map',
      'ping',
      'pong',
      'ping-for-me',
      'silence',
      'probe',
      'ready',
      'not-ready',
      'sync-roots',
      'sync-differ',
    ],
    readableMessage: readableDynamoMessage,
    describeContents,
    picture: { draw: dynamoPicture },
    readableContext,
    counters: dynamoCounters,
    statusRow: dynamoStatusRow,
    ringLayout: ringPictureOf,
    describeEvent: describeDynamoEvent,
  },
}
