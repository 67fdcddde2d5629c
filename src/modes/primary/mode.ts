/** Primary mode: primary-backup replication by log shipping, with a monitor that grants leases and performs failover. */

import { operationsOf } from '../../models/operations.ts'
import type { MachineMode } from '../../protocol/machine-mode.ts'
import { SESSION_LOAD } from '../shared/client/session-load.ts'
import type { ControllerLogicFactory } from '../shared/controller/controller-interfaces.ts'
import { councilHeartbeats } from '../shared/controller/council-display.ts'
import { ReplicatedController } from '../shared/controller/replicated-controller.ts'
import { SingleController } from '../shared/controller/single-controller.ts'
import { controllerSituations as councilSituations } from '../shared/controller/situations.ts'
import { FIXED_MEMBERS } from '../shared/fixed-members.ts'
import { MESSAGE_LABELS } from '../shared/message-labels.ts'
import { isNotBetweenBackups } from '../shared/needed-links.ts'
import { panelSetting } from '../shared/panel-setting.ts'
import { bugs } from './bugs.ts'
import { primaryChaos } from './chaos.ts'
import { PRIMARY_ADMIN_OPERATIONS, PrimaryClient } from './client.ts'
import { FailoverController } from './failover/failover-controller.ts'
import { monitorIds } from './failover/monitor-ids.ts'
import { glossary } from './glossary.ts'
import { predictPrimaryHealth } from './health-prediction.ts'
import { createHeartbeatReplyFilter } from './heartbeat-replies.ts'
import { PrimaryLiveInvariants } from './live-invariants.ts'
import { describeContents } from './message-contents.ts'
import { PrimaryNode } from './node.ts'
import { primaryPicture } from './picture.ts'
import { findResponsible } from './responsible-setting.ts'
import { followersIn } from './role-map.ts'
import { parsePrimaryOptions, presets, settings, validatePrimarySettings } from './settings.ts'
import { emptyShipments, readablePrimaryMessage } from './shown-state.ts'
import { situations } from './situations.ts'
import {
  asMonitorStatus,
  asPrimaryNodeStatus,
  deadEnd,
  describePrimaryEvent,
  primaryOf,
  primaryStatusRow,
  subjects,
  summarize,
} from './view.ts'

export const primary: MachineMode = {
  name: 'primary',
  settings: [...settings, panelSetting('lease', 'positions')],
  presets,
  bugs,
  operations: ['get', ...operationsOf('keys'), ...PRIMARY_ADMIN_OPERATIONS],
  commands: [
    {
      name: 'promote',
      usage: ['promote S'],
      help: 'makes this server the primary, once it has the whole log',
      examples: ['promote n2', 'promote backup'],
      kind: 'administration',
      args: { S: 'nodes' },
      formatSuccess: (node) => `${node} is the primary`,
      explainsTimeout: true,
    },
  ],
  createNode: (options) => new PrimaryNode(options),
  load: SESSION_LOAD,
  createClient: (options) => new PrimaryClient(options),
  createHelper: (options) => {
    const createController: ControllerLogicFactory = (keeper) => new FailoverController(options, keeper)
    return options.helpers.length === 1
      ? new SingleController(createController, options.bug === 'forget-map')
      : new ReplicatedController(options, createController)
  },
  validateSettings: validatePrimarySettings,
  situations: [...Object.values(situations), ...Object.values(councilSituations)],
  subjects,
  observers: { createInvariantWatch: (initial) => new PrimaryLiveInvariants(initial), findResponsible },
  checks: ['nothing-lost', 'linearizable'],
  topology: {
    leaderLabels: { lead: 'primary', follow: 'backup', followAll: 'backups', term: 'epoch', event: 'became-primary' },
    helperKinds: [{ letter: 'v', name: 'monitor', hasDisk: true }],
    helpers: monitorIds,
  },
  membership: {
    current: (nodes) => {
      const map = primaryOf(nodes)?.status.map
      if (map === undefined || map.primary === null) return null
      return { members: [map.primary, ...followersIn(map)], voters: [map.primary, ...map.backups] }
    },
  },
  health: {
    // A wiped server has recovered once its `lost` flag is cleared; a wiped monitor, once it has published a role map or received one from
    // the other monitors.
    hasRecoveredFromDiskLoss: (status) => asPrimaryNodeStatus(status)?.lost === false || (asMonitorStatus(status)?.epoch ?? 0) > 0,
    predict: predictPrimaryHealth,
    needsLink: isNotBetweenBackups,
    findDeadEnd: deadEnd,
    settleTimeMs: (given) => {
      const { silenceUs, leaseUs } = parsePrimaryOptions(given)
      return (2 * silenceUs + (Number.isFinite(leaseUs) ? leaseUs : 0)) / 1_000
    },
    failureTimeoutMs: (given) => parsePrimaryOptions(given).silenceUs / 1_000,
    timeouts: (given) => [{ setting: 'lease', ms: parsePrimaryOptions(given).leaseUs / 1_000, awaits: 'a round trip', roundTrips: 1 }],
    awaitedSyncs: (given) => (parsePrimaryOptions(given).replication === 'sync' ? 'all' : 'leader'),
    summarize,
  },
  data: {
    unsupported: FIXED_MEMBERS,
    readSource: (given) => (parsePrimaryOptions(given).reads === 'primary' ? 'lead' : 'one'),
    finalReads: { nodes: 'leader' },
  },
  chaos: primaryChaos,
  display: {
    banner: {
      claim: 'run as a primary and its backups',
      tries: ['put city Oslo', 'kill primary', 'get city'],
      keeps: { word: 'log', means: 'the logs side by side, aligned by entry' },
    },
    glossary,
    messageLabels: MESSAGE_LABELS,
    createRoutineFilter: createHeartbeatReplyFilter,
    routineMessages: ['ping', 'map', emptyShipments, councilHeartbeats],
    readableMessage: readablePrimaryMessage,
    describeContents,
    picture: { draw: primaryPicture },
    statusRow: primaryStatusRow,
    describeEvent: describePrimaryEvent,
  },
}
