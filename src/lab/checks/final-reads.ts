/**
 * The final reads: before a check the lab reads what was written, since a checker cannot detect the loss of a write that is never read.
 * The procedure is the same for all drivers. `ModeData.finalReads` says which nodes to ask, and `Driver.settle` when.
 */

import type { CheckSpec, Verdict } from '../../checkers/checker.ts'
import { withLeftOut } from '../../checkers/scope.ts'
import { isFinalRead } from '../../history/final-reads.ts'
import { modeStores } from '../../models/mode-stores.ts'
import { assert } from '../../protocol/assert.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { FinalReadScope } from '../../protocol/mode.ts'
import { judgeMissedWrite } from '../../verdict/missed-write.ts'
import { abortableDelay } from '../context/command-context.ts'
import type { CheckPolicy } from '../run/check-policy.ts'
import { type ReadPlan, type ReadResult, readInRounds } from '../run/checking/final-read-rounds.ts'
import type { TimedVerdict } from '../run/checking/unchecked-operations.ts'
import type { Run } from '../run/run.ts'
import { type Disagreement, describeGaps, findDisagreement } from './final-read-findings.ts'
import { unreadKeys, usedObjects, usedQueues, writtenKeys } from './final-read-keys.ts'
import { checkReplicasConverge, checkRetryAdvice, LIVE_POLL_MS } from './mode-checks.ts'
import { drainQueues } from './queue-drain.ts'
import { missedReadDemands } from './recovery/demands.ts'
import { awaitRecovery, canAwaitRecovery, recoveryMs } from './recovery/recovery-wait.ts'

/** How long a node may lack a write that another has, with no fault in force, before the write counts as lost there. */
const CATCH_UP_MS = 10_000
/** A node may serve the lab's probes, and still fail some of the reads that follow. */
const MAX_ATTEMPTS = 3
const DRAIN_PAUSE_MS = 1_000
/** A shorter wait is not announced. */
const SILENT_WAIT_MS = 1_000

type ReadWish = Pick<CheckSpec, 'wantsReads' | 'of'> & { readonly policy: CheckPolicy }
type Judge = () => Promise<TimedVerdict>

interface Attempt {
  readonly checked: TimedVerdict
  /** The nodes whose answers the verdict is about. */
  readonly judged: readonly EndpointId[]
  readonly disagreement: Disagreement | null
  /** Null if there was nothing to read. */
  readonly reads: ReadResult | null
}

/** Performs the final reads that a check asks for, and then calls `judge`, which checks the history as it is. It may do both again. */
export async function judgeAfterFinalReads(run: Run, wish: ReadWish, judge: Judge): Promise<TimedVerdict> {
  if (wish.wantsReads === undefined) return judge()
  const unsettled = await settle(run)
  const checked = await (wish.wantsReads === 'every-message'
    ? drainAndJudge(run, wish.policy, judge, unsettled)
    : judgeReads(run, wish, judge, unsettled))
  const leftOut =
    unsettled === null || checked.verdict.why.includes(unsettled) ? [] : [`the last reads may have come too early: the lab ${unsettled}`]
  return { ...checked, verdict: withLeftOut(checked.verdict, leftOut) }
}

async function judgeReads(run: Run, wish: ReadWish, judge: Judge, unsettled: string | null): Promise<TimedVerdict> {
  const attempt = (): Promise<Attempt> => readAndJudge(run, wish, judge)
  const first = await (unsettled === null ? outlastRecovery(run, wish.policy, attempt) : attempt())
  return first.checked.verdict.missed === true ? judgeMiss(run, first, unsettled, attempt) : first.checked
}

/** At the end of a lab, waits for the nodes and keys that have not served their reads, and then judges what they return. */
async function outlastRecovery(run: Run, policy: CheckPolicy, attempt: () => Promise<Attempt>): Promise<Attempt> {
  const fromNs = run.clock.nowNs()
  for (let attempts = 1; ; attempts++) {
    const last = await attempt()
    const isDecided = last.checked.verdict.verdict === 'invalid' && last.checked.verdict.missed !== true
    if (last.reads === null || isDecided || attempts === MAX_ATTEMPTS || !canAwaitRecovery(run, policy)) return last
    const demands = missedReadDemands(run, last.reads)
    if (demands.length === 0 || !(await awaitRecovery(run, demands, fromNs))) return last
  }
}

