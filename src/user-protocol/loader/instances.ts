/** Makes instances of a compiled protocol. An instance is one run of the user's files and their packages, with variables of its own. */
import { isBuiltin } from 'node:module'
import { basename } from 'node:path'
import * as api from '../../protocol/public/index.ts'
import { watchBuiltIn } from './built-in-snapshot.ts'
import { BuiltInTags, interceptTags } from './built-in-tags.ts'
import { API_SPECIFIER, type CompiledProtocol, type ModuleImport } from './compiled-protocol.ts'
import type { Printer } from './console-capture.ts'
import { packageGlobalsWith, restrictPackage, whileNodeLoads, withFixedRandom } from './deterministic-globals.ts'
import { Guard, MAX_ITERATIONS } from './loop-and-sharing-guard.ts'
import { ModuleRunner } from './module-runner.ts'
import { PackageRunner } from './package-runner.ts'
import { loadPackage } from './packages.ts'

const MENTIONS_PROMISES = /\b(?:async|Promise|then|subtle)\b|promises/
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

  constructor(compiled: CompiledProtocol, printer: Printer) {
    const { modules, packages } = compiled
    this.#compiled = compiled
    this.#printer = printer
    this.#imports = Object.entries(modules).flatMap(([file, { imports }]) =>
      imports.flatMap((one) => (one.path === undefined ? [[file, one] as const] : [])),
    )
    this.#watchesPromises = Object.values({ ...modules, ...packages }).some(({ code }) => MENTIONS_PROMISES.test(code))
  }

  /** Loads with Node what cannot run from compiled code. Call it before `run`, which is synchronous. Rejects with ModeLoadError. */
  async prepare(): Promise<void> {
    if (this.#hasPackages) interceptTags(Object.values(packageGlobalsWith(console)))
    const trialTags = new BuiltInTags()
    const trial = this.#packageRunner()
    const runs = (key: string): boolean => {
      try {
        this.#printer.muted(() => inScope(trialTags, '', () => trial.run(key)))
        return true
      } catch {
        return false
      }
    }
    // Watching every built-in object would slow down each seed, so only those that the user's files name are added.
    const names = new Set(Object.values(this.#compiled.modules).flatMap(({ code }) => code.match(/\w+/g) ?? []))
    for (const name of names)
      if (Object.hasOwn(globalThis, name) && !CHANGING.test(name)) watchBuiltIn(name, Reflect.get(globalThis, name), names)
    for (const [file, one] of this.#imports) {
      const { specifier, packageKey } = one
      if (specifier === API_SPECIFIER) this.#native.set(one, API)
      else if (packageKey === undefined || !runs(packageKey))
        this.#native.set(one, restrictPackage(specifier, await whileNodeLoads(() => loadPackage(file, one)), 'user'))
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
    const packages = new Map<ModuleImport, unknown>(this.#native)
    const compiled = this.#imports.filter(([, one]) => !packages.has(one))
    const tags = new BuiltInTags()
    if (compiled.length > 0) {
      const runner = this.#packageRunner()
      inScope(tags, owner, () => {
        for (const [, one] of compiled) packages.set(one, runner.run(one.packageKey ?? ''))
      })
    }
    const guard = new Guard()
    if (this.#hasPackages) guard.packageScope = (call) => inScope(tags, `${owner}/call`, call)
    guard.watchesPromises = this.#watchesPromises
    const runner = new ModuleRunner(this.#compiled.modules, (one) => packages.get(one), guard, this.#printer)
    const exported = guard.call(() => runner.run(entry), null, [], MAX_ITERATIONS.rule)
    guard.isLoading = false
    return { exported, allExports: runner.exports(), packageValues: exportedValues([...packages.values()]), guard }
  }

  get #hasPackages(): boolean {
    return this.#imports.some(([, { specifier }]) => specifier !== API_SPECIFIER && !isBuiltin(specifier))
  }

  #packageRunner(): PackageRunner {
    return new PackageRunner(this.#compiled.packages, this.#printer.consoleAt('a package'))
  }
}

function inScope<T>(tags: BuiltInTags, seed: string, call: () => T): T {
  return tags.during(() => withFixedRandom(seed, call))
}
