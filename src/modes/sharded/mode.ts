/** Sharded mode: the key space is divided into shards, each owned by a replica group that runs its own Raft log. */

import { operationsOf } from '../../models/operations.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import { raft, raftElection, raftTimings } from '../raft/mode.ts'
import { findSettingsConflict as refuseRaft } from '../raft/settings-conflicts.ts'
import { situations as raftSituations } from '../raft/situations.ts'
import { asRaftStatus, raftCounters, raftSubjects } from '../raft/view/cluster-view.ts'
import { readableRaftMessage } from '../raft/view/shown-state.ts'
import { SESSION_LOAD } from '../shared/client/session-load.ts'
import type { ControllerLogicFactory } from '../shared/controller/controller-interfaces.ts'
import { councilHeartbeats, unwrapCouncil } from '../shared/controller/council-display.ts'
import { ReplicatedController } from '../shared/controller/replicated-controller.ts'
import { SingleController } from '../shared/controller/single-controller.ts'
import { MESSAGE_LABELS } from '../shared/message-labels.ts'
import { panelSetting } from '../shared/panel-setting.ts'
import { bugs } from './bugs.ts'
import { shardedChaos } from './chaos.ts'
import { clusterCommands, commands } from './commands.ts'
import { controllerIds } from './controller/controller-ids.ts'
import { ShardController } from './controller/shard-controller.ts'
import { glossary } from './glossary.ts'
import { predictShardedHealth } from './health-prediction.ts'
import { ShardedLiveInvariants } from './live-invariants.ts'
import { describeContents } from './message-contents.ts'
import { MAP_CHANGE_OPERATIONS } from './messages.ts'
import { shardedPicture } from './picture.ts'
import { deadEnd } from './quorum-loss.ts'
import { parseShardOptions, settings } from './settings.ts'
import { groupOf, groupsOf, serversOf } from './shard-map/shard-map.ts'
import { situations } from './situations.ts'
import { dataCommands } from './tables/commands.ts'
import { tableOfKey } from './tables/reserved-keys.ts'
import { validateTableSettings } from './tables/schema/catalog.ts'
import { queryForRows } from './tables/view/table-shares.ts'
import { TransactionClient } from './transactions/client/transaction-client.ts'
import { GroupServer } from './transactions/server/group-server.ts'
import { isSingleCoordinatorStatus, SingleCoordinator } from './transactions/server/single-coordinator.ts'
import { coordinatorIds, SINGLE_COORDINATOR } from './transactions/settings.ts'
import { situations as transactionSituations } from './transactions/situations.ts'
import { drawTransactions, transactionSubjects, txnsCommand } from './transactions/view/inspection.ts'
import { hasNoTransactions } from './transactions/view/report-collector.ts'
import { asShardControllerStatus, controllerSubjects, describeShardedEvent, shardedStatusRow, shardOverviewOf, summarize } from './view.ts'

/** The rare Raft events that simulations of this mode must also cover, since a group's shards have to survive them. */
const RAFT_SITUATIONS = [
  raftSituations.leaderElected,
  raftSituations.snapshotRestored,
  raftSituations.snapshotInstalled,
  raftSituations.wipedNodeRenewed,
]

const RAFT_NODE_SUBJECTS = raftSubjects.filter(({ args }) => args === 'node')

