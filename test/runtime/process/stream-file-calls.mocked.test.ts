/** Watches the system calls of a log stream on a real disk, since a missing fsync or close changes no file's content. */
import { closeSync, fdatasyncSync, fsyncSync, mkdtempSync, openSync, readSync, rmSync, writeFileSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { crc32 } from 'node:zlib'
import { beforeEach, expect, test, vi } from 'vitest'
import { encodeSyncMark } from '../../../src/runtime/node/wal/format.ts'
import { StreamFile } from '../../../src/runtime/process/disk/wal-stream-files.ts'
import { MIN_FILLED_LOG_BYTES } from '../../../src/runtime/process/disk/zero-fill.ts'

vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>()
  const watched = {
    openSync: vi.fn(fs.openSync),
    closeSync: vi.fn(fs.closeSync),
    readSync: vi.fn(fs.readSync),
    writeSync: vi.fn(fs.writeSync),
  }
  return {
    ...fs,
    ...watched,
    fsyncSync: vi.fn(),
    fdatasyncSync: vi.fn(),
    fdatasync: (_fd: number, done: (error: null) => void) => done(null),
  }
})

let dataDir = ''
/** The names of the open files by descriptor, and the names of the synced ones in order. The data folder is `.`. */
const open = new Map<number, string>()
let synced: string[] = []

beforeEach(async () => {
  const fs = await vi.importActual<typeof import('node:fs')>('node:fs')
  dataDir = mkdtempSync(join(tmpdir(), 'splitbrain-disk-'))
  open.clear()
  synced = []
  vi.mocked(openSync).mockImplementation((path, flags, mode) => {
    const fd = fs.openSync(path, flags, mode)
    open.set(fd, path === dataDir ? '.' : basename(String(path)))
    return fd
  })
  vi.mocked(closeSync).mockImplementation((fd) => {
    open.delete(fd)
    fs.closeSync(fd)
  })
  for (const sync of [fsyncSync, fdatasyncSync]) vi.mocked(sync).mockImplementation((fd) => void synced.push(open.get(fd) ?? ''))
})

/** Leaves segments of ten bytes at these offsets, and a sync mark, as an earlier process would. */
function leave(offsets: readonly number[], markedLength: number): void {
  for (const offset of offsets) writeFileSync(join(dataDir, offset === 0 ? 'log' : `log.${offset}`), new Uint8Array(10).fill(1))
  writeFileSync(join(dataDir, 'log.mark'), encodeSyncMark(markedLength, crc32))
}

test.each([
  [[0], 10, []],
  [[0], 9, ['log', '.']],
  [[0, 10], 10, ['log.10', '.']],
  [[0, 10], 5, ['log', 'log.10', '.']],
  [[10], 20, ['.']],
  [[10, 20], 20, ['log.20', '.']],
])('recovery of the segments %j, synced up to %i, syncs what a power cut could still undo: %j', (offsets, markedLength, expected) => {
  leave(offsets, markedLength)
  const file = new StreamFile(dataDir, 'log', false)
  file.read()
  const length = Math.max(...offsets) + 10
  file.finishRecovery(length, encodeSyncMark(length, crc32))
  expect(synced).toEqual(expected)
})

test.each([[[]], [['log']], [['log.mark']], [['log', 'log.mark']]])(
  'a start without %j asks for a sync of the folder if it creates a file',
  (missing) => {
    leave([0], 0)
    for (const name of missing) rmSync(join(dataDir, name))
    expect(new StreamFile(dataDir, 'log', false).created).toBe(missing.length > 0)
  },
)

test.each([1, 2, 3])('after a sync of %i segments, only the last one and the mark stay open', async (count) => {
  const file = new StreamFile(dataDir, 'log', false)
  for (let offset = 0; offset < count * 10; offset += 10) file.append({ segment: offset, offset, bytes: new Uint8Array(10) })
  await file.sync(false)
  expect([...open.values()]).toEqual(['log.mark', count === 1 ? 'log' : `log.${count * 10 - 10}`])
})

test('an append that only replaces zeros is one write', () => {
  const file = new StreamFile(dataDir, 'log', true)
  file.append({ segment: 0, offset: 0, bytes: new Uint8Array(MIN_FILLED_LOG_BYTES) })
  file.append({ segment: 0, offset: file.length, bytes: new Uint8Array(10) })
  vi.mocked(writeSync).mockClear()
  file.append({ segment: 0, offset: file.length, bytes: new Uint8Array(10) })
  expect(writeSync).toHaveBeenCalledTimes(1)
})

test('a file that ends earlier than its size said is read up to there', () => {
  leave([0], 10)
  const file = new StreamFile(dataDir, 'log', false)
  vi.mocked(readSync).mockReturnValueOnce(0)
  expect(file.read().mark).toBeNull()
})
