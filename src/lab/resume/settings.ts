/** With which settings a cluster goes on: those of the earlier run, and what was asked for now on top. */
import type { Mode } from '../../modes/mode.ts'
import type { SettingChange } from '../language/ast.ts'
import { allSettings, checkSetting, completeSettings } from '../language/settings.ts'
import { UsageError } from '../usage-error.ts'
import type { RecordedRun } from './recorded-run.ts'

/** Decided by the run itself, each in its own way. */
const APART: readonly string[] = ['mode', 'nodes', 'seed']

/** Those that were other than their defaults, then `given`. Throws UsageError where data and settings cannot go together. */
export function settingsToGoOn(from: RecordedRun, mode: Mode, given: readonly SettingChange[]): SettingChange[] {
  const { name, nodes, seed, settings } = from
  const specs = allSettings(mode)
  const { preset = 'default' } = settings
  const chosen = mode.presets[preset] === undefined ? [] : [{ name: 'preset', value: preset }]
  const usual = completeSettings(mode, chosen)
  const defaults = usual.ok ? usual.value : {}
  const recorded = specs.flatMap((spec): SettingChange[] => {
    const value = settings[spec.name]
    return value === undefined || APART.includes(spec.name) || value === defaults[spec.name] ? [] : [{ name: spec.name, value }]
  })
  for (const { name: word, value } of given) {
    const spec = specs.find((one) => one.name === word)
    const wanted = checkSetting(specs, word, value)
    const had = word === 'nodes' ? String(nodes) : settings[word]
    const fixed = word === 'nodes' || spec?.stored === true
    if (fixed && wanted.ok && had !== undefined && wanted.value !== had) {
      throw new UsageError(
        word === 'nodes'
          ? `${name} began with nodes=${had}, and goes on with the servers that it has now: leave nodes out; join and leave change who belongs to it`
          : `${name} goes on with ${word}=${had}, as its data were written, not ${value}: leave ${word} out`,
      )
    }
  }
  return [{ name: 'nodes', value: String(nodes) }, { name: 'seed', value: String(seed) }, ...chosen, ...recorded, ...given]
}
