/** Converts the value of `app` in a lab file, a service file or `openLab` to the settings of `app-spec.ts`. */

import { hasOnlyNames, PASS_ENV, PASS_ENV_USAGE, uniteNames } from '../protocol/program-environment.ts'
import { isRecord } from '../util/json-path.ts'
import { nearestWord } from '../util/nearest-word.ts'
import { AppSpecError, appSpecOf } from './app-spec.ts'

const KEYS = [
  'start',
  'setup',
  'copies',
  'dir',
  'needs',
  'install',
  'env',
  PASS_ENV,
  'stores',
  'ready',
  'within',
  'write',
  'read',
  'restart',
  'worker',
  'rpo',
  'rate',
  'login',
]

/** Returns the name of the setting that holds a key of `app`. */
export function appSettingName(key: string): string {
  if (key === PASS_ENV) return key
  return key === 'start' ? 'app' : `app-${key}`
}

/** Returns settings by name. Counts and durations are left to the parser of settings. Throws AppSpecError. */
export function appSettingsOf(description: unknown): Record<string, string> {
  const fields = isRecord(description) ? description : { start: description }
  const settings: Record<string, string> = {}
  for (const [key, value] of Object.entries(fields)) {
    if (!KEYS.includes(key)) {
      const nearest = nearestWord(key, KEYS)
      throw new AppSpecError(
        `unknown key "${key}" in "app". ${nearest ? `Did you mean ${nearest}?` : `Use one of: ${KEYS.join(', ')}`}`,
        key,
      )
    }
    if (value === null) throw new AppSpecError(`${isRecord(description) ? `app.${key}` : 'app'} has no value`, key)
    if (value !== undefined) settings[appSettingName(key)] = textOf(key, value)
  }
  if (settings.app === undefined) throw new AppSpecError('app needs the command that starts your application, as in start: npm start')
  appSpecOf({ ...settings, 'app-copies': '1' })
  return settings
}

function namesOf(value: unknown): string {
  const items = [value].flat()
  if (items.every((item) => typeof item === 'string') && items.every(hasOnlyNames)) return uniteNames(...items)
  throw new AppSpecError(PASS_ENV_USAGE, PASS_ENV)
}

function textOf(key: string, value: unknown): string {
  if (key === PASS_ENV) return namesOf(value)
  if (typeof value !== 'object') return String(value).trim()
  if (
    !['start', 'login'].includes(key) &&
    !(key === 'setup' || key === 'stores' ? Array.isArray(value) : isRecord(value) && ['env', 'write', 'read'].includes(key))
  )
    throw new AppSpecError(`app.${key} cannot be a ${Array.isArray(value) ? 'list' : 'map'}. A text with { or [ needs quotes`, key)
  return JSON.stringify(value, (_, item: unknown) => (typeof item === 'number' || typeof item === 'boolean' ? String(item) : item))
}
