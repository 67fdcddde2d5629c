/** Reads the end of the log of each copy of the user's application from a run folder. */

import { existsSync, lstatSync } from 'node:fs'
import { join } from 'node:path'
import { appIds, MAX_APP_COPIES } from '../../application/app-spec.ts'
import { maskedLogName, printableOutput } from '../../secrets/program-output.ts'
import { Secrets } from '../../secrets/secrets.ts'
import { readFileTail } from '../../util/io/file-tail.ts'
import { isRecord } from '../../util/json-path.ts'

export interface ApplicationLog {
  readonly id: string
  /** The last lines, without the run's secrets. */
  readonly lines: readonly string[]
  /** Whether earlier output is left out. */
  readonly isCut: boolean
}

const MAX_BYTES = 32_768
const MAX_LINES = 200
/** The form of a run's password. It is masked in place of the password if the folder has lost that file. */
const ANY_PASSWORD = /[0-9a-f]{32}/g

/** Returns the ids of the copies that a `started` event names. A user's protocol, which has no driver, may have its own setting `app`. */
export function appCopiesOf({ driver, settings }: { readonly driver?: unknown; readonly settings?: unknown }): readonly string[] {
  if (driver === undefined || !isRecord(settings) || typeof settings.app !== 'string') return []
  return appIds({ app: settings.app, 'app-copies': String(Math.min(MAX_APP_COPIES, Number(settings['app-copies']) || 1)) })
}

export function readApplicationLogs(folder: string, ids: readonly string[]): ApplicationLog[] {
  return ids.map((id) => {
    const masked = join(folder, 'nodes', maskedLogName(id))
    const { text, size } = tailOf(existsSync(masked) ? masked : join(folder, 'nodes', `${id}.log`))
    const password = tailOf(join(folder, 'password')).text.trim() || ANY_PASSWORD
    // The cut may have split the password, of which the rest would not be masked.
    const whole = size > MAX_BYTES ? text.replace(/^[0-9a-f]{1,31}/, '') : text
    const lines = whole.trim() === '' ? [] : printableOutput(whole, new Secrets(password)).trimEnd().split('\n')
    return { id, lines: lines.slice(-MAX_LINES), isCut: size > MAX_BYTES || lines.length > MAX_LINES }
  })
}

/** Reads only a regular file: a run folder may come from someone else, and a link would put another file into the report. */
function tailOf(file: string): { readonly text: string; readonly size: number } {
  try {
    const stat = lstatSync(file)
    if (stat.isFile()) return { text: readFileTail(file, MAX_BYTES), size: stat.size }
  } catch {
    // A copy that printed nothing has no log.
  }
  return { text: '', size: 0 }
}
