/** Reads a user's script files, lists the paths that their imports may mean, and formats file paths for error messages. */

import { relative } from 'node:path'
import { readBounded } from './bounded-read.ts'
import { systemReasonOf } from './environment-errors.ts'
import { decodeText, TextDecodingError } from './text-decoding.ts'

/**
 * Formats a path for messages. A path inside the working directory becomes relative, as the user probably typed it; others are unchanged.
 */
export function displayPath(path: string): string {
  const inside = relative(process.cwd(), path)
  return inside === '..' || inside.startsWith('../') ? path : inside || '.'
}

export function toReadError(path: string, error: unknown): unknown {
  if (error instanceof TextDecodingError) return new Error(error.in(displayPath(path)))
  return error instanceof Error && 'errno' in error ? new Error(`${displayPath(path)} cannot be read: ${systemReasonOf(error)}`) : error
}

export function withPathInErrors<T>(path: string, read: () => T): T {
  try {
    return read()
  } catch (error) {
    throw toReadError(path, error)
  }
}

export function readScript(path: string): string {
  return withPathInErrors(path, () => decodeText(readBounded(path)))
}

const IMPLIED_EXTENSIONS = ['.ts', '.mts', '.js', '.mjs', '.tsx', '.jsx', '.cts', '.cjs', '.json']

/**
 * Returns the paths to try, in order, for a relative import: `./util` and `./util.js` may both mean `./util.ts`. With `prefersTypeScript`
 * that file comes before `./util.js`, which may be left from an earlier build.
 */
export function importCandidates(specifier: string, { prefersTypeScript = false } = {}): readonly string[] {
  const asTypeScript = [specifier.replace(/\.([cm]?)js$/, '.$1ts'), specifier.replace(/\.jsx?$/, '.tsx')].filter((one) => one !== specifier)
  const implied = [specifier, `${specifier}/index`].flatMap((stem) => IMPLIED_EXTENSIONS.map((extension) => stem + extension))
  return prefersTypeScript ? [...asTypeScript, specifier, ...implied] : [specifier, ...asTypeScript, ...implied]
}
