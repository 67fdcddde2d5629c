/** Runs a history checker or a live cluster check, and adds what the run itself left out, such as the end of a truncated history. */

import { availableChecker, RESPONSE_DEADLINE_NS } from '../../checkers/availability.ts'
import { checkCatalog } from '../../checkers/catalog.ts'
import type { CheckContext, CheckSpec, Verdict } from '../../checkers/checker.ts'
import { coverageOf, joinEvidence } from '../../checkers/evidence.ts'
import { judgeEach, VACUOUS } from '../../checkers/judgement.ts'
import { nothingJudged, withLeftOut } from '../../checkers/scope.ts'
import { storeOfOperation } from '../../checkers/subhistory-check.ts'
import { TRANSACTIONS } from '../../checkers/transactions/recorded/check-specs.ts'
import type { VerdictCaveat } from '../../drivers/driver.ts'
import { countEarlierWrites, EARLIER_RUN_CLIENT } from '../../history/earlier-run-writes.ts'
import type { EventColumns } from '../../history/event-columns.ts'
import { countFinalReads, hasAcknowledgedOperation } from '../../history/final-reads.ts'
import { whyNothingToJudge } from '../../language/check-applicability.ts'
import { NO_DUPLICATES, NOTHING_LOST, READ_RECOVERS, WORK_COMPLETES, WRITE } from '../../models/id-workload.ts'
import { modeStores } from '../../models/mode-stores.ts'
import { operationsOf, storeOf } from '../../models/operations.ts'
import type { InvariantRow } from '../../protocol/display-types.ts'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { HttpWorkload, ModeCheck } from '../../protocol/mode.ts'
import { finalChecksOf, INVARIANTS_CHECK, liveChecksOf, WORKLOAD_CHECK } from '../../protocol/mode-checks.ts'
import { isOwnOperation } from '../../protocol/mode-commands.ts'
import type { ModeStore } from '../../protocol/mode-specific-store.ts'
import { UsageError } from '../../util/usage-error.ts'
import { judgeWithFinalDrain } from '../checks/final-drain.ts'
import { judgeAfterFinalReads } from '../checks/final-reads.ts'
import { findModeCheck, runModeCheck } from '../checks/mode-checks.ts'
import { storesUsedByTransactions } from '../checks/transaction-writes.ts'
import { describeOutOfScope, judgeScope, SCOPE_CHECK } from '../checks/unjudged-kinds.ts'
import type { CheckPolicy } from '../run/check-policy.ts'
import { CHECK_LIMITS, checkInThread } from '../run/checking/checker-thread.ts'
import type { TimedVerdict } from '../run/checking/unchecked-operations.ts'
import { oldestOpenNs } from '../run/history-queries.ts'
import { withUnknownInitialValues } from '../run/resume/unknown-initial-values.ts'
import type { Run } from '../run/run.ts'
import { listRequests } from './figures/requests.ts'
import { UNSENT } from './value-range.ts'

/** Returns the names of the mode's checks that apply to the operations in the history. An empty history gets the key-value checks. */
export function checksInUse(run: Run): readonly string[] {
  const history = run.history.settle()
  const usedStores = new Set<string>()
  for (let at = 0; at < history.length; at++)
    if (history.clientAt(at) !== EARLIER_RUN_CLIENT && history.dataKeyAt(at) !== null && !history.isInTransactionAt(at))
      usedStores.add(storeOfOperation(history.fAt(at)))
  if (run.mode.data?.transactions !== undefined) for (const store of storesUsedByTransactions(history)) usedStores.add(store)
  // Do not default to the key-value checkers if the history has only protocol-defined operations, which they cannot check.
  const hasOwn = history.length > 0 && isOwnOperation(run.mode, history.fAt(0))
  const http = run.mode.data?.http
  if (usedStores.size === 0 && !hasOwn && http === undefined) usedStores.add('keys')
  const judgesHttp = http !== undefined && (usedStores.size === 0 || hasHttpWrites(history))
  const names = finalChecksOf(run.mode).filter((name) => {
    // The invariants are in use once the lab has tried to judge one, even in vain.
    if (name === INVARIANTS_CHECK) return run.sceneTracker.modeInvariants.some(({ holds, skipped }) => holds !== null || skipped)
    if (findModeCheck(run, name) !== undefined || (judgesHttp && name === NOTHING_LOST)) return true
    if (http !== undefined && name === NO_DUPLICATES) return judgesHttp && http.read?.hasId === false
    if (http !== undefined && name === WORK_COMPLETES) return judgesHttp && http.hasWorker === true
    if (http !== undefined && name === READ_RECOVERS) return run.application.state.reads.unrecovered !== undefined
    const store = checkCatalog.get(name)?.of
    return store === undefined || usedStores.has(store)
  })
  return judgeScope(run.mode, history) === null ? names : [...names, SCOPE_CHECK]
}

