/** A protocol's files after compilation. As JSON text, this is `ModeSource.compiled`. */
export interface CompiledProtocol {
  /** The mode's default name, used if the protocol's definition gives none. */
  readonly name: string
  /** The names of the built-in modes, which a user's mode must not take. */
  readonly reservedNames: readonly string[]
  /** The compiled files, keyed by absolute path. */
  readonly modules: Readonly<Record<string, CompiledModule>>
  /** The compiled files of the installed packages that they import. */
  readonly packages: Readonly<Record<string, PackageModule>>
}

export interface PackageModule {
  readonly path: string
  /** CommonJS code, also if the file is an ES module. */
  readonly code: string
  readonly isEsm: boolean
  /** Whether the file has a top-level `await`. Its code is then the body of an async function. */
  readonly isAsync?: boolean
  /** The key in `packages` of each specifier that the code requires. Node loads any other. */
  readonly requires: Readonly<Record<string, string>>
}

export interface CompiledModule {
  /** The compiled CommonJS code. Every line has the same number as in the source. */
  readonly code: string
  readonly imports: readonly ModuleImport[]
  /** The line of each key in an object literal, for error messages. `path` includes the enclosing keys: `['roles', 'n1']`. */
  readonly keys: readonly { readonly path: readonly string[]; readonly line: number }[]
  /** Which of the API's functions `role` and `objectRole` the file calls. */
  readonly roleKinds?: readonly string[]
  /** The first line that might keep state where no guard sees it. */
  readonly opaqueLine?: number | null
  /** The object literals whose `type` is the name of a special handler. `isSent` if one is the argument of `send` or `sendNow`. */
  readonly reservedTypes?: readonly { readonly type: string; readonly line: number; readonly isSent: boolean }[]
}

export interface ModuleImport {
  readonly specifier: string
  readonly line: number
  /** Whether the import is a call of `require` instead of an `import` statement. */
  readonly isRequire: boolean
  /** The imported names: `a` and `b` in `import { a, b }`. */
  readonly names: readonly string[]
  /** Whether `names` is all that the statement imports. */
  readonly hasOnlyNames: boolean
  /** The package's key in `CompiledProtocol.packages`. Omitted for a user's file, and for a package that only Node can load. */
  readonly packageKey?: string | undefined
  /** The path of the imported file, if it is one of the user's. Omitted for a package. */
  readonly path?: string
}

export const API_SPECIFIER = 'splitbrain/protocol'
