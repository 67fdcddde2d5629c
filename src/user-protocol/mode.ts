/** Turns a user's protocol into a `Mode`, the interface through which the lab runs the built-in modes too. */

import { predictHealth } from '../modes/shared/uncertain-health.ts'
import { nodeIds, PROBE_KEY } from '../protocol/endpoint-ids.ts'
import { DEFAULT_LEADER_LABELS } from '../protocol/leader-labels.ts'
import type { Message } from '../protocol/machine.ts'
import type { MachineMode } from '../protocol/machine-mode.ts'
import type { LoadContext, ModeRequest, NodeMachineOptions } from '../protocol/mode.ts'
import type { RoutineRule } from '../protocol/mode-capabilities.ts'
import { INVARIANTS_CHECK } from '../protocol/mode-checks.ts'
import type { RoutineMessage } from '../protocol/public/prompt-types.ts'
import type { Id, Request } from '../protocol/public/types.ts'
import { chaosProfileOf } from './chaos.ts'
import { liesOf } from './lies.ts'
import { ProtocolMistake } from './protocol-errors.ts'
import { checkNames } from './reserved-names.ts'
import { isKeyValue, type Program, roleOf, UNSTATED_RULE } from './resolved-definition.ts'
import { drawRequest } from './rules-and-workload.ts'
import { findSettingsConflict, settingSpecsOf, withOptionDefaults } from './settings.ts'
import { columnsOf, roleWordsOf, statusRow, subjectsOf, summarize } from './view/cluster-view.ts'
import { bannerOf, describeEvent, stateCommand } from './view/commands.ts'
import { dataOf, declaredCommandsOf } from './view/declared-commands.ts'
import { historyChecksOf } from './view/history-rules.ts'
import { InspectedMachine } from './view/inspected-machine.ts'
import { atEndChecksOf, guaranteesOf } from './view/live-guarantees.ts'
import { RuleWatch } from './view/live-rules.ts'
import { createView } from './view/live-view.ts'
import { createPicture } from './view/picture.ts'
import { RunMemory } from './view/run-memory.ts'
import { declaredSubjectsOf } from './view/subjects.ts'
import { fromWire } from './wire-messages.ts'

interface CustomMode extends MachineMode {
  readonly program?: Program
}

/** The relative frequency at which the `load` command issues an operation that is not in its default mix. For comparison, `put` has 40. */
const LOAD_WEIGHT = 20

/** Returns the user's protocol behind a mode, or undefined for a built-in mode. */
export function programOf(mode: CustomMode): Program | undefined {
  return mode.program
}

/** Builds the `Mode` for a user's protocol. Throws ProtocolMistake if the protocol is invalid. */
export function toMode(program: Program): CustomMode {
  checkNames(program)
  const { definition } = program
  const create = ({ id, members, settings, bug, random, signatures }: NodeMachineOptions): InspectedMachine => {
    const role = roleOf(program, id)
    if (role === undefined) throw new ProtocolMistake(`${id} has no role. Add its id to "roles", or add the key "n" for all nodes`)
    return new InspectedMachine({ program, role, id, nodes: members, bug, random, signatures }, settings)
  }
  const operations = Object.keys(program.operations)
  const hasWrites = operations.some((f) => !(program.operations[f]?.readOnly ?? f === 'get'))
  const columns = columnsOf(program)
  const hasInvariants = Object.keys(definition.always ?? {}).length > 0
  const atEndChecks = atEndChecksOf(program)
  const checks = [...program.checks, ...guaranteesOf(program), ...historyChecksOf(program), ...atEndChecks]
  return {
    program,
    name: program.name,
    settings: settingSpecsOf(program),
    validateSettings: (settings, nodes) => findNodeCountConflict(program, nodes) ?? findSettingsConflict(program, nodes, settings),
    presets: {},
    bugs: Object.entries(program.bugs).map(([name, { breaks, caughtBy = 'sim or explore' }]) => ({
      name,
      breaks,
      caughtBy,
      effect: bugEffect(breaks),
    })),
    operations,
    commands: [...declaredCommandsOf(program), stateCommand],
    createNode: create,
    createClient: (options) => create({ bug: 'none', ...options, members: options.nodes }),
    createHelper: (options) => create({ ...options, members: options.nodes }),
    subjects: [...subjectsOf(columns), ...declaredSubjectsOf(program)],
    checks: [...checks, ...(hasInvariants ? [INVARIANTS_CHECK] : [])],
    observers: { createRunObserver: () => new RunMemory({ hasRules: hasInvariants }), createInvariantWatch: () => new RuleWatch(program) },
    topology: {
      defaultNodeCount: program.nodeCount,
      ...(columns.includes('role') && { leaderLabels: DEFAULT_LEADER_LABELS }),
      roleWords: roleWordsOf(program),
      helperKinds: [...new Set(program.helpers.map((id) => id.charAt(0)))].map((letter, _, all) => ({
        letter,
        name: definition.about?.helpers?.[letter] ?? (all.length === 1 ? 'helper' : `${letter}-helper`),
        hasDisk: true,
      })),
      helpers: () => program.helpers,
    },
    faults: { ...(Object.keys(definition.lies ?? {}).length > 0 && { lies: liesOf(definition.lies ?? {}) }) },
    chaos: (_settings, nodes) => ({ ...chaosProfileOf(program, nodes), checks: atEndChecks.map(({ name }) => name) }),
    health: {
      // The lab counts a node towards quorums right after a disk loss. The protocol itself must decide what that node may do (`me.lostDisk`).
      refillsAfterDiskLoss: true,
      serviceProbe: probeOf(program),
      predict: predictHealth,
      storesWrites: (id) => hasWrites && Object.keys(roleOf(program, id)?.state.disk ?? {}).length > 0,
      excuseOutage(hasLostDisk) {
        if (definition.recovers === false) return 'the protocol does not guarantee recovery'
        return hasLostDisk && definition.faults?.wipe !== true ? 'the protocol does not guarantee recovery from a lost disk' : null
      },
      summarize: (nodes, settings, helpers) => summarize(program, nodes, settings, helpers),
    },
    data: { ...dataOf(program), ...(asksAnyNode(program) && { finalReads: { nodes: 'all', mayIgnoreReads: true } }) },
    load: {
      mix: Object.fromEntries(operations.filter((f) => !['put', 'get', 'cas'].includes(f)).map((f) => [f, LOAD_WEIGHT])),
      nextRequest(context) {
        const request = loadRequest(program, context)
        const timeoutMs = request === null ? undefined : program.operations[request.f]?.timeoutMs
        return request === null || timeoutMs === undefined ? request : { ...request, timeoutMs }
      },
      ...(definition.workload !== undefined && { hasOwnWorkload: true }),
    },
    display: {
      banner: bannerOf(program),
      glossary: Object.entries(definition.about?.glossary ?? {}).map(([word, means]) => ({ word, means })),
      ...(definition.view !== undefined && { showsViewOnMainScreen: true }),
      routineMessages: (definition.about?.routineMessages ?? ['heartbeat', 'gossip', 'ping', 'pong']).map(toRoutineRule),
      readableMessage: (message) => fromWire(message) ?? message,
      statusRow: (view, nodes) => statusRow(columns, view, nodes),
      describeEvent: (node, event) => describeEvent(program, node, event),
      createView: () => createView(program),
      ...(definition.picture !== undefined && { picture: createPicture(program, definition.picture) }),
    },
  }
}

