/** The check `actions-recover`: with no fault in force, each action that has succeeded before must succeed again. */
import type { Verdict } from '../../checkers/checker.ts'
import { nothingJudged } from '../../checkers/scope.ts'
import { ACTIONS_RECOVER } from '../../protocol/mode-checks.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../protocol/time.ts'
import { plural } from '../../util/plural.ts'
import { successesOf } from '../checks/action-record.ts'
import { announceWait } from '../checks/final-reads.ts'
import type { CommandScope } from '../context/command-context.ts'
import type { ActionRun } from '../run/action-log.ts'
import { LostTime } from '../run/host/lost-time.ts'
import type { Run } from '../run/run.ts'
import { FIRST_CLIENT } from '../run/run-options.ts'
import { actLine, runAction } from './action-command.ts'
import { ActionTrial } from './action-trial.ts'

/** The pause after an action has failed with all its nodes. A short limit shortens it, so that enough tries fit in. */
const PAUSE = { maxMs: 500, shareOfLimit: 0.01 }
/** On a machine that keeps stalling, the check gives up after this many times its limit. */
const MAX_LIMITS_WITH_STALLS = 2
/** The writes that the check may use, each with its value. */
const WRITES: Readonly<Record<string, string>> = { put: '1', append: '1,', add: '1' }
const MAX_QUOTED_TRIES = 3
const MAX_QUOTED_CHARACTERS = 300
const OPT_OUT = 'If it may take longer or need not succeed again, give it "recovers: 2m" or "recovers: false" in the service file'

type Scope = Pick<CommandScope, 'run' | 'session' | 'signal'>

interface Setback {
  /** The action whose time has run out. Null if no action can be judged any more. */
  readonly overdue: string | null
  readonly verdict: Verdict
}

/** Runs the actions, so it changes the cluster. The verdict becomes a result of the run. */
export async function checkActionRecovery(scope: Scope, except: readonly string[] = []): Promise<Verdict> {
  const { run } = scope
  const verdict = await judge(scope, except)
  run.record.checked.set(ACTIONS_RECOVER, { atNs: run.clock.nowNs(), verdict })
  run.events.emit('check', undefined, { name: ACTIONS_RECOVER, verdict })
  return verdict
}

/** Tries the actions as the check does, and resolves to the names of all that did not succeed again in time. It records no verdict. */
export async function actionsThatStayStuck(scope: Scope, except: readonly string[]): Promise<string[]> {
  const setbacks = await Array.fromAsync(tryAgain(scope, dueTrials(scope.run, except)))
  return setbacks.flatMap(({ overdue }) => overdue ?? [])
}

async function judge(scope: Scope, except: readonly string[]): Promise<Verdict> {
  const { run } = scope
  const trials = dueTrials(run, except)
  if (trials.length === 0) return passed(run, 'no action that must recover has succeeded yet, so none was run again', 1)
  const undecided: Verdict[] = []
  for await (const { overdue, verdict } of tryAgain(scope, trials)) {
    if (overdue === null || verdict.verdict === 'invalid') return verdict
    undecided.push(verdict)
  }
  if (undecided.length > 0) return nothingJudged(undecided.map(({ why }) => why).join('; '))
  const tries = trials.flatMap((trial) => trial.tries).length
  return passed(run, `${trials.map(({ name }) => name).join(', ')} succeeded again, in ${plural(tries, 'run')}`, tries)
}

function dueTrials(run: Run, except: readonly string[]): ActionTrial[] {
  return Object.entries(run.mode.faults?.actionTraits ?? {})
    .flatMap(([name, traits]) => (traits.mustRecover && !except.includes(name) ? new ActionTrial(run, name, traits) : []))
    .filter(({ earlier }) => successesOf(earlier).length > 0)
}

/** Runs the actions until each has succeeded or is overdue. */
async function* tryAgain(scope: Scope, trials: readonly ActionTrial[]): AsyncGenerator<Setback> {
  const { run, signal } = scope
  const fromNs = run.clock.nowNs()
  let open = trials
  let hasAnnounced = false
  await run.refresh()
  while (open.length > 0) {
    // The actions take turns, since one may succeed only after another, as `resume` does after `pause`.
    for (const trial of open) {
      const request = whyNoVerdict(run, signal) === null ? trial.next() : undefined
      if (request !== undefined) await runAction(run, request, signal)
    }
    const why = whyNoVerdict(run, signal) ?? whyNoNode(open)
    if (why !== null) {
      yield { overdue: null, verdict: nothingJudged(why) }
      return
    }
    open = open.filter(({ openNodes }) => openNodes.length > 0)
    for (const trial of open) {
      const verdict = await verdictIfOverdue(scope, trial, fromNs)
      if (verdict === null) continue
      yield { overdue: trial.name, verdict }
      open = open.filter((other) => other !== trial)
    }
    if (!open.some(({ hasEndedPass }) => hasEndedPass)) continue
    if (!hasAnnounced) announceWait(run, `${ACTIONS_RECOVER}: ${open.map(({ name }) => name).join(', ')} has not succeeded again yet`)
    hasAnnounced = true
    await writeOnce(run, signal)
    await run.clock.delay(Math.min(PAUSE.maxMs, ...open.map(({ limitMs }) => PAUSE.shareOfLimit * limitMs)), signal)
  }
}

