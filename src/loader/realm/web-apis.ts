/** The web platform's classes in a realm. Node's own make promises of the host, so the realm loads others, each at its first use. */
import { promisify } from 'node:util'
import { lazyMembers, mixIn, once, subclass } from './members.ts'
import type { RealmParts } from './realm-parts.ts'
import { realmScript } from './realm-script.ts'
import type blobClasses from './scripts/blob.ts'
import blobScript from './scripts/blob.ts?script'
import fetchScript from './scripts/fetch-classes.js?script'
import type webStreams from './scripts/web-streams.ts'
import streamsScript from './scripts/web-streams.ts?script'
import { CryptoKey } from './web-crypto/crypto-key.ts'
import { SubtleCrypto } from './web-crypto/subtle.ts'
import { Crypto, createWebCrypto } from './web-crypto.ts'
import { createMessaging } from './web-messaging.ts'

const loadBlob = realmScript<typeof blobClasses>('blob', blobScript)
const loadFetch = realmScript<object>('fetch', fetchScript)
const loadStreams = realmScript<typeof webStreams>('web-streams', streamsScript)

const STREAM_CLASSES = `ReadableStream ReadableStreamDefaultReader ReadableStreamBYOBReader ReadableStreamBYOBRequest
  ReadableByteStreamController ReadableStreamDefaultController TransformStream TransformStreamDefaultController WritableStream
  WritableStreamDefaultWriter WritableStreamDefaultController ByteLengthQueuingStrategy CountQueuingStrategy TextEncoderStream
  TextDecoderStream CompressionStream DecompressionStream`.split(/\s+/)

export interface WebApis {
  readonly blob: () => typeof blobClasses
  readonly fetch: () => object
  readonly streams: () => typeof webStreams
  readonly messaging: () => ReturnType<typeof createMessaging>
  readonly crypto: () => object
}

const apisOfRealm = new WeakMap<RealmParts, WebApis>()

/** The globals and the modules of a realm get the same classes. */
export function webApis(parts: RealmParts): WebApis {
  const { global } = parts
  const require = (name: string): unknown => parts.require('', name)
  const apis = apisOfRealm.get(parts) ?? {
    blob: once(() => loadBlob(global)),
    fetch: once(() => loadFetch(global, require)),
    streams: once(() => loadStreams(global, require)),
    messaging: once(() => createMessaging(parts)),
    crypto: once(() => createWebCrypto(parts)),
  }
  apisOfRealm.set(parts, apis)
  return apis
}

export function webGlobals(parts: RealmParts): object {
  const web = webApis(parts)
  return mixIn(
    { Crypto, CryptoKey, SubtleCrypto },
    lazyMembers(['crypto'], () => ({ crypto: web.crypto() })),
    lazyMembers(['Blob', 'File'], web.blob),
    lazyMembers(['FormData', 'Headers', 'Request', 'Response'], web.fetch),
    lazyMembers(['BroadcastChannel', 'MessageChannel', 'MessagePort'], web.messaging),
    lazyMembers(STREAM_CLASSES, () => web.streams().classes),
  )
}

type StreamModule = typeof import('node:stream')
type Adapters = Readonly<Record<string, CallableFunction>>

const tagOf = (value: unknown): unknown => Object(value)[Symbol.toStringTag]

/** Teaches the realm's `node:stream` about the realm's web streams. */
export function withWebStreams(stream: StreamModule, parts: RealmParts): StreamModule {
  const adapter =
    (name: string) =>
    (...args: unknown[]): unknown =>
      (webApis(parts).streams().adapters as Adapters)[name]?.(...args)
  // Only the static members of Writable differ, so it keeps Node's prototype.
  const Writable = Object.assign(subclass(stream.Writable, {}), { prototype: stream.Writable.prototype })
  for (const [kind, Class] of Object.entries({ readable: stream.Readable, duplex: stream.Duplex, writable: Writable }))
    Object.assign(Class, { toWeb: adapter(`${kind}ToWeb`), fromWeb: adapter(`${kind}FromWeb`) })

  // The standard offers no way to read a stream's state, so these functions read the fields of web-streams-polyfill.
  const inspecting = (real: CallableFunction, read: (web: { _state: string; _disturbed: boolean }) => boolean) => (value: never) =>
    tagOf(value) === 'ReadableStream' ? read(value) : real(value)
  const fromWeb = (stage: unknown): unknown => {
    if (tagOf(stage) === 'ReadableStream') return adapter('readableFromWeb')(stage, { objectMode: true })
    if (tagOf(stage) === 'WritableStream') return adapter('writableFromWeb')(stage, { objectMode: true })
    const isPair = tagOf(Object(stage).readable) === 'ReadableStream'
    return isPair ? adapter('duplexFromWeb')(stage, { objectMode: true }) : stage
  }
  const acceptingWeb =
    (pipeline: CallableFunction) =>
    (...stages: unknown[]): unknown =>
      pipeline(...stages.map(fromWeb))
  Object.assign(stream.promises, { pipeline: acceptingWeb(stream.promises.pipeline) })
  return Object.assign(stream, {
    Writable,
    pipeline: Object.assign(acceptingWeb(stream.pipeline), { [promisify.custom]: stream.promises.pipeline }),
    isDisturbed: inspecting(Reflect.get(stream, 'isDisturbed'), (web) => web._disturbed),
    isErrored: inspecting(stream.isErrored, (web) => web._state === 'errored'),
    isReadable: inspecting(stream.isReadable, (web) => web._state === 'readable'),
  })
}
