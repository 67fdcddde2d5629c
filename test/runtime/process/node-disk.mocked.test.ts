import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Stream } from '../../../src/protocol/machine.ts'
import { EMPTY_STREAM } from '../../../src/runtime/node/host-interface.ts'
import { decodeSyncMark, encodeSyncMark } from '../../../src/runtime/node/wal/format.ts'
import { recoverStream } from '../../../src/runtime/node/wal/recovery.ts'
import { WalWriter } from '../../../src/runtime/node/wal/writer.ts'
import { NodeDisk } from '../../../src/runtime/process/disk/node-disk.ts'
import { StreamFile } from '../../../src/runtime/process/disk/wal-stream-files.ts'
import { type DiskFault, NO_DISK_FAULT, type SyncMode } from '../../../src/runtime/process/ipc-messages.ts'
import { deferred } from '../../../src/util/deferred.ts'
import { RunClock } from '../../../src/util/io/run-clock.ts'
import { until } from '../../wait.ts'
import { crc32, text } from '../node/support.ts'

/** The most bytes that one call reads or writes. The system may transfer fewer than it was asked for. */
const transfer = vi.hoisted(() => ({ maxBytes: Number.POSITIVE_INFINITY }))
vi.mock('node:fs', async (importOriginal) => {
  const fs = await importOriginal<typeof import('node:fs')>()
  const shortened = (call: (...args: never[]) => number) => (fd: number, bytes: Uint8Array, at: number, length: number, position: number) =>
    Reflect.apply(call, fs, [fd, bytes, at, Math.min(length, transfer.maxBytes), position])
  return { ...fs, readSync: shortened(fs.readSync), writeSync: shortened(fs.writeSync) }
})

const FRESH = recoverStream('log', EMPTY_STREAM, crc32)

let dataDir = ''
let open: NodeDisk[] = []
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'splitbrain-disk-'))
})
afterEach(() => {
  transfer.maxBytes = Number.POSITIVE_INFINITY
  vi.useRealTimers()
  vi.restoreAllMocks()
  for (const disk of open) disk.stop()
  open = []
  rmSync(dataDir, { recursive: true, force: true })
})

/** Creates an empty disk, and the two write-ahead log writers that a node core would use with it. */
function makeDisk(sync: SyncMode, fault: DiskFault = NO_DISK_FAULT, segmentBytes?: number) {
  const stored: string[] = []
  const failures: string[] = []
  const streams: Record<Stream, WalWriter> = {
    log: new WalWriter('log', FRESH, crc32, segmentBytes),
    bulk: new WalWriter('bulk', FRESH, crc32, segmentBytes),
  }
  const disk = new NodeDisk({
    dataDir,
    sync,
    fault,
    onStored: (stream, upTo) => {
      stored.push(`${stream} ${upTo}`)
      streams[stream].stored(upTo)
    },
    onFailure: (failure) => failures.push(failure.message),
  })
  open.push(disk)
  disk.read()
  disk.finishRecovery({ log: 0, bulk: 0 }, { log: encodeSyncMark(0, crc32), bulk: encodeSyncMark(0, crc32) })
  const next = (stream: Stream): void => {
    const before = streams[stream].takeDropOffset()
    if (before !== null) disk.drop({ stream, before })
    const batch = streams[stream].nextWrite()
    if (batch !== null) disk.startWrite(batch)
  }
  const write = (stream: Stream, record: string): void => {
    streams[stream].append(text(record))
    next(stream)
  }
  const compact = (stream: Stream, upTo: number): void => {
    streams[stream].compact(upTo)
    next(stream)
  }
  return { disk, stored, failures, write, compact, next }
}

function mark(stream: Stream): number | null {
  return decodeSyncMark(readFileSync(join(dataDir, `${stream}.mark`)), crc32)
}

function size(stream: Stream): number {
  return readFileSync(join(dataDir, stream)).length
}

/** Lets a test advance the run clock's intervals. Timeouts stay real, since the test waits for real files with them. */
function fakeIntervals(): void {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] })
  vi.spyOn(RunClock.prototype, 'every').mockImplementationOnce((ms, onDue) => {
    const timer = setInterval(onDue, ms)
    return () => clearInterval(timer)
  })
}

