/** The parts of the state that only some protocols need. Each multiplies the states, so it is left out until the protocol uses it. */
import type { Program } from '../../modes/custom/program.ts'
import type { Role } from '../../protocol/public/types.ts'

/** `clock`: a handler reads the time. `unsynced`: a message leaves before the disk is synced. `event:TYPE`: a rule reads these events. */
export type Feature = 'clock' | 'unsynced' | `event:${string}`

export class Features {
  /** Set when a feature was added, which invalidates all states found so far. */
  isStale = false
  readonly #used = new Set<Feature>()

  has(feature: Feature): boolean {
    return this.#used.has(feature)
  }

  use(feature: Feature): void {
    this.isStale ||= !this.#used.has(feature)
    this.#used.add(feature)
  }
}

/** Returns a copy of the program whose handlers report their reads of `me.now` and `me.wall`. */
export function watchClockReads(program: Program, onRead: () => void): Program {
  const spy: ProxyHandler<object> = {
    get(me, name) {
      if (name === 'now' || name === 'wall') onRead()
      return Reflect.get(me, name)
    },
    set: (me, name, value) => Reflect.set(me, name, value),
  }
  const watch = (value: unknown): unknown => {
    if (typeof value === 'function') return (me: object, ...rest: unknown[]) => value(new Proxy(me, spy), ...rest)
    if (typeof value !== 'object' || value === null) return value
    return Object.fromEntries(Object.entries(value).map(([name, item]) => [name, watch(item)]))
  }
  const watchRole = (role: Role): Role => ({ ...role, handlers: watch(role.handlers) as object })
  const roles = Object.fromEntries(Object.entries(program.definition.roles).map(([id, role]) => [id, watchRole(role)]))
  return { ...program, client: watchRole(program.client), definition: { ...program.definition, roles } }
}
