/** Reads one figure of the comparison table for `expect` or `let`. */

import type { Figure, FigureFact } from '../../../language/command-ast.ts'
import { plural } from '../../../util/plural.ts'
import { PUNCTUAL_NS } from '../../../workload/load/due-requests.ts'
import { type CommandScope, noteAddedWait, policyOfScope } from '../../context/command-context.ts'
import type { FactObservation } from '../../context/subject-reader.ts'
import { Refusal } from '../../run/command-outcome.ts'
import { scanOperations } from '../../run/history-queries.ts'
import type { Run } from '../../run/run.ts'
import { type Reading, rangeReading, readLatency, UNSENT } from '../value-range.ts'
import { findLostWrites, findStaleReads, hasKeyValueHistory, judgeLosses } from './data-findings.ts'
import {
  hasUnlimitedLoad,
  isSelected,
  listPlacedRequests,
  measuredSpans,
  measureThroughput,
  type PlacedRequest,
} from './request-figures.ts'
import { countOf, measureService } from './request-statistics.ts'
import { countAnomalies, recordedUntilNs } from './run-figures.ts'

const POLL_MS = 50
const UNJUDGED = {
  read: 'some reads cannot be judged',
  write: 'later writes may hide a lost one. Start the load with once=on',
}

/** Covers the requests that were due until now, and first waits for those of them that are still open. Throws Refusal. */
export async function readFigure(scope: CommandScope, fact: FigureFact): Promise<FactObservation> {
  const { figure, period, zone, access } = fact
  const { names } = scope.run.record.periods
  if (period !== null && !names.includes(period)) {
    const advice = names.length === 0 ? `Begin it with "period ${period}"` : `The periods so far: ${names.join(', ')}`
    throw new Refusal(`there is no period "${period}". ${advice}`)
  }
  const args = [
    'of' in figure ? figure.of : null,
    period,
    zone === null ? null : `zone=${zone}`,
    access === undefined ? null : `of=${access}s`,
  ].filter((arg) => arg !== null)
  return { of: args.length === 0 ? figure.name : `${figure.name}(${args.join(', ')})`, ...(await read(scope, fact)) }
}

async function read(scope: CommandScope, fact: FigureFact): Promise<Reading> {
  const { run } = scope
  const { figure, period } = fact
  const untilNs = Math.min(run.clock.nowNs(), period === null ? Number.POSITIVE_INFINITY : run.record.periods.endNs(period))
  if (!(await awaitRequests(scope, untilNs))) return undetermined('some requests are still open')
  if (recordedUntilNs(run) < untilNs) return undetermined('the history reached its size limit')
  const all = listPlacedRequests(run, untilNs)
  if (figure.name === 'throughput') return readThroughput(run, fact, all, untilNs)
  const requests = all.filter((request) => isSelected(fact, request))
  if (countOf(requests) === 0) return undetermined('no request was due. Start a load, or send requests')
  if (figure.name === 'stale-reads' || figure.name === 'lost-writes') return readAnomalies(scope, fact, requests)
  if (hasUnlimitedLoad(run, period)) return undetermined('no request is ever due at rate=max. Give the load a rate, such as rate=100/s')
  return readService(figure, requests)
}

function readService(figure: Figure, requests: readonly PlacedRequest[]): Reading {
  if ('of' in figure) {
    const wanted = figure.name === 'read-latency' ? 'read' : 'write'
    return readLatency(
      requests.filter(({ access }) => access === wanted),
      figure.of,
      wanted,
    )
  }
  const { due, served, undecided } = measureService(requests)
  if (figure.name === 'due-ops') return { value: due }
  return {
    ...rangeReading(percentOf(served, due), percentOf(served + undecided, due), UNSENT),
    remark: `${served} of ${plural(due, 'request')}`,
  }
}

function readThroughput(run: Run, fact: FigureFact, all: readonly PlacedRequest[], untilNs: number): Reading {
  const requests = all.filter((request) => isSelected({ ...fact, period: null }, request))
  const { answers, unsent, seconds } = measureThroughput(requests, measuredSpans(run, all, fact.period, untilNs))
  if (seconds === 0) return undetermined('no load ran in that time')
  const perSecond = (count: number): number => Math.round((1000 * count) / seconds) / 1000
  return rangeReading(perSecond(answers), perSecond(answers + unsent), UNSENT)
}

async function readAnomalies(scope: CommandScope, fact: FigureFact, requests: readonly PlacedRequest[]): Promise<Reading> {
  const { run } = scope
  const wanted = fact.figure.name === 'stale-reads' ? 'read' : 'write'
  if (!hasKeyValueHistory(run)) return undetermined('the history has no key-value operations')
  if (!requests.some(({ access, state }) => access === wanted && state === 'answered')) return undetermined(`no ${wanted} was answered`)
  if (wanted === 'write' && run.load.running) return undetermined('a load is still writing. Type "load stop" first')
  const findings = wanted === 'read' ? findStaleReads(run) : findLostWrites(run, await judgeLosses(run, policyOfScope(scope)))
  if ('why' in findings) return undetermined(findings.why)
  const { count, atLeast } = countAnomalies(run, findings, fact)
  return count === null ? rangeReading(atLeast, Number.POSITIVE_INFINITY, UNJUDGED[wanted]) : { value: count }
}

/** Rounds down to three places, so that 100 means every request. */
function percentOf(served: number, due: number): number {
  return Math.floor((100_000 * served) / due) / 1000
}

function undetermined(why: string): Reading {
  return { value: null, silent: why }
}

/** Returns whether all requests that were due before this time have ended, or were given up. Their timeouts bound the wait. */
async function awaitRequests(scope: CommandScope, untilNs: number): Promise<boolean> {
  const { run, signal } = scope
  const { schedule } = run.load
  const isOpen = (): boolean => {
    const sentNs = scanOperations(run.history.events(), 0, null)
    if (run.history.recorder.full) return false
    const isUnreported = run.load.running && run.history.recorder.completeUpToNs < untilNs + PUNCTUAL_NS
    return isUnreported || schedule.queued.some(({ fromNs }) => fromNs < untilNs) || sentNs.some((ns) => schedule.dueNsOf(ns) < untilNs)
  }
  if (!isOpen()) return true
  const startNs = run.clock.nowNs()
  do {
    if (run.clock.speed === 0 || signal.aborted || run.failure !== null) return false
    await run.clock.delay(POLL_MS, signal)
  } while (isOpen())
  noteAddedWait(scope, startNs)
  return true
}
