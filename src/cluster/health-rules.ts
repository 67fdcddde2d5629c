/** What the probes' answers and the faults in force mean. Pure. */
import type { EndpointId } from '../machine/contract.ts'
import { some } from '../machine/ids.ts'
import { kindOf } from '../modes/kind-of.ts'
import type { Concern, FaultView, HealthState, Mode, NodeView, PredictedHealth, Settings } from '../modes/mode.ts'

/** An answer through a node counts this long. Longer than an election, so that a gap in leadership is no red minute. */
const ANSWER_WINDOW_MS = 2_000
/** The probe asks no node sooner after another: each costs a dozen datagrams, which many nodes on few processors pay for with silence. */
export const SHORTEST_TURN_MS = 40
/** An answer counts for so many rounds of all nodes, at least. */
const ROUNDS = 4 / 3

export interface ProbeView {
  readonly nowMs: number
  readonly members: readonly EndpointId[]
  /** Processes that clients go through. */
  readonly helpers: readonly HelperView[]
  /** When the last answer came through each of them, nodes and helpers; one without any is not in it. */
  readonly answeredMs: ReadonlyMap<EndpointId, number>
  /** Nodes whose last answer is to a question from before the last fault, or its undoing. None if left out. */
  readonly unproven?: readonly EndpointId[]
  /** Mode.summarize: what the nodes themselves say is not whole. */
  readonly concern: Concern
  /** What was observed last. */
  readonly previous: HealthState
}

export interface HelperView {
  readonly id: EndpointId
  readonly up: boolean
}

export interface Observation {
  readonly state: HealthState
  /** At most ten words. */
  readonly why: string
}

/** So long an answer through one of so many nodes counts. */
export function answerWindowMs(nodes: number): number {
  return Math.max(ANSWER_WINDOW_MS, ROUNDS * SHORTEST_TURN_MS * nodes)
}

export function observe({ nowMs, members, helpers, answeredMs, unproven = [], concern, previous }: ProbeView): Observation {
  const windowMs = answerWindowMs(members.length)
  const isSilent = (id: EndpointId): boolean => nowMs - (answeredMs.get(id) ?? Number.NEGATIVE_INFINITY) > windowMs
  const silent = members.filter(isSilent)
  if (silent.length === members.length) return { state: 'unhealthy', why: `no answer through any node in ${Math.round(windowMs / 1000)} s` }
  const shut = helpers.filter(({ id, up }) => !up || isSilent(id))
  const [first] = shut
  if (first !== undefined) {
    const why = `${first.id} ${first.up ? 'does not answer' : 'is down'}`
    // Clients go to another one, where there is one.
    if (shut.length < helpers.length) return { state: 'degraded', why }
    return { state: 'unhealthy', why: `${why}: clients reach nobody` }
  }
  if (silent.length > 0) return { state: 'degraded', why: whySilent(silent, concern) }
  if (concern.kind === 'degraded') return { state: 'degraded', why: concern.why }
  // Between two leaders answers are still fresh, but nobody can say that a member came back meanwhile: what was, stays.
  if (concern.kind === 'unclear' && previous !== 'healthy') return { state: 'degraded', why: concern.why }
  // A new leader does not miss the old one yet, and the last answer through that one may still be fresh. It must answer again first.
  if (previous === 'degraded' && unproven.length > 0) return { state: 'degraded', why: whySilent(unproven, concern, 'no answer yet') }
  return { state: 'healthy', why: members.length === 1 ? 'the only node answers' : `all ${members.length} nodes answer` }
}

/** Nodes may be silent through no fault of theirs: while nobody leads, or because of others. */
function whySilent(silent: readonly EndpointId[], concern: Concern, what = 'no answer'): string {
  const own = `${what} through ${some(silent)}`
  if (concern.kind === 'none') return concern.settling ?? own
  if (concern.kind === 'unclear') return concern.why
  const { nodes, why } = concern
  return nodes === undefined || silent.every((id) => nodes.includes(id)) ? own : why
}

/** What the probe and the prediction need to know of a cluster. */
export interface HealthSubject {
  readonly ids: readonly EndpointId[]
  views(): NodeView[]
  /** Processes beside the nodes: a mode's prediction may ask whether they are up. */
  helperViews(): NodeView[]
  lostDisk(id: EndpointId): boolean
  /** A clock or disk rule is in force on some node. */
  readonly bent: boolean
}

/** The network's half of the faults in force (net/plan.ts). */
export interface NetworkFaults {
  open(from: EndpointId, to: EndpointId): boolean
  linked(a: EndpointId, b: EndpointId): boolean
  readonly bent: boolean
}

/** The helpers that clients go through: who serves others may be down, and nobody outside notices. */
export function inPath(mode: Pick<Mode, 'helperKinds'>, cluster: Pick<HealthSubject, 'helperViews'>): readonly NodeView[] {
  return cluster.helperViews().filter(({ id }) => kindOf(mode, id)?.inPath === true)
}

export function faultView(cluster: HealthSubject, network: NetworkFaults, settings: Settings): FaultView {
  const nodes = cluster.views()
  const processes = [...nodes, ...cluster.helperViews()]
  const up = new Set(processes.flatMap(({ id, state }) => (state === 'live' && !cluster.lostDisk(id) ? [id] : [])))
  return {
    members: cluster.ids,
    settings,
    nodes,
    helpersDown: helpersDown(cluster),
    up: (id) => up.has(id),
    open: (from, to) => network.open(from, to),
    linked: (a, b) => network.linked(a, b),
    bent: network.bent || cluster.bent,
  }
}

export function helpersDown(cluster: HealthSubject): readonly EndpointId[] {
  return cluster.helperViews().flatMap(({ id, state }) => (state === 'live' ? [] : [id]))
}

/**
 * Reports once when the cluster does worse than the faults allow, for longer than a bound: unhealthy in fact while the
 * prediction, being certain, says otherwise.
 */
export class Contradiction {
  readonly #boundMs: number
  #sinceMs: number | null = null
  #told = false

  constructor(boundMs: number) {
    this.#boundMs = boundMs
  }

  /** The computer was too busy for a server: what came of that is no fault of the store. */
  excuse(): void {
    this.#sinceMs = null
  }

  /** The finding's text, at the moment it becomes one; else null. */
  check(nowMs: number, observed: Observation, predicted: PredictedHealth): string | null {
    if (observed.state !== 'unhealthy' || predicted.state === 'unhealthy' || predicted.uncertain) {
      this.#sinceMs = null
      this.#told = false
      return null
    }
    this.#sinceMs ??= nowMs
    const lastedMs = nowMs - this.#sinceMs
    if (this.#told || lastedMs < this.#boundMs) return null
    this.#told = true
    return `unhealthy for ${(lastedMs / 1000).toFixed(1)} s although ${predicted.state} was predicted (${predicted.why})`
  }
}