export const sharded: MachineMode = {
  name: 'sharded',
  settings: [...settings, panelSetting('tables')],
  presets: raft.presets,
  bugs,
  situations: [...Object.values(situations), ...Object.values(transactionSituations), ...RAFT_SITUATIONS],
  operations: ['get', ...operationsOf('keys'), ...dataCommands.map(({ name }) => name), ...MAP_CHANGE_OPERATIONS],
  commands: [...clusterCommands, ...dataCommands, ...commands, txnsCommand],
  createNode: (options) => {
    const { replicas } = parseShardOptions(options.settings)
    const members = serversOf(groupOf(options.id, replicas), replicas)
    const isShardedBug = bugs.some(({ name }) => name === options.bug)
    return new GroupServer({ ...options, members }, isShardedBug ? 'none' : options.bug)
  },
  load: SESSION_LOAD,
  createClient: (options) => new TransactionClient(options),
  createHelper: (options) => {
    if (options.id === SINGLE_COORDINATOR) return new SingleCoordinator(options)
    const controller = { ...options, helpers: controllerIds(options.settings) }
    const createController: ControllerLogicFactory = (keeper) => new ShardController(controller, keeper)
    return controller.helpers.length === 1
      ? new SingleController(createController, false)
      : new ReplicatedController(controller, createController)
  },
  validateSettings: (given, nodes) => {
    const { replicas, groups, placement } = parseShardOptions(given)
    if (nodes % replicas !== 0) return `nodes=${nodes} is not a multiple of replicas=${replicas}`
    if (groups * replicas > nodes)
      return `groups=${groups} with replicas=${replicas} needs ${groups * replicas} nodes, but there are only ${nodes}`
    return validateTableSettings(given, placement) ?? refuseRaft(given)
  },
  subjects: [...RAFT_NODE_SUBJECTS, ...controllerSubjects, ...transactionSubjects],
  observers: { createInvariantWatch: (given) => new ShardedLiveInvariants(parseShardOptions(given).replicas) },
  checks: ['nothing-lost', 'linearizable', 'tables', 'transactions'],
  topology: {
    defaultNodeCount: 6,
    helperKinds: [
      { letter: 'v', name: 'controller', hasDisk: true, tracksNodes: true },
      { letter: 't', name: 'coordinator', hasDisk: true },
    ],
    helpers: (given) => [...controllerIds(given), ...coordinatorIds(given)],
    groups: (nodes, given) => groupsOf(nodes, parseShardOptions(given).replicas),
  },
  health: {
    // Each group is a Raft cluster, so Raft mode's timings apply unchanged.
    ...raftTimings,
    // A wiped controller has recovered once it has a shard map again. A wiped t0 has nothing to rebuild from, and serves at once.
    hasRecoveredFromDiskLoss: (status) =>
      isSingleCoordinatorStatus(status) || asRaftStatus(status)?.lostDisk === false || (asShardControllerStatus(status)?.version ?? 0) > 0,
    predict: predictShardedHealth,
    findDeadEnd: deadEnd,
    summarize,
  },
  data: {
    unsupported: {
      leader: 'each group has its own leader; type "nodes" to see the leaders, then name a node, such as n1',
      join: 'the servers of a group are fixed. To start another group, use a command such as "add g3"',
      leave: 'the servers of a group are fixed. Use the command "drain" to move all keys out of a group',
    },
    transactions: {},
    // The clients of a resumed run's earlier transactions are gone, so the servers need not wait for them.
    resumeCleanup: { settings: { 'txn-timeout': '1ms' }, isDone: hasNoTransactions },
    isInternalKey: (key, given) => tableOfKey(key, given) !== null,
    readSource: () => 'lead',
  },
  chaos: shardedChaos,
  display: {
    counters: raftCounters,
    banner: {
      claim: 'keep the keys in groups of three',
      // Example commands for the banner. Under every placement the key `Arles` is in shard p0, which the first group owns.
      tries: ['put Arles France', 'where Arles', 'move p0 g2'],
      keeps: { word: 'shards', means: 'which group has which shards' },
    },
    glossary,
    election: raftElection,
    probeMessages: ['read-index', 'read-index-reply'],
    messageLabels: MESSAGE_LABELS,
    routineMessages: ['heartbeat', 'heartbeat-reply', 'txn-heartbeat', councilHeartbeats],
    readableMessage: (message) => readableRaftMessage(unwrapCouncil(message)),
    describeContents,
    picture: { draw: shardedPicture, queryFor: queryForRows },
    statusRow: shardedStatusRow,
    shardLayout: shardOverviewOf,
    createView: () => drawTransactions,
    describeEvent: describeShardedEvent,
  },
}
