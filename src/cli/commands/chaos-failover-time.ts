/** Settles the failover time before the rounds of `splitbrain chaos`, and tells the user how long a round will take. */

import type { Reaction } from '../../chaos/rounds/failover-measurement.ts'
import { knowsLeaders, type RoundSpec, roundAsGiven } from '../../chaos/rounds/round.ts'
import { plannedRoundMs } from '../../chaos/rounds/round-lab.ts'
import { measurementLoad } from '../../chaos/rounds/round-load.ts'
import { LONG_TURNS_MS, lacksLongFaults, longFaults } from '../../chaos/rounds/timed-parts.ts'
import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import type { RunOptions } from '../../lab/run/run-options.ts'
import { formatRoughDuration } from '../../tui/draw/time-format.ts'
import { EnvironmentFailure, NodeDidNotStart } from '../../util/io/environment-errors.ts'
import { formatDuration } from '../../util/units.ts'
import { type CliContext, fitToTerminal, printLines, withStopSignal } from '../context.ts'
import type { ChaosFlags } from '../flags/chaos-flags.ts'
import { checkWritable } from '../output/output-files.ts'

type Print = (...lines: string[]) => void

const REACTIONS: Readonly<Record<Reaction['kind'], string>> = {
  leader: 'another node had taken over',
  service: 'the other nodes served again',
  probe: 'a probe changed its answer',
  outage: 'the servers had stopped serving',
}

/** Resolves to the time in milliseconds if it was given by the flag or had to be measured. Throws UsageError for an invalid round. */
export async function failoverTimeFor(
  context: CliContext,
  spec: RoundSpec,
  flags: ChaosFlags,
): Promise<number | undefined | 'interrupted'> {
  const print = printerOf(context, flags)
  const given = roundAsGiven(spec)
  if (lacksLongFaults(given)) print('None of the chosen kinds of fault can outlast the failover time, so a round can fail, but not pass.')
  const mustMeasure = given.limits.profile.needsFailoverTime === true && given.holdMs === undefined
  if (longFaults(given).length === 0 || (!mustMeasure && given.holdMs === undefined)) return flags.failoverTime
  const measuredMs = mustMeasure ? await withStopSignal(context, (signal) => measure(spec, flags, print, signal)) : undefined
  if (measuredMs === 'interrupted') return measuredMs
  const timed = measuredMs === undefined ? spec : { ...spec, choices: { ...spec.choices, failoverMs: measuredMs } }
  const round = roundAsGiven(timed)
  const least = formatRoughDuration(plannedRoundMs(timed) / 1000)
  print(
    `The long faults last ${formatDuration(round.holdMs ?? 0)}. A round takes at least ${least}, and longer if the nodes recover slowly.`,
  )
  if (!knowsLeaders(round.mode) && (round.holdMs ?? 0) * round.nodes > LONG_TURNS_MS)
    print('Without a leader probe, the long faults of one round may miss the leader. Each round takes other nodes.')
  return measuredMs ?? flags.failoverTime
}

/** When a report goes to standard output, these lines go to standard error. */
export function printerOf(context: CliContext, { json, junit }: ChaosFlags): Print {
  const output = context[json === '-' || junit === '-' ? 'stderr' : 'stdout']
  return (...lines) => printLines(output, fitToTerminal(context, lines))
}

/** Returns the options of a cluster on which `chaos` finds something out before its labs. */
export function ownClusterOptions(spec: RoundSpec, { bin, folder = process.cwd(), patience }: ChaosFlags): RunOptions {
  const settings = [
    ...spec.settings,
    { name: 'seed', value: String(spec.seed) },
    ...(bin === undefined ? [] : [{ name: 'bin', value: bin }]),
  ]
  return { ...optionsFromSettings(spec.mode, settings), baseDir: folder, patience, attach: false }
}

async function measure(spec: RoundSpec, flags: ChaosFlags, print: Print, signal: AbortSignal): Promise<number | 'interrupted'> {
  const { CLIENT_TIMEOUT_MS, MEASUREMENT_LIMIT_MS, measureFailover } = await import('../../chaos/rounds/failover-measurement.ts')
  checkWritable([flags.json, flags.junit].filter((file) => file !== undefined))
  const options = ownClusterOptions(spec, flags)
  const limit = formatDuration(MEASUREMENT_LIMIT_MS)
  print(`Measuring the failover time: one node is cut off until something reacts, for up to ${limit}.`)
  const load = measurementLoad(roundAsGiven(spec), CLIENT_TIMEOUT_MS)
  const reaction = await measureFailover(options, load, signal).catch((error: unknown) => {
    if (signal.aborted || error instanceof EnvironmentFailure || error instanceof NodeDidNotStart) return 'failed' as const
    throw error
  })
  if (signal.aborted) return 'interrupted'
  if (reaction === 'failed') {
    // The first round meets the same problem, and reports it with its logs and exit code.
    print(`The service did not start or serve, so the rounds assume ${limit}.`)
    return MEASUREMENT_LIMIT_MS
  }
  if (reaction === null) {
    print(`Nothing reacted, so the rounds assume ${limit}. If the service's longest timeout is another, write that in its file:`)
    print(`  failover-time: ${limit}`)
    return MEASUREMENT_LIMIT_MS
  }
  const { kind, victim, afterMs } = reaction
  const failoverMs = Math.max(1, Math.ceil(afterMs / 1000)) * 1000
  print(`${(afterMs / 1000).toFixed(1)} s after ${victim} was cut off, ${REACTIONS[kind]}. To skip this step, add to the service file:`)
  print(`  failover-time: ${formatDuration(failoverMs)}`)
  print('This is its first reaction. If it has a longer timeout too, test that with --extra-fault, or in a hunt with --for.')
  return failoverMs
}
