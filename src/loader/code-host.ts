/** Where compiled files run: in Splitbrain's own context, or in a realm. */
import { createRequire, isBuiltin } from 'node:module'
import { compileFunction } from 'node:vm'
import { ProtocolMistake } from '../user-protocol/protocol-errors.ts'
import { perComputer } from '../util/per-computer.ts'
import type { CompiledModule, ModuleImport } from './compiled-protocol.ts'
import { globalsWith, packageGlobalsWith, restrictPackage } from './deterministic-globals.ts'

export type ModuleFunction = (...values: unknown[]) => unknown

export interface FunctionSource {
  readonly path: string
  readonly parameters: string[]
  readonly body: string
}

export interface CodeHost {
  /** The variables that hide globals in a user's file. */
  fileGlobals(console: object): Readonly<Record<string, unknown>>
  /** The variables that hide globals in a package. */
  packageGlobals(console: object): Readonly<Record<string, unknown>>
  /** Returns the function that runs a file. V8 compiles each file once, however many instances run it. */
  compile(file: CompiledModule, source: (code: string) => FunctionSource): ModuleFunction
  /** Compiles an import that the compiler could not follow, and returns its key. Returns undefined if the host cannot. */
  compileImport(parent: string, imported: ModuleImport): string | undefined
  /** Loads what has no compiled form, such as one of Node's modules, or throws. */
  loadUncompiled(parent: string, imported: ModuleImport): unknown
  /** `import.meta.resolve` in the module with the URL `parent`. */
  resolveUrl(specifier: string, parent: string): string
  readonly Promise: PromiseConstructor
  /** Returns the empty object that a module's exports start as. */
  createExports(): object
}

const functions = new WeakMap<object, ModuleFunction>()

type Resolver = typeof import('import-meta-resolve')

const lazy = perComputer<{ resolver: Resolver | null }>(() => ({ resolver: null }))

/** Makes `resolveUrl` work in Splitbrain's own context. Loading the resolver for all protocols would slow down the start of every process. */
export async function loadResolver(): Promise<void> {
  lazy.resolver ??= await import('import-meta-resolve')
}

/** `onShared` is told of each file that Node loads, and that all instances in this thread therefore share. */
export function ownContext(userFiles: object, onShared: (specifier: string) => void): CodeHost {
  return {
    fileGlobals: globalsWith,
    packageGlobals: packageGlobalsWith,
    compile(file, source) {
      const known = functions.get(file)
      if (known !== undefined) return known
      const { path, parameters, body } = source(file.code)
      const compiled = compileFunction(body, parameters, { filename: path }) as ModuleFunction
      functions.set(file, compiled)
      return compiled
    },
    // The compiler would slow down the start of every node process.
    compileImport: () => undefined,
    loadUncompiled(parent, { specifier, line }) {
      if (line === 0 && Object.hasOwn(userFiles, parent))
        throw new ProtocolMistake(`require() cannot load a computed module name. Write the name in quotes: require('${specifier}')`)
      const loaded = createRequire(parent)(specifier)
      if (isBuiltin(specifier)) return restrictPackage(specifier, loaded)
      onShared(specifier)
      return loaded
    },
    resolveUrl: (specifier, parent) => (lazy.resolver as Resolver).resolve(specifier, parent),
    Promise,
    createExports: () => ({}),
  }
}
