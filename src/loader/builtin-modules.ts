/**
 * Lists what a protocol may use of Node. A module, function or global that is not listed as deterministic is refused, so a new release of
 * Node adds nothing by itself.
 */
import { lazily } from './realm/members.ts'
import { FILES, INTERNALS, NETWORK, refusal, refusalsOf, TERMINAL, THREADS, WHOLE_PROCESS } from './realm/refusals.ts'

const UNLISTED =
  'is not known to be deterministic, so a seed might not repeat the run. Use another function, or write its code into your file'

const names = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/))

/** These modules only compute. Where they would wait, a realm has its own version. */
export const DETERMINISTIC_MODULES = names(`assert assert/strict async_hooks buffer console constants diagnostics_channel domain events path
  path/posix path/win32 punycode querystring readline readline/promises stream stream/consumers stream/promises stream/web string_decoder url
  util/types zlib`)

interface Restriction {
  readonly why: string
  /** The functions that only compute. */
  readonly allowed?: ReadonlySet<string>
}

/** The functions of these modules are refused, unless they are allowed here or have a stand-in. */
export const RESTRICTED_MODULES: Readonly<Record<string, Restriction>> = {
  util: {
    why: UNLISTED,
    allowed:
      names(`_errnoException _exceptionWithHostPort _extend aborted callbackify convertProcessSignalToExitCode debug debuglog deprecate
    diff format formatWithOptions getCallSites getSystemErrorMap getSystemErrorMessage getSystemErrorName inherits inspect isArray
    isDeepStrictEqual isPartialDeepStrictEqual markPromiseAsHandled MIMEParams MIMEType parseArgs parseEnv promisify stripVTControlCharacters
    styleText TextDecoder TextEncoder toUSVString transferableAbortController transferableAbortSignal`),
  },
  crypto: {
    why: UNLISTED,
    allowed: names(`argon2 argon2Sync Certificate checkPrime checkPrimeSync Cipheriv createCipheriv createDecipheriv createDiffieHellman
      createDiffieHellmanGroup createECDH createHash createHmac createMac createPrivateKey createPublicKey createSecretKey createSign
      createVerify decapsulate Decipheriv DiffieHellman diffieHellman DiffieHellmanGroup ECDH getCipherInfo getCiphers getCurves
      getDiffieHellman getFips getHashes getMacs Hash hash hkdf hkdfSync Hmac KeyObject parsePKCS12 pbkdf2 pbkdf2Sync privateDecrypt
      privateEncrypt publicDecrypt scrypt scryptSync Sign sign timingSafeEqual Verify verify X509Certificate`),
  },
  fs: {
    why: FILES,
    allowed: names('accessSync existsSync lstatSync readdirSync readFileSync readlinkSync realpathSync statSync Dirent Stats'),
  },
  module: {
    why: WHOLE_PROCESS,
    allowed: names('_findPath _nodeModulePaths _resolveFilename findPackageJSON findSourceMap isBuiltin SourceMap stripTypeScriptTypes'),
  },
  net: {
    why: NETWORK,
    allowed: names('BlockList getDefaultAutoSelectFamily getDefaultAutoSelectFamilyAttemptTimeout isIP isIPv4 isIPv6 SocketAddress'),
  },
  http: { why: NETWORK, allowed: names('IncomingMessage OutgoingMessage validateHeaderName validateHeaderValue') },
  http2: {
    why: NETWORK,
    allowed: names('getDefaultSettings getPackedSettings getUnpackedSettings Http2ServerRequest Http2ServerResponse'),
  },
  tls: { why: NETWORK, allowed: names('checkServerIdentity convertALPNProtocols createSecureContext getCiphers SecureContext') },
  os: { why: WHOLE_PROCESS, allowed: names('arch endianness homedir machine platform tmpdir type') },
  perf_hooks: { why: UNLISTED, allowed: names('importHistogram Performance PerformanceObserverEntryList PerformanceResourceTiming') },
  process: { why: WHOLE_PROCESS, allowed: names('cwd emitWarning setSourceMapsEnabled umask') },
  tty: { why: TERMINAL, allowed: names('isatty') },
  v8: { why: INTERNALS, allowed: names('DefaultDeserializer DefaultSerializer deserialize Deserializer serialize Serializer') },
  worker_threads: { why: THREADS, allowed: names('isMarkedAsUntransferable markAsUncloneable markAsUntransferable') },
  ...refusing(UNLISTED, 'sea sys test test/reporters timers timers/promises vm'),
  ...refusing(NETWORK, 'dgram dns dns/promises https inspector inspector/promises'),
  ...refusing(INTERNALS, '_http_agent _http_client _http_common _http_incoming _http_outgoing _http_server _tls_common _tls_wrap ffi'),
  ...refusing(FILES, 'fs/promises sqlite trace_events wasi'),
  ...refusing(THREADS, 'child_process cluster'),
  ...refusing(TERMINAL, 'repl'),
}

