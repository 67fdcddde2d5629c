/** Measures what the users of an application saw, for `expect outage`, `hung` and `crashes`, and for a lab's result. */

import { appIds } from '../../application/app-spec.ts'
import type { ApplicationFactName } from '../../language/command-ast.ts'
import { WRITE } from '../../models/id-workload.ts'
import { OutageTracker, type Span } from '../../report/outage.ts'
import type { FactObservation } from '../context/subject-reader.ts'
import { Refusal } from '../run/command-outcome.ts'
import type { Run } from '../run/run.ts'
import { allowancesOf, type TimedWrite } from './allowances.ts'

export interface WriteTally {
  readonly tracker: OutageTracker
  /** The writes whose client stopped waiting. */
  readonly timedOut: number
  readonly unclear: number
  /** Every write that began before this time has ended. */
  readonly endedUpToNs: number
}

/** Tallies the writes that were under way at `sinceNs` or later. */
export function tallyWrites(run: Run, sinceNs = 0): WriteTally {
  const history = run.history.events()
  const writes: TimedWrite[] = []
  const open = new Map<number, number>()
  const faultsNs = run.history.recorder.faults().map(({ time }) => time)
  const administration = run.mode.commands?.flatMap(({ kind, name }) => (kind === 'administration' ? [name] : [])) ?? []
  let [timedOut, unclear] = [0, 0]
  for (let at = 0; at < history.length; at++) {
    const [f, type, process, time] = [history.fAt(at), history.typeAt(at), history.processAt(at), history.timeAt(at)]
    // A switchover disturbs the writes as a fault does, but is recorded as an operation.
    if (type === 'invoke' && administration.includes(f)) faultsNs.push(time)
    if (f !== WRITE) continue
    if (type === 'invoke') {
      open.set(process, time)
      continue
    }
    writes.push({ fromNs: open.get(process) ?? time, toNs: time, outcome: type === 'ok' ? 'acknowledged' : 'failed' })
    open.delete(process)
    const failure = type === 'ok' || time < sinceNs ? undefined : history.eventAt(at)
    if (failure?.error === 'timeout') timedOut++
    if (failure?.facts?.unclear !== undefined) unclear++
  }
  const endNs = Math.min(run.history.recorder.completeUpToNs, run.clock.nowNs())
  for (const fromNs of open.values()) writes.push({ fromNs, toNs: endNs, outcome: 'open' })
  faultsNs.sort((a, b) => a - b)
  const tracker = new OutageTracker(allowancesOf(writes, { faultsNs, slowLinks: run.application.links.slow }))
  for (const { toNs, outcome, ...write } of writes) {
    const fromNs = Math.max(write.fromNs, sinceNs)
    if (toNs >= sinceNs && (outcome !== 'open' || tracker.isLate({ fromNs, toNs }))) tracker.add(fromNs, toNs, outcome === 'acknowledged')
  }
  return { tracker, timedOut, unclear, endedUpToNs: Math.min(endNs, ...[...open.values()].map((ns) => Math.max(ns, sinceNs))) }
}

/** Returns the periods in which the primary took no writes, or a hold kept the application from it; undefined without a primary. */
export function databaseOutages({ driver: { primaryRecord }, application }: Run): readonly Span[] | undefined {
  if (primaryRecord === undefined) return undefined
  // A hold ends for the application when another server takes over.
  const held = application.links.held.map(({ fromNs, toNs }) => {
    const failover = primaryRecord.failovers.find((each) => each.toNs > fromNs)
    return { fromNs, toNs: Math.min(toNs, failover?.toNs ?? toNs) }
  })
  return [...primaryRecord.outages, ...held]
}

export function countCrashes({ history, settings }: Run, sinceNs = 0): number {
  const copies = appIds(settings)
  const exits = history.recorder.faults().filter(({ kind, time }) => kind === 'exit' && time >= sinceNs)
  return exits.filter(({ nodes }) => nodes.some((id) => copies.includes(id))).length
}

/** A value is final once the writes that were under way at `askedNs` have ended. */
export function observeApplication(
  run: Run,
  of: ApplicationFactName,
  { sinceNs, askedNs }: { readonly sinceNs: number; readonly askedNs: number },
): FactObservation {
  if (appIds(run.settings).length === 0) throw new Refusal(`"${of}" is about your application. Start one with the setting "app"`)
  if (of === 'crashes') return { of, value: countCrashes(run, sinceNs) }
  const { tracker, timedOut, unclear, endedUpToNs } = tallyWrites(run, sinceNs)
  const outage = tracker.summary()
  if (outage === undefined)
    return { of, value: null, silent: 'no write has gone through the application since the block began or the last "mark"' }
  const value = of === 'hung' ? timedOut : Math.round(outage.ms)
  if (of === 'outage' && unclear > 0)
    return { of, value: null, silent: 'some answers may mean success. Under "write:", add a line with "success:"' }
  if (run.history.recorder.full) return { of, value, mayGrow: 'the history is full, so later writes are not recorded' }
  if (endedUpToNs < askedNs) return { of, value, mayGrow: 'a write still waits for its answer. Put "load stop" before this line' }
  if (of === 'outage' && !outage.hasEnded)
    return { of, value, mayGrow: 'it had not ended by the last write. Put "expect recovered" before this line' }
  return { of, value }
}
