/** Reads the current value of a fact, the left side of a comparison in `expect`. Polling is left to the caller. */

import type { CountName, Fact } from '../../language/command-ast.ts'
import { isUserClient } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { ClusterInspector, HealthState } from '../../protocol/mode.ts'
import { observeApplication } from '../application/application-facts.ts'
import { type CommandScope, policyOfScope, resolveNodes } from '../context/command-context.ts'
import { type FactObservation, findSubject, readSubject } from '../context/subject-reader.ts'
import { Refusal } from '../run/command-outcome.ts'
import { countOperations } from '../run/history-queries.ts'
import type { Run } from '../run/run.ts'
import type { CountBaseline } from '../session/session.ts'
import { readAnomalies } from './anomaly-subject.ts'
import { measureClockOffset } from './clock-offset.ts'
import { OPERATION_COUNTERS } from './counter-claims.ts'
import { countOf } from './figures/request-statistics.ts'
import { unsentSince } from './figures/requests.ts'
import { lamportTime, lastSentMessage, orderOfEvents } from './happened-before-queries.ts'
import { readLatencyFact } from './latency-subjects.ts'
import { linkCounters, type MetricCounters, nodeCounters, sumCounter, USAGE_METRICS } from './metric-counters.ts'
import { type Reading, rangeReading, ratioReading, UNSENT } from './value-range.ts'

/** With `earlier`, a subject of the mode and `failed` are read from that state of the cluster. */
export type FactReader = (earlier?: ClusterInspector) => Promise<readonly FactObservation[]>

/** Returns a reader of the fact's current value. Its node set is resolved only once, here. Throws Refusal. */
export async function createFactReader(scope: CommandScope, fact: Fact): Promise<FactReader> {
  if (fact.kind === 'mode') return modeFact(scope, fact)
  if (fact.kind === 'application') {
    const askedNs = scope.run.clock.nowNs()
    return async () => [observeApplication(scope.run, fact.name, { sinceNs: baselineOf(scope).ns, askedNs })]
  }
  if (fact.kind !== 'local') return async (earlier) => [await observe(scope, fact, earlier)]
  const { ids } = await resolveNodes(scope, fact.nodes)
  return () => Promise.all(ids.map((id) => observeLocalCopy(scope, id, fact.key)))
}

/** Reads a fact that has a single value. */
async function observe(
  scope: CommandScope,
  fact: Exclude<Fact, { kind: 'mode' | 'local' | 'application' }>,
  earlier?: ClusterInspector,
): Promise<FactObservation> {
  const { run } = scope
  switch (fact.kind) {
    case 'predicted':
      return { of: 'predicted', value: run.health.predicted.state }
    case 'failed':
      return { of: 'failed', value: (earlier?.nodes() ?? run.views()).filter((view) => view.state !== 'live').length }
    case 'ribbon':
      return { of: 'ribbon', value: healthStatesSinceMark(scope).join(' ') }
    case 'anomaly': {
      const { names, why, isKnown } = await readAnomalies(run, policyOfScope(scope))
      return { of: 'anomaly', value: names.length === 0 ? null : names.join(' '), ...(!isKnown && { silent: why }) }
    }
    case 'acked':
    case 'unknown':
      return { of: `${fact.kind}(${fact.client ?? 'all'})`, ...(await readCounter(scope, fact.kind, fact.client)) }
    case 'count':
      return { of: fact.name, ...(await readCounter(scope, fact.name, null)) }
    case 'metric': {
      const [of, value] = [`metric(${fact.name})`, await metric(scope, fact.name)]
      return value === null && USAGE_METRICS.includes(fact.name) ? { of, value, silent: 'no node has measured it' } : { of, value }
    }
    case 'order': {
      const { order, text } = await orderOfEvents(scope, fact.first, fact.second)
      const of = `order(${fact.first}, ${fact.second})`
      return order === 'unknown' ? { of, value: null, silent: text } : { of, value: order }
    }
    case 'lamport':
      return { of: `lamport(${fact.event})`, value: await lamportTime(scope, fact.event) }
    case 'offset': {
      const { offsetMs } = await measureClockOffset(scope, fact.first, fact.second)
      return { of: `offset(${fact.first.text}, ${fact.second.text})`, value: offsetMs }
    }
    case 'sent':
      return { of: `sent(${fact.from})`, value: await lastSentMessage(scope, fact.from) }
    case 'timestamp': {
      const of = fact.client === null ? 'timestamp' : `timestamp(${fact.client})`
      const value = scope.session.commitTimestamps.get(fact.client)
      return value === undefined ? { of, value: null, silent: `${fact.client ?? 'a client'} must commit first` } : { of, value }
    }
    case 'latency':
      return { of: `${fact.isFromDue ? 'due-' : ''}latency(${fact.of})`, ...readLatencyFact(run, scope.session.mark.ns, fact) }
    case 'figure':
      return (await import('./figures/figure-subjects.ts')).readFigure(scope, fact)
    case 'ratio':
      return ratio(scope, fact)
  }
}

