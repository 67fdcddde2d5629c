/** The current members of a cluster: its nodes, and its helpers (auxiliary processes such as monitors or balancers). */

import { compareIds, isNode } from '../protocol/endpoint-ids.ts'
import type { EndpointId } from '../protocol/machine.ts'
import type { NodeView } from '../protocol/mode.ts'
import type { RunClock } from '../util/io/run-clock.ts'
import type { IncarnationRecord } from './incarnation-record.ts'
import { Member, type MemberRole } from './member.ts'

export interface RosterOptions {
  readonly nodes: readonly EndpointId[]
  readonly helpers: readonly EndpointId[]
  /** Whether this auxiliary process has a disk. Nodes always have one. */
  hasDisk(helper: EndpointId): boolean
  readonly runDir: string
  readonly clock: Pick<RunClock, 'steadyMs'>
  /**
   * Set when resuming a run: the saved record of each of its processes. The cluster's nodes are then taken from these records, and `nodes`
   * is ignored.
   */
  readonly before?: ReadonlyMap<EndpointId, IncarnationRecord> | undefined
}

export class Roster {
  readonly #options: RosterOptions
  readonly #members = new Map<EndpointId, Member>()
  /** Removed members, kept so that one that rejoins retains its folder and incarnation number. */
  readonly #retired = new Map<EndpointId, Member>()

  constructor(options: RosterOptions) {
    this.#options = options
    const { nodes, helpers, before } = options
    const records = [...(before ?? [])]
    const current = before === undefined ? nodes : records.flatMap(([id, { left }]) => (left || !isNode(id) ? [] : [id]))
    for (const id of [...current, ...helpers]) this.#members.set(id, this.#createMember(id, before?.get(id)))
    // Save all records before any process starts, so that a node that fails to start remains a member.
    if (before !== undefined) for (const member of this.all) member.saveRecord()
    // Keep the incarnation numbers of removed nodes, and of auxiliary processes that the settings no longer need.
    for (const [id, record] of records) if (!this.#members.has(id)) this.#markRetired(this.#createMember(id, record))
  }

  get all(): readonly Member[] {
    return [...this.#members.values()]
  }

  /** Returns the ids of the members with this role, in numeric order. */
  ids(role: MemberRole): EndpointId[] {
    return this.#withRole(role).map(({ id }) => id)
  }

  views(role: MemberRole): NodeView[] {
    const nowMs = this.#options.clock.steadyMs()
    return this.#withRole(role).map((member) => member.view(nowMs))
  }

  pids(): Map<EndpointId, number> {
    const pids = new Map<EndpointId, number>()
    for (const { id, nodeProcess } of this.#members.values()) {
      if (nodeProcess !== null && nodeProcess.state !== 'dead' && nodeProcess.pid !== undefined) pids.set(id, nodeProcess.pid)
    }
    return pids
  }

  get(id: EndpointId): Member {
    const member = this.#members.get(id)
    if (member === undefined) throw new RangeError(`no node ${id} in this cluster`)
    return member
  }

  has(member: Member): boolean {
    return this.#members.get(member.id) === member
  }

  /** Adds a new or previously retired node. Throws RangeError if the id is in use. */
  admit(id: EndpointId): Member {
    if (this.#members.has(id)) throw new RangeError(`${id} is already in this cluster`)
    const member = this.#retired.get(id) ?? this.#createMember(id)
    this.#retired.delete(id)
    member.resetForJoin()
    this.#members.set(id, member)
    return member
  }

  /** Throws RangeError if the member cannot be removed: it is the last node, or an auxiliary process that the settings require. */
  assertRetirable(member: Member): void {
    if (member.role === 'helper') throw new RangeError(`${member.id} is not a node`)
    if (this.#withRole('node').length === 1) throw new RangeError(`${member.id} cannot be removed, because it is the last node`)
  }

  retire(member: Member): void {
    this.#members.delete(member.id)
    this.#markRetired(member)
  }

  #createMember(id: EndpointId, before?: IncarnationRecord): Member {
    const { runDir, hasDisk } = this.#options
    return new Member({ id, hasDisk: isNode(id) || hasDisk(id), runDir, before })
  }

  #markRetired(member: Member): void {
    this.#retired.set(member.id, member)
    member.saveRecord({ left: true })
  }

  #withRole(role: MemberRole): Member[] {
    return this.all.filter((member) => member.role === role).sort((a, b) => compareIds(a.id, b.id))
  }
}
