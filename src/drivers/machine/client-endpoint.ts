/** Runs a protocol's client state machine on a UDP socket. Used by interactive clients, load clients and the health probe. */

import { crc32 } from 'node:zlib'
import { isNode } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, InspectQuery, Machine, Operation } from '../../protocol/machine.ts'
import { PRINT_EVENT } from '../../protocol/machine.ts'
import { EMPTY_STREAM } from '../../runtime/node/host-interface.ts'
import { NodeCore } from '../../runtime/node/node-core.ts'
import { NO_CLOCK_FAULT } from '../../runtime/process/ipc-messages.ts'
import { SkewedClock } from '../../runtime/process/skewed-clock.ts'
import { RelaySocket } from '../../runtime/process/udp/relay-socket.ts'
import { type Addresses, UdpEndpoint } from '../../runtime/process/udp/udp-event-loop.ts'
import { messageOf } from '../../util/error-message.ts'
import { EnvironmentFailure } from '../../util/io/environment-errors.ts'
import type { RunClock } from '../../util/io/run-clock.ts'
import { perComputer } from '../../util/per-computer.ts'
import type { ClientConnection, ConnectionListener } from '../../workload/client-connection.ts'
import { ReplyDeadlines } from './reply-deadlines.ts'

export interface ClientEndpointOptions extends ConnectionListener {
  readonly id: EndpointId
  readonly runId: number
  readonly machine: Machine
  /** Default: the host's clock. */
  readonly clock?: RunClock | undefined
  /**
   * A number, from 1, that distinguishes clients with the same id. It must be unique within a run, or two writes could get the same id.
   * Defaults to a per-thread counter.
   */
  readonly incarnation?: number | undefined
  /** A socket that the clients of this thread share. By default the client opens its own. */
  readonly socket?: RelaySocket
  /** Registers the client's port with the lab's network, and resolves to all endpoints' addresses. `onAddresses` gets later updates. */
  connect(id: EndpointId, realPort: number, onAddresses: (addresses: Addresses) => void): Promise<Addresses>
}

/**
 * Counts the clients opened by this thread. Each gets the next value as its incarnation number, which tells it from earlier clients with
 * its id.
 */
const incarnations = perComputer(() => ({ last: 0 }))

/** Opens the socket that the clients of a load share. Rejects with EnvironmentFailure if it cannot be opened. */
export function openSharedSocket(): Promise<RelaySocket> {
  return RelaySocket.open().catch(socketFailureOf("the load's clients"))
}

function socketFailureOf(user: string): (error: unknown) => never {
  return (error) => {
    throw new EnvironmentFailure(`cannot open a socket for ${user}: ${messageOf(error)}`, error)
  }
}

export class ClientEndpoint implements ClientConnection {
  readonly #core: NodeCore
  readonly #endpoint: UdpEndpoint
  readonly #deadlines: ReplyDeadlines | null

  /** Opens a socket and connects the client. Rejects with EnvironmentFailure if no socket can be opened, or with the error of `connect`. */
  static async open(options: ClientEndpointOptions): Promise<ClientEndpoint> {
    const { id, runId, machine, incarnation = ++incarnations.last } = options
    const core = new NodeCore({ id, runId, incarnation, machine, crc32, durable: false })
    core.recover({ log: EMPTY_STREAM, bulk: EMPTY_STREAM }, false)
    const deadlines = options.clock?.userCode == null ? null : new ReplyDeadlines(options.clock)
    const opening = UdpEndpoint.open({
      core,
      socket: options.socket,
      clock: new SkewedClock(NO_CLOCK_FAULT, options.clock),
      userCode: options.clock?.userCode,
      onTurn: ({ results, events }) => {
        for (const event of events) {
          if (event.type === PRINT_EVENT) options.onPrint?.(event)
          else options.onEvent?.(event)
        }
        for (const result of results) options.onResult(deadlines?.end(result) ?? result)
      },
      onFailure: (error) => options.onFailure(error),
    })
    const endpoint = await opening.catch(socketFailureOf(id))
    try {
      const updateAddresses = (addresses: Addresses): void => {
        endpoint.setAddresses(addresses)
        endpoint.control({ type: 'nodes', nodes: Object.keys(addresses).filter(isNode) })
      }
      updateAddresses(await options.connect(id, endpoint.port, updateAddresses))
    } catch (error) {
      await endpoint.close()
      throw error
    }
    endpoint.start()
    return new ClientEndpoint(core, endpoint, deadlines)
  }

  private constructor(core: NodeCore, endpoint: UdpEndpoint, deadlines: ReplyDeadlines | null) {
    this.#core = core
    this.#deadlines = deadlines
    this.#endpoint = endpoint
  }

  invoke(operation: Operation): void {
    this.#deadlines?.begin(operation)
    this.#endpoint.control({ type: 'invoke', operation })
  }

  setReachable(nodes: readonly EndpointId[] | null): void {
    this.#endpoint.control({ type: 'reach', nodes })
  }

  set(name: string, value: string): void {
    this.#endpoint.control({ type: 'set', name, value })
  }

  inspect(query: InspectQuery): unknown {
    return this.#core.inspect(query)
  }

  giveUp(): void {
    this.#endpoint.control({ type: 'give-up' })
  }

  async close(): Promise<void> {
    await this.#endpoint.close()
  }
}