/** A missing message may be on its way back from a consumer that has gone, so the drain is repeated for some time. */
async function drainAndJudge(run: Run, policy: CheckPolicy, judge: Judge, unsettled: string | null): Promise<TimedVerdict> {
  const mayDrain = policy !== 'history-only'
  let endNs: number | undefined
  for (;;) {
    const gap = mayDrain ? await drainQueues(run) : null
    const checked = await judge()
    if (checked.verdict.missed !== true) return checked
    endNs ??= run.clock.nowNs() + CATCH_UP_MS * run.options.patience * 1e6
    const advice = checkRetryAdvice(run)
    if (advice !== null || !mayDrain || run.ending.aborted || run.clock.nowNs() >= endNs) {
      const doubt = advice ?? gap ?? (unsettled === null ? null : `the lab ${unsettled}`)
      return doubt === null ? checked : { ...checked, verdict: unknownUntil(`a message may still arrive: ${doubt}`, checked.verdict) }
    }
    await abortableDelay(DRAIN_PAUSE_MS, run.ending)
  }
}

/** Tells the user why a check takes its time. The screen shows `waitsFor` in the row of the waiting command. */
export function announceWait(run: Run, waitsFor: string): void {
  run.events.emit('note', `the check waits for ${waitsFor}`, { waitsFor })
}

/** Waits until the final reads may begin. Returns null, or the reason why the nodes have not settled. */
export async function settle(run: Run): Promise<string | null> {
  // A read at a primary that is about to be demoted would show writes that are lost a moment later. Under a fault nothing can settle.
  if (run.driver.settle === undefined || run.faults().length > 0) return null
  const timer = setTimeout(() => announceWait(run, 'the servers to settle'), SILENT_WAIT_MS)
  return run.driver.settle(run.ending).finally(() => clearTimeout(timer))
}

function scopeOf(run: Run): FinalReadScope | undefined {
  const scope = run.mode.data?.finalReads
  return scope?.mayIgnoreReads === true && run.faults().length > 0 ? undefined : scope
}

/** At the end of a lab, the reads are not repeated for longer than the recovery time, and not at all once that has run out. */
function retryMsOf(run: Run, policy: CheckPolicy): number | undefined {
  if (run.record.recovery.failure !== null) return 0
  return canAwaitRecovery(run, policy) ? recoveryMs(run) : undefined
}

function planOf(run: Run, { wantsReads, of, policy }: ReadWish): ReadPlan {
  const history = run.history.settle()
  const common = { scope: scopeOf(run), record: run.operate.bind(run), retryMs: retryMsOf(run, policy) }
  const fixed = (f: string, keys: readonly string[]): ReadPlan => ({ ...common, f, keysAt: () => keys })
  const store = modeStores.find(({ name }) => name === of)
  if (store !== undefined) return fixed(store.readAllOperation, usedObjects(history, store))
  if (wantsReads === 'every-queue') return fixed('queue', usedQueues(history))
  if (wantsReads !== 'unread-keys') return fixed('get', writtenKeys(history))
  // An earlier read says nothing about another node, nor about a node that has restarted since. Under a fault no other may be possible.
  const sinceNs = run.history.recorder.faults().at(-1)?.time ?? 0
  if (common.scope === undefined || run.faults().length > 0) return fixed('get', unreadKeys(history))
  return { ...common, f: 'get', keysAt: (node) => (node === undefined ? writtenKeys(history) : unreadKeys(history, { node, sinceNs })) }
}

async function readAndJudge(run: Run, wish: ReadWish, judge: Judge): Promise<Attempt> {
  const plan = planOf(run, wish)
  if (wish.policy === 'history-only' || !run.mode.operations.includes(plan.f) || plan.keysAt(undefined).length === 0)
    return { checked: withGaps(run, await judge(), []), judged: [], disagreement: null, reads: null }
  let reads = await readInRounds(run, plan)
  if (wish.wantsReads === 'every-key-twice' && reads.unanswered.length === 0) reads = await readInRounds(run, plan)
  const disagreement = findDisagreement(reads)
  if (disagreement === null || wish.wantsReads !== 'every-key') {
    const judged = reads.copies.flatMap(({ target, answers }) => (target !== undefined && answers.size > 0 ? [target] : []))
    return { checked: withGaps(run, await judge(), [reads], disagreement), judged, disagreement, reads }
  }
  // These checkers judge only the last read of a key. So each of the differing copies is read last once, and judged.
  const attempts: Attempt[] = []
  for (const nodes of disagreement.groups) {
    const again = await readInRounds(run, { ...plan, only: nodes[0], keysAt: () => disagreement.keysAt(nodes[0]) })
    const attempt = { checked: withGaps(run, await judge(), [reads, again], disagreement), judged: nodes, disagreement, reads }
    if (attempt.checked.verdict.verdict === 'invalid') return attempt
    attempts.push(attempt)
  }
  return attempts.reduce((worst, attempt) => (worst.checked.verdict.verdict === 'valid' ? attempt : worst))
}

