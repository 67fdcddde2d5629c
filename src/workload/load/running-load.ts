/** Runs a load in the calling thread: opens its clients' connections, paces their operations, and reports progress. */
import { setTimeout as pause } from 'node:timers/promises'
import { endpointOf } from '../../protocol/endpoint-ids.ts'
import type { EndpointId, Operation } from '../../protocol/machine.ts'
import { settleAll } from '../../util/settle-all.ts'
import { type ClientConnection, type ConnectionOptions, operationOf } from '../client-connection.ts'
import type { Drain, LoadChange, LoadGenerator, LoadOptions, LoadReport, OperationSource } from '../types.ts'
import { OperationGenerator, type OperationGeneratorOptions } from './operation-generator.ts'
import { LoadScheduler, type LoadSchedulerOptions } from './scheduler.ts'
import { TransactionLoad } from './transaction-load.ts'

const PACE_MS = 2
/** This divides the 500 ms of a throughput sample. Otherwise a steady load would seem to alternate between two rates. */
const REPORT_MS = 100
/** How long the first request waits for the sessions of the spare clients. */
const SESSIONS_MS = 1000
/** The least time that in-flight operations get after the load stops. */
const DRAIN_MS = 500
/** With zones, each wait is longer by this many round trips, so that distance alone leaves nothing unfinished. */
const ROUND_TRIPS = 8
/**
 * Extra time after DRAIN_MS in which clients report on the operations that they abandon. A checker needs details such as their write ids.
 */
const GIVE_UP_MS = 200
/** How long each of the reads that end a load of transactions may take. */
const FINAL_READ_MS = 1000

export interface RunningLoadOptions extends LoadOptions, Pick<LoadSchedulerOptions, 'plan' | 'clock'> {
  connect(options: ConnectionOptions): Promise<ClientConnection>
  /** One operation source for each endpoint of the plan. Default: the lab's key-value operations. */
  readonly sources?: readonly OperationSource[] | undefined
  readonly draw?: OperationGeneratorOptions['draw']
}

export class RunningLoad implements LoadGenerator {
  readonly #options: RunningLoadOptions
  readonly #scheduler: LoadScheduler
  readonly #transactions: TransactionLoad | null
  readonly #connections = new Map<EndpointId, ClientConnection>()
  readonly #connecting = new Set<Promise<void>>()
  /** What a client that connects later must still be told: the nodes that its endpoint reaches, and the changed settings. */
  readonly #reachable = new Map<EndpointId, readonly EndpointId[] | null>()
  readonly #changedSettings = new Map<string, string>()
  readonly #timers: NodeJS.Timeout[] = []

