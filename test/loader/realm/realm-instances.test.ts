import { describe, expect, it } from 'vitest'
import { compileProtocol } from '../../../src/loader/compile-with-imports.ts'
import { Printer } from '../../../src/loader/console-capture.ts'
import { RealmInstances } from '../../../src/loader/realm/realm-instances.ts'
import { callExplained } from '../../../src/user-protocol/protocol-errors.ts'
import { folderWith } from '../protocol-files.ts'

const SOURCES = { random: () => 0.25, nowMs: () => 7, wallMs: () => 1000 }
/** A WebAssembly module whose function `f` returns 42. */
const WASM = Buffer.from('0061736d010000000105016000017f03020100070501016600000a06010400412a0b', 'hex')
const MAIN = `import { run } from 'lib'
export let result
export async function step() { result = await run() }`

/** Returns a function that opens a new realm, and calls the export `run` of the library in one step. */
function library(code: string): () => unknown {
  const folder = folderWith({
    'main.js': MAIN,
    'node_modules/lib/index.js': code,
    'node_modules/lib/other.js': 'exports.now = Date.now()',
    'node_modules/lib/waits.mjs': 'await new Promise(() => {})',
    'node_modules/lib/one.mjs': 'export default await 1',
    'node_modules/lib/two.mjs': "import one from './one.mjs'; export const two = one + await 1",
    'node_modules/lib/addon.node': '',
    'node_modules/lib/f.wasm': WASM,
  })
  const { path, compiled } = compileProtocol('main.js', folder, [])
  const instances = new RealmInstances(path, JSON.parse(compiled), new Printer())
  return () => {
    const { host, exported } = instances.open(path, SOURCES)
    const main = exported as { step(): void; result: unknown }
    callExplained('in n1', (step) => host.loop.run(step), main.step)
    return main.result
  }
}

describe('a realm', () => {
  it('starts with fresh modules, globals and built-in objects', () => {
    const owners = "[exports, globalThis, Array.prototype, process.env, require('os')]"
    const run = library(`exports.run = () => ${owners}.map((one) => one.count = (one.count ?? 0) + 1).join('')`)
    expect([run(), run()]).toEqual(['11111', '11111'])
  })

  it.each([
    ['Math.random() + Date.now() + performance.now()', 1007.25],
    ["(await import('./two.mjs')).two", 2],
    ["require('./oth' + 'er').now", 1000],
    ["(await import('./other.js')).default.now", 1000],
    ["Buffer.from('a') instanceof Uint8Array && Buffer.from('a').buffer instanceof ArrayBuffer", true],
    ["new TextEncoder().encode('a').constructor === Uint8Array", true],
    ["Buffer.from('a') instanceof class extends Object {}", false],
    ['structuredClone(new Map([[1, [{}]]])).get(1)[0].constructor === Object', true],
    ["new Uint8Array(await crypto.subtle.digest('SHA-256', Buffer.from('abc')))[0]", 0xba],
    ["(await WebAssembly.instantiate(await require('fs/promises').readFile(__dirname + '/f.wasm'))).instance.exports.f()", 42],
  ])('evaluates %s', (code, expected) => {
    expect(library(`exports.run = async () => ${code}`)()).toBe(expected)
  })

  it('keeps a tag on a shared class to itself', () => {
    const run = library(
      "Object.defineProperty(Uint8Array, 'tag', { value: (Uint8Array.tag ?? 0) + 1 }); exports.run = () => Uint8Array.tag",
    )
    expect([run(), run(), 'tag' in Uint8Array]).toEqual([1, 1, false])
  })

  it('runs an ES module that declares the variables of CommonJS', () => {
    const run = library(`import { createRequire } from 'node:module'
      const require = createRequire(import.meta.url), __dirname = 1
      export { require }
      export const run = () => ({ require }).require('./other.js').now + __dirname`)
    expect(run()).toBe(1001)
  })

  it.each([
    ["require('net').createServer().listen(0, '127.0.0.1')", 'net.Server.listen() uses the real network'],
    ["require('fs').writeFileSync(__dirname + '/x', '')", 'fs.writeFileSync() uses real files'],
    ["require('fs').readFileSync(__dirname + '/../../main.js')", 'fs.readFileSync() uses real files'],
    ["new (require('worker_threads').Worker)(__filename)", 'worker_threads.Worker() needs another thread'],
    ["require('zlib').createGzip().params(1, 0)", "zlib.Gzip.params() finishes on one of Node's threads"],
    ["require('./addon.node')", 'is native code'],
    ["require('./waits.mjs')", 'has a top-level await'],
    ["require('absent')", "Cannot find module 'absent'"],
    ['null.x', 'main.js:3: in n1: TypeError'],
  ])("reports %s with the library's line", (code, message) => {
    const run = library(`exports.run = () =>\n${code}`)
    expect(run).toThrow(message)
    expect(run).toThrow('(at lib/index.js:2)')
  })
})
