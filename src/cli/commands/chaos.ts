/** `splitbrain chaos`: writes a lab for each round, and hands them to `run`. */
import { randomInt } from 'node:crypto'
import { writeRounds } from '../../lab/chaos-rounds/round-files.ts'
import { whyUnknownCheck } from '../../lab/language/lab-file/added-checks.ts'
import { optionsFromSettings } from '../../lab/run/options-from-settings.ts'
import { labContext } from '../../lab/suites/lab-loader.ts'
import { UsageError } from '../../lab/usage-error.ts'
import { whyNotSimulated } from '../../protocol/machine-mode.ts'
import type { Mode } from '../../protocol/mode.ts'
import { simulationFlags } from '../../report/formats/simulation-phrases.ts'
import type { SuiteResult } from '../../report/result.ts'
import { commandHint, shellQuote } from '../../util/io/command-hint.ts'
import type { CliContext } from '../context.ts'
import { type ChaosFlags, DEFAULT_ROUNDS } from '../flags/chaos-flags.ts'
import { readAssignment } from '../flags/configuration-flags.ts'
import { modeFromFlag } from '../flags/mode-flag.ts'
import { runCommand } from './run.ts'

export async function chaosCommand(context: CliContext, flags: ChaosFlags): Promise<number> {
  const { mode: modeName = 'raft', nodes, set = [], seed, rounds, check: checks = [], keepGoing, ...runFlags } = flags
  if (modeName === 'maelstrom')
    throw new UsageError(
      `Maelstrom's nodes have their own faults. Run ${commandHint('splitbrain maelstrom test')} with --nemesis partition`,
    )
  const mode = await modeFromFlag(modeName)
  const settings = [...set, ...(nodes === undefined ? [] : [`nodes=${nodes}`])].map(readAssignment)
  if (settings.some(({ name }) => name === 'seed')) throw new UsageError('each round has its own seed. Give the first with --seed')
  if (flags.shard !== undefined && seed === undefined)
    throw new UsageError('--shard divides one list of rounds, so give every machine the same --seed')
  refuseUnfit(optionsFromSettings(mode, settings).mode, flags)
  const first = seed === undefined ? randomInt(1, 1_000_000) : Number(seed)
  const length = rounds ?? DEFAULT_ROUNDS[flags.simulated === true ? 'simulated' : 'real']
  const specs = Array.from({ length }, (_, index) => ({ mode, settings, checks, seed: first + index }))
  const files = writeRounds(specs, flags.folder ?? '.')
  const options = {
    recordsFailures: false,
    stopsAtViolation: keepGoing !== true,
    reproduce: (result: SuiteResult) => repeatCommand(flags, result),
  }
  return runCommand(context, files, { ...runFlags, tag: [], repeat: 1 }, options)
}

function refuseUnfit(mode: Mode, { simulated, check = [] }: ChaosFlags): void {
  const whyReal = simulated === true ? whyNotSimulated(mode) : null
  if (whyReal !== null) throw new UsageError(`${whyReal}. Leave out --simulated`)
  const whyNoLoad = mode.data?.unsupported?.load
  if (whyNoLoad !== undefined) throw new UsageError(`chaos needs a load, but ${whyNoLoad}`)
  if (mode.checks.length + check.length === 0)
    throw new UsageError(`${mode.name} has no check or rule, so a round could show nothing. Add one to its file, or name one with --check`)
  for (const name of check) {
    const why = whyUnknownCheck(name, mode, labContext.checkers ?? [])
    if (why !== null) throw new UsageError(`--check: ${why}`)
  }
}

/** The command names no lab file, so that it also works away from the machine on which the round failed. */
function repeatCommand({ mode, nodes, set, check, patience, strict }: ChaosFlags, { seed, simulated }: SuiteResult): string {
  const values = { mode, nodes, set, check, seed, rounds: 1, patience: patience === 1 ? undefined : patience }
  const words = Object.entries(values).flatMap(([name, given = []]) =>
    [given].flat().map((value) => `--${name} ${shellQuote(String(value))}`),
  )
  return `splitbrain chaos ${words.join(' ')}${strict ? ' --strict' : ''}${simulationFlags(simulated ?? null)}`
}