  /** Resolves when the first requests are sent. If a client cannot connect, closes the others and rejects. */
  static async start(options: RunningLoadOptions): Promise<RunningLoad> {
    const load = new RunningLoad(options)
    try {
      await settleAll(options.plan.clients.map((id) => load.#connect(id)))
    } catch (error) {
      await load.#close()
      throw error
    }
    const scheduler = load.#scheduler
    scheduler.openSessions()
    // In slow motion, the wait would hold up the prompt.
    if (scheduler.isOpeningSessions)
      await load.#waitWhile(() => scheduler.isOpeningSessions && options.clock.speed >= 1, SESSIONS_MS + load.#distanceMs)
    load.#timers.push(
      setInterval(() => scheduler.issueDue(), PACE_MS),
      setInterval(() => options.onReport(scheduler.report()), REPORT_MS),
    )
    scheduler.start()
    return load
  }

  private constructor(options: RunningLoadOptions) {
    const { plan, epoch, clock, sources } = options
    this.#options = options
    const transactions = plan.transactions === undefined ? null : new TransactionLoad(plan, epoch)
    this.#transactions = transactions
    const draw: RunningLoadOptions['draw'] = transactions === null ? options.draw : (context) => transactions.draw(context)
    this.#scheduler = new LoadScheduler({
      plan,
      epoch,
      clock,
      sourceOf: (at) => sources?.[at] ?? new OperationGenerator({ ...plan, endpoint: plan.clients[at] as EndpointId, epoch, draw }),
      send: (client, id, request) => this.#send(client, operationOf(id, request)),
    })
  }

  setReachable(endpoint: EndpointId, nodes: readonly EndpointId[] | null): void {
    this.#reachable.set(endpoint, nodes)
    for (const [id, connection] of this.#connections) if (endpointOf(id) === endpoint) connection.setReachable(nodes)
  }

  set(name: string, value: string): void {
    this.#changedSettings.set(name, value)
    for (const connection of this.#connections.values()) connection.set(name, value)
  }

  change(change: LoadChange): void {
    this.#scheduler.change(change)
  }

  async stop(drain?: Drain): Promise<LoadReport> {
    const { deadlineMs, timeoutMs, retries } = this.#options.plan
    this.#scheduler.drain()
    if (drain !== undefined) await this.#waitWhile(() => this.#scheduler.isBusy && !drain.signal.aborted, drain.ms)
    await this.#endOperations(Math.max(DRAIN_MS, Math.min(deadlineMs, timeoutMs * (1 + (retries?.count ?? 0)))))
    for (const read of this.#transactions?.finalReads() ?? []) {
      this.#scheduler.issue(read)
      await this.#endOperations(FINAL_READ_MS)
    }
    this.#scheduler.abandon('the load was stopped')
    await this.#close()
    const report = this.#scheduler.report()
    this.#options.onReport(report)
    return report
  }

  get #distanceMs(): number {
    return ROUND_TRIPS * (this.#options.plan.roundTripMs ?? 0)
  }

  /** A further client connects at its first operation. */
  #send(client: EndpointId, operation: Operation): void {
    const connection = this.#connections.get(client)
    if (connection !== undefined) {
      connection.invoke(operation)
      return
    }
    const connecting = this.#connect(client)
      .then((opened) => opened.invoke(operation))
      .catch((error: unknown) => this.#fail(error))
      .finally(() => this.#connecting.delete(connecting))
    this.#connecting.add(connecting)
  }

  async #connect(id: EndpointId): Promise<ClientConnection> {
    const { nodes, settings, epoch } = this.#options
    const connection = await this.#options.connect({
      id,
      nodes,
      settings,
      // Every load uses the same client ids, so the load's number (`epoch`) distinguishes these clients from those of earlier loads.
      incarnation: epoch,
      onResult: (result) => this.#scheduler.finish(id, result),
      onFailure: (error) => this.#fail(error),
    })
    this.#connections.set(id, connection)
    const reachable = this.#reachable.get(endpointOf(id)) ?? null
    if (reachable !== null) connection.setReachable(reachable)
    for (const [name, value] of this.#changedSettings) connection.set(name, value)
    return connection
  }

  #fail(error: unknown): void {
    this.#options.onFailure(error instanceof Error ? error : new Error(String(error)))
  }

  async #close(): Promise<void> {
    for (const timer of this.#timers) clearInterval(timer)
    await Promise.all(this.#connecting)
    await Promise.all([...this.#connections.values()].map((connection) => connection.close()))
  }

  /** Waits for the operations in flight, and makes the clients give up those that take longer. */
  async #endOperations(withinMs: number): Promise<void> {
    await this.#waitWhile(() => this.#scheduler.isBusy, withinMs + this.#distanceMs)
    this.#scheduler.endRetries()
    for (const connection of this.#connections.values()) connection.giveUp()
    await this.#waitWhile(() => this.#scheduler.isBusy, GIVE_UP_MS)
  }

  async #waitWhile(condition: () => boolean, withinMs: number): Promise<void> {
    const { clock } = this.#options
    const end = clock.nowMs() + withinMs
    while (condition() && clock.nowMs() < end) await pause(PACE_MS)
  }
}
