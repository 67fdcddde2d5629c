/**
 * Runs one instance of compiled modules, the user's and the packages' alike. ES modules are linked first and then evaluated in post-order,
 * as in ECMAScript's "Cyclic Module Records". Unlike there, a module waits for every earlier one that has a top-level `await`.
 */
import { createRequire } from 'node:module'
import { ModeLoadError } from '../../protocol/mode-load-error.ts'
import { ProtocolMistake, suggest, whilePackageLoads } from '../../user-protocol/protocol-errors.ts'
import { displayPath } from '../../util/io/user-script-files.ts'
import type { CodeHost } from '../code-host.ts'
import {
  type CompiledModule,
  type CompiledProtocol,
  type ImportKind,
  type Link,
  type ModuleImport,
  splitQuery,
} from '../compiled-protocol.ts'
import type { Printer } from '../console-capture.ts'
import type { Guard } from '../loop-and-sharing-guard.ts'
import { sourceMapComment } from '../source-map.ts'
import { CommonJsModule, MAIN_FILE, type Require, RequireCache } from './commonjs-module.ts'
import { EsModule } from './es-module.ts'
import { ImportMeta, userFileVariables, type Variables } from './module-scope.ts'
import { type Namespace, toNamespace, viewCommonJs } from './namespace.ts'

export interface RunnerOptions {
  readonly compiled: Pick<CompiledProtocol, 'modules' | 'packages'>
  readonly host: CodeHost
  readonly guard: Guard
  readonly printer: Printer
  /** What a user's imports give in place of their compiled code. */
  readonly replaced?: ReadonlyMap<ModuleImport, unknown>
}

interface Instance {
  readonly compiled: CompiledModule
  readonly module: CommonJsModule
  readonly es: EsModule | null
  /** For each static import: the object with its bindings, and the ES module whose namespace that is. */
  readonly dependencies: { readonly imported: ModuleImport; readonly view: Namespace; readonly target: Instance | null }[]
}

/** One step of an evaluation. It returns a promise if later steps must wait. */
interface Step {
  readonly module: CompiledModule | null
  run(): Promise<unknown> | undefined
}

export class ModuleRunner {
  readonly #options: RunnerOptions
  readonly #packageGlobals: Variables
  /** By key. An ES module that is imported with a query, such as `./a.js?v=2`, has a further instance under its key and that query. */
  readonly #instances = new Map<string, Instance>()
  readonly #cache = new RequireCache()
  readonly #main: CommonJsModule
  /** The modules whose `export *` and re-exports are not yet defined. */
  readonly #newlyLinked: EsModule[] = []
  /** What the user's files have imported from packages. */
  readonly packageExports: unknown[] = []

  constructor(options: RunnerOptions) {
    this.#options = options
    this.#packageGlobals = options.host.packageGlobals(options.printer.consoleAt('a package'))
    this.#main = new CommonJsModule(MAIN_FILE, options.host.createExports(), null, (specifier) => this.requireFrom(MAIN_FILE, specifier))
  }

