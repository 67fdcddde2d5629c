/** What must hold at every moment in primary mode, judged from outside: by what the servers and the monitor say after each step. */
import type { EndpointId, Input, InspectQuery } from '../machine/contract.ts'
import type { MonitorStatus } from '../modes/primary/appointing.ts'
import type { ServerStatus } from '../modes/primary/inspect.ts'
import { MONITOR } from '../modes/primary/monitor-ids.ts'
import { readMonitor, readStatus } from '../modes/primary/view.ts'
import { type Monitor, type NodeStep, type NodeTruth, Violation } from './monitor.ts'

export class PrimaryMonitor implements Monitor {
  readonly watchesStatus = true
  readonly #servers: readonly EndpointId[]
  readonly #primaries = new Map<number, EndpointId>()
  /** By epoch and entry: the digest of the log up to there. */
  readonly #digests = new Map<string, string>()
  /** By the same: of the store that comes of it. */
  readonly #stores = new Map<string, string>()
  readonly #statuses = new Map<EndpointId, ServerStatus>()
  #copies = 0
  /** By epoch: the role map, as text. */
  readonly #maps = new Map<number, string>()
  /** By server: the highest entry that it ever had on its disk. */
  readonly #everDurable = new Map<EndpointId, number>()
  /** By server: what it must still have after a crash. Not set from the arrival of a snapshot on, which replaces the log, until the next start. */
  readonly #mustRecover = new Map<EndpointId, number>()
  /** The last entry for which any client was told that its write is done, and the epoch in which it was written. */
  #answered = 0
  #answeredEpoch = 0
  /** The newest epoch that any server knows. */
  #newestKnown = 0
  /** The newest epoch in which a server answers as the primary. */
  #newest = 0

  readonly #monitors: readonly EndpointId[]
  #look: (node: EndpointId, query: InspectQuery) => unknown = () => null
  /** They have lost their disks. */
  readonly #wiped = new Set<EndpointId>()

  readonly #isSync: boolean

  constructor(servers: readonly EndpointId[], monitors: readonly EndpointId[] = [MONITOR], isSync = true) {
    this.#isSync = isSync
    this.#servers = servers
    this.#monitors = monitors
  }

  attach(look: (node: EndpointId, query: InspectQuery) => unknown): void {
    this.#look = look
  }

