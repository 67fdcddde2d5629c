/** Makes instances of a compiled protocol. An instance is one run of the user's files and their packages, with variables of its own. */
import { isBuiltin } from 'node:module'
import { basename } from 'node:path'
import * as api from '../protocol/public/index.ts'
import { messageOf } from '../util/error-message.ts'
import { watchBuiltIn } from './built-in-snapshot.ts'
import { BuiltInTags, interceptTags } from './built-in-tags.ts'
import { type CodeHost, loadResolver, ownContext } from './code-host.ts'
import { API_SPECIFIER, type CompiledProtocol, type ModuleImport } from './compiled-protocol.ts'
import type { Printer } from './console-capture.ts'
import { packageGlobalsWith, restrictPackage, whileNodeLoads, withFixedRandom } from './deterministic-globals.ts'
import { hideInsertionsIn } from './function-text.ts'
import { Guard, MAX_ITERATIONS } from './loop-and-sharing-guard.ts'
import { ModuleRunner } from './modules/module-runner.ts'
import { loadPackage } from './packages.ts'

const MENTIONS_PROMISES = /\b(?:async|Promise|then|subtle)\b|promises|\$sb_import\(/
/** The modules of Node whose functions keep nothing between calls. */
const STATELESS_MODULES = /^(?:node:)?(?:assert|assert\/strict|buffer|crypto|path|url|util)$/
/** The globals and modules that Node itself changes as it runs. A protocol gets stand-ins for them. */
const CHANGING = /^(?:node:)?(?:process|console|performance)$/
/** All instances share the functions of the API. They are frozen, so that none can carry a value. */
export const API = Object.freeze({ ...api })
for (const member of Object.values(API)) Object.freeze(member)

export interface Instance {
  /** The exports of the entry file. */
  readonly exported: unknown
  readonly allExports: readonly unknown[]
  /** The loaded packages and their exported values, which must not be frozen with the user's data. */
  readonly packageValues: ReadonlySet<unknown>
  readonly guard: Guard
}

export interface InstanceFactory {
  readonly unproven: string | null
  run(entry: string, owner: string): Instance
}

/** Returns the packages and their exports. */
export function exportedValues(packages: readonly unknown[]): Set<unknown> {
  const valuesOf = (loaded: unknown): unknown[] => Object.values(Object.getOwnPropertyDescriptors(Object(loaded))).map(({ value }) => value)
  return new Set(packages.flatMap((loaded) => [loaded, ...valuesOf(loaded)]))
}

export class Instances implements InstanceFactory {
  /** The packages that Node has loaded. All instances in this thread share them. */
  readonly #native = new Map<ModuleImport, object>()
  readonly #compiled: CompiledProtocol
  readonly #printer: Printer
  readonly #imports: readonly (readonly [file: string, imported: ModuleImport])[]
  readonly #watchesPromises: boolean
  readonly #host: CodeHost
  readonly #onShared: (specifier: string, why: string) => void

  /** `note` gets a sentence for each package that Node loads in place of its compiled code. */
  constructor(compiled: CompiledProtocol, printer: Printer, note: (text: string) => void) {
    const { modules, packages } = compiled
    this.#compiled = compiled
    this.#printer = printer
    this.#onShared = (specifier, why) => note(`Node loads ${specifier}, so all nodes of a thread share its variables: ${why}`)
    this.#host = ownContext(modules, (specifier) => this.#onShared(specifier, 'it is native code, or its name is computed'))
    this.#imports = Object.entries(modules).flatMap(([file, { imports }]) =>
      imports.flatMap((one) => (one.kind === 'dynamic' || Object.hasOwn(modules, one.key ?? '') ? [] : [[file, one] as const])),
    )
    this.#watchesPromises = Object.values({ ...modules, ...packages }).some(({ code }) => MENTIONS_PROMISES.test(code))
  }

  /** Loads with Node what cannot run from compiled code. Call it before `run`, which is synchronous. Rejects with ModeLoadError. */
  async prepare(): Promise<void> {
    if (this.#hasPackages) interceptTags(Object.values(packageGlobalsWith(console)))
    hideInsertionsIn(globalThis)
    const { modules, packages } = this.#compiled
    if (Object.values({ ...modules, ...packages }).some(({ code }) => code.includes('$sb_meta'))) await loadResolver()
    const trialTags = new BuiltInTags()
    const trial = this.#runner(new Guard())
    const problemOf = (key: string): string | null => {
      try {
        this.#printer.muted(() => inScope(trialTags, '', () => trial.require(key)))
        return null
      } catch (error) {
        return messageOf(error)
      }
    }
    // Watching every built-in object would slow down each seed, so only those that the user's files name are added.
    const names = new Set(Object.values(modules).flatMap(({ code }) => code.match(/\w+/g) ?? []))
    for (const name of names)
      if (Object.hasOwn(globalThis, name) && !CHANGING.test(name)) watchBuiltIn(name, Reflect.get(globalThis, name), names)
    for (const [file, one] of this.#imports) {
      const { specifier, kind, key } = one
      const problem = key === undefined ? 'it is native code' : problemOf(key)
      // The code may catch the error of a `require` whose file is missing.
      const isOptional = key === undefined && kind === 'require' && !isBuiltin(specifier) && !specifier.startsWith('splitbrain')
      if (specifier === API_SPECIFIER) this.#native.set(one, API)
      else if (problem !== null && !isOptional) {
        this.#native.set(one, restrictPackage(specifier, await whileNodeLoads(() => loadPackage(file, one)), 'user'))
        if (!isBuiltin(specifier)) this.#onShared(specifier, problem)
      }
      if (isBuiltin(specifier) && !CHANGING.test(specifier)) watchBuiltIn(specifier, process.getBuiltinModule(specifier), names)
    }
  }

  /** The first import or line that might keep state where no guard sees it; null if there is none. */
  get unproven(): string | null {
    const installed = this.#imports.find(([, { specifier }]) => specifier !== API_SPECIFIER && !STATELESS_MODULES.test(specifier))
    if (installed !== undefined) return `the package ${installed[1].specifier}`
    const [file, { opaqueLine = null } = {}] = Object.entries(this.#compiled.modules).find(([, module]) => module.opaqueLine) ?? []
    return file === undefined ? null : `the code at ${basename(file)}:${opaqueLine}`
  }

  /** Runs the file `entry` and all that it imports. `owner` seeds the random numbers that packages draw as they load. */
  run(entry: string, owner: string): Instance {
    const tags = new BuiltInTags()
    const guard = new Guard()
    const runner = this.#runner(guard)
    // The packages run first, with random numbers of their own and without the user's limit on loops.
    const keys = this.#imports.flatMap(([, one]) => (this.#native.has(one) ? [] : (one.key ?? [])))
    const packages = keys.length === 0 ? [] : inScope(tags, owner, () => keys.map((key) => runner.require(key)))
    if (this.#hasPackages) guard.packageScope = (call) => inScope(tags, `${owner}/call`, call)
    guard.watchesPromises = this.#watchesPromises
    const exported = guard.call(() => runner.require(entry), null, [], MAX_ITERATIONS.rule)
    guard.isLoading = false
    return { exported, allExports: runner.userExports(), packageValues: exportedValues([...packages, ...runner.packageExports]), guard }
  }

  get #hasPackages(): boolean {
    return this.#imports.some(([, { specifier }]) => specifier !== API_SPECIFIER && !isBuiltin(specifier))
  }

  #runner(guard: Guard): ModuleRunner {
    return new ModuleRunner({ compiled: this.#compiled, host: this.#host, guard, printer: this.#printer, replaced: this.#native })
  }
}

function inScope<T>(tags: BuiltInTags, seed: string, call: () => T): T {
  return tags.during(() => withFixedRandom(seed, call))
}