describe('a disk', () => {
  it('in never mode, acknowledges on write; the sync mark advances at the next lazy sync', async () => {
    fakeIntervals()
    const { disk, stored, write } = makeDisk('never')
    write('log', 'one')
    write('log', 'two')
    expect(stored).toEqual(['log 1', 'log 2'])
    vi.advanceTimersByTime(4_999)
    expect({ mark: mark('log'), syncs: disk.syncs }).toEqual({ mark: 0, syncs: 0 })
    vi.advanceTimersByTime(1)
    await until('the mark', () => mark('log') === size('log'))
    vi.advanceTimersByTime(20_000)
    expect(disk.syncs).toBe(1)
  })

  it('keeps a slow bulk stream from delaying the log', async () => {
    const { stored, write } = makeDisk('always')
    const synced = deferred<void>()
    vi.spyOn(StreamFile.prototype, 'sync').mockImplementationOnce(() => synced.promise)
    write('bulk', 'a snapshot')
    await until('the sync', () => vi.mocked(StreamFile.prototype.sync).mock.calls.length === 1)
    write('log', 'a vote')
    await until('the vote', () => stored.length === 1)
    synced.resolve()
    await until('both', () => stored.length === 2)
    expect(stored).toEqual(['log 1', 'bulk 1'])
  })

  it('clearing a slow-disk fault takes effect at once, also for a sync already delayed', async () => {
    const { disk, stored, write } = makeDisk('always', { ...NO_DISK_FAULT, slowMs: 600_000 })
    write('log', 'one')
    disk.setFault({ ...NO_DISK_FAULT, slowMs: 500_000 })
    disk.setFault(NO_DISK_FAULT)
    await until('it', () => stored.length === 1)
  })

  it('in batch mode, spaces out the syncs of a stream so that writes can share one', async () => {
    const { disk, stored, write } = makeDisk('batch', { ...NO_DISK_FAULT, slowMs: 0 })
    const started = performance.now()
    for (let n = 1; n <= 4; n++) {
      write('log', `record ${n}`)
      await until('it', () => stored.length === n)
    }
    expect(performance.now() - started).toBeGreaterThanOrEqual(25)
    expect(disk.syncs).toBe(4)
  })

  it('never retries a failed sync and stores nothing after it', async () => {
    const { disk, stored, failures, write } = makeDisk('always', { ...NO_DISK_FAULT, fail: true })
    write('log', 'one')
    await until('the failure', () => failures.length === 1)
    disk.setFault(NO_DISK_FAULT)
    write('bulk', 'two')
    expect({ stored, failures, mark: mark('log'), bulk: size('bulk') }).toEqual({
      stored: [],
      failures: [expect.stringContaining('EIO')],
      mark: 0,
      bulk: 0,
    })
  })

  it('a full disk rejects a write with ENOSPC before writing any byte', async () => {
    const { failures, stored, write } = makeDisk('never', { ...NO_DISK_FAULT, full: true })
    write('log', 'one')
    await until('the failure', () => failures.length === 1)
    expect(failures[0]).toContain('ENOSPC')
    expect({ stored, size: size('log') }).toEqual({ stored: [], size: 0 })
  })
})

describe('a segmented WAL', () => {
  const files = (): string[] => readdirSync(dataDir).filter((name) => /^log(\.\d+)?$/.test(name))

  async function fill(sync: SyncMode) {
    const made = makeDisk(sync, NO_DISK_FAULT, 100)
    for (let n = 1; n <= 8; n++) {
      made.write('log', `record ${n}`)
      await until('it', () => made.stored.length === n)
    }
    expect(files()).toEqual(['log', 'log.120', 'log.240'])
    made.compact('log', 7)
    await until('the notice', () => made.stored.length === 9)
    made.next('log')
    return made
  }

  it('deletes obsolete segments, and a later incarnation reads the rest', async () => {
    const { disk } = await fill('always')
    await until('the files to go', () => files().length === 1)
    await until('its size to follow', () => disk.bytes === statSync(join(dataDir, 'log.240')).size)
    disk.stop()
    const reopen = () => {
      const again = new NodeDisk({ dataDir, sync: 'always', fault: NO_DISK_FAULT, onStored: () => {}, onFailure: () => {} })
      open.push(again)
      return recoverStream('log', again.read().log, crc32)
    }
    const { records, length } = reopen()
    expect(records.map((record) => new TextDecoder().decode(record))).toEqual(['record 7', 'record 8'])
    expect(length).toBe(mark('log'))
    rmSync(join(dataDir, 'log.240'))
    expect(reopen).toThrow(/ends below the synced length/)
  })

  it('in never mode, keeps obsolete segments until their replacement is synced', async () => {
    fakeIntervals()
    await fill('never')
    await pause(50)
    expect(files()).toHaveLength(3)
    vi.advanceTimersByTime(5_000)
    await until('the files to go', () => files().length === 1)
    expect(mark('log')).toBeGreaterThan(240)
  })
})

it('completes short writes and reads', async () => {
  transfer.maxBytes = 13
  const { disk, stored, write } = makeDisk('always')
  write('bulk', 'the first record')
  await until('the first sync', () => stored.length === 1)
  write('bulk', 'the second record')
  await until('the second sync', () => stored.length === 2)
  const { records, length } = recoverStream('bulk', disk.read().bulk, crc32)
  expect(records.map((record) => Buffer.from(record).toString())).toEqual(['the first record', 'the second record'])
  expect(mark('bulk')).toBe(length)
})

it('neither marks nor reports a sync that ends after the other stream has failed', async () => {
  const { disk, stored, failures, write } = makeDisk('always')
  write('log', 'first')
  await until('the first sync', () => stored.length === 1)
  const marked = mark('log')
  const synced = deferred<void>()
  const sync = vi.spyOn(StreamFile.prototype, 'sync').mockReturnValue(synced.promise)
  write('log', 'second')
  await until('the second sync', () => sync.mock.calls.length === 1)
  disk.setFault({ ...NO_DISK_FAULT, full: true })
  write('bulk', 'refused')
  await until('the failure', () => failures.length === 1)
  synced.resolve()
  await new Promise(setImmediate)
  expect([stored, mark('log')]).toEqual([['log 1'], marked])
})
