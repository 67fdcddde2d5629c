/** A realm: a `node:vm` context with its own globals, event loop and instances of packages. */
import { isBuiltin } from 'node:module'
import { constants, createContext, Script } from 'node:vm'
import { ProtocolMistake } from '../../protocol-errors.ts'
import type { Sources } from '../../sources.ts'
import { BuiltInTags, interceptTagsIn } from '../built-in-tags.ts'
import type { CodeHost, FunctionSource, ModuleFunction } from '../code-host.ts'
import { PackageCompiler } from '../compile-packages.ts'
import type { CompiledProtocol } from '../compiled-protocol.ts'
import { resolvePackageFile } from '../package-resolution.ts'
import { PackageRunner } from '../package-runner.ts'
import { seededGlobals } from '../seeded-globals.ts'
import { countIterations } from './count-iterations.ts'
import { createEventLoop, type EventLoop } from './event-loop.ts'
import { cloneInto, type Global } from './foreign-values.ts'
import { installLanguageGlobals } from './language-globals.ts'
import { installGlobals, type RealmParts } from './node-globals.ts'
import { createNodeModule } from './node-modules.ts'
import { cloneWebValuesIn } from './web-clone.ts'

/** A script belongs to no context, so all realms share its compiled code. */
const scripts = new WeakMap<object, Script>()

export class RealmHost implements CodeHost {
  readonly loop: EventLoop
  readonly packages: PackageRunner
  /** Without DONT_CONTEXTIFY, each use of a global would call an interceptor in C++. */
  readonly global = createContext(constants.DONT_CONTEXTIFY, { microtaskMode: 'afterEvaluate' }) as Global
  readonly tags = new BuiltInTags()
  readonly #parts: RealmParts
  readonly #compiler: PackageCompiler
  readonly #nodeModules = new Map<string, unknown>()

  constructor(packages: CompiledProtocol['packages'], sources: Sources, console: object) {
    const { global } = this
    const loop = createEventLoop(global, sources)
    this.loop = {
      ...loop,
      run: (callback) => this.tags.during(() => loop.run(callback)),
      fire: (name) => this.tags.during(() => loop.fire(name)),
    }
    interceptTagsIn(global)
    const seeded = seededGlobals(sources, global, (callback) => global.setImmediate(callback))
    this.#parts = { global, loop: this.loop, seeded, console, require: this.require.bind(this) }
    installGlobals(this.#parts)
    installLanguageGlobals(global, seeded)
    cloneWebValuesIn(global)
    this.#compiler = new PackageCompiler(packages)
    this.packages = new PackageRunner(packages, console, this)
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

  compile(file: object, source: () => FunctionSource): ModuleFunction {
    let script = scripts.get(file)
    if (script === undefined) {
      const { path, parameters, body } = source()
      script = new Script(countIterations(`(function(${parameters}){${body}\n})`), { filename: path })
      scripts.set(file, script)
    }
    return script.runInContext(this.global)
  }

  require(parent: string, specifier: string): unknown {
    if (isBuiltin(specifier)) {
      const name = specifier.replace(/^node:/, '')
      if (!this.#nodeModules.has(name)) this.#nodeModules.set(name, createNodeModule(name, this.#parts))
      return this.#nodeModules.get(name)
    }
    // The name was computed at run time, so the file is compiled now.
    const key = this.#compiler.addFile(parent, specifier, true, null) ?? this.#compiler.addFile(parent, specifier, false, null)
    if (key === undefined) throw unloadable(parent, specifier)
    return this.packages.run(key)
  }
}

function unloadable(parent: string, specifier: string): Error {
  const file = resolvePackageFile(parent, specifier, false)
  // Libraries test for Node's error code when a dependency is optional.
  if (file === null)
    return Object.assign(new ProtocolMistake(`Cannot find module '${specifier}'. Install it with npm`), { code: 'MODULE_NOT_FOUND' })
  const problem = file.path.endsWith('.node')
    ? "is native code, which an object role cannot load. Use the library's JavaScript or WebAssembly build"
    : 'cannot be compiled as JavaScript. Use a build of the library that Node can load'
  return new ProtocolMistake(`${specifier} ${problem}`)
}
