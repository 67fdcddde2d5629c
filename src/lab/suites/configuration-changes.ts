/** Finds where a lab's commands departed from the configuration whose name its results bear. */

import type { Mode } from '../../protocol/mode.ts'
import type { LabWarning } from '../../report/warning.ts'
import type { ParsedCommand, SettingChange } from '../language/command-ast.ts'
import { withNestedCommands } from '../language/command-ast-queries.ts'
import { isClientCommand } from '../language/command-classification.ts'
import type { LabRun } from '../language/lab-file/lab-file-types.ts'
import { presetSettingNames } from '../language/setting-parser.ts'
import type { Run } from '../run/run.ts'
import type { RunOptions } from '../run/run-options.ts'

export interface ConfigurationChanges {
  /** Each as `NAME=VALUE`. */
  readonly changes: readonly string[]
  readonly warnings: readonly LabWarning[]
}

/**
 * Compares the last cluster with `first`, the options with which the lab started. An option of a single request is a change, but gets no
 * warning, because labs use such options to prepare their data.
 */
export function configurationChangesOf(
  { configuration, parts }: LabRun,
  first: RunOptions,
  last: Pick<Run, 'options' | 'changed'>,
): ConfigurationChanges {
  if (configuration === undefined) return { changes: [], warnings: [] }
  const names = [...configuration.settings.map(({ name }) => name), ...presetSettingNames(first.mode, configuration.settings)]
  const isChange = ({ name, value }: SettingChange): boolean =>
    names.includes(name) && ![value, 'random'].includes(first.settings[name] ?? '')
  const ofCluster =
    identityOf(last.options.mode) === identityOf(first.mode)
      ? [...settingsIn(last.options.settings), ...last.changed].filter(isChange)
      : [{ name: 'mode', value: last.options.mode.name }]
  const steps = parts
    .flatMap((part) => (part.kind === 'lab' ? part.steps : []))
    .flatMap((step) => withNestedCommands(step.command).map((command) => ({ line: step.line, command })))
  const ofRequests = steps
    .slice(steps.findLastIndex(({ command }) => command.name === 'reset') + 1)
    .flatMap(({ command }) => (isClientCommand(command) ? settingsIn(command.options.own ?? {}) : []))
    .filter(isChange)
  const warnings = ofCluster.map((change): LabWarning => {
    const line = steps.findLast(({ command }) => settingsOf(command).some((own) => format(own) === format(change)))?.line
    const message = `the configuration "${configuration.name}" ran with ${format(change)}, which the lab sets itself. Set it in only one place`
    return { code: 'configuration-changed', message, ...(line !== undefined && { line }) }
  })
  return { changes: [...new Set([...ofCluster, ...ofRequests].map(format))], warnings }
}

function identityOf({ source, name }: Mode): string {
  return source?.path ?? name
}

function settingsIn(values: Readonly<Record<string, string>>): readonly SettingChange[] {
  return Object.entries(values).map(([name, value]) => ({ name, value }))
}

function settingsOf(command: ParsedCommand): readonly SettingChange[] {
  if (command.name === 'reset')
    return command.mode === null ? command.settings : [{ name: 'mode', value: command.mode }, ...command.settings]
  return command.name === 'set' ? command.settings : []
}

function format({ name, value }: SettingChange): string {
  return `${name}=${value}`
}
