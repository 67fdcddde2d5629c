/** Tests the relay as the lab runs it, in its own thread with real sockets. Needs the built `dist/relay.cjs`. */

import { createSocket } from 'node:dgram'
import { afterEach, beforeEach, describe, expect, it } from 'vitest'
import { type LinkRules, OPEN_LINK, type UdpRelay } from '../../../../src/network/types.ts'
import { RelayError, startSpareRelayThread, startUdpRelay } from '../../../../src/network/udp/relay-thread.ts'
import { seededRandom } from '../../../../src/protocol/random.ts'
import { RunClock } from '../../../../src/util/io/run-clock.ts'
import { openPeer, type Peer } from '../../../network/udp/udp-peer.ts'
import { until } from '../../../wait.ts'

let relay: UdpRelay
let a: Peer
let b: Peer
let toA: number
let toB: number

beforeEach(async () => {
  relay = startUdpRelay({ seed: 7, clock: new RunClock().shareWith('relay') })
  ;[a, b] = await Promise.all([openPeer(), openPeer()])
  ;[toA, toB] = await Promise.all([relay.open('n1'), relay.open('n2')])
  await Promise.all([a.attach(relay, 'n1'), b.attach(relay, 'n2')])
})

afterEach(async () => {
  await Promise.all([relay.close(), a.close(), b.close()])
})

const bend = (from: string, to: string, rules: Partial<LinkRules>): Promise<number> =>
  relay.apply([{ from, to, rules: { ...OPEN_LINK, ...rules } }])

/** Waits until the relay has passed or dropped `count` datagrams on the link n1 → n2. */
async function settled(count: number): Promise<void> {
  await until(`${count} datagrams settled`, async () => {
    const link = (await relay.report()).links['n1>n2']
    return link !== undefined && link.passed + Object.values(link.dropped).reduce((sum, dropped) => sum + dropped, 0) >= count
  })
}

it("a thread that was started in advance serves only the next run, on that run's clock", async () => {
  const HOUR_NS = 3_600e9
  startSpareRelayThread()
  const first = startUdpRelay({ seed: 1, clock: new RunClock(process.hrtime.bigint() - BigInt(HOUR_NS)).shareWith('relay') })
  const second = startUdpRelay({ seed: 2, clock: new RunClock().shareWith('relay') })
  const timesNs = await Promise.all([first.apply([]), second.apply([])])
  await Promise.all([first.close(), second.close()])
  expect(timesNs.map((ns) => Math.floor(ns / HOUR_NS))).toEqual([1, 0])
})

describe('shutdown', () => {
  it('closes cleanly in the middle of traffic, and closing is idempotent', async () => {
    for (let round = 0; round < 5; round++) {
      const own = startUdpRelay({ seed: round, clock: new RunClock().shareWith('relay') })
      const [, y] = await Promise.all([own.open('n1'), own.open('n2')])
      await Promise.all([a.attach(own, 'n1'), b.attach(own, 'n2')])
      await own.apply([{ from: 'n1', to: 'n2', rules: { ...OPEN_LINK, delayMs: 2, jitterMs: 2 } }])
      const failures: Error[] = []
      own.onFailure((error) => failures.push(error))
      const flood = setInterval(() => {
        for (let i = 0; i < 200; i++) a.send('x', y)
      }, 1)
      const before = b.got.length
      await until('traffic', () => b.got.length > before + 100)
      await Promise.all([own.close(), own.close()])
      clearInterval(flood)
      await expect(own.report()).rejects.toThrow(RelayError)
      expect(failures).toEqual([])
    }
  })
})

