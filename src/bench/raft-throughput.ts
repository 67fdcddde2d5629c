/** Compares Raft mode with the baseline store and etcd (if installed), in interleaved runs with the same load. */
import { Lab } from '../lab/lab.ts'
import { runOptionsOf } from '../lab/open-lab.ts'
import { openBaselineCluster } from './baseline/baseline-cluster.ts'
import { RAFT_PUT } from './baseline/baseline-protocol.ts'
import { findEtcd, startEtcd } from './etcd/etcd-cluster.ts'
import { openEtcdLoad } from './etcd/etcd-worker-handle.ts'
import { openKvLoad } from './kv-load/client-worker-handle.ts'
import { createScratchFolder } from './measurement/scratch-folder.ts'
import {
  type BenchedSystem,
  formatThroughputRow,
  measureThroughputRow,
  type ThroughputRow,
  throughputOf,
} from './measurement/throughput-comparison.ts'
import { warmUp } from './measurement/warm-up.ts'

export interface RaftBenchOptions {
  readonly rounds?: number
  readonly slices?: number
  readonly ms?: number
  readonly clients?: readonly number[]
}

const NODES = RAFT_PUT.nodes
const VALUE_BYTES = 64
const KEYS = 10

/** Runs the Raft benchmark and passes each result to `onRow` at once. Takes about three minutes by default, or two without etcd. */
export async function measureRaft(
  { rounds = 5, slices = 3, ms = 500, clients = [1, 32, 256] }: RaftBenchOptions,
  etcd: ReturnType<typeof findEtcd>,
  onRow: (row: ThroughputRow) => void,
): Promise<void> {
  const maxClients = Math.max(...clients)
  const folder = createScratchFolder()
  const closers: (() => void | Promise<void>)[] = [() => folder.remove()]
  try {
    const lab = await Lab.open(runOptionsOf({ mode: 'raft', nodes: NODES, baseDir: folder.path }))
    closers.push(() => lab.close())
    const healthy = await lab.do('expect healthy within 20s')
    if (healthy.status !== 'ok') throw new Error(healthy.text ?? healthy.status)
    const load = await openKvLoad(lab, maxClients, KEYS, VALUE_BYTES)
    closers.push(() => load.close())
    const baseline = await openBaselineCluster(lab.run, RAFT_PUT, maxClients)
    closers.push(() => baseline.close())
    const raft: BenchedSystem = { name: 'raft', pids: [...lab.run.cluster.pids().values()], run: load.run }
    const baselineSystem: BenchedSystem = {
      name: 'the bare floor',
      pids: baseline.pids,
      run: async (count, forMs) => {
        const { puts: answered, ...rest } = await baseline.run(count, forMs)
        return { answered, ...rest }
      },
    }
    const others: BenchedSystem[] = []
    if (etcd !== null) {
      const cluster = await startEtcd(etcd, NODES)
      closers.push(() => cluster.close())
      const etcdLoad = openEtcdLoad(cluster, { clients: maxClients, keys: KEYS, valueBytes: VALUE_BYTES })
      closers.push(() => etcdLoad.close())
      others.push({ name: 'etcd', pids: cluster.pids, run: etcdLoad.run })
    }
    for (const f of ['put', 'get'] as const) {
      const systems = f === 'put' ? [raft, baselineSystem, ...others] : [raft, ...others]
      for (const { run } of systems) await warmUp(async () => throughputOf(await run(maxClients, ms, f)))
      for (const count of clients) onRow(await measureThroughputRow(systems, f, count, { rounds, slices, ms }))
    }
  } finally {
    for (const close of closers.reverse()) await close()
  }
}

export async function benchRaft(print: (line: string) => void): Promise<void> {
  const etcd = findEtcd()
  print(`raft      ${NODES} nodes, values of ${VALUE_BYTES} bytes, a put is on a majority of disks, a read is linearizable`)
  print(
    etcd === null
      ? '          no etcd to compare with: apt-get install etcd-server, or SPLITBRAIN_ETCD=/path/to/etcd'
      : `          beside etcd ${etcd.version}, ${NODES} members, which talk directly`,
  )
  await measureRaft({}, etcd, (row) => {
    for (const text of formatThroughputRow(row)) print(`          ${text}`)
  })
}