/** Whether a client may send a read to any node, as the default client does unless it has a `route`. */
function asksAnyNode({ definition: { client = {} } }: Program): boolean {
  return !('kind' in client) && client.route === undefined
}

function findNodeCountConflict(program: Program, nodes: number): string | null {
  const ids = nodeIds(nodes)
  const roleless = ids.find((id) => roleOf(program, id) === undefined)
  const count = Object.keys(program.definition.roles).filter((id) => /^n\d/.test(id)).length
  if (roleless === `n${count + 1}` && count > 0)
    return `${program.name} has ${count === 1 ? 'one server' : `${count} servers`}, not ${nodes}. Use --nodes ${count}`
  if (roleless !== undefined)
    return `${program.name} has no role for ${roleless}. Use fewer nodes, or add the key "n" (all nodes) to "roles"`
  const missing = Object.keys(program.definition.roles).findLast((id) => /^n\d/.test(id) && !ids.includes(id))
  return missing === undefined ? null : `${program.name} has a role for ${missing}, so it needs at least ${missing.slice(1)} nodes`
}

function probeOf(program: Program): ModeRequest | 'none' {
  const { definition, operations } = program
  const { probe = 'get' in operations && isKeyValue(program, 'get') && { f: 'get' } } = definition
  if (probe === false) return 'none'
  return toModeRequest(isKeyValue(program, probe.f) ? { key: PROBE_KEY, ...probe } : probe, program)
}

/**
 * Returns the next request for the `load` command. Returns null for a key-value operation if the protocol has no `workload`: the lab then
 * builds it.
 */
function loadRequest(program: Program, { f, key, ...context }: LoadContext): ModeRequest | null {
  if (program.definition.workload !== undefined) return toModeRequest(drawRequest(program, context), program)
  if (isKeyValue(program, f)) return null
  return toModeRequest(drawRequest({ ...program, operations: { [f]: program.operations[f] ?? {} } }, context, { keys: [key] }), program)
}

export function toModeRequest(request: Request & { readonly via?: Id }, program: Program): ModeRequest {
  const { f, via, key = String(request.args?.key ?? ''), value = null, expected = null } = request
  const common = { f, key, ...(via !== undefined && { via }) }
  if (isKeyValue(program, f)) return { ...common, value: f === 'cas' ? [expected, value] : value }
  const args = withOptionDefaults(program.operations[f], request.args)
  return { ...common, value: Object.keys(args).length === 0 ? null : JSON.stringify(args) }
}

function bugEffect(rule: string): string {
  return `This deliberate bug breaks ${rule === UNSTATED_RULE ? rule : `the rule "${rule}"`}.`
}

function toRoutineRule(routine: RoutineMessage): RoutineRule {
  if (typeof routine === 'string') return routine
  return { type: routine.type, when: (message) => hasFlag(message, routine.flag) }
}

function hasFlag(message: Message, flag: string): boolean {
  try {
    return Reflect.get(fromWire(message) ?? message, flag) === true
  } catch {
    // A link may have corrupted the encoded body.
    return false
  }
}
