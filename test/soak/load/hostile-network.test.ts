/** Tests that no datagram can harm a cluster, by sending a million hostile ones through the relay and directly to the nodes. */
import { setTimeout as pause } from 'node:timers/promises'
import { expect, onTestFinished, test } from 'vitest'
import { checkers } from '../../../src/checkers/registry.ts'
import { HistoryRecorder } from '../../../src/history/recorder.ts'
import type { UdpRelay } from '../../../src/network/types.ts'
import { startUdpRelay } from '../../../src/network/udp/relay-thread.ts'
import { seededRandom } from '../../../src/protocol/random.ts'
import { RunClock } from '../../../src/util/io/run-clock.ts'
import { readKernelDrops } from '../../../src/util/io/udp-kernel-drops.ts'
import { openClient } from '../../../src/workload/client.ts'
import type { Client } from '../../../src/workload/types.ts'
import { leading, openReal, type Real, RUN_ID } from '../../cluster/real-cluster.ts'
import { until } from '../../wait.ts'
import { expectedDrops, Hostility } from './hostile-datagrams.ts'
import { bound, type Seen, Tap } from './network-tap.ts'

const COUNT = Number(process.env.SPLITBRAIN_DATAGRAMS ?? 1_000_000)
/** The operations that must succeed during the attack. */
const LEAST_OK = COUNT / 200
const BURST = 60
const CLIENTS = ['c1', 'c2', 'c3']
/** This client id sends no real requests, so every datagram from it is one that the test forged. */
const ATTACKER = 'c9'
const KEYS = 10
const THINK_MS = 20
const MAX_GROWTH = 24 * 1024 * 1024
const LIMITS = { timeMs: 60_000, configurations: 2_000_000 }
const REASONS = ['short', 'version', 'crc', 'run', 'receiver', 'sender', 'malformed']

interface Sent {
  relay: number
  process: number
  relayStrangers: number
  processStrangers: number
  readonly reasons: Map<string, number>
}

