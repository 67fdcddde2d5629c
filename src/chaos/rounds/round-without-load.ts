/** The round of a protocol without operations, such as an election or gossip. Only its rules judge it. */

import { formatDuration } from '../../util/units.ts'
import { restartCommands } from './operator-parts.ts'
import type { Round } from './round.ts'
import { firstFaultCommand, secondFaultCommands, untilFirstFault } from './round-faults.ts'
import { crashKinds, SECOND_PART_SHARE, strikeCommands, turnCommands } from './round-parts.ts'
import { actionRecoveryCommands, labSubject } from './round-recovery.ts'
import { longFaults, missingLongFaultPart, timeoutFaultPart } from './timed-parts.ts'

/** No request shows when the system has formed or recovered, so it gets this many failovers for that. */
const SETTLING_FAILOVERS = 2

export function commandsWithoutLoad(round: Round): string[] {
  const { holdMs = 0 } = round
  const settle = `wait ${formatDuration(SETTLING_FAILOVERS * round.limits.failoverMs)}`
  const restarts = restartCommands(round)
  const timeoutFault = timeoutFaultPart(round)
  return [
    settle,
    firstFaultCommand(round),
    `wait ${round.seconds}s`,
    ...untilFirstFault(round, round.seconds * 1000),
    'chaos stop',
    '# no verdict if this fails: no fault struck',
    `expect ${labSubject(round.mode, 'faults')} >= 1`,
    settle,
    '# The second part has other faults.',
    ...secondFaultCommands(round, Math.ceil(SECOND_PART_SHARE * round.seconds)),
    settle,
    ...(holdMs === 0 ? [] : longFaults(round)).flatMap(({ kind, turns }) => [
      ...turnCommands(round, `kinds=${kind} hold=${formatDuration(holdMs)}`, turns, holdMs),
      settle,
    ]),
    ...crashKinds(round).flatMap((kind) => [
      '# All nodes crash at once.',
      'mark',
      ...strikeCommands(round, `kinds=${kind} victims=all`, 1),
      'chaos stop',
      settle,
    ]),
    ...(restarts.length === 0 ? [] : ['# The servers stop gracefully, and start again.', ...restarts, settle]),
    ...actionRecoveryCommands(round),
    ...(timeoutFault.length === 0 ? [] : [...timeoutFault, settle]),
    ...missingLongFaultPart(round),
  ]
}
