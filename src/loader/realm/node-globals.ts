/** Gives a new context, which has only JavaScript's own globals, those of Node. */
import { Console } from 'node:console'
import { STRONG_REFERENCES } from '../strong-references.ts'
import { navigatorGlobals } from '../virtual-host.ts'
import { acceptForeignInstances } from './foreign-values.ts'
import { forward, mixIn, subclass } from './members.ts'
import { createProcess } from './node-process.ts'
import type { RealmParts } from './realm-parts.ts'
import { NETWORK, refusal, THREADS } from './refusals.ts'
import { webGlobals } from './web-apis.ts'
import { installWebAssembly } from './web-assembly.ts'

/** The globals that all realms share with Splitbrain, if this version of Node has them. */
const SHARED: readonly string[] = `Buffer TextEncoder TextDecoder URL URLSearchParams atob btoa EventTarget DOMException
  QuotaExceededError URLPattern`.split(/\s+/)
const REFUSED = { fetch: NETWORK, WebSocket: NETWORK }

/** Node's timers of a console read the real clock. They print nothing, like those of the global console. */
const SeededConsole = subclass(Console, { time() {}, timeLog() {}, timeEnd() {} })

export function installGlobals(parts: RealmParts): void {
  const { global, loop, seeded, console } = parts
  acceptForeignInstances(global)
  installWebAssembly(global)
  for (const name of SHARED) if (name in globalThis) forward(global, globalThis, name)
  mixIn(global, webGlobals(parts))
  for (const [name, why] of Object.entries(REFUSED)) Reflect.set(global, name, refusal(name, why))
  for (const name of ['wait', 'waitAsync']) Reflect.set(global.Atomics, name, refusal(`Atomics.${name}`, THREADS))
  // Libraries look for "[native code]" in the text of `then` to rule out a polyfill. The text of a proxy has these words.
  Reflect.set(global.Promise.prototype, 'then', new Proxy(global.Promise.prototype.then, {}))
  global.Math.random = seeded.random
  Object.assign(global, loop.globals, STRONG_REFERENCES, navigatorGlobals(), {
    global,
    console: { ...console, Console: SeededConsole },
    process: createProcess(parts),
    Date: seeded.Date,
    performance: seeded.performance,
  })
}
