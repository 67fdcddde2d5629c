/** Compares the power cut of real servers with a model of synced data, on the real file system. */
import {
  closeSync,
  existsSync,
  fdatasyncSync,
  ftruncateSync,
  linkSync,
  mkdtempSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statfsSync,
  statSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { probeFileSystem } from '../../../../../src/drivers/servers/power-cut/file-system-probe.ts'
import { dropUnsyncedData } from '../../../../../src/drivers/servers/power-cut/unsynced-data.ts'
import { repetitions } from '../../../../depth.ts'
import { run } from '../../../../start.ts'
import { freshFolder } from '../../../built-cli-runner.ts'
import { isOnExt4, untilNotFlushed } from './ext4.ts'

const BLOCK = 4096
const TMPFS = 0x01021994
const EXT4_TRAITS = { preallocatesAppends: false }
const cut = (dir, kept = new Map()) => dropUnsyncedData({ id: 'n1', dir, logFiles: undefined }, kept, EXT4_TRAITS)

/** An open file, with what it holds now, and what a sync has made durable and no later step has changed. */
class ModelFile {
  bytes = Buffer.alloc(0)
  synced = Buffer.alloc(0)
  #writes = 0
  #allocated = 0

  constructor(path) {
    this.fd = openSync(path, 'w+')
  }

  write(at, length) {
    const data = Buffer.alloc(length, 1 + (this.#writes++ % 255))
    writeSync(this.fd, data, 0, length, at)
    this.#grow(at + length)
    data.copy(this.bytes, at)
  }

  preallocate(path, blocks, isSparse, extraBytes = 0) {
    const length = (Math.ceil(this.bytes.length / BLOCK) + blocks) * BLOCK + extraBytes
    if (isSparse) ftruncateSync(this.fd, length)
    else expect(run('fallocate', ['-l', String(length), path]).exitCode).toBe(0)
    if (!isSparse) this.#allocated = length
    this.#grow(length)
  }

  sync() {
    fdatasyncSync(this.fd)
    this.synced = Buffer.from(this.bytes)
  }

  /** Returns the offset of the first synced byte that the cut has removed, or -1. */
  firstLostByte(found) {
    return this.synced.findIndex((synced, at) => {
      // A hole holds no data. It may go with the unsynced writes that reach the end of the file, as the manual says.
      if (found[at] === undefined) return synced !== 0 || at < this.#allocated || this.bytes.at(-1) === 0
      // Any unsynced overwrite may be kept.
      return this.bytes[at] === synced ? found[at] !== synced : synced !== 0 && found[at] === 0
    })
  }

  #grow(length) {
    this.bytes = Buffer.concat([this.bytes], Math.max(length, this.bytes.length))
  }
}

const name = fc.constantFrom('a', 'b', 'c')
const length = fc.oneof(fc.integer({ min: 1, max: 5 * BLOCK }), fc.constantFrom(BLOCK, 2 * BLOCK))
const step = fc.oneof(
  fc.record({ does: fc.constant('append'), name, length }),
  fc.record({ does: fc.constant('write'), name, length, at: fc.nat(12 * BLOCK) }),
  fc.record({ does: fc.constant('sync'), name }),
  fc.record({
    does: fc.constant('preallocate'),
    name,
    blocks: fc.integer({ min: 1, max: 8 }),
    isSparse: fc.boolean(),
    extra: fc.constantFrom(0, 100),
  }),
  fc.record({ does: fc.constant('rename'), name, to: name }),
)

function perform(dir, files, { does, name, ...step }) {
  const path = join(dir, name)
  const file = files.get(name) ?? new ModelFile(path)
  files.set(name, file)
  if (does === 'append') file.write(file.bytes.length, step.length)
  if (does === 'write') file.write(step.at, step.length)
  if (does === 'sync') file.sync()
  if (does === 'preallocate') file.preallocate(path, step.blocks, step.isSparse, step.extra)
  if (does !== 'rename' || step.to === name) return
  renameSync(path, join(dir, step.to))
  if (files.has(step.to)) closeSync(files.get(step.to).fd)
  files.set(step.to, file).delete(name)
}

describe.runIf(isOnExt4())('a power cut on ext4', () => {
  test('is found to work', async () => {
    expect(await probeFileSystem(freshFolder())).toEqual(EXT4_TRAITS)
  })

  test('never removes synced data', { timeout: 600_000 }, async () => {
    let lostBytes = 0
    const property = fc.property(fc.array(step, { minLength: 4, maxLength: 25, size: 'max' }), async (steps) => {
      const dir = freshFolder()
      const files = new Map()
      for (const one of steps) perform(dir, files, one)
      for (const { fd } of files.values()) closeSync(fd)
      lostBytes += await cut(dir)
      for (const [name, file] of files) expect(file.firstLostByte(readFileSync(join(dir, name))), name).toBe(-1)
      rmSync(dir, { recursive: true })
    })
    await fc.assert(property, { numRuns: repetitions(25, 1500) })
    expect(lostBytes).toBeGreaterThan(0)
  })

  test.each([
    ['an append loses its length', (file) => file.write(BLOCK, 5000), 5000, BLOCK],
    ['the rest of a synced block stays', (file) => file.write(100, 100), 0, BLOCK],
    [
      'a preallocated file keeps its length',
      (file, path) => {
        file.preallocate(path, 100, false)
        file.write(BLOCK, 5000)
      },
      2 * BLOCK,
      101 * BLOCK,
    ],
    [
      'an append beyond a preallocated end loses only its own length',
      (file, path) => {
        file.preallocate(path, 2, false)
        file.sync()
        file.write(BLOCK, 2 * BLOCK + 100)
      },
      2 * BLOCK + 100,
      3 * BLOCK,
    ],
    [
      'a file with over a thousand extents loses all of them',
      (file) => {
        for (let block = 2; block <= 2400; block += 2) writeSync(file.fd, 'x', block * BLOCK + BLOCK - 1)
      },
      1200 * BLOCK,
      2401 * BLOCK,
    ],
  ])('%s', async (_, change, lostBytes, size) => {
    const found = await untilNotFlushed(async () => {
      const dir = freshFolder()
      const path = join(dir, 'a\n"log"')
      const file = new ModelFile(path)
      file.write(0, BLOCK)
      file.sync()
      change(file, path)
      closeSync(file.fd)
      const result = { lostBytes: await cut(dir), size: statSync(path).size }
      return result.lostBytes < lostBytes ? null : { ...result, rest: readFileSync(path).subarray(BLOCK).some(Boolean) }
    })
    expect(found).toEqual({ lostBytes, size, rest: false })
  })

  test('cuts a read-only file, which stays read-only', async () => {
    const found = await untilNotFlushed(async () => {
      const path = join(freshFolder(), 'binlog')
      writeFileSync(path, 'unsynced', { mode: 0o400 })
      const lostBytes = await cut(dirname(path))
      return lostBytes === 0 ? null : statSync(path)
    })
    expect([found.size, found.mode & 0o777]).toEqual([0, 0o400])
  })

  test('spares what the lab has written, and files outside the folder', async () => {
    const [dir, outside] = [freshFolder(), freshFolder()]
    const paths = [join(dir, 'config'), join(outside, 'hard'), join(outside, 'soft')]
    for (const path of paths) writeFileSync(path, 'text')
    linkSync(paths[1], join(dir, 'hard'))
    symlinkSync(paths[2], join(dir, 'soft'))
    expect(await cut(dir, new Map([[statSync(paths[0]).ino, 4]]))).toBe(0)
    expect(paths.map((path) => readFileSync(path, 'utf8'))).toEqual(['text', 'text', 'text'])
  })
})

test.runIf(existsSync('/dev/shm') && statfsSync('/dev/shm').type === TMPFS)('the probe refuses tmpfs', async () => {
  const dir = mkdtempSync('/dev/shm/splitbrain-')
  expect(await probeFileSystem(dir).finally(() => rmSync(dir, { recursive: true }))).toContain('FIEMAP')
})
