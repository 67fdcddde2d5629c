/** The commands that repeat a search or a round. They name no lab file, so that they also work on another machine. */
import { NO_ACTIONS } from '../protocol/mode-chaos.ts'
import { simulationFlags } from '../report/formats/simulation-phrases.ts'
import type { Simulation } from '../report/result.ts'
import { formatCiSlice } from '../util/ci-slice.ts'
import { shellQuote } from '../util/io/command-hint.ts'
import { formatDuration, formatOpsRate } from '../util/units.ts'
import type { ChaosPlan } from './plan.ts'
import type { RoundSpec } from './rounds/round.ts'

/** A flag is left out if its value is undefined, and repeated for each item of a list. */
type FlagValues = Readonly<Record<string, string | number | readonly string[] | undefined>>

export function searchCommand(plan: ChaosPlan): string {
  const command = commandLine(plan, { seed: plan.spec.seed, rounds: 0 })
  return plan.shard === undefined ? command : `${command} --shard ${formatCiSlice(plan.shard)}`
}

/** The command has the round's failover time, so it does not measure again. It also leaves out the short labs. */
export function roundCommand(plan: ChaosPlan, round: RoundSpec, simulated: Simulation | null): string {
  const { faults, rate, clients, keys, lengthMs, failoverMs, extraFaultMs, actions } = round.choices ?? {}
  const { survives = [] } = round
  const hasActions = (round.mode.faults?.actions ?? []).length > 0
  const command = commandLine(plan, {
    check: round.checks,
    faults: faults?.join(','),
    survives: survives.length === 0 ? undefined : survives.join(','),
    rate: rate === undefined ? undefined : formatOpsRate(rate),
    clients,
    keys,
    length: optionalDuration(lengthMs),
    'failover-time': optionalDuration(failoverMs),
    'extra-fault': optionalDuration(extraFaultMs),
    actions: actions?.length === 0 ? NO_ACTIONS : actions?.join(','),
    'short-labs': hasActions ? 0 : undefined,
    seed: round.seed,
    rounds: 1,
  })
  return command + simulationFlags(simulated)
}

function commandLine({ typed, patience, realTime, strict }: ChaosPlan, own: FlagValues): string {
  const { mode, nodes, set, passEnv } = typed
  const flags: FlagValues = { mode, nodes, set, 'pass-env': passEnv, ...own, patience: patience === 1 ? undefined : patience }
  const words = ['splitbrain', 'chaos']
  for (const [name, given = []] of Object.entries(flags))
    for (const value of [given].flat()) words.push(`--${name}`, shellQuote(String(value)))
  if (realTime) words.push('--real-time')
  if (strict === false) words.push('--no-strict')
  return words.join(' ')
}

function optionalDuration(ms: number | undefined): string | undefined {
  return ms === undefined ? undefined : formatDuration(ms)
}
