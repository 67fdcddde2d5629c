/** Tests the code cache that a build without its own keeps in the user's state folder, on a small build, in real Node processes. */
import { spawnSync } from 'node:child_process'
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest'

const buildSources = join(import.meta.dirname, '../../../src/build')
const folder = mkdtempSync(join(tmpdir(), 'user code cache '))
const state = join(folder, 'state')
const caches = join(state, 'splitbrain', 'code-cache')

const SOURCES = {
  // Prints whether V8 accepted cached data for the first chunk, and exits with the code that is its argument.
  'main.cjs': `const vm = require('node:vm')
    let isCached
    vm.Script = class extends vm.Script {
      constructor(...args) {
        super(...args)
        if (args[0] !== '') isCached ??= this.cachedDataRejected === false
      }
    }
    console.log(require('./cli.cjs').word(), isCached ? 'cached' : 'compiled')
    if (process.env.V8_FLAG) require('node:v8').setFlagsFromString(process.env.V8_FLAG)
    process.exit(Number(process.argv[2]))`,
  'chunk-cli.cjs': 'module.exports={word:()=>"hello"}',
  'chunk-node-raft.cjs': 'require("./chunk-SHARED1.cjs")',
  'chunk-SHARED1.cjs': 'module.exports={}',
  'chunk-unused.cjs': 'module.exports={}',
}

function runCli({ exitCode = 0, env = {} } = {}): string {
  const options = { cwd: folder, encoding: 'utf8', env: { XDG_STATE_HOME: state, ...env } } as const
  const { status, stdout, stderr } = spawnSync(process.execPath, ['main.cjs', String(exitCode)], options)
  expect({ status, stderr }).toEqual({ status: exitCode, stderr: '' })
  return stdout.trim()
}

/** Runs the program once, and returns the folder of the cache that it wrote. */
function fillCache(): string {
  expect(runCli()).toBe('hello compiled')
  return join(caches, ...readdirSync(caches))
}

beforeAll(() => {
  for (const [name, source] of Object.entries(SOURCES)) writeFileSync(join(folder, name), source)
  copyFileSync(join(buildSources, 'cli-entry.cjs'), join(folder, 'cli.cjs'))
  buildSync({
    entryPoints: [join(buildSources, 'chunk-loader.cjs')],
    outfile: join(folder, 'chunk-loader.cjs'),
    bundle: true,
    platform: 'node',
  })
})
beforeEach(() => rmSync(state, { recursive: true, force: true }))
afterAll(() => rmSync(folder, { recursive: true }))

it("writes no cache after a command has changed one of V8's flags, since later runs would reject it", () => {
  runCli({ env: { V8_FLAG: '--max-inlined-bytecode-size-cumulative=150' } })
  expect(existsSync(caches)).toBe(false)
})

it('caches the chunks that the command used and those of node processes, and uses them in the next run', () => {
  expect(readdirSync(fillCache()).sort()).toEqual(['chunk-SHARED1.cjs.bin', 'chunk-cli.cjs.bin', 'chunk-node-raft.cjs.bin'])
  expect(runCli()).toBe('hello cached')
})

it('ignores and replaces an entry with one flipped bit', () => {
  const entry = join(fillCache(), 'chunk-cli.cjs.bin')
  const bytes = readFileSync(entry)
  bytes.writeUInt8(bytes.readUInt8(bytes.length >> 1) ^ 1, bytes.length >> 1)
  writeFileSync(entry, bytes)
  expect([runCli(), runCli()]).toEqual(['hello compiled', 'hello cached'])
})

it('does not run code from a folder that other users can write to', () => {
  chmodSync(fillCache(), 0o777)
  expect(runCli()).toBe('hello compiled')
})

it('runs normally if the state folder cannot be created', () => {
  writeFileSync(state, 'a file, not a folder')
  expect(runCli()).toBe('hello compiled')
})

it.each([
  ['the command failed', { exitCode: 1 }],
  ['Node runs with flags', { env: { NODE_OPTIONS: '--max-old-space-size=500' } }],
])('writes nothing if %s', (_, options) => {
  runCli(options)
  expect(existsSync(state)).toBe(false)
})

it('keeps only the three newest caches of other builds', () => {
  for (const second of [3, 1, 5, 2, 4]) {
    mkdirSync(join(caches, `other-${second}`), { recursive: true })
    utimesSync(join(caches, `other-${second}`), second, second)
  }
  runCli()
  expect(readdirSync(caches).sort()).toEqual(['other-3', 'other-4', 'other-5', expect.stringContaining(process.version)])
})