  get marks(): Readonly<Record<string, number>> {
    return { primaries: this.#primaries.size, copies: this.#copies }
  }

  stepped({ node, input, output, status }: NodeStep): void {
    const now = readStatus(status)
    if (now === null) return
    const before = this.#statuses.get(node)
    this.#statuses.set(node, now)
    const discards = output.events.some(({ type }) => type === 'discarded')
    if (discards) this.#copies++
    if (now.epoch !== before?.epoch) this.#learnsMap(node, now, before)
    if (now.serves) this.#serves(node, now, before)
    this.#keepsLog(node, now, before, input.inputs.some(isSnapshotChunk))
    if (before !== undefined && now.last < before.last && !discards)
      throw new Violation('log only grows', `the log of ${node} went from ${before.last} entries to ${now.last}, and it discarded none`)
    if (now.settled > (before?.settled ?? 0)) this.#settles(node, now)
    if (now.answered > this.#answered) {
      if (now.role === 'primary' && now.answered > now.settled)
        throw new Violation('replicated before answered', `${node} answered entry ${now.answered}, and ${now.settled} are settled`)
      this.#answered = now.answered
      this.#answeredEpoch = epochAt(now, now.answered) ?? this.#answeredEpoch
    }
    this.#isOneLog(node, now)
    if (now.discardedAnswered > 0)
      throw new Violation('nothing answered is given up', `${node} gave up ${now.discardedAnswered} entries that it had answered`)
  }

  /** Once a decision of the monitor is stored, every server that it would let take over has every acknowledged write. */
  helperStepped({ node, input }: NodeStep): void {
    if (!this.#isSync || !input.inputs.some(({ kind }) => kind === 'stored')) return
    const said = readMonitor(this.#look(node, { what: 'status' }))
    if (said === null || !said.isSafe || said.epoch < this.#newestKnown) return
    for (const id of said.whole) {
      const status = this.#statuses.get(id)
      if (status !== undefined && !status.lost && !this.#hasAnswered(status))
        throw new Violation('candidates are whole', `${node} would let ${id} take over, which lacks the answered entry ${this.#answered}`)
    }
  }

  wiped(node: EndpointId): void {
    this.#wiped.add(node)
    this.#mustRecover.delete(node)
  }

  /**
   * Another one has to be left that the monitor knows to have every write: without one it rightly appoints nobody, for ever. One that is down, does not
   * keep up with the primary, or has not been heard just now may be taken out a moment later, before the monitor knows of the loss. And a monitor
   * that crashes forgets what it has not kept safe yet.
   */
  mayLose(node: EndpointId): boolean {
    if (this.#monitors.includes(node)) return true
    const newest = Math.max(0, ...[...this.#statuses.values()].map(({ role, last }) => (role === 'primary' ? last : 0)))
    const keepsUp = (other: EndpointId): boolean => (this.#statuses.get(other)?.last ?? -1) >= newest
    const { whole = [], quiet = [], isSafe = false } = this.#decides() ?? {}
    if (!isSafe) return false
    return whole.some(
      (other) => other !== node && keepsUp(other) && !quiet.includes(other) && (!this.#wiped.has(other) || this.remembers(other)),
    )
  }

  /** What the monitor which decides knows. */
  #decides(): MonitorStatus | undefined {
    const said = this.#monitors.flatMap((id) => readMonitor(this.#look(id, { what: 'status' })) ?? [])
    return said.filter(({ role }) => role === 'monitor').sort((a, b) => b.epoch - a.epoch)[0]
  }

  /** An epoch has one role map, also across a monitor that lost its disk. */
  #learnsMap(node: EndpointId, { epoch, map, role }: ServerStatus, before: ServerStatus | undefined): void {
    if (before !== undefined && epoch < before.epoch)
      throw new Violation('monotonic epoch', `${node} went from epoch ${before.epoch} to ${epoch}`)
    this.#newestKnown = Math.max(this.#newestKnown, epoch)
    if (role === 'primary') this.#primaries.set(epoch, node)
    const text = `${map.primary ?? 'nobody'} with ${map.backups.join(' ') || 'no backup'}`
    const first = this.#maps.get(epoch) ?? text
    this.#maps.set(epoch, first)
    if (first !== text) throw new Violation('one primary an epoch', `epoch ${epoch} has two role maps: ${first}, and ${text}`)
  }

  /** Whoever serves has every write that a client was told is done, and no lease runs beside a later primary. */
  #serves(node: EndpointId, now: ServerStatus, before: ServerStatus | undefined): void {
    const { epoch, last, leaseMs, map, life } = now
    this.#newest = Math.max(this.#newest, epoch)
    if (now.lost || map.primary !== node || map.life !== life)
      throw new Violation('appointed incarnation', `${node} serves in incarnation ${life}, which the map of epoch ${epoch} does not name`)
    if (leaseMs !== null && epoch < this.#newest)
      throw new Violation('lease', `${node} serves under a lease in epoch ${epoch}, and epoch ${this.#newest} has another primary`)
    if (epoch === this.#newest && (before?.serves !== true || before.epoch < epoch) && !this.#hasAnswered(now))
      throw new Violation(
        'the primary is whole',
        `${node} is the primary of epoch ${epoch} with ${last} entries, and lacks the answered entry ${this.#answered} of epoch ${this.#answeredEpoch}`,
      )
  }

  #hasAnswered(status: ServerStatus): boolean {
    if (status.last < this.#answered || status.lastEpoch < this.#answeredEpoch) return false
    return (epochAt(status, this.#answered) ?? this.#answeredEpoch) === this.#answeredEpoch
  }

  /** Under replication=sync an entry is settled only once the primary and all its backups have synced it. */
  #settles(node: EndpointId, { settled, map }: ServerStatus): void {
    const late = this.#isSync ? [node, ...map.backups].find((id) => (this.#everDurable.get(id) ?? 0) < settled) : undefined
    if (late !== undefined)
      throw new Violation('replicated before answered', `${node} takes entry ${settled} as settled, which ${late} has never synced`)
  }

  /** What a server reported as synced is there after a crash. */
  #keepsLog(node: EndpointId, { last, durable }: ServerStatus, before: ServerStatus | undefined, getsSnapshot: boolean): void {
    this.#everDurable.set(node, Math.max(durable, this.#everDurable.get(node) ?? 0))
    const needed = this.#mustRecover.get(node)
    if (getsSnapshot) this.#mustRecover.delete(node)
    else if (before === undefined && last < (needed ?? 0))
      throw new Violation('synced entries survive', `${node} had synced ${needed} entries, and restarts with ${last}`)
    else if (before === undefined || needed !== undefined) this.#mustRecover.set(node, durable)
  }

  remembers(node: EndpointId): boolean {
    const status = this.#statuses.get(node)
    return status !== undefined && !status.lost && (status.role === 'backup' || status.role === 'primary') && status.last >= this.#answered
  }

  /** An epoch has one log: up to an entry of it all are the same, and so are the stores that come of them. */
  #isOneLog(node: EndpointId, { last, lastEpoch, digest, sessionDigest }: ServerStatus): void {
    const name = `${lastEpoch} ${last}`
    const known = this.#digests.get(name) ?? digest
    this.#digests.set(name, known)
    if (known !== digest) throw new Violation('one log an epoch', `entry ${last} of epoch ${lastEpoch} on ${node} ends another log`)
    const store = this.#stores.get(name) ?? sessionDigest
    this.#stores.set(name, store)
    if (store !== sessionDigest) throw new Violation('equal stores', `${node} has the log of others up to entry ${last}, and another store`)
  }

  leaving(): void {}

  durable(): void {}

  crashed(node: EndpointId): void {
    this.#statuses.delete(node)
  }

  row(node: EndpointId, status: unknown): string {
    const said = readStatus(status)
    if (said === null) return `${node} –`
    const { role, epoch, last, lastEpoch, durable, settled, map, lost } = said
    const log = `last ${last} of ${lastEpoch}, on disk ${durable}${role === 'primary' ? `, settled ${settled}` : ''}`
    return `${node} ${role.padEnd(8)} e${epoch} ${log} | ${map.primary ?? '–'} with ${map.backups.join(' ') || 'nobody'}${lost ? ' lost' : ''}`
  }

  unsettled(nodes: readonly NodeTruth[]): string | null {
    const statuses = nodes.map(({ id, status }) => [id, readStatus(status)] as const)
    const [, primary] = statuses.find(([, status]) => status?.role === 'primary' && status.serves) ?? []
    if (primary == null) return 'nobody is the primary'
    if (primary.map.backups.length < this.#servers.length - 1) return `only ${primary.map.backups.join(' ') || 'the primary'} counts`
    const other = statuses.find(([, status]) => status?.digest !== primary.digest)
    return other === undefined ? null : `${other[0]} has another log than the primary`
  }
}

function isSnapshotChunk(input: Input): boolean {
  return input.kind === 'message' && (input.message as { readonly type?: unknown } | null)?.type === 'state'
}

/** Null for an entry that is not among the newest, of which alone a status has the epochs. */
function epochAt({ tail, last }: ServerStatus, index: number): number | null {
  let first = last + 1
  for (const [epoch, count] of tail.toReversed()) {
    first -= count
    if (index >= first) return epoch
  }
  return null
}