/**
 * An action may need something new to work on: etcd refuses to compact the same revision twice. The write is not recorded, and has a key
 * of its own, so that no check of the history sees it.
 */
async function writeOnce(run: Run, signal: AbortSignal): Promise<void> {
  const { operations, data } = run.mode
  const f = Object.keys(WRITES).find((name) => operations.includes(name) && data?.unsupported?.[name] === undefined)
  if (f === undefined) return
  const request = { f, key: ACTIONS_RECOVER, value: WRITES[f] ?? null, timeoutMs: DEFAULT_OPERATION_TIMEOUT_MS * run.options.patience }
  await (await run.client(FIRST_CLIENT)).invoke(request, { recorded: false, until: signal })
}

function passed({ clock }: Run, why: string, observations: number): Verdict {
  return { verdict: 'valid', why, evidence: { observations, lastNs: clock.nowNs() }, witness: [], operations: 0, open: 0 }
}

function whyNoVerdict(run: Run, signal: AbortSignal): string | null {
  if (signal.aborted) return 'the check was stopped'
  const faults = run.injected.chaos === null ? run.faults() : ['chaos']
  return faults.length === 0 ? null : `an action may fail while a fault is in force (${faults.join(', ')}). Put "recover" before the check`
}

function whyNoNode(trials: readonly ActionTrial[]): string | null {
  const idle = trials.find(({ ableNodes }) => ableNodes.length === 0)
  return idle === undefined ? null : `no running member has the action "${idle.name}"`
}

/** Returns null while the action has time left. It gets back the time that stalls of the machine have taken. */
async function verdictIfOverdue({ run }: Scope, trial: ActionTrial, fromNs: number): Promise<Verdict | null> {
  const { name, earlier, limitMs, failures } = trial
  const period = { fromNs, toNs: run.clock.nowNs() }
  const waitedMs = (period.toNs - fromNs) / 1e6
  if (waitedMs < limitMs || !trial.hasTriedAll) return null
  await run.pollHost()
  const lost = LostTime.of(run, period)
  const nodes = trial.openNodes.join(' ')
  const facts = `"${name}" failed at ${nodes} in all ${plural(failures.length, 'run')} of ${Math.round(waitedMs / 1000)} s without a fault`
  const before = `${successesOf(earlier).length} of ${plural(earlier.length, 'run')}`
  const stalledMs = lost?.stalledMs ?? 0
  const isHindered = lost?.isStarved === true || waitedMs - stalledMs < limitMs
  if (isHindered && waitedMs < MAX_LIMITS_WITH_STALLS * limitMs) return null
  const damaged = [...run.injected.damaged.keys()]
  if (damaged.length > 0) return nothingJudged(`${facts}, but the lab has damaged the files of ${damaged.join(' ')}`)
  if (trial.mayBeChance) {
    const why = `${facts}. That may be chance, since it had succeeded in ${before} before. Its last answers: ${quoted(failures)}`
    return { ...nothingJudged(why), notes: [OPT_OUT] }
  }
  if (isHindered) return nothingJudged(`${facts}, but the machine stalled for ${Math.round(stalledMs / 1000)} s of them`)
  const why = `${facts}, although it had succeeded in ${before} before. Its last answers: ${quoted(failures)}`
  return { verdict: 'invalid', kind: name, why, notes: [OPT_OUT], witness: [], operations: 0, open: 0 }
}

/** Quotes the latest try of each distinct answer, since most tries may be refused only for their arguments. */
function quoted(failures: readonly ActionRun[]): string {
  const distinct = failures.filter((tried, at) => failures.findLastIndex(({ answer }) => answer === tried.answer) === at)
  const shortened = (answer: string): string =>
    answer.length > MAX_QUOTED_CHARACTERS ? `…${answer.slice(-MAX_QUOTED_CHARACTERS)}` : answer
  return distinct
    .slice(-MAX_QUOTED_TRIES)
    .map((tried) => `${actLine(tried, tried.key)}: ${shortened(tried.answer)}`)
    .join('; ')
}
