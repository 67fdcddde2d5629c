/** Runs an action without faults, over slow links, on clusters of its own, and returns its steps. */
import type { ServerLogLine } from '../../drivers/driver.ts'
import { actLine, operatorOf } from '../../lab/commands/action-command.ts'
import { busyKey } from '../../lab/commands/busy-keys.ts'
import { leadersOf, waitUntil } from '../../lab/context/cluster-roles.ts'
import type { Lab } from '../../lab/lab.ts'
import type { RunOptions } from '../../lab/run/run-options.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { MAX_ACTION_NUMBER } from '../../protocol/mode-chaos.ts'
import { seededRandom } from '../../protocol/random.ts'
import { type ClusterProblem, clusterProblem, type Execute, onOwnCluster } from '../own-cluster.ts'
import { knowsLeaders, type Round } from '../rounds/round.ts'
import { shortLabLoad } from '../rounds/round-load.ts'
import type { ActArguments, ActionSteps, FailedAction } from './action-steps.ts'
import { transfersBeside } from './scenarios.ts'
import { loadIsServed, PAUSE_LOAD, slowLinks } from './short-lab-text.ts'
import { linesSince, type StepSource, StepWatch } from './step-watch.ts'

/** A fault then has a window of 200 ms after each message, which a busy machine also hits. */
const SLOW_LINK_MS = 200
/** The delay stays this far below the failover time, so that it causes no failover. */
const DELAYS_PER_FAILOVER = 5
/** For an action with so many round trips that the slow links make it miss its time limit. */
const LEAST_LINK_MS = 20
/** A log with fewer steps than this is quiet. */
const MIN_LOG_STEPS = 3
const KEYS = 3
/** After this time, no further arguments are tried. */
const TRIES_MS = 30_000
const LEADER_WAIT_MS = 10_000
const LEAD = '$lead'
const FOLLOWER = '$follow'
const BINDINGS = ['let lead = leader', 'let follow = follower']

/** A new cluster may elect any leader, so with one leader a lab names its nodes by role. `anywhere` names them by id. */
type Place = typeof LEAD | typeof FOLLOWER | 'anywhere'

interface Attempt {
  readonly name: string
  readonly place: Place
  readonly delayMs: number
  readonly source: StepSource
  /** The only arguments to try, and the calls that begin with them. */
  readonly given?: { readonly call: ActArguments; readonly beside: readonly ActArguments[] }
}

interface WatchedAction {
  readonly action: ActionSteps
  /** What the nodes logged from its start on. */
  readonly lines: readonly ServerLogLine[]
}

export interface DiscoveryOptions {
  readonly round: Round
  readonly options: RunOptions
  /** Whether short labs will overlap the actions. */
  readonly overlaps: boolean
  readonly signal: AbortSignal
}

interface Discovery extends DiscoveryOptions {
  usualLines(): readonly ServerLogLine[]
}

/** One entry, or one for the leader and one for a follower. */
export type Discovered = readonly ActionSteps[] | FailedAction

/** Calls `onAction` for each action of the round in turn. Resolves to the problem that ended it early, if any. An abort is none. */
export async function discoverSteps(given: DiscoveryOptions, onAction: (found: Discovered) => void): Promise<ClusterProblem | null> {
  const { round, signal } = given
  try {
    // A control cluster shows what the servers log by themselves, such as a checkpoint some seconds after their start.
    await underLoad(given, async (control, execute) => {
      for (const line of slowLinks(slowLinkMsOf(round))) await execute(line)
      const fromNs = control.run.clock.nowNs()
      const discovery = { ...given, usualLines: () => linesSince(control.run, fromNs) }
      for (const name of round.actions) {
        const found = await discoverAtAllPlaces(name, discovery)
        const whole = 'answer' in found ? found : await withTransfers(found, discovery)
        signal.throwIfAborted()
        onAction(whole)
      }
    })
    return null
  } catch (error) {
    return signal.aborted ? null : clusterProblem(error)
  }
}

