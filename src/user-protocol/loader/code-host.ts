/** Where compiled files run: in Splitbrain's own context, or in a realm. */
import { createRequire, isBuiltin } from 'node:module'
import { compileFunction } from 'node:vm'
import type { CompiledModule, PackageModule } from './compiled-protocol.ts'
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
  compile(file: CompiledModule | PackageModule, source: () => FunctionSource): ModuleFunction
  /** Loads what has no compiled form, such as one of Node's modules, for the file `parent`. */
  require(parent: string, specifier: string): unknown
  /** Returns the empty object that a module's exports start as. */
  createExports(): object
}

const functions = new WeakMap<object, ModuleFunction>()

export const OWN_CONTEXT: CodeHost = {
  fileGlobals: globalsWith,
  packageGlobals: packageGlobalsWith,
  compile(file, source) {
    const known = functions.get(file)
    if (known !== undefined) return known
    const { path, parameters, body } = source()
    const compiled = compileFunction(body, parameters, { filename: path }) as ModuleFunction
    functions.set(file, compiled)
    return compiled
  },
  require(parent, specifier) {
    const loaded = createRequire(parent)(specifier)
    return isBuiltin(specifier) ? restrictPackage(specifier, loaded) : loaded
  },
  createExports: () => ({}),
}
