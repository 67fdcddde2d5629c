/**
 * The load generator's worker thread. It runs all load clients, so that rendering and checking on the main thread cannot slow them.
 * They share one socket.
 */

import { parentPort, workerData } from 'node:worker_threads'
import { loadMode, requireMachineMode } from '../../../modes/load-mode.ts'
import { assert } from '../../../protocol/assert.ts'
import { endpointOf } from '../../../protocol/endpoint-ids.ts'
import { CLIENT_END_EVENT, type EndpointId, type MachineEvent, STATE_QUERY } from '../../../protocol/machine.ts'
import type { MachineMode } from '../../../protocol/machine-mode.ts'
import { isOwnOperation } from '../../../protocol/mode-commands.ts'
import { seededRandom } from '../../../protocol/random.ts'
import { isReasonEvent } from '../../../protocol/recorded-reason.ts'
import type { SharedKnowledge } from '../../../protocol/shared-knowledge.ts'
import { specialiseMode } from '../../../protocol/specialise-mode.ts'
import type { Addresses } from '../../../runtime/process/udp/udp-event-loop.ts'
import { Ed25519Signatures } from '../../../util/io/ed25519-signatures.ts'
import { RunClock } from '../../../util/io/run-clock.ts'
import type { ClientConnection, ConnectionOptions } from '../../../workload/client-connection.ts'
import { RunningLoad } from '../../../workload/load/running-load.ts'
import { ClientEndpoint, openSharedSocket } from '../client-endpoint.ts'
import type { FromLoadWorker, LoadWorkerData, ToLoadWorker } from './worker-messages.ts'

const HEARTBEAT_MS = 20

const { plan, mode: handle, bug, settings, nodes, epoch, runId, sharedClock } = workerData as LoadWorkerData
assert(parentPort !== null, 'the load worker runs in a thread')
const port = parentPort
const post = (message: FromLoadWorker): void => port.postMessage(message)
const clock = RunClock.join(sharedClock)
if (sharedClock.dilation !== undefined) setInterval(() => clock.beat(HEARTBEAT_MS, null), HEARTBEAT_MS)
if (clock.userCode !== null) clock.userCode.onSlow = (id, handler) => post({ type: 'slow-handler', id, handler })
const signatures = new Ed25519Signatures(plan.seed)
// `start` sets both, before any message is served.
let mode: MachineMode
let socket: Awaited<ReturnType<typeof openSharedSocket>>
type AddressListener = (addresses: Addresses) => void

/** An endpoint of the load in the lab's network, and what its clients have in common. */
interface LoadEndpoint {
  readonly connected: PromiseWithResolvers<void>
  readonly listeners: AddressListener[]
  readonly knowledge: SharedKnowledge
  addresses: Addresses
}

const endpoints = new Map<EndpointId, LoadEndpoint>(
  plan.clients.map((id) => [id, { connected: Promise.withResolvers(), listeners: [], knowledge: new Map(), addresses: {} }]),
)
const clients = new Map<EndpointId, ClientEndpoint>()
let load: RunningLoad | null = null

function onMessage(message: ToLoadWorker): void {
  switch (message.type) {
    case 'addresses':
      setAddresses(endpointOfClient(message.id), message.addresses)
      break
    case 'refused':
      endpointOfClient(message.id).connected.reject(new Error(message.why))
      break
    case 'reach':
      load?.setReachable(message.id, message.nodes)
      break
    case 'set':
      load?.set(message.name, message.value)
      break
    case 'change':
      load?.change(message.change)
      break
    case 'inspect':
      post({ type: 'inspected', answers: [...clients].map(([id, client]) => ({ id, answer: client.inspect(message.query) })) })
      break
    case 'stop':
      void load?.stop().then(async (report) => {
        reportLastStates()
        // The lab terminates this thread next. Node.js aborts the whole process if that happens while a socket receives.
        await socket.close()
        post({ type: 'stopped', report })
      })
  }
}

void start()

async function start(): Promise<void> {
  mode = requireMachineMode(specialiseMode(await loadMode(handle), settings), 'the load thread')
  socket = await openSharedSocket()
  port.on('message', onMessage)
  load = await RunningLoad.start({
    plan,
    epoch,
    clock,
    nodes,
    settings,
    connect,
    draw:
      mode.load?.nextRequest &&
      ((context) => {
        const request = mode.load?.nextRequest?.({ ...context, nodes }) ?? null
        return request !== null && isOwnOperation(mode, request.f) ? { ...request, about: 'own' } : request
      }),
    onReport: (report) => post({ type: 'report', report }),
    // Rethrow: the lab learns of the failure from the worker's error event.
    onFailure: (error) => {
      throw error
    },
  })
  post({ type: 'started' })
}

function postEvent(id: EndpointId, event: MachineEvent): void {
  if (isReasonEvent(event) || mode.observers?.createRunObserver !== undefined)
    post({ type: 'event', origin: { id, incarnation: epoch, atMs: clock.nowNs() / 1e6 }, event })
}

function reportLastStates(): void {
  if (mode.observers?.createRunObserver === undefined) return
  for (const [id, client] of clients) postEvent(id, { type: CLIENT_END_EVENT, state: client.inspect(STATE_QUERY) })
  clients.clear()
}

function endpointOfClient(id: EndpointId): LoadEndpoint {
  const endpoint = endpoints.get(endpointOf(id))
  assert(endpoint !== undefined, 'a client of the load is on one of its endpoints')
  return endpoint
}

function setAddresses(endpoint: LoadEndpoint, addresses: Addresses): void {
  endpoint.addresses = addresses
  endpoint.connected.resolve()
  for (const listener of endpoint.listeners) listener(addresses)
}

async function connect(options: ConnectionOptions): Promise<ClientConnection> {
  const { id } = options
  const endpoint = endpointOfClient(id)
  const isFirst = id === endpointOf(id)
  const random = seededRandom(`${plan.seed}/${id}/${epoch}`)
  const knowledge = isFirst && plan.maxClients === undefined ? undefined : endpoint.knowledge
  const client = await ClientEndpoint.open({
    ...options,
    runId,
    socket,
    clock,
    onEvent: (event) => postEvent(id, event),
    machine: mode.createClient({ id, nodes, settings, random, bug, signatures, knowledge, zone: plan.zones?.[endpointOf(id)] }),
    async connect(_, realPort, onAddresses) {
      if (isFirst) post({ type: 'connect', id, port: realPort })
      await endpoint.connected.promise
      endpoint.listeners.push(onAddresses)
      return endpoint.addresses
    },
  })
  clients.set(id, client)
  return client
}
