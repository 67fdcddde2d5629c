/** The clients and the load of a run whose writes and reads are HTTP requests. All other operations go to the servers as usual. */

import { finalReadClients } from '../../../history/final-read-clients.ts'
import { firstIdOf, READ, WRITE } from '../../../models/id-workload.ts'
import type { EndpointId, Operation, OperationResult } from '../../../protocol/machine.ts'
import type { HttpWorkload } from '../../../protocol/mode.ts'
import type { ClientConnection, ConnectionOptions } from '../../../workload/client-connection.ts'
import type { GeneratedOperation, LoadPlan, OperationSource } from '../../../workload/types.ts'
import type { Application } from '../app/application.ts'
import { type ConnectionContext, ServerConnection } from '../connections.ts'
import type { Host } from '../host.ts'
import type { ServerSystem } from '../types.ts'
import { commandSession, type ReadCommand } from './command-session.ts'
import { openHttpSession } from './http-session.ts'
import type { ListingContext } from './listing.ts'
import { UsualAnswer } from './success.ts'

export interface HttpClientsOptions {
  readonly workload: HttpWorkload
  readonly host: Pick<Host, 'runId' | 'secrets'>
  readonly system: Pick<ServerSystem, 'clientPort' | 'nodePorts'>
  readonly application: Pick<Application, 'ids' | 'isLive' | 'addressOf' | 'credentials'>
  /** The context of the connections to the servers. */
  readonly servers: ConnectionContext
  /** Where and how a read that is a command runs. */
  readonly scripts: Pick<ReadCommand, 'cwd' | 'runScript'>
  /** Whether the network has had a fault, or a server is down. */
  isDisturbed(): boolean
}

export class HttpClients {
  readonly #options: HttpClientsOptions
  readonly #context: ConnectionContext
  readonly #readContext: ConnectionContext
  readonly #written = new Set<string>()
  /** Without the test writes of the checks, which a user's `read` should not count. */
  readonly #writtenByUser = new Set<string>()
  readonly #resent = new Map<string, number>()
  readonly #usualAnswer = new UsualAnswer()
  readonly #firstId: number
  #hasSeenFault = false
  #nextId: number

  constructor(options: HttpClientsOptions) {
    const { workload, host, system, application, servers } = options
    this.#options = options
    this.#firstId = firstIdOf(host.runId)
    this.#nextId = this.#firstId
    const knownTo = (client: EndpointId): Omit<ListingContext, 'read'> => ({
      written: finalReadClients.includes(client) ? this.#written : this.#writtenByUser,
      resent: this.#resent,
      secrets: host.secrets,
    })
    const credentials = workload.isApplication ? application.credentials : undefined
    const onResend = (id: string): void => void this.#resent.set(id, (this.#resent.get(id) ?? 0) + 1)
    const isBeforeFaults = (): boolean => !this.#hasSeenFault && !options.isDisturbed()
    const route: ServerSystem['route'] = workload.isApplication
      ? () => this.#copiesInService()[0]
      : servers.system.route?.bind(servers.system)
    this.#context = {
      ...servers,
      system: {
        readOperations: [READ],
        servesClients: (id) => servers.system.servesClients?.(id) ?? true,
        probe: (id, timeoutMs) => servers.system.probe(id, timeoutMs),
        ...(route !== undefined && { route }),
        connect: async (client, server) => {
          if (!workload.isApplication && servers.system.servesClients?.(server) === false)
            throw new Error('the role of this server does not serve clients')
          const port = workload.isApplication ? '' : ((system.nodePorts?.(server) ?? system).clientPort ?? '')
          const address = workload.isApplication ? application.addressOf(server) : await client.addressOf(server, port)
          const distanceMs = workload.isApplication ? servers.distanceMs(client.id, server) : undefined
          return openHttpSession(
            { ...workload, ...knownTo(client.id), server, usual: this.#usualAnswer, isBeforeFaults, credentials, onResend, distanceMs },
            address,
            client.signal,
          )
        },
      },
    }
    this.#readContext = this.#context
    const { read } = workload
    if (read !== null && 'command' in read.source) {
      const command = { ...options.scripts, read, script: read.source.command, credentials }
      const connect: ServerSystem['connect'] = async ({ id }, server) => commandSession({ ...command, ...knownTo(id), server })
      this.#readContext = { ...servers, system: { ...this.#context.system, connect } }
    }
  }

  /** Whether a write has been given this number as its id. */
  isId(value: number): boolean {
    return value >= this.#firstId && value < this.#nextId
  }

  /** Ends the time in which answers serve as examples of success. */
  noteFault(): void {
    this.#hasSeenFault = true
  }

  connect(options: ConnectionOptions): ClientConnection {
    let id = ''
    const onResult = (result: OperationResult): void =>
      options.onResult({ ...result, data: id, ...(result.outcome === 'ok' && { note: `id ${id}` }) })
    const direct = new ServerConnection(this.#options.servers, options)
    const writer = new ServerConnection(this.#context, { ...options, onResult })
    const reader = new ServerConnection(this.#readContext, options)
    const all = [direct, writer, reader]
    return {
      invoke: (operation) => {
        if (Object.hasOwn(this.#options.servers.system.commands ?? {}, operation.f)) this.noteFault()
        if (operation.f === READ) return reader.invoke({ ...operation, value: null, ...this.#defaultTarget(operation) })
        if (operation.f !== WRITE) return direct.invoke(operation)
        id = String(operation.value ?? this.#nextId++)
        this.#written.add(id)
        if (!finalReadClients.includes(options.id)) this.#writtenByUser.add(id)
        writer.invoke({ ...operation, value: id, ...this.#defaultTarget(operation) })
      },
      setReachable: (nodes) => {
        for (const connection of all) connection.setReachable(nodes)
      },
      set: () => {},
      giveUp: () => {
        for (const connection of all) connection.giveUp()
      },
      close: async () => void (await Promise.all(all.map((connection) => connection.close()))),
    }
  }

  /** Each endpoint keeps to its share of the copies, so that a copy which hangs does not hold up the requests to the others. */
  operationSources({ clients }: LoadPlan): readonly OperationSource[] {
    return clients.map((_, index) => {
      let turn = 0
      const target = (): EndpointId | undefined => {
        const copies = this.#copiesInService()
        const share = copies.filter((_id, at) => at % clients.length === (index % copies.length) % clients.length)
        return share[turn++ % share.length]
      }
      const next = (): GeneratedOperation => {
        const via = this.#options.workload.isApplication ? target() : undefined
        return { f: WRITE, key: '', value: String(this.#nextId++), about: 'own', ...(via !== undefined && { via }) }
      }
      // A retry has an id of its own, or the load itself would cause the duplicates that the checks look for.
      return { next, retryOf: next, recordResult: () => {} }
    })
  }

  /** With `via`, a refused connection ends the operation at once. */
  #defaultTarget({ via }: Operation): Pick<Operation, 'via'> {
    const [copy] = via === undefined && this.#options.workload.isApplication ? this.#copiesInService() : []
    return copy === undefined ? {} : { via: copy }
  }

  /** Like a load balancer, the lab avoids the copies that are dead or asleep, unless all are. */
  #copiesInService(): readonly EndpointId[] {
    const { application } = this.#options
    const live = application.ids.filter((id) => application.isLive(id))
    return live.length > 0 ? live : application.ids
  }
}
