/** Moves the description of an application out of a shrunk lab, which the user copies into a project, if it may hold a secret. */
import { relative } from 'node:path'
import { stringify } from 'yaml'
import type { Settings } from '../../../protocol/mode.ts'
import { sharedSetting } from '../../../report/sharing/foreign-commands.ts'
import type { Credentials } from '../../../secrets/credentials.ts'

export const APPLICATION_FILE = 'application.yaml'
/** The lab needs the commands to be of any use, so they count only if they have a mask. */
const PRIVATE_SETTINGS = ['app-env', 'app-login', 'app-write', 'app-read']

export function isApplicationSetting(name: string): boolean {
  return name === 'app' || name.startsWith('app-')
}

/** Returns the text of a file in `folder`, or null if the lab can describe the application itself. `changed` has the lab's settings. */
export function applicationFileOf(changed: Settings, { app }: Settings, credentials: Credentials, folder: string): string | null {
  const settings = Object.fromEntries(Object.entries(changed).filter(([name]) => isApplicationSetting(name)))
  const hasValues = ([name, value]: [string, string]): boolean => PRIVATE_SETTINGS.includes(name) && sharedSetting(name, value) !== value
  const isPrivate = Object.entries(settings).some(hasValues) || Object.keys(credentials.maskedAmong(settings)).length > 0
  if (!isPrivate) return null
  const { 'app-dir': dir = '.', app: _start, ...others } = settings
  const keys = Object.entries(others).map(([name, value]) => [name.slice('app-'.length), value])
  const description = { start: app, dir: relative(folder, dir) || '.', ...Object.fromEntries(keys) }
  return stringify(description, { schema: 'failsafe', lineWidth: 0 })
}
