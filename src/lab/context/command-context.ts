/** The context in which a command executes, and the resolution of its node sets against the running cluster. */

import type { ParsedCommand, SetExpr, SubjectCall, TypedArguments } from '../../language/command-ast.ts'
import { type ResolvedGroups, resolveGroups, resolveSet, type SetContext, type SetResolution } from '../../language/node-set-resolver.ts'
import { selectorsInsteadOfLeader } from '../../language/parser/node-set-parser.ts'
import { isClient, isNode } from '../../protocol/endpoint-ids.ts'
import { helperKindOf, isStandby } from '../../protocol/helper-process-kinds.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { argumentsOf, type ModeCommandSpec } from '../../protocol/mode-commands.ts'
import type { JsonObject } from '../../util/exact-json.ts'
import { type CheckPolicy, checkPolicyOf } from '../run/check-policy.ts'
import { clusterPortOf } from '../run/cluster-inspector.ts'
import { Refusal } from '../run/command-outcome.ts'
import { addedWaitLimitOf } from '../run/lab-timers.ts'
import type { Run } from '../run/run.ts'
import type { ReversibleFault } from '../run/undo-stack.ts'
import type { CountBaseline, Session } from '../session/session.ts'
import { findSubject, readSubject } from './subject-reader.ts'

/**
 * Who issued a command: `person` (the user or a lab file), `chaos`, or the `lab` itself. The last two have their commands shown only as
 * events.
 */
export type CommandAuthor = 'person' | 'chaos' | 'lab'

export interface CommandScope {
  readonly run: Run
  readonly session: Session
  readonly author: CommandAuthor
  /** The id that the issuer gave the top-level command, if any. Nested commands share it. */
  readonly commandId?: number | undefined
  /** The top-level command's line in its lab file, for warnings. */
  readonly line?: number | undefined
  /** Whether the top-level command came from a file, and was not typed. */
  readonly scripted?: boolean | undefined
  /** Set while an `always` rule is evaluated. Returns where its counters start, which a new block does not change. */
  readonly ruleBaseline?: () => CountBaseline
  /** Read it with `policyOfScope`, which knows the default. */
  readonly checkPolicy?: CheckPolicy | undefined
  /** Set while a command with `for=` runs. */
  readonly timeLimit?: TimeLimit
  /** Aborted by ctrl-C, the time limit, or the end of the lab. */
  readonly signal: AbortSignal
}

export function policyOfScope({ run, checkPolicy }: Pick<CommandScope, 'run' | 'checkPolicy'>): CheckPolicy {
  return checkPolicy ?? checkPolicyOf(run.options)
}

export interface TimeLimit {
  readonly ms: number
  /** The command adds what it has begun, which then ends after `ms`. */
  readonly begun: (ReversibleFault | RunningGenerator)[]
}

/** A load, or chaos. */
export interface RunningGenerator {
  /** False once it has stopped, even if another one has started. */
  isRunning(): boolean
  readonly stop: ParsedCommand
}

/** Returns the end of an answer, which says how or when the command's effect ends. */
export function endingHint({ timeLimit }: CommandScope, undo: string): string {
  return timeLimit === undefined ? `undo: ${undo}` : `ends in ${timeLimit.ms / 1000} s`
}

/** Call when a claim has waited since `startNs` although it held. */
export function noteAddedWait({ run, session, line }: CommandScope, startNs: number): void {
  const ns = run.clock.nowNs() - startNs
  if (ns > 0) session.addedWaits.add(line, ns, addedWaitLimitOf(run)?.timer)
}

/** Where a command came from. Nested commands have the origin of the top-level one. */
export type CommandOrigin = Pick<CommandScope, 'author' | 'commandId' | 'line' | 'scripted' | 'checkPolicy'>

export type ResolvedSet = Extract<SetResolution, { ok: true }>

/**
 * Whether the process has a disk: every node does, and some helpers. A helper without one, such as a load balancer, is selected only by
 * name.
 */
export function hasDisk({ mode }: Run, id: EndpointId): boolean {
  return isNode(id) || helperKindOf(mode, id)?.hasDisk === true
}

export function setContextOf({ run, session }: Pick<CommandScope, 'run' | 'session'>): SetContext {
  const views = new Map(run.processViews().map((view) => [view.id, view]))
  const groups = run.mode.topology?.groups?.(run.cluster.ids, run.settings)
  const homes = run.mode.topology?.replicasOf?.bind(run.mode)
  const voters = run.mode.membership?.current?.(run.views())?.voters
  return {
    members: run.cluster.ids,
    helpers: run.cluster.helperIds,
    keepers: run.cluster.helperIds.filter((id) => hasDisk(run, id)),
    clients: run.plan.clients,
    zones: zoneMembers(run, isNode),
    leader: run.summary().leader,
    leaderLabels: leaderLabelsOf(run.mode),
    insteadOfLeader: selectorsInsteadOfLeader(run.mode),
    roleOf(id) {
      const view = views.get(id)
      return view === undefined ? null : (run.mode.display?.statusRow?.(view, [view], run.settings).role ?? null)
    },
    state: (id) => views.get(id)?.state ?? 'dead',
    isStandby: (id) => isStandby(views.get(id)?.status),
    ...(groups !== undefined && { groups }),
    ...(voters !== undefined && { voters }),
    last: run.injected.lastTargets,
    random: run.random,
    variable: (name) => session.variables.get(name),
    homes: (key) => homes?.(clusterPortOf(run), key).homes ?? [],
    fallbacks: (key) => homes?.(clusterPortOf(run), key).fallbacks ?? [],
  }
}

function zoneMembers({ plan: { zones } }: Run, isSelected: (id: EndpointId) => boolean): SetContext['zones'] {
  return zones === null ? undefined : new Map(zones.layout.names.map((name) => [name, zones.members(name).filter(isSelected)]))
}

