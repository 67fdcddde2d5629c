/** Judges the writes of `models/id-workload.ts` by the last reads: none that was acknowledged is missing, and none is listed twice. */

import type { HistoryEvent } from '../../history/event-types.ts'
import { type HistoryOperation, pairOperations } from '../../history/operation-pairing.ts'
import { type ListingFacts, READ, WRITE } from '../../models/id-workload.ts'
import { plural } from '../../util/plural.ts'
import type { Verdict } from '../checker.ts'
import { clientNameOf, formatHistoryTime } from '../explain/value-format.ts'
import { invalid, type Judgement, undecided, valid } from '../judgement.ts'
import { countsOf } from '../operation-helpers.ts'
import { doubtAboutAbsence, doubtAboutRecords, doubtAboutSuccess, type Evidence, idsAdvice } from './evidence.ts'

export interface ListedWrite {
  readonly id: string
  readonly write: HistoryOperation
  /** The last answered read that asked for the id. */
  readonly read: HistoryOperation | undefined
  /** How often that read lists the id. */
  readonly count: number
}

/** Returns the writes that were sent, each with what the last read says of it. */
export function listedWrites(history: Iterable<HistoryEvent>): readonly ListedWrite[] {
  const operations = pairOperations(history).filter(({ invoke }) => invoke.about === 'own')
  const lastReads = new Map(operations.filter(({ f, outcome }) => f === READ && outcome === 'ok').map((read) => [read.key, read]))
  const list = lastReads.get('')
  const counts = new Map<string, number>()
  for (const id of idsOf(list)) counts.set(id, (counts.get(id) ?? 0) + 1)
  return operations
    .filter(({ f, outcome }) => f === WRITE && outcome !== 'fail')
    .map((write) => {
      const id = idOf(write)
      const read = list ?? lastReads.get(id)
      return { id, write, read, count: list === undefined ? idsOf(read).length : (counts.get(id) ?? 0) }
    })
}

/** The command `write` learns its id only with its answer. */
export function idOf({ invoke, completion }: HistoryOperation): string {
  return String(completion?.value ?? invoke.value)
}

function idsOf(read: HistoryOperation | undefined): readonly string[] {
  const value = read?.completion?.value
  return Array.isArray(value) ? value : []
}

function factsOf(read: HistoryOperation | undefined): ListingFacts {
  return read?.completion?.facts ?? {}
}

/** Whether the read began after the write's client had stopped waiting. */
function isCovered({ write, read }: ListedWrite): boolean {
  return read !== undefined && write.completion !== null && write.completion.time < read.invoke.time
}

/** Whether the write was acknowledged, and a later read lacks it. */
export function isLost(listed: ListedWrite): boolean {
  return listed.write.outcome === 'ok' && isCovered(listed) && listed.count === 0
}

const RAISE_WITHIN = 'If your queue retries a job later than the lab waits, raise "within" under "read:"'

/** The read of an application with a worker lists only finished jobs, so it cannot show that a job is lost. */
export function checkWritesKept(writes: readonly ListedWrite[], evidence: Evidence, { hasWorker = false } = {}): Verdict {
  const verdict = checkListed(writes, evidence, (count) => (hasWorker ? 'did not complete' : `${count === 1 ? 'is' : 'are'} lost`))
  return hasWorker ? withDoubt(verdict, 'The job may still be in the queue') : verdict
}

/** Without the statement that there is a worker, a missing write may be lost rather than unfinished. */
export function checkWorkCompletes(writes: readonly ListedWrite[], evidence: Evidence, { hasWorker = false } = {}): Verdict {
  const verdict = checkListed(writes, evidence, () => (hasWorker ? 'did not complete' : 'did not appear'))
  if (!hasWorker) return withDoubt(verdict, 'It may be lost or unfinished. If a write adds a job, add "worker: true" to the application')
  return verdict.verdict === 'invalid' ? { ...verdict, why: `${verdict.why}. ${RAISE_WITHIN}` } : verdict
}

/** The verdict on writes that the read lacked for `waitedMs`, and listed after a restart of the application. */
export function stalledUntilRestart(stalled: readonly ListedWrite[], writes: readonly ListedWrite[], waitedMs: number): Verdict {
  const all = plural(writes.filter(({ write }) => write.outcome === 'ok').length, 'acknowledged write')
  const first = stalled.slice(0, 1)
  const why = [
    `the work stalled: ${stalled.length} of ${all} made no progress for ${waitedMs / 1000}s, and completed only after the lab restarted the application`,
    ...first.map(({ id, write }) => `The first: ${describeWrite(id, write)}`),
    RAISE_WITHIN,
  ].join('. ')
  return {
    ...invalid(
      why,
      first.map(({ write }) => write),
    ),
    ...countsOf(writes.map(({ write }) => write)),
  }
}

/** Turns a violation into `unknown`. */
function withDoubt(verdict: Verdict, doubt: string): Verdict {
  const { why, operations, open } = verdict
  return verdict.verdict === 'invalid' ? { verdict: 'unknown', why: `${why}. ${doubt}`, witness: [], operations, open } : verdict
}

