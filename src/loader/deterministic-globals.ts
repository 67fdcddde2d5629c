/**
 * The globals that a user's protocol and its packages see. Clocks and random numbers are those of the running process. Timers and the
 * network throw an error that says what to use instead.
 */
import { isBuiltin } from 'node:module'
import { type Random, seededRandom } from '../protocol/random.ts'
import { copyPlain } from '../user-protocol/plain-data.ts'
import { ProtocolMistake } from '../user-protocol/protocol-errors.ts'
import { branchingRandom, handlerSources, hasRandom, isInHandler, type Sources } from '../user-protocol/sources.ts'
import { perComputer } from '../util/per-computer.ts'
import { DETERMINISTIC_MODULES, hiddenGlobals, refusedMembers } from './builtin-modules.ts'
import { isInUserCall } from './loop-and-sharing-guard.ts'
import { overlay } from './overlay.ts'
import { mixIn } from './realm/members.ts'
import { eventClasses, fileClass } from './seeded-events.ts'
import { type SeededGlobals, seededGlobals } from './seeded-globals.ts'
import { STRONG_REFERENCES } from './strong-references.ts'
import { navigatorGlobals, PROCESS_MEMBERS, THREAD_MEMBERS } from './virtual-host.ts'

const TIMER =
  "runs outside the simulator. In a handler, write me.after('name', ms) or me.every('name', ms), and add timers: { name(me) { … } }. " +
  "To keep Node's timers, use p.objectRole"
const CANCEL = "runs outside the simulator. In a handler, write me.cancel('name')"
const NETWORK = 'bypasses the network of the lab. In a handler, write me.send(to, message)'
const EXIT = "would end the lab. To halt this node, write me.assert(false, 'why')"

const TIMERS = { setTimeout: TIMER, setInterval: TIMER, setImmediate: TIMER, clearTimeout: CANCEL, clearInterval: CANCEL }
const CONNECTIONS = ['fetch', 'WebSocket', 'EventSource', 'BroadcastChannel'].filter((name) => name in globalThis)
const PROCESS = { exit: EXIT, abort: EXIT, nextTick: TIMER }

/** The time that a package reads outside a handler. The simulator's clocks start at it, so the time since loading is plausible. */
const LOAD_TIME_MS = 1_700_000_000_000

const fixed = perComputer(() => ({ random: lazyRandom('') }))

/** Few calls draw anything, so the generator is made at the first draw. */
function lazyRandom(seed: string): () => number {
  let random: Random | undefined
  return () => {
    random ??= seededRandom(`packages/${seed}`)
    return random.next()
  }
}

/** Runs code that may use packages outside a handler, such as a rule. There they get numbers that depend only on `seed`. */
export function withFixedRandom<T>(seed: string, call: () => T): T {
  const outer = fixed.random
  fixed.random = lazyRandom(seed)
  try {
    return call()
  } finally {
    fixed.random = outer
  }
}

/** A package is never refused, since its user cannot change it. */
export const PACKAGE_SOURCES: Sources = {
  random: () => (hasRandom() ? handlerSources.random() : fixed.random()),
  nowMs: () => (isInHandler() ? handlerSources.nowMs() : 0),
  wallMs: () => (isInHandler() ? handlerSources.wallMs() : LOAD_TIME_MS),
}

/** The result is no arrow function, so that `new` throws the same error. */
function refusal(call: string, why: string): () => never {
  function refused(): never {
    throw new ProtocolMistake(`${call}() ${why}`)
  }
  Object.freeze(refused.prototype)
  return Object.freeze(refused)
}

function refusals(prefix: string, reasons: Readonly<Record<string, string>>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(reasons).map(([name, why]) => [name, refusal(prefix + name, why)]))
}

/** `structuredClone`, extended to `disk` and `memory`. It refuses them, because a handler sees them through proxies. */
function cloneState(value: unknown, options?: Parameters<typeof structuredClone>[1]): unknown {
  try {
    return structuredClone(value, options)
  } catch {
    return copyPlain(value, 'the value to clone')
  }
}

const mathMembers = Object.getOwnPropertyNames(Math).map((name) => [name, Reflect.get(Math, name)])

/** The environment stays real, since it is the user's input. Containers and some shells add the machine's name to it, though. */
const ENVIRONMENT = new Proxy(process.env, {
  get: (real, name) => (name === 'HOSTNAME' ? undefined : Reflect.get(real, name)),
  set: (real, name, value) => Reflect.set(real, name, value),
})

