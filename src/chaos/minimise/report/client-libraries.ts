/** Says how a maintainer installs the libraries that the programs in a bug report's folder import. */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, extname, join } from 'node:path'
import type { NamedFile } from '../../../drivers/named-files.ts'
import { attempt } from '../../../util/attempt.ts'

const SCRIPT_EXTENSIONS = ['.js', '.mjs', '.cjs', '.ts', '.mts']
const IMPORTED_PACKAGE = /\b(?:from|import|require)[\s(]{0,20}["']((?:@[\w.-]+\/)?\w[\w.-]*)[/"']/g

/**
 * Returns a package.json with the imported packages, in their installed versions, or null if no file is a Node script. The project's
 * own may name private packages and registries.
 */
export function manifestOf(files: readonly NamedFile[]): { readonly text: string; readonly hasDependencies: boolean } | null {
  const scripts = files.filter(({ path }) => SCRIPT_EXTENSIONS.includes(extname(path)))
  if (scripts.length === 0) return null
  const versions = scripts.flatMap(({ path, text }) =>
    [...(text ?? '').matchAll(IMPORTED_PACKAGE)].flatMap(([, name = '']) => {
      const version = nearestManifest(path, join('node_modules', name))?.version
      return typeof version === 'string' ? [[name, version]] : []
    }),
  )
  const isModule = scripts.some(({ path }) => ['.js', '.ts'].includes(extname(path)) && nearestManifest(path, '.')?.type === 'module')
  const manifest = { private: true, ...(isModule && { type: 'module' }), dependencies: Object.fromEntries(versions) }
  return { text: `${JSON.stringify(manifest, null, 2)}\n`, hasDependencies: versions.length > 0 }
}

/** Looks in each folder above the file, as Node does. */
function nearestManifest(file: string, subfolder: string): Readonly<Record<string, unknown>> | undefined {
  for (let dir = dirname(file); ; dir = dirname(dir)) {
    const path = join(dir, subfolder, 'package.json')
    if (existsSync(path)) return attempt(() => JSON.parse(readFileSync(path, 'utf8')))
    if (dir === dirname(dir)) return undefined
  }
}