/** `describeFate` says what became of this many missing writes. */
function checkListed(writes: readonly ListedWrite[], evidence: Evidence, describeFate: (count: number) => string): Verdict {
  const counts = countsOf(writes.map(({ write }) => write))
  const acknowledged = writes.filter(({ write }) => write.outcome === 'ok')
  if (acknowledged.length === 0) return { ...(findUnclear(writes) ?? undecided(describeNoAcknowledgement(writes))), ...counts }
  const missing = acknowledged.filter(isLost)
  const [first] = missing
  const all = plural(acknowledged.length, 'acknowledged write')
  if (first?.read === undefined) {
    const absent = writes.filter(({ count }) => count === 0)
    return { ...(findUnread(acknowledged) ?? findUnclear(absent) ?? valid(`${all}, all there`)), ...counts }
  }
  const doubt = doubtAboutAbsence(factsOf(first.read), evidence, missing.length < acknowledged.length)
  if (doubt !== null) return { ...undecided(`the read lacks ${missing.length} of ${all}, but ${doubt}`), ...counts }
  const { id, write, read } = first
  const answer = read.completion?.facts?.answer
  const why = [
    `${missing.length} of ${all} ${describeFate(missing.length)}`,
    `${describeWrite(id, write)}, but the read ${describeRead(read)} lacks it${answer === undefined ? '' : `, and lists no id at all: ${answer}`}`,
  ].join(': ')
  return { ...invalid(why, [write, abridged(read, [])]), missed: true, ...counts }
}

export function checkNoDuplicates(writes: readonly ListedWrite[], evidence: Evidence): Verdict {
  return { ...judgeDuplicates(writes, evidence), ...countsOf(writes.map(({ write }) => write)) }
}

function judgeDuplicates(writes: readonly ListedWrite[], evidence: Evidence): Judgement {
  const listed = writes.filter(({ count }) => count > 0)
  const read = listed[0]?.read
  if (writes.length === 0) return undecided('no write was sent, so there is nothing to check')
  if (read === undefined) {
    const doubt = doubtAboutAbsence(factsOf(writes[0]?.read), evidence, true)
    return findUnread(writes) ?? undecided(`the last read lists none of the writes${doubt === null ? '' : `; ${doubt}`}`)
  }
  const facts = factsOf(read)
  // New rows shift the others from one page to the next, where the read meets them again.
  const moving = (facts.pages ?? 1) === 1 ? null : findUnread(writes)
  if (moving !== null) return moving
  const repeated = listed.filter(({ count }) => count > 1)
  const [first] = repeated
  if (first !== undefined) {
    const { id, write, count } = first
    // The earliest write, or else the majority, shows how often one record names its id.
    const isOncePerRecord = first !== listed[0] || 2 * repeated.length < listed.length
    if (facts.inferred !== undefined && !isOncePerRecord)
      return undecided(`the read lists even the first write ${count} times, so its format may simply repeat each id; ${idsAdvice(facts)}`)
    const why = `${repeated.length} of ${plural(writes.length, 'write')} ${repeated.length === 1 ? 'was' : 'were'} applied more than once`
    const shown = [write, abridged(read, Array(count).fill(id))]
    return invalid(`${why}: ${describeWrite(id, write)}, and the read ${describeRead(read)} lists it ${count} times`, shown)
  }
  const doubt = doubtAboutRecords(facts) ?? doubtAboutAbsence(facts, evidence, true)
  return findUnread(writes) ?? (doubt === null ? valid(`${plural(writes.length, 'write')}, none listed twice`) : undecided(doubt))
}

function describeNoAcknowledgement([first]: readonly ListedWrite[]): string {
  const why = 'no write was acknowledged, so none could be lost'
  const { error, facts } = first?.write.completion ?? {}
  if (facts?.answer === undefined) return why
  const got = `${why}; the first got ${error} (${facts.answer})`
  return /^http-[45]/.test(error ?? '') ? got : `${got}. If that answer means success, correct the success line under "write:"`
}

function findUnclear(writes: readonly ListedWrite[]): Judgement | null {
  const doubt = writes.map(({ write }) => doubtAboutSuccess(write.completion)).find((text) => text !== null)
  return doubt === undefined ? null : undecided(doubt)
}

function findUnread(writes: readonly ListedWrite[]): Judgement | null {
  const unread = writes.filter((write) => !isCovered(write)).length
  return unread === 0
    ? null
    : undecided(`no later read was answered, so the check could not verify ${unread} of ${plural(writes.length, 'write')}`)
}

function describeWrite(id: string, { invoke, completion, outcome }: HistoryOperation): string {
  const end = outcome === 'ok' ? `${completion?.node} acknowledged` : 'its outcome was unknown'
  return `${clientNameOf(invoke)} wrote ${id} (${end} at ${formatHistoryTime((completion ?? invoke).time)})`
}

function describeRead({ invoke, completion }: HistoryOperation): string {
  const where = completion?.facts?.source === 'command' ? 'by the command' : `at ${completion?.node}`
  return `${where} at ${formatHistoryTime(invoke.time)}`
}

/** Returns the read with only the ids that matter, since a verdict with its witness is stored and shown. */
function abridged(read: HistoryOperation, ids: readonly string[]): HistoryOperation {
  const facts = { ...read.completion?.facts, abridged: `${ids.length} of ${idsOf(read).length} ids are shown` }
  return read.completion === null ? read : { ...read, completion: { ...read.completion, value: ids, facts } }
}