/** The stand-ins that are the same for a user's files and for packages. Making an event is allowed outside a handler too. */
const COMMON_GLOBALS = {
  ...hiddenGlobals(),
  ...refusals('', { ...TIMERS, queueMicrotask: TIMER, ...Object.fromEntries(CONNECTIONS.map((name) => [name, NETWORK])) }),
  ...eventClasses(PACKAGE_SOURCES.nowMs, refusal('AbortSignal.timeout', TIMER)),
  File: fileClass(PACKAGE_SOURCES.wallMs),
  ...STRONG_REFERENCES,
  ...Object.fromEntries(Object.entries(navigatorGlobals()).map(([name, value]) => [name, Object.freeze(value)])),
}

type Importer = 'user' | 'package'

/** A file that a handler writes would carry the node's state through every crash. Code outside a handler may write one. */
const writeFileSync = Object.freeze((...args: unknown[]): unknown => {
  if (isInHandler()) throw new ProtocolMistake('fs.writeFileSync() uses real files, which no fault reaches. In a handler, write to me.disk')
  return Reflect.apply(process.getBuiltinModule('node:fs').writeFileSync, undefined, args)
})

/** Returns the globals, and the members to replace in Node's modules. */
function standInsFor(seeded: SeededGlobals, importer: Importer) {
  const getBuiltinModule = Object.freeze((name: string): object | undefined => {
    const real = process.getBuiltinModule(name)
    return real && restrictPackage(name, real, importer)
  })
  const createRequire = Object.freeze((file: string | URL): NodeJS.Require => {
    const real = process.getBuiltinModule('node:module').createRequire(file)
    return Object.assign((name: string) => getBuiltinModule(name) ?? real(name), real)
  })
  const processMembers = mixIn(
    refusedMembers('process', process),
    { ...refusals('process.', PROCESS), ...seeded.process, env: ENVIRONMENT, getBuiltinModule },
    PROCESS_MEMBERS,
  )
  const globals = {
    ...COMMON_GLOBALS,
    Date: seeded.Date,
    // Math is a copy, since a proxy would slow down every call such as Math.max.
    Math: Object.freeze({ ...Object.fromEntries(mathMembers), random: seeded.random }),
    structuredClone: Object.freeze(cloneState),
    performance: seeded.performance,
    ...seeded.classes,
    crypto: seeded.crypto,
    process: overlay('process', () => process, processMembers),
  }
  const timers = refusals('', TIMERS)
  const modules = {
    ...seeded.modules,
    process: processMembers,
    worker_threads: THREAD_MEMBERS,
    timers,
    'timers/promises': timers,
    module: { createRequire },
    fs: { writeFileSync },
  }
  return { globals, modules: new Map<string, object>(Object.entries(modules)) }
}

const STAND_INS = {
  user: standInsFor({ ...seededGlobals(handlerSources), random: Object.freeze(branchingRandom) }, 'user'),
  package: standInsFor(seededGlobals(PACKAGE_SOURCES), 'package'),
}

/**
 * Lets Node load a package. The package sees the real globals, and may keep `Math.random` or `Date.now` for later, so it gets versions that
 * are seeded while a protocol's function runs.
 */
export async function whileNodeLoads<T>(load: () => Promise<T>): Promise<T> {
  const [random, realNow] = [Math.random, Date.now]
  Math.random = () => (isInUserCall() ? PACKAGE_SOURCES.random() : random())
  Date.now = () => (isInUserCall() ? STAND_INS.package.globals.Date.now() : realNow())
  try {
    return await load()
  } finally {
    Math.random = random
    Date.now = realNow
  }
}

export function globalsWith(console: object): Readonly<Record<string, unknown>> {
  const global = overlay('globalThis', () => globalThis, { ...STAND_INS.user.globals, console })
  return { ...STAND_INS.user.globals, console, globalThis: global, global }
}

/** Packages may keep values in `globalThis`, so each instance has its own. */
export function packageGlobalsWith(console: object): Readonly<Record<string, unknown>> {
  const members: Record<string, unknown> = { ...STAND_INS.package.globals, console }
  const global = overlay('globalThis', () => globalThis, members, true)
  return { ...Object.assign(members, { globalThis: global, global }) }
}

/** Replaces or refuses the nondeterministic functions of Node's modules, such as `node:crypto`. Returns any other package unchanged. */
export function restrictPackage(specifier: string, loaded: object, importer: Importer = 'package'): object {
  const name = specifier.replace(/^node:/, '')
  if (!isBuiltin(specifier) || DETERMINISTIC_MODULES.has(name)) return loaded
  const marks = {
    __esModule: true,
    get default() {
      return restricted
    },
  }
  const members = mixIn(marks, refusedMembers(name, loaded), STAND_INS[importer].modules.get(name))
  // Some packages patch these modules as they load. The change stays in their own view.
  const mayPatch = importer === 'package' && ['fs', 'module', 'util'].includes(name)
  const restricted: object = overlay(specifier, () => loaded, members, mayPatch)
  return restricted
}
