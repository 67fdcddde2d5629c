/** Collects the credentials of a run, with those that its application loads from `.env` files by itself. */
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { parseEnv } from 'node:util'
import { hasApp } from '../protocol/application/app-spec.ts'
import { Credentials, type Variables } from '../protocol/application/credentials.ts'
import { envFilesNamedIn, isEnvFileName } from '../protocol/application/env-file-names.ts'
import type { Mode, Settings } from '../protocol/mode.ts'
import { attempt } from '../util/attempt.ts'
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
  for (const path of paths) credentials.addFromVariables(attempt(() => readEnvFile(path)) ?? {})
}

function envFilesOf(settings: Settings): Set<string> {
  const { 'app-dir': given = 'auto' } = settings
  const dir = given === 'auto' ? '.' : given
  const listed = attempt(() => readdirSync(dir).filter(isEnvFileName)) ?? []
  return new Set([...listed, ...envFilesNamedIn(settings)].map((name) => resolve(dir, name)))
}

/** `.env` may also be a Python virtual environment, or a named pipe that a password manager serves, whose reading would block. */
function readEnvFile(path: string): Variables {
  const stats = statSync(path)
  if (!stats.isFile() || stats.size > MAX_ENV_FILE_BYTES) return {}
  const { text } = decodeText(readFileSync(path), 'windows-1252')
  return parseEnv(text.replace(/\r\n?/g, '\n')) as Variables
}
