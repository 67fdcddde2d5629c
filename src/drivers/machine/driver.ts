/** The driver of modes whose nodes are state machines: each runs in our own runtime, and all messages pass through the UDP relay. */
import type { LauncherContext, NodeLauncher } from '../../cluster/node-handle.ts'
import type { TransitReport, UdpRelay } from '../../network/types.ts'
import { startUdpRelay } from '../../network/udp/relay-thread.ts'
import { assert } from '../../protocol/assert.ts'
import type { ClientAnswer } from '../../protocol/cluster-view.ts'
import { initialNodeIds } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, InspectQuery } from '../../protocol/machine.ts'
import { isMachineMode, type MachineMode } from '../../protocol/machine-mode.ts'
import { handleOf } from '../../protocol/mode-handle.ts'
import type { Addresses } from '../../runtime/process/udp/udp-event-loop.ts'
import type { ClientConnection, ConnectionOptions, ProbeConnection, ProbeConnectionOptions } from '../../workload/client-connection.ts'
import type { LoadGenerator, LoadOptions, LoadPlan } from '../../workload/types.ts'
import type { AwaitedProcess, Driver, DriverOptions } from '../driver.ts'
import { AddressBook, type AddressListener } from './address-book.ts'
import { connectClient, connectProbe, type MachineClientContext } from './connections.ts'
import { Launcher } from './launcher.ts'
import { LoadThread } from './load/load-thread.ts'
import type { NodeProcess } from './node-process.ts'

const RELAY_THREAD: AwaitedProcess = { name: 'the network', sinceMs: 0 }

export class MachineDriver implements Driver {
  readonly mode: MachineMode
  readonly nodes: readonly EndpointId[]
  readonly network: UdpRelay
  readonly #options: DriverOptions
  readonly #addresses: AddressBook
  /** The latest process of each node and helper. */
  readonly #processes = new Map<EndpointId, NodeProcess>()
  /** The latest connection of each client of this thread, and the latest load. */
  readonly #clients = new Map<EndpointId, Pick<ClientConnection, 'inspect'>>()
  #load: LoadThread | null = null

  /** `relay` replaces the UDP relay that the driver would start. The driver closes it. */
  constructor(options: DriverOptions, relay?: UdpRelay) {
    const { mode, nodes, settings, seed, clock } = options
    assert(isMachineMode(mode), 'the machine driver runs state machines')
    this.mode = mode
    this.nodes = initialNodeIds(mode, nodes, settings)
    this.network = relay ?? startUdpRelay({ seed, clock: clock.shareWith(RELAY_THREAD.name) })
    this.#options = options
    this.#addresses = new AddressBook(this.network, this.#processes)
  }

  createLauncher(context: LauncherContext): NodeLauncher {
    return new Launcher({
      ...context,
      options: this.#options,
      relay: this.network,
      founders: this.nodes,
      addresses: this.#addresses,
      processes: this.#processes,
    })
  }

  /**
   * Attaches a client's socket to the network. Resolves to the addresses of all endpoints once the live nodes know the client.
   * `onAddresses` is called on later changes.
   */
  attachClient(id: EndpointId, realPort: number, onAddresses: AddressListener = () => {}): Promise<Addresses> {
    return this.#addresses.connect(id, realPort, onAddresses)
  }

  async connect(options: ConnectionOptions): Promise<ClientConnection> {
    return this.#listed(options.id, await connectClient(this.#clientContext(), options))
  }

  async connectProbe(options: ProbeConnectionOptions): Promise<ProbeConnection> {
    return this.#listed(options.id, await connectProbe(this.#clientContext(), options))
  }

  startLoad(plan: LoadPlan, options: LoadOptions): Promise<LoadGenerator> {
    const thread = new LoadThread(plan, { ...options, ...this.#clientContext(), mode: handleOf(this.mode), clock: this.#options.clock })
    this.#load = thread
    return thread.started.promise.then(() => thread)
  }

  async inspectClients(query: InspectQuery): Promise<readonly ClientAnswer[]> {
    const own = [...this.#clients].flatMap(([id, client]) => (client.inspect === undefined ? [] : [{ id, answer: client.inspect(query) }]))
    return [...own, ...((await this.#load?.inspect(query)) ?? [])]
  }

  awaitedProcesses(): readonly AwaitedProcess[] {
    return [RELAY_THREAD, ...[...this.#processes.values(), this.#load].flatMap((each) => each?.awaited ?? [])]
  }

  setTransitTime(ms: number): Promise<void> {
    return this.network.setTransitTime(ms)
  }

  transitReport(): Promise<TransitReport> {
    return this.network.transitReport()
  }

  dropInFlight(id: number): Promise<boolean> {
    return this.network.dropInFlight(id)
  }

  close(): Promise<void> {
    return this.network.close()
  }

  #listed<Connection extends Pick<ClientConnection, 'inspect'>>(id: EndpointId, connection: Connection): Connection {
    this.#clients.set(id, connection)
    return connection
  }

  #clientContext(): MachineClientContext {
    const { seed, bug, runId, clock } = this.#options
    return { mode: this.mode, seed, bug, runId, clock, connect: (id, port, onAddresses) => this.attachClient(id, port, onAddresses) }
  }
}
