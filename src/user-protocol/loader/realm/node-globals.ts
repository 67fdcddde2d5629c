/** Gives a new context, which has only JavaScript's own globals, those of Node. */
import { EventEmitter } from 'node:events'
import type { SeededGlobals } from '../seeded-globals.ts'
import type { EventLoop } from './event-loop.ts'
import { acceptForeignInstances, type Global } from './foreign-values.ts'
import { EXIT, FILES, NETWORK, refusal, THREADS } from './refusals.ts'
import { installWebAssembly } from './web-assembly.ts'

/** What a realm's globals and modules are made from. */
export interface RealmParts {
  readonly global: Global
  readonly loop: EventLoop
  readonly seeded: SeededGlobals
  readonly console: object
  require(parent: string, specifier: string): unknown
}

/** The globals that all realms share with Splitbrain. */
const SHARED: readonly string[] = `Buffer TextEncoder TextDecoder URL URLSearchParams atob btoa AbortController Event EventTarget
  CustomEvent MessageEvent DOMException Blob File Headers Request Response FormData ReadableStream WritableStream
  TransformStream`.split(/\s+/)
const REFUSED = { fetch: NETWORK, WebSocket: NETWORK, BroadcastChannel: THREADS, MessageChannel: THREADS }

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
  for (const name of SHARED) forward(global, globalThis, name)
  for (const [name, why] of Object.entries(REFUSED)) Reflect.set(global, name, refusal(name, why))
  for (const name of ['wait', 'waitAsync']) Reflect.set(global.Atomics, name, refusal(`Atomics.${name}`, THREADS))
  global.Math.random = seeded.random
  Object.assign(global, loop.globals, {
    global,
    console: { ...console },
    process: createProcess(parts),
    Date: seeded.Date,
    performance: seeded.performance,
    crypto: seeded.crypto,
    WeakRef: StrongRef,
    FinalizationRegistry: IdleRegistry,
  })
}

/** Gives `target` a member of `source` without reading it, since Node loads many at their first use. Assignments change only `target`. */
export function forward(target: object, source: object, key: string): void {
  Object.defineProperty(target, key, {
    configurable: true,
    enumerable: true,
    get: () => Reflect.get(source, key),
    set(this: object, value: unknown) {
      Object.defineProperty(this, key, { value, writable: true, configurable: true, enumerable: true })
    },
  })
}

/** The environment and the arguments are empty and the figures constant, so that a seed gives the same run in every shell. */
function createProcess({ global, loop, seeded, require }: RealmParts): object {
  const { version, versions, platform, arch, release, features, execPath, cwd } = process
  const write = (text: unknown): boolean => {
    global.console.log(String(text).trimEnd())
    return true
  }
  return Object.assign(new EventEmitter(), seeded.process, {
    [Symbol.toStringTag]: 'process',
    version,
    versions,
    platform,
    arch,
    release,
    features,
    execPath,
    cwd,
    title: 'node',
    pid: 1,
    env: {},
    argv: [],
    execArgv: [],
    stdout: Object.assign(new EventEmitter(), { fd: 1, write }),
    stderr: Object.assign(new EventEmitter(), { fd: 2, write }),
    emitWarning: write,
    nextTick: loop.nextTick,
    memoryUsage: () => ({ rss: 0, heapTotal: 0, heapUsed: 0, external: 0, arrayBuffers: 0 }),
    cpuUsage: () => ({ user: 0, system: 0 }),
    getBuiltinModule: (name: string) => process.getBuiltinModule(name) && require(execPath, name),
    exit: refusal('process.exit', EXIT),
    abort: refusal('process.abort', EXIT),
    kill: refusal('process.kill', EXIT),
    chdir: refusal('process.chdir', FILES),
  })
}
