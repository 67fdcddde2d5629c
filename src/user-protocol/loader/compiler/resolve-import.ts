/** Finds the file that a specifier names: by Node's algorithms, with the aliases and the implied extensions of TypeScript. */

import { realpathSync } from 'node:fs'
import { createRequire } from 'node:module'
import { dirname, isAbsolute, resolve } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { moduleResolve } from 'import-meta-resolve'
import { attempt } from '../../../util/attempt.ts'
import { noteInputFile } from '../../../util/io/input-files.ts'
import { importCandidates } from '../../../util/io/user-script-files.ts'
import type { ImportKind } from '../compiled-protocol.ts'
import { isFile } from './project-files.ts'

const IMPORT_CONDITIONS = new Set(['node', 'import', 'module-sync', 'default'])

export interface ImportRequest {
  readonly parent: string
  readonly specifier: string
  readonly kind: ImportKind
  /** The paths that a tsconfig offers for the specifier. */
  readonly aliases: readonly string[]
}

export interface ResolvedFile {
  /** The real path, so that a file is one module whatever links lead to it. */
  readonly path: string
  /** Whether the specifier is the name of a package, as opposed to a path or an alias. */
  readonly isByName: boolean
}

export function isPathSpecifier(specifier: string): boolean {
  return /^(?:\.\.?(?:\/|$)|\/|file:)/.test(specifier)
}

/** Returns null if the specifier names no file. */
export function resolveImport({ parent, specifier, kind, aliases }: ImportRequest): ResolvedFile | null {
  const byRequire = (): string | undefined => attempt(() => createRequire(parent).resolve(specifier))
  const byImport = (): string | undefined => resolveAsEsModule(parent, specifier)
  if (isPathSpecifier(specifier)) {
    const given = specifier.startsWith('file:') ? fileURLToPath(specifier) : resolve(dirname(parent), specifier)
    // `.` and `lib/` name a folder, even if a file of that name exists.
    const byExtension = (): string | undefined => findFile(/(?:^|\/)\.{0,2}$/.test(specifier) ? `${given}/index` : given)
    const path = kind === 'require' ? (byRequire() ?? byExtension()) : (byExtension() ?? byRequire())
    return path === undefined ? null : { path: realpathSync(path), isByName: false }
  }
  const aliased = aliases.map(findFile).find((path) => path !== undefined)
  if (aliased !== undefined) return { path: realpathSync(aliased), isByName: false }
  // A package may offer only one of the two conditions, and a compiler may have turned one kind of import into the other.
  const path = kind === 'require' ? (byRequire() ?? byImport()) : (byImport() ?? byRequire())
  if (path === undefined) noteMissingPackage(parent, specifier)
  return path === undefined || !isAbsolute(path) ? null : { path: realpathSync(path), isByName: !specifier.startsWith('#') }
}

/** Notes where the package would be installed, so that `--watch` runs again after `npm install`. */
function noteMissingPackage(parent: string, specifier: string): void {
  const name = specifier.split('/', specifier.startsWith('@') ? 2 : 1).join('/')
  for (const folder of createRequire(parent).resolve.paths(specifier) ?? []) noteInputFile(resolve(folder, name, 'package.json'))
}

function resolveAsEsModule(parent: string, specifier: string): string | undefined {
  try {
    return fileURLToPath(moduleResolve(specifier, pathToFileURL(parent), IMPORT_CONDITIONS, true))
  } catch (error) {
    // If only the file is missing, the error has its URL. It may lack its extension, or stand for a TypeScript file.
    return error instanceof Error && 'url' in error ? findFile(fileURLToPath(String(error.url))) : undefined
  }
}

function findFile(path: string): string | undefined {
  return importCandidates(path).find(isFile)
}
