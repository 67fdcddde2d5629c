import { basename } from 'node:path'

/** A protocol's files after compilation. As JSON text, this is `ModeSource.compiled`. It goes to workers and node processes, and is not stored. */
export interface CompiledProtocol {
  /** The mode's default name, used if the protocol's definition gives none. */
  readonly name: string
  /** The names of the built-in modes, which a user's mode must not take. */
  readonly reservedNames: readonly string[]
  /** The user's own files, keyed by absolute path. */
  readonly modules: Readonly<Record<string, UserModule>>
  /** The files of the packages that they import. The key of a pruned index also lists the exports that it keeps. */
  readonly packages: Readonly<Record<string, CompiledModule>>
  /** What the compiler had to leave out, one sentence each. */
  readonly notes: readonly string[]
}

export interface CompiledModule {
  readonly path: string
  /**
   * A function expression in parentheses, in which every line has the same number as in the source. For CommonJS it is Node's module
   * wrapper. For an ES module it is a generator function, which takes a `Link` and pauses once, between linking and evaluation.
   */
  readonly code: string
  /** The static imports come first, in the order of the source. */
  readonly imports: readonly ModuleImport[]
  /** Absent for CommonJS and JSON. */
  readonly es?: EsModuleInfo
}

/** Takes a getter for each of the module's own exports, and returns an object with the bindings of each static import. */
export type Link = (getters: Readonly<Record<string, () => unknown>>) => readonly object[]

export interface EsModuleInfo {
  /** Whether the module has a top-level `await`. */
  readonly isAsync: boolean
  /** The own exports that are never assigned after their declaration. */
  readonly constants: readonly string[]
  /** `from` is an index into `imports`. An `imported` of null is the whole namespace. */
  readonly reexports: readonly { readonly exported: string; readonly from: number; readonly imported: string | null }[]
  /** The indexes into `imports` of each `export *`. */
  readonly stars: readonly number[]
  /** Set if the default import of a CommonJS file with `__esModule` is its `default`, as in TypeScript's CommonJS output. */
  readonly honoursEsModuleMark?: true
  /** Set if the module's own namespace has `__esModule`, as that of a TypeScript file has when it is compiled to CommonJS. */
  readonly hasEsModuleMark?: true
  /** Set for a user's file that has `import` statements, but exports through `module.exports`. */
  readonly exportsAsCommonJs?: true
}

export interface UserModule extends CompiledModule {
  /** The line of each key in an object literal, for error messages. `path` includes the enclosing keys: `['roles', 'n1']`. */
  readonly keys: readonly { readonly path: readonly string[]; readonly line: number }[]
  /** Which of the API's functions `role` and `objectRole` the file calls. */
  readonly roleKinds?: readonly string[]
  /** Whether sloppy code uses the global object without naming it, so that each node needs one of its own. */
  readonly usesGlobalObject?: boolean
  /** The first line that might keep state where no guard sees it. */
  readonly opaqueLine?: number | null
  /** The object literals whose `type` is the name of a special handler. `isSent` if one is the argument of `send` or `sendNow`. */
  readonly reservedTypes?: readonly { readonly type: string; readonly line: number; readonly isSent: boolean }[]
  /** The first argument of each call of `emit`. Null stands for one that is computed. */
  readonly emittedTypes?: readonly (string | null)[]
}

export type ImportKind = 'static' | 'require' | 'dynamic'

export interface ModuleImport {
  readonly specifier: string
  /** The query of a static import, such as `?v=2`. It is not part of `specifier`. */
  readonly query?: string
  readonly kind: ImportKind
  /** 0 if the specifier was computed at run time. */
  readonly line: number
  /** The names that a static import takes, or null if it takes the whole namespace. */
  readonly names: readonly string[] | null
  /** The names whose absence is an error. A name that is only exported again may be a type. */
  readonly usedNames?: readonly string[]
  /** The key in `modules` or `packages`. Absent for the API, Node's modules, native code, and a file that is missing. */
  readonly key?: string | undefined
}

export const API_SPECIFIER = 'splitbrain/protocol'

/** The specifier of an `import` is a URL, so a path may have a query. Node makes one instance of an ES module for each query. */
export function splitQuery(specifier: string): { readonly name: string; readonly query: string } {
  const [, name = specifier, query = ''] = /^((?:[./]|file:).*?)(\?.*)$/.exec(specifier) ?? []
  return { name, query }
}

export function hasObjectRole({ modules }: CompiledProtocol): boolean {
  return Object.values(modules).some(({ roleKinds }) => roleKinds?.includes('objectRole'))
}

/** Names what makes the protocol run in realms, or returns null if it runs in Splitbrain's own context. */
export function reasonForRealm(compiled: CompiledProtocol): string | null {
  const { modules, packages } = compiled
  // Only a realm can run promise callbacks to their end within a synchronous call.
  if (hasObjectRole(compiled)) return 'an object role'
  if (Object.values({ ...modules, ...packages }).some(({ es }) => es?.isAsync)) return 'a top-level await'
  const sloppy = Object.values(modules).find(({ usesGlobalObject }) => usesGlobalObject)
  return sloppy === undefined ? null : `the global object of ${basename(sloppy.path)}`
}
