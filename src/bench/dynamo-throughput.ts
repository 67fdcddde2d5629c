/** Compares Dynamo mode's throughput and latency with a minimal baseline store. The two take turns on the same machine and relay. */

import { openBaselineCluster } from './baseline/baseline-cluster.ts'
import { type BaselineResult, DYNAMO_PUT } from './baseline/baseline-protocol.ts'
import { openKvLoad } from './kv-load/client-worker-handle.ts'
import { openHealthyLab } from './measurement/bench-lab.ts'
import { compareInterleaved, median } from './measurement/interleaved-rounds.ts'
import { inScratchFolder } from './measurement/scratch-folder.ts'
import { formatFixed, throughputOf } from './measurement/throughput-comparison.ts'
import { warmUp } from './measurement/warm-up.ts'

const NODES = 5
const CLIENTS = 64
/**
 * Keys per client. A client remembers the versions of this many keys, so each put replaces the last one and creates no concurrent version.
 */
const KEYS = 1_000
const ROUNDS = 3
const SLICES = 3
const SLICE_MS = 2_000

/** Benchmarks Dynamo's default cluster (5 nodes, N=3, W=2, fsync before each acknowledgement). Takes about two minutes. */
export function benchDynamo(print: (line: string) => void): Promise<void> {
  return inScratchFolder(async (scope) => {
    const lab = await openHealthyLab(scope, { mode: 'dynamo', nodes: NODES })
    const baseline = scope.use(await openBaselineCluster(lab.run, DYNAMO_PUT, CLIENTS))
    const load = scope.use(await openKvLoad(lab, CLIENTS, KEYS))
    // The baseline store does not count a lost datagram as an error, so only Dynamo's failed puts are counted.
    let notOk = 0
    const compare = async (clients: number, read: (result: BaselineResult) => number) => {
      for (const { run } of [load, baseline]) await warmUp(async () => throughputOf(await run(clients, SLICE_MS)))
      const dynamo = async (): Promise<BaselineResult> => {
        const result = await load.run(clients, SLICE_MS)
        notOk += result.notOk
        return result
      }
      return compareInterleaved(ROUNDS, dynamo, () => baseline.run(clients, SLICE_MS), read, SLICES)
    }
    const { first, second, ratios } = await compare(CLIENTS, throughputOf)
    print(
      `dynamo    puts at ${CLIENTS} clients, ${NODES} nodes, N=3 W=2, durable: ${formatFixed(median(ratios))} of the baseline (rounds ${ratios.map(formatFixed).join(' ')})`,
    )
    print(`          ${Math.round(median(first))} against ${Math.round(median(second))} puts a second`)
    const latency = await compare(1, ({ p50Ms }) => p50Ms)
    const addedMs = latency.first.map((ms, round) => ms - (latency.second[round] ?? Number.NaN))
    const [real, bare, added] = [latency.first, latency.second, addedMs].map((ms) => formatFixed(median(ms)))
    print(`          one client's put: p50 ${real} against ${bare} ms, ${added} more`)
    if (notOk > 0) print(`          ${notOk} puts were not answered ok`)
  })
}
