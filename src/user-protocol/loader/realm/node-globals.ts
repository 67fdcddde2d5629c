/** Gives a new context, which has only JavaScript's own globals, those of Node. */

import { acceptForeignInstances, type Global } from './foreign-values.ts'
import { forward, lazily, mixIn } from './members.ts'
import { createProcess } from './node-process.ts'
import type { RealmParts } from './realm-parts.ts'
import { NETWORK, refusal, THREADS } from './refusals.ts'
import { webGlobals } from './web-apis.ts'
import { installWebAssembly } from './web-assembly.ts'

/** The globals that all realms share with Splitbrain, if this version of Node has them. */
const SHARED: readonly string[] = `Buffer TextEncoder TextDecoder URL URLSearchParams atob btoa AbortController Event EventTarget
  CustomEvent MessageEvent DOMException CloseEvent ErrorEvent URLPattern`.split(/\s+/)
const REFUSED = { fetch: NETWORK, WebSocket: NETWORK }

/** Never loses its target, because a seed cannot repeat the moment of a garbage collection. */
class StrongRef {
  readonly #target: object

  constructor(target: object) {
    this.#target = target
  }

  deref(): object {
    return this.#target
  }
}

/** A FinalizationRegistry that never calls back, for the same reason. The language allows both. */
class IdleRegistry {
  register(): void {}

  unregister(): boolean {
    return false
  }
}

export function installGlobals(parts: RealmParts): void {
  const { global, loop, seeded, console } = parts
  acceptForeignInstances(global)
  installWebAssembly(global)
  for (const name of SHARED) if (name in globalThis) forward(global, globalThis, name)
  mixIn(global, webGlobals(parts))
  if ('navigator' in globalThis) installNavigator(global)
  for (const [name, why] of Object.entries(REFUSED)) Reflect.set(global, name, refusal(name, why))
  for (const name of ['wait', 'waitAsync']) Reflect.set(global.Atomics, name, refusal(`Atomics.${name}`, THREADS))
  // Libraries look for "[native code]" in the text of `then` to rule out a polyfill. The text of a proxy has these words.
  Reflect.set(global.Promise.prototype, 'then', new Proxy(global.Promise.prototype.then, {}))
  global.Math.random = seeded.random
  Object.assign(global, loop.globals, {
    global,
    console: { ...console },
    process: createProcess(parts),
    Date: seeded.Date,
    performance: seeded.performance,
    WeakRef: StrongRef,
    FinalizationRegistry: IdleRegistry,
  })
}

/** Its members are constant, so that the machine does not change a run. */
class Navigator {
  readonly hardwareConcurrency = 1
  readonly language = 'en-US'
  readonly languages = ['en-US']
  readonly platform = process.platform
  readonly userAgent = `Node.js/${Number.parseInt(process.versions.node, 10)}`
}

function installNavigator(global: Global): void {
  Reflect.set(global, 'Navigator', Navigator)
  lazily(global, 'navigator', () => new Navigator())
}
