/** Node's own modules as a realm sees them. */
import { createRequire } from 'node:module'
import { totalmem } from 'node:os'
import { withLocalResults } from './local-values.ts'
import { forward, type RealmParts } from './node-globals.ts'
import { fileFunctions, pathOf } from './package-files.ts'
import { NETWORK, refusalsOf, THREAD_POOL, THREADS } from './refusals.ts'

const HTTP_CALLS = /^(?:create|get$|request|connect|Server$|ClientRequest)/
/** For each module, why functions are refused, and which. Without a pattern, all are. */
const REFUSED: Readonly<Record<string, readonly [why: string, names?: RegExp]>> = {
  net: [NETWORK, /^(?:create|connect|Server|Socket$|Stream)/],
  tls: [NETWORK],
  dgram: [NETWORK],
  dns: [NETWORK],
  'dns/promises': [NETWORK],
  http: [NETWORK, HTTP_CALLS],
  https: [NETWORK, HTTP_CALLS],
  http2: [NETWORK, HTTP_CALLS],
  inspector: [NETWORK],
  child_process: [THREADS],
  cluster: [THREADS],
  worker_threads: [THREADS],
  zlib: [THREAD_POOL, /^(?!crc32|.*Sync$)/],
  crypto: [THREAD_POOL, /^(?:pbkdf2|scrypt|hkdf|checkPrime)$/],
}

/** Makes the realm's version of a module. `name` has no `node:`. */
export function createNodeModule(name: string, parts: RealmParts): unknown {
  const { global, loop, require } = parts
  if (name in loop.modules) return loop.modules[name]
  if (name === 'process' || name === 'console') return global[name]
  if (name === 'fs/promises') return Reflect.get(require('', 'fs') as object, 'promises')
  const real = withLocalResults(global, name, process.getBuiltinModule(`node:${name}`) as object)
  if (typeof real === 'function' && name !== 'module') return real
  // The realm gets a copy, so that a library that patches a module affects no other node.
  const copy = {}
  for (const key of Object.keys(real)) forward(copy, real, key)
  const refused = REFUSED[name]
  return Object.assign(copy, refused && refusalsOf(name, real, ...refused), replacedMembers(name, parts))
}

function replacedMembers(name: string, parts: RealmParts): object | undefined {
  const { seeded, require } = parts
  switch (name) {
    case 'fs':
      return fileFunctions(parts)
    case 'os':
      // A seed cannot repeat the machine's load.
      return { uptime: seeded.process.uptime, loadavg: () => [0, 0, 0], freemem: totalmem }
    case 'dns':
      return { promises: require('', 'dns/promises') }
    case 'worker_threads':
      // A seed must give the same result on each of the simulator's threads.
      return { isMainThread: true, threadId: 0, parentPort: null, workerData: null }
    case 'module':
      return {
        createRequire: (file: string | URL) =>
          Object.assign((specifier: string) => require(pathOf(file), specifier), { resolve: createRequire(file).resolve }),
      }
    default:
      return Reflect.get(seeded.modules, name)
  }
}
