/** The flags `--simulated` and `--timing`, which several commands share. */
import { type Command, InvalidArgumentError, Option } from 'commander'
import { DEFAULT_TIMING, isTiming, MAX_TIMING } from '../../protocol/timing-seed.ts'

export interface SimulatedFlags {
  readonly simulated?: boolean | undefined
  readonly timing?: number | undefined
}

function parseTiming(text: string): number {
  if (!/^\d+$/.test(text) || !isTiming(Number(text))) throw new InvalidArgumentError(`expected a whole number from 0 to ${MAX_TIMING}.`)
  return Number(text)
}

export function addSimulatedFlags(command: Command): void {
  command
    .option('--simulated', 'use a simulated computer instead of real processes, so that a run repeats exactly')
    .addOption(
      new Option('--timing <seed>', `the seed of the simulated computer's delays; ${DEFAULT_TIMING} by default. Implies --simulated`)
        .argParser(parseTiming)
        .implies({ simulated: true }),
    )
}
