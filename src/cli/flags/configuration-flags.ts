/** Turns `--matrix`, `--mode`, `--set` and `--nodes` of `splitbrain run` into a part of its request. */
import type { SettingChange } from '../../language/command-ast.ts'
import { type Configuration, parseMatrix } from '../../language/lab-file/matrix.ts'
import { isModePath } from '../../modes/mode-path.ts'
import type { LabSelection } from '../../runner/lab-loader.ts'
import { UsageError } from '../../util/usage-error.ts'
import { modeFromFlag } from './mode-flag.ts'
import type { RunFlags } from './run-flags.ts'

export async function configurationOptions(flags: RunFlags): Promise<Pick<LabSelection, 'mode' | 'overrides'>> {
  const protocol = flags.mode !== undefined && isModePath(flags.mode) ? { mode: flags.mode } : {}
  const modes = protocol.mode === undefined ? flags.mode?.split(',') : undefined
  for (const name of modes ?? []) await modeFromFlag(name)
  const settings = [...(flags.set ?? []), ...(flags.nodes === undefined ? [] : [`nodes=${flags.nodes}`])].map(readAssignment)
  const matrix = flags.matrix?.flatMap(readMatrix)
  if (modes === undefined && matrix === undefined && settings.length === 0) return protocol
  if (flags.update === true)
    throw new UsageError(
      "--update cannot be combined with --matrix, --set, --nodes or a built-in --mode: the answers would not fit the lab's own settings. Put them into its front matter",
    )
  if (modes !== undefined && matrix?.some(({ mode }) => mode !== null))
    throw new UsageError('both --mode and --matrix name a mode. Leave out --mode')
  const all = [...settings, ...(matrix ?? []).flatMap((row) => row.settings)]
  const repeated = settings.find((change) => all.some((other) => other !== change && other.name === change.name))
  if (repeated !== undefined)
    throw new UsageError(`${repeated.name} is set twice. To compare values, write only --matrix ${repeated.name}=A,B`)
  return { ...protocol, overrides: { matrix, modes, settings } }
}

export function readAssignment(text: string): SettingChange {
  const [, name, value] = /^([^=]+)=(.*)$/s.exec(text) ?? []
  if (name === undefined || value === undefined) throw new UsageError(`--set takes NAME=VALUE, such as r=2, not "${text}"`)
  if (name === 'mode') throw new UsageError('mode is a flag: write --mode')
  return { name, value }
}

function readMatrix(text: string): readonly Configuration[] {
  const parsed = parseMatrix(text)
  if (!parsed.ok) throw new UsageError(`--matrix: ${parsed.error.message}`)
  return parsed.value
}
