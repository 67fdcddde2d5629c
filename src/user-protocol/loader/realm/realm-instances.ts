/** Makes the instances of a protocol that has an object role. Each runs in a realm of its own. */
import { ProtocolMistake, whilePackageLoads } from '../../protocol-errors.ts'
import type { Sources } from '../../sources.ts'
import { API_SPECIFIER, type CompiledProtocol, type ModuleImport } from '../compiled-protocol.ts'
import type { Printer } from '../console-capture.ts'
import { globalsWith, PACKAGE_SOURCES, withFixedRandom } from '../deterministic-globals.ts'
import { API, exportedValues, type Instance, type InstanceFactory } from '../instances.ts'
import { Guard, MAX_ITERATIONS } from '../loop-and-sharing-guard.ts'
import { ModuleRunner } from '../module-runner.ts'
import { countIterations } from './count-iterations.ts'
import { RealmHost } from './realm-host.ts'

/** Checks nothing: the variables of an object role's modules belong to its node, and the event loop stops endless loops. */
class IdleGuard extends Guard {
  override isLoading = false

  override check(): void {}
}

export class RealmInstances implements InstanceFactory {
  readonly unproven = 'an object role'
  readonly #compiled: CompiledProtocol
  readonly #printer: Printer
  readonly #asyncFiles: readonly string[]

  constructor(compiled: CompiledProtocol, printer: Printer) {
    this.#compiled = compiled
    this.#printer = printer
    this.#asyncFiles = findAsyncFiles(compiled.packages)
  }

  /** The user's files with the code that runs in a realm, in which the text of a function can be found. */
  get modules(): CompiledProtocol['modules'] {
    const entries = Object.entries(this.#compiled.modules)
    return Object.fromEntries(entries.map(([path, module]) => [path, { ...module, code: countIterations(module.code) }]))
  }

  /** Makes an instance for rules, the workload and plain roles. Its event loop runs only while the files load. */
  run(entry: string, owner: string): Instance {
    const guard = new Guard()
    const { host, ...instance } = withFixedRandom(owner, () => this.#load(entry, PACKAGE_SOURCES, guard))
    const refused = Object.entries(globalsWith({})).filter(([name]) => name in host.loop.globals)
    Object.assign(host.global, Object.fromEntries(refused))
    guard.isLoading = false
    guard.packageScope = (call) => host.tags.during(() => withFixedRandom(`${owner}/call`, call))
    guard.watchesPromises = Object.values(this.#compiled.modules).some(({ roleKinds }) => roleKinds?.includes('role'))
    return { exported: instance.exported, allExports: instance.allExports, packageValues: exportedValues(instance.packages), guard }
  }

  /** Makes an instance for one incarnation of an object role. */
  open(entry: string, sources: Sources): Loaded {
    return this.#printer.muted(() => this.#load(entry, sources, new IdleGuard()))
  }

  #load(entry: string, sources: Sources, guard: Guard): Loaded {
    const host = new RealmHost(this.#compiled.packages, sources, this.#printer.consoleAt('a package'))
    for (const key of this.#asyncFiles) whilePackageLoads(() => host.packages.preload(key, host.loop.run))
    const packages: unknown[] = []
    const load = (imported: ModuleImport, parent: string): unknown => {
      packages.push(importPackage(host, imported, parent))
      return packages.at(-1)
    }
    const runner = new ModuleRunner(this.#compiled.modules, load, guard, this.#printer, host)
    const exported = guard.call(() => host.loop.run(() => runner.run(entry)), null, [], MAX_ITERATIONS.rule)
    return { host, exported, allExports: runner.exports(), packages }
  }
}

interface Loaded extends Pick<Instance, 'exported' | 'allExports'> {
  readonly host: RealmHost
  readonly packages: readonly unknown[]
}

/** Lists the files with a top-level `await`, each after those that it imports. */
function findAsyncFiles(packages: CompiledProtocol['packages']): string[] {
  const seen = new Set<string>()
  const visit = (key: string): string[] => {
    if (seen.has(key)) return []
    seen.add(key)
    const imported = Object.values(packages[key]?.requires ?? {}).flatMap(visit)
    return packages[key]?.isAsync ? [...imported, key] : imported
  }
  return Object.keys(packages).flatMap(visit)
}

function importPackage(host: RealmHost, { specifier, packageKey }: ModuleImport, parent: string): unknown {
  if (specifier === API_SPECIFIER) return API
  if (/^splitbrain(?:\/|$)/.test(specifier)) throw new ProtocolMistake(`import from '${API_SPECIFIER}', not from '${specifier}'`)
  return packageKey === undefined ? host.require(parent, specifier) : host.packages.run(packageKey)
}