describe('datagram relay', () => {
  it("relays between real ports and shows the sender's virtual address", async () => {
    a.send('there', toB)
    await until('the datagram at b', () => b.got.length === 1)
    expect(b.got).toEqual([{ text: 'there', from: toA }])
    b.send('and back', toA)
    await until('the answer at a', () => a.got.length === 1)
    expect(a.got).toEqual([{ text: 'and back', from: toB }])
  })

  it('carries an empty datagram and one of 8 KiB unchanged', async () => {
    const large = 'x'.repeat(8192)
    a.send('', toB)
    a.send(large, toB)
    await until('both', () => b.got.length === 2)
    expect(b.got.map(({ text }) => text)).toEqual(['', large])
  })

  it('records observed delays separately for each set of link rules', async () => {
    const count = 100
    const rounds = [{ delayMs: 5 }, { delayMs: 20, shape: 'exp' }] as const
    for (const [at, rules] of rounds.entries()) {
      await bend('n1', 'n2', rules)
      for (let i = 0; i < count; i++) a.send('x', toB)
      await until('all of them', () => b.got.length === (at + 1) * count)
    }
    const delays = await relay.delays()
    expect(Object.keys(delays)).toEqual(['n1>n2'])
    const [plain, shaped] = delays['n1>n2'] ?? []
    expect([plain?.passed, shaped?.passed]).toEqual([count, count])
    expect(plain?.sinceMs).toBeLessThan(shaped?.sinceMs ?? 0)
    for (const delayMs of plain?.delaysMs ?? []) expect(delayMs).toBeGreaterThanOrEqual(5)
    // With the exponential shape, most delays are distinct, and some are below half of the 20 ms mean.
    expect(new Set(shaped?.delaysMs).size).toBeGreaterThan(count / 2)
    expect(shaped?.delaysMs.some((delayMs) => delayMs < 10)).toBe(true)
  })

  it('traces and counts a datagram, with timestamps on the run clock', async () => {
    const startNs = process.hrtime.bigint()
    const own = startUdpRelay({ seed: 1, clock: new RunClock(startNs).shareWith('relay') })
    const [x, y] = await Promise.all([own.open('n1'), own.open('n2')])
    await Promise.all([a.attach(own, 'n1'), b.attach(own, 'n2')])
    await own.apply([{ from: 'n1', to: 'n2', rules: { ...OPEN_LINK, delayMs: 30 } }])
    const before = Number(process.hrtime.bigint() - startNs)
    a.send('timed', y)
    await until('the datagram', () => b.got.length === 1)
    const after = Number(process.hrtime.bigint() - startNs)
    const { records, lost } = await own.trace()
    expect(b.got[0]?.from).toBe(x)
    expect(lost).toBe(0)
    expect(records).toMatchObject([{ from: 'n1', to: 'n2', bytes: 5, fate: 'passed' }])
    const [record] = records
    // The relay thread's clock is calibrated against ours between two clock readings. Allow 0.1 ms for the error of that.
    expect(record?.time).toBeGreaterThan(before - 1e5)
    expect(record?.left).toBeGreaterThanOrEqual((record?.time ?? 0) + 30e6)
    expect(record?.left).toBeLessThan(after + 1e5)
    await until('counted', async () => (await own.report()).links['n1>n2']?.passed === 1)
    expect((await own.report()).links['n1>n2']).toMatchObject({ passed: 1, bytes: 5 })
    await own.close()
  })
})