export function hasNoRequest({ history }: Run): boolean {
  return history.events().length === 0
}

/** Writes over HTTP are judged even if all of them failed, since they may have had an effect. */
export function hasNoAcknowledgedRequest({ history }: Run): boolean {
  return !hasAcknowledgedOperation(history.events()) && !hasHttpWrites(history.events())
}

function hasHttpWrites(history: EventColumns): boolean {
  return history.count('invoke', (at) => history.fAt(at) === WRITE) > 0
}

/** Describes what the final checks do not cover by design, one clause each. A lab's result shows them, whatever its verdicts. */
export function outOfScopeOf(run: Run): readonly string[] {
  const { mode, history } = run
  if (hasNoRequest(run)) return ['the history: the lab sent no request, so there is nothing to check']
  if (hasNoAcknowledgedRequest(run)) return ['the history: no request was acknowledged, so there is nothing to check']
  return [
    ...describeOutOfScope(mode, history.events()),
    ...(run.record.recovery.isUnhealthy ? ['any data that the cluster no longer serves: it did not recover'] : []),
    ...(mode.data?.http?.read?.hasId === true
      ? ['writes that were applied twice: the read request fetches only one id, so it cannot find duplicates']
      : []),
  ]
}

/** Runs the named check. Rejects with UsageError if it does not exist. */
export async function runCheck(run: Run, name: string, policy: CheckPolicy): Promise<Verdict> {
  if (name === availableChecker.name) await awaitOpenOperations(run)
  const checked = await judge(run, name, policy)
  const judged = withCaveat(weigh(run, name, checked.verdict), (await run.driver.verdictCaveat?.()) ?? null)
  const verdict = judged.verdict === 'invalid' ? await explainViolation(run, name, { ...checked, verdict: judged }) : judged
  run.record.checked.set(name, { ...checked, verdict })
  run.events.emit('check', undefined, { name, verdict })
  return verdict
}

/** Compares the evidence of a pass with the last change. A repair takes nothing from what the operations before it have shown. */
function weigh(run: Run, name: string, verdict: Verdict): Verdict {
  const { changes } = run.record
  if (verdict.verdict !== 'valid') return verdict
  if (name === availableChecker.name && hasUndecidedRequest(run)) return withLeftOut(verdict, [UNSENT])
  const change = name === INVARIANTS_CHECK ? changes.last : changes.lastDisturbance
  switch (coverageOf(verdict.evidence, change)) {
    case 'none':
      return { ...withLeftOut(verdict, [`"${name}" had nothing to judge`]), kind: VACUOUS }
    case 'stale':
      return { ...verdict, notJudged: `nothing was judged after "${change?.text}"` }
    case 'current':
      return verdict
  }
}

/** Whether a request was never sent, or so late that its answer would not have come in time. The history shows neither. */
function hasUndecidedRequest({ history, load: { schedule } }: Run): boolean {
  if (schedule.wasPunctual) return false
  const requests = listRequests(history.writtenEvents(), schedule, 0)
  return requests.some(({ state, dueNs, sentNs, endNs }) => state === 'unsent' || (dueNs < sentNs && endNs - dueNs > RESPONSE_DEADLINE_NS))
}

const OPEN_OPERATIONS_POLL_MS = 50

