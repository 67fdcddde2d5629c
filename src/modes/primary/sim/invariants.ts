/** Invariants of primary mode, checked after every simulated step from the statuses of the servers and monitors. */
import type { EndpointId, Input, InspectQuery, Output, StepInput, Stream } from '../../../protocol/machine.ts'
import { reached } from '../../../protocol/situations.ts'
import { type InvariantChecker, type NodeStep, type SimNodeView, Violation } from '../../../sim/invariants/invariant-checker.ts'
import type { NodeReply, SeenPosition } from '../../shared/client/messages.ts'
import { MONITOR } from '../failover/monitor-ids.ts'
import type { MonitorStatus } from '../failover/monitor-status.ts'
import { type PrimaryOptions, parsePrimaryOptions } from '../settings.ts'
import { situations } from '../situations.ts'
import type { BriefPrimaryStatus } from '../status-queries.ts'
import { asMonitorStatus, asPrimaryNodeStatus } from '../view.ts'
import { ServerDiskModel } from './disk-model.ts'
import { SemiSyncInvariant } from './semi-sync-invariant.ts'

type ReplicationOptions = Pick<PrimaryOptions, 'replication' | 'semiWaitUs'>

export class PrimaryInvariantChecker implements InvariantChecker {
  readonly needsStatus = 'brief'
  readonly #servers: readonly EndpointId[]
  readonly #primaries = new Map<number, EndpointId>()
  /** The first server whose log ended at each epoch and index, with the digests of its log and its store. */
  readonly #firstWithLog = new Map<string, { readonly node: EndpointId; readonly digest: string; readonly sessionDigest: string }>()
  readonly #statuses = new Map<EndpointId, BriefPrimaryStatus>()
  #discardCount = 0
  readonly #maps = new Map<number, string>()
  readonly #everDurable = new Map<EndpointId, number>()
  /**
   * For each server, the index up to which its log must survive a crash. The entry is removed when a snapshot replaces the log, and returns
   * at the server's next start.
   */
  readonly #mustRecover = new Map<EndpointId, number>()
  #acknowledgedIndex = 0
  #acknowledgedEpoch = 0
  #newestKnownEpoch = 0
  #newestServingEpoch = 0

  readonly #monitors: readonly EndpointId[]
  #inspect: (node: EndpointId, query: InspectQuery) => unknown = () => null
  readonly #wiped = new Set<EndpointId>()

  readonly #disks = new Map<EndpointId, ServerDiskModel>()
  readonly #semiSync: SemiSyncInvariant | null
  /** The newest log position that a primary has shown to a client. */
  #shown: SeenPosition = { term: 0, index: 0 }
  #newestPrimary: EndpointId | null = null
  /**
   * Whether clients may have seen two logs of which neither extends the other: a new primary lacked an entry that was shown, or a
   * replaced one answered. Only `replication=semi` and `async` allow that.
   */
  hasForked = false

  readonly #options: ReplicationOptions
  readonly #isSync: boolean

