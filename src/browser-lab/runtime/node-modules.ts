/** Node's modules in a web worker, as far as the lab and its screen use them. A member that is left out is undefined. */

import { sha256 } from '@noble/hashes/sha2.js'
import { Buffer } from 'buffer/index.js'
import { dequal } from 'dequal'
import { EventEmitter } from 'events/events.js'
import { deflateSync, inflateSync } from 'fflate'
import path from 'path-browserify'
import type { Members } from '../../simulated-host/platform.ts'
import { portableCrc32 } from '../../util/portable-crc32.ts'
import { PACKAGE_FOLDER } from '../pack/page-content.ts'
import { Histogram } from './histogram.ts'
import { createMemoryFiles } from './memory-files.ts'

// Only `report` and `replay` read a run's events, which would be most of its memory.
const { fs, usedBytes } = createMemoryFiles(PACKAGE_FOLDER, ['events.jsonl'])

export const workerProcess = Object.assign(new EventEmitter(), {
  env: {},
  argv: [],
  pid: 1,
  platform: 'browser',
  arch: 'none',
  version: 'none',
  versions: {},
  execPath: '/node',
  cwd: () => PACKAGE_FOLDER,
  kill: () => true,
  stderr: { write: (text: string) => console.error(text) },
  // A worker cannot measure its heap. The files are what grows with a run.
  memoryUsage: { rss: usedBytes },
  getBuiltinModule: nodeModule,
})

function isUtf8(bytes: Uint8Array): boolean {
  try {
    new TextDecoder('utf-8', { fatal: true }).decode(bytes)
    return true
  } catch {
    return false
  }
}

function createHash(algorithm: string) {
  if (algorithm !== 'sha256') throw new Error(`the page has no ${algorithm}`)
  const hash = sha256.create()
  return {
    update(data: string | Uint8Array) {
      hash.update(typeof data === 'string' ? Buffer.from(data) : data)
      return this
    },
    digest: (encoding: 'hex') => Buffer.from(hash.digest()).toString(encoding),
  }
}

/** The part of `events.on` that a thread's loop over its messages needs. */
async function* on(emitter: EventEmitter, name: string): AsyncGenerator<unknown[]> {
  const unread: unknown[][] = []
  let wake = (): void => {}
  emitter.on(name, (...args: unknown[]) => {
    unread.push(args)
    wake()
  })
  for (;;) {
    if (unread.length === 0)
      await new Promise<void>((resolve) => {
        wake = resolve
      })
    yield unread.shift() as unknown[]
  }
}

/** Ink needs streams to exist, but is given none that carries data. */
class Stream extends EventEmitter {}

const MODULES: Readonly<Record<string, object>> = {
  buffer: { Buffer, isUtf8 },
  crypto: { createHash, randomBytes: (count: number) => Buffer.from(crypto.getRandomValues(new Uint8Array(count))) },
  events: Object.assign(EventEmitter, { on, setMaxListeners: () => {} }),
  fs,
  module: { builtinModules: [], createRequire: () => nodeModule },
  os: { constants: { signals: { SIGKILL: 9, SIGTERM: 15 } }, homedir: () => '/home', tmpdir: () => '/tmp', hostname: () => 'browser' },
  path: { ...path, posix: path },
  perf_hooks: { createHistogram: () => new Histogram() },
  process: workerProcess,
  stream: { Stream, PassThrough: Stream },
  url: { fileURLToPath: (url: string | URL) => decodeURIComponent(new URL(url).pathname) },
  util: { isDeepStrictEqual: dequal, getSystemErrorMap: () => new Map() },
  // A lab forces a collection only to keep its memory figure honest, and a simulated computer shows none.
  vm: { runInNewContext: () => undefined },
  // The history compresses its pages only in memory, so any format will do.
  zlib: {
    constants: {},
    crc32: portableCrc32,
    brotliCompressSync: (bytes: Uint8Array) => deflateSync(bytes, { level: 1 }),
    brotliDecompressSync: (bytes: Uint8Array) => Buffer.from(inflateSync(bytes)),
  },
}

export function nodeModule(name: string): Members {
  return (MODULES[name.replace(/^node:/, '')] ?? {}) as Members
}
