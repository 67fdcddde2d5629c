/** Builds the mode of a user's own TCP service from its parsed service file. */

import { fenceOptions, lockQueueCommands } from '../../models/lock-queue-syntax.ts'
import { MAX_PROGRAM_CLIENTS } from '../../protocol/load-limits.ts'
import type { Mode, ModeBanner, ModeCommandSpec, ModeSource, SettingSpec, Settings } from '../../protocol/mode.ts'
import type { ChaosProfile } from '../../protocol/mode-chaos.ts'
import { PASS_ENV, uniteNames } from '../../protocol/program-environment.ts'
import { placeholdersIn } from '../../util/placeholders.ts'
import { withHttpWorkload } from '../servers/http-mode.ts'
import { SERVER_OPERATIONS, serverMode } from '../servers/server-mode.ts'
import { switchoverCommand } from '../servers/switchover-command.ts'
import { actionTraitsOf, highestFixedNode } from './action-traits.ts'
import { FENCE, loadMixOf, modeOperationsOf } from './client-operations.ts'
import {
  CHECKS_OF_NEW_VALUES,
  hasOneLeader,
  MAX_SERVICE_NODES,
  OPTIONAL_FAULTS,
  returnsNewValues,
  rolesOf,
  type ServiceSpec,
  serviceSpecOf,
  switchoverRoleOf,
} from './service-spec.ts'
import { withRoleSets, withSeveralLeaders } from './service-view.ts'

const PROMOTE: ModeCommandSpec = {
  name: 'promote',
  usage: ['promote S'],
  help: 'runs the promote command of the service file for this node',
  examples: ['promote n2'],
  kind: 'administration',
  args: { S: 'nodes' },
  formatSuccess: (node) => `${node} is promoted`,
}

/** An example of each write operation, for the banner. */
const WRITE_EXAMPLES: Readonly<Record<string, string>> = { put: 'put city Oslo', append: 'append cart ,eggs', add: 'add visits 1' }
const OTHER_EXAMPLES: Readonly<Record<string, string>> = { lock: 'lock printer', push: 'push jobs mail', txn: 'txn append 1 7 r 1' }

const NO_STEPS =
  'the client of a service file cannot run a transaction step by step. Use the command "txn" to run a whole transaction at once'
const ONLY_TXN = { hasOnlyTxn: true, refused: { stop: NO_STEPS, at: NO_STEPS } } as const

export function serviceMode(source: ModeSource): Mode {
  const spec = serviceSpecOf(source)
  const hasLeaders = rolesOf(spec).some(({ leader }) => leader !== null)
  const canPromote = rolesOf(spec).some(({ promote }) => promote !== null)
  const commands = [...(canPromote ? [PROMOTE] : []), ...(switchoverRoleOf(spec, rolesOf(spec)) ? [switchoverCommand('leader')] : [])]
  const changesMembers = rolesOf(spec).some(({ memberChanges }) => memberChanges !== undefined)
  const actionTraits = actionTraitsOf(spec)
  const plain = serverMode({
    name: spec.name,
    driver: 'service',
    program: 'the server, or of the folder with the programs that the service file names',
    settings: ownSettings(spec),
    passEnv: uniteNames(spec.passEnv, spec.app?.[PASS_ENV]),
    recoveryTime: spec.recoveryMs === undefined ? undefined : `${spec.recoveryMs}ms`,
    ...(!hasOneLeader(spec) && { labels: null }),
    columns: [
      ...(spec.roles === undefined ? [] : [{ name: 'runs', help: 'the role that the service file gives the node' }]),
      ...(hasLeaders ? [{ name: 'term', from: 'term', help: 'the election term, from the leader probe' } as const] : []),
    ],
    source,
    ...(spec.app !== undefined && { app: { ...spec.app, 'app-dir': appFolderOf(source, spec.app) } }),
    validateSettings: (_settings, nodes) => whyNotOn(spec, nodes),
    operations: [...modeOperationsOf(spec), ...commands.map(({ name }) => name), ...(changesMembers ? ['leave', 'join'] : [])],
    ...(changesMembers && { membership: {} }),
    faults: { actions: Object.keys(actionTraits), actionTraits },
    commands: [...lockQueueCommands.filter(({ name }) => spec.operations.includes(name)), ...commands],
    checks: spec.checks,
    topology: { defaultNodeCount: spec.nodes },
    chaos: () => chaosProfileOf(spec, canPromote),
    health: {
      // The lab cannot know how a service treats a node with an empty data folder, so it counts such a node as repaired once it runs.
      refillsAfterDiskLoss: true,
    },
    data: {
      ...(spec.client === null && { unsupported: refusalsWithoutClient(SERVER_OPERATIONS) }),
      ...(spec.operations.includes(FENCE) && { options: fenceOptions }),
      ...(spec.operations.includes('txn') && { transactions: ONLY_TXN }),
      clientsChooseNodes: (spec.client ?? []).flatMap(placeholdersIn).some(({ name }) => name === 'addresses'),
      finalReads: { nodes: spec.finalReads ?? 'all' },
      whyUncheckable: (check) => whyUncheckable(spec, check),
    },
    load: { mix: loadMixOf(spec), maxClients: () => MAX_PROGRAM_CLIENTS },
    banner: bannerTries(spec),
  })
  const mode = spec.http === undefined ? plain : withHttpWorkload(plain, spec.http, spec.nodes)
  return withRoleSets(hasLeaders && !hasOneLeader(spec) ? withSeveralLeaders(mode, spec) : mode, spec)
}

