/** Finds the timeouts of a user's protocol before the rounds of `splitbrain chaos`, and tells the user how long a round will take. */

import { type RoundSpec, roundAsGiven } from '../../chaos/rounds/round.ts'
import { plannedRoundMs, withNeededSettings } from '../../chaos/rounds/round-lab.ts'
import { type ProtocolTimeouts, timeoutFaultMs } from '../../chaos/rounds/timeout-fault-length.ts'
import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import { formatRoughDuration } from '../../tui/draw/time-format.ts'
import { formatDuration } from '../../util/units.ts'
import type { CliContext } from '../context.ts'
import type { ChaosFlags } from '../flags/chaos-flags.ts'
import { printerOf } from './chaos-failover-time.ts'

/** Resolves to null for any other system. Throws UsageError for an invalid round. */
export async function protocolTimeoutsFor(context: CliContext, spec: RoundSpec, flags: ChaosFlags): Promise<ProtocolTimeouts | null> {
  const round = roundAsGiven(spec)
  if (round.limits.profile.isUserProtocol !== true) return null
  const { findTimeouts } = await import('../../chaos/rounds/protocol-timeouts.ts')
  const timeouts = await findTimeouts(optionsFromSettings(spec.mode, withNeededSettings(spec)))
  const extraFaultMs = flags.extraFault ?? timeoutFaultMs(round, timeouts, { index: 0, hasTime: flags.for !== undefined })
  if (flags.simulated === true || extraFaultMs === undefined || round.holdMs !== undefined) return timeouts
  const least = formatRoughDuration(plannedRoundMs({ ...spec, choices: { ...spec.choices, extraFaultMs } }) / 1000)
  const print = printerOf(context, flags)
  print(`Each round ends with a fault of ${formatDuration(extraFaultMs)}, for the protocol's timeouts. A round takes at least ${least}.`)
  return timeouts
}
