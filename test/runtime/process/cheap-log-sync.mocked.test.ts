import { fdatasync, fdatasyncSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync, writeSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { crc32 } from 'node:zlib'
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Stream } from '../../../src/protocol/machine.ts'
import { encodeSyncMark } from '../../../src/runtime/node/wal/format.ts'
import { recoverStream } from '../../../src/runtime/node/wal/recovery.ts'
import { SEGMENT_BYTES } from '../../../src/runtime/node/wal/segment-index.ts'
import { WalWriter } from '../../../src/runtime/node/wal/writer.ts'
import { MAX_BLOCKING_SYNC_BYTES, SLOW_SYNC_MS } from '../../../src/runtime/process/disk/adaptive-sync.ts'
import { NodeDisk } from '../../../src/runtime/process/disk/node-disk.ts'
import { logVersion, readStoppedLog } from '../../../src/runtime/process/disk/read-stopped-log.ts'
import { listSegmentFiles } from '../../../src/runtime/process/disk/segment-files.ts'
import { MAX_FILL_BYTES, MIN_FILLED_LOG_BYTES } from '../../../src/runtime/process/disk/zero-fill.ts'
import { NO_DISK_FAULT, type SyncMode } from '../../../src/runtime/process/ipc-messages.ts'
import { type Deferred, deferred } from '../../../src/util/deferred.ts'

// The files are real. The syncs and the clock are not, so that the tests decide how fast the disk is.
vi.mock('node:fs', async (original) => {
  const fs = await original<typeof import('node:fs')>()
  return { ...fs, fdatasync: vi.fn(), fdatasyncSync: vi.fn(), writeSync: vi.fn(fs.writeSync) }
})

let dataDir = ''
let disks: NodeDisk[] = []
let syncs: ('pool' | 'blocking')[] = []
let [nowMs, syncMs] = [0, 0]

beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), 'splitbrain-disk-'))
  syncs = []
  syncMs = 0
  vi.spyOn(performance, 'now').mockImplementation(() => nowMs)
  vi.mocked(fdatasyncSync).mockImplementation(() => {
    syncs.push('blocking')
    nowMs += syncMs
  })
  vi.mocked(fdatasync).mockImplementation((_fd, done) => {
    syncs.push('pool')
    nowMs += syncMs
    setImmediate(done, null)
  })
})
afterEach(() => {
  vi.restoreAllMocks()
  vi.mocked(writeSync).mockReset()
  for (const disk of disks) disk.stop()
  disks = []
  rmSync(dataDir, { recursive: true, force: true })
})

/** Opens the data folder and recovers its log, as a starting node does. `write` stores one record, and rejects if the disk fails. */
function start(sync: SyncMode = 'always') {
  let stored: Deferred<void> = deferred()
  const disk = new NodeDisk({
    dataDir,
    sync,
    fault: NO_DISK_FAULT,
    onStored: (stream, upTo) => {
      writers[stream].stored(upTo)
      stored.resolve()
    },
    onFailure: (failure) => stored.reject(failure),
  })
  disks.push(disk)
  const files = disk.read()
  const [log, bulk] = [recoverStream('log', files.log, crc32), recoverStream('bulk', files.bulk, crc32)]
  const writers = { log: new WalWriter('log', log, crc32), bulk: new WalWriter('bulk', bulk, crc32) }
  const marks = { log: encodeSyncMark(log.length, crc32), bulk: encodeSyncMark(bulk.length, crc32) }
  disk.finishRecovery({ log: log.length, bulk: bulk.length }, marks)
  const write = (bytes: number, stream: Stream = 'log', mayBlock = true): Promise<void> => {
    stored = deferred()
    writers[stream].append(new Uint8Array(bytes).fill(7))
    const batch = writers[stream].nextWrite()
    if (batch !== null) disk.startWrite(batch, mayBlock)
    return stored.promise
  }
  return { disk, log, write }
}

/** Starts with a log that is just long enough to be filled with zeros. */
async function startFilled() {
  const node = start()
  await node.write(MIN_FILLED_LOG_BYTES)
  syncs = []
  return node
}

const fileSize = (name = 'log'): number => statSync(join(dataDir, name)).size

