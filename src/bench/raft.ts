/**
 * Raft mode through the shim, the messages and syncs that no Raft can leave out (bare-cluster.ts), and etcd where it is installed: in turn
 * on one machine, asked by as many clients, each with a socket of its own.
 */
import { Lab } from '../lab/lab.ts'
import { runOptions } from '../lab/open.ts'
import { openBareCluster } from './bare-cluster.ts'
import { RAFT_PUT } from './bare-protocol.ts'
import { findEtcd, startEtcd } from './etcd-cluster.ts'
import { openEtcdLoad } from './etcd-load.ts'
import { openPutLoad } from './put-load.ts'
import { scratchFolder } from './scratch-folder.ts'
import { type BenchRow, described, measureRow, perSecond, type Side } from './sides.ts'
import { warmed } from './warm.ts'

export interface RaftBenchOptions {
  readonly rounds?: number
  readonly slices?: number
  /** How long a slice measures, milliseconds. */
  readonly ms?: number
  readonly clients?: readonly number[]
}

const NODES = RAFT_PUT.nodes
const VALUE_BYTES = 64
/** Of each client: so few that a read finds what a put has left. */
const KEYS = 10

/** Hears each row as soon as it is measured. About three minutes with the defaults, and a third less without etcd. */
export async function measureRaft(
  { rounds = 5, slices = 3, ms = 500, clients = [1, 32, 256] }: RaftBenchOptions,
  etcd: ReturnType<typeof findEtcd>,
  hear: (row: BenchRow) => void,
): Promise<void> {
  const most = Math.max(...clients)
  const folder = scratchFolder()
  const closers: (() => void | Promise<void>)[] = [() => folder.remove()]
  try {
    const lab = await Lab.open(runOptions({ mode: 'raft', nodes: NODES, baseDir: folder.path }))
    closers.push(() => lab.close())
    const healthy = await lab.do('expect healthy within 20s')
    if (healthy.status !== 'ok') throw new Error(healthy.text ?? healthy.status)
    const load = await openPutLoad(lab, most, KEYS, VALUE_BYTES)
    closers.push(() => load.close())
    const floor = await openBareCluster(lab.run, RAFT_PUT, most)
    closers.push(() => floor.close())
    const ours: Side = { name: 'raft', pids: [...lab.run.cluster.pids().values()], run: load.run }
    const bare: Side = {
      name: 'the bare floor',
      pids: floor.pids,
      run: async (count, forMs) => {
        const { puts: answered, ...rest } = await floor.run(count, forMs)
        return { answered, ...rest }
      },
    }
    const others: Side[] = []
    if (etcd !== null) {
      const cluster = await startEtcd(etcd, NODES)
      closers.push(() => cluster.close())
      const asking = openEtcdLoad(cluster, { clients: most, keys: KEYS, valueBytes: VALUE_BYTES })
      closers.push(() => asking.close())
      others.push({ name: 'etcd', pids: cluster.pids, run: asking.run })
    }
    for (const f of ['put', 'get'] as const) {
      const sides = f === 'put' ? [ours, bare, ...others] : [ours, ...others]
      for (const { run } of sides) await warmed(async () => perSecond(await run(most, ms, f)))
      for (const count of clients) hear(await measureRow(sides, f, count, { rounds, slices, ms }))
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
    for (const text of described(row)) print(`          ${text}`)
  })
}
