import { describe, expect, test } from 'vitest'
import { seededRandom } from '../../../src/protocol/random.ts'
import { ImpureCall, withPureGlobals } from '../../../src/sim/invariants/determinism-guard.ts'
import { SimClock } from '../../../src/sim/world/clock.ts'
import { SimDisk } from '../../../src/sim/world/disk.ts'
import { FAULT_FREE_NETWORK, SimNetwork } from '../../../src/sim/world/network.ts'
import { Heap } from '../../../src/util/heap.ts'

describe('the event heap', () => {
  test('runs events in time order, breaking ties by scheduling order', () => {
    const heap = new Heap<() => void>()
    const random = seededRandom('heap')
    const times = Array.from({ length: 500 }, () => random.between(0, 40))
    const ran: [number, number][] = []
    for (const [order, at] of times.entries()) heap.push(at, () => ran.push([at, order]))
    for (let event = heap.pop(); event !== undefined; event = heap.pop()) event.item()
    expect(ran).toEqual(
      [...times.entries()].map(([order, at]) => [at, order]).sort((a, b) => (a[0] ?? 0) - (b[0] ?? 0) || (a[1] ?? 0) - (b[1] ?? 0)),
    )
  })
})

describe('a skewed clock', () => {
  test('never goes backwards under drift, and deadlines fire at the right local time', () => {
    const clock = new SimClock(12_345, 1)
    let before = clock.localUs(0)
    for (const [at, rate] of [
      [1000, 1.25],
      [2000, 0.8],
      [900_000, 1],
      [900_100, 0.95],
    ] as const) {
      clock.drift(at, rate)
      for (let us = at; us < at + 50; us++) {
        expect(clock.localUs(us)).toBeGreaterThanOrEqual(before)
        before = clock.localUs(us)
      }
      const due = clock.trueUs(before + 777)
      expect(clock.localUs(due)).toBeGreaterThanOrEqual(before + 777)
      expect(clock.localUs(due - 1)).toBeLessThan(before + 777)
    }
  })
})

describe('the network', () => {
  const bytes = Uint8Array.of(1, 2, 3)

  test('a link partitioned by two faults reopens only when both are healed', () => {
    const network = new SimNetwork(seededRandom(1), FAULT_FREE_NETWORK)
    network.cut('n1', 'n2')
    network.cut('n1', 'n2')
    network.join('n1', 'n2')
    expect(network.send(0, 'n1', 'n2', bytes)).toEqual([])
    expect(network.send(0, 'n2', 'n1', bytes)).toHaveLength(1)
    network.join('n1', 'n2')
    expect(network.send(0, 'n1', 'n2', bytes)).toHaveLength(1)
  })

  test('a held link keeps its datagrams until release', () => {
    const network = new SimNetwork(seededRandom(1), FAULT_FREE_NETWORK)
    network.hold('n1', 'n2')
    expect(network.send(0, 'n1', 'n2', bytes)).toEqual([])
    expect(network.release()).toEqual([{ from: 'n1', to: 'n2', bytes }])
    expect(network.release()).toEqual([])
  })

  test('jitter reorders, loss drops and duplication repeats datagrams', () => {
    const network = new SimNetwork(seededRandom(1), { ...FAULT_FREE_NETWORK, loss: 0.2, duplicate: 0.2, jitterUs: 10_000 })
    const arrivals = Array.from({ length: 1000 }, (_, i) => network.send(i * 100, 'n1', 'n2', bytes))
    const lost = arrivals.filter((copies) => copies.length === 0).length
    const doubled = arrivals.filter((copies) => copies.length === 2).length
    expect(lost).toBeGreaterThan(150)
    expect(lost).toBeLessThan(250)
    expect(doubled).toBeGreaterThan(100)
    const times = arrivals.flatMap((copies) => copies[0]?.atUs ?? [])
    expect(times.some((at, i) => i > 0 && at < (times[i - 1] ?? 0))).toBe(true)
  })
})

describe('a disk', () => {
  const write = (offset: number, length: number) => ({
    stream: 'log' as const,
    segment: 0,
    offset,
    bytes: new Uint8Array(length).fill(7),
    upTo: 1,
    mark: Uint8Array.of(offset + length),
  })

  test('a power cut keeps all synced data, and none, all or a torn part of the rest', () => {
    const kept = new Set<string>()
    for (let seed = 0; seed < 200; seed++) {
      const disk = new SimDisk(seededRandom(seed), seededRandom('drops'))
      disk.begin(write(0, 100))
      disk.complete('log')
      disk.begin(write(100, 50))
      disk.powerCut()
      const length = disk.read().log.segments[0]?.bytes.length ?? 0
      expect(length).toBeGreaterThanOrEqual(100)
      kept.add(length === 100 ? 'none' : length === 150 ? 'all' : 'torn')
    }
    expect([...kept].sort()).toEqual(['all', 'none', 'torn'])
  })

  test('a kill preserves the page cache: completed writes survive', () => {
    const disk = new SimDisk(seededRandom(3), seededRandom('drops'))
    disk.begin(write(0, 100))
    disk.complete('log')
    disk.kill()
    expect(disk.read().log.segments[0]?.bytes.length).toBe(100)
    expect(disk.read().log.mark).toEqual(Uint8Array.of(100))
  })

  test('a restart finds zeros after the log, unless they could complete a torn write', () => {
    const sizeAfter = (lastByte: number): number | undefined => {
      const disk = new SimDisk({ ...seededRandom(3), next: () => 0.9, between: () => 20 }, seededRandom('drops'))
      disk.begin({ ...write(0, 100), bytes: new Uint8Array(100).fill(7).fill(lastByte, 20) })
      disk.kill()
      expect(disk.length('log')).toBe(20)
      return disk.readZeroFilled().log.segments[0]?.bytes.length
    }
    expect([sizeAfter(7), sizeAfter(0)]).toEqual([4096, 20])
  })

  test('recovery may not drop what was synced', () => {
    const disk = new SimDisk(seededRandom(3), seededRandom('drops'))
    disk.begin(write(0, 100))
    disk.complete('log')
    disk.kill()
    expect(() => disk.finishRecovery({ log: 99, bulk: 0 }, { log: Uint8Array.of(99), bulk: Uint8Array.of(0) })).toThrow(/synced/)
  })
})

describe('purity', () => {
  test.each([
    ['Date.now', () => Date.now()],
    ['new Date', () => new Date()],
    ['Math.random', () => Math.random()],
    ['performance.now', () => performance.now()],
    ['setTimeout', () => setTimeout(() => undefined, 1)],
    ['queueMicrotask', () => queueMicrotask(() => undefined)],
    ['crypto.randomUUID', () => crypto.randomUUID()],
    ['process.hrtime', () => process.hrtime()],
  ])('%s throws under pure globals and works again afterwards', (_name, call) => {
    expect(() => withPureGlobals(call)).toThrow(ImpureCall)
    expect(call).not.toThrow()
  })

  test('instanceof Date still works under pure globals', () => {
    const date = new Date(0)
    expect(withPureGlobals(() => date instanceof Date)).toBe(true)
  })
})