/** The members of restricted modules that hold further functions. */
const OBJECTS_OF_FUNCTIONS = names('finalization promiseHooks promises report scheduler')

function refusing(why: string, modules: string): Record<string, Restriction> {
  return Object.fromEntries([...names(modules)].map((name) => [name, { why }]))
}

/**
 * Returns the members that take the place of a module's other functions. `name` has no `node:`. The members are lazy, since Node loads many
 * of its own at their first use.
 */
export function refusedMembers(name: string, real: object): Record<string, unknown> {
  if (DETERMINISTIC_MODULES.has(name)) return {}
  const { why, allowed } = RESTRICTED_MODULES[name] ?? { why: UNLISTED }
  const members = {}
  for (const key of Object.keys(real)) {
    if (allowed?.has(key) === true || key === 'default') continue
    const get = (): unknown => {
      const member = Reflect.get(real, key)
      if (OBJECTS_OF_FUNCTIONS.has(key)) return refusalsOf(`${name}.${key}`, Object(member), why)
      return typeof member === 'function' ? refusal(`${name}.${key}`, why) : member
    }
    lazily(members, key, get)
  }
  return members
}

/** The globals that only compute. A plain role gets these, and stand-ins for some others. */
const DETERMINISTIC_GLOBALS = names(`AbortController AggregateError Array ArrayBuffer AsyncDisposableStack atob Atomics BigInt BigInt64Array
  BigUint64Array Blob Boolean btoa Buffer ByteLengthQueuingStrategy CountQueuingStrategy Crypto CryptoKey DataView decodeURI
  decodeURIComponent DisposableStack DOMException encodeURI encodeURIComponent Error escape eval EvalError EventTarget Float16Array
  Float32Array Float64Array FormData Function Headers Infinity Int16Array Int32Array Int8Array isFinite isNaN Iterator JSON Map NaN Number
  Object parseFloat parseInt Performance Promise Proxy QuotaExceededError RangeError ReadableByteStreamController ReadableStream
  ReadableStreamBYOBReader ReadableStreamBYOBRequest ReadableStreamDefaultController ReadableStreamDefaultReader ReferenceError Reflect RegExp
  Request Response Set SharedArrayBuffer String SubtleCrypto SuppressedError Symbol SyntaxError TextDecoder TextDecoderStream TextEncoder
  TextEncoderStream TransformStream TransformStreamDefaultController TypeError Uint16Array Uint32Array Uint8Array Uint8ClampedArray undefined
  unescape URIError URL URLPattern URLSearchParams WeakMap WeakSet WebAssembly WritableStream WritableStreamDefaultController
  WritableStreamDefaultWriter exports module require`)

/** Returns `undefined` for each other global of this context, so that a library takes it for absent. */
export function hiddenGlobals(): Record<string, undefined> {
  const others = Object.getOwnPropertyNames(globalThis).filter((name) => !DETERMINISTIC_GLOBALS.has(name) && /^[A-Za-z]\w*$/.test(name))
  return Object.fromEntries(others.map((name) => [name, undefined]))
}
