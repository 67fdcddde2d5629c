/** What must hold at every moment in primary mode, judged from outside: by what the servers and the monitor say after each step. */
import type { EndpointId, InspectQuery } from '../machine/contract.ts'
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
  /** The last entry for which any client was told that its write is done. */
  #answered = 0
  /** The newest epoch in which a server answers as the primary. */
  #newest = 0

  readonly #monitors: readonly EndpointId[]
  #look: (node: EndpointId, query: InspectQuery) => unknown = () => null
  /** They have lost their disks. */
  readonly #wiped = new Set<EndpointId>()

  constructor(servers: readonly EndpointId[], monitors: readonly EndpointId[] = [MONITOR]) {
    this.#servers = servers
    this.#monitors = monitors
  }

  attach(look: (node: EndpointId, query: InspectQuery) => unknown): void {
    this.#look = look
  }

  get marks(): Readonly<Record<string, number>> {
    return { primaries: this.#primaries.size, copies: this.#copies }
  }

  stepped({ node, output, status }: NodeStep): void {
    const now = readStatus(status)
    if (now === null) return
    const before = this.#statuses.get(node)
    this.#statuses.set(node, now)
    if (output.events.some(({ type }) => type === 'discarded')) this.#copies++
    if (before !== undefined && before.life === now.life && now.epoch < before.epoch)
      throw new Violation('monotonic epoch', `${node} went from epoch ${before.epoch} to ${now.epoch}`)
    if (now.role === 'primary') this.#leads(node, now.epoch)
    if (now.serves && (before === undefined || !before.serves || before.epoch < now.epoch)) this.#takesOver(node, now)
    this.#answered = Math.max(this.#answered, now.answered)
    if (now.leaseMs !== null && now.reads > (before?.reads ?? 0) && now.epoch < this.#newest)
      throw new Violation('lease', `${node} answers a read in epoch ${now.epoch}, and epoch ${this.#newest} has another primary`)
    this.#isOneLog(node, now)
    if (now.discardedAnswered > 0)
      throw new Violation('nothing answered is given up', `${node} gave up ${now.discardedAnswered} entries that it had answered`)
  }

  wiped(node: EndpointId): void {
    this.#wiped.add(node)
  }

  /**
   * Another one has to be left that the monitor knows to have every write: without one it rightly appoints nobody, for ever. One that is down, does not
   * keep up with the primary, or has not been heard just now may be taken out a moment later, before the monitor knows of the loss. And a monitor
   * that crashes forgets what it has not kept safe yet.
   */
  mayLose(node: EndpointId): boolean {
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

  #leads(node: EndpointId, epoch: number): void {
    const first = this.#primaries.get(epoch) ?? node
    this.#primaries.set(epoch, first)
    if (first !== node) throw new Violation('one primary an epoch', `${first} and ${node} are both the primary of epoch ${epoch}`)
  }

  /** Whoever serves has every write that a client was told is done. */
  #takesOver(node: EndpointId, { epoch, last }: ServerStatus): void {
    this.#newest = Math.max(this.#newest, epoch)
    if (epoch === this.#newest && last < this.#answered)
      throw new Violation(
        'the primary is whole',
        `${node} is the primary of epoch ${epoch} with ${last} entries, of ${this.#answered} that were answered`,
      )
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
