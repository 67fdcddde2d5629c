/** Decides in which configurations a lab runs, from its modes, its matrix and the command line. */
import type { Mode } from '../../protocol/mode.ts'
import type { SettingChange } from '../command-ast.ts'
import { reject } from '../parser/parse-errors.ts'
import type { LabConfiguration } from './lab-file-types.ts'
import { type Configuration, formatConfiguration, MAX_CONFIGURATIONS, TOO_MANY_CONFIGURATIONS } from './matrix.ts'

export interface ConfigurationOverrides {
  /** Replaces the lab's matrix. */
  readonly matrix?: readonly Configuration[] | undefined
  /** Replaces the lab's modes. The configurations of other modes are left out. */
  readonly modes?: readonly string[] | undefined
  /** Applies to every configuration. */
  readonly settings?: readonly SettingChange[] | undefined
}

export interface PlannedRun {
  readonly mode: Mode
  readonly configuration?: LabConfiguration
}

/** Configurations with the same name run once. Throws LanguageError if there are too many. */
export function planRuns(
  labModes: readonly Mode[],
  { matrix, modes: names, settings = [] }: ConfigurationOverrides,
  findMode: (name: string) => Mode,
): readonly PlannedRun[] {
  if (matrix === undefined && names === undefined && settings.length === 0) return labModes.map((mode) => ({ mode }))
  const modes = names?.map(findMode) ?? labModes
  const rows = (matrix ?? [{ mode: null, settings: [] }])
    .flatMap((row) => (row.mode === null ? modes : [findMode(row.mode)]).map((mode) => ({ ...row, mode })))
    .filter(({ mode }) => names === undefined || modes.includes(mode))
  const withoutRow = names === undefined ? [] : modes.filter((mode) => !rows.some((row) => row.mode === mode))
  const runs = new Map<string, PlannedRun>()
  for (const row of [...rows, ...withoutRow.map((mode) => ({ mode, settings: [] }))]) {
    const merged = [...new Map([...row.settings, ...settings].map((change) => [change.name, change])).values()]
    const name = formatConfiguration(row.mode.name, merged)
    if (!runs.has(name)) runs.set(name, { mode: row.mode, configuration: { name, index: runs.size, settings: merged } })
  }
  if (runs.size > MAX_CONFIGURATIONS) reject(TOO_MANY_CONFIGURATIONS, 1)
  return [...runs.values()]
}
