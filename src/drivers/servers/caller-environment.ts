/**
 * Builds the environment variables from which an application learns the servers' addresses. Each caller (a1, c0) has its own addresses on
 * the relay, so that the faults between it and a server apply.
 */

import type { Target, TcpRelay } from '../../network/tcp/tcp-relay.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { fillPlaceholders } from '../../util/placeholders.ts'
import type { AccessPoint } from '../driver.ts'
import type { Host } from './host.ts'
import { newestLeader } from './switchover.ts'
import type { Address, CallerAddresses, Environment, MemberStatus, ServerSystem } from './types.ts'

export class CallerEnvironments {
  readonly #host: Host
  readonly #system: ServerSystem
  readonly #relay: TcpRelay
  #lastLeader: EndpointId | undefined
  /** The number of connections so far to each role, whose members take them in turn. */
  readonly #turns = new Map<string, number>()

  constructor(host: Host, system: ServerSystem, relay: TcpRelay) {
    this.#host = host
    this.#system = system
    this.#relay = relay
  }

  /** The node to which the writer address leads now. While there is no primary, that is still the last one, as with a DNS name. */
  get writer(): EndpointId {
    const host = this.#host
    const known = this.#system.primary?.()
    if (known !== undefined) return known
    this.noteLeader()
    return this.#lastLeader ?? this.#servers.find((id) => host.isLive(id)) ?? (this.#servers[0] as EndpointId)
  }

  /** Remembers the current leader, for the time after its death. */
  noteLeader(): void {
    this.#lastLeader = newestLeader(this.#servers, (id) => this.#host.statusOf(id)) ?? this.#lastLeader
  }

  /** Describes the caller's writer address for `status`. Empty if the system has no leader. */
  async writerPoint(caller: EndpointId): Promise<readonly AccessPoint[]> {
    const address = this.#host.mode.topology?.leaderLabels === undefined ? undefined : await this.#writerAddress(caller)
    if (address === undefined) return []
    const command = this.#system.clientCommand?.(address)
    return [{ node: 'writer', leadsTo: this.writer, address: joinAddresses([address]), ...(command !== undefined && { command }) }]
  }

  async variables(caller: EndpointId): Promise<Environment> {
    const host = this.#host
    const writer = await this.#writerAddress(caller)
    if (writer === undefined) return { SPLITBRAIN_PASSWORD: host.password }
    const of = async (id: EndpointId, port: string): Promise<Address> => ({
      host: await this.#relay.routeProgram(caller, id),
      port: host.portOf(id, port),
    })
    const nodes = await Promise.all(this.#servers.map((id) => of(id, this.#clientPortOf(id) ?? '')))
    const addresses: CallerAddresses = { writer, nodes, of, reader: () => this.#follow(caller, 'reader', () => this.#readers()) }
    return {
      SPLITBRAIN_WRITER: joinAddresses([writer]),
      SPLITBRAIN_ADDRESSES: joinAddresses(nodes),
      SPLITBRAIN_PASSWORD: host.password,
      ...(await this.#system.environment?.(addresses)),
    }
  }

  #clientPortOf(id: EndpointId): string | undefined {
    const { clientPort, ports } = this.#system.nodePorts?.(id) ?? this.#system
    return clientPort ?? Object.keys(ports)[0]
  }

  get #servers(): readonly EndpointId[] {
    return this.#host.nodes.filter((id) => this.#system.servesClients?.(id) ?? true)
  }

  /** Opens the caller's writer address, and returns it. Undefined if the nodes have no port. */
  async #writerAddress(caller: EndpointId): Promise<Address | undefined> {
    return this.#clientPortOf(this.writer) === undefined ? undefined : this.#follow(caller, 'writer', () => [this.writer])
  }

  /** Returns the running followers, or the writer if there is none. */
  #readers(): readonly EndpointId[] {
    const { writer } = this
    const follows = (status: MemberStatus | null): boolean => status?.isLeader === false && status.deposed !== true
    const followers = this.#servers.filter((id) => id !== writer && follows(this.#host.statusOf(id)))
    return followers.length > 0 ? followers : [writer]
  }

  async #follow(caller: EndpointId, name: string, members: () => readonly EndpointId[]): Promise<Address> {
    const portOf = (id: EndpointId): number => this.#host.portOf(id, this.#clientPortOf(id) ?? '')
    const port = portOf(this.#servers[0] as EndpointId)
    const choose = (): Target => {
      const candidates = members()
      const turn = this.#turns.get(name) ?? 0
      this.#turns.set(name, turn + 1)
      const to = candidates[turn % candidates.length] as EndpointId
      return { to, port: portOf(to) }
    }
    return { host: await this.#relay.routeByRole(caller, { name, members, choose }, port), port }
  }
}

/** Returns `host:port,host:port`, with `scheme` before each entry. */
export function joinAddresses(addresses: readonly Address[], scheme = ''): string {
  return addresses.map(({ host, port }) => `${scheme}${host}:${port}`).join(',')
}

/**
 * Fills the placeholders in the values of an application's `env`: `{writer}`, `{writer.host}`, `{writer.port}`, `{addresses}`,
 * `{password}`, and the name of any of the lab's variables, such as `{DATABASE_URL}`. Other braces stay as they are.
 */
export function fillEnvironment(templates: Environment, variables: Environment): Environment {
  const [host, port] = variables.SPLITBRAIN_WRITER?.split(':') ?? []
  const values = new Map<string, string | undefined>([
    ...Object.entries(variables),
    ['writer', variables.SPLITBRAIN_WRITER],
    ['writer.host', host],
    ['writer.port', port],
    ['addresses', variables.SPLITBRAIN_ADDRESSES],
    ['password', variables.SPLITBRAIN_PASSWORD],
  ])
  const fill = (template: string): string => fillPlaceholders(template, (name) => values.get(name) ?? `{${name}}`)
  return Object.fromEntries(Object.entries(templates).map(([name, template]) => [name, fill(template)]))
}
