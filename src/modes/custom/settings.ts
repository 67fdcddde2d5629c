/** Converts between a protocol's typed settings and the lab's, which are texts with kebab-case names. */
import type { SettingSpec, Settings as TextSettings } from '../../protocol/mode.ts'
import type { Settings, SettingValue } from '../../protocol/public/types.ts'
import type { Program } from './resolved-definition.ts'

/** Converts a setting's name to its form in flags, front matter and `set`: `heartbeatMs` becomes `heartbeat-ms`. */
export function kebabCase(name: string): string {
  return name
    .replace(/([a-z\d])([A-Z])/g, '$1-$2')
    .replaceAll('_', '-')
    .toLowerCase()
}

export function settingSpecsOf({ settings }: Program): SettingSpec[] {
  return Object.entries(settings).map(([name, { default: value, help, choices, min, max }]) => {
    const common = { name: kebabCase(name), live: true, help: help ?? `me.settings.${name}`, defaultValue: String(value) }
    if (typeof value === 'boolean') return { ...common, kind: 'on-off', defaultValue: value ? 'on' : 'off' }
    if (typeof value === 'number')
      return { ...common, kind: 'number', ...(min !== undefined && { min }), ...(max !== undefined && { max }) }
    return choices === undefined ? { ...common, kind: 'text' } : { ...common, kind: 'choice', choices }
  })
}

/** Converts the lab's validated text settings to the protocol's typed values. A missing setting takes its default. */
export function typedSettings({ settings }: Program, given: TextSettings): Settings {
  const typed = (text: string | undefined, fallback: SettingValue): SettingValue => {
    if (typeof text !== 'string') return fallback
    if (typeof fallback === 'boolean') return text === 'on'
    return typeof fallback === 'number' ? Number(text) : text
  }
  return Object.fromEntries(Object.entries(settings).map(([name, spec]) => [name, typed(given[kebabCase(name)], spec.default)]))
}
