/**
 * Keeps the real values of the settings that events and results mask, so that `minimise` can start the application again. The real text
 * of a masked command is kept under its masked text.
 */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { LabEvent } from '../../../events/event-types.ts'
import { fatalLineOf } from '../../../protocol/fatal-line.ts'
import type { Settings } from '../../../protocol/mode.ts'
import { attempt } from '../../../util/attempt.ts'
import { membersOf, parseJson } from '../../../util/json-path.ts'

export const MASKED_SETTINGS_FILE = 'masked-settings.json'

/** Whether an event shows a failure that can be shrunk. The folder of any other run needs no secrets. */
export function showsViolation(event: LabEvent): boolean {
  const { type, verdict, reason } = event
  if (type === 'check') return Object(verdict).verdict === 'invalid'
  return type === 'always' || (type === 'exit' && reason === 'crashed') || fatalLineOf(event) !== undefined
}

/** An error is ignored, since only shrinking needs the file. */
export function saveMaskedSettings(folder: string, settings: Settings): void {
  if (Object.keys(settings).length === 0) return
  attempt(() => writeFileSync(join(folder, MASKED_SETTINGS_FILE), `${JSON.stringify(settings, null, 2)}\n`, { mode: 0o600 }))
}

export function readMaskedSettings(folder: string): Settings {
  const text = attempt(() => readFileSync(join(folder, MASKED_SETTINGS_FILE), 'utf8')) ?? ''
  return Object.fromEntries(membersOf(parseJson(text)).map(([name, value]) => [name, String(value)]))
}
