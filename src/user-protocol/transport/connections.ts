/** A process's connections: the three-way handshake, the routing of messages to channels, and resets. */
import type { Connection, ConnectOptions, Id } from '../../protocol/public/types.ts'
import { ProtocolMistake } from '../protocol-errors.ts'
import { Channel, DEFAULT_TIMEOUT_MS } from './channel.ts'
import { checkOptions, type Endpoint, incarnationOf } from './endpoint.ts'
import type { ConnectionMessage, ConnectMessage } from './messages.ts'
import { Resender } from './resender.ts'
import { WebSocketConnection } from './web-socket-connection.ts'

const DEFAULT_CONNECT_TIMEOUT_MS = 5000

export class Connections {
  readonly #endpoint: Endpoint
  /** By the peer and the id of this end. */
  readonly #channels = new Map<string, Channel>()
  /** For each peer that has not acknowledged the restart of this process, the timer that tells it again. */
  readonly #announcements = new Map<Id, Resender>()

  constructor(endpoint: Endpoint) {
    this.#endpoint = endpoint
  }

  /**
   * Tells the peers that the connections of earlier incarnations are gone, as the operating system does for a process that died. Without
   * this, an end that only listens would need a heartbeat to notice.
   */
  announceRestart(): void {
    const { step } = this.#endpoint
    const { id, nodes, incarnation } = step.environment
    if (incarnation === 1) return
    const accepts = (process: Id): boolean => Object.hasOwn(step.roleOf(process).handlers, 'accept')
    for (const peer of [...nodes, ...step.program.helpers]) {
      if (peer === id || !step.roleOf(peer).holdsObject || !(accepts(id) || accepts(peer))) continue
      const announce = (): void => this.#endpoint.post(peer, { type: '$restart', incarnation })
      const resender = new Resender(this.#endpoint, peer, announce)
      this.#announcements.set(peer, resender)
      announce()
      resender.start()
    }
  }

  connect(to: Id, options: ConnectOptions = {}): Connection {
    this.#endpoint.checkHandler(to, 'accept', 'object, connection, from, me')
    checkOptions('me.connect', options, ['url', 'timeoutMs', 'connectTimeoutMs'])
    const { url, timeoutMs, connectTimeoutMs = DEFAULT_CONNECT_TIMEOUT_MS } = options
    if (url !== undefined && typeof url !== 'string') throw new ProtocolMistake('url of me.connect must be a string. Write String(url)')
    const channel = this.#add(to, null)
    channel.timeoutMs = timeoutMs ?? DEFAULT_TIMEOUT_MS
    // A message cannot hold Infinity.
    channel.write({ type: '$open', url, timeoutMs: timeoutMs && Math.min(timeoutMs, Number.MAX_SAFE_INTEGER) })
    channel.connect(connectTimeoutMs)
    return new WebSocketConnection(this.#endpoint, channel, url ?? '')
  }

  /** `accept` gets a connection when its handshake is complete, so a duplicate of `$connect` opens none. */
  onConnect({ source }: ConnectMessage, from: Id, accept: (connection: Connection) => void): void {
    this.#onRestart(from, incarnationOf(source))
    const channel = this.#withRemoteId(from, source) ?? this.#add(from, source)
    channel.listener ??= {
      onAccepted() {},
      onBreak() {},
      onSegment: (open) => {
        if (open.type !== '$open') return
        channel.timeoutMs = open.timeoutMs ?? DEFAULT_TIMEOUT_MS
        const connection = new WebSocketConnection(this.#endpoint, channel, open.url ?? '')
        this.#endpoint.soon(() => accept(connection))
      },
    }
    this.#endpoint.post(from, { type: '$accept', connection: source, source: channel.id })
  }

  receive(message: ConnectionMessage, from: Id): void {
    const endpoint = this.#endpoint
    if (message.type === '$restart') {
      this.#onRestart(from, message.incarnation)
      endpoint.post(from, { ...message, type: '$restart-ack' })
    } else if (message.type === '$restart-ack') {
      if (message.incarnation === endpoint.step.environment.incarnation) this.#announcements.get(from)?.stop()
    } else if ('connection' in message) {
      const channel = this.#channels.get(`${from} ${message.connection}`)
      if (channel !== undefined) channel.receive(message)
      else if (message.type !== '$ack') endpoint.post(from, { type: '$reset', source: message.connection })
    } else this.#withRemoteId(from, message.source)?.break('ECONNRESET', 'it no longer has this connection')
  }

  #onRestart(peer: Id, incarnation: number): void {
    for (const channel of this.#channels.values())
      if (channel.peer === peer && channel.remoteId !== null && incarnationOf(channel.remoteId) < incarnation)
        channel.break('ECONNRESET', 'it has restarted')
  }

  #withRemoteId(peer: Id, remoteId: string): Channel | undefined {
    return [...this.#channels.values()].find((channel) => channel.peer === peer && channel.remoteId === remoteId)
  }

  #add(peer: Id, remoteId: string | null): Channel {
    const channel: Channel = new Channel(this.#endpoint, peer, remoteId, () => this.#channels.delete(`${peer} ${channel.id}`))
    this.#channels.set(`${peer} ${channel.id}`, channel)
    return channel
  }
}