  /** Runs a module unless it has been started already, and returns what `require` gives. */
  require(key: string, parent = MAIN_FILE): unknown {
    const compiled = this.#compiledAt(key)
    const cached = this.#cache[key]
    if (compiled.es === undefined) return (cached ?? this.#runCommonJs(key, parent)).exports
    // Under tsx, a file that is compiled to CommonJS also obeys the cache.
    if (compiled.es.honoursEsModuleMark && cached !== this.#instances.get(key)?.module) {
      if (cached !== undefined) return cached.exports
      this.#instances.delete(key)
    }
    const instance = this.#link(key)
    const steps = this.#plan(instance)
    const waiting = steps.find(({ module }) => module?.es?.isAsync)?.module
    if (waiting) {
      const message = `${displayPath(waiting.path)} has a top-level await, so require() cannot load it. Use import`
      throw Object.assign(new ProtocolMistake(message), { code: 'ERR_REQUIRE_ASYNC_MODULE' })
    }
    for (const step of steps) step.run()
    const exported = exportsOf(instance)
    return exported === instance.es?.namespace ? instance.es?.asRequired(() => this.#emptyNamespace()) : exported
  }

  /** Like `require`, but a top-level `await` may delay the result. Calls one of the two callbacks, at once if nothing waits. */
  load(key: string, onLoaded: (exported: unknown) => void, onError: (error: unknown) => void, query = ''): void {
    const continueWith = (steps: Iterator<Step>, result: () => unknown): void => {
      try {
        for (let step = steps.next(); step.done !== true; step = steps.next()) {
          const completion = step.value.run()
          if (completion !== undefined) return void completion.then(() => continueWith(steps, result), onError)
        }
        onLoaded(result())
      } catch (error) {
        onError(error)
      }
    }
    const instance = this.#compiledAt(key).es === undefined ? null : this.#link(key, query)
    continueWith((instance === null ? [] : this.#plan(instance)).values(), () =>
      instance === null ? this.require(key) : exportsOf(instance),
    )
  }

  /** `require` as the file `parent` has it. */
  requireFrom(parent: string, specifier: string): unknown {
    return this.#requireImport(parent, this.#importOf(parent, specifier, 'require'))
  }

  /** The whole `require` function of the file `parent`. */
  createRequire(parent: string): Require {
    const resolve = (specifier: string, options?: { paths?: string[] }): string => {
      const imported = this.#importOf(parent, specifier, 'require')
      if (imported.key !== undefined && options === undefined) return this.#compiledAt(imported.key).path
      try {
        return createRequire(parent).resolve(specifier, options)
      } catch (error) {
        // Node knows neither aliases nor the extensions of TypeScript.
        const key = this.#keyOf(parent, imported)
        if (key === undefined) throw error
        return this.#compiledAt(key).path
      }
    }
    return Object.assign((specifier: string) => this.requireFrom(parent, specifier), { resolve, cache: this.#cache, main: this.#main })
  }

  /** The exports of the user's files that have been started. */
  userExports(): readonly unknown[] {
    return [...this.#instances.values()].flatMap((instance) => (this.#isOwn(instance.compiled.path) ? [exportsOf(instance)] : []))
  }

  #isOwn(key: string | undefined): boolean {
    return key !== undefined && Object.hasOwn(this.#options.compiled.modules, key)
  }

  #compiledAt(key: string): CompiledModule {
    const { modules, packages } = this.#options.compiled
    return (modules[key] ?? packages[key]) as CompiledModule
  }

  #importOf(parent: string, specifier: string, kind: ImportKind): ModuleImport {
    const { modules, packages } = this.#options.compiled
    const written = (modules[parent] ?? packages[parent])?.imports.find((one) => one.specifier === specifier && one.kind === kind)
    // The result of `require.resolve` is a computed name, but may well be that of a compiled file.
    const isCompiled = Object.hasOwn(modules, specifier) || Object.hasOwn(packages, specifier)
    return written ?? { specifier, kind, line: 0, names: null, key: isCompiled ? specifier : undefined }
  }

  /** Returns undefined if the import has no compiled form. */
  #keyOf(parent: string, imported: ModuleImport): string | undefined {
    return this.#options.replaced?.has(imported) ? undefined : (imported.key ?? this.#options.host.compileImport(parent, imported))
  }

  #requireImport(parent: string, imported: ModuleImport): unknown {
    const { host, replaced } = this.#options
    const key = this.#keyOf(parent, imported)
    const exported = key !== undefined ? this.require(key, parent) : (replaced?.get(imported) ?? host.loadUncompiled(parent, imported))
    if (this.#isOwn(parent) && !this.#isOwn(key)) this.packageExports.push(exported)
    return exported
  }

  #importDynamically({ path, es }: CompiledModule, specifier: unknown): Promise<unknown> {
    const { host } = this.#options
    const { name, query } = splitQuery(String(specifier))
    const imported = this.#importOf(path, name, 'dynamic')
    const start = (resolve: (namespace: unknown) => void, reject: (error: unknown) => void): void => {
      const key = this.#keyOf(path, imported)
      const target = key === undefined ? undefined : this.#compiledAt(key).es
      if (key !== undefined && target !== undefined && target.exportsAsCommonJs !== true)
        this.load(key, () => resolve(this.#instances.get(key + query)?.es?.namespace), reject, query)
      else {
        const view = this.#emptyNamespace()
        viewCommonJs(view, this.#requireImport(path, imported), { ...imported, honoursEsModuleMark: es?.honoursEsModuleMark === true })
        resolve(view)
      }
    }
    return host.Promise.resolve().then(() => new host.Promise(start))
  }

  #emptyNamespace(): Namespace {
    return toNamespace(this.#options.host.createExports())
  }

  #runCommonJs(key: string, parent: string): CommonJsModule {
    const { instance, moduleFunction, variables } = this.#instantiate(key, parent)
    try {
      const run = (): unknown => Reflect.apply(moduleFunction, variables.exports, Object.values(variables))
      if (this.#isOwn(key)) run()
      else whilePackageLoads(run)
    } catch (error) {
      // As in Node, the next `require` runs the file again.
      this.#instances.delete(key)
      delete this.#cache[key]
      throw error
    }
    instance.module.loaded = true
    return instance.module
  }

  /** Links a module and all ES modules that it imports. */
  #link(key: string, query = ''): Instance {
    const instance = this.#instances.get(key + query) ?? this.#linkNew(key, query)
    for (const module of this.#newlyLinked.splice(0)) module.defineReexports()
    return instance
  }

  #linkNew(key: string, query: string): Instance {
    const compiled = this.#compiledAt(key)
    const { instance, moduleFunction } = this.#instantiate(key, MAIN_FILE, query)
    for (const imported of compiled.imports.filter(({ kind }) => kind === 'static')) {
      const targetKey = this.#keyOf(compiled.path, imported)
      const es = targetKey === undefined ? undefined : this.#compiledAt(targetKey).es
      const isEs = targetKey !== undefined && es !== undefined && es.exportsAsCommonJs !== true
      const { query = '' } = imported
      const target = isEs ? (this.#instances.get(targetKey + query) ?? this.#linkNew(targetKey, query)) : null
      instance.dependencies.push({ imported, target, view: target?.es?.namespace ?? this.#emptyNamespace() })
      if (target?.es && this.#isOwn(key) && !this.#isOwn(targetKey)) this.packageExports.push(target.es.namespace)
    }
    const module = instance.es as EsModule
    module.link(
      moduleFunction as (link: Link) => Generator | AsyncGenerator,
      instance.dependencies.map(({ view, target }) => ({ view, module: target?.es ?? null })),
    )
    this.#newlyLinked.push(module)
    return instance
  }

  /** Lists what is left to do until the module is evaluated. */
  #plan(instance: Instance, steps: Step[] = [], seen = new Set<Instance>()): Step[] {
    const { compiled, dependencies, es } = instance
    if (es === null || es.isEvaluatedOrRunning || seen.has(instance)) return steps
    seen.add(instance)
    const honoursEsModuleMark = compiled.es?.honoursEsModuleMark === true
    for (const { imported, view, target } of dependencies) {
      const run = (): undefined =>
        void viewCommonJs(view, this.#requireImport(compiled.path, imported), { ...imported, honoursEsModuleMark })
      if (target === null) steps.push({ module: null, run })
      else this.#plan(target, steps, seen)
    }
    const run = (): Promise<unknown> | undefined => {
      if (!this.#isOwn(compiled.path)) return whilePackageLoads(() => es.evaluate())
      checkImportedNames(instance)
      return es.evaluate()
    }
    steps.push({ module: compiled, run })
    return steps
  }

  #instantiate(key: string, parent: string, query = ''): { instance: Instance; moduleFunction: CallableFunction; variables: Variables } {
    const { host, guard, printer } = this.#options
    const compiled = this.#compiledAt(key)
    const { path } = compiled
    const isOwn = this.#isOwn(key)
    const require = this.createRequire(path)
    const module = new CommonJsModule(path, host.createExports(), this.#cache[parent] ?? this.#main, require)
    const es = compiled.es === undefined ? null : new EsModule(compiled.es, this.#emptyNamespace())
    const instance: Instance = { compiled, module, es, dependencies: [] }
    this.#instances.set(key + query, instance)
    if (query === '') this.#cache[key] = module
    const variables = { exports: module.exports, require, module, __filename: path, __dirname: module.path }
    const scope = {
      // As under tsx, a user's ES module can also use the variables of CommonJS.
      ...(isOwn ? { ...userFileVariables(path, host, guard, printer), ...variables } : this.#packageGlobals),
      $sb_meta: new ImportMeta(path, query, host),
      $sb_import: (specifier: unknown) => this.#importDynamically(compiled, specifier),
    }
    // The proof that a user's file keeps no state outside the node does not follow these values.
    if (isOwn) for (const value of [require.resolve, require, scope.$sb_meta]) Object.freeze(value)
    const body = (code: string): string => `return ${code}${isOwn ? sourceMapComment(path, code) : ''}`
    const factory = host.compile(compiled, (code) => ({ path, parameters: Object.keys(scope), body: body(code) }))
    return { instance, moduleFunction: factory(...Object.values(scope)) as CallableFunction, variables }
  }
}

/** An ES module can choose what `require` gives with an export named `module.exports`. */
function exportsOf({ compiled, module, es }: Instance): unknown {
  if (es === null || compiled.es?.exportsAsCommonJs) return module.exports
  return 'module.exports' in es.namespace ? es.namespace['module.exports'] : es.namespace
}

function checkImportedNames({ compiled, dependencies }: Instance): void {
  for (const { imported, view, target } of dependencies) {
    // In an import cycle, a module may still gain the names of a CommonJS file that it exports again.
    if (target?.es?.hasStarted === false && target.compiled.es?.stars.length !== 0) continue
    const missing = imported.usedNames?.find((name) => name !== 'default' && !(name in view))
    if (missing === undefined) continue
    const offered = Object.keys(target === null ? Object(view.default) : view)
    const advice = suggest(missing, offered, `If it is a type, write import type { ${missing} } in a .ts file`)
    throw new ModeLoadError(`${displayPath(compiled.path)}:${imported.line}: ${imported.specifier} does not export ${missing}. ${advice}`)
  }
}