/** Adds to a verdict what could not be read, and what the user can do about it. */
function withGaps(run: Run, checked: TimedVerdict, reads: readonly ReadResult[], disagreement: Disagreement | null = null): TimedVerdict {
  const readers = run.record.recovery.baseline?.get('get') ?? 0
  const mayIgnoreReads = run.mode.data?.finalReads?.mayIgnoreReads === true || (readers > 0 && readers < run.options.nodes)
  const { leftOut, notes } = describeGaps(reads, { excusesSilence: run.faults().length > 0 || mayIgnoreReads })
  const found = checked.verdict
  if (found.verdict === 'invalid' && disagreement !== null) notes.push(disagreement.text)
  const verdict = { ...withLeftOut(found, leftOut), ...(notes.length > 0 && { notes: [...(found.notes ?? []), ...notes] }) }
  // A running load keeps adding writes that no read has covered.
  const isRetryUseful = verdict.verdict === 'unknown' && (leftOut.length > 0 || (run.load.running && verdict.operations > 0))
  const advice = isRetryUseful ? checkRetryAdvice(run) : null
  if (advice === null) return { ...checked, verdict }
  // If the checker has named the gap itself, the advice explains it well enough.
  return { ...checked, verdict: { ...verdict, why: `${found.verdict === 'unknown' ? found.why : verdict.why}; ${advice}` } }
}

/** A final read has missed an acknowledged write. Fetches the evidence that decides whether it is lost. */
async function judgeMiss(run: Run, first: Attempt, unsettled: string | null, repeat: () => Promise<Attempt>): Promise<TimedVerdict> {
  const { checked, judged, disagreement, reads } = first
  const undecided = (reason: string): TimedVerdict => ({ ...checked, verdict: unknownUntil(reason, checked.verdict) })
  const convergence = await checkReplicasConverge(run)
  if (convergence?.verdict === 'valid') return (await repeat()).checked
  if (convergence?.verdict === 'unknown') return undecided(`${UNREACHED_COPY}: ${convergence.why}`)
  const [scope, advice, { leader }] = [scopeOf(run), checkRetryAdvice(run), run.summary()]
  const read = checked.verdict.witness.at(-1)
  const ruling = judgeMissedWrite({
    scope: scope === undefined ? null : scope.nodes === 'leader' ? 'leader' : 'several',
    isClientsRead: read !== undefined && !isFinalRead(read) && read.node !== leader,
    mayLackFinalRead: (reads?.unanswered.length ?? 0) > 0 || run.load.running,
    isDisturbed: advice !== null,
    isUnsettled: unsettled !== null,
    isMissingAtLeader: leader !== null && judged.includes(leader),
    nodesDiffer: disagreement !== null,
    hasReadAllNodes: judged.length >= run.cluster.ids.length,
  })
  switch (ruling) {
    case 'lost':
      return checked
    case 'elsewhere':
      return undecided(`${UNREACHED_COPY}: ${advice ?? 'the last reads got no answer'}`)
    case 'under-way':
      return undecided(`a write is missing from a read, but may still arrive: ${advice ?? `the lab ${unsettled}`}`)
    case 'needs-agreement':
      return judgeAfterAgreement(run, first, repeat)
  }
}

async function judgeAfterAgreement(run: Run, { checked, disagreement }: Attempt, repeat: () => Promise<Attempt>): Promise<TimedVerdict> {
  assert(disagreement !== null, 'only nodes that differ are awaited')
  const hasAgreed = await awaitAgreement(run, disagreement)
  if (run.ending.aborted) return { ...checked, verdict: unknownUntil('the run ended before all nodes had the same data', checked.verdict) }
  const last = (await repeat()).checked
  if (hasAgreed || last.verdict.missed !== true) return last
  const waited = `unchanged after ${((CATCH_UP_MS * run.options.patience) / 1000).toFixed(1)} s`
  return { ...last, verdict: { ...last.verdict, why: `${last.verdict.why}; ${waited}` } }
}

const UNREACHED_COPY = 'a missing write may be on a replica that the read did not reach'

export function unknownUntil(reason: string, { why, operations, open, leftOut }: Verdict): Verdict {
  return { verdict: 'unknown', why: `${reason}. The result so far: ${why}`, witness: [], operations, open, ...(leftOut && { leftOut }) }
}

/** Polls the keys on which the nodes differ, without recording the reads. Returns whether the nodes have come to agree. */
async function awaitAgreement(run: Run, { keys, text }: Disagreement): Promise<boolean> {
  announceWait(run, `equal answers, because ${text}`)
  const endNs = run.clock.nowNs() + CATCH_UP_MS * run.options.patience * 1e6
  while (run.clock.nowNs() < endNs && !run.ending.aborted) {
    await abortableDelay(LIVE_POLL_MS, run.ending)
    if (findDisagreement(await readInRounds(run, { f: 'get', scope: scopeOf(run), keysAt: () => keys })) === null) return true
  }
  return false
}
