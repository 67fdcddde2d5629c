/** Runs a mode's own checks: the safety part at once, and the liveness part by polling, since convergence takes time. */

import type { Verdict } from '../../checkers/checker.ts'
import { evidenceOf } from '../../checkers/evidence.ts'
import { nothingJudged } from '../../checkers/scope.ts'
import { type Judge, type Judgement, liveChecksOf, type ModeCheck, type ModeOperation, ownChecksOf } from '../../protocol/mode-checks.ts'
import { abortableDelay } from '../context/command-context.ts'
import { clusterPortOf } from '../run/cluster-inspector.ts'
import type { Run } from '../run/run.ts'
import { modeOperationsOf } from './mode-operations.ts'

/** Each poll queries every node, so checks are polled less often than statuses. */
export const LIVE_POLL_MS = 200
const LOAD_POLL_MS = 10
/** The longest wait for the load's clients to report their operations, in dilated time. */
const LOAD_REPORT_WAIT_MS = 2_000
/** How often the processes are sampled while one of them does not answer, as when it is restarting. */
const MAX_SAMPLES = 10

export function findModeCheck({ mode }: Run, name: string): ModeCheck | undefined {
  return ownChecksOf(mode).find((check) => check.name === name)
}

/** Returns the live checks that run if the user names none. */
export async function liveChecksInUse(run: Run): Promise<readonly ModeCheck[]> {
  const all = liveChecksOf(run.mode)
  const applies = await Promise.all(all.map((check) => check.appliesTo?.(clusterPortOf(run)) ?? true))
  return all.filter((_, at) => applies[at])
}

/** Judges a live check once, without waiting. Returns undefined for any other name. */
export async function judgeLiveCheck(run: Run, name: string): Promise<Judgement | undefined> {
  const { liveness } = liveChecksOf(run.mode).find((check) => check.name === name) ?? {}
  return liveness?.(clusterPortOf(run), async () => [])
}

export async function runModeCheck(run: Run, check: ModeCheck): Promise<Verdict> {
  const safety = await judgeSafety(run, check)
  if (check.liveness === undefined) return safety ?? nothingJudged(`${check.name} defines no safety or liveness condition to check`)
  if (safety?.verdict === 'invalid') return safety
  // A live check may pass under faults: the replicas can be equal all the same.
  const advice = check.reads === 'states' ? null : checkRetryAdvice(run)
  if (advice !== null) {
    const note = `liveness was not checked: ${advice}`
    return safety === null ? { verdict: 'unknown', why: note, witness: [], operations: 0, open: 0 } : { ...safety, notes: [note] }
  }
  const liveness = await awaitLiveness(run, check, check.liveness)
  // The cluster went on while the lab waited, so the earlier verdict on safety may be out of date.
  const latest = await judgeSafety(run, check)
  if (latest?.verdict === 'invalid') return latest
  if (latest === null || liveness.verdict !== 'valid') return liveness
  return latest.verdict !== 'valid' || [latest.why, check.help].includes(liveness.why)
    ? latest
    : { ...latest, why: `${latest.why}; ${liveness.why}` }
}

/** Checks whether the replicas are equal, or converge in time. Returns null if the mode has no check that compares them. */
export async function checkReplicasConverge(run: Run): Promise<Verdict | null> {
  const check = ownChecksOf(run.mode).find(({ comparesReplicas }) => comparesReplicas)
  const judge = check?.liveness
  if (check === undefined || judge === undefined) return null
  // Accept the replicas as soon as they are equal, even right after a repair. If none of them has a write, waiting cannot bring it back.
  return awaitLiveness(run, check, async (cluster, history) => {
    const { holds, why, equalNow = false } = await judge(cluster, history)
    return { holds: holds || equalNow, why }
  })
}

/** The processes are sampled at slightly different moments, which can look like a violation. So a second sample must confirm one. */
async function judgeSafety(run: Run, { safety, reads }: ModeCheck): Promise<Verdict | null> {
  if (safety === undefined) return null
  const verdict = await judgeSample(run, safety, reads !== 'history')
  if (verdict.verdict !== 'invalid' || reads === 'history') return verdict
  await run.clock.delay(LIVE_POLL_MS, run.ending)
  return judgeSample(run, safety)
}

/** Polls until the judge agrees (`valid`) or the time is over (`invalid`). Under faults or load, a failure gives `unknown` instead. */
async function awaitLiveness(run: Run, check: ModeCheck, judge: Judge): Promise<Verdict> {
  const ms = (check.withinMs?.(run.settings, run.cluster.ids.length) ?? 0) * run.options.patience + run.injected.backOffMs
  const endNs = run.clock.nowNs() + ms * 1e6
  for (;;) {
    const verdict = await judgeSample(run, judge)
    if (verdict.verdict !== 'invalid') return verdict
    const advice = run.ending.aborted ? 'the lab has ended' : checkRetryAdvice(run)
    if (advice !== null) return { ...verdict, verdict: 'unknown', why: `${verdict.why}; ${advice}` }
    if (run.clock.nowNs() >= endNs) return { ...verdict, why: `${verdict.why}; unchanged after ${(ms / 1000).toFixed(1)} s` }
    await run.clock.delay(LIVE_POLL_MS, run.ending)
  }
}

/**
 * Lets the judge sample the states, and gives it a history that fits every moment of the sampling: it has each operation that began before
 * the sampling ended, but only the outcomes that were known before it began.
 */
async function judgeSample(run: Run, judge: Judge, readsStates = true): Promise<Verdict> {
  for (let samples = 1; ; samples++) {
    const known = run.history.settle().length
    let operations: readonly ModeOperation[] = []
    const { holds, why, isRetryable } = await judge(clusterPortOf(run), async () => {
      await awaitLoadReports(run, run.ending)
      operations = modeOperationsOf(run.history.settle(), known)
      return operations
    })
    const verdict = holds === null ? 'unknown' : holds ? 'valid' : 'invalid'
    const open = operations.filter(({ outcome }) => outcome === 'info').length
    const events = run.history.events()
    const endNsOf = ({ begin, completedAt = begin }: ModeOperation): number => events.timeAt(completedAt)
    const evidence = evidenceOf(readsStates ? [run.clock.nowNs()] : operations.map(endNsOf))
    if (isRetryable !== true || samples === MAX_SAMPLES || run.ending.aborted)
      return { verdict, why, witness: [], operations: operations.length, open, evidence }
    await run.clock.delay(LIVE_POLL_MS, run.ending)
  }
}

/** Waits until the history reaches the present. The load's clients report their operations in batches. */
export async function awaitLoadReports({ clock, load, history }: Run, signal: AbortSignal): Promise<void> {
  const nowNs = clock.nowNs()
  const endMs = clock.steadyMs() + LOAD_REPORT_WAIT_MS
  while (load.running && history.recorder.completeUpToNs < nowNs && clock.steadyMs() < endMs && !signal.aborted) {
    await abortableDelay(LOAD_POLL_MS, signal)
    history.events()
  }
}

/** Returns what prevents a conclusive check and which command removes it, or null if nothing does. */
export function checkRetryAdvice(run: Run): string | null {
  if (run.load.running) return 'a load is running. Type "load stop", then check again'
  if (run.injected.chaos !== null) return 'chaos is running. Type "recover", then check again'
  const faults = run.faults()
  return faults.length === 0 ? null : `faults are still active (${faults.join(', ')}). Type "recover", then check again`
}