test(`${COUNT} hostile datagrams at relay and nodes of a working cluster`, async () => {
  const clock = new RunClock()
  const relay = await startUdpRelay({ seed: '7', clock: clock.shareWith('relay') })
  const tap = new Tap(relay)
  const real = await openReal(3, { relay: tap.relay })
  onTestFinished(async () => {
    tap.close()
    await relay.close()
  })
  await leading(real)
  const recorder = new HistoryRecorder({ nowNs: () => real.clock.nowNs() })
  const clients = await Promise.all(CLIENTS.map((id) => recordedClient(real, recorder, id)))
  const attacker = await bound()
  onTestFinished(() => void attacker.close())
  await real.driver.attachClient(ATTACKER, attacker.address().port)
  const stranger = await bound()
  onTestFinished(() => void stranger.close())

  const working = { on: true }
  const work = clients.map((client, i) => loop(client, i, working))
  await until('every pair spoke', () => tap.pairs.length >= 3 * 2 + 2 * CLIENTS.length)

  const sent: Sent = { relay: 0, process: 0, relayStrangers: 0, processStrangers: 0, reasons: new Map() }
  const hostility = new Hostility(seededRandom('hostility'), RUN_ID)
  const random = seededRandom('throws')
  const before = await attack(COUNT * 0.4)
  let after = await attack(COUNT * 0.6)
  // The clients' share of the processor varies, so the attack goes on until they have done enough, up to twice its length.
  for (let more = 0; more < 20 && succeeded() <= LEAST_OK; more++) after = await attack(COUNT / 20)
  console.log(`resident memory at 40 % and at the end, MB: ${before.map(mb)} / ${after.map(mb)}`)
  await pause(1_000)
  working.on = false
  await Promise.all(work)
  await finalReads(clients)
  await pause(1_500)

  expect(real.events.filter(({ type }) => type === 'exit')).toEqual([])
  for (const [i, bytes] of after.entries()) expect(bytes - (before[i] ?? 0)).toBeLessThan(MAX_GROWTH)
  await addsUp()
  // The state machines must also have rejected many messages, namely those that pass the envelope checks.
  for (const reason of ['malformed', 'not-a-member']) expect(refusedByMachines(reason), reason).toBeGreaterThan(COUNT / 1_000)
  recorder.close()
  const history = [...recorder.events()]
  console.log(`${succeeded()} operations ok, ${history.filter(({ type }) => type === 'info').length} unknown`)
  expect(succeeded()).toBeGreaterThan(LEAST_OK)
  for (const name of ['linearizable', 'nothing-lost'])
    expect(checkers.get(name)?.check(history, LIMITS)).toMatchObject({ verdict: 'valid' })

  /** Sends `count` hostile datagrams in bursts, then returns each node's resident memory in bytes. */
  async function attack(count: number): Promise<number[]> {
    for (let left = count; left > 0; left -= BURST) {
      for (let i = 0; i < Math.min(BURST, left); i++) throwOne()
      await pause(2)
    }
    await pause(500)
    return real.cluster.ids.map((id) => real.cluster.hostStatus(id)?.rssBytes ?? 0)
  }

  function succeeded(): number {
    return [...recorder.events()].filter(({ type }) => type === 'ok').length
  }

  function throwOne(): void {
    const seen = random.chance(0.2) ? byAttacker() : random.pick(random.pick(tap.pairs))
    const bytes = hostility.make(seen)
    // Occasionally use a different receiver or sender than the one named in the envelope.
    const to = random.chance(0.05) ? random.pick(real.cluster.ids) : seen.to
    const from = random.chance(0.05) ? random.pick([...real.cluster.ids, ATTACKER].filter((id) => id !== to)) : seen.from
    if (from === to) return
    const luck = random.next()
    if (luck < 0.1) {
      strange(to, bytes)
      return
    }
    if (isNode(to)) for (const reason of expectedDrops(RUN_ID, from, to, bytes)) count(reason)
    if (luck < 0.6) {
      sent.relay++
      tap.toRelay(from, to, bytes)
    } else {
      if (isNode(to)) sent.process++
      tap.toProcess(from, to, bytes)
    }
  }

  function byAttacker(): Seen {
    const { to, bytes } = random.pick(random.pick(tap.pairs.filter((pair) => pair.every((each) => isNode(each.to)))))
    return { from: ATTACKER, to, bytes }
  }

  function strange(to: string, bytes: Uint8Array): void {
    const ports = tap.ports(to)
    if (random.chance(0.5) || ports.real === null || !isNode(to)) {
      sent.relayStrangers++
      stranger.send(bytes, ports.virtual, '127.0.0.1')
    } else {
      sent.processStrangers++
      stranger.send(bytes, ports.real, '127.0.0.1')
    }
  }

  function count(reason: string): void {
    sent.reasons.set(reason, (sent.reasons.get(reason) ?? 0) + 1)
  }

  function refusedByMachines(reason: string): number {
    const statuses = real.cluster.views().map(({ status }) => status as { readonly dropped: Readonly<Record<string, number>> } | null)
    return statuses.reduce((sum, status) => sum + (status?.dropped[reason] ?? 0), 0)
  }

  function isNode(id: string): boolean {
    return id.startsWith('n')
  }

  /** Counts the datagrams to and from the relay that were sent but are not yet counted as received or dropped. */
  async function uncounted(): Promise<{ readonly toRelay: number; readonly fromRelay: number }> {
    const report = await relay.report()
    const { passed, dropped } = totalsOf(report)
    const lostAtTap = (await readKernelDrops(tap.localPorts())) ?? 0
    return {
      toRelay: tap.relayed + sent.relay + sent.relayStrangers - (report.strangers + passed + dropped + (report.kernelDrops ?? 0)),
      fromRelay: passed - (tap.delivered + lostAtTap),
    }
  }

  /** Asserts that every datagram is accounted for: forwarded, reported as dropped by the kernel, or dropped with a counted reason. */
  async function addsUp(): Promise<void> {
    // Stop forwarding. Heartbeats never end, and one in flight would be counted by only one of the tap and the relay.
    tap.passes = false
    await expect.poll(uncounted, { timeout: 10_000 }).toEqual({ toRelay: 0, fromRelay: 0 })
    const report = await relay.report()
    const hosts = real.cluster.ids.map((id) => real.cluster.hostStatus(id))
    const reasons = Object.fromEntries(
      REASONS.map((reason) => [reason, hosts.reduce((sum, host) => sum + (host?.dropped[reason] ?? 0), 0)]),
    )
    const strangersHeard = hosts.reduce((sum, host) => sum + (host?.dropped['unknown-sender'] ?? 0), 0)
    const { passed, dropped } = totalsOf(report)
    const lost = {
      relay: report.kernelDrops ?? 0,
      nodes: hosts.reduce((sum, host) => sum + (host?.kernelDrops ?? 0), 0),
      tap: (await readKernelDrops(tap.localPorts())) ?? 0,
    }
    console.log(
      JSON.stringify({ sent: { ...sent, reasons: Object.fromEntries(sent.reasons) }, reasons, strangersHeard, passed, dropped, lost }),
    )
    expect(strangersHeard).toBeLessThanOrEqual(sent.processStrangers)
    expect(strangersHeard + lost.nodes).toBeGreaterThanOrEqual(sent.processStrangers)
    const unsure = lost.relay + lost.nodes + lost.tap
    // The attack is throttled to exercise the nodes' own code, so kernel buffers may drop less than 1% of it.
    expect(unsure).toBeLessThan(COUNT / 100)
    for (const reason of REASONS) {
      const wanted = sent.reasons.get(reason) ?? 0
      expect(reasons[reason], reason).toBeLessThanOrEqual(wanted)
      // Each datagram that the kernel dropped may have held up to four messages.
      expect(reasons[reason], reason).toBeGreaterThanOrEqual(wanted - 4 * unsure)
      expect(wanted, reason).toBeGreaterThan(COUNT / 200)
    }
  }
})

function totalsOf(report: Awaited<ReturnType<UdpRelay['report']>>): { readonly passed: number; readonly dropped: number } {
  const links = Object.values(report.links)
  return {
    passed: links.reduce((sum, link) => sum + link.passed, 0),
    dropped: links.reduce((sum, link) => sum + Object.values(link.dropped).reduce((a, b) => a + b, 0), 0),
  }
}

async function recordedClient(real: Real, recorder: HistoryRecorder, id: string): Promise<Client> {
  const { settings, clock, cluster, driver } = real
  const client = await openClient({ id, settings, nodes: cluster.ids, clock, connect: (options) => driver.connect(options), recorder })
  onTestFinished(() => client.close())
  return client
}

async function loop(client: Client, index: number, working: { readonly on: boolean }): Promise<void> {
  const random = seededRandom(`work/${client.id}`)
  for (let i = 0; working.on; i++) {
    const key = `k${random.between(0, KEYS - 1)}`
    const f = random.chance(0.5) ? 'put' : 'get'
    await client.invoke({ f, key, value: f === 'put' ? `${index}.${i}` : null, timeoutMs: 5_000 })
    await pause(THINK_MS)
  }
}

async function finalReads([client]: readonly Client[]): Promise<void> {
  for (let i = 0; i < KEYS; i++)
    expect(await client?.invoke({ f: 'get', key: `k${i}`, value: null, timeoutMs: 5_000 })).toMatchObject({ outcome: 'ok' })
}

function mb(bytes: number): string {
  return (bytes / 1e6).toFixed(1)
}
