/** Computes the settings of a resumed cluster: those of the earlier run, overridden by the ones given now. */

import type { SettingChange } from '../../../language/command-ast.ts'
import { allSettings, checkSetting, completeSettings } from '../../../language/setting-parser.ts'
import type { Mode } from '../../../protocol/mode.ts'
import { UsageError } from '../../../util/usage-error.ts'
import type { RecordedRun } from './recorded-run-loader.ts'

/** Settings that come from the recorded run's own fields, not from its settings map. */
const HANDLED_SEPARATELY: readonly string[] = ['mode', 'nodes', 'seed']

/**
 * Returns the earlier run's non-default settings, followed by `given`. Throws UsageError if `given` changes a setting on which the stored
 * data depends.
 */
export function settingsForResume(from: RecordedRun, mode: Mode, given: readonly SettingChange[]): SettingChange[] {
  const { name, nodes, seed, settings } = from
  const specs = allSettings(mode)
  const { preset = 'default' } = settings
  const chosen = mode.presets[preset] === undefined ? [] : [{ name: 'preset', value: preset }]
  const presetSettings = completeSettings(mode, chosen)
  const defaults = presetSettings.ok ? presetSettings.value : {}
  const recorded = specs.flatMap((spec): SettingChange[] => {
    const value = settings[spec.name]
    return value === undefined || HANDLED_SEPARATELY.includes(spec.name) || value === defaults[spec.name]
      ? []
      : [{ name: spec.name, value }]
  })
  for (const { name: settingName, value } of given) {
    const spec = specs.find((candidate) => candidate.name === settingName)
    const wanted = checkSetting(specs, settingName, value)
    const previous = settingName === 'nodes' ? String(nodes) : settings[settingName]
    const fixed = settingName === 'nodes' || spec?.fixedOnResume === true
    if (fixed && wanted.ok && previous !== undefined && wanted.value !== previous) {
      throw new UsageError(
        settingName === 'nodes'
          ? `${name} began with nodes=${previous} and must resume with its current servers. Omit the setting "nodes", then type "join" or "leave" to change the servers`
          : `${name} must resume with its original ${settingName}=${previous}, not ${value}: omit ${settingName}`,
      )
    }
  }
  return [{ name: 'nodes', value: String(nodes) }, { name: 'seed', value: String(seed) }, ...chosen, ...recorded, ...given]
}
