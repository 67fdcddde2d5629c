/** Primary mode: one server takes the writes, the others have copies, and a monitor says who is who. */
import { Alone } from '../council/alone.ts'
import type { MakeDecider } from '../council/decider.ts'
import { OnRaft } from '../council/on-raft.ts'
import { situations as councilSituations } from '../council/situations.ts'
import { operationsOf } from '../led/stores/operations.ts'
import type { Mode } from '../mode.ts'
import { Appointer } from './appointing.ts'
import { bugs } from './bugs.ts'
import { CHANGES, PrimaryClient } from './client.ts'
import { glossary } from './glossary.ts'
import { monitorIds } from './monitor-ids.ts'
import { PrimaryNode } from './node.ts'
import { predict } from './predict.ts'
import { followersIn } from './role-map.ts'
import { presets, readOptions, refuse, settings } from './settings.ts'
import { situations } from './situations.ts'
import { deadEnd, describe, face, primaryOf, readMonitor, readStatus, subjects, summarize } from './view.ts'
import { PrimaryWatch } from './watch.ts'

export const primary: Mode = {
  name: 'primary',
  settings,
  presets,
  banner: {
    claim: 'have one primary, and copies of it',
    tries: ['put city Oslo', 'kill primary', 'get city'],
    keeps: { word: 'log', means: 'the logs side by side, aligned by entry' },
  },
  led: { lead: 'primary', follow: 'backup', followAll: 'backups', term: 'epoch', event: 'became-primary' },
  glossary,
  bugs,
  operations: ['get', ...operationsOf('keys'), ...CHANGES],
  unsupported: {
    join: 'the servers of this mode are fixed: start with --nodes',
    leave: 'the servers of this mode are fixed; kill takes one away',
  },
  clusterCommands: [
    {
      name: 'promote',
      usage: ['promote S'],
      help: 'makes this server the primary, once it has the whole log',
      examples: ['promote n2', 'promote backup'],
      done: (node) => `${node} is the primary`,
      explainsTimeout: true,
    },
  ],
  membership: (nodes) => {
    const map = primaryOf(nodes)?.status.map
    if (map === undefined || map.primary === null) return null
    return { members: [map.primary, ...followersIn(map)], voters: [map.primary, ...map.backups] }
  },
  // A monitor that lost its disk knows who is what again once it has appointed somebody, or has heard it from the other monitors.
  remembers: (status) => readStatus(status)?.lost === false || (readMonitor(status)?.epoch ?? 0) > 0,
  createNode: (options) => new PrimaryNode(options),
  createClient: (options) => new PrimaryClient(options),
  helperKinds: [{ letter: 'v', name: 'monitor', disk: true }],
  helpers: monitorIds,
  createHelper: (options) => {
    const make: MakeDecider = (keeper) => new Appointer(options, keeper)
    return options.helpers.length === 1 ? new Alone(make, options.bug === 'forget-map') : new OnRaft(options, make, true)
  },
  refuse,
  predict,
  deadEnd,
  situations: [...Object.values(situations), ...Object.values(councilSituations)],
  settlesMs: (given) => {
    const { silenceUs, leaseUs } = readOptions(given)
    return (2 * silenceUs + (Number.isFinite(leaseUs) ? leaseUs : 0)) / 1_000
  },
  silenceMs: (given) => readOptions(given).silenceUs / 1_000,
  subjects,
  summarize,
  readsFrom: (given) => (readOptions(given).reads === 'primary' ? 'lead' : 'one'),
  face,
  watch: () => new PrimaryWatch(),
  describe,
  checks: ['nothing-lost', 'linearizable'],
}