describe('filling the log with zeros', () => {
  it('adds at most half of the log in bounded steps, and leaves none in a full segment', async () => {
    const { disk, write } = start()
    let [records, maxZeros] = [0, 0]
    for (; disk.bytes < SEGMENT_BYTES + 100_000; records++) {
      await write(records < 30 ? 1_000 : 30_000)
      const zeros = listSegmentFiles(dataDir, 'log').reduce((sum, { size }) => sum + size, 0) - disk.bytes
      expect(zeros).toBeLessThanOrEqual(disk.bytes < MIN_FILLED_LOG_BYTES ? 0 : Math.min(MAX_FILL_BYTES, disk.bytes / 2))
      maxZeros = Math.max(maxZeros, zeros)
    }
    expect(maxZeros).toBeGreaterThan(MAX_FILL_BYTES / 2)
    expect(listSegmentFiles(dataDir, 'log')[1]?.offset).toBe(fileSize())
    const { log } = start()
    expect([log.records.length, log.length, log.tornBytes]).toEqual([records, disk.bytes, 0])
  })

  it('skips the bulk stream and the sync mode never', async () => {
    const first = start()
    await first.write(MIN_FILLED_LOG_BYTES, 'bulk')
    const { disk, write } = start('never')
    await write(MIN_FILLED_LOG_BYTES)
    expect(fileSize() + fileSize('bulk')).toBe(disk.bytes)
  })

  it('leaves nothing of a torn write behind later records', async () => {
    const first = await startFilled()
    const mark = readFileSync(join(dataDir, 'log.mark'))
    await first.write(1_000)
    writeFileSync(join(dataDir, 'log.mark'), mark)
    writeFileSync(join(dataDir, 'log'), readFileSync(join(dataDir, 'log')).fill(0, first.disk.bytes - 100))
    const second = start()
    expect(second.log.tornBytes).toBe(first.disk.bytes - 100 - second.log.length)
    await second.write(10)
    const { log } = start()
    expect([log.records.map(({ length }) => length), log.tornBytes]).toEqual([[MIN_FILLED_LOG_BYTES, 10], 0])
  })

  it('still stores a record if the disk has no room for the zeros', async () => {
    const { disk, write } = start()
    const { writeSync: realWrite } = await vi.importActual<typeof import('node:fs')>('node:fs')
    vi.mocked(writeSync)
      .mockImplementationOnce(realWrite)
      .mockImplementationOnce(() => {
        throw new Error('ENOSPC')
      })
    await write(MIN_FILLED_LOG_BYTES)
    expect(fileSize()).toBe(disk.bytes)
  })

  it('lets a reader outside the node see a record that replaced zeros', async () => {
    const { write } = await startFilled()
    const [version, size] = [logVersion(dataDir), fileSize()]
    await write(10)
    expect(fileSize()).toBe(size)
    expect(logVersion(dataDir)).not.toBe(version)
    expect(readStoppedLog(dataDir)).toHaveLength(2)
  })
})

describe('a log sync', () => {
  it('blocks for a small write into zeros, but only after the caller has had time to send', async () => {
    const { write } = await startFilled()
    const stored = write(10)
    expect(syncs).toEqual([])
    await stored
    expect(syncs).toEqual(['blocking'])
  })

  it('uses the thread pool for a write that grows the file, a large write and the bulk stream', async () => {
    const { disk, write } = start()
    await write(200_000)
    await write(10)
    await write(MAX_BLOCKING_SYNC_BYTES)
    expect(fileSize()).toBeGreaterThan(disk.bytes)
    for (const bytes of [MIN_FILLED_LOG_BYTES, 10]) await write(bytes, 'bulk')
    expect(syncs).toEqual(Array(5).fill('pool'))
  })

  it('uses the thread pool if no reply waits for it, as in a leader', async () => {
    const { write } = await startFilled()
    await write(10, 'log', false)
    expect(syncs).toEqual(['pool'])
  })

  it('blocks once on a disk that turns slow, and again only after many fast syncs', async () => {
    const { write } = await startFilled()
    syncMs = SLOW_SYNC_MS + 1
    for (let n = 0; n < 5; n++) await write(1)
    syncMs = 1
    for (let n = 0; n < 111; n++) await write(1)
    expect(syncs).toEqual(['blocking', ...Array(4 + 110).fill('pool'), 'blocking'])
  })

  it('waits for an injected delay without blocking', async () => {
    const { disk, write } = await startFilled()
    disk.setFault({ ...NO_DISK_FAULT, slowMs: 600_000 })
    const stored = write(10)
    await new Promise(setImmediate)
    expect(syncs).toEqual([])
    disk.setFault(NO_DISK_FAULT)
    await stored
    expect(syncs).toHaveLength(1)
  })

  it('fails the disk and acknowledges nothing if a blocking sync fails', async () => {
    const { write } = await startFilled()
    const mark = readFileSync(join(dataDir, 'log.mark'))
    vi.mocked(fdatasyncSync).mockImplementationOnce(() => {
      throw new Error('EIO')
    })
    await expect(write(10)).rejects.toThrow('the disk failed (log): EIO')
    expect(readFileSync(join(dataDir, 'log.mark'))).toEqual(mark)
  })
})