/** Starts a cluster with the load of a short lab, and closes it after the work. */
function underLoad<Result>(
  { round, options, signal }: DiscoveryOptions,
  work: (lab: Lab, execute: Execute) => Promise<Result>,
): Promise<Result> {
  return onOwnCluster(options, signal, async (lab, execute) => {
    await execute(shortLabLoad(round))
    await execute(loadIsServed(round))
    return work(lab, execute)
  })
}

/** A single node has no link to another. */
function slowLinkMsOf({ nodes, choices: { failoverMs = Number.POSITIVE_INFINITY } }: Round): number {
  return nodes === 1 ? 0 : Math.min(SLOW_LINK_MS, Math.round(failoverMs / DELAYS_PER_FAILOVER))
}

/** A lab whose slow links carry nothing gets a warning, and so could never pass. */
async function hasDelayedTraffic({ run: { network } }: Lab): Promise<boolean> {
  // The call fetches the relay's counts.
  await network.apply([])
  return Object.values(network.touched()).some((counts) => Object.values(counts).some((count) => count > 0))
}

async function discoverAtAllPlaces(name: string, discovery: Discovery): Promise<Discovered> {
  const { mode, nodes } = discovery.round
  const slowMs = slowLinkMsOf(discovery.round)
  const hasOneLeader = nodes > 1 && knowsLeaders(mode) && mode.topology?.leaderLabels !== undefined
  const byRole: ActionSteps[] = []
  for (const place of hasOneLeader ? ([LEAD, FOLLOWER] as const) : []) {
    const found = await discoverAt({ name, place, delayMs: slowMs }, discovery)
    if ('steps' in found) byRole.push(found)
  }
  if (byRole.length > 0) return byRole
  const slow = await discoverAt({ name, place: 'anywhere', delayMs: slowMs }, discovery)
  const found =
    'steps' in slow || slowMs <= LEAST_LINK_MS ? slow : await discoverAt({ name, place: 'anywhere', delayMs: LEAST_LINK_MS }, discovery)
  return 'steps' in found ? [found] : found
}

/** Adds the steps of each overlap of an action that has a second node. If the action fails in an overlap, that has no steps of its own. */
async function withTransfers(actions: readonly ActionSteps[], discovery: Discovery): Promise<ActionSteps[]> {
  const all: ActionSteps[] = []
  for (const action of actions) {
    const { call, steps, bindings, delayMs } = action
    const traits = discovery.round.mode.faults?.actionTraits?.[call.name]
    const attempt: Attempt = {
      name: call.name,
      place: bindings.length === 0 ? 'anywhere' : LEAD,
      delayMs,
      source: steps.some(({ needsSilence }) => needsSilence) ? 'log and traffic' : 'log',
    }
    const groups = discovery.overlaps && traits?.takesOther === true && traits.overlaps ? transfersBeside(action) : []
    const transfers = []
    for (const beside of groups) {
      const found = await watchTwice({ ...attempt, given: { call, beside } }, discovery)
      transfers.push({ beside, steps: 'action' in found ? found.action.steps : steps })
    }
    all.push(groups.length === 0 ? action : { ...action, transfers })
  }
  return all
}

/** The traffic of the load hides that of the action, so a quiet server gets a further cluster, on which the load pauses. */
async function discoverAt(attempt: Omit<Attempt, 'source'>, discovery: Discovery): Promise<ActionSteps | FailedAction> {
  const logged = await watchTwice({ ...attempt, source: 'log' }, discovery)
  if ('answer' in logged) return logged
  const { action, lines } = logged
  // One of the steps is the end of the action's program.
  if (action.steps.length > MIN_LOG_STEPS || action.delayMs === 0) return action
  const withTurns = await onNewCluster({ ...attempt, source: 'log and traffic' }, lines, discovery)
  return 'action' in withTurns && withTurns.action.steps.length > action.steps.length ? withTurns.action : action
}

/** A second run shows which words of the log vary, such as a job's random name. If that run fails, the steps of the first must do. */
async function watchTwice(attempt: Attempt, discovery: Discovery): Promise<WatchedAction | FailedAction> {
  const first = await onNewCluster(attempt, null, discovery)
  if ('answer' in first || first.lines.length === 0 || first.action.steps.every(({ command }) => command === null)) return first
  const second = await onNewCluster(attempt, first.lines, discovery)
  return 'answer' in second ? first : second
}

