/** The flags that several commands share: `--folder`, `--theme` and `--save`. */

import { resolve } from 'node:path'
import { type Command, InvalidArgumentError, Option } from 'commander'
import { isSchedulePath, SCHEDULE_EXTENSION } from '../../events/saved-steps.ts'
import { hasOnlyNames, namesIn, PASS_ENV, PASS_ENV_USAGE } from '../../protocol/program-environment.ts'
import { type Theme, themes } from '../../tui/style/theme.ts'

export interface FolderFlag {
  readonly folder?: string | undefined
}

export function addFolderFlag(command: Command): void {
  command.option('--folder <path>', 'save runs in <path>/.splitbrain; the current folder by default', parseNonEmptyPath)
}

/** Validates a path flag. Rejects the empty string, which is what a shell passes for an unset variable. */
export function parseNonEmptyPath(path: string): string {
  if (path === '') throw new InvalidArgumentError('expected a folder.')
  return path
}

/** Converts the flag to a request's `baseDir`. The path is made absolute because the lab prints it in reproduction commands. */
export function baseDirOption({ folder }: FolderFlag): { readonly baseDir?: string } {
  return folder === undefined ? {} : { baseDir: resolve(folder) }
}

export interface ThemeFlag {
  readonly theme?: Theme | undefined
}

export function addThemeFlag(command: Command): void {
  command.addOption(
    new Option('--theme <name>', 'colours for a light or dark background; the default, "auto", asks the terminal').choices(themes),
  )
}

/** `splitbrain run` knows a schedule by its extension. */
export function parseSchedulePath(path: string): string {
  if (!isSchedulePath(path))
    throw new InvalidArgumentError(`expected a name that ends in ${SCHEDULE_EXTENSION}, such as bug${SCHEDULE_EXTENSION}.`)
  return path
}

export interface RealTimeFlag {
  readonly realTime?: true | undefined
}

export interface PassEnvFlag {
  readonly passEnv?: readonly string[]
}

export function addPassEnvFlag(command: Command): void {
  const help = 'give the programs this environment variable of yours; they inherit only a few, such as PATH (repeatable)'
  command.option(`--${PASS_ENV} <name>`, help, (name: string, earlier: readonly string[] = []) => {
    if (name === '' || !hasOnlyNames(name)) throw new InvalidArgumentError(`${PASS_ENV_USAGE}.`)
    return [...earlier, ...namesIn(name)]
  })
}

export function addRealTimeFlag(command: Command): void {
  command.option('--real-time', 'do not slow lab time down when the machine is busy')
}
