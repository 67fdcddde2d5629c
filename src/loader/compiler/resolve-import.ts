/** Finds the file that a specifier names: by Node's algorithms, with the aliases and the implied extensions of TypeScript. */

import { realpathSync } from 'node:fs'
import { createRequire, isBuiltin } from 'node:module'
import { dirname, isAbsolute, relative, resolve, sep } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { moduleResolve } from 'import-meta-resolve'
import { attempt } from '../../util/attempt.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { noteInputFile } from '../../util/io/input-files.ts'
import { parseJsonObject } from '../../util/io/json-lines.ts'
import { importCandidates } from '../../util/io/user-script-files.ts'
import type { ImportKind } from '../compiled-protocol.ts'
import { isFile } from './project-files.ts'

const IMPORT_CONDITIONS = new Set(['node', 'import', 'module-sync', 'default'])

export interface ImportRequest {
  readonly parent: string
  readonly specifier: string
  readonly kind: ImportKind
  /** The paths that a tsconfig offers for the specifier. */
  readonly aliases: readonly string[]
  /** Whether `./a.js` means `./a.ts` even if both exist, as it does under tsx for an importer that TypeScript compiles. */
  readonly prefersTypeScript: boolean
  /** Whether the `main` of a folder comes before its index file, as it does for `require`. */
  readonly prefersMain: boolean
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

/** Returns null if the specifier names no file, or one of Node's modules. */
export function resolveImport(request: ImportRequest): ResolvedFile | null {
  const { parent, specifier, kind, aliases, prefersTypeScript } = request
  const byRequire = (): string | undefined => attempt(() => createRequire(parent).resolve(specifier))
  const byImport = (): string | undefined => resolveAsEsModule(parent, specifier)
  if (isPathSpecifier(specifier)) {
    const given = specifier.startsWith('file:') ? fileURLToPath(specifier) : resolve(dirname(parent), specifier)
    // `.` and `lib/` name a folder, even if a file of that name exists.
    const byExtension = (): string | undefined => findModule(/(?:^|\/)\.{0,2}$/.test(specifier) ? `${given}/` : given, request)
    const path = kind === 'require' && !prefersTypeScript ? (byRequire() ?? byExtension()) : (byExtension() ?? byRequire())
    return path === undefined ? null : { path: realpathSync(path), isByName: false }
  }
  // Under `baseUrl`, a file such as `crypto.ts` that imports `crypto` does not mean itself.
  const aliased = aliases.map((alias) => findModule(alias, request)).find((path) => path !== undefined && path !== parent)
  // Some projects map every name to `node_modules/*`. What that finds is still a package, and replaces none of Node's modules.
  const isInstalled = aliased !== undefined && relative(dirname(parent), aliased).split(sep).includes('node_modules')
  if (isBuiltin(specifier) && (aliased === undefined || isInstalled)) return null
  if (aliased !== undefined) return { path: realpathSync(aliased), isByName: isInstalled }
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
    return error instanceof Error && 'url' in error ? importCandidates(fileURLToPath(String(error.url))).find(isFile) : undefined
  }
}

/** Finds the file that a path means: by its extension, or as the entry of a folder. A path that ends in a slash is a folder. */
function findModule(path: string, request: ImportRequest): string | undefined {
  const file = importCandidates(path.endsWith('/') ? `${path}index` : path, request).find(isFile)
  if (file !== undefined && !(request.prefersMain && dirname(file) === resolve(path))) return file
  const manifest = resolve(path, 'package.json')
  const main = isFile(manifest) ? parseJsonObject(readBounded(manifest).toString())?.main : undefined
  return (typeof main === 'string' ? importCandidates(resolve(path, main)).find(isFile) : undefined) ?? file
}
