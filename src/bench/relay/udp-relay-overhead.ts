/** Measures the relay's throughput, with fault rules on every link, against a relay without rules. */

import { OPEN_LINK, type UdpRelay } from '../../network/types.ts'
import { startUdpRelay } from '../../network/udp/relay-thread.ts'
import { nodeIds } from '../../protocol/endpoint-ids.ts'
import { RunClock } from '../../util/io/run-clock.ts'
import { compareInterleaved, median, SLICES } from '../measurement/interleaved-rounds.ts'
import { openBaselineRelay, openRelayTraffic } from './worker-handles.ts'

export interface UdpRelayBench {
  /** Median over the rounds of the relay's throughput divided by the baseline relay's. 1 means no overhead. */
  readonly againstBare: number
  readonly againstBareRounds: readonly number[]
  readonly relayRoundTripsPerSecond: number
  readonly bareRoundTripsPerSecond: number
}

export interface UdpRelayBenchOptions {
  readonly rounds?: number
  readonly ms?: number
}

const ENDPOINTS = 5
/** A fault probability so small that every link rule is evaluated, but none changes the traffic. */
const NEGLIGIBLE_PROBABILITY = 1e-12

/** Each round measures both relays, so that machine noise affects both. Takes about 10 s with the defaults. */
export async function benchUdpRelay({ rounds = 5, ms = 1_000 }: UdpRelayBenchOptions = {}): Promise<UdpRelayBench> {
  await using closers = new AsyncDisposableStack()
  const relay = startUdpRelay({ seed: 'bench', clock: new RunClock().shareWith('relay') })
  closers.defer(() => relay.close())
  const traffic = await openRelayTraffic(ENDPOINTS)
  closers.defer(() => traffic.close())
  const baselineTraffic = await openRelayTraffic(ENDPOINTS)
  closers.defer(() => baselineTraffic.close())
  const baseline = await openBaselineRelay(baselineTraffic.realPorts)
  closers.defer(() => baseline.close())
  const relayPorts = await openWithRules(relay, traffic.realPorts)
  // Warm up the JIT compiler for both relays.
  await traffic.run(relayPorts, 0, ms / 2)
  await baselineTraffic.run(baseline.virtualPorts, 0, ms / 2)
  const speed = await compareInterleaved(
    rounds,
    () => traffic.run(relayPorts, 0, ms / SLICES),
    () => baselineTraffic.run(baseline.virtualPorts, 0, ms / SLICES),
    (result) => result.roundTripsPerSecond,
  )
  return {
    againstBare: median(speed.ratios),
    againstBareRounds: speed.ratios,
    relayRoundTripsPerSecond: median(speed.first),
    bareRoundTripsPerSecond: median(speed.second),
  }
}

async function openWithRules(relay: UdpRelay, realPorts: readonly number[]): Promise<number[]> {
  const ids = nodeIds(realPorts.length)
  const ports = await Promise.all(ids.map((id) => relay.open(id)))
  await Promise.all(ids.map((id, i) => relay.attach(id, realPorts[i] ?? 0)))
  const rules = {
    ...OPEN_LINK,
    loss: NEGLIGIBLE_PROBABILITY,
    corrupt: NEGLIGIBLE_PROBABILITY,
    duplicate: NEGLIGIBLE_PROBABILITY,
    reorder: NEGLIGIBLE_PROBABILITY,
  }
  await relay.apply(ids.flatMap((from) => ids.map((to) => ({ from, to, rules }))))
  return ports
}
