/** Stand-ins for the parts of Node that reach outside a node. They throw when called, because libraries import more than they use. */
import { Refusal } from '../../user-protocol/protocol-errors.ts'

export const NETWORK =
  'uses the real network. Give the library a transport that calls me.send, me.call or me.connect (docs/guides/libraries.md#calls-connections-and-datagrams)'
export const FILES = 'uses real files. Give the library a storage that keeps its data in me.disk'
export const THREADS = 'needs another thread or process, which would make the simulation nondeterministic. Run the work in the node itself'
export const THREAD_POOL =
  "finishes on one of Node's threads, which would make the simulation nondeterministic. Use a synchronous function instead"
export const OWN_RANDOMNESS =
  "uses OpenSSL's random numbers, which a seed cannot repeat. Use crypto.subtle, an Ed25519 key of generateKeyPairSync, or a fixed value"
export const INTERNALS = "uses Node's internals, which reach outside the simulation. Use a version of the library that does not need them"
export const TERMINAL = 'uses the real terminal. Give the node its input with a message'
export const WHOLE_PROCESS = 'would change the process that all nodes share. Leave this call out in the simulation'
export const EXIT = "would end the lab. To halt this node, write me.assert(false, 'why')"

/** Returns a function that throws. It is no arrow function, so that `new` throws the same error and a class can extend it. */
export function refusal(name: string, why: string): () => never {
  return function refused(): never {
    throw new Refusal(`${name}() ${why}`)
  }
}

/** Returns a refusal for each function of `owner` whose name matches. */
export function refusalsOf(name: string, owner: object, why: string, pattern = /./): Record<string, unknown> {
  const functions = Object.keys(owner).filter((key) => pattern.test(key) && typeof Reflect.get(owner, key) === 'function')
  return Object.fromEntries(functions.map((key) => [key, refusal(`${name}.${key}`, why)]))
}
