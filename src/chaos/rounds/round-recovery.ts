/** What a round of `splitbrain chaos` demands of the system after its faults. */

import { actionRecoveryMs, REFUSALS } from '../../lab/commands/action-trial.ts'
import type { RunOptions } from '../../lab/run/run-options.ts'
import { LAB_PREFIX, modeSubjectOf } from '../../language/parser/expectation-parser.ts'
import type { Mode } from '../../protocol/mode.ts'
import type { ActionTraits } from '../../protocol/mode-capabilities.ts'
import { ACTIONS_RECOVER } from '../../protocol/mode-checks.ts'
import { isOwnOperation } from '../../protocol/mode-commands.ts'
import { RECOVERY_FAILOVERS, recoveryTimeOf } from '../../protocol/recovery-time.ts'
import type { SuiteResult } from '../../report/result.ts'
import type { LabNote } from '../../report/warning.ts'
import type { Round, RoundSpec } from './round.ts'
import { distanceSeconds } from './round-distance.ts'

export const RECOVERY_SECONDS = 30
/** So many successes of clients that never give up show that no kind of request is left without an answer. */
const MIN_ANSWERED = 50
const MAX_TIMEOUT = '10m'

/** The final check `termination` only probes with reads, so the round also demands that the load is served again. */
export function recoveryCommands(round: Round, leastSeconds = RECOVERY_SECONDS): string[] {
  const { mode, limits } = round
  const { answers = 'all' } = limits.profile
  const seconds = Math.max(leastSeconds + distanceSeconds(round), recoverySeconds(round))
  if (!mustRecover(mode)) return []
  if (!hasOwnRequests(mode)) return [`expect ${labSubject(mode, 'recovered')} within ${seconds}s`]
  const acked = labSubject(mode, 'acked')
  // A failure of a mode's own operation may be an answer, so only successes are counted.
  const someSucceed = ['mark', `expect ${acked} >= 10 within ${seconds}s`]
  if (answers === 'some') return someSucceed
  const unstated =
    '# no verdict if this fails: some requests get no answer. Say whether they must, with recovers.mustAnswer or recovers.mayWait'
  return [
    ...someSucceed,
    'load stop',
    '# These clients never give up, so a kind of request that gets no answer soon blocks them all.',
    `load start clients=3 rate=60/s timeout=${MAX_TIMEOUT}`,
    'mark',
    ...(answers === 'unstated' ? [unstated] : []),
    `expect ${acked} >= ${MIN_ANSWERED} within ${2 * seconds}s`,
  ]
}

/** The user has not written the time of a round's `expect recovered`, so its failure must name the setting from which that time comes. */
export function withRecoveryAdvice(
  round: SuiteResult,
  { mode, settings, nodes }: Pick<RunOptions, 'mode' | 'settings' | 'nodes'>,
): SuiteResult {
  if (round.recovered !== 'no') return round
  const note: LabNote = { code: 'recovery-time', message: `the cluster did not recover. ${recoveryTimeOf(mode, settings, nodes).advice}` }
  return { ...round, notes: [...(round.notes ?? []), note] }
}

/** Returns the commands that demand that the round's actions still work. No fault may be in force. */
export function actionRecoveryCommands(round: Round): string[] {
  if (recoveringActions(round).length === 0) return []
  const except = round.oneTimeActions.length === 0 ? '' : ` except=${round.oneTimeActions.join(',')}`
  return [`check ${ACTIONS_RECOVER}${except}`]
}

/** Returns how long those commands may wait for a stuck action. */
export function actionRecoverySeconds(round: Round): number {
  const timesMs = recoveringActions(round).map((traits) => actionRecoveryMs(traits, round.choices.failoverMs ?? 0))
  return Math.ceil((REFUSALS * Math.max(0, ...timesMs)) / 1000)
}

function recoveringActions({ mode, actions, oneTimeActions }: Round): ActionTraits[] {
  const repeatable = actions.filter((name) => !oneTimeActions.includes(name))
  return repeatable.flatMap((name) => mode.faults?.actionTraits?.[name] ?? []).filter((traits) => traits.mustRecover)
}

export function recoverySeconds(round: Round): number {
  const { seconds, statedRecoveryMs, choices } = round
  const ofSystemMs = Math.max(RECOVERY_FAILOVERS * (choices.failoverMs ?? 0), statedRecoveryMs)
  return Math.max(RECOVERY_SECONDS, seconds, Math.ceil(ofSystemMs / 1000)) + distanceSeconds(round)
}

/** Returns how long a round waits for a new load to be served, or for a fault to strike. */
export function waitSeconds(round: Round): number {
  return RECOVERY_SECONDS + distanceSeconds(round)
}

/** Returns the name by which a lab reads its own subject in this mode. */
export function labSubject(mode: Mode, name: string): string {
  return modeSubjectOf(mode, name, false) === undefined ? name : `${LAB_PREFIX}${name}`
}

export function mustRecover(mode: Mode): boolean {
  return (mode.health.excuseOutage?.(false) ?? null) === null
}

/** Whether the load sends operations that the mode defines, whose failures may be answers. */
export function hasOwnRequests(mode: Mode): boolean {
  const used = Object.entries(mode.load?.mix ?? {}).filter(([, weight]) => weight > 0)
  return mode.load?.hasOwnWorkload === true || used.some(([f]) => isOwnOperation(mode, f))
}

/** A pass says nothing about the actions that the round did not demand again, so its result names them. */
export function withOneTimeNotes(round: SuiteResult, { oneTimeActions = [] }: RoundSpec): SuiteResult {
  const notes = oneTimeActions.map((name): LabNote => ({ code: 'one-time-action', message: describeOneTimeAction(name) }))
  return notes.length === 0 ? round : { ...round, notes: [...(round.notes ?? []), ...notes] }
}

export function describeOneTimeAction(name: string): string {
  return `"${name}" did not succeed again even without faults, so ${ACTIONS_RECOVER} leaves it out`
}