async function modeFact(scope: CommandScope, fact: Extract<Fact, { kind: 'mode' }>): Promise<FactReader> {
  const { run, session } = scope
  const subject = findSubject(run.mode, fact.name, fact.nodes !== null)
  const ids = fact.nodes === null ? null : (await resolveNodes(scope, fact.nodes)).ids
  const readOfNode = async (id: EndpointId, earlier?: ClusterInspector): Promise<FactObservation> => {
    const views = earlier === undefined ? run.processViews() : [...earlier.nodes(), ...(earlier.helpers?.() ?? [])]
    const state = views.find((view) => view.id === id)?.state ?? 'dead'
    // Mark the value as unavailable: a plain null would make `= none` pass for a dead node.
    return state === 'live'
      ? readSubject(run, session, subject, [id], earlier)
      : { of: `${fact.name}(${id})`, value: null, silent: `${id} is ${state}` }
  }
  return async (earlier) => {
    if (subject.readsStatuses && earlier === undefined) await run.refresh()
    return Promise.all(ids?.map((id) => readOfNode(id, earlier)) ?? [readSubject(run, session, subject, fact.args, earlier)])
  }
}

async function observeLocalCopy(scope: CommandScope, id: EndpointId, key: string): Promise<FactObservation> {
  const copy = await peekLocalCopy(scope, id, key)
  const of = `local(${key}, ${id})`
  return copy.state === 'told' ? { of, value: copy.value } : { of, value: null, silent: `${id} ${copy.why}` }
}

export type LocalCopy =
  | { readonly state: 'told'; readonly value: string | null; readonly hinted: string | null }
  | { readonly state: 'silent'; readonly why: string }

/** Explains an empty answer to a query, with the node's own reason if it gave one. */
export function whyNoAnswer(answer: unknown): string {
  return typeof answer === 'object' && answer !== null && 'why' in answer ? String(answer.why) : 'does not answer'
}

/** Reads a node's local copy of a key, bypassing the protocol. `value` is null if absent; `hinted` is a value held for hinted handoff. */
export async function peekLocalCopy({ run }: CommandScope, id: EndpointId, key: string): Promise<LocalCopy> {
  const state = run.processViews().find((each) => each.id === id)?.state ?? 'dead'
  if (state !== 'live') return { state: 'silent', why: `is ${state}` }
  const answer = await run.inspect(id, { what: 'peek', key })
  if (typeof answer !== 'object' || answer === null || !('value' in answer)) return { state: 'silent', why: whyNoAnswer(answer) }
  const hinted = 'hinted' in answer && typeof answer.hinted === 'string' ? answer.hinted : null
  return { state: 'told', value: answer.value === null ? null : String(answer.value), hinted }
}

/** Returns the observed health states since the last `mark` command, in order, except those shorter than a second. */
export function healthStatesSinceMark({ run, session }: CommandScope): readonly HealthState[] {
  return run.health.timeline
    .since(session.markNs, run.clock.nowNs())
    .map((span) => span.state)
    .filter((state, i, all) => state !== all[i - 1])
}

function baselineOf({ session, ruleBaseline }: CommandScope): CountBaseline {
  return ruleBaseline?.() ?? session.mark
}

/** Each request that a load did not send could have raised a count of operations. */
async function readCounter(scope: CommandScope, name: CountName | 'acked' | 'unknown', client: string | null): Promise<Reading> {
  const value = await count(scope, name, client)
  if (!OPERATION_COUNTERS.includes(name) || isUserClient(client ?? '')) return { value }
  return rangeReading(value, value + countOf(unsentSince(scope.run.load.schedule, baselineOf(scope).ns)), UNSENT)
}

async function count(scope: CommandScope, name: CountName | 'acked' | 'unknown', client: string | null): Promise<number> {
  const { run, session } = scope
  switch (name) {
    case 'elections':
      return session.elections - baselineOf(scope).elections
    case 'faults':
      return session.faults - baselineOf(scope).faults
    case 'messages':
      return (await run.passedMessages()) - baselineOf(scope).messages
    case 'unsent-ops':
      return countOf(unsentSince(run.load.schedule, baselineOf(scope).ns))
    default:
      return countOperations(run.history.events(), name, baselineOf(scope), client)
  }
}

/** Sums a counter over all nodes (since each one's start) or over all links (since the run's start). */
async function metric({ run }: CommandScope, name: string): Promise<number | null> {
  if (name.startsWith('links-')) return sumCounter([linkCounters(await run.network.report())], name)
  const ofNodes = (await allCounters(run)).map(({ counters }) => counters)
  return sumCounter(ofNodes, name)
}

function ratio({ session }: CommandScope, { over, under }: Extract<Fact, { kind: 'ratio' }>): FactObservation {
  const of = `ratio($${over}, $${under})`
  const [a, b] = [over, under].map((name) => session.variables.get(name))
  if (typeof a !== 'number' || typeof b !== 'number')
    throw new Refusal(`${of} needs two numbers: $${over} is ${describeVariable(a)}, $${under} ${describeVariable(b)}`)
  if (b === 0) return { of, value: null, silent: `$${under} is 0` }
  if (Number.isNaN(a / b)) return { of, value: null, silent: `$${over} and $${under} are both infinite` }
  return { of, ...ratioReading(a, b, session.ranges.get(over), session.ranges.get(under)) }
}

function describeVariable(value: unknown): string {
  return value === undefined ? 'nothing yet' : value === null ? 'none' : String(value)
}

export async function allCounters(run: Run): Promise<readonly { readonly id: EndpointId; readonly counters: MetricCounters }[]> {
  await run.refresh()
  return run
    .views()
    .map(({ id, status }) => ({ id, counters: nodeCounters(run.cluster.hostStatus(id), run.mode.display?.counters?.(status) ?? {}) }))
}
