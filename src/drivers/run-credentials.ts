/**
 * The one place that gathers the known values of a run: from the variables, the settings, the service file, the files that it names, the
 * `.env` files of the service and the application, and the lab's commands. Every writer of results masks with what this returns.
 */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { parseEnv } from 'node:util'
import { hasApp } from '../application/app-spec.ts'
import type { Mode, ModeSource, Settings } from '../protocol/mode.ts'
import { Credentials, EXEC_COMMAND, type Variables } from '../secrets/credentials.ts'
import { envFilesNamedIn, isEnvFileName } from '../secrets/env-file-names.ts'
import { envFileValues } from '../secrets/env-file-values.ts'
import { attempt } from '../util/attempt.ts'
import { systemReasonOf } from '../util/io/environment-errors.ts'
import { isInside } from '../util/io/path-containment.ts'
import { decodeText } from '../util/io/text-decoding.ts'
import { parseJson, textsIn } from '../util/json-path.ts'
import { filesNamedBy, foldersOfSharedPrograms, type NamedFiles, syntaxOf } from './named-files.ts'

/** Linux allows 2 MB for the arguments and variables of a program together, by default. */
const MAX_ENV_FILE_BYTES = 2 * 1024 * 1024

/** The options of a run, or what its folder has recorded of them. */
export interface CredentialSources {
  readonly mode: Mode
  readonly settings: Settings
  readonly labCommands?: readonly string[] | undefined
  /** The folder in which the lab's `exec` commands run. */
  readonly labDir?: string | undefined
  readonly baseDir?: string
}

export function credentialsOfRun(inherited: Variables, run: CredentialSources): Credentials {
  const { mode, settings, labCommands = [] } = run
  const credentials = new Credentials(inherited, run)
  if (mode.driver === undefined) return credentials
  if (hasApp(settings)) addEnvFiles(credentials, envFilesOf(settings))
  if (mode.driver === 'service' && mode.source !== undefined) addNamedFiles(credentials, filesOfService(mode.source, run))
  for (const command of labCommands) credentials.addFromCommand(command)
  return credentials
}

export function addNamedFiles(credentials: Credentials, { files, envFiles }: NamedFiles): void {
  addEnvFiles(credentials, envFiles)
  for (const { path, text } of files) if (text !== null) credentials.addFromFile(text, syntaxOf(path, text))
}

function filesOfService({ path, compiled }: ModeSource, { labCommands = [], labDir = '.', baseDir = '.' }: CredentialSources): NamedFiles {
  const shellLines = labCommands.filter((command) => EXEC_COMMAND.test(command))
  const ofExec = shellLines.length === 0 ? [] : [{ dir: resolve(labDir), texts: shellLines }]
  const folders = [dirname(path), ...ofExec.map(({ dir }) => dir)]
  const projects = ['.', labDir, baseDir].map((dir) => resolve(dir)).filter((dir) => folders.some((folder) => isInside(dir, folder)))
  const texts = textsIn(parseJson(compiled))
  const roots = [...projects, ...folders, ...foldersOfSharedPrograms(dirname(path), texts)].filter((dir) => existsSync(dir))
  const named = filesNamedBy(path, texts, roots, ofExec)
  return { ...named, envFiles: [...new Set([...named.envFiles, ...envFilesIn(dirname(path))])] }
}

function addEnvFiles(credentials: Credentials, paths: Iterable<string>): void {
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
  return new Set([...envFilesIn(dir), ...envFilesNamedIn(settings).map((name) => resolve(dir, name))])
}

function envFilesIn(dir: string): string[] {
  return (attempt(() => readdirSync(dir)) ?? []).filter(isEnvFileName).map((name) => resolve(dir, name))
}

/** `.env` may also be a Python virtual environment, or a named pipe that a password manager serves, whose reading would block. */
function readEnvFile(path: string): string {
  const stats = statSync(path, { throwIfNoEntry: false })
  if (stats === undefined || stats.isDirectory()) return ''
  if (!stats.isFile()) throw new Error('it is no regular file')
  if (stats.size > MAX_ENV_FILE_BYTES) throw new Error('it is larger than 2 MB')
  // A program reads the file whatever bytes a comment has, so its values must be masked in that case too.
  return decodeText(readFileSync(path), { fatal: false }).replace(/\r\n?/g, '\n')
}
