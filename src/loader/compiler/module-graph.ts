/** Compiles a file and all that it imports, into the tables of a `CompiledProtocol`. It runs none of them. */

import { statSync } from 'node:fs'
import { isBuiltin } from 'node:module'
import { sep } from 'node:path'
import { parse } from 'acorn'
import { ModeLoadError } from '../../protocol/mode-load-error.ts'
import { attempt } from '../../util/attempt.ts'
import { messageOf } from '../../util/error-message.ts'
import { readBounded } from '../../util/io/bounded-read.ts'
import { noteInputFile } from '../../util/io/input-files.ts'
import { isTypeScript } from '../../util/io/transpiler/transpile.ts'
import { displayPath, readScript } from '../../util/io/user-script-files.ts'
import type { CompiledModule, ModuleImport, UserModule } from '../compiled-protocol.ts'
import { nameOf } from '../syntax-tree.ts'
import { compilePackageFile, compileUserFile } from './compile-module.ts'
import { ProjectFiles } from './project-files.ts'
import { isPathSpecifier, type ResolvedFile, resolveImport } from './resolve-import.ts'
import type { SourceFile } from './source-script.ts'

export const SCRIPT = /\.(?:[cm]?[jt]s|[jt]sx)$/
/** Size limit of a user's file, so that a data file imported by mistake does not stall the start. */
const MAX_FILE_BYTES = 2 * 1024 * 1024

type Request = Pick<ModuleImport, 'specifier' | 'kind'>

export interface ModuleTables {
  readonly modules: Record<string, UserModule>
  readonly packages: Record<string, CompiledModule>
}

/**
 * A file is the user's if the entry reaches it through paths and aliases. What a package's name reaches is a package, also in a workspace.
 * Only the user's files get the guards.
 */
export class ModuleGraph {
  readonly project = new ProjectFiles()
  readonly #tables: ModuleTables
  readonly #entry: string
  /** The compiled files whose imports are not resolved yet. */
  readonly #unresolved: { readonly key: string; readonly isOwn: boolean }[] = []
  /** The results of `addImport`, which every start of a node asks for again. */
  readonly #added = new Map<string, string | undefined>()

  /** Adds the files that it compiles to `tables`. */
  constructor(entry: string, tables: ModuleTables) {
    this.#entry = entry
    this.#tables = tables
  }

  /** Throws ModeLoadError. */
  addEntry(): void {
    this.#addUserFile(this.#entry)
    this.#resolveAll()
  }