function onNewCluster(
  attempt: Attempt,
  otherRun: readonly ServerLogLine[] | null,
  discovery: Discovery,
): Promise<WatchedAction | FailedAction> {
  const { name, place, delayMs, source, given } = attempt
  const { round, usualLines, signal } = discovery
  return underLoad(discovery, async (lab, execute) => {
    const { run } = lab
    for (const line of source === 'log' ? [] : PAUSE_LOAD) await execute(line)
    const names = place === 'anywhere' ? new Map(run.cluster.ids.map((id) => [id, id])) : await bindRoles(lab, signal)
    const able = operatorOf(run).nodesWith(name)
    const calls = given === undefined ? callsOf(lab, attempt, names, round) : [given.call]
    let failure: FailedAction = { name, tries: 0, command: `act ${name}`, answer: 'no such node has the action' }
    if (calls.length === 0 || names.size === 0) return failure
    for (const line of slowLinks(delayMs)) await execute(line)
    const watch = await StepWatch.begin(run, { delayMs, source, names, usualLines, otherRun, signal })
    const endMs = run.clock.nowMs() + TRIES_MS
    for (const call of calls) {
      const command = actLine(call, call.key)
      const beganNs = run.clock.nowNs()
      const others = (given?.beside ?? []).map((other) => lab.do(actLine(other, other.key), { signal }))
      const [{ status, text = status }] = await Promise.all([lab.do(command, { signal }), ...others])
      if (status === 'ok') {
        const { steps, nodes } = await watch.stepsSince(beganNs, call.node)
        const named = round.mode.faults?.actionTraits?.[name]?.takesOther === true ? [call.node, call.other] : [call.node]
        const peers = [...names].flatMap(([id, peer]) => (able.includes(id) && !named.includes(peer) ? peer : []))
        const bindings = place === 'anywhere' ? [] : BINDINGS
        const usedDelayMs = (await hasDelayedTraffic(lab)) ? delayMs : 0
        const action = { call, steps, nodes: [...new Set([...named, ...nodes])], peers, bindings, delayMs: usedDelayMs }
        return { action, lines: linesSince(run, beganNs) }
      }
      failure = { name, tries: failure.tries + 1, command, answer: lab.run.credentials.mask(text) }
      if (run.clock.nowMs() > endMs || signal.aborted) break
    }
    return failure
  })
}

/** Returns the name of the leader and of one follower, by id. It is empty if the cluster lacks either. */
async function bindRoles(lab: Lab, signal: AbortSignal): Promise<Map<EndpointId, string>> {
  await waitUntil(lab.run, () => leadersOf(lab.run).length > 0, LEADER_WAIT_MS, signal)
  for (const line of BINDINGS) if ((await lab.do(line, { signal })).status !== 'ok') return new Map()
  return new Map([LEAD, FOLLOWER].map((name) => [String(lab.session.variables.get(name.slice(1))), name]))
}

/** Returns the arguments to try, in an order that the seed chooses. Whether an action has work to do depends on them. */
function callsOf({ run }: Lab, { name, place }: Attempt, names: ReadonlyMap<EndpointId, string>, { mode, seed }: Round): ActArguments[] {
  const { nodesWith, peersOf } = operatorOf(run)
  const { takesOther = false, takesKey = false } = mode.faults?.actionTraits?.[name] ?? {}
  const random = seededRandom(`${seed}/steps/${name}`)
  const keys = takesKey ? [...new Set(Array.from({ length: KEYS }, (_, at) => busyKey(run.history.events(), at)))].sort() : [null]
  const calls = nodesWith(name).flatMap((id) => {
    const node = names.get(id)
    if (node === undefined || (place !== 'anywhere' && place !== node)) return []
    const [firstPeer = node, ...furtherPeers] = peersOf(id).flatMap((peer) => names.get(peer) ?? [])
    const others = takesOther ? [firstPeer, ...furtherPeers] : [firstPeer]
    return others.flatMap((other) => keys.map((key) => ({ name, node, other, key, number: random.between(0, MAX_ACTION_NUMBER) })))
  })
  return random.shuffle(calls)
}
