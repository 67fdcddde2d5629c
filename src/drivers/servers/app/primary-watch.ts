/**
 * Measures the database's own outage by writing to whichever server is the primary. The health probe cannot do that: it also counts the
 * answers of replicas, and no network fault applies to it.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import { SLOW_NS } from '../../../report/outage.ts'
import type { Failover, PrimaryRecord } from '../../driver.ts'

/** The resolution of the measurement. */
const INTERVAL_MS = 50

export interface WatchedServers {
  primary(): EndpointId
  /** Whether the server runs, and a copy of the application reaches it. */
  isReachable(id: EndpointId): boolean
  actsAsPrimary(id: EndpointId): boolean
  /** Resolves to whether the server acknowledged a write. */
  write(id: EndpointId, timeoutMs: number): Promise<boolean>
  nowNs(): number
}

interface GrowingSpan {
  readonly fromNs: number
  toNs: number
}

interface PendingWrite {
  readonly beginNs: number
  /** When another server became the primary, unless an outage had begun by then. */
  replacedNs?: number
}

export class PrimaryWatch implements PrimaryRecord {
  readonly outages: GrowingSpan[] = []
  readonly failovers: Failover[] = []
  readonly #servers: WatchedServers
  /** The writes that are under way, by server. */
  readonly #writing = new Map<EndpointId, PendingWrite>()
  /** The replaced primaries that have taken writes ever since. */
  readonly #deposed = new Map<EndpointId, GrowingSpan>()
  #primary: EndpointId
  /** When the primary last acknowledged a write. */
  #acknowledgedNs: number
  /** When the primary was first seen to be out of reach; null while it is in reach. */
  #unreachableNs: number | null = null
  #outage: GrowingSpan | null = null
  readonly #timer: NodeJS.Timeout

  constructor(servers: WatchedServers) {
    this.#servers = servers
    this.#primary = servers.primary()
    this.#acknowledgedNs = servers.nowNs()
    this.#timer = setInterval(() => this.#sample(), INTERVAL_MS).unref()
  }

  stop(): void {
    clearInterval(this.#timer)
  }

  #sample(): void {
    const servers = this.#servers
    const nowNs = servers.nowNs()
    const primary = servers.primary()
    if (primary !== this.#primary) this.#noteFailover(primary, nowNs)
    for (const [id, failover] of this.#deposed) {
      failover.toNs = nowNs
      if (id === primary || !servers.isReachable(id) || !servers.actsAsPrimary(id)) this.#deposed.delete(id)
    }
    this.#unreachableNs = servers.isReachable(primary) ? null : (this.#unreachableNs ?? nowNs)
    if (this.#unreachableNs !== null) this.#beginOutage(nowNs)
    else if (!this.#writing.has(primary)) void this.#write(primary, nowNs)
    if (this.#outage !== null) this.#outage.toNs = nowNs
  }

  #noteFailover(successor: EndpointId, nowNs: number): void {
    const failover = { oldPrimary: this.#primary, fromNs: this.#acknowledgedNs, toNs: this.#unreachableNs ?? nowNs }
    this.failovers.push(failover)
    if (this.#unreachableNs === null) this.#deposed.set(this.#primary, failover)
    const write = this.#writing.get(this.#primary)
    if (write !== undefined && this.#outage === null) write.replacedNs ??= nowNs
    this.#primary = successor
    this.#unreachableNs = null
  }

  async #write(id: EndpointId, beginNs: number): Promise<void> {
    const write: PendingWrite = { beginNs }
    this.#writing.set(id, write)
    const isAcknowledged = await this.#servers.write(id, SLOW_NS / 1e6).catch(() => false)
    this.#writing.delete(id)
    // A switchover pauses the old primary's writes, and refuses them only when its successor already takes writes.
    if (!isAcknowledged && write.replacedNs !== undefined) return void this.outages.push({ fromNs: beginNs, toNs: write.replacedNs })
    if (id !== this.#primary || this.#unreachableNs !== null) return
    if (!isAcknowledged) return this.#beginOutage(beginNs)
    this.#acknowledgedNs = this.#servers.nowNs()
    this.#outage = null
  }

  #beginOutage(fromNs: number): void {
    if (this.#outage !== null) return
    this.#outage = { fromNs, toNs: this.#servers.nowNs() }
    this.outages.push(this.#outage)
  }
}
