/** The `me` of an object role. Its arrays and objects belong to the role's realm, so that they equal the role's own literals. */
import type { Id, Random, Settings } from '../protocol/public/types.ts'
import { type StepActions, StepMe } from './handler-context.ts'
import type { Realm } from './realm.ts'
import type { Calls } from './transport/calls.ts'
import type { Connections } from './transport/connections.ts'

export class ObjectMe extends StepMe {
  /** These two are fields, because an adapter may assign functions of its own to these names. */
  call: Calls['call']
  connect: Connections['connect']
  readonly #realm: Realm
  /** The realm's version of each of the engine's objects, so that reading one twice gives the same object. */
  readonly #versions = new WeakMap<object, object>()

  constructor(actions: StepActions, realm: Realm, calls: Calls, connections: Connections) {
    super(actions)
    this.call = (to, message, options) => calls.call(to, message, options)
    this.connect = (to, options) => connections.connect(to, options)
    this.#realm = realm
  }

  override get nodes(): readonly Id[] {
    return this.#realm.global.Array.from(super.nodes)
  }

  override get peers(): readonly Id[] {
    return this.#realm.global.Array.from(super.peers)
  }

  override get settings(): Settings {
    return this.#versionOf(super.settings, (settings) => Object.freeze(this.#realm.adopt(settings)))
  }

  override get random(): Random {
    return this.#versionOf(super.random, (random) => ({
      next: () => random.next(),
      between: (low, high) => random.between(low, high),
      chance: (probability) => random.chance(probability),
      pick: (items) => random.pick(items),
      shuffle: (items) => this.#realm.global.Array.from(random.shuffle(items)),
    }))
  }

  #versionOf<T extends object>(original: T, make: (original: T) => T): T {
    if (!this.#versions.has(original)) this.#versions.set(original, make(original))
    return this.#versions.get(original) as T
  }
}
