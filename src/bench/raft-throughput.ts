/** Compares Raft mode with the baseline store and etcd (if installed), in interleaved runs with the same load. */

import { openBaselineCluster } from './baseline/baseline-cluster.ts'
import { RAFT_PUT } from './baseline/baseline-protocol.ts'
import { type EtcdBinary, findEtcd, openEtcdLoad, startEtcd } from './etcd/etcd-cluster.ts'
import { openKvLoad } from './kv-load/client-worker-handle.ts'
import { openHealthyLab } from './measurement/bench-lab.ts'
import { inScratchFolder } from './measurement/scratch-folder.ts'
import {
  type BenchedSystem,
  compareThroughput,
  formatThroughputRow,
  type RoundPlan,
  type ThroughputRow,
} from './measurement/throughput-comparison.ts'

const NODES = RAFT_PUT.nodes
const VALUE_BYTES = 64
const KEYS = 10

/** Runs the Raft benchmark and passes each result to `onRow` at once. Takes about three minutes, or two without etcd. */
export function measureRaft(plan: RoundPlan, etcd: EtcdBinary | null, onRow: (row: ThroughputRow) => void): Promise<void> {
  const clients = Math.max(...plan.clients)
  return inScratchFolder(async (scope) => {
    const lab = await openHealthyLab(scope, { mode: 'raft', nodes: NODES })
    const load = scope.use(await openKvLoad(lab, clients, KEYS, VALUE_BYTES))
    const baseline = scope.use(await openBaselineCluster(lab.run, RAFT_PUT, clients))
    const raft: BenchedSystem = { name: 'raft', pids: [...lab.run.cluster.pids().values()], run: load.run }
    const others: BenchedSystem[] = []
    if (etcd !== null) {
      const cluster = scope.use(await startEtcd(etcd, NODES))
      const { run } = scope.use(openEtcdLoad(cluster, { clients, keys: KEYS, valueBytes: VALUE_BYTES }))
      others.push({ name: 'etcd', pids: cluster.pids, run })
    }
    await compareThroughput([raft, { name: 'the baseline', ...baseline }, ...others], 'put', plan, onRow)
    await compareThroughput([raft, ...others], 'get', plan, onRow)
  })
}

export async function benchRaft(print: (line: string) => void): Promise<void> {
  const etcd = findEtcd()
  print(`raft      ${NODES} nodes, values of ${VALUE_BYTES} bytes, puts are stored on a majority of disks, reads are linearizable`)
  print(
    etcd === null
      ? '          no etcd to compare with: apt-get install etcd-server, or SPLITBRAIN_ETCD=/path/to/etcd'
      : `          beside etcd ${etcd.version}, ${NODES} members, which talk directly`,
  )
  await measureRaft({ rounds: 5, slices: 3, ms: 500, clients: [1, 32, 256] }, etcd, (row) => {
    for (const text of formatThroughputRow(row)) print(`          ${text}`)
  })
}
