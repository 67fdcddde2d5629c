/** Lets the main thread control the two worker threads of the relay benchmark: the traffic generator and the baseline relay. */
import { once } from 'node:events'
import { Worker } from 'node:worker_threads'
import { bundlePath } from '../../util/io/bundle-paths.ts'
import type {
  ForwardRequest,
  RelayWorkerRole,
  TcpTrafficRequest,
  TrafficRequest,
  TrafficResult,
  UdpTrafficRequest,
} from './worker-messages.ts'

/** Endpoints in a worker thread that ping each other through a relay. */
export interface RelayTraffic {
  readonly realPorts: readonly number[]
  /**
   * Sends pings through the relay for `ms`, at a total of `perSecond` (0: as fast as replies arrive). `virtualPorts` holds the relay's port
   * for each endpoint, in the order of `realPorts`. Runs must not overlap, and must all use the same relay.
   */
  run(virtualPorts: readonly number[], perSecond: number, ms: number): Promise<TrafficResult>
  close(): Promise<void>
}

export async function openRelayTraffic(endpoints: number): Promise<RelayTraffic> {
  const worker = startWorker('traffic')
  return {
    realPorts: await callWorker<number[]>(worker, { type: 'open', endpoints }),
    run: (virtualPorts, perSecond, ms) => callWorker<TrafficResult>(worker, { type: 'run', virtualPorts, ms, perSecond }),
    close: () => worker[Symbol.asyncDispose](),
  }
}

export async function openBaselineRelay(realPorts: readonly number[]) {
  const worker = startWorker('bare-relay')
  return { virtualPorts: await callWorker<number[]>(worker, { realPorts }), close: (): Promise<void> => worker[Symbol.asyncDispose]() }
}

export function startWorker(role: RelayWorkerRole): Worker {
  return new Worker(bundlePath('bench.js'), { workerData: role, name: role, execArgv: [] })
}

/** Sends one request to the worker and awaits the reply. Rejects if the worker fails. Calls must not overlap. */
export async function callWorker<T>(
  worker: Worker,
  message: ForwardRequest | TrafficRequest | TcpTrafficRequest | UdpTrafficRequest,
): Promise<T> {
  const replied = once(worker, 'message')
  worker.postMessage(message)
  const [reply] = await replied
  return reply as T
}
