/** Runs one instance of a protocol's compiled packages, with the same deterministic globals as the user's own files. */
import { createRequire } from 'node:module'
import { dirname } from 'node:path'
import { pathToFileURL } from 'node:url'
import { ProtocolMistake, whilePackageLoads } from '../protocol-errors.ts'
import { type CodeHost, OWN_CONTEXT } from './code-host.ts'
import type { CompiledProtocol, PackageModule } from './compiled-protocol.ts'

type Wrapper = (
  exports: unknown,
  require: unknown,
  module: object,
  filename: string,
  dirname: string,
  meta: object,
) => Promise<void> | undefined

export class PackageRunner {
  readonly #modules: CompiledProtocol['packages']
  readonly #host: CodeHost
  readonly #globalNames: string[]
  readonly #globals: readonly unknown[]
  readonly #started = new Map<string, { exports: unknown }>()
  /** What files with a top-level `await` have thrown. */
  readonly #failures = new Map<string, unknown>()

  constructor(modules: CompiledProtocol['packages'], console: object, host: CodeHost = OWN_CONTEXT) {
    const globals = host.packageGlobals(console)
    this.#host = host
    this.#modules = modules
    this.#globalNames = Object.keys(globals)
    this.#globals = Object.values(globals)
  }

  /** Runs a file unless it has been started already, and returns its exports. */
  run(key: string): unknown {
    const known = this.#started.get(key)
    if (known !== undefined) return known.exports
    const compiled = this.#modules[key] as PackageModule
    if (!compiled.isAsync) return whilePackageLoads(() => this.#start(key, compiled)).module.exports
    throw (
      this.#failures.get(key) ??
      new ProtocolMistake(
        `${compiled.path} has a top-level await that cannot finish while the package loads. Use the library's CommonJS build`,
      )
    )
  }

  /** Runs a file with a top-level `await` in advance, since `require` cannot wait. `step` must also run the microtasks. */
  preload(key: string, step: (work: () => void) => void): void {
    let hasFinished = false
    step(() => {
      const { completion } = this.#start(key, this.#modules[key] as PackageModule)
      completion?.then(
        () => {
          hasFinished = true
        },
        (error) => this.#failures.set(key, error),
      )
    })
    if (!hasFinished) this.#started.delete(key)
  }

  #start(key: string, compiled: PackageModule): { module: { exports: unknown }; completion: ReturnType<Wrapper> } {
    const { path, code, isEsm, isAsync } = compiled
    const module = { exports: this.#host.createExports(), id: path, filename: path }
    this.#started.set(key, module)
    const factory = this.#host.compile(compiled, () => ({
      path,
      parameters: this.#globalNames,
      body: `return ${isAsync ? 'async ' : ''}function(exports,require,module,__filename,__dirname,$meta){${code}\n}`,
    })) as (...globals: unknown[]) => Wrapper
    const require = (specifier: string): unknown => this.#require(compiled, specifier)
    require.resolve = (specifier: string): string => createRequire(path).resolve(specifier)
    const folder = dirname(path)
    const meta = {
      filename: path,
      dirname: folder,
      get url(): string {
        return pathToFileURL(path).href
      },
    }
    try {
      const completion = factory(...this.#globals).call(
        isEsm ? undefined : module.exports,
        module.exports,
        require,
        module,
        path,
        folder,
        meta,
      )
      return { module, completion }
    } catch (error) {
      this.#started.delete(key)
      throw error
    }
  }

  #require({ path, requires, isEsm }: PackageModule, specifier: string): unknown {
    const key = Object.hasOwn(requires, specifier) ? requires[specifier] : undefined
    if (key === undefined) return this.#host.require(path, specifier)
    const exported = this.run(key)
    // For an ES module in Node, the default export of a CommonJS file is all of `module.exports`, even if that has `__esModule`.
    if (!isEsm || this.#modules[key]?.isEsm === true) return exported
    return Object.defineProperty({ ...(exported as object), default: exported }, '__esModule', { value: true })
  }
}