describe('rules on real sockets', () => {
  it('a one-way partition blocks only that direction and reports when it took effect', async () => {
    const firstNs = await bend('n1', 'n2', { cut: true })
    a.send('lost', toB)
    b.send('passes', toA)
    await until('the other way', () => a.got.length === 1)
    await settled(1)
    expect(b.got).toEqual([])
    expect(await bend('n1', 'n2', {})).toBeGreaterThan(firstNs)
    a.send('again', toB)
    await until('after the heal', () => b.got.length === 1)
    expect(b.got[0]?.text).toBe('again')
  })

  it('drops a delayed datagram if the link is partitioned while it is in flight', async () => {
    await bend('n1', 'n2', { delayMs: 300 })
    a.send('doomed', toB)
    await until('the link', async () => (await relay.report()).links['n1>n2'] !== undefined)
    // `flush` takes a path without delay. Once it has arrived, the relay must already have accepted the earlier `doomed` datagram.
    a.send('flush', toA)
    await until('the flush', () => a.got.length === 1)
    await bend('n1', 'n2', { cut: true })
    await settled(1)
    expect((await relay.report()).links['n1>n2']?.dropped).toEqual({ cut: 1 })
    expect(b.got).toEqual([])
  })

  it('delays datagrams by at least the configured time', async () => {
    await bend('n1', 'n2', { delayMs: 20 })
    for (let i = 0; i < 10; i++) a.send(`${i}`, toB)
    await until('all ten', () => b.got.length === 10)
    const { records } = await relay.trace()
    for (const { time, left } of records) expect((left ?? 0) - time).toBeGreaterThanOrEqual(20e6)
    expect(b.got.map(({ text }) => text)).toEqual(Array.from({ length: 10 }, (_, i) => `${i}`))
  })

  it('a datagram held back for reordering is delivered even if nothing overtakes it', async () => {
    await bend('n1', 'n2', { reorder: 1 })
    a.send('alone', toB)
    await until('the laggard', () => b.got.length === 1)
    const [record] = (await relay.trace()).records
    expect((record?.left ?? 0) - (record?.time ?? 0)).toBeGreaterThanOrEqual(50e6)
  })

  it('a held link queues datagrams and delivers them in order on release', async () => {
    await bend('n1', 'n2', { hold: true })
    for (let i = 0; i < 50; i++) a.send(`${i}`, toB)
    await until('all held', async () => (await relay.report()).links['n1>n2']?.held === 50)
    expect(b.got).toEqual([])
    expect(await relay.release()).toEqual({ passed: 50 })
    a.send('after', toB)
    await until('all delivered', () => b.got.length === 51)
    expect(b.got.map(({ text }) => text)).toEqual([...Array.from({ length: 50 }, (_, i) => `${i}`), 'after'])
    expect(await relay.release()).toEqual({})
  })

  it('delivers what was held when an update ends the hold', async () => {
    await bend('n1', 'n2', { hold: true })
    a.send('kept', toB)
    await until('held', async () => (await relay.report()).links['n1>n2']?.held === 1)
    await bend('n1', 'n2', {})
    await until('delivered', () => b.got.length === 1)
  })

  it('drops the same datagrams for the same seed', async () => {
    const received = async (): Promise<string> => {
      const own = startUdpRelay({ seed: 'same', clock: new RunClock().shareWith('relay') })
      const [, to] = await Promise.all([own.open('n1'), own.open('n2')])
      await Promise.all([a.attach(own, 'n1'), b.attach(own, 'n2')])
      await own.apply([{ from: 'n1', to: 'n2', rules: { ...OPEN_LINK, loss: 0.5 } }])
      b.got.length = 0
      for (let i = 0; i < 100; i++) a.send(`${i}`, to)
      await until('all settled', async () => {
        const link = (await own.report()).links['n1>n2']
        return link !== undefined && link.passed === b.got.length && link.passed + (link.dropped.loss ?? 0) === 100
      })
      await own.close()
      return b.got.map(({ text }) => text).join(' ')
    }
    expect(await received()).toBe(await received())
  })
})

describe('endpoint address mapping', () => {
  it('counts and drops datagrams from an unknown sender', async () => {
    const stranger = await openPeer()
    for (let i = 0; i < 20; i++) stranger.send('hello', toB)
    await until('twenty strangers', async () => (await relay.report()).strangers === 20)
    expect(b.got).toEqual([])
    expect(await relay.report()).toMatchObject({ links: {}, strangers: 20, socketErrors: 0 })
    await stranger.close()
  })

  it('a detached endpoint neither sends nor receives, and its port can be reassigned', async () => {
    await relay.detach('n2')
    a.send('nobody there', toB)
    await settled(1)
    expect((await relay.report()).links['n1>n2']?.dropped).toEqual({ unmapped: 1 })
    b.send('I was n2', toA)
    await until('a stranger now', async () => (await relay.report()).strangers === 1)
    await relay.open('n3')
    await b.attach(relay, 'n3')
    b.send('I am n3', toA)
    await until('as n3', () => a.got.length === 1)
    expect(a.got[0]).toEqual({ text: 'I am n3', from: await relay.open('n3') })
    expect(b.got).toEqual([])
  })

  it('endpoints may share a port, and detaching one leaves the other', async () => {
    await b.attach(relay, 'n3')
    a.send('to the first endpoint', toB)
    await until('at n2', () => b.got.length === 1)
    await relay.detach('n2')
    b.send('still n3', toA)
    await until('as n3', () => a.got.length === 1)
  })

  it('keeps a virtual address when its process changes, and opening it is idempotent', async () => {
    const next = await openPeer()
    expect(await Promise.all([relay.open('n2'), relay.open('n9'), relay.open('n9')]).then(([n2, x, y]) => [n2, x === y])).toEqual([
      toB,
      true,
    ])
    await relay.detach('n2')
    await next.attach(relay, 'n2')
    a.send('to the next life', toB)
    await until('at the new port', () => next.got.length === 1)
    expect(b.got).toEqual([])
    await next.close()
  })

  it('rejects attaching an unopened endpoint or an invalid port, and keeps relaying', async () => {
    await expect(relay.attach('n8', a.port)).rejects.toThrow('n8 has no virtual address')
    await expect(relay.attach('n1', 70_000)).rejects.toThrow('70000 is no port')
    await expect(relay.detach('n8')).rejects.toMatchObject({ code: 'refused' })
    a.send('still here', toB)
    await until('the relay at work', () => b.got.length === 1)
  })
})

