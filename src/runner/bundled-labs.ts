/** Resolves the names of the labs bundled with the package, from any working directory. */
import { existsSync, readdirSync, realpathSync } from 'node:fs'
import { isAbsolute, join, relative, resolve } from 'node:path'
import { packagePath } from '../package.ts'
import { movedLessons } from './lesson-index.ts'

export function labsFolder(): string {
  return packagePath('labs/')
}

/** The labs that test a user's application. They are kept apart from the lessons, since they cannot run without one. */
export function failoversFolder(): string {
  return packagePath('failovers/')
}

/** Names the bundled suites if a missing path looks like one. */
export function suiteHint(path: string): string {
  if (!/^failovers?\//.test(path)) return ''
  const suites = readdirSync(failoversFolder(), { withFileTypes: true }).filter((entry) => entry.isDirectory())
  return `. The bundled suites are ${suites.map(({ name }) => `failovers/${name}`).join(' and ')}`
}

export function bundledLabName(file: string): string | null {
  const name = relative(labsFolder(), file)
  return name.startsWith('../') ? null : name.replace(/\.md$/, '')
}

/** Returns the name that `run` accepts for a bundled lab whose path is absolute, as it is in npm's cache. Any other path stays as it is. */
export function shortLabPath(file: string): string {
  const name = isAbsolute(file) ? relative(packagePath('.'), file) : ''
  return /^(?:labs|failovers)\//.test(name) ? name.replace(/^labs\/|\.md$/g, '') : file
}

/** Returns `path` if it exists; otherwise the bundled lab or topic folder of that name, even if it has since been renamed. */
export function resolveLabPath(path: string): string {
  return existsSync(path) ? path : (findBundledLab(path) ?? renamedLabPath(resolve(path)) ?? path)
}

/** Whether `path` reads like a file of the user's, but selects a bundled lab because there is no such file. */
export function replacesMissingFile(path: string): boolean {
  return path.endsWith('.md') && resolveLabPath(path) !== path && bundledLabName(resolve(path)) === null
}

/** Matches what cannot be a lab name: an absolute path, a `.` or `..` segment, or a trailing slash. */
const EXPLICIT_PATH = /^\/|(?:^|\/)\.\.?(?:\/|$)|\/$/

/**
 * Finds a bundled lab by name. A path that starts with `labs/` matches only a single bundled file, and only if the user's project has no
 * `labs` folder. Otherwise a project's CI could run the bundled lessons in place of its own missing lab, and pass.
 */
function findBundledLab(path: string): string | undefined {
  if (EXPLICIT_PATH.test(path)) return undefined
  const name = path.replace(/^labs(?:\/|$)/, '')
  const bundled = /^failovers(?:\/|$)/.test(name) ? packagePath(name) : join(labsFolder(), name)
  const found = [bundled, `${bundled}.md`].find((file) => existsSync(file)) ?? renamedLabPath(bundled)
  if (name === path) return found
  const hasOwnLabs = existsSync('labs') && realpathSync('labs') !== realpathSync(labsFolder())
  return name !== '' && found?.endsWith('.md') === true && !hasOwnLabs ? found : undefined
}

function renamedLabPath(file: string): string | undefined {
  const name = movedLessons().get(bundledLabName(file) ?? '')
  return name === undefined ? undefined : join(labsFolder(), `${name}.md`)
}
