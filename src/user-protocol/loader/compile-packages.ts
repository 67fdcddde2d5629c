/** Compiles the installed packages that a protocol imports to CommonJS, so that each process can run an instance of its own. */
import { readFileSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { parse } from 'acorn'
import type { ModuleImport, PackageModule } from './compiled-protocol.ts'
import { resolvePackageFile } from './package-resolution.ts'
import { nameOf } from './syntax-tree.ts'
import { toCommonJs } from './to-common-js.ts'

/** Also matches inside comments and strings. That does no harm, because a module runs only when it is required. */
const REQUIRE_CALL = /\brequire\(\s*(['"])([^'"\n]+)\1\s*\)/g

export class PackageCompiler {
  /** The compiled files, keyed by path. The key of a pruned index also lists the exports that it keeps. */
  readonly modules: Record<string, PackageModule>

  /** Adds the files that it compiles to `modules`. */
  constructor(modules: Record<string, PackageModule> = {}) {
    this.modules = modules
  }

  /** Compiles a package and what it imports, and returns its key in `modules`. Returns undefined if only Node can load it. */
  add(parent: string, { specifier, isRequire, names, hasOnlyNames }: ModuleImport): string | undefined {
    if (/^splitbrain(?:\/|$)/.test(specifier)) return undefined
    return this.addFile(parent, specifier, isRequire, hasOnlyNames ? names : null)
  }

  /** Like `add`. `wanted` lists the imported names, or is null for all. */
  addFile(parent: string, specifier: string, isRequire: boolean, wanted: readonly string[] | null): string | undefined {
    const file = isBuiltin(specifier) ? null : resolvePackageFile(parent, specifier, isRequire)
    if (file === null || file.path.endsWith('.node')) return undefined
    const { path } = file
    const prunes = file.canPrune && wanted !== null
    if (!prunes && Object.hasOwn(this.modules, path)) return path
    const text = readFileSync(path, 'utf8').replace(/^\ufeff?(?:#!.*)?/, '')
    const pruned = prunes ? pruneIndex(text, wanted) : null
    const key = pruned === null ? path : `${path}?${wanted}`
    if (Object.hasOwn(this.modules, key)) return key
    const compiled = toCommonJs(path, pruned ?? text)
    if (compiled === null) return undefined
    const requires: Record<string, string> = {}
    this.modules[key] = { path, ...compiled, requires }
    for (const [, , name = ''] of compiled.code.matchAll(REQUIRE_CALL)) {
      const required = this.addFile(path, name, !compiled.isEsm, null)
      if (required !== undefined) requires[name] = required
    }
    return key
  }
}

/**
 * Reduces a file that only re-exports to the `wanted` names, and returns null for any other file. The index of lodash-es, for example,
 * would otherwise run 640 modules in every process.
 */
function pruneIndex(text: string, wanted: readonly string[]): string | null {
  const kept: string[] = []
  try {
    for (const node of parse(text, { ecmaVersion: 'latest', sourceType: 'module' }).body) {
      if (node.type !== 'ExportNamedDeclaration' || !node.source) return null
      if (node.specifiers.some(({ exported }) => wanted.includes(nameOf(exported)))) kept.push(text.slice(node.start, node.end))
    }
  } catch {
    return null
  }
  return kept.join('\n')
}