function chaosProfileOf(spec: ServiceSpec, canPromote: boolean): ChaosProfile {
  const { survives = [], failoverMs, chaos, operations, checks, client } = spec
  const unpromised = OPTIONAL_FAULTS.filter((kind) => !survives.includes(kind))
  return {
    ...chaos,
    needsFailoverTime: true,
    excluded: { dup: 'TCP discards duplicates. For a server that uses UDP, type the link fault "dup" yourself' },
    choices: { ...chaos?.choices, failoverMs },
    ...(client !== null && { offered: operations, checks }),
    onRequest: Object.fromEntries(unpromised.map((kind) => [kind, 'the key "survives" of the service file does not list it'])),
    manualFailover: canPromote && hasOneLeader(spec) ? { promote: 'promote follower' } : undefined,
  }
}

function ownSettings({ settings = {} }: ServiceSpec): SettingSpec[] {
  return Object.entries(settings).map(([name, choices]) => ({
    name,
    kind: 'choice',
    choices,
    defaultValue: choices[0] ?? '',
    live: false,
    help: `the value of {setting.${name}} in the service file`,
  }))
}

function whyNotOn(spec: ServiceSpec, nodes: number): string | null {
  if (spec.roles !== undefined && nodes !== spec.nodes)
    return `the roles of ${spec.name} have ${spec.nodes} nodes in all, not ${nodes}. Change the numbers in the service file`
  const fixed = highestFixedNode(spec)
  if (fixed > nodes)
    return `a command of the service file names the node n${fixed}, but ${spec.name} runs on ${nodes}. Name another node, or run more`
  return nodes > MAX_SERVICE_NODES ? `a service runs on at most ${MAX_SERVICE_NODES} nodes` : null
}

function appFolderOf({ path }: ModeSource, { 'app-dir': dir = '.' }: Settings): string {
  return dir.startsWith('/') ? dir : `${path.slice(0, path.lastIndexOf('/'))}/${dir}`
}

const NO_CLIENT = 'the service file has no client'

function refusalsWithoutClient(operations: readonly string[]): Record<string, string> {
  const why = `${NO_CLIENT}: add one, or point your own application at the addresses that the command "status" prints`
  return Object.fromEntries([...operations, 'load'].map((name) => [name, why]))
}

function bannerTries({ operations, leader }: ServiceSpec): Pick<ModeBanner, 'tries' | 'triesHelp'> {
  const fault = `isolate ${leader === null ? 'n1' : 'leader'}`
  const write = Object.entries(WRITE_EXAMPLES).find(([f]) => operations.includes(f))?.[1]
  if (write !== undefined) return { tries: [write, fault, `get ${write.split(' ')[1]}`] }
  const other = Object.entries(OTHER_EXAMPLES).find(([f]) => operations.includes(f))?.[1]
  if (other !== undefined) return { tries: [other, fault, 'check'] }
  return { tries: ['status', fault, 'heal'], triesHelp: ['prints the addresses for your own application', 'ends the network faults'] }
}

function whyUncheckable(spec: ServiceSpec, check: string): string | null {
  if (spec.client === null) return `${NO_CLIENT}, so no operation was recorded`
  const lacksValues =
    CHECKS_OF_NEW_VALUES.includes(check) && !returnsNewValues(spec) && spec.operations.some((f) => f === 'add' || f === 'append')
  return lacksValues
    ? `this check needs the client to return the new value after each add and append. List ${check} under the key "check" in the service file`
    : null
}
