/** Decides when a failure happened and at which processes. A bug report quotes what happened there just before. */

import type { EventOf, LabEvent } from '../../../events/event-types.ts'
import type { HistoryEvent } from '../../../history/event-types.ts'
import { isFinalRead } from '../../../history/final-reads.ts'
import { type FatalLine, fatalLineOf } from '../../../protocol/fatal-line.ts'
import { noticeOf } from '../recording/recorded-violations.ts'
import type { Violation } from '../violation.ts'
import type { Finding } from './finding.ts'
import { type Action, hasWord } from './recorded-actions.ts'

/** The time after a repair in which its effect shows in the logs. A deposed leader, for example, discards its writes when it rejoins. */
const AFTER_REPAIR_NS = 3e9
/** An action or fault that is this recent may have a part in a wrong answer. Common timeouts of a hand-over are 10 to 15 s. */
const NEAR_NS = 15e9
const READS = ['get', 'read']

export interface FailureSite {
  /** The time of the failure, and later ones at which its effect shows. In ascending order. */
  readonly momentsNs: readonly [number, ...number[]]
  /** The failing processes, the most likely first. Empty if nothing points to one. */
  readonly nodes: readonly string[]
  readonly fatal?: FatalLine | undefined
  /** A sentence on when the failure began, if the headline does not tell. */
  readonly onset?: string
}

export interface RunRecord {
  readonly events: readonly LabEvent[]
  readonly actions: readonly Action[]
  /** The ids of all processes. */
  readonly ids: readonly string[]
}

export function failureSiteOf(violation: Violation, finding: Finding, record: RunRecord): FailureSite {
  if (finding.witness.length > 0) return siteOfProof(finding, record)
  const named = record.ids.filter((id) => hasWord(finding.why, id))
  const notice = noticeOf(violation, record.events)
  if (notice !== undefined) {
    const nodes = typeof notice.node === 'string' ? [notice.node] : named
    return { momentsNs: [notice.time], nodes, fatal: fatalLineIn(record.events, violation) }
  }
  const judged = record.events.findLast(({ type, name }) => type === 'check' && name === finding.check)
  const endNs = (judged ?? record.events.at(-1))?.time ?? 0
  const known = finding.check === 'termination' ? siteOfOutage(record, named, endNs) : siteOfFailingAction(finding, record, endNs)
  return known ?? { momentsNs: [endNs], nodes: named }
}

function fatalLineIn(events: readonly LabEvent[], { kind }: Violation): FatalLine | undefined {
  const same = events.flatMap((event) => fatalLineOf(event) ?? []).filter(({ signature }) => signature === kind)
  // The last event of a line has the most of what followed it.
  return same.findLast(({ line }) => line === same[0]?.line)
}

/** The moments are the proof's last write, and the operation that contradicts it. A final read only shows what went wrong long before. */
function siteOfProof({ witness, verdict }: Finding, { events, actions }: RunRecord): FailureSite {
  const last = witness.at(-1) as HistoryEvent
  const earlier = witness.slice(0, -1).filter((event) => event.type !== 'invoke' && !isFinalRead(event))
  const first = earlier.findLast(({ f }) => !READS.includes(f)) ?? earlier.at(-1) ?? last
  const shownNs = isFinalRead(last) ? afterNextRepair(events, first.time, last.time) : last.time
  const isNear = (fromNs: number, toNs: number): boolean => fromNs <= shownNs && toNs >= first.time - NEAR_NS
  const near = actions.filter(({ beginNs, endNs }) => isNear(beginNs, endNs)).toReversed()
  const ofKey = near.filter(({ command, output }) => hasWord(`${command} ${output}`, verdict?.key))
  const faults = events.filter(({ type, time }) => type === 'fault' && isNear(time, time)).toReversed()
  const nodes = [
    ...[first, last].flatMap(({ node }) => node ?? []),
    ...ofKey.flatMap((action) => action.nodes),
    ...witness.toReversed().flatMap(({ node }) => node ?? []),
    ...near.flatMap((action) => action.nodes),
    // A fault of the network names both of its sides, and so points to no process.
    ...faults.flatMap(({ sides }) => (Array.isArray(sides) && sides.length === 1 ? sides[0] : [])),
  ]
  return { momentsNs: [first.time, shownNs], nodes: [...new Set(nodes)] }
}

/** The check sees an outage only at the end of the run. The samples of the cluster tell since when it has lasted. */
function siteOfOutage({ events, ids }: RunRecord, named: readonly string[], endNs: number): FailureSite | null {
  const samples = events.filter(({ type, answering }) => type === 'cluster' && answering !== undefined) as EventOf<'cluster'>[]
  const silent = ids.flatMap((id) => {
    const lastAnswer = samples.findLastIndex(({ answering }) => answering?.includes(id))
    const since = lastAnswer === -1 ? undefined : samples[lastAnswer + 1]
    return since === undefined ? [] : { id, sinceNs: since.time }
  })
  const [longest] = silent.sort((a, b) => a.sinceNs - b.sinceNs)
  const health = events.filter(({ type, which }) => type === 'health' && which === 'observed')
  const worsened = health[health.findLastIndex(({ state }) => state === 'healthy') + 1]
  const sinceNs = longest?.sinceNs ?? worsened?.time
  if (sinceNs === undefined) return null
  const subject = longest === undefined ? 'The cluster has not been healthy' : `${longest.id} has not answered the lab's reads`
  return {
    momentsNs: [sinceNs, afterNextRepair(events, sinceNs, endNs), endNs],
    nodes: [...new Set([...silent.map(({ id }) => id), ...named])],
    onset: `${subject} since ${formatSeconds(sinceNs)} of the run, which ended at ${formatSeconds(endNs)}.`,
  }
}

/** For a finding whose text names an action: the moments are its first failure after its last success, and the end. */
function siteOfFailingAction({ why }: Finding, { actions }: RunRecord, endNs: number): FailureSite | null {
  const runs = actions.filter(({ name }) => hasWord(why, name))
  const failures = runs.slice(runs.findLastIndex(({ isOk }) => isOk) + 1)
  const [first] = failures
  if (first === undefined) return null
  return {
    momentsNs: [Math.min(first.endNs, endNs), endNs],
    nodes: [...new Set([first, ...failures.toReversed()].flatMap(({ nodes }) => nodes))],
    onset: `The action has not succeeded since it failed at ${formatSeconds(first.endNs)} of the run.`,
  }
}

function afterNextRepair(events: readonly LabEvent[], fromNs: number, latestNs: number): number {
  const repair = events.find(({ type, time }) => type === 'undone' && time >= fromNs)
  return Math.min(latestNs, (repair?.time ?? latestNs) + AFTER_REPAIR_NS)
}

export function formatSeconds(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(1)} s`
}
