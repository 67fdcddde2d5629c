/** Reads the description of an application from YAML: the key `app` of a service file, or the file of `run --app-file`. */

import type { Settings } from '../protocol/mode.ts'
import { parseCount, parseDuration } from '../util/units.ts'
import type { Field } from '../util/yaml-reader.ts'
import { appSettingsOf } from './app-description.ts'
import { AppSpecError, MAX_APP_COPIES, MAX_APP_START_MS } from './app-spec.ts'

const EXPECTED = 'a command such as npm start, or a mapping with keys such as "start" and "copies"'

/** Returns the application's settings. Throws YamlFileError. */
export function readApp(field: Field): Settings {
  const keys = field.isText || field.isList ? new Map<string, Field>() : field.map(EXPECTED)
  const checkRange = (key: string, parse: (text: string) => number | null, max: number, expected: string): void => {
    const value = keys.get(key)
    const parsed = value === undefined ? 1 : (parse(value.text(expected)) ?? 0)
    if (parsed < 1 || parsed > max) value?.fail(`${value.label} takes ${expected}`)
  }
  checkRange('copies', parseCount, MAX_APP_COPIES, `a number from 1 to ${MAX_APP_COPIES}`)
  checkRange('within', parseDuration, MAX_APP_START_MS, `a duration like 30s, of at most ${MAX_APP_START_MS / 60_000}m`)
  try {
    return appSettingsOf(plainValueOf(field))
  } catch (error) {
    if (!(error instanceof AppSpecError)) throw error
    return (keys.get(error.key ?? '') ?? field).fail(error.message)
  }
}

export function plainValueOf(field: Field): unknown {
  if (field.isText || field.isPlaceholder) return field.text('a text')
  if (field.isList) return field.list('a list that is not empty').map(plainValueOf)
  return Object.fromEntries([...field.map('a value')].map(([key, value]) => [key, plainValueOf(value)]))
}