/** Waits until each operation that is open now has ended or is late, since `available` cannot judge it before. */
async function awaitOpenOperations({ clock, history, ending }: Run): Promise<void> {
  const askedNs = clock.nowNs()
  const isUndecided = (): boolean => {
    const oldestNs = oldestOpenNs(history.events(), askedNs - RESPONSE_DEADLINE_NS)
    return (oldestNs <= askedNs || history.recorder.completeUpToNs < askedNs) && clock.nowNs() <= askedNs + RESPONSE_DEADLINE_NS
  }
  while (clock.speed > 0 && !ending.aborted && isUndecided()) await clock.delay(OPEN_OPERATIONS_POLL_MS, ending)
}

export async function explainViolation(
  { options, record: { timeline }, history, sceneTracker }: Run,
  name: string,
  { verdict, atNs }: TimedVerdict,
): Promise<Verdict> {
  // A session may end right after its check, and the report needs the witness's last messages.
  await sceneTracker.catchUp()
  // The application itself may have lost a write, so no setting of the servers can be blamed.
  if (options.mode.data?.http !== undefined && verdict.witness.some(({ f }) => f === WRITE)) return verdict
  const { withResponsible } = await import('../run/checking/responsible-setting.ts')
  return withResponsible(verdict, name, { options, timeline, atNs, faults: history.recorder.faults() })
}

/** Like `runCheck`, but the verdict does not become a result of the run. */
export async function judgeUnrecorded(run: Run, name: string, policy: CheckPolicy): Promise<Verdict> {
  return (await judge(run, name, policy)).verdict
}

/**
 * Judges the operations that the history has, without the final reads. The verdict does not become a result of the run. Returns null for a
 * check that has to ask the cluster.
 */
export async function judgeWithoutReads(run: Run, name: string): Promise<Verdict | null> {
  const { data, checks } = run.mode
  const checker = checkCatalog.get(name)
  const asksCluster = data?.http !== undefined || checks.includes(WORKLOAD_CHECK) || findModeCheck(run, name) !== undefined
  if (checker === undefined || asksCluster || (data?.whyUncheckable?.(name) ?? null) !== null) return null
  return (await judgeHistory(run, checker)).verdict
}

async function judge(run: Run, name: string, policy: CheckPolicy): Promise<TimedVerdict> {
  const http = [NOTHING_LOST, NO_DUPLICATES, WORK_COMPLETES, READ_RECOVERS].includes(name) ? run.mode.data?.http : undefined
  const why = http === undefined ? (run.mode.data?.whyUncheckable?.(name) ?? null) : null
  if (why !== null) return { atNs: run.clock.nowNs(), verdict: nothingJudged(why) }
  const own = findModeCheck(run, name)
  if (own?.reads === 'states') return { atNs: run.clock.nowNs(), verdict: await runModeCheck(run, own) }
  if (name === INVARIANTS_CHECK && run.mode.observers?.createInvariantWatch !== undefined) return judgeInvariants(run)
  const { atNs, verdict } = await (http !== undefined
    ? judgeWithHttp(run, http, name, policy)
    : own === undefined
      ? judgeRecorded(run, name, policy)
      : judgeByOwnRules(run, own, policy))
  return { atNs, verdict: withLeftOut(verdict, run.history.recorder.full ? [TRUNCATED] : []) }
}

const TRUNCATED = 'the history reached its size limit, so later operations were not recorded'

/** `nothing-lost` covers both the writes over HTTP and those that went straight to the servers. */
async function judgeWithHttp(run: Run, http: HttpWorkload, name: string, policy: CheckPolicy): Promise<TimedVerdict> {
  const history = run.history.settle()
  const isKeyWrite = (at: number): boolean => history.isDataAt(at) && storeOf(history.fAt(at)) === 'keys'
  const hasKeyWrites = history.count('ok', isKeyWrite) > 0 || [...storesUsedByTransactions(history)].includes('keys')
  const direct = name === NOTHING_LOST && hasKeyWrites ? await judgeRecorded(run, name, policy) : null
  if (direct !== null && (direct.verdict.verdict === 'invalid' || !hasHttpWrites(history))) return direct
  const listed = await (await import('../application/listed-write-checks.ts')).judgeListedWrites(run, http, name, policy)
  if (direct === null || listed.verdict.verdict !== 'valid') return listed
  const [a, b] = [listed.verdict, direct.verdict]
  const counts = { operations: a.operations + b.operations, open: a.open + b.open, evidence: joinEvidence([a.evidence, b.evidence]) }
  const { notRuledOut } = judgeEach([a, b], (each) => each)
  return { ...direct, verdict: { ...b, why: `${a.why}; ${b.why}`, ...(notRuledOut !== undefined && { notRuledOut }), ...counts } }
}

