/**
 * The first code in the page's worker. It makes the worker resemble a thread of Node, and starts the session from the page's chunks. The
 * simulated computer then loads the same chunks again, as it does in Node.
 */
import './polyfills.ts'
import { Buffer } from 'buffer/index.js'
import type { Members } from '../../simulated-host/platform.ts'
import { PACKAGE_FOLDER } from '../pack/page-content.ts'
import { nodeModule, workerProcess } from './node-modules.ts'
import { nodeTimers } from './node-timers.ts'

/** The build puts these before this file's code. Each chunk takes the globals in `HIDDEN_GLOBALS` from its last argument. */
declare const CHUNKS: Readonly<Record<string, (module: { exports: unknown }, require: unknown, globals: object) => void>>
declare const HIDDEN_GLOBALS: readonly string[]

const chunks: typeof import('../../simulated-lab/built-chunks.ts') = {
  hasChunk: (name) => name in CHUNKS,
  chunkUrl: (name) => new URL(name, `file://${PACKAGE_FOLDER}/dist/`).href,
  runChunk(name, require, globals) {
    const unhidden = Object.keys(globals).find((global) => !HIDDEN_GLOBALS.includes(global))
    if (unhidden !== undefined) throw new Error(`the page's build does not hide the global ${unhidden}`)
    const module = { exports: {} }
    CHUNKS[name.replace('./', '')]?.(module, require, globals)
    return module.exports
  },
}

// Only a page with special headers has shared memory. The threads of a simulated computer need none.
Object.assign(globalThis, nodeTimers, { Buffer, process: workerProcess, global: globalThis, SharedArrayBuffer: ArrayBuffer })
// Ink's layout engine would first fetch its own code from a data URL, which the page's policy forbids.
Object.assign(globalThis, { fetch: undefined })
const ownGlobals: Members = Object.fromEntries(HIDDEN_GLOBALS.map((name) => [name, Reflect.get(globalThis, name)]))

const instances = new Map<string, unknown>([
  ['./chunk-loader.cjs', load],
  ['page:chunks', chunks],
])

function load(path: string): unknown {
  if (!instances.has(path)) instances.set(path, path.startsWith('./') ? chunks.runChunk(path, load, ownGlobals) : nodeModule(path))
  return instances.get(path)
}

Object.assign(load, { meta: { url: chunks.chunkUrl('chunk-loader.cjs') } })
load('./chunk-session.cjs')
