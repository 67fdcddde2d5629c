/** The parts of a round of `splitbrain chaos`. Each starts a load and faults, ends the faults, and waits for the system to recover. */
import { CRASH_KINDS } from '../../protocol/mode-chaos.ts'
import { allows, hasExternalNodes, type Round } from './round.ts'
import { firstFaultCommand, secondFaultCommands } from './round-faults.ts'
import { crashLoad, damageLoad, firstLoad, impatientLoad, keepsLoad, secondLoad } from './round-load.ts'
import { labSubject, RECOVERY_SECONDS, recoveryCommands } from './round-recovery.ts'

/** The length of the second part's faults, relative to the first. With its recovery, it makes a round about half as long again. */
const SECOND_PART_SHARE = 0.4
/** With fewer successful operations during the faults, a pass would show too little. */
const MIN_SERVED = 50
/** A load that the user has made slow or short must get this share of its requests served. */
const MIN_SERVED_SHARE = 1 / 8
/** What a crash loses depends on its moment, so other people's programs get several. The search crashes our own far more often. */
const EXTERNAL_CRASHES = 3
/** The time of one node's turn, in failovers: its fault, and the calm period after it. */
const TURN_FAILOVERS = 2.2
const MAX_TURNS = 9

/** A change to a seed's first part would keep the commands that were printed for earlier failures from finding them. */
export function firstPart(round: Round): string[] {
  const { mode, seconds, choices } = round
  const acked = labSubject(mode, 'acked')
  const requests = seconds * (choices.rate || Number.POSITIVE_INFINITY)
  return [
    firstLoad(round),
    '# no verdict if this fails: the system served no request before the first fault',
    `expect ${acked} >= 1 within ${RECOVERY_SECONDS}s`,
    firstFaultCommand(round),
    `wait ${seconds}s`,
    '# no verdict if this fails: the system served too few requests during the faults',
    `expect ${acked} >= ${Math.min(MIN_SERVED, Math.ceil(MIN_SERVED_SHARE * requests))}`,
    'chaos stop',
    '# no verdict if this fails: no fault struck',
    `expect ${labSubject(mode, 'faults')} >= 1`,
    ...recoveryCommands(round),
  ]
}

export function secondPart(round: Round): string[] {
  return [
    '# The second part has other faults.',
    ...changeOfLoad(round, secondLoad),
    ...secondFaultCommands(round, Math.ceil(SECOND_PART_SHARE * round.seconds)),
    ...recoveryCommands(round),
  ]
}

/** The other parts aim at the leader, which they cannot do if the lab does not know it. */
export function inTurnPart(round: Round): string[] {
  const { mode, nodes, limits } = round
  if (!hasExternalNodes(round) || mode.topology?.leaderLabels !== undefined || !allows(round, 'partition')) return []
  return [
    '# Each node is cut off in turn, since any of them may lead.',
    ...changeOfLoad(round, impatientLoad),
    'chaos start faults=auto kinds=partition victims=each',
    `wait ${Math.ceil(Math.min(nodes, MAX_TURNS) * TURN_FAILOVERS * limits.failoverMs)}ms`,
    'chaos stop',
    ...recoveryCommands(round),
  ]
}

export function crashPart(round: Round): string[] {
  const kinds = CRASH_KINDS.filter((kind) => allows(round, kind))
  // With even seeds only, a run of two rounds still has a crash.
  if (kinds.length === 0 || (!hasExternalNodes(round) && round.seed % 2 !== 0)) return []
  // A power cut can lose more than a kill, so it gets the first and the last turn.
  const crashes = hasExternalNodes(round)
    ? Array.from({ length: EXTERNAL_CRASHES }, (_, at) => kinds.at(at % 2 === 0 ? -1 : 0))
    : [kinds[0]]
  return [
    '# All nodes crash at once.',
    ...changeOfLoad(round, crashLoad),
    ...(round.limits.profile.beforeCrash ?? []).flatMap((command) => [`# no verdict if this fails: "${command}" did not succeed`, command]),
    ...crashes.flatMap((kind) => [...strikeCommands(round, `kinds=${kind} victims=all`, 1), ...recoveryCommands(round)]),
  ]
}

/** It comes last, since a server may refuse to start on its damaged files. The others must then serve without it. */
export function damagePart(round: Round): string[] {
  if (!allows(round, 'damage')) return []
  return [
    "# One node's files are damaged.",
    ...changeOfLoad(round, damageLoad),
    // The kill before the damage counts as a fault too.
    ...strikeCommands(round, 'kinds=damage', 2),
    ...recoveryCommands(round),
  ]
}

/** Runs chaos with these options until it has injected this many faults. */
function strikeCommands({ mode }: Round, options: string, faults: number): string[] {
  return [
    'mark',
    `chaos start faults=auto ${options}`,
    '# no verdict if this fails: the fault did not strike',
    `expect ${labSubject(mode, 'faults')} >= ${faults} within ${RECOVERY_SECONDS}s`,
    'chaos stop',
  ]
}

function changeOfLoad(round: Round, loadOf: (round: Round) => string): string[] {
  return keepsLoad(round) ? [] : ['load stop', loadOf(round)]
}
