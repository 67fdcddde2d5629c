/**
 * The benchmarks' baseline: a minimal replicated store with only the messages and fsyncs that any such store needs. Its processes use the
 * same flags and relay as real nodes. A put goes from the client to a coordinator or leader, then to the replicas. Each appends it
 * and calls fdatasync; the client gets its reply once a quorum is durable. As in a real node, frames share datagrams and appends share a
 * sync. It has no checksums, encoding, vector clocks, data store, hints, failure detection, gossip, retries or history, so a mode's
 * overhead is its distance from this baseline.
 */

import { once } from 'node:events'
import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import { processStarter, type StartedProcess } from '../../cluster/process/execa-spawn.ts'
import { nodeFlags } from '../../drivers/machine/launcher.ts'
import type { Run } from '../../lab/run/run.ts'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import { machineDriverOf } from '../measurement/bench-lab.ts'
import { createScratchFolder } from '../measurement/scratch-folder.ts'
import type { BaselineClientsRequest, BaselineNodeConfig, BaselineResult, PutProfile } from './baseline-protocol.ts'

export interface BaselineCluster {
  readonly pids: readonly number[]
  run(clients: number, ms: number): Promise<BaselineResult>
  close(): Promise<void>
}

export async function openBaselineCluster(run: Run, put: PutProfile, clients: number): Promise<BaselineCluster> {
  const { mode, network: relay } = machineDriverOf(run)
  const start = await processStarter()
  const folder = createScratchFolder()
  const processes: StartedProcess[] = []
  const thread = new Worker(bundlePath('bare.js'), { name: 'bare-clients', execArgv: [] })
  const kill = (): void => {
    for (const child of processes) child.kill('SIGKILL')
  }
  // An interrupt skips `close`. A node that is still starting must be killed before its folder is removed.
  process.prependListener('exit', kill)
  const close = async (): Promise<void> => {
    process.off('exit', kill)
    kill()
    await thread.terminate()
    folder.remove()
  }
  try {
    const ports = await Promise.all(Array.from({ length: put.nodes }, (_, i) => relay.open(`f${i + 1}`)))
    await Promise.all(
      ports.map(async (virtualPort, i) => {
        const replicas = Array.from({ length: put.replicas }, (_, step) => ports[(i + 1 + step) % put.nodes] ?? 0)
        const config: BaselineNodeConfig = { file: join(folder.path, `f${i + 1}`), put, port: virtualPort, replicas }
        const child = start([process.execPath, ...nodeFlags(mode), bundlePath('bare.js'), JSON.stringify(config)], {
          // Give each process its own OS session, like the lab's nodes. Linux divides CPU time by session, which affects the result.
          detached: true,
          stdio: ['ignore', 'ignore', 'inherit'],
          ipc: true,
          env: process.env,
        })
        processes.push(child)
        const [{ port }] = (await once(child, 'message')) as [{ readonly port: number }]
        await relay.attach(`f${i + 1}`, port)
      }),
    )
    const clientIds = Array.from({ length: clients }, (_, i) => `g${i + 1}`)
    const clientPorts = await Promise.all(clientIds.map((id) => relay.open(id)))
    const sharedPort = await callWorker<number>(thread, { type: 'open', ports: clientPorts, put })
    await Promise.all(clientIds.map((id) => relay.attach(id, sharedPort)))
    const entryPorts = ports.slice(0, put.entrances)
    const pids = processes.flatMap(({ pid }) => pid ?? [])
    return { pids, run: (count, ms) => callWorker<BaselineResult>(thread, { type: 'run', nodes: entryPorts, clients: count, ms }), close }
  } catch (error) {
    await close()
    throw error
  }
}

/** Sends one request to the worker and awaits the reply. Rejects if the worker fails. Calls must not overlap. */
async function callWorker<T>(worker: Worker, message: BaselineClientsRequest): Promise<T> {
  const replied = once(worker, 'message')
  worker.postMessage(message)
  const [reply] = await replied
  return reply as T
}
