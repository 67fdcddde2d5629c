/**
 * Checks that a read returns every write acknowledged before it, or one that superseded it, if their quorums must meet: strict ones with
 * R + W > N, or local ones of the same zone.
 */
import type { EndpointId } from '../../../protocol/machine.ts'
import { Violation } from '../../../sim/invariants/invariant-checker.ts'
import type { ClientRequest } from '../../../sim/sim-test.ts'
import { ZoneDistances } from '../../shared/zone-distances.ts'
import { LOCAL, type QuorumSize, quorumsOverlap, toQuorumSize } from '../quorum.ts'
import type { DynamoOptions } from '../settings.ts'
import type { CausalityGraph } from './causality-graph.ts'

interface AllowedLosses {
  isExcused(op: string): boolean
  wasPurged(op: string): boolean
  /** Whether no replica has the write any more, because all disks that acknowledged it were lost. */
  wasLostByReplicas(op: string): boolean
}

interface StrictQuorum {
  readonly size: QuorumSize
  /** The client's zone. */
  readonly zone: string | null
}

interface AcknowledgedWrite {
  readonly op: string
  readonly quorum: StrictQuorum
}

export class StrictReadChecker {
  readonly #options: DynamoOptions
  readonly #graph: CausalityGraph
  readonly #allowed: AllowedLosses
  /** The acknowledged strict writes of each key, in the order of acknowledgement. */
  readonly #writes = new Map<string, AcknowledgedWrite[]>()
  /** Number of strict reads that were required to see at least one write. */
  checkedReads = 0

  constructor(options: DynamoOptions, graph: CausalityGraph, allowed: AllowedLosses) {
    this.#options = options
    this.#graph = graph
    this.#allowed = allowed
  }

  /** Returns the number of writes that a read of the key must see if it starts now. */
  countAcknowledged(key: string): number {
    return this.#writes.get(key)?.length ?? 0
  }

  recordWrite(client: EndpointId, op: string, { key, options }: ClientRequest): void {
    const quorum = this.#findStrictQuorum(client, 'w', options)
    if (quorum === null) return
    this.#writes.getOrInsert(key, []).push({ op, quorum })
  }

  /**
   * Throws Violation if a read missed one of the key's first `before` acknowledged writes. `seen` holds the write ids that the read
   * returned.
   */
  checkRead(client: EndpointId, { key, options }: ClientRequest, before: number, seen: readonly string[]): void {
    const read = this.#findStrictQuorum(client, 'r', options)
    if (read === null) return
    const required = (this.#writes.get(key) ?? []).slice(0, before).filter(({ quorum }) => this.#mustMeet(read, quorum))
    if (required.length > 0) this.checkedReads++
    for (const { op, quorum } of required) {
      if (this.#graph.coverage(seen, op) !== 'uncovered') continue
      if (this.#allowed.isExcused(op) || this.#allowed.wasPurged(op) || this.#allowed.wasLostByReplicas(op)) continue
      const shown = seen.join(' ') || 'nothing'
      throw new Violation(
        'strict reads are fresh',
        `a get of the key "${key}" with R=${read.size} showed ${shown}, so it missed the write ${op}, which was acknowledged earlier with W=${quorum.size}`,
      )
    }
  }

  /** Returns null for a sloppy quorum. */
  #findStrictQuorum(client: EndpointId, name: 'r' | 'w', options: ClientRequest['options']): StrictQuorum | null {
    const size = toQuorumSize(options?.[name] ?? String(this.#options[name]))
    const isStrict = size === LOCAL || (options?.quorum ?? this.#options.quorum) === 'strict'
    return isStrict ? { size, zone: ZoneDistances.ofEndpoint(this.#options.zones, client).zone } : null
  }

  #mustMeet(read: StrictQuorum, write: StrictQuorum): boolean {
    const areInOneZone = read.size === LOCAL && write.size === LOCAL && read.zone === write.zone
    return areInOneZone || quorumsOverlap(read.size, write.size, this.#options.n)
  }
}
