/** Runs random appends, writes, compactions and crashes on the write-ahead log, and compares it with a plain list of records. */

import { crc32 } from 'node:zlib'
import { expect, test } from 'vitest'
import { type Random, seededRandom } from '../../../src/protocol/random.ts'
import { type DiskWrite, EMPTY_STREAM } from '../../../src/runtime/node/host-interface.ts'
import { encodeSyncMark } from '../../../src/runtime/node/wal/format.ts'
import { recoverStream } from '../../../src/runtime/node/wal/recovery.ts'
import { WalWriter } from '../../../src/runtime/node/wal/writer.ts'
import { SimDisk } from '../../../src/sim/world/disk.ts'

const MEBIBYTE = 1024 * 1024
const SMALL_SIZES = [0, 1, 4, 27, 28, 100, 4_068, 4_096]
/** Around the limit of one write. */
const LARGE_SIZES = [0, 1, 600_000, MEBIBYTE / 2, MEBIBYTE, MEBIBYTE + 1]

const met = { splitWrites: 0, deletions: 0, lostTails: 0, keptUnreported: 0 }

class LogUnderTest {
  readonly #random: Random
  readonly #disk: SimDisk
  readonly #segmentBytes: number
  #writer: WalWriter
  #inFlight: DiskWrite | null = null
  /** The model: the records of this incarnation, of which the first `#durable` were reported and the first `#obsolete` compacted. */
  #records: Uint8Array[] = []
  #durable = 0
  #obsolete = 0
  #serial = 0

  constructor(random: Random, segmentBytes: number) {
    this.#random = random
    this.#disk = new SimDisk(random, random)
    this.#segmentBytes = segmentBytes
    this.#writer = this.#recover()
  }

  append(size: number): void {
    // Some records are all zeros, like the unused space of a segment.
    const record = new Uint8Array(size).fill(this.#random.chance(0.1) ? 0 : 1 + (this.#serial++ % 255))
    this.#records.push(record)
    this.#writer.append(record)
    expect(this.#writer.appended).toBe(this.#records.length)
  }

  /** Starts the next write, or completes the one in flight. Returns false if there is nothing to do. */
  advanceWrite(): boolean {
    const next = this.#writer.nextWrite()
    if (this.#inFlight === null) {
      if (next === null) return false
      if (next.upTo > this.#durable && next.upTo < this.#records.length) met.splitWrites++
      this.#disk.begin(next)
      this.#inFlight = next
      return true
    }
    expect(next).toBeNull()
    this.#durable = this.#disk.complete('log').upTo
    this.#writer.stored(this.#durable)
    this.#inFlight = null
    expect(this.#writer.durable).toBe(this.#durable)
    const { records } = recoverStream('log', this.#disk.read().log, crc32)
    this.#expectRange(records, [this.#durable])
    return true
  }

  compact(): void {
    const upTo = this.#random.between(0, this.#durable)
    this.#obsolete = Math.max(this.#obsolete, upTo)
    this.#writer.compact(upTo)
  }

  advanceDeletion(): void {
    const before = this.#writer.takeDropOffset()
    if (before !== null) {
      met.deletions++
      this.#disk.drop({ stream: 'log', before })
    }
    this.#disk.dropStep('log')
  }

  crash(): void {
    if (this.#random.chance(0.5)) this.#disk.kill()
    else this.#disk.powerCut()
    this.#writer = this.#recover()
  }

  finish(): void {
    while (this.advanceWrite());
    expect(this.#durable).toBe(this.#records.length)
    this.crash()
  }

  #recover(): WalWriter {
    const recovered = recoverStream('log', this.#disk.readZeroFilled().log, crc32)
    // A write is atomic: the one in flight survives whole or not at all.
    const [first, end] = this.#expectRange(recovered.records, [this.#durable, this.#inFlight?.upTo ?? this.#durable])
    if (end < this.#records.length) met.lostTails++
    if (end > this.#durable) met.keptUnreported++
    const marks = { log: encodeSyncMark(recovered.length, crc32), bulk: encodeSyncMark(0, crc32) }
    this.#disk.finishRecovery({ log: recovered.length, bulk: 0 }, marks)
    expect(this.#disk.syncedRecords('log')).toBe(end - first)
    this.#records = this.#records.slice(first, end)
    this.#durable = end - first
    this.#obsolete -= first
    this.#inFlight = null
    return new WalWriter('log', recovered, crc32, this.#segmentBytes)
  }

  /** Asserts that the disk holds the model's records up to one of `ends`, except for compacted ones. Returns that range. */
  #expectRange(found: readonly Uint8Array[], ends: readonly number[]): readonly [first: number, end: number] {
    for (const end of ends) {
      const first = end - found.length
      const isSame = (record: Uint8Array, at: number): boolean => Buffer.compare(record, this.#records[first + at] as Uint8Array) === 0
      if (first >= 0 && first <= this.#obsolete && found.every(isSame)) return [first, end]
    }
    return expect.fail(`the disk has ${found.length} records, not those from at most ${this.#obsolete + 1} to ${ends.join(' or ')}`)
  }
}

function run(seed: string, steps: number, sizes: readonly number[]): void {
  const random = seededRandom(seed)
  const log = new LogUnderTest(random, random.pick([1, 200, 5_000]))
  const append = (): void => {
    for (let count = random.between(1, 3); count > 0; count--) log.append(random.pick(sizes))
  }
  const write = (): unknown => log.advanceWrite()
  const actions = [append, append, write, write, write, write, () => log.compact(), () => log.advanceDeletion(), () => log.crash()]
  try {
    for (let step = 0; step < steps; step++) random.pick(actions)()
    log.finish()
  } catch (cause) {
    throw new Error(`seed ${seed} fails`, { cause })
  }
}

test('the disk holds exactly the records reported as durable, and a crash loses only unreported or compacted ones', () => {
  for (let seed = 0; seed < 40; seed++) run(`small/${seed}`, 80, SMALL_SIZES)
  for (let seed = 0; seed < 6; seed++) run(`large/${seed}`, 12, LARGE_SIZES)
  for (const [situation, count] of Object.entries(met)) expect(count, situation).toBeGreaterThan(5)
})

function writerWith(records: readonly Uint8Array[]): WalWriter {
  const writer = new WalWriter('log', recoverStream('log', EMPTY_STREAM, crc32), crc32)
  for (const record of records) writer.append(record)
  return writer
}

test.each([
  [[600_000, 600_000, 600_000], 1],
  [[MEBIBYTE - 1, 1, 1], 2],
  [[MEBIBYTE + 1, 0], 1],
])('a write holds one record, or up to 1 MiB: of the sizes %j it holds %i', (sizes, upTo) => {
  expect(writerWith(sizes.map((size) => new Uint8Array(size))).nextWrite()?.upTo).toBe(upTo)
})

test('up to 256 MiB may wait for the disk, and a write makes room', () => {
  const record = new Uint8Array(MEBIBYTE)
  const writer = writerWith(new Array(256).fill(record))
  writer.nextWrite()
  writer.append(record)
  expect(() => writer.append(Uint8Array.of(1))).toThrow(/within their bound/)
})
