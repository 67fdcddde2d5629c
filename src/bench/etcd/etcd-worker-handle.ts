/** Lets the main thread start and control the worker thread that runs the benchmark's etcd clients. */
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import type { KvLoad } from '../kv-load/client-worker-handle.ts'
import type { ClosedLoopResult } from '../measurement/closed-loop.ts'
import type { EtcdCluster } from './etcd-cluster.ts'
import type { EtcdClientsData, ToEtcdClients } from './etcd-messages.ts'

/** Starts the etcd clients. In each run they talk to the member that is leader when the run begins. */
export function openEtcdLoad(cluster: EtcdCluster, data: EtcdClientsData): KvLoad {
  const worker = new Worker(bundlePath('etcd.js'), { workerData: data, name: 'etcd', execArgv: [] })
  return {
    run: async (clients, ms, f = 'put') => {
      const message: ToEtcdClients = { f, clients, ms, port: await cluster.leader() }
      worker.postMessage(message)
      const [result] = await once(worker, 'message')
      return result as ClosedLoopResult
    },
    close: async () => {
      await worker.terminate()
    },
  }
}
