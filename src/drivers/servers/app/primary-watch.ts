/**
 * Measures the database's own outage by writing to whichever server is the primary. The health probe cannot do that: it also counts the
 * answers of replicas, and no network fault applies to it.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import { SLOW_NS } from '../../../report/outage.ts'
import type { PrimaryRecord } from '../../driver.ts'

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

export class PrimaryWatch implements PrimaryRecord {
  readonly outages: GrowingSpan[] = []
  readonly failovers: GrowingSpan[] = []
  readonly #servers: WatchedServers
  /** The servers to which a write is under way. */
  readonly #writing = new Set<EndpointId>()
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
    const failover = { fromNs: this.#acknowledgedNs, toNs: this.#unreachableNs ?? nowNs }
    this.failovers.push(failover)
    if (this.#unreachableNs === null) this.#deposed.set(this.#primary, failover)
    this.#primary = successor
    this.#unreachableNs = null
  }

  async #write(id: EndpointId, beginNs: number): Promise<void> {
    this.#writing.add(id)
    const isAcknowledged = await this.#servers.write(id, SLOW_NS / 1e6).catch(() => false)
    this.#writing.delete(id)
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
