/** The passes that simplify the start of a run: fewer nodes and clients, default settings, and requests that go to the right node at once. */
import { isDeepStrictEqual } from 'node:util'
import { isNode, nodeIds } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { Settings } from '../../protocol/mode.ts'
import { defaultSettings, type Scenario } from '../runner/scenario.ts'
import { drawSimTest } from '../simulation.ts'
import { processesIn, renamed, type TraceStep, withChoice } from './plan.ts'
import type { Pass, ShrinkState } from './shrink-state.ts'

/** The number of seeds that are asked which sizes and settings a user's protocol is tested with. */
const SAMPLED_SEEDS = 24

const sampled = new WeakMap<ShrinkState, readonly Scenario[]>()

/** Whether a seed could have this size and these settings. */
function isTested(state: ShrinkState, size: number, settings: Settings): boolean {
  const { mode, model } = state
  if ((mode.validateSettings?.(settings, size) ?? null) !== null) return false
  if (model.takesAnyConfiguration) return true
  const scenarios = sampled.getOrInsertComputed(state, () =>
    Array.from({ length: SAMPLED_SEEDS }, (_, at) => drawSimTest(mode, at + 1).scenario),
  )
  return scenarios.some(
    (drawn) => drawn.directed === undefined && drawn.nodes.length === size && isDeepStrictEqual(drawn.settings, settings),
  )
}

function countSteps(steps: readonly TraceStep[], id: EndpointId): number {
  return steps.filter(({ choice }) => processesIn(choice).includes(id)).length
}

/** Tries smaller clusters of the most active nodes. */
export function* removeNodes(state: ShrinkState): Pass {
  const { steps, changes, scenario } = state.current
  const { nodes, settings } = scenario
  const countFaulty = (does: string): number =>
    new Set(steps.flatMap(({ choice }) => (choice.does === does ? processesIn(choice) : []))).size
  // A smaller cluster tolerates fewer liars, lost disks and lasting faults.
  const minSize = countFaulty('lie') > 0 || steps.some(({ choice }) => 'quorum' in choice) ? nodes.length : 2 * countFaulty('wipe') + 1
  const spares = scenario.spares.filter((id) => countSteps(steps, id) > 0)
  const byActivity = nodes.toSorted((a, b) => countSteps(steps, b) - countSteps(steps, a))
  for (let size = Math.min(minSize, nodes.length); size < nodes.length + Number(spares.length < scenario.spares.length); size++) {
    if (!isTested(state, size, settings)) continue
    const ids = nodeIds(size + spares.length)
    const smaller = { ...changes, settings, nodes: ids.slice(0, size), ...(scenario.spares.length > 0 && { spares: ids.slice(size) }) }
    const active = byActivity.slice(0, size)
    const inOrder = nodes.filter((id) => active.includes(id))
    const movedLeast = ids.slice(0, size).map((id, at, own) => {
      const gaps = own.slice(0, at).filter((other) => !active.includes(other)).length
      return active.includes(id) ? id : (inOrder.filter((other) => !own.includes(other))[gaps] as EndpointId)
    })
    for (const order of new Set([movedLeast, inOrder, nodes.slice(0, size)].map((kept) => [...kept, ...spares].join(' ')))) {
      const names = new Map(order.split(' ').map((id, at) => [id, ids[at] as EndpointId]))
      const kept = steps.filter(({ choice }) => processesIn(choice).every((id) => !isNode(id) || names.has(id)))
      for (const plan of [kept, directRequests(state, kept)])
        if (yield* state.simplify({ steps: renamed(plan, names), changes: smaller, matching: 'any-link' })) return
    }
  }
}

export function* removeClients(state: ShrinkState): Pass {
  const { steps, changes, scenario } = state.current
  const used = scenario.clients.filter((id) => countSteps(steps, id) > 0)
  // One client stays, since a scenario without clients has other final checks.
  const clients = used.length > 0 ? used : scenario.clients.slice(0, 1)
  if (clients.length < scenario.clients.length) yield* state.simplify({ steps, changes: { ...changes, clients } })
}

/** Tries the default of all settings, and with `oneByOne` also of each. */
export function* resetSettings(state: ShrinkState, oneByOne: boolean): Pass {
  const defaults = defaultSettings(state.mode)
  for (const reset of [defaults, ...(oneByOne ? Object.entries(defaults).map(([name, value]) => ({ [name]: value })) : [])]) {
    const { steps, changes, scenario } = state.current
    const settings = { ...scenario.settings, ...reset }
    if (!isDeepStrictEqual(settings, scenario.settings) && isTested(state, scenario.nodes.length, settings))
      yield* state.simplify({ steps, changes: { ...changes, settings } })
  }
}

/** Returns the nodes that receive a message from the client of the operation that begins at `at`, before its next one. */
function receiversOf(steps: readonly TraceStep[], at: number, client: EndpointId): EndpointId[] {
  const receivers: EndpointId[] = []
  for (let next = at + 1; next < steps.length; next++) {
    const { choice } = steps[next] as TraceStep
    if (choice.does === 'invoke' && choice.client === client) break
    if (choice.does === 'deliver' && choice.from === client && isNode(choice.to)) receivers.push(choice.to)
  }
  return receivers
}

/** Sends the operation that begins at `at` straight to the last node that got it. Returns the same step if that changes nothing. */
function directRequest({ model }: ShrinkState, steps: readonly TraceStep[], at: number): TraceStep {
  const step = steps[at] as TraceStep
  const { choice } = step
  if (choice.does !== 'invoke' || !model.mayRedirect(choice.request)) return step
  const via = receiversOf(steps, at, choice.client).at(-1)
  return via === undefined || via === choice.request.via ? step : withChoice(step, { ...choice, request: { ...choice.request, via } })
}

/** Names the node in every request, so that no client depends on its random choice or on a redirection. */
export function directRequests(state: ShrinkState, steps: readonly TraceStep[]): TraceStep[] {
  return steps.map((_, at) => directRequest(state, steps, at))
}

/** Tries to name the node in all requests, and with `oneByOne` also in each. */
export function* pinRequests(state: ShrinkState, oneByOne: boolean): Pass {
  const pinned = directRequests(state, state.steps)
  if (pinned.every((step, at) => step === state.steps[at]) || (yield* state.simplify({ steps: pinned })) || !oneByOne) return
  for (let at = 0; at < state.steps.length; at++) {
    const step = directRequest(state, state.steps, at)
    if (step !== state.steps[at]) yield* state.simplify({ steps: state.steps.with(at, step) })
  }
}