  /** Adds what a running file asks for, and returns its key; undefined if it is missing or native code. Throws ModeLoadError. */
  addImport(parent: string, request: Request): string | undefined {
    const id = `${request.kind} ${request.specifier} from ${parent}`
    if (!this.#added.has(id)) {
      const isOwn = Object.hasOwn(this.#tables.modules, parent)
      this.#added.set(id, this.#add(parent, { ...request, line: 1, names: null }, { isOwn }))
      this.#resolveAll()
    }
    return this.#added.get(id)
  }

  resolve(parent: string, { specifier, kind }: Request): ResolvedFile | null {
    if (/^(?:node:|splitbrain(?:\/|$))/.test(specifier)) return null
    const isOwn = Object.hasOwn(this.#tables.modules, parent)
    const isInstalled = parent.includes(`${sep}node_modules${sep}`) && !isOwn
    // tsx applies one tsconfig to a whole workspace, and TypeScript that of each file. Both are tried.
    const tsconfigs = isInstalled ? [] : [parent, this.#entry].map((file) => this.project.tsconfigOf(file))
    // In a linked package, the name of one of Node's modules is never an alias.
    const hasAliases = !isPathSpecifier(specifier) && (isOwn || !isBuiltin(specifier))
    return resolveImport({
      parent,
      specifier,
      kind,
      aliases: hasAliases ? tsconfigs.flatMap((tsconfig) => tsconfig?.aliasesOf(specifier) ?? []) : [],
      prefersTypeScript: !isInstalled && (isTypeScript(parent) || tsconfigs[0]?.options.allowJs === true),
      prefersMain: kind === 'require' || !this.#isDeclaredEs(parent),
    })
  }

  #resolveAll(): void {
    const { modules, packages } = this.#tables
    for (let next = this.#unresolved.shift(); next !== undefined; next = this.#unresolved.shift()) {
      const { key, isOwn } = next
      const module = (isOwn ? modules[key] : packages[key]) as CompiledModule
      const imports = module.imports.map((one) => {
        const add = (): string | undefined => this.#add(module.path, one, { isOwn })
        if (isOwn) return { ...one, key: add() }
        // A package may never reach an import, so a file that does not compile is reported only when it is loaded.
        return { ...one, key: one.kind === 'dynamic' ? undefined : attempt(add) }
      })
      Object.assign(module, { imports })
    }
  }

  #add(parent: string, imported: ModuleImport, { isOwn }: { readonly isOwn: boolean }): string | undefined {
    const { specifier, kind, line, names } = imported
    const file = this.resolve(parent, imported)
    const at = `${displayPath(parent)}:${line}`
    if (file === null && isOwn && kind === 'static' && isPathSpecifier(specifier))
      throw new ModeLoadError(`${at}: there is no file ${specifier} to import. The path is relative to this file's folder`)
    if (file === null || file.path.endsWith('.node')) return undefined
    const { path, isByName } = file
    noteInputFile(path)
    if (Object.hasOwn(this.#tables.modules, path) || Object.hasOwn(this.#tables.packages, path)) return path
    if (!isOwn || isByName) return this.#addPackageFile(path, isOwn && this.project.manifestOf(path).sideEffects === false ? names : null)
    if (!SCRIPT.test(path) && !path.endsWith('.json'))
      throw new ModeLoadError(`${at}: ${specifier} cannot be imported. Import a file that ends in .ts, .js or .json`)
    return this.#addUserFile(path)
  }

  #addUserFile(path: string): string {
    if (statSync(path).size > MAX_FILE_BYTES)
      throw new ModeLoadError(`${displayPath(path)} is too large: the limit for a protocol file is 2 MiB`)
    this.#tables.modules[path] = this.#withInterop(compileUserFile(this.#source(path, readUserFile(path))))
    this.#unresolved.push({ key: path, isOwn: true })
    return path
  }

  /** With `wanted`, an index that only re-exports is reduced to these names. */
  #addPackageFile(path: string, wanted: readonly string[] | null): string {
    const text = readBounded(path)
      .toString()
      .replace(/^\ufeff/, '')
    const pruned = wanted === null || wanted.length === 0 ? undefined : pruneIndex(text, wanted)
    const key = pruned === undefined ? path : `${path}?${wanted}`
    if (Object.hasOwn(this.#tables.packages, key)) return key
    const compiled = compilePackageFile(this.#source(path, pruned ?? text))
    this.#tables.packages[key] = /\.js$/.test(path) ? compiled : this.#withInterop(compiled)
    this.#unresolved.push({ key, isOwn: false })
    return key
  }

  #source(path: string, text: string): SourceFile {
    return { path, text, isDeclaredEs: this.#isDeclaredEs(path), tsconfig: () => this.project.tsconfigOf(path)?.options }
  }

  #isDeclaredEs(path: string): boolean {
    return /\.m[jt]s$/.test(path) || (!/\.c[jt]s$/.test(path) && this.project.manifestOf(path).type === 'module')
  }

  /** Outside a package of the type `module`, tsx and TypeScript compile `import` to `require`, and so honour `__esModule`. */
  #withInterop<Module extends CompiledModule>(module: Module): Module {
    const { path, es } = module
    if (es === undefined || this.#isDeclaredEs(path)) return module
    return { ...module, es: { ...es, honoursEsModuleMark: true, ...(isTypeScript(path) && { hasEsModuleMark: true }) } }
  }
}

function readUserFile(path: string): string {
  try {
    return readScript(path)
  } catch (error) {
    throw new ModeLoadError(messageOf(error))
  }
}

/** Returns undefined unless the file only re-exports. The index of a large library would otherwise run hundreds of modules at each start. */
function pruneIndex(text: string, wanted: readonly string[]): string | undefined {
  const kept: string[] = []
  for (const node of attempt(() => parse(text, { ecmaVersion: 'latest', sourceType: 'module' }).body) ?? [null]) {
    if (node?.type !== 'ExportNamedDeclaration' || !node.source) return undefined
    if (node.specifiers.some(({ exported }) => wanted.includes(nameOf(exported)))) kept.push(text.slice(node.start, node.end))
  }
  // An index without a wanted name would be taken for CommonJS.
  return kept.length === 0 ? undefined : kept.join('\n')
}
