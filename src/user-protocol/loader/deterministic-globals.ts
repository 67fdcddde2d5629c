/**
 * The globals that a user's protocol and its packages see. Nondeterministic ones, such as `Math.random`, throw an error that says what to use instead.
 */
import { seededRandom } from '../../protocol/random.ts'
import { copyPlain } from '../plain-data.ts'
import { ProtocolMistake } from '../protocol-errors.ts'
import { isInUserCall } from './loop-and-sharing-guard.ts'
import { overlay } from './overlay.ts'

const TIME = "reads the host's clock, which the simulator cannot repeat. In a handler, write me.now or me.wall"
const RANDOM = 'cannot be repeated from a seed. In a handler, write me.random.next() or me.random.between(1, 6)'
const TIMER =
  "runs outside the simulator. In a handler, write me.after('name', ms) or me.every('name', ms), and add timers: { name(me) { … } }"
const CANCEL = "runs outside the simulator. In a handler, write me.cancel('name')"
const NETWORK = 'bypasses the network of the lab. In a handler, write me.send(to, message)'
const EXIT = "would end the lab. To halt this node, write me.assert(false, 'why')"

const TIMERS = { setTimeout: TIMER, setInterval: TIMER, setImmediate: TIMER, clearTimeout: CANCEL, clearInterval: CANCEL }
const CRYPTO = {
  randomUUID: RANDOM,
  getRandomValues: RANDOM,
  randomBytes: RANDOM,
  randomInt: RANDOM,
  randomFillSync: RANDOM,
  randomFill: RANDOM,
}
const PROCESS = { exit: EXIT, abort: EXIT, hrtime: TIME, uptime: TIME, nextTick: TIMER }

/** The time that a package reads while it loads: 2026-01-01. */
export const LOAD_TIME_MS = 1_767_225_600_000

/** While packages load, the source of their random numbers; otherwise null. */
let nextWhileLoading: (() => number) | null = null

function fillBytes<T extends ArrayBufferView>(view: T, next: () => number): T {
  const bytes = new Uint8Array(view.buffer, view.byteOffset, view.byteLength)
  for (let at = 0; at < bytes.length; at++) bytes[at] = next() * 256
  return view
}

/** What some refused functions return while packages load, by the function's name. */
const STAND_INS: Readonly<Record<string, (next: () => number, argument: never) => unknown>> = {
  'Math.random': (next) => next(),
  'crypto.getRandomValues': (next, view: ArrayBufferView) => fillBytes(view, next),
  randomFillSync: (next, view: ArrayBufferView) => fillBytes(view, next),
  randomBytes: (next, size: number) => fillBytes(Buffer.alloc(size), next),
  'Date.now': () => LOAD_TIME_MS,
  'new Date': () => new Date(LOAD_TIME_MS),
  'performance.now': () => 0,
}

/** Loads packages. Many draw a seed or note the time as they load, so they get a fixed time, and numbers that depend only on `seed`. */
export function whileLoadingPackages<T>(seed: string, load: () => T): T {
  const random = seededRandom(`packages/${seed}`)
  nextWhileLoading = () => random.next()
  try {
    return load()
  } finally {
    nextWhileLoading = null
  }
}

function refusal(call: string, why: string): (argument?: unknown) => unknown {
  const refuse = (argument?: unknown): unknown => {
    const standIn = STAND_INS[call]
    if (nextWhileLoading !== null && standIn !== undefined) return standIn(nextWhileLoading, argument as never)
    throw new ProtocolMistake(`${call}() ${why}`)
  }
  // Attach the function to itself as `bigint`, so that `process.hrtime.bigint()` throws the same error as `process.hrtime()`.
  return Object.freeze(Object.assign(refuse, { bigint: refuse }))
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

const now = refusal('Date.now', TIME)
const mathMembers = Object.getOwnPropertyNames(Math).map((name) => [name, Reflect.get(Math, name)])

const GLOBALS = {
  ...refusals('', { ...TIMERS, queueMicrotask: TIMER, fetch: NETWORK }),
  Date: new Proxy<DateConstructor>(Date, {
    apply: refusal('Date', TIME),
    construct: (target, args, subclass) =>
      args.length === 0 ? (refusal('new Date', TIME)() as Date) : Reflect.construct(target, args, subclass),
    get: (target, key) => (key === 'now' ? now : Reflect.get(target, key)),
  }),
  // Math without `random`. It is a copy, since a proxy would slow down every call such as Math.max.
  Math: Object.freeze({ ...Object.fromEntries(mathMembers), random: refusal('Math.random', RANDOM) }),
  structuredClone: Object.freeze(cloneState),
  performance: overlay('performance', () => performance, refusals('performance.', { now: TIME })),
  crypto: overlay('crypto', () => crypto, refusals('crypto.', CRYPTO)),
  process: overlay('process', () => process, refusals('process.', PROCESS)),
}

/**
 * Lets Node load a package. The package sees the real globals, and may keep `Math.random` or `Date.now` for later, so it gets versions that
 * refuse while a protocol's function runs.
 */
export async function whileNodeLoads<T>(load: () => Promise<T>): Promise<T> {
  const [random, realNow] = [Math.random, Date.now]
  Math.random = () => (isInUserCall() ? (refusal('Math.random', RANDOM)() as never) : random())
  Date.now = () => (isInUserCall() ? (now() as never) : realNow())
  try {
    return await load()
  } finally {
    Math.random = random
    Date.now = realNow
  }
}

export function globalsWith(console: object): Readonly<Record<string, unknown>> {
  const global = overlay('globalThis', () => globalThis, { ...GLOBALS, console })
  return { ...GLOBALS, console, globalThis: global, global }
}

/** Packages may keep values in `globalThis`, so each instance has its own. */
export function packageGlobalsWith(console: object): Readonly<Record<string, unknown>> {
  const members: Record<string, unknown> = { ...GLOBALS, console }
  const global = overlay('globalThis', () => globalThis, members, true)
  return { ...Object.assign(members, { globalThis: global, global }) }
}

const BUILT_IN_MODULES = new Map<string, Readonly<Record<string, unknown>>>([
  ['crypto', { ...refusals('', CRYPTO), webcrypto: GLOBALS.crypto }],
  ['process', refusals('process.', PROCESS)],
  ['timers', refusals('', TIMERS)],
  ['timers/promises', refusals('', TIMERS)],
  ['perf_hooks', { performance: GLOBALS.performance }],
])

/** Makes the nondeterministic functions of Node's modules, such as `node:crypto`, throw. Returns any other package unchanged. */
export function restrictPackage(specifier: string, loaded: object): object {
  const members = BUILT_IN_MODULES.get(specifier.replace(/^node:/, ''))
  if (members === undefined) return loaded
  const restricted: object = overlay(specifier, () => loaded, {
    ...members,
    __esModule: true,
    get default() {
      return restricted
    },
  })
  return restricted
}