async function judgeByOwnRules(run: Run, check: ModeCheck, policy: CheckPolicy): Promise<TimedVerdict> {
  if (check.reads !== 'history') return { verdict: await runModeCheck(run, check), atNs: run.clock.nowNs() }
  return judgeAfterFinalReads(run, { wantsReads: 'unread-keys', policy }, async () => ({
    atNs: run.clock.nowNs(),
    verdict: hasAcknowledgedOperation(run.history.settle()) ? await runModeCheck(run, check) : emptyHistoryVerdict(check.name),
  }))
}

async function judgeRecorded(run: Run, name: string, policy: CheckPolicy): Promise<TimedVerdict> {
  const unaccounted = name === SCOPE_CHECK ? judgeScope(run.mode, run.history.settle()) : null
  if (unaccounted !== null) return { atNs: run.clock.nowNs(), verdict: unaccounted }
  if (run.mode.checks.includes(WORKLOAD_CHECK) && (name === WORKLOAD_CHECK || checkCatalog.get(name)?.of !== undefined))
    return (await import('../checks/maelstrom/live-check.ts')).checkWorkload(run, name)
  const checker = findChecker(run, name)
  return judgeWithFinalDrain(run, checker, policy, () =>
    judgeAfterFinalReads(run, { ...checker, policy }, () => judgeHistory(run, checker)),
  )
}

async function judgeInvariants(run: Run): Promise<TimedVerdict> {
  const { sceneTracker, clock } = run
  await sceneTracker.pollInvariants()
  const rows = sceneTracker.modeInvariants
  const broken = rows.find(({ holds }) => holds === false)
  const held = rows.filter(({ holds, skipped }) => holds === true && skipped === undefined).length
  const skipped = rows.flatMap(({ name, skipped }) => (skipped === undefined ? [] : [`the rule "${name}" was not checked: ${skipped.why}`]))
  // A built-in invariant has nothing to judge until its situation occurs, such as a rollback. That leaves nothing out.
  const idle = rows.flatMap(({ name, holds, skipped }) => (holds === null && skipped === undefined ? [`"${name}"`] : []))
  const scope = idle.length === 0 ? '"splitbrain sim" checks every step' : `only "splitbrain sim" checks ${idle.join(', ')}`
  const summary = `${held} of ${rows.length} rules held in the sampled states; ${scope}`
  const counts = { witness: [], operations: 0, open: 0, evidence: sceneTracker.invariantEvidence }
  const verdict: Verdict =
    broken === undefined
      ? { verdict: held > 0 ? 'valid' : 'unknown', why: summary, ...counts }
      : { verdict: 'invalid', kind: broken.name, why: `${broken.name}: ${broken.why}`, ...counts, ...blamedSettingOf(broken, run) }
  return { atNs: clock.nowNs(), verdict: withLeftOut(verdict, skipped) }
}

/** A setting that `set` has changed is not blamed, since the rule does not know which value was in force. */
function blamedSettingOf({ details }: InvariantRow, { options, record }: Run): Pick<Verdict, 'responsible'> {
  if (details?.blamed === undefined) return {}
  const { setting, effect } = details.blamed
  const initial = options.settings[setting]
  const hasChanged = record.settingChanges.some(({ name, value }) => name === setting && value !== initial)
  return hasChanged ? {} : { responsible: { name: `${setting}: ${initial}`, effect } }
}

