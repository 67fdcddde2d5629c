/**
 * Classifies every global of Node as pure, seeded or refused. When a version of Node adds a global, the first test fails until it is listed
 * here. The other tests call each global and its members, so they also find a new member that reads the real clock.
 */
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { describe, expect, it } from 'vitest'
import { everyNth } from '../quick-tier.ts'
import { type Behaviour, behavioursOf, type Place } from './global-probe.ts'

const words = (text: string): string[] => text.trim().split(/\s+/)

/** These are pure, except for the members in the lists below. */
const PURE = words(`
  Object Function Array Number parseFloat parseInt Infinity NaN undefined Boolean String Symbol Promise RegExp Error AggregateError
  EvalError RangeError ReferenceError SyntaxError TypeError URIError SuppressedError globalThis global JSON Math Intl Temporal ArrayBuffer
  SharedArrayBuffer Atomics Uint8Array Int8Array Uint16Array Int16Array Uint32Array Int32Array BigUint64Array BigInt64Array
  Uint8ClampedArray Float16Array Float32Array Float64Array DataView Map BigInt Set Iterator WeakMap WeakSet Proxy Reflect
  FinalizationRegistry WeakRef DisposableStack AsyncDisposableStack decodeURI decodeURIComponent encodeURI encodeURIComponent escape
  unescape eval isFinite isNaN WebAssembly console process Buffer URL URLSearchParams URLPattern DOMException QuotaExceededError
  AbortController AbortSignal EventTarget TextEncoder TextDecoder TransformStream
  TransformStreamDefaultController WritableStream WritableStreamDefaultController WritableStreamDefaultWriter ReadableStream
  ReadableStreamDefaultReader ReadableStreamBYOBReader ReadableStreamBYOBRequest ReadableByteStreamController
  ReadableStreamDefaultController ByteLengthQueuingStrategy CountQueuingStrategy TextEncoderStream TextDecoderStream CompressionStream
  DecompressionStream structuredClone atob btoa MessageChannel MessagePort Blob File PerformanceEntry PerformanceMeasure PerformanceObserver
  performance FormData Headers Request Response crypto Crypto CryptoKey SubtleCrypto Navigator navigator clearImmediate`)

const SEEDED = words(`
  Event CustomEvent MessageEvent CloseEvent ErrorEvent
  Date Date.now Math.random PerformanceMark Temporal.Now.instant Temporal.Now.zonedDateTimeISO Temporal.Now.plainDateTimeISO
  Temporal.Now.plainDateISO Temporal.Now.plainTimeISO performance.now performance.timeOrigin performance.mark performance.measure
  performance.toJSON performance.eventLoopUtilization performance.getEntries crypto.randomUUID
  require('os').hostname require('os').networkInterfaces require('os').uptime require('crypto').randomUUID require('crypto').randomUUIDv7`)

/** Uses that need arguments, and the members of `process`, many of which must not be called blindly. */
const SEEDED_USES = [
  "new File([], 'a').lastModified",
  'new Intl.DateTimeFormat().format()',
  'crypto.getRandomValues(new Uint8Array(8))',
  "require('crypto').randomBytes(8).toString('hex')",
  "require('crypto').randomInt(1e9)",
  "require('perf_hooks').performance.now()",
  ...words('process.pid process.uptime() process.hrtime() process.hrtime.bigint()'),
]
const PURE_USES = words('process.ppid process.cpuUsage() process.memoryUsage() process.memoryUsage.rss() process.resourceUsage()')

/** A refused global throws, or is absent. */
const REFUSED_IN_BOTH =
  words(`fetch WebSocket EventSource Storage localStorage sessionStorage PerformanceObserverEntryList PerformanceResourceTiming
  require('os').setPriority require('crypto').generatePrime require('crypto').generateKeyPair require('crypto').generateKey
  require('crypto').setEngine require('crypto').setFips require('crypto').secureHeapUsed`)
const REFUSED: Readonly<Record<Place['role'], readonly string[]>> = {
  plain:
    words(`setTimeout setInterval setImmediate clearTimeout clearInterval clearImmediate queueMicrotask BroadcastChannel AbortSignal.timeout
    CompressionStream DecompressionStream MessageChannel MessagePort PerformanceObserver require('crypto').generatePrimeSync
    require('crypto').generateKeyPairSync require('crypto').generateKeySync require('crypto').publicEncrypt require('crypto').encapsulate`),
  object: words('Performance Atomics.wait Atomics.waitAsync'),
}

const worker = new Worker("require('node:worker_threads').parentPort.postMessage(Object.getOwnPropertyNames(globalThis))", { eval: true })
const [namesInWorker]: string[][] = await once(worker, 'message')
/** The test runner adds globals to this thread, and a script that is given as text gets others. Node's own are in both. */
const GLOBALS = (namesInWorker ?? []).filter((name) => name in globalThis)
const MODULES = ["require('os')", "require('crypto')"]

const PLACES = (['plain', 'object'] as const).flatMap((role) => (['file', 'package'] as const).map((code) => ({ role, code })))

it('every global of this Node is classified', () => {
  const known = [...PURE, ...SEEDED, ...REFUSED_IN_BOTH, ...Object.values(REFUSED).flat()]
  expect(GLOBALS).toContain('setTimeout')
  expect(GLOBALS.filter((name) => !known.includes(name))).toEqual([])
})

describe.each(everyNth(3, PLACES))('in a $code of a role of kind $role', (place) => {
  function expectedOf(path: string): Behaviour {
    if (SEEDED.includes(path) || SEEDED_USES.includes(path)) return 'seeded'
    return REFUSED_IN_BOTH.includes(path) || REFUSED[place.role].includes(path) ? 'refused' : 'pure'
  }

  it('each global and each member behaves as it is classified', async () => {
    const uses = [...SEEDED_USES, ...PURE_USES]
    const behaviours = await behavioursOf([...GLOBALS, ...MODULES, ...uses], ['globalThis', 'global', 'process', 'console', ...uses], place)
    expect(behaviours.get('Math.random')).toBe('seeded')
    expect([...behaviours].filter(([path, behaviour]) => behaviour !== expectedOf(path)).map((found) => found.join(' is '))).toEqual([])
  })
})

it('the probe notices the real clock', async () => {
  const real = "Function('return Date')().now()"
  expect((await behavioursOf([real], [real], { role: 'plain', code: 'package' })).get(real)).toBe('leaking')
})
