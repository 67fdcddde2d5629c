/** Node's own modules as a realm sees them. */
import { EventEmitter } from 'node:events'
import { refusedMembers } from '../builtin-modules.ts'
import { OS_FOLDERS, THREAD_MEMBERS } from '../virtual-host.ts'
import { withLocalResults } from './local-values.ts'
import { forward, lazyMembers, mixIn } from './members.ts'
import { diagnosticsFunctions } from './node-diagnostics.ts'
import { networkMembers } from './node-network.ts'
import { zlibFunctions } from './node-zlib.ts'
import { fileFunctions, pathOf } from './package-files.ts'
import type { RealmParts } from './realm-parts.ts'
import { webApis, withWebStreams } from './web-apis.ts'
import { isCryptoKey } from './web-crypto/crypto-key.ts'
import { cryptoFunctions } from './web-crypto.ts'

/** Makes the realm's version of a module. `name` has no `node:`. */
export function createNodeModule(name: string, parts: RealmParts): unknown {
  const { global, loop, require } = parts
  if (name === 'stream') return withWebStreams(loop.modules[name] as never, parts)
  if (name === 'stream/promises') return Reflect.get(require('', 'stream') as object, 'promises')
  if (name === 'util')
    return Object.assign(loop.modules[name] as object, refusedMembers(name, process.getBuiltinModule(name)), {
      types: require('', 'util/types'),
    })
  if (name in loop.modules) return loop.modules[name]
  if (name === 'process' || name === 'console') return global[name]
  if (name === 'fs/promises') return Reflect.get(require('', 'fs') as object, 'promises')
  const real = withLocalResults(global, name, process.getBuiltinModule(`node:${name}`) as Record<string, unknown>)
  // The realm gets a copy, so that a library that patches a module affects no other node.
  const copy = name === 'cluster' ? new EventEmitter() : {}
  for (const key of Object.keys(real)) if (!Object.hasOwn(copy, key)) forward(copy, real, key)
  return mixIn(copy, refusedMembers(name, real), networkMembers(name, real, parts), replacedMembers(name, real, parts))
}

function replacedMembers(name: string, real: object, parts: RealmParts): object | undefined {
  const { seeded } = parts
  const web = webApis(parts)
  switch (name) {
    case 'fs':
      return fileFunctions(parts)
    case 'crypto':
      return cryptoFunctions(parts, web.crypto())
    case 'zlib':
      return zlibFunctions(real, parts)
    case 'buffer':
      return lazyMembers(['Blob', 'File'], web.blob)
    case 'stream/web':
      return lazyMembers(Object.keys(real), () => web.streams().classes)
    case 'stream/consumers':
      return lazyMembers(Object.keys(real), () => web.streams().consumers)
    case 'util/types':
      return { isCryptoKey }
    case 'diagnostics_channel':
      return diagnosticsFunctions()
    case 'readline':
    case 'readline/promises':
      return lineReaders(real, parts)
    case 'tty':
      return { isatty: () => false }
    case 'os':
      return { ...withLocalResults(parts.global, name, { ...seeded.modules.os, ...OS_FOLDERS }) }
    case 'worker_threads':
      return mixIn(mainThread(), lazyMembers(['MessageChannel', 'MessagePort', 'BroadcastChannel', 'receiveMessageOnPort'], web.messaging))
    case 'module':
      return { createRequire: (file: string | URL) => parts.createRequire(pathOf(file)) }
    default:
      return Reflect.get(seeded.modules, name)
  }
}

function mainThread(): object {
  const data = new Map<unknown, unknown>()
  return {
    ...THREAD_MEMBERS,
    getEnvironmentData: (key: unknown) => data.get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void data.set(key, value),
  }
}

/** `for await` over the lines needs the realm's `events.on`, since Node's makes promises of the host. */
function lineReaders(real: object, { require }: RealmParts): object {
  function lines(this: EventEmitter): object {
    const { on } = require('', 'events') as typeof EventEmitter
    const events = on(this, 'line', { close: ['close'] } as object)
    const next = (): unknown => events.next().then(({ value, done }) => ({ value: value?.[0], done }))
    return { ...events, next, [Symbol.asyncIterator]: () => ({ ...events, next }) }
  }
  const create: CallableFunction = Reflect.get(real, 'createInterface')
  return { createInterface: (...args: unknown[]) => Object.assign(create(...args), { [Symbol.asyncIterator]: lines }) }
}
