/** Finds where a lab's commands depart from the configuration whose name its results bear. */

import type { ParsedCommand, SettingChange } from '../language/command-ast.ts'
import { withNestedCommands } from '../language/command-ast-queries.ts'
import { isClientCommand } from '../language/command-classification.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import { presetSettingNames } from '../language/setting-parser.ts'
import type { Mode, Settings } from '../protocol/mode.ts'

/** The mode and the settings with which a lab starts. */
interface FirstCluster {
  readonly mode: Mode
  readonly settings: Settings
}

/** Returns the options of single requests since the last `reset` that replace a setting of the configuration, each as `NAME=VALUE`. */
export function requestOverridesOf(labRun: LabRun, first: FirstCluster): readonly string[] {
  const commands = labRun.parts
    .flatMap((part) => (part.kind === 'lab' ? part.steps : []))
    .flatMap(({ command }) => withNestedCommands(command))
  const overrides = commands
    .slice(commands.findLastIndex(({ name }) => name === 'reset') + 1)
    .flatMap((command) => (isClientCommand(command) ? Object.entries(command.options.own ?? {}) : []))
    .map(([name, value]) => ({ name, value }))
    .filter((change) => departsFrom(labRun, first, change))
  return [...new Set(overrides.map(format))]
}

/** Returns why the command would put the results of other settings under the configuration's name, or null. */
export function whyChangesConfiguration(labRun: LabRun, first: FirstCluster, command: ParsedCommand): string | null {
  if (labRun.configuration === undefined || (command.name !== 'set' && command.name !== 'reset')) return null
  const otherMode = command.name === 'reset' && command.mode !== null && ![first.mode.name, first.mode.source?.path].includes(command.mode)
  const change = otherMode ? { name: 'mode', value: command.mode ?? '' } : command.settings.find((each) => departsFrom(labRun, first, each))
  if (change === undefined) return null
  return `the configuration "${labRun.configuration.name}" would run with ${format(change)}, which the lab sets itself. Set it in only one place`
}

function departsFrom({ configuration }: LabRun, first: FirstCluster, { name, value }: SettingChange): boolean {
  const chosen = configuration?.settings ?? []
  const names = [...chosen.map((setting) => setting.name), ...presetSettingNames(first.mode, chosen)]
  return names.includes(name) && ![value, 'random'].includes(first.settings[name] ?? '')
}

function format({ name, value }: SettingChange): string {
  return `${name}=${value}`
}
