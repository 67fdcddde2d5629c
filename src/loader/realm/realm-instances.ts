/** Makes the instances of a protocol that needs realms, as an object role does. Each runs in a realm of its own. */
import { ProtocolMistake } from '../../user-protocol/protocol-errors.ts'
import type { Sources } from '../../user-protocol/sources.ts'
import { type CompiledProtocol, reasonForRealm } from '../compiled-protocol.ts'
import { ModuleGraph } from '../compiler/module-graph.ts'
import type { Printer } from '../console-capture.ts'
import { globalsWith, PACKAGE_SOURCES, withFixedRandom } from '../deterministic-globals.ts'
import { placeAt, reachedLimit } from '../endless-proof.ts'
import { exportedValues, type Instance, type InstanceFactory } from '../instances.ts'
import { CHECK_EVERY, Guard, MAX_ITERATIONS } from '../loop-and-sharing-guard.ts'
import { RealmHost } from './realm-host.ts'

const MAX_LOAD_TIMERS = 1000

/** Checks nothing: the variables of an object role's modules belong to its node, and the event loop stops long loops. */
class IdleGuard extends Guard {
  override isLoading = false
  #blamed: unknown

  override check(): void {}

  /** Gives the error of the event loop's limit the line of the innermost loop that ran for long. */
  override blame(error: unknown, fuelAtEntry: number, file: string, line: number): unknown {
    const limit = reachedLimit()
    if (limit === null || error !== limit || limit === this.#blamed || fuelAtEntry - this.fuel < CHECK_EVERY) return error
    this.#blamed = limit
    placeAt(limit, file, line)
    return limit
  }
}

export class RealmInstances implements InstanceFactory {
  readonly unproven: string | null
  readonly #compiled: CompiledProtocol
  readonly #printer: Printer
  readonly #graph: ModuleGraph

  constructor(entry: string, compiled: CompiledProtocol, printer: Printer) {
    this.#compiled = compiled
    this.#printer = printer
    this.#graph = new ModuleGraph(entry, compiled)
    this.unproven = reasonForRealm(compiled)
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
    const host = new RealmHost(this.#graph, sources, { compiled: this.#compiled, guard, printer: this.#printer })
    const { loop, modules } = host
    const outcomes: ({ exported: unknown } | { error: unknown })[] = []
    const load = (): void => {
      loop.run(() =>
        modules.load(
          entry,
          (exported) => outcomes.push({ exported }),
          (error) => outcomes.push({ error }),
        ),
      )
      // Loading takes no time, so a timer that a top-level `await` waits for fires at once.
      for (let fired = 0; outcomes.length === 0 && fired < MAX_LOAD_TIMERS; fired++) {
        const [timer] = loop.pendingTimers()
        if (timer !== undefined) loop.fire(timer.name)
      }
    }
    guard.call(load, null, [], MAX_ITERATIONS.rule)
    const [outcome] = outcomes
    if (outcome === undefined)
      throw new ProtocolMistake('a top-level await does not finish. Move the wait for a message or for time into the function create')
    if ('error' in outcome) throw outcome.error
    return { host, exported: outcome.exported, allExports: modules.userExports(), packages: modules.packageExports }
  }
}

interface Loaded extends Pick<Instance, 'exported' | 'allExports'> {
  readonly host: RealmHost
  readonly packages: readonly unknown[]
}
