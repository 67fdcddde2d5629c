/** One address and port on which the TCP relay accepts connections for a member. */
import { createServer, type Server, type Socket } from 'node:net'
import { Mutex } from 'async-mutex'
import type { EndpointId } from '../../protocol/machine.ts'
import { EnvironmentFailure, systemReasonOf } from '../../util/io/environment-errors.ts'
import { listen } from './listen.ts'
import { formatAddress, type SocketAddress } from './socket-table.ts'

export class RelayListener {
  readonly address: SocketAddress
  /** The only caller of a pair address; null for a front address, which anyone may call. */
  readonly from: EndpointId | null
  /** The member that is called, or a role such as `writer`. */
  readonly to: EndpointId
  readonly #server: Server
  readonly #changes = new Mutex()

  constructor(address: SocketAddress, from: EndpointId | null, to: EndpointId, onAccept: (socket: Socket) => void, onError: () => void) {
    this.address = address
    this.from = from
    this.to = to
    this.#server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, onAccept).on('error', onError)
  }

  get sockets(): Server[] {
    return this.#server.listening ? [this.#server] : []
  }

  /** Starts or stops listening, after all earlier changes. While it is stopped, callers are refused; accepted connections go on. */
  setOpen(isOpen: boolean): Promise<void> {
    return this.#changes.runExclusive(async () => {
      if (isOpen === this.#server.listening) return
      if (!isOpen) return void this.#server.close()
      await listen(this.#server, this.address).catch((error: NodeJS.ErrnoException) => {
        const advice = error.code === 'EADDRINUSE' ? '. Another program holds this port; stop it, or choose another port' : ''
        throw new EnvironmentFailure(
          `cannot listen on ${formatAddress(this.address)} for ${this.to}: ${systemReasonOf(error)}${advice}`,
          error,
        )
      })
    })
  }
}