  constructor(
    servers: readonly EndpointId[],
    monitors: readonly EndpointId[] = [MONITOR],
    options: ReplicationOptions = parsePrimaryOptions({}),
  ) {
    this.#options = options
    const statusOf = (node: EndpointId) => asPrimaryNodeStatus(this.#inspect(node, { what: 'status' }))
    this.#semiSync = options.replication === 'semi' ? new SemiSyncInvariant(options.semiWaitUs, statusOf) : null
    this.#isSync = options.replication === 'sync'
    this.#servers = servers
    this.#monitors = monitors
  }

  attach(inspect: (node: EndpointId, query: InspectQuery) => unknown): void {
    this.#inspect = inspect
  }

  get counters(): Readonly<Record<string, number>> {
    return { primaries: this.#primaries.size, copies: this.#discardCount }
  }

  onStep({ node, input, output, status }: NodeStep): void {
    const now = asPrimaryNodeStatus(status)
    if (now === null) return
    const before = this.#statuses.get(node)
    this.#statuses.set(node, now)
    const discards = output.events.some(({ type }) => type === 'discarded')
    if (discards) this.#discardCount++
    if (now.epoch !== before?.epoch) this.#checkRoleMap(node, now, before)
    if (now.serves) this.#checkServingPrimary(node, now, before)
    this.#checkSyncedIndex(node, input, output, now)
    this.#checkDurability(node, now, before, input.inputs.some(isSnapshotChunk))
    if (before !== undefined && now.last < before.last && !discards)
      throw new Violation(
        'log only grows',
        `the log of ${node} shrank from ${before.last} entries to ${now.last}, but the node did not report that it discarded entries`,
      )
    if (now.settled > (before?.settled ?? 0)) this.#checkCommit(node, now, before)
    this.#semiSync?.onStep(node, input, now, before)
    this.#checkReplies(node, output, now, before)
    // Without `replication=sync`, a restarted server recovers what it had answered before, and has settled nothing yet.
    const hasAnswered = now.answered > (before?.answered ?? now.answered)
    if (hasAnswered && now.role === 'primary' && now.answered > now.settled)
      throw new Violation(
        'replicated before answered',
        `${node} acknowledged entry ${now.answered}, but has committed only up to entry ${now.settled}`,
      )
    if (now.answered > this.#acknowledgedIndex) {
      this.#acknowledgedIndex = now.answered
      this.#acknowledgedEpoch = epochAt(now, now.answered) ?? this.#acknowledgedEpoch
    }
    if (before === undefined || !hasSameLogAndStore(before, now)) this.#checkLogMatching(node, now)
    if (this.#isSync && now.discardedAnswered > 0)
      throw new Violation('nothing answered is given up', `${node} discarded ${now.discardedAnswered} entries that it had acknowledged`)
  }

  /** Checks after a monitor's step that each server in its durable in-sync set has every acknowledged write. */
  onHelperStep({ node, input }: NodeStep): void {
    if (!this.#isSync || !input.inputs.some(({ kind }) => kind === 'stored')) return
    const reported = asMonitorStatus(this.#inspect(node, { what: 'status' }))
    if (reported === null || !reported.isSafe || reported.epoch < this.#newestKnownEpoch) return
    for (const id of reported.whole) {
      const status = this.#statuses.get(id)
      if (status !== undefined && !status.lost && !this.#hasAcknowledgedWrites(status))
        throw new Violation(
          'candidates are whole',
          `${node} would let ${id} become the primary, but ${id} lacks the acknowledged entry ${this.#acknowledgedIndex}`,
        )
    }
  }

  onDurable(node: EndpointId, _stream: Stream, upTo: number): void {
    this.#disks.get(node)?.sync(upTo)
  }

  onWipe(node: EndpointId): void {
    this.#wiped.add(node)
    this.#mustRecover.delete(node)
  }

  /**
   * Whether the simulator may wipe this node. A server may be wiped only if the monitor has durably recorded another in-sync server,
   * because otherwise the monitor would rightly never appoint a primary again. That other server must not be down, lagging or suspected, or
   * the monitor might remove it before learning of the wipe.
   */
  canLoseDisk(node: EndpointId): boolean {
    if (this.#monitors.includes(node)) return true
    const newest = Math.max(0, ...[...this.#statuses.values()].map(({ role, last }) => (role === 'primary' ? last : 0)))
    const keepsUp = (other: EndpointId): boolean => (this.#statuses.get(other)?.last ?? -1) >= newest
    const { whole = [], quiet = [], isSafe = false } = this.#activeMonitorStatus() ?? {}
    if (!isSafe) return false
    return whole.some(
      (other) =>
        other !== node && keepsUp(other) && !quiet.includes(other) && (!this.#wiped.has(other) || this.hasRecoveredFromDiskLoss(other)),
    )
  }

  #activeMonitorStatus(): MonitorStatus | undefined {
    const reported = this.#monitors.flatMap((id) => asMonitorStatus(this.#inspect(id, { what: 'status' })) ?? [])
    return reported.filter(({ role }) => role === 'monitor').sort((a, b) => b.epoch - a.epoch)[0]
  }

  /** Each epoch must have exactly one role map, even across a monitor's disk loss. */
  #checkRoleMap(node: EndpointId, { epoch, map, role }: BriefPrimaryStatus, before: BriefPrimaryStatus | undefined): void {
    if (before !== undefined && epoch < before.epoch)
      throw new Violation('monotonic epoch', `${node} went back from epoch ${before.epoch} to the older epoch ${epoch}`)
    this.#newestKnownEpoch = Math.max(this.#newestKnownEpoch, epoch)
    if (role === 'primary') this.#primaries.set(epoch, node)
    const text = `${map.primary ?? 'nobody'} with ${map.backups.join(' ') || 'no backup'}`
    const first = this.#maps.getOrInsert(epoch, text)
    if (first !== text)
      throw new Violation('one primary an epoch', `epoch ${epoch} has two different assignments of server roles: ${first}, and ${text}`)
  }

  /** Checks that a serving primary has every acknowledged write, and that no lease is still valid once a later primary serves. */
  #checkServingPrimary(node: EndpointId, now: BriefPrimaryStatus, before: BriefPrimaryStatus | undefined): void {
    const { epoch, last, leaseMs, map, life } = now
    this.#newestServingEpoch = Math.max(this.#newestServingEpoch, epoch)
    if (now.lost || map.primary !== node || map.life !== life)
      throw new Violation(
        'appointed incarnation',
        `${node} serves as primary of epoch ${epoch}, but the monitor has not appointed it since its last start (incarnation ${life})`,
      )
    if (leaseMs !== null && epoch < this.#newestServingEpoch)
      throw new Violation(
        'lease',
        `${node} serves under a lease in epoch ${epoch}, but epoch ${this.#newestServingEpoch} already has another primary`,
      )
    if (epoch < this.#newestServingEpoch || (before?.serves === true && before.epoch === epoch)) return
    this.#newestPrimary = node
    if (!this.#isSync) this.#recordTakeover(now)
    else if (!this.#hasAcknowledgedWrites(now))
      throw new Violation(
        'the primary is whole',
        `${node} is the primary of epoch ${epoch} with ${last} entries, but lacks the acknowledged entry ${this.#acknowledgedIndex} of epoch ${this.#acknowledgedEpoch}`,
      )
  }

  #recordTakeover(primary: BriefPrimaryStatus): void {
    if (hasEntry(primary, this.#shown)) return
    reached(situations.shownEntryLost)
    this.hasForked = true
    this.#shown = { term: primary.lastEpoch, index: primary.last }
    this.#acknowledgedIndex = Math.min(this.#acknowledgedIndex, primary.last)
  }

  #hasAcknowledgedWrites(status: BriefPrimaryStatus): boolean {
    return hasEntry(status, { term: this.#acknowledgedEpoch, index: this.#acknowledgedIndex })
  }

  /** Checks that a primary shows clients only committed entries, whether it wrote or inherited them. A step's last reply is its newest. */
  #checkReplies(node: EndpointId, { send }: Output, now: BriefPrimaryStatus, before: BriefPrimaryStatus | undefined): void {
    if (now.role !== 'primary') return
    const reply = send.findLast(({ message }) => message.type === 'reply')?.message as Extract<NodeReply, { type: 'reply' }> | undefined
    // A server that does not serve may answer from its own copy, depending on `reads`.
    if (reply?.at === undefined || !now.serves) return
    if (reply.at.index > now.settled) {
      const rule = now.reads > (before?.reads ?? 0) ? 'read safety' : 'replicated before answered'
      throw new Violation(
        rule,
        `${node} answers with uncommitted data from entry ${reply.at.index}: the commit index is only ${now.settled}`,
      )
    }
    if (node === this.#newestPrimary) this.#shown = reply.at
    else this.hasForked = !this.#isSync
  }

  /** Checks that a server counts no entry as synced that a power cut would take. */
  #checkSyncedIndex(node: EndpointId, { inputs }: StepInput, { store }: Output, { durable }: BriefPrimaryStatus): void {
    if (inputs[0]?.kind === 'start') this.#disks.set(node, new ServerDiskModel(inputs[0].log))
    const disk = this.#disks.get(node)
    if (disk === undefined) return
    for (const { bytes } of store) disk.write(bytes)
    if (durable > disk.syncedIndex)
      throw new Violation(
        'synced index',
        `${node} counts its log as synced up to entry ${durable}, but the log on its disk ends at entry ${disk.syncedIndex}`,
      )
  }

  /** An entry may be committed only once the primary has synced it, and as many backups as `replication` demands. */
  #checkCommit(node: EndpointId, { settled, map, alone }: BriefPrimaryStatus, before: BriefPrimaryStatus | undefined): void {
    const lacks = (id: EndpointId): boolean => (this.#everDurable.get(id) ?? 0) < settled
    const isOnNoBackup = map.backups.length > 0 && map.backups.every(lacks)
    const needsOne = this.#options.replication === 'semi' && !alone && before?.alone !== true
    if (isOnNoBackup && this.#options.replication === 'async') reached(situations.answeredBeforeBackup)
    const late = [node, ...(this.#isSync || (needsOne && isOnNoBackup) ? map.backups : [])].find(lacks)
    if (late !== undefined)
      throw new Violation('replicated before answered', `${node} treats entry ${settled} as committed, but ${late} never synced it to disk`)
  }

  /** Entries that a server reported as synced must survive a crash. */
  #checkDurability(
    node: EndpointId,
    { last, durable }: BriefPrimaryStatus,
    before: BriefPrimaryStatus | undefined,
    getsSnapshot: boolean,
  ): void {
    this.#everDurable.set(node, Math.max(durable, this.#everDurable.get(node) ?? 0))
    const needed = this.#mustRecover.get(node)
    if (getsSnapshot) this.#mustRecover.delete(node)
    else if (before === undefined && last < (needed ?? 0))
      throw new Violation('synced entries survive', `${node} had synced ${needed} entries to disk, but restarts with only ${last}`)
    else if (before === undefined || needed !== undefined) this.#mustRecover.set(node, durable)
  }

  hasRecoveredFromDiskLoss(node: EndpointId): boolean {
    const status = this.#statuses.get(node)
    return (
      status !== undefined &&
      !status.lost &&
      (status.role === 'backup' || status.role === 'primary') &&
      status.last >= this.#acknowledgedIndex
    )
  }

  /** Checks that logs that end at the same epoch and index are identical, and that the stores built from them are identical too. */
  #checkLogMatching(node: EndpointId, { last, lastEpoch, digest, sessionDigest }: BriefPrimaryStatus): void {
    const name = `${lastEpoch} ${last}`
    const first = this.#firstWithLog.getOrInsertComputed(name, () => ({ node, digest, sessionDigest }))
    if (first.digest !== digest)
      throw new Violation(
        'one log an epoch',
        `${node} and ${first.node} both have entry ${last} of epoch ${lastEpoch}, but their logs differ`,
      )
    if (first.sessionDigest !== sessionDigest)
      throw new Violation(
        'equal stores',
        `${node} has the same log as ${first.node} up to entry ${last} of epoch ${lastEpoch}, but their stored data differs`,
      )
  }

  onCrash(node: EndpointId): void {
    this.#statuses.delete(node)
  }

  formatStatus(node: EndpointId, status: unknown): string {
    const reported = asPrimaryNodeStatus(status)
    if (reported === null) return `${node} –`
    const { role, epoch, last, lastEpoch, durable, settled, map, lost } = reported
    const log = `last ${last} of ${lastEpoch}, on disk ${durable}${role === 'primary' ? `, settled ${settled}` : ''}`
    return `${node} ${role.padEnd(8)} e${epoch} ${log} | ${map.primary ?? '–'} with ${map.backups.join(' ') || 'nobody'}${lost ? ' lost' : ''}`
  }

  unsettledReason(nodes: readonly SimNodeView[]): string | null {
    const statuses = nodes.map(({ id, status }) => [id, asPrimaryNodeStatus(status)] as const)
    const [, primary] = statuses.find(([, status]) => status?.role === 'primary' && status.serves) ?? []
    if (primary == null) return 'no server is the primary'
    if (primary.map.backups.length < this.#servers.length - 1) return `only ${primary.map.backups.join(' ') || 'the primary'} counts`
    const other = statuses.find(([, status]) => status?.digest !== primary.digest)
    return other === undefined ? null : `${other[0]} has a different log from the primary`
  }
}

/** Whether two statuses agree in every field that the log matching check reads, so that checking one of them covers both. */
function hasSameLogAndStore(a: BriefPrimaryStatus, b: BriefPrimaryStatus): boolean {
  return a.last === b.last && a.lastEpoch === b.lastEpoch && a.digest === b.digest && a.sessionDigest === b.sessionDigest
}

function hasEntry(status: BriefPrimaryStatus, { term, index }: SeenPosition): boolean {
  return status.last >= index && status.lastEpoch >= term && (epochAt(status, index) ?? term) === term
}

function isSnapshotChunk(input: Input): boolean {
  return input.kind === 'message' && (input.message as { readonly type?: unknown } | null)?.type === 'state'
}

/** Returns the epoch of the entry at `index`, or null if it is older than the log tail that the status includes. */
function epochAt({ tail, last }: BriefPrimaryStatus, index: number): number | null {
  let first = last + 1
  for (const [epoch, count] of tail.toReversed()) {
    first -= count
    if (index >= first) return epoch
  }
  return null
}
