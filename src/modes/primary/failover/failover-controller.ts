/**
 * The monitor's failover logic. It tracks the servers' pings and grants the primary its lease. Failover has two steps: a role map without a
 * primary fences the old one; then, once the candidates have reported their log positions and the lease has ended, an in-sync server is
 * promoted. If no server is in sync, none takes over. A restarted primary goes through the same steps, since it may have lost the tail of
 * its log.
 */

import { abbreviateIds, compareIds, isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { HelperMachineOptions } from '../../../protocol/mode.ts'
import { durationSetting, REASON_EVENT, type ReasonDetails } from '../../../protocol/recorded-reason.ts'
import { reached } from '../../../protocol/situations.ts'
import type { ChangeProgress, NodeReply } from '../../shared/client/messages.ts'
import type { ControllerHost, ControllerLogic } from '../../shared/controller/controller-interfaces.ts'
import { LiveOptions, NOT_LIVE } from '../../shared/settings-reader.ts'
import { type PrimaryBug, parsePrimaryBug } from '../bugs.ts'
import { type Ping, type PrimaryPeerMessage, parsePrimaryMessage } from '../messages.ts'
import { EMPTY_ROLE_MAP, type RoleMap, readReplicasAmong } from '../role-map.ts'
import { type PrimaryOptions, parsePrimaryOptions, settings } from '../settings.ts'
import { situations } from '../situations.ts'
import { parseMonitorRecord, serializeMonitorRecord } from '../storage/wal-records.ts'
import { backupChangesOf } from './backup-membership.ts'
import { FailureDetector } from './failure-detector.ts'
import { GrantedLeases } from './granted-leases.ts'
import type { MonitorStatus } from './monitor-status.ts'
import { standbyMonitorStatus } from './monitor-status.ts'
import { type FailoverState, failoverDeadEndOf } from './operator-advice.ts'
import { type ChangeRequest, PromoteRequests, waiting } from './promote-requests.ts'

/** Why the monitor has not appointed a primary yet. */
interface Obstacle {
  readonly text: string
  /** The servers whose reports would remove it. */
  readonly awaited: readonly EndpointId[]
  readonly isLease?: true
}

const NO_REPORTS: Obstacle = { text: 'the servers have not reported to the monitor yet', awaited: [] }

export class FailoverController implements ControllerLogic {
  readonly #servers: readonly EndpointId[]
  readonly #replicas: readonly EndpointId[]
  readonly #monitors: readonly EndpointId[]
  readonly #bug: PrimaryBug
  readonly #host: ControllerHost
  readonly #liveOptions: LiveOptions<PrimaryOptions>
  #map = EMPTY_ROLE_MAP
  #inSync: readonly EndpointId[] = []
  #promoteTarget: EndpointId | null = null
  readonly #failureDetector = new FailureDetector(() => this.#options)
  readonly #promoteRequests = new PromoteRequests()
  #nowUs = 0
  readonly #leases = new GrantedLeases()
  /** The persisted upper bound on the duration of any outstanding lease. */
  #leaseBoundUs = 0
  /** The primary being replaced. Null if an earlier monitor began the failover, in which case any server might still hold a lease. */
  #outgoing: { readonly id: EndpointId; readonly incarnation: number } | null = null
  /** The servers that were in sync when the primary was appointed. Until that primary is confirmed, any of them may still take over. */
  #previousInSync: readonly EndpointId[] = []
  #wasStateLost = false
  #nextReasonUs = 0
  #obstacle: Obstacle = NO_REPORTS

  constructor(
    { nodes, helpers, settings: given, bug }: Pick<HelperMachineOptions, 'nodes' | 'helpers' | 'settings' | 'bug'>,
    host: ControllerHost,
  ) {
    this.#liveOptions = new LiveOptions(settings, parsePrimaryOptions, given)
    this.#servers = [...nodes].sort(compareIds)
    this.#replicas = readReplicasAmong(nodes, this.#options.replicas)
    this.#monitors = helpers
    this.#bug = parsePrimaryBug(bug)
    this.#host = host
  }

  get deadlineUs(): number {
    return this.#nowUs + this.#options.pingUs
  }

  activate(stored: string | null, wasStateLost: boolean): void {
    const newest = parseMonitorRecord(stored)
    this.#map = newest?.map ?? EMPTY_ROLE_MAP
    this.#inSync = newest?.whole ?? []
    this.#wasStateLost = wasStateLost
    this.#promoteTarget = null
    this.#previousInSync = []
    this.#outgoing = null
    this.#obstacle = NO_REPORTS
    this.#failureDetector.reset()
    // Without a stored record, the longest outstanding lease is unknown. Assuming 0 is safe, because `#rebuildInSyncSet` waits for all
    // lease holders to step down.
    this.#leaseBoundUs = newest?.leaseUs ?? 0
    this.#leases.inherit(this.#nowUs, newest === null ? 0 : (newest.leaseUs ?? this.#leaseUs), this.#map.primary)
    if (newest !== null) reached(situations.monitorRestored)
  }

  setTime(nowUs: number): void {
    this.#nowUs = nowUs
    this.#failureDetector.advanceTo(nowUs)
  }

  get status(): MonitorStatus {
    const expiredLeases = this.#leases.expired(this.#nowUs)
    return {
      role: 'monitor',
      epoch: this.#map.epoch,
      map: this.#map,
      whole: this.#inSync,
      isSafe: this.#host.isDurable,
      silent: this.#servers.filter((id) => !this.#failureDetector.isAlive(id)),
      quiet: this.#servers.filter((id) => !this.#failureDetector.wasHeardRecently(id)),
      leaseMs: Math.round(this.#leases.remainingUs(this.#nowUs) / 1_000),
      leaseHolder: this.#leases.holder(this.#nowUs),
      expiredLeases,
      conditions: expiredLeases.map((id) => `the lease of ${id} has run out`),
      waitsFor: this.#map.primary === null ? this.#obstacle.text : null,
      deadEnd: failoverDeadEndOf(this.#failoverState),
      lost: this.#servers.filter((id) => this.#failureDetector.hasLostDisk(id)),
    }
  }

  standbyStatus(stored: string | null): MonitorStatus {
    return standbyMonitorStatus(parseMonitorRecord(stored)?.map ?? EMPTY_ROLE_MAP)
  }

  get #options(): PrimaryOptions {
    return this.#liveOptions.now
  }

  get #electable(): readonly EndpointId[] {
    return this.#servers.filter((id) => !this.#replicas.includes(id))
  }

  get #failoverState(): FailoverState {
    return {
      map: this.#map,
      electable: this.#electable,
      inSync: [...this.#inSync, ...this.#previousInSync.filter((id) => !this.#inSync.includes(id))],
      failureDetector: this.#failureDetector,
      monitors: this.#monitors,
      isManual: this.#options.failover === 'manual',
    }
  }

  get #leaseUs(): number {
    return Number.isFinite(this.#options.leaseUs) ? this.#options.leaseUs : 0
  }

  set(name: string, value: string): void {
    const why = this.#liveOptions.set(name, value)
    if (why !== null && why !== NOT_LIVE) this.#host.emit('setting-refused', { name, why })
  }

  #send(to: EndpointId, message: PrimaryPeerMessage | NodeReply, needsLeadership: boolean): void {
    this.#host.sendWhenDurable(to, message, needsLeadership)
  }

  receive(from: EndpointId, raw: unknown): void {
    const message = parsePrimaryMessage(raw)
    if (message?.type === 'ping' && isNode(from)) this.#onPing(from, message)
    if (message?.type === 'change') this.#onChangeRequest(from, message)
  }

  #onPing(from: EndpointId, ping: Ping): void {
    if (!this.#failureDetector.recordPing(from, ping)) {
      reached(situations.stalePingIgnored)
      return
    }
    if (this.#map.epoch > 0 && ping.epoch > this.#map.epoch) {
      // The monitor's disk lost its newest records (a power cut under sync=never), so start over without the stored role map.
      this.activate(null, true)
      return
    }
    const { sentUs, life } = ping
    const confirms = from === this.#map.primary && life === this.#map.life && !ping.lost
    if (confirms) {
      this.#storeLeaseBound()
      this.#leases.grant(this.#nowUs, this.#leaseUs, from)
    } else if (ping.epoch === this.#map.epoch) this.#leases.forget(from)
    this.#previousInSync = confirms ? [] : this.#previousInSync.filter((id) => id !== from || !ping.lost)
    // Two kinds of reply need a leadership check first: one that confirms a primary, and one to a wiped server, which takes it as proof
    // that the monitors know of its disk loss.
    const needsLeadership = confirms || ping.lost
    this.#send(from, { type: 'map', map: this.#map, confirms, leaseUs: confirms ? this.#leaseUs : 0, sentUs, life }, needsLeadership)
  }

  #storeLeaseBound(): void {
    if (this.#leases.bound(this.#nowUs, this.#leaseBoundUs, this.#leaseUs) !== this.#leaseBoundUs) this.#persist(this.#map, this.#inSync)
  }

  decide(): void {
    const { primary, epoch, life } = this.#map
    if (epoch === 0) this.#bootstrap()
    else if (primary === null) this.#electPrimary()
    else if (!this.#failureDetector.isAlive(primary) || this.#failureDetector.hasLostDisk(primary)) this.#onPrimaryFailed(primary)
    else if ((this.#failureDetector.pingOf(primary)?.life ?? 0) > life) {
      reached(situations.primaryRestarted)
      this.#deposePrimary(primary)
    } else this.#updateBackups(primary)
    if (this.#nowUs >= this.#nextReasonUs) this.#recordWait()
  }

  /** Records, at most once per ping, why no working primary is appointed yet. */
  #recordWait(): void {
    const details = this.#explainWait()
    if (details === null) return
    this.#nextReasonUs = this.#nowUs + this.#options.pingUs
    this.#host.emit(REASON_EVENT, { reason: { about: { kind: 'cluster' }, ...details } })
  }

  #explainWait(): ReasonDetails | null {
    const { primary } = this.#map
    const decision = 'waits'
    if (primary === null) {
      const from = this.#obstacle.awaited
      if (this.#obstacle.isLease !== true) return { code: 'no-primary', decision, from, rule: this.#obstacle.text }
      const rule = `it appoints no primary while the lease of ${this.#outgoing?.id ?? 'the old one'} may last`
      const setting = this.#leaseUs > 0 ? durationSetting('lease', this.#leaseUs) : undefined
      return { code: 'awaits-lease', decision, from, rule, setting }
    }
    const hasLostDisk = this.#failureDetector.hasLostDisk(primary)
    if (this.#failureDetector.isAlive(primary) && !hasLostDisk) return null
    const problem = `the primary ${primary} ${hasLostDisk ? 'lost its disk' : 'is silent'}`
    const from = [primary]
    if (this.#options.failover === 'manual')
      return { code: 'manual-failover', decision, from, rule: `${problem}, and only "promote" replaces it`, setting: 'failover=manual' }
    return { code: 'no-candidate', decision, from, rule: `${problem}, and no backup with all acknowledged writes answers` }
  }

  #bootstrap(): void {
    const newest = Math.max(0, ...this.#servers.map((id) => this.#failureDetector.pingOf(id)?.epoch ?? 0))
    const isNew = !this.#wasStateLost && newest === 0
    const unheard = this.#servers.filter((id) => this.#failureDetector.pingOf(id) === null)
    // Wait for servers that have not pinged yet, since they may have the newest writes. In a new cluster, wait only for one failure
    // timeout.
    if (unheard.length > 0 && (!isNew || this.#failureDetector.listeningForUs < this.#options.silenceUs)) {
      const text = `the monitor does not know the roles of the servers, and needs a report from ${abbreviateIds(unheard)} first`
      this.#obstacle = { text, awaited: unheard }
      return
    }
    const candidates = this.#electable.filter((id) => !unheard.includes(id))
    if (candidates.length === 0) return
    if (isNew) {
      this.#publishRoleMap(null, candidates, 1, candidates)
      return
    }
    reached(situations.monitorRebuilt)
    // Skip the epochs that the former monitor may have used in role maps still in flight: at most one to appoint a primary, one to remove
    // each backup, and one to remove the primary.
    const inFlight = this.#servers.length + 1
    // The in-sync set is unknown until the old primary has stepped down and the logs can be compared.
    this.#publishRoleMap(null, candidates, newest + inFlight + 1, [])
  }

  #onPrimaryFailed(primary: EndpointId): void {
    if (this.#options.failover === 'manual') reached(situations.manualFailoverAwaited)
    else if (this.#liveCandidates().length === 0 && this.#previousInSync.length === 0) reached(situations.noCandidate)
    else {
      reached(situations.failoverBegun)
      this.#deposePrimary(primary)
    }
  }

  /** Starts a failover by publishing a role map with no primary. All in-sync servers, even the old primary, are candidates. */
  #deposePrimary(primary: EndpointId): void {
    const { epoch, life } = this.#map
    const isRestart = !this.#failureDetector.hasLostDisk(primary) && (this.#failureDetector.pingOf(primary)?.life ?? 0) > life
    this.#host.emit(isRestart ? 'compares-logs' : 'takes-away', { primary, epoch: epoch + 1 })
    if (this.#previousInSync.length > 0) reached(situations.unconfirmedPrimaryReplaced)
    const candidates = this.#failoverState.inSync.filter((id) => !this.#failureDetector.hasLostDisk(id)).sort(compareIds)
    this.#previousInSync = []
    this.#outgoing = { id: primary, incarnation: life }
    this.#obstacle = { text: 'the monitor is selecting a new primary', awaited: [] }
    this.#publishRoleMap(null, candidates, epoch + 1, candidates)
  }

  #liveCandidates(): readonly EndpointId[] {
    const { backups } = this.#map
    return this.#inSync.filter((id) => backups.includes(id) && this.#failureDetector.isAlive(id) && !this.#failureDetector.hasLostDisk(id))
  }

  /** Appoints the candidate with the most complete log, once all candidates have reported their log positions in the current epoch. */
  #electPrimary(): void {
    const { epoch, backups } = this.#map
    if (this.#inSync.length === 0 && !this.#rebuildInSyncSet()) return
    const candidates = this.#liveCandidates()
    if (candidates.length === 0) {
      const text = `the monitor cannot reach any server that has all acknowledged writes: ${backups.join(' ')}`
      this.#obstacle = { text, awaited: backups }
      return
    }
    const late = candidates.find((id) => this.#failureDetector.pingOf(id)?.epoch !== epoch)
    if (late !== undefined) {
      this.#obstacle = { text: `${late} has not yet reported the length of its log`, awaited: [late] }
      return
    }
    // Wait if any candidate has been silent lately. It may have crashed, and if appointed it could become the only in-sync server and block
    // the next failover.
    const quiet = candidates.find((id) => !this.#failureDetector.wasHeardRecently(id))
    if (quiet !== undefined) {
      this.#obstacle = { text: `${quiet} has not reported to the monitor recently`, awaited: [quiet] }
      return
    }
    if (this.#mustAwaitLease()) return
    const best = this.#mostComplete(candidates)
    if (best === undefined) return
    const unheard = this.#inSync.filter((id) => !this.#failureDetector.isAlive(id) && !this.#failureDetector.hasLostDisk(id))
    if (this.#failureDetector.hasLostTail(best) && unheard.length > 0) {
      this.#obstacle = { text: `${best} lost the end of its log, which ${abbreviateIds(unheard)} may still have`, awaited: unheard }
      return
    }
    const wanted = candidates.find((id) => id === this.#promoteTarget)
    const chosen = wanted !== undefined && this.#isSafeToPromote(wanted, best) ? wanted : best
    // If `promote` asked for a server that lags too far to be appointed, drop it from the in-sync set. Once it has caught up with `chosen`,
    // a retry of the request promotes it.
    const inSync = this.#inSync.filter((id) => id === chosen || id !== wanted)
    this.#host.emit('appoints', { primary: chosen, epoch: epoch + 1 })
    if (epoch > 1) reached(situations.primaryAppointed)
    this.#previousInSync = this.#inSync.filter((id) => id !== chosen && !this.#failureDetector.hasLostDisk(id))
    this.#promoteTarget = null
    this.#outgoing = null
    this.#leases.release(this.#nowUs)
    this.#failureDetector.clearLostTail(chosen)
    const others = candidates.filter((id) => id !== chosen)
    this.#publishRoleMap(chosen, others, epoch + 1, inSync)
  }

  /** Whether the old primary's lease may still be in use. A server that knows the current epoch has stepped down and given up its lease. */
  #mustAwaitLease(): boolean {
    const holders = this.#outgoing === null ? this.#electable : [this.#outgoing.id]
    const remainingUs = this.#leases.remainingUs(this.#nowUs)
    const awaited = holders.filter((id) => this.#failureDetector.pingOf(id)?.epoch !== this.#map.epoch)
    if (remainingUs === 0 || awaited.length === 0) return false
    reached(situations.leaseAwaited)
    if (this.#leases.isInherited(this.#nowUs)) reached(situations.inheritedLeaseAwaited)
    if (remainingUs > this.#leaseUs) reached(situations.longerLeaseAwaited)
    this.#obstacle = { text: 'the lease of the old primary has not expired yet', awaited, isLease: true }
    return true
  }

  /** Returns the candidate with the most complete log. The outgoing primary wins ties, so a restart does not move the role. */
  #mostComplete(candidates: readonly EndpointId[]): EndpointId | undefined {
    const [best] = [...candidates].sort((a, b) => this.#failureDetector.compare(b, a))
    const outgoing = candidates.find((id) => id === this.#outgoing?.id)
    if (best === undefined || outgoing === undefined) return best
    if (this.#failureDetector.compareLogs(outgoing, best) === 0) return outgoing
    if (this.#failureDetector.pingOf(outgoing)?.life !== this.#outgoing?.incarnation) reached(situations.restartedPrimaryOvertaken)
    return best
  }

  /**
   * Whether `wanted` can be promoted without losing an acknowledged write, even after a power cut. If its log is shorter than that of
   * `best`, it must still hold everything that the outgoing primary acknowledged. Only `replication=sync` makes this guarantee, so in other
   * modes the answer is always true.
   */
  #isSafeToPromote(wanted: EndpointId, best: EndpointId): boolean {
    if (this.#options.replication !== 'sync' || this.#failureDetector.compareLogs(wanted, best) === 0) return true
    const report = this.#outgoing === null ? null : this.#failureDetector.pingOf(this.#outgoing.id)
    if (report === null || report.epoch !== this.#map.epoch || report.life !== this.#outgoing?.incarnation) return false
    return (this.#failureDetector.pingOf(wanted)?.last ?? 0) >= report.promised
  }

  /**
   * Recomputes the in-sync set after the monitor lost its disk. No primary is acknowledging writes at this point, so the set is simply the
   * servers with the most complete log. Returns false if a server has not reported yet or all disks are lost.
   */
  #rebuildInSyncSet(): boolean {
    const { epoch, backups } = this.#map
    const late = backups.find((id) => this.#failureDetector.pingOf(id)?.epoch !== epoch)
    const intact = backups.filter((id) => this.#failureDetector.pingOf(id)?.lost === false)
    if (late !== undefined) this.#obstacle = { text: `${late} has not yet reported the length of its log`, awaited: [late] }
    else if (intact.length === 0) this.#obstacle = { text: 'all servers lost their disks', awaited: [] }
    if (late !== undefined || intact.length === 0) return false
    const inSync = intact.filter((id) => intact.every((other) => this.#failureDetector.compareLogs(id, other) >= 0))
    const lastOf = (id: EndpointId): number => this.#failureDetector.pingOf(id)?.last ?? 0
    if (intact.some((id) => inSync.some((winner) => lastOf(id) > lastOf(winner)))) reached(situations.longerLogOfOlderEpochLost)
    this.#persist(this.#map, inSync)
    return true
  }

  #updateBackups(primary: EndpointId): void {
    // Remove backups only while the primary is known to be alive. If the primary may have failed, they are needed for the failover.
    if (!this.#failureDetector.wasHeardRecently(primary)) return
    const { backups, epoch } = this.#map
    const { removed, readmitted, caughtUp } = backupChangesOf(this.#failoverState, primary, this.#options.replication === 'sync')
    if (removed.length > 0 || readmitted.length > 0) {
      const remaining = backups.filter((id) => !removed.includes(id))
      const inSync =
        this.#bug === 'whole-too-early' ? [...this.#inSync, ...readmitted] : this.#inSync.filter((id) => !readmitted.includes(id))
      this.#publishRoleMap(primary, [...remaining, ...readmitted].sort(compareIds), epoch + 1, inSync)
      return
    }
    const newlyInSync = caughtUp.filter((id) => !this.#inSync.includes(id))
    if (newlyInSync.length > 0) this.#persist(this.#map, [...this.#inSync, ...newlyInSync].sort(compareIds))
  }

  #publishRoleMap(primary: EndpointId | null, backups: readonly EndpointId[], epoch: number, inSync: readonly EndpointId[]): void {
    const others = this.#servers.filter((id) => id !== primary && !backups.includes(id))
    const stays = primary === this.#map.primary
    const life = primary === null ? 0 : stays ? this.#map.life : (this.#failureDetector.pingOf(primary)?.life ?? 0)
    // A server that is neither primary nor backup may miss later writes, so it leaves the in-sync set.
    const stillInSync = inSync.filter((id) => id === primary || backups.includes(id))
    this.#persist({ epoch, primary, life, backups, others }, stillInSync)
    for (const id of this.#servers) {
      const ping = this.#failureDetector.pingOf(id)
      this.#send(id, { type: 'map', map: this.#map, confirms: false, leaseUs: 0, sentUs: 0, life: ping?.life ?? 0 }, false)
    }
  }

  #persist(map: RoleMap, inSync: readonly EndpointId[]): void {
    this.#map = map
    this.#inSync = inSync
    this.#wasStateLost = false
    this.#leaseBoundUs = this.#leases.bound(this.#nowUs, this.#leaseBoundUs, this.#leaseUs)
    this.#host.persist(serializeMonitorRecord({ map, whole: inSync, leaseUs: this.#leaseBoundUs }))
  }

  #onChangeRequest(client: EndpointId, change: ChangeRequest): void {
    const { request, attempt } = change
    const result = this.#promote(change)
    if (result.state === 'refused') reached(situations.promoteRefused)
    if (result.state === 'done') reached(situations.promoteDone)
    // A `promote` request can take effect only if it names the current epoch. Withhold the epoch until the client needs it, so that a
    // refusal before then is certain to have had no effect.
    const term = result.state === 'ask-again' || change.term > 0 ? this.#map.epoch : 0
    this.#send(client, { type: 'change-reply', request, attempt, ...result, term, index: 0 }, true)
  }

  #promote(change: ChangeRequest): ChangeProgress {
    const answer = this.#promoteRequests.answer(change, {
      ...this.#failoverState,
      servers: this.#servers,
      confirmedInSync: this.#inSync,
      previousInSync: this.#previousInSync,
      target: this.#promoteTarget,
      blockedReason: this.#obstacle.text,
      pingUs: this.#options.pingUs,
      nowUs: this.#nowUs,
    })
    if (answer !== null) return answer
    this.#promoteTarget = change.node
    if (this.#map.primary === null) return waiting('the monitor is selecting a new primary')
    reached(situations.switchoverBegun)
    this.#deposePrimary(this.#map.primary)
    return waiting('the change has started, but has not finished')
  }
}
