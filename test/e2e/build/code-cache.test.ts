/** Tests converted chunks, the chunk loader and its code cache on a small build, in real Node processes. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { buildSync } from 'esbuild'
import { afterAll, beforeAll, expect, it } from 'vitest'
import { convertChunks } from '../../../src/build/commonjs-chunks.mjs'

const buildSources = join(import.meta.dirname, '../../../src/build')
const folder = mkdtempSync(join(tmpdir(), 'code cache '))
const chunk = join(folder, 'chunk-word.cjs')

const SOURCES = {
  'main.mjs': 'import{word,later}from"./chunk-word.mjs";console.log(word(),(await later()).sameWord===word);',
  'chunk-word.mjs': 'const word=()=>"old",later=()=>import("./chunk-importer.mjs");export{word,later};',
  'chunk-importer.mjs': 'import{sameWord}from"./chunk-await.mjs";export{sameWord};',
  'chunk-await.mjs': 'import{word}from"./chunk-word.mjs";const sameWord=await word;export{sameWord};',
}

/** Prints for each compiled chunk whether V8 accepted cached data. */
const REPORT_CACHE_USE = `const vm = require('node:vm')
vm.Script = class extends vm.Script {
  constructor(...args) {
    super(...args)
    console.log(this.cachedDataRejected === false ? 'cached' : 'compiled')
  }
}`

function node(...args: string[]): string {
  return execFileSync(process.execPath, args, { cwd: folder, encoding: 'utf8', env: {} })
}

const runMain = (...flags: string[]): string => node(...flags, '--require', './report.cjs', 'main.mjs')

let cacheEntry: string
let validEntry: Buffer
let validChunk: string

beforeAll(() => {
  for (const [name, source] of Object.entries(SOURCES)) writeFileSync(join(folder, name), source)
  writeFileSync(join(folder, 'report.cjs'), REPORT_CACHE_USE)
  buildSync({
    entryPoints: [join(buildSources, 'chunk-loader.cjs')],
    outfile: join(folder, 'chunk-loader.cjs'),
    bundle: true,
    platform: 'node',
  })
  convertChunks(
    Object.keys(SOURCES).map((name) => join(folder, name)),
    (file) => file.endsWith('main.mjs'),
  )
  node('-e', 'require("./chunk-loader.cjs").writeBuiltCache()')
  cacheEntry = join(folder, 'code-cache', ...readdirSync(join(folder, 'code-cache')), 'chunk-word.cjs.bin')
  validEntry = readFileSync(cacheEntry)
  validChunk = readFileSync(chunk, 'utf8')
})

afterAll(() => rmSync(folder, { recursive: true }))

/** Puts the given cache entry (null for none) and the given source of the chunk in place. */
function install(entry: Buffer | null, source = validChunk): void {
  if (entry === null) rmSync(cacheEntry, { force: true })
  else writeFileSync(cacheEntry, entry)
  writeFileSync(chunk, source)
}

it('keeps a chunk as an ES module if it has a top-level await or imports such a chunk', () => {
  const esModules = readdirSync(folder).filter((name) => name.endsWith('.mjs'))
  expect(esModules.sort()).toEqual(['chunk-await.mjs', 'chunk-importer.mjs', 'main.mjs'])
})

it('runs a chunk once, from the cache, and lets it import an ES module', () => {
  install(validEntry)
  expect(runMain()).toBe('cached\nold true\n')
})

it.each([
  ['missing', () => null],
  ['empty', () => Buffer.alloc(0)],
  ['damaged', () => Buffer.from(validEntry).fill(0xff, validEntry.length >> 1)],
])('compiles the source if the cache entry is %s', (_, entry) => {
  install(entry())
  expect(runMain()).toBe('compiled\nold true\n')
})

it('ignores the cache of a different source of the same length', () => {
  install(validEntry, validChunk.replace('"old"', '"new"'))
  expect(runMain()).toBe('compiled\nnew true\n')
})

it("uses Node's own loader when source maps are on", () => {
  install(validEntry)
  expect(runMain('--enable-source-maps')).toBe('old true\n')
})
