/** Keeps the real values of the settings that events and results mask, so that `minimise` can start the application again. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { membersOf, parseJson } from '../../../protocol/application/json-path.ts'
import type { Settings } from '../../../protocol/mode.ts'
import { attempt } from '../../../util/attempt.ts'

export const MASKED_SETTINGS_FILE = 'masked-settings.json'

/** An error is ignored, since only shrinking needs the file. */
export function saveMaskedSettings(folder: string, settings: Settings): void {
  if (Object.keys(settings).length === 0) return
  attempt(() => writeFileSync(join(folder, MASKED_SETTINGS_FILE), `${JSON.stringify(settings, null, 2)}\n`, { mode: 0o600 }))
}

export function readMaskedSettings(folder: string): Settings {
  const text = attempt(() => readFileSync(join(folder, MASKED_SETTINGS_FILE), 'utf8')) ?? ''
  return Object.fromEntries(membersOf(parseJson(text)).map(([name, value]) => [name, String(value)]))
}
