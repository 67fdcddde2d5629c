/** A protocol's files after compilation. As JSON text, this is `ModeSource.compiled`. */
export interface CompiledProtocol {
  /** The name of the mode, unless its definition has one. */
  readonly name: string
  /** The names of the built-in modes, which a user's mode must not take. */
  readonly reservedNames: readonly string[]
  /** By absolute path. */
  readonly modules: Readonly<Record<string, CompiledModule>>
}

export interface CompiledModule {
  /** CommonJS, with every line at its number in the source. */
  readonly code: string
  readonly imports: readonly ModuleImport[]
  /** The keys of object literals, each behind those that enclose it: `['roles', 'n1']`. */
  readonly keys: readonly { readonly path: readonly string[]; readonly line: number }[]
}

export interface ModuleImport {
  readonly specifier: string
  readonly line: number
  /** Whether it is a call of `require`. */
  readonly isRequire: boolean
  /** The names in its braces. */
  readonly names: readonly string[]
  /** The user's file that it means. Omitted for a package. */
  readonly path?: string
}

export const API_SPECIFIER = 'splitbrain/protocol'