describe('error handling', () => {
  it('keeps relaying after sending to a closed port', async () => {
    const gone = await openPeer()
    const toC = await relay.open('n3')
    await gone.attach(relay, 'n3')
    await gone.close()
    for (let i = 0; i < 50; i++) a.send('anyone?', toC)
    await until('all sent', async () => (await relay.report()).links['n1>n3']?.passed === 50)
    a.send('next', toB)
    await until('the relay at work', () => b.got.length === 1)
  })

  it('100,000 random datagrams from unknown and mapped ports neither stop the relay nor grow its memory', async () => {
    const random = seededRandom('garbage')
    const stranger = await openPeer()
    const garbage = Array.from({ length: 64 }, () => Uint8Array.from({ length: random.between(0, 1_200) }, () => random.between(0, 255)))
    await bend('n1', 'n2', { corrupt: 0.1, duplicate: 0.1, reorder: 0.1, loss: 0.1, delayMs: 1, jitterMs: 1 })
    const flood = async (rounds: number): Promise<void> => {
      for (let round = 0; round < rounds; round++) {
        for (let i = 0; i < 50; i++) {
          stranger.send(random.pick(garbage), toB)
          a.send(random.pick(garbage), toB)
        }
        await new Promise((resolve) => setImmediate(resolve))
        b.got.length = 0
      }
    }
    await flood(200)
    const warmBytes = process.memoryUsage().rss
    await flood(800)
    expect(process.memoryUsage().rss - warmBytes).toBeLessThan(64e6)
    // Every datagram must be counted: as dropped by the kernel, as coming from an unknown sender, or as passed or lost by the link.
    let seen = 0
    await until('every datagram accounted for', async () => {
      const { strangers, kernelDrops, links } = await relay.report()
      const { passed = 0, duplicated = 0, dropped = {} } = links['n1>n2'] ?? {}
      seen = strangers + passed - duplicated + (dropped.loss ?? 0)
      return kernelDrops === null ? seen > 50_000 : seen + kernelDrops === 100_000
    })
    expect(seen).toBeGreaterThan(10_000)
    await bend('n1', 'n2', {})
    await until('a datagram after the flood', () => {
      b.got.length = 0
      a.send('alive', toB)
      return new Promise((resolve) => setTimeout(() => resolve(b.got.some(({ text }) => text === 'alive')), 20))
    })
    await stranger.close()
  })

  it('a thread failure reaches listeners registered before or after it, and rejects all requests', async () => {
    const own = startUdpRelay({ seed: 1, clock: new RunClock().shareWith('relay') })
    const heard = new Promise<Error>((resolve) => own.onFailure(resolve))
    const asked = own.apply([{ from: 'n1', to: 'n2', rules: { ...OPEN_LINK, loss: Number.NaN } }])
    await expect(asked).rejects.toMatchObject({ code: 'failed' })
    const failure = await heard
    expect(failure).toBeInstanceOf(RelayError)
    expect(failure.message).toBe('the network of the lab crashed: loss is a probability, not NaN')
    expect(await new Promise<Error>((resolve) => own.onFailure(resolve))).toBe(failure)
    await expect(own.report()).rejects.toBe(failure)
    await own.close()
  })

  it('closing reports no failure, frees the ports and rejects later requests', async () => {
    const own = startUdpRelay({ seed: 1, clock: new RunClock().shareWith('relay') })
    const port = await own.open('n1')
    const failures: Error[] = []
    own.onFailure((error) => failures.push(error))
    await own.close()
    await own.close()
    await expect(own.open('n2')).rejects.toMatchObject({ code: 'closed' })
    const socket = createSocket('udp4')
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject)
      socket.bind(port, '127.0.0.1', resolve)
    })
    socket.close()
    expect(failures).toEqual([])
  })
})

it('the report includes receive buffer size and kernel drops', async () => {
  const report = await relay.report()
  expect(report.receiveBufferBytes).toBeGreaterThan(64 * 1024)
  if (process.platform === 'linux') expect(report.kernelDrops).toBe(0)
  else expect(report.kernelDrops).toBeNull()
})
