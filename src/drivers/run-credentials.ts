/** Collects the credentials of a run, with those that its application loads from `.env` files by itself. */

import { readdirSync, readFileSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseEnv } from 'node:util'
import { hasApp } from '../protocol/application/app-spec.ts'
import { Credentials, type Variables } from '../protocol/application/credentials.ts'
import { envFilesNamedIn, isEnvFileName } from '../protocol/application/env-file-names.ts'
import { envFileValues } from '../protocol/application/env-file-values.ts'
import type { Mode, Settings } from '../protocol/mode.ts'
import { attempt } from '../util/attempt.ts'
import { systemReasonOf } from '../util/io/environment-errors.ts'
import { decodeText } from '../util/io/text-decoding.ts'

/** Linux allows 2 MB for the arguments and variables of a program together, by default. */
const MAX_ENV_FILE_BYTES = 2 * 1024 * 1024

export function credentialsOfRun(inherited: Variables, run: { readonly mode: Mode; readonly settings: Settings }): Credentials {
  const credentials = new Credentials(inherited, run)
  if (run.mode.driver === undefined || !hasApp(run.settings)) return credentials
  addEnvFiles(credentials, envFilesOf(run.settings))
  return credentials
}

export function addEnvFiles(credentials: Credentials, paths: Iterable<string>): void {
  for (const path of paths) {
    try {
      const text = readEnvFile(path)
      // Node's own reader adds the values that have several lines.
      const ofNode = Object.entries(parseEnv(text) as Variables).map(([name, value = '']) => ({ name, value }))
      credentials.addFromEnvFile([...ofNode, ...envFileValues(text)])
    } catch (error) {
      credentials.unreadFiles.set(path, `it cannot be read: ${systemReasonOf(error)}`)
    }
  }
}

function envFilesOf(settings: Settings): Set<string> {
  const { 'app-dir': given = 'auto' } = settings
  const dir = given === 'auto' ? '.' : given
  const listed = attempt(() => readdirSync(dir).filter(isEnvFileName)) ?? []
  return new Set([...listed, ...envFilesNamedIn(settings)].map((name) => resolve(dir, name)))
}

/** `.env` may also be a Python virtual environment, or a named pipe that a password manager serves, whose reading would block. */
function readEnvFile(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined || stats.isDirectory()) return ''
  if (!stats.isFile()) throw new Error('it is no regular file')
  if (stats.size > MAX_ENV_FILE_BYTES) throw new Error('it is larger than 2 MB')
  return decodeText(readFileSync(path), 'windows-1252').text.replace(/\r\n?/g, '\n')
}
