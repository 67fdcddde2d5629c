/** The `splitbrain bench` command: runs a benchmark and prints its measurements, without any pass/fail threshold. */
import { UsageError } from '../util/usage-error.ts'
import { benchChaos, MAIN_MODES, OTHER_MODES } from './chaos-power.ts'
import { benchDynamo } from './dynamo-throughput.ts'
import { benchExplore } from './explore/search-speed.ts'
import { benchFailover } from './failover-time.ts'
import { benchNodes } from './large-cluster.ts'
import { benchJobs } from './load-balancing/policy-comparison.ts'
import { benchLocks } from './locks/lock-check.ts'
import { benchMaelstrom } from './maelstrom/router-speed.ts'
import { benchPage, FULL_PAGE, QUICK_PAGE } from './page/page-speed.ts'
import { benchRaft } from './raft-throughput.ts'
import { benchDatagramRelay } from './relay/datagram-relay-delay.ts'
import { benchTcpRelay } from './relay/tcp-relay-overhead.ts'
import { benchUdpRelay } from './relay/udp-relay-overhead.ts'
import { benchSearch, FULL_SEARCH, QUICK_SEARCH } from './search.ts'
import { benchAppStart } from './servers/app-start.ts'
import { benchServers } from './servers/start-overhead.ts'
import { benchSharded } from './sharded-throughput.ts'
import { benchShrink, FULL_BUDGET, QUICK_BUDGET } from './shrinking.ts'
import { benchSimulatedComputer } from './simulated-computer.ts'
import { benchSimulator } from './simulator-speed.ts'
import { benchStart } from './start-time.ts'
import { benchRendering } from './terminal/tui-network-delay.ts'
import { benchScreen } from './terminal/tui-overhead.ts'
import { benchTransactions } from './transaction-check.ts'
import { benchWriteThroughput } from './write-throughput.ts'

type Print = (line: string) => void

const BENCHES: Readonly<Record<string, (print: Print) => Promise<void>>> = {
  start: benchStart,
  'start-once': (print) => benchStart(print, 1),
  failover: benchFailover,
  'udp-relay': async (print) => {
    const relay = await benchUdpRelay()
    print(
      `udp-relay speed with fault rules, relative to a bare relay: ${formatRatio(relay.againstBare)} (rounds ${relay.againstBareRounds.map(formatRatio).join(' ')})`,
    )
    print(
      `          ${Math.round(relay.relayRoundTripsPerSecond)} against ${Math.round(relay.bareRoundTripsPerSecond)} round trips a second`,
    )
    const drawing = await benchRendering()
    print(
      `          p99 with the full screen against --plain: ${formatRatio(drawing.ratio)} (rounds ${drawing.ratios.map(formatRatio).join(' ')})`,
    )
    print(`          ${formatRatio(drawing.drawnP99Ms)} against ${formatRatio(drawing.plainP99Ms)} ms, in a lab under load`)
  },
  floor: benchWriteThroughput,
  raft: benchRaft,
  dynamo: benchDynamo,
  sharded: benchSharded,
  jobs: benchJobs,
  nodes: benchNodes,
  screen: benchScreen,
  maelstrom: benchMaelstrom,
  relay: async (print) => {
    await benchTcpRelay(print)
    await benchDatagramRelay(print)
  },
  servers: benchServers,
  app: benchAppStart,
  explore: benchExplore,
  shrink: (print) => benchShrink(print, QUICK_BUDGET),
  'shrink-full': (print) => benchShrink(print, FULL_BUDGET),
  transactions: benchTransactions,
  locks: benchLocks,
  simulated: benchSimulatedComputer,
  chaos: (print) => benchChaos(print, MAIN_MODES),
  'chaos-full': (print) => benchChaos(print, OTHER_MODES),
  page: (print) => benchPage(print, QUICK_PAGE),
  'page-full': (print) => benchPage(print, FULL_PAGE),
  // The simulator comes last, because it changes V8's flags for the whole process.
  sim: benchSimulator,
  search: (print) => benchSearch(print, QUICK_SEARCH),
  'search-full': (print) => benchSearch(print, FULL_SEARCH),
}

export const BENCH_NAMES: readonly string[] = Object.keys(BENCHES)

/** `chaos` and the full benchmarks take very long, and a single start adds nothing to `start`, so these run only by name. */
const DEFAULT_BENCHES = BENCH_NAMES.filter((name) => !/^chaos$|-(full|once)$/.test(name))

const formatRatio = (ratio: number): string => ratio.toFixed(2)

export async function runBench(names: readonly string[], print: Print): Promise<number> {
  const unknown = names.find((name) => !Object.hasOwn(BENCHES, name))
  if (unknown !== undefined) {
    throw new UsageError(`unknown benchmark ${unknown}; available: ${BENCH_NAMES.join(', ')}`)
  }
  for (const name of names.length === 0 ? DEFAULT_BENCHES : names) await BENCHES[name]?.(print)
  return 0
}
