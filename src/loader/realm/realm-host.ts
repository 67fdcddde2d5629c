/** A realm: a `node:vm` context with its own globals, event loop and instances of packages. */
import { isBuiltin } from 'node:module'
import { constants, createContext, Script } from 'node:vm'
import { resolve } from 'import-meta-resolve'
import { ProtocolMistake, Refusal } from '../../user-protocol/protocol-errors.ts'
import type { Sources } from '../../user-protocol/sources.ts'
import { BuiltInTags, interceptTagsIn } from '../built-in-tags.ts'
import type { CodeHost, FunctionSource, ModuleFunction } from '../code-host.ts'
import { API_SPECIFIER, type CompiledModule, type ModuleImport } from '../compiled-protocol.ts'
import type { ModuleGraph } from '../compiler/module-graph.ts'
import { hideInsertionsIn } from '../function-text.ts'
import { API } from '../instances.ts'
import { ModuleRunner, type RunnerOptions } from '../modules/module-runner.ts'
import { seededGlobals } from '../seeded-globals.ts'
import { countedCode } from './count-iterations.ts'
import { createEventLoop, type EventLoop } from './event-loop.ts'
import { cloneInto, type Global } from './foreign-values.ts'
import { installLanguageGlobals } from './language-globals.ts'
import { installGlobals } from './node-globals.ts'
import { createNodeModule } from './node-modules.ts'
import type { RealmParts } from './realm-parts.ts'
import { cloneWebValuesIn } from './web-clone.ts'

/** A script belongs to no context, so all realms share its compiled code. */
const scripts = new WeakMap<object, Script>()

export class RealmHost implements CodeHost {
  readonly loop: EventLoop
  readonly modules: ModuleRunner
  /** Without DONT_CONTEXTIFY, each use of a global would call an interceptor in C++. */
  readonly global = createContext(constants.DONT_CONTEXTIFY, { microtaskMode: 'afterEvaluate' }) as Global
  readonly Promise = this.global.Promise
  readonly resolveUrl = resolve
  readonly tags = new BuiltInTags()
  readonly #parts: RealmParts
  readonly #graph: ModuleGraph
  readonly #nodeModules = new Map<string, unknown>()

  constructor(graph: ModuleGraph, sources: Sources, options: Omit<RunnerOptions, 'host'>) {
    const { global } = this
    const console = options.printer.consoleAt('a package')
    const loop = createEventLoop(global, sources)
    this.loop = {
      ...loop,
      run: (callback) => this.tags.during(() => loop.run(callback)),
      fire: (name) => this.tags.during(() => loop.fire(name)),
    }
    interceptTagsIn(global)
    hideInsertionsIn(global)
    const seeded = seededGlobals(sources, global, (callback) => global.setImmediate(callback))
    this.#parts = {
      global,
      loop: this.loop,
      seeded,
      console,
      require: (parent, specifier) => this.modules.requireFrom(parent, specifier),
      createRequire: (parent) => this.modules.createRequire(parent),
    }
    installGlobals(this.#parts)
    installLanguageGlobals(global, seeded)
    cloneWebValuesIn(global)
    this.#graph = graph
    this.modules = new ModuleRunner({ ...options, host: this })
  }

  fileGlobals(console: object): Record<string, unknown> {
    return { console }
  }

  packageGlobals(): Record<string, unknown> {
    return {}
  }

  createExports(): object {
    return new this.global.Object()
  }

  adopt<T>(value: T): T {
    return cloneInto(this.global, value)
  }

  compile(file: CompiledModule, source: (code: string) => FunctionSource): ModuleFunction {
    let script = scripts.get(file)
    if (script === undefined) {
      const { path, parameters, body } = source(countedCode(file))
      script = new Script(`(function(${parameters}){${body}\n})`, { filename: path })
      scripts.set(file, script)
    }
    return script.runInContext(this.global)
  }

  compileImport(parent: string, imported: ModuleImport): string | undefined {
    return isBuiltin(imported.specifier) || imported.specifier === API_SPECIFIER ? undefined : this.#graph.addImport(parent, imported)
  }

  loadUncompiled(parent: string, imported: ModuleImport): unknown {
    const { specifier, kind } = imported
    if (isBuiltin(specifier)) {
      const name = specifier.replace(/^node:/, '')
      if (!this.#nodeModules.has(name)) this.#nodeModules.set(name, createNodeModule(name, this.#parts))
      return this.#nodeModules.get(name)
    }
    if (specifier === API_SPECIFIER) return API
    if (/^splitbrain(?:\/|$)/.test(specifier)) throw new ProtocolMistake(`import from '${API_SPECIFIER}', not from '${specifier}'`)
    if (this.#graph.resolve(parent, imported) !== null)
      throw new Refusal(`${specifier} is native code, which an object role cannot load. Use the library's JavaScript or WebAssembly build`)
    // Libraries test for Node's error code when a dependency is optional.
    const code = kind === 'dynamic' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND'
    const advice = /^(?:\.|\/|#|@\/|~)/.test(specifier)
      ? 'Correct the path, or its alias in tsconfig.json or package.json'
      : 'Install it with npm'
    const error = Object.assign(new ProtocolMistake(`Cannot find module '${specifier}'. ${advice}`), { code })
    // A static import has no frame of its own on the stack.
    throw kind === 'static' ? Object.assign(error, { stack: `${error}\n    at ${parent}:${imported.line}:1` }) : error
  }
}
