/** The relay's worker thread. Serves the lab's requests, and exits on any unexpected error. */

import { parentPort } from 'node:worker_threads'
import { assert } from '../../protocol/assert.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { StallProbe } from '../../runtime/process/event-loop-stall-probe.ts'
import { RunClock, type SharedClock } from '../../util/io/run-clock.ts'
import { readKernelDrops } from '../../util/io/udp-kernel-drops.ts'
import type { LinkUpdate, NetworkReport, TimeSpan } from '../types.ts'
import { addLocalRelay } from './local-relays.ts'
import { Relay, RelayRequestError } from './relay.ts'

/** The first message to the relay's thread, which may have been started before its run. */
export interface RelayWorkerData {
  readonly seed: string
  readonly clock: SharedClock
}

export type RelayMethods = typeof methods

/** Each later message calls one of the `RelayMethods`, and gets one response with the same `ticket`. */
export interface RelayRequest {
  readonly ticket: number
  readonly method: keyof RelayMethods
  readonly args: readonly unknown[]
}

export type RelayResponse =
  | { readonly type: 'answer'; readonly ticket: number; readonly value: unknown }
  /** The request failed, for example on a denied port or an unknown endpoint. The relay keeps running. */
  | { readonly type: 'refused'; readonly ticket: number; readonly message: string; readonly code: string }

const STALL_PROBE_MS = 20

assert(parentPort !== null, 'the relay runs in a worker thread')
const port = parentPort

// The thread's first message sets both, before any request is served.
let relay: Relay
let stalls: StallProbe

async function report(): Promise<NetworkReport> {
  const drops = await readKernelDrops(relay.virtualPorts())
  const stall = stalls.take()
  return {
    links: relay.counters(),
    strangers: relay.strangers,
    socketErrors: relay.socketErrors,
    kernelDrops: drops,
    stallMs: stall.ms,
    stallLabMs: stall.labMs,
    receiveBufferBytes: relay.receiveBufferBytes(),
  }
}

const methods = {
  open: (id: EndpointId) => relay.open(id),
  attach: (id: EndpointId, realPort: number) => relay.attach(id, realPort),
  detach: (id: EndpointId) => relay.detach(id),
  apply: (updates: readonly LinkUpdate[]) => ({ atNs: Math.round(relay.apply(updates) * 1e6), touched: relay.touched() }),
  release: () => relay.release(),
  setTransitTime: (ms: number) => relay.transit.setTime(ms),
  transitReport: () => relay.transitReport(),
  dropInFlight: (id: number) => relay.transit.drop(id),
  report,
  delays: () => relay.delays(),
  trace: () => relay.takeTrace(),
  pastTrace: (span: TimeSpan) => relay.pastTrace(span),
  /** Closes every socket and ends the thread, without a response. */
  close: () => relay.close().then(() => process.exit(0)),
}

function post(message: RelayResponse): void {
  port.postMessage(message)
}

/** Serves one request. Invalid requests and system errors (such as EMFILE) are reported back; any other error ends the thread. */
async function serve({ ticket, method, args }: RelayRequest): Promise<void> {
  try {
    const value: unknown = Reflect.apply(methods[method], null, args)
    post({ type: 'answer', ticket, value: value instanceof Promise ? await value : value })
  } catch (error) {
    const isRequestError = error instanceof RelayRequestError || (error instanceof Error && 'syscall' in error)
    if (!isRequestError) throw error
    post({ type: 'refused', ticket, message: error.message, code: String('code' in error ? error.code : 'refused') })
  }
}

port.once('message', (data: RelayWorkerData) => {
  const clock = RunClock.join(data.clock)
  relay = new Relay(data.seed, clock)
  addLocalRelay(data.clock, relay)
  stalls = new StallProbe({ everyMs: STALL_PROBE_MS, clock })
  port.on('message', serve)
})
