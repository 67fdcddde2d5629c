/** Compares the page's files in memory with `node:fs`, on random sequences of calls. */
import * as realFs from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { createMemoryFiles } from '../../src/browser-lab/runtime/memory-files.ts'
import { repetitions } from '../depth.ts'
import { quickOr } from '../quick-tier.ts'

const path = fc.constantFrom('a', 'b', 'a/x', 'a/y', 'b/x', 'a/x/z')
const handle = fc.nat(2)
const position = fc.option(fc.nat(40))
const text = fc.constantFrom('', 'x', 'größe', '0123456789'.repeat(3))

const call = fc.oneof(
  fc.tuple(fc.constantFrom('mkdir', 'mkdirs', 'rm', 'rmAll', 'list', 'readFile', 'stat', 'exists', 'unlink'), path),
  fc.tuple(fc.constantFrom('writeFile', 'appendFile'), path, text),
  fc.tuple(fc.constantFrom('rename', 'copy'), path, path),
  fc.tuple(fc.constant('open'), path, fc.constantFrom('r+', 'w+', 'wx+', 'a+')),
  fc.tuple(fc.constantFrom('write', 'writeBytes'), handle, text, position),
  fc.tuple(fc.constant('read'), handle, fc.integer({ min: 1, max: 50 }), position),
  fc.tuple(fc.constant('truncate'), handle, fc.nat(60)),
)

/** Returns the result of each call. Systems differ in the codes of some errors, so only those that the lab tells apart are kept. */
function perform(fs, root: string, calls): unknown[] {
  const fds: number[] = []
  const at = (name: string): string => join(root, name)
  const actions = {
    mkdir: (name) => void fs.mkdirSync(at(name)),
    mkdirs: (name) => void fs.mkdirSync(at(name), { recursive: true }),
    rm: (name) => fs.rmSync(at(name)),
    rmAll: (name) => fs.existsSync(at(name)) && fs.rmSync(at(name), { recursive: true, force: true }),
    unlink: (name) => fs.unlinkSync(at(name)),
    list: (name) => fs.readdirSync(at(name), { withFileTypes: true }).map((entry) => [entry.name, entry.isDirectory()]),
    readFile: (name) => fs.readFileSync(at(name), 'latin1'),
    stat: (name) => fs.statSync(at(name)).isFile() && fs.statSync(at(name)).size,
    exists: (name) => fs.existsSync(at(name)),
    writeFile: (name, data) => fs.writeFileSync(at(name), data),
    appendFile: (name, data) => fs.appendFileSync(at(name), data),
    rename: (from, to) => fs.renameSync(at(from), at(to)),
    copy: (from, to) => fs.statSync(at(from)).isFile() && fs.copyFileSync(at(from), at(to)),
    open: (name, flags) => fds.push(fs.openSync(at(name), flags)),
    write: (index, data, where) => fds[index] && fs.writeSync(fds[index], data, where),
    writeBytes: (index, data, where) => fds[index] && fs.writeSync(fds[index], Buffer.from(`.${data}.`), 1, data.length, where),
    read(index, length, where) {
      const bytes = Buffer.alloc(length)
      return fds[index] && bytes.toString('latin1', 0, fs.readSync(fds[index], bytes, 0, length, where))
    },
    truncate: (index, size) => fds[index] && fs.ftruncateSync(fds[index], size),
  }
  const results = calls.map(([name, ...args]) => {
    try {
      return actions[name](...args)
    } catch ({ code }) {
      return { failed: name !== 'rename' && ['ENOENT', 'EEXIST'].includes(code) ? code : true }
    }
  })
  for (const fd of fds) fs.closeSync(fd)
  return results
}

// macOS writes at the given position even in append mode.
it.runIf(process.platform === 'linux')('gives the results and the errors of node:fs', async () => {
  const property = fc.property(fc.array(call, { minLength: 10, maxLength: 60 }), (calls) => {
    const root = realFs.mkdtempSync(join(tmpdir(), 'splitbrain-files-'))
    expect(perform(createMemoryFiles('/').fs, '/', calls)).toEqual(perform(realFs, root, calls))
    realFs.rmSync(root, { recursive: true })
  })
  await fc.assert(property, { numRuns: repetitions(quickOr(40, 200), 3_000) })
})

it('counts the memory of the files that still exist, and discards what nobody reads', () => {
  const { fs, usedBytes } = createMemoryFiles('/', ['events'])
  fs.mkdirSync('run')
  fs.writeFileSync('run/events', new Uint8Array(50))
  fs.writeFileSync('run/log', new Uint8Array(1_000))
  expect(usedBytes()).toBe(1_000)
  fs.rmSync('run', { recursive: true })
  expect(usedBytes()).toBe(0)
})