function isProcess(id: EndpointId): boolean {
  return !isClient(id)
}

/** Resolves a node-set expression, such as `leader`, to the nodes that it now denotes. Throws Refusal if it cannot. */
export function resolveNodes(scope: CommandScope, set: SetExpr): Promise<ResolvedSet> {
  return resolveMembers(scope, set, isNode)
}

/** Like `resolveNodes`, but a zone includes its helper processes, which its outage stops too. */
export function resolveProcesses(scope: CommandScope, set: SetExpr): Promise<ResolvedSet> {
  return resolveMembers(scope, set, isProcess)
}

async function resolveMembers(scope: CommandScope, set: SetExpr, isZoneMember: (id: EndpointId) => boolean): Promise<ResolvedSet> {
  const sets = set.except === undefined ? [set] : [set, set.except]
  await refreshForSets(scope, sets)
  const selected = await readSelections(scope, sets)
  const resolved = resolveSet(set, { ...setContextOf(scope), selected, zones: zoneMembers(scope.run, isZoneMember) })
  if (!resolved.ok) throw new Refusal(resolved.why)
  return resolved
}

export async function resolveOneNode(scope: CommandScope, set: SetExpr, what: string): Promise<EndpointId> {
  const { ids } = await resolveNodes(scope, set)
  const [id] = ids
  if (id !== undefined && ids.length === 1) return id
  const named = ids.join(' ')
  throw new Refusal(`${what} takes one node, ${set.text === named ? `not ${ids.length}:` : `and ${set.text} is`} ${named}`)
}

export async function resolveNodeGroups(scope: CommandScope, groups: readonly SetExpr[], cover: boolean): Promise<ResolvedGroups> {
  await refreshForSets(scope, groups)
  const selected = await readSelections(scope, groups)
  const resolved = resolveGroups(groups, { ...setContextOf(scope), selected, zones: zoneMembers(scope.run, isProcess) }, cover)
  if (!resolved.ok) throw new Refusal(resolved.why)
  return resolved
}

/** Remembers a fault's targets for commands like `restart last`. Only the user's faults count, not those of chaos. */
export function rememberLastTargets({ run, author }: CommandScope, ids: readonly EndpointId[]): void {
  const processes = ids.filter((id) => hasDisk(run, id))
  if (author === 'person' && processes.length > 0) run.injected.noteTargets(processes)
}

/** Returns all arguments of a mode's command by name. A node set becomes a list of ids in a view, and otherwise must name one node. */
export async function resolveArguments(scope: CommandScope, spec: ModeCommandSpec, { values, nodes }: TypedArguments): Promise<JsonObject> {
  const args = { ...values }
  for (const { name, kind } of argumentsOf(spec)) {
    const set = Object.hasOwn(nodes, name) ? nodes[name] : undefined
    if (set === undefined) continue
    if (kind === 'nodes' && spec.kind === 'view') args[name] = (await resolveNodes(scope, set)).ids
    else args[name] = await resolveOneNode(scope, set, kind === 'nodes' ? spec.name : name.toUpperCase())
  }
  return args
}

/** Reads the mode's subjects that the sets use, such as `primary(log)`. Throws Refusal if one does not return processes. */
async function readSelections({ run, session }: CommandScope, sets: readonly SetExpr[]): Promise<Map<SubjectCall, readonly EndpointId[]>> {
  const selected = new Map<SubjectCall, readonly EndpointId[]>()
  for (const item of sets.flatMap(({ items }) => items)) {
    if (item.kind !== 'query') continue
    const result = await readSubject(run, session, findSubject(run.mode, item.call.name, false), item.call.args)
    if (result.silent !== undefined) throw new Refusal(`${result.of} cannot be determined: ${result.silent}`)
    if (result.value === null)
      throw new Refusal(`${result.of} does not match any process at the moment${result.whyNone === undefined ? '' : `: ${result.whyNone}`}`)
    const ids = result.ids ?? [String(result.value)]
    const known = [...run.cluster.ids, ...run.cluster.helperIds, ...(item.clients ? run.plan.clients : [])]
    const wrong = ids.find((id) => !known.includes(id))
    if (wrong !== undefined) throw new Refusal(`${result.of} is ${wrong}, not a node`)
    selected.set(item.call, ids)
  }
  return selected
}

/** Fetches fresh node statuses if a node-set expression depends on roles or key placement, since cached ones may be stale. */
async function refreshForSets(scope: CommandScope, sets: readonly SetExpr[]): Promise<void> {
  const kinds = new Set(sets.flatMap((set) => set.items.map(({ kind }) => kind)))
  if (kinds.has('home') || kinds.has('homes') || kinds.has('fallback') || kinds.has('role') || kinds.has('role-word'))
    await scope.run.refresh()
  if (kinds.has('lead') || kinds.has('follow') || kinds.has('followAll')) await awaitLeader(scope)
}

const LEADER_WAIT_MS = 2_000

/**
 * Refreshes the node statuses and waits briefly for a leader, so that `kill leader` right after startup does not race with the election.
 */
async function awaitLeader({ run, session, signal }: CommandScope): Promise<void> {
  const endNs = run.clock.nowNs() + LEADER_WAIT_MS * session.patience * 1e6
  do {
    await run.refresh()
    if (run.summary().leader !== null || run.clock.speed === 0) return
    await abortableDelay(25, signal)
  } while (run.clock.nowNs() < endNs && !signal.aborted)
}

export function abortableDelay(ms: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve()
    const done = (): void => {
      clearTimeout(timer)
      signal.removeEventListener('abort', done)
      resolve()
    }
    const timer = setTimeout(done, ms)
    signal.addEventListener('abort', done, { once: true })
  })
}
