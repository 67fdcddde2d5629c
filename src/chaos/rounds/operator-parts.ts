/** The parts of a round for what the operator of real servers does. A service's actions also run during all other parts. */
import { type FaultKind, HELD_KINDS } from '../../protocol/mode-chaos.ts'
import { allows, chaosStart, hasExternalNodes, type Round } from './round.ts'
import { faultsFor } from './round-faults.ts'
import { busyLateLoad, LATE_LOADS, lateLoad } from './round-load.ts'
import { changeOfLoad, changeToPatientLoad, strikeCommands, untilServed, writeBack } from './round-parts.ts'
import { recoveryCommands, recoverySeconds } from './round-recovery.ts'

/** In lengths of the first part. A fault must hit one step of an action, which takes many tries. */
const ACTION_PART_LENGTHS = 4
/** The single stop comes last, so that its victim is started again at once. */
const RESTART_KINDS: readonly FaultKind[] = ['rolling-restart', 'graceful-stop']
/** The default grace period, and a minute for the start. */
const STOP_AND_START_SECONDS = 90

export function actionPart(round: Round): string[] {
  const seconds = actionSeconds(round)
  if (seconds === 0) return []
  const movesKeys = round.actions.some((name) => round.mode.faults?.actionTraits?.[name]?.takesKey === true)
  const load = (): string => (movesKeys ? busyLateLoad(round, LATE_LOADS.actions) : lateLoad(round, LATE_LOADS.actions, seconds * 1000))
  return ['# These faults aim at actions.', ...part(round, [...round.random.shuffle(HELD_KINDS), 'delay'], load, seconds)]
}

/** The further kinds are those that strike during a change. `chaos stop` waits for the node's return. */
export function membershipPart(round: Round): string[] {
  const seconds = membershipSeconds(round)
  if (seconds === 0) return []
  const load = (): string => lateLoad(round, LATE_LOADS.members, seconds * 1000)
  return ['# A node leaves, and joins again.', ...part(round, ['membership', 'partition', 'kill', 'sleep'], load, seconds)]
}

/** One fault of each kind strikes. A rolling restart counts only once it is over. */
export function restartPart(round: Round): string[] {
  const faults = restartCommands(round)
  if (faults.length === 0) return []
  return [
    '# The servers stop gracefully, and start again.',
    ...changeOfLoad(round, () => lateLoad(round, LATE_LOADS.restarts, round.seconds * 1000)),
    ...untilServed(round, 'before a graceful stop'),
    ...faults,
    ...changeToPatientLoad(round, 'inTurn'),
    ...recoveryCommands(round),
  ]
}

export function restartCommands(round: Round): string[] {
  const kinds = RESTART_KINDS.filter((kind) => allows(round, kind))
  if (kinds.length === 0) return []
  return ['mark', ...strikeCommands(round, `kinds=${kinds.join(',')}`, kinds.length, restartSeconds(round)), 'chaos stop']
}

export function operatorSeconds(round: Round): number {
  return actionSeconds(round) + membershipSeconds(round) + restartSeconds(round)
}

/** Returns the time that the restarts may take: one for each node, and one for the single stop. */
function restartSeconds(round: Round): number {
  return RESTART_KINDS.some((kind) => allows(round, kind)) ? (round.nodes + 1) * (STOP_AND_START_SECONDS + recoverySeconds(round)) : 0
}

function actionSeconds(round: Round): number {
  return round.actions.length > 0 && HELD_KINDS.some((kind) => allows(round, kind)) ? ACTION_PART_LENGTHS * round.seconds : 0
}

function membershipSeconds(round: Round): number {
  return hasExternalNodes(round) && allows(round, 'membership') ? round.seconds : 0
}

function part(round: Round, kinds: readonly FaultKind[], load: () => string, seconds: number): string[] {
  return [
    ...changeOfLoad(round, load),
    ...writeBack(round),
    ...faultsFor(round, chaosStart(round, `kinds=${kinds.filter((kind) => allows(round, kind)).join(',')}`), seconds * 1000),
    ...changeToPatientLoad(round, 'inTurn'),
    ...recoveryCommands(round),
  ]
}