async function judgeHistory(run: Run, checker: CheckSpec): Promise<TimedVerdict> {
  const { name } = checker
  const modeStore = modeStores.find((store) => store.name === checker.of)
  const atNs = run.clock.nowNs()
  const history = run.history.settle()
  const acknowledged = hasAcknowledgedOperation(history)
  const scene = checker.wantsScene === true ? { scene: await checkerSceneOf(run, atNs) } : {}
  const judged = acknowledged
    ? withUnknownInitialValues(
        await checkInThread({ path: run.history.path, checker: name, limits: CHECK_LIMITS, ...scene }),
        run.record.knownInitialKeys,
      )
    : emptyHistoryVerdict(name)
  if (checker.wantsReads === undefined || checker.of === TRANSACTIONS) return { atNs, verdict: judged }
  const store = modeStore ?? (checker.of === 'queues' ? QUEUES : KEYS)
  const reads = checker.drains === 'queues' ? operationsOf('queues') : [store.readAllOperation]
  return { atNs, verdict: withOperationBreakdown(judged, history, store.name, reads) }
}

type FinalReadSpec = Pick<ModeStore, 'name' | 'readAllOperation'>
const KEYS: FinalReadSpec = { name: 'keys', readAllOperation: 'get' }
const QUEUES: FinalReadSpec = { name: 'queues', readAllOperation: 'queue' }

/** Adds to a `valid` verdict how many of its operations were the lab's own: final reads, and writes from an earlier run. */
function withOperationBreakdown(verdict: Verdict, history: EventColumns, store: string, readOperations: readonly string[]): Verdict {
  const reads = readOperations.reduce((sum, f) => sum + countFinalReads(history, 'ok', f), 0)
  const earlier = countEarlierWrites(history, (write) => storeOfOperation(write) === store)
  if (verdict.verdict !== 'valid' || reads + earlier === 0) return verdict
  const userOperations = Math.max(0, verdict.operations - reads - earlier)
  const counts = [`${userOperations} client operation${userOperations === 1 ? '' : 's'}`]
  if (earlier > 0) counts.push(`${earlier} value${earlier === 1 ? '' : 's'} of the earlier run`)
  if (reads > 0) counts.push(`${reads} last read${reads === 1 ? '' : 's'} by the checker`)
  return { ...verdict, why: `${verdict.why} (${counts.slice(0, -1).join(', ')}, and ${counts.at(-1)})` }
}

async function checkerSceneOf({ network, settings }: Run, atNs: number): Promise<CheckContext> {
  const links = Object.entries(await network.delays()).filter(([link]) => link.split('>').every(isNode))
  const newest = links.flatMap(([, stretches]) => stretches.at(-1) ?? [])
  const sinceMs = newest.reduce((latest, stretch) => Math.max(latest, stretch.sinceMs), 0)
  return { atNs, settings, delays: { sinceMs, samplesMs: newest.flatMap(({ delaysMs }) => delaysMs) } }
}

function findChecker({ mode }: Run, name: string): CheckSpec {
  const checker = checkCatalog.get(name)
  const why = whyNothingToJudge(mode, name, checker?.of)
  if (why !== null) throw new UsageError(why)
  if (checker !== undefined) return checker
  const names = [...liveChecksOf(mode).map((spec) => spec.name), ...checkCatalog.keys()]
  throw new UsageError(`there is no checker ${name}. Available checkers: ${names.join(', ')}`)
}

function emptyHistoryVerdict(name: string): Verdict {
  return { ...nothingJudged(`no operation was acknowledged, so "${name}" has nothing to check`), kind: VACUOUS }
}

/**
 * Weakens a verdict by what the driver knows about the run: traffic that no fault could reach, or servers that had not settled.
 * A violation stands whatever the caveat, since the clients did observe it.
 */
export function withCaveat(verdict: Verdict, caveat: VerdictCaveat | null): Verdict {
  if (caveat === null) return verdict
  const noted = { ...verdict, why: `${verdict.why}; note: ${caveat.text}` }
  return caveat.voidsValid ? withLeftOut(verdict.verdict === 'invalid' ? noted : verdict, [caveat.text]) : noted
}
