/** Sharded mode: the keys are cut into parts, and each group of servers, a Raft cluster of its own, has some of them. */
import { Alone } from '../council/alone.ts'
import type { MakeDecider } from '../council/decider.ts'
import { OnRaft } from '../council/on-raft.ts'
import { operationsOf } from '../led/stores/operations.ts'
import type { Mode } from '../mode.ts'
import { refuse as refuseRaft } from '../raft/contradictions.ts'
import { RaftNode } from '../raft/node.ts'
import { raft } from '../raft/raft.ts'
import { situations as raftSituations } from '../raft/situations.ts'
import { subjects as raftSubjects, readStatus } from '../raft/view.ts'
import { bugs } from './bugs.ts'
import { clusterCommands, commands } from './commands.ts'
import { ShardController } from './controller.ts'
import { controllerIds } from './controller-ids.ts'
import { deadEnd } from './dead-end.ts'
import { glossary } from './glossary.ts'
import { ORDERS } from './messages.ts'
import { OwnedParts } from './owned-parts.ts'
import { readOptions, settings } from './settings.ts'
import { groupOf, groupsOf, serversOf } from './shard-map.ts'
import { situations } from './situations.ts'
import { TableClient } from './tables/client.ts'
import { FragmentReader } from './tables/fragment-reader.ts'
import { whyNoTables } from './tables/known.ts'
import { dataCommands } from './tables/operations.ts'
import { tableOfKey } from './tables/reserved-keys.ts'
import { controllerSubjects, describe, face, parts, predict, readController, summarize } from './view.ts'
import { ShardWatch } from './watch.ts'

/** How long elections take, and what a server counts, are the same in each group. */
function raftTimes({ settlesMs, silenceMs, counters }: Mode): Pick<Mode, 'settlesMs' | 'silenceMs' | 'counters'> {
  return { ...(settlesMs && { settlesMs }), ...(silenceMs && { silenceMs }), ...(counters && { counters }) }
}

/** Raft's situations in which the parts of a group have to survive. */
const OF_A_GROUP = [
  raftSituations.leaderElected,
  raftSituations.snapshotRestored,
  raftSituations.snapshotInstalled,
  raftSituations.wipedNodeRenewed,
]

const OF_A_NODE = raftSubjects.filter(({ args }) => args === 'node')

export const sharded: Mode = {
  name: 'sharded',
  usualNodes: 6,
  settings,
  presets: raft.presets,
  banner: {
    claim: 'keep the keys in groups of three',
    // With each placement this key is in a part of that name, which the first group has.
    tries: ['put Arles France', 'where Arles', 'move p0 g2'],
    keeps: { word: 'parts', means: 'which group has which parts of the keys' },
  },
  glossary,
  bugs,
  situations: [...Object.values(situations), ...OF_A_GROUP],
  operations: ['get', ...operationsOf('keys'), ...dataCommands.map(({ name }) => name), ...ORDERS],
  unsupported: {
    leader: 'each group here has its own; type nodes to see them, then name one, such as n1',
    join: 'the servers of a group are fixed; add g3 starts the servers of one more group',
    leave: 'the servers of a group are fixed; drain takes the keys from a group',
  },
  clusterCommands,
  commands,
  dataCommands,
  isInternalKey: (key, given) => tableOfKey(key, given) !== null,
  // A controller that lost its disk is whole once it has the map again.
  remembers: (status) => readStatus(status)?.lostDisk === false || (readController(status)?.version ?? 0) > 0,
  createNode: (options) => {
    const { replicas, placement } = readOptions(options.settings)
    const members = serversOf(groupOf(options.id, replicas), replicas)
    const ownBug = bugs.some(({ name }) => name === options.bug)
    const given = { ...options, members, bug: ownBug ? 'none' : options.bug }
    return new RaftNode(given, (keys) => new FragmentReader(new OwnedParts(keys, placement, options.bug), keys))
  },
  createClient: (options) => new TableClient(options),
  helperKinds: [{ letter: 'v', name: 'controller', disk: true, followsNodes: true }],
  helpers: controllerIds,
  groups: (nodes, given) => groupsOf(nodes, readOptions(given).replicas),
  createHelper: (options) => {
    const make: MakeDecider = (keeper) => new ShardController(options, keeper)
    return options.helpers.length === 1 ? new Alone(make, false) : new OnRaft(options, make, true)
  },
  refuse: (given, nodes) => {
    const { replicas, groups, placement } = readOptions(given)
    if (nodes % replicas !== 0) return `nodes=${nodes} makes no whole groups of replicas=${replicas}`
    if (groups * replicas > nodes)
      return `groups=${groups} with replicas=${replicas} needs ${groups * replicas} nodes, and there are ${nodes}`
    return whyNoTables(given, placement) ?? refuseRaft(given)
  },
  predict,
  deadEnd,
  ...raftTimes(raft),
  subjects: [...OF_A_NODE, ...controllerSubjects],
  summarize,
  readsFrom: () => 'lead',
  face,
  parts,
  watch: (given) => new ShardWatch(readOptions(given).replicas),
  describe,
  checks: ['nothing-lost', 'linearizable', 'tables'],
}
