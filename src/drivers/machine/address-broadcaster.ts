/** Sends the address table to all nodes and clients whenever an endpoint joins or leaves. */
import type { EndpointId } from '../../protocol/machine.ts'
import type { Addresses } from '../../runtime/process/udp/udp-event-loop.ts'
import type { NodeProcess } from './node-process.ts'
import type { AddressBook } from './virtual-port-table.ts'

export type AddressListener = (addresses: Addresses) => void

/** How long to wait for a node to confirm the new addresses. */
const ACK_TIMEOUT_MS = 500

export class AddressBroadcaster {
  readonly #addresses: AddressBook
  readonly #processes: () => readonly NodeProcess[]
  /** Clients and the health probe, which get addresses by callback instead of IPC. */
  readonly #clients = new Map<EndpointId, AddressListener>()
  #last: Promise<void> = Promise.resolve()
  #next: Promise<void> | null = null

  constructor(addresses: AddressBook, processes: () => readonly NodeProcess[]) {
    this.#addresses = addresses
    this.#processes = processes
  }

  async connect(id: EndpointId, realPort: number, onAddresses: AddressListener): Promise<Addresses> {
    const isNew = await this.#addresses.open(id)
    await this.#addresses.attach(id, realPort)
    if (isNew) await this.broadcast()
    this.#clients.set(id, onAddresses)
    return this.#addresses.all()
  }

  /**
   * Sends the current addresses to all endpoints, and resolves when they have them. All calls made while a broadcast is running are served
   * by one further broadcast.
   */
  broadcast(): Promise<void> {
    this.#next ??= this.#last.then(() => {
      this.#next = null
      return this.#sendAddresses()
    })
    this.#last = this.#next
    return this.#next
  }

  /**
   * Sends each node the addresses and then a status query. IPC messages arrive in order, so the reply confirms that the node has the
   * addresses.
   */
  async #sendAddresses(): Promise<void> {
    const addresses = this.#addresses.all()
    for (const listener of this.#clients.values()) listener(addresses)
    await Promise.all(
      this.#processes().map(async (nodeProcess) => {
        if (nodeProcess.state === 'starting') return
        nodeProcess.post({ type: 'addresses', addresses })
        await nodeProcess.inspect({ what: 'status' }, ACK_TIMEOUT_MS)
      }),
    )
  }
}
