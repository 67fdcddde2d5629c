/**
 * Who is the primary. The monitor hears from every server, and gives the primary its lease. A primary that is silent is replaced: first by nobody,
 * so that the others refuse what it sends; and once they have said where their logs end, and its lease is over, by one of them that has every write
 * that was answered. Where there is none, nobody takes over. A primary that restarts goes through the same steps, since it may have lost the end
 * of its log.
 */

import type { EndpointId } from '../../machine/contract.ts'
import { byNumber, isNode, some } from '../../machine/ids.ts'
import { reached } from '../../machine/situations.ts'
import { BoundedMap } from '../bounded-map.ts'
import type { Decider, Keeper } from '../council/decider.ts'
import type { ChangeAnswer, ClientMessage, NodeReply } from '../led/messages.ts'
import type { DeadEnd, HelperRoleOptions, Settings } from '../mode.ts'
import { type Bug, readBug } from './bugs.ts'
import { GrantedLeases } from './granted-leases.ts'
import { Hearing } from './hearing.ts'
import { type PeerMessage, type Ping, parseMessage } from './messages.ts'
import { deadEndOf, type Outlook, obstacleTo } from './prospects.ts'
import { readAppointment, writeAppointment } from './record.ts'
import { NO_MAP, type RoleMap, replicasAmong } from './role-map.ts'
import { type PrimaryOptions, readOptions, settings } from './settings.ts'
import { situations } from './situations.ts'

/** What the monitor knows, for screens and checks. */
export interface MonitorStatus {
  readonly role: 'monitor' | 'standby'
  readonly epoch: number
  readonly map: RoleMap
  /** Those that have every write that was answered. */
  readonly whole: readonly EndpointId[]
  /** Whether it would still know `map` and `whole` after a crash. */
  readonly isSafe: boolean
  /** Those that it takes to be down. */
  readonly silent: readonly EndpointId[]
  /** Those that it has not heard just now: they may be down soon. */
  readonly quiet: readonly EndpointId[]
  /** Why nobody becomes the primary now; null where there is one. */
  readonly waitsFor: string | null
  /** Set if lost disks keep the cluster from having a primary until an operator acts. */
  readonly deadEnd: DeadEnd | null
  /** The servers whose last ping reported a lost disk. */
  readonly lost: readonly EndpointId[]
}

type Change = Extract<ClientMessage, { type: 'change' }>

const MAX_ASKED = 256
/** `promote` waits this long before it refuses: the server may have been started a moment ago. */
const PROMOTE_GRACE_US = 1_000_000

export class Appointer implements Decider {
  readonly #servers: readonly EndpointId[]
  readonly #replicas: readonly EndpointId[]
  readonly #monitors: readonly EndpointId[]
  readonly #bug: Bug
  readonly #keeper: Keeper
  #options: PrimaryOptions
  #given: Settings
  #map = NO_MAP
  #whole: readonly EndpointId[] = []
  /** Whoever is to become the primary, by what somebody asked. */
  #wanted: EndpointId | null = null
  readonly #hearing = new Hearing(() => this.#options)
  /** By request: when it was asked first. */
  readonly #asked = new BoundedMap<string, number>(MAX_ASKED)
  #nowUs = 0
  readonly #leases = new GrantedLeases()
  /** The stored bound on the leases that may be running. */
  #leaseBoundUs = 0
  /** The primary that is being replaced. Null if an earlier monitor began that: then any server may hold a lease. */
  #outgoing: { readonly id: EndpointId; readonly life: number } | null = null
  /**
   * The others that had every write when the primary was chosen. Until the monitor confirms it, it answers nobody, so they still have every write, and may take
   * over if it dies before.
   */
  #unserved: readonly EndpointId[] = []
  /** Its disk was lost: it knows nothing of what it decided. */
  #forgot = false
  #waitsFor: string | null = 'the servers have not been heard yet'

  constructor({ nodes, helpers, settings: given, bug }: Pick<HelperRoleOptions, 'nodes' | 'helpers' | 'settings' | 'bug'>, keeper: Keeper) {
    this.#given = given
    this.#options = readOptions(given)
    this.#servers = [...nodes].sort(byNumber)
    this.#replicas = replicasAmong(nodes, this.#options.replicas)
    this.#monitors = helpers
    this.#bug = readBug(bug)
    this.#keeper = keeper
  }

  get deadlineUs(): number {
    return this.#nowUs + this.#options.pingUs
  }

  begin(kept: string | null, forgot: boolean): void {
    const newest = readAppointment(kept)
    this.#map = newest?.map ?? NO_MAP
    this.#whole = newest?.whole ?? []
    this.#forgot = forgot
    this.#wanted = null
    this.#unserved = []
    this.#outgoing = null
    this.#waitsFor = 'the servers have not been heard yet'
    this.#hearing.begin()
    // Without a record the bound is unknown. That is safe: `#findWhole` waits until every server that could hold a lease has stepped down.
    this.#leaseBoundUs = newest?.leaseUs ?? 0
    this.#leases.inherit(this.#nowUs, newest === null ? 0 : (newest.leaseUs ?? this.#leaseUs))
    if (newest !== null) reached(situations.monitorRestored)
  }

  /** Each step begins with it. */
  at(nowUs: number): void {
    this.#nowUs = nowUs
    this.#hearing.at(nowUs)
  }

  get status(): MonitorStatus {
    return {
      role: 'monitor',
      epoch: this.#map.epoch,
      map: this.#map,
      whole: this.#whole,
      isSafe: this.#keeper.isSafe,
      silent: this.#servers.filter((id) => !this.#hearing.hears(id)),
      quiet: this.#servers.filter((id) => !this.#hearing.hasJustHeard(id)),
      waitsFor: this.#map.primary === null ? this.#waitsFor : null,
      deadEnd: deadEndOf(this.#outlook),
      lost: this.#servers.filter((id) => this.#hearing.isLost(id)),
    }
  }

  standby(kept: string | null): MonitorStatus {
    const map = readAppointment(kept)?.map ?? NO_MAP
    return {
      role: 'standby',
      epoch: map.epoch,
      map,
      whole: [],
      isSafe: true,
      silent: [],
      quiet: [],
      waitsFor: 'another monitor decides',
      deadEnd: null,
      lost: [],
    }
  }

  get #electable(): readonly EndpointId[] {
    return this.#servers.filter((id) => !this.#replicas.includes(id))
  }

  get #outlook(): Outlook {
    return {
      map: this.#map,
      electable: this.#electable,
      whole: [...this.#whole, ...this.#unserved.filter((id) => !this.#whole.includes(id))],
      hearing: this.#hearing,
      monitors: this.#monitors,
      isManual: this.#options.failover === 'manual',
    }
  }

  get #leaseUs(): number {
    return Number.isFinite(this.#options.leaseUs) ? this.#options.leaseUs : 0
  }

  set(name: string, value: string): void {
    if (settings.find((spec) => spec.name === name)?.live !== true) return
    const changed = { ...this.#given, [name]: value }
    try {
      this.#options = readOptions(changed)
      this.#given = changed
    } catch (error) {
      this.#keeper.emit('setting-refused', { name, why: error instanceof Error ? error.message : String(error) })
    }
  }

  #tell(to: EndpointId, message: PeerMessage | NodeReply, asDecider: boolean): void {
    this.#keeper.tell(to, message, asDecider)
  }

  // -- what it hears

  receive(from: EndpointId, raw: unknown): void {
    const message = parseMessage(raw)
    if (message?.type === 'ping' && isNode(from)) this.#hear(from, message)
    if (message?.type === 'change') this.#answerChange(from, message)
  }

  #hear(from: EndpointId, ping: Ping): void {
    if (!this.#hearing.hear(from, ping)) {
      reached(situations.stalePingIgnored)
      return
    }
    if (this.#map.epoch > 0 && ping.epoch > this.#map.epoch) {
      // The monitor's own disk lost its newest records (a power cut under sync=never), so the stored map proves nothing.
      this.begin(null, true)
      return
    }
    const { sentUs, life } = ping
    const confirms = from === this.#map.primary && life === this.#map.life && !ping.lost
    if (confirms) {
      this.#storeLeaseBound()
      this.#leases.grant(this.#nowUs, this.#leaseUs)
    }
    this.#unserved = confirms ? [] : this.#unserved.filter((id) => id !== from || !ping.lost)
    // Who lost its disk takes the answer for a sign that the loss is known: by the one that decides.
    const asDecider = confirms || ping.lost
    this.#tell(from, { type: 'map', map: this.#map, confirms, leaseUs: confirms ? this.#leaseUs : 0, sentUs, life }, asDecider)
  }

  #storeLeaseBound(): void {
    if (this.#leases.bound(this.#nowUs, this.#leaseBoundUs, this.#leaseUs) !== this.#leaseBoundUs) this.#keep(this.#map, this.#whole)
  }

  // -- what it decides

  decide(): void {
    const { primary, epoch, life } = this.#map
    if (epoch === 0) this.#begin()
    else if (primary === null) this.#choose()
    else if (!this.#hearing.hears(primary) || this.#hearing.isLost(primary)) this.#replaceSilent(primary)
    else if ((this.#hearing.pingOf(primary)?.life ?? 0) > life) {
      reached(situations.primaryRestarted)
      this.#replace(primary)
    } else this.#tend(primary)
  }

  /** Nobody was ever appointed, or nobody remembers it. */
  #begin(): void {
    const newest = Math.max(0, ...this.#servers.map((id) => this.#hearing.pingOf(id)?.epoch ?? 0))
    const isNew = !this.#forgot && newest === 0
    const unheard = this.#servers.filter((id) => this.#hearing.pingOf(id) === null)
    // The one that is not heard may be the one that has the newest writes.
    if (unheard.length > 0 && (!isNew || this.#hearing.sinceUs < this.#options.silenceUs)) {
      this.#waitsFor = `the monitor has no role map, and has to hear ${some(unheard)} first`
      return
    }
    const able = this.#electable.filter((id) => !unheard.includes(id))
    if (able.length === 0) return
    if (isNew) {
      this.#appoint(null, able, 1, able)
      return
    }
    reached(situations.monitorRebuilt)
    // Maps of the former monitor may still be in flight, and their epochs must not be used again. It can have been ahead of every server by one
    // appointment, one removal for each backup, and the removal of the primary.
    const inFlight = this.#servers.length + 1
    // Of those that were there before, one that is behind may lack what was answered. Who that is shows once the old primary has stopped.
    this.#appoint(null, able, newest + inFlight + 1, [])
  }

  #replaceSilent(primary: EndpointId): void {
    if (this.#options.failover === 'manual') reached(situations.manualFailoverAwaited)
    else if (this.#able().length === 0 && this.#unserved.length === 0) reached(situations.noCandidate)
    else {
      reached(situations.failoverBegun)
      this.#replace(primary)
    }
  }

  /**
   * Nobody is the primary until those that may take over have stopped to follow the old one. Nothing is answered meanwhile, so whoever had every
   * write has it still, and may take over if it is heard again: the old primary too.
   */
  #replace(primary: EndpointId): void {
    const { epoch, life } = this.#map
    const isRestart = !this.#hearing.isLost(primary) && (this.#hearing.pingOf(primary)?.life ?? 0) > life
    this.#keeper.emit(isRestart ? 'compares-logs' : 'takes-away', { primary, epoch: epoch + 1 })
    if (this.#unserved.length > 0) reached(situations.unconfirmedPrimaryReplaced)
    const able = this.#outlook.whole.filter((id) => !this.#hearing.isLost(id)).sort(byNumber)
    this.#unserved = []
    this.#outgoing = { id: primary, life }
    this.#waitsFor = 'the monitor is choosing'
    this.#appoint(null, able, epoch + 1, able)
  }

  /** Those that may take over: they have every write that was answered. */
  #able(): readonly EndpointId[] {
    const { backups } = this.#map
    return this.#whole.filter((id) => backups.includes(id) && this.#hearing.hears(id) && !this.#hearing.isLost(id))
  }

  /** Everybody that may take over has been told that there is no primary now, and says where its log ends. The longest log wins. */
  #choose(): void {
    const { epoch, backups } = this.#map
    if (this.#whole.length === 0 && !this.#findWhole()) return
    const able = this.#able()
    if (able.length === 0) {
      this.#waitsFor = `no server that has every write that was answered is heard: ${backups.join(' ')}`
      return
    }
    const late = able.find((id) => this.#hearing.pingOf(id)?.epoch !== epoch)
    if (late !== undefined) {
      this.#waitsFor = `${late} has not said where its log ends`
      return
    }
    // It may have died meanwhile. Made the primary alone, it would be the only one that may take over ever after.
    const quiet = able.find((id) => !this.#hearing.hasJustHeard(id))
    if (quiet !== undefined) {
      this.#waitsFor = `${quiet} has not been heard just now`
      return
    }
    if (this.#awaitsLease()) return
    const best = this.#mostComplete(able)
    if (best === undefined) return
    const unheard = this.#whole.filter((id) => !this.#hearing.hears(id) && !this.#hearing.isLost(id))
    if (this.#hearing.hasLostTail(best) && unheard.length > 0) {
      this.#waitsFor = `${best} lost the end of its log, which ${some(unheard)} may still have`
      return
    }
    const wanted = able.find((id) => id === this.#wanted)
    const chosen = wanted !== undefined && this.#losesNothing(wanted, best) ? wanted : best
    // A wanted server that is behind has to catch up with `chosen` first. The client keeps asking, so it is promoted then.
    const whole = this.#whole.filter((id) => id === chosen || id !== wanted)
    this.#keeper.emit('appoints', { primary: chosen, epoch: epoch + 1 })
    if (epoch > 1) reached(situations.primaryAppointed)
    this.#unserved = this.#whole.filter((id) => id !== chosen && !this.#hearing.isLost(id))
    this.#wanted = null
    this.#outgoing = null
    this.#leases.release()
    this.#hearing.forgetTail(chosen)
    const others = able.filter((id) => id !== chosen)
    this.#appoint(chosen, others, epoch + 1, whole)
  }

  /** A server that knows the current epoch has stepped down and uses its lease no more. */
  #awaitsLease(): boolean {
    const holders = this.#outgoing === null ? this.#electable : [this.#outgoing.id]
    const remainingUs = this.#leases.remainingUs(this.#nowUs)
    if (remainingUs === 0 || holders.every((id) => this.#hearing.pingOf(id)?.epoch === this.#map.epoch)) return false
    reached(situations.leaseAwaited)
    if (this.#leases.isInherited(this.#nowUs)) reached(situations.inheritedLeaseAwaited)
    if (remainingUs > this.#leaseUs) reached(situations.longerLeaseAwaited)
    this.#waitsFor = 'the lease of the last primary is not over'
    return true
  }

  /** Among equal logs the outgoing primary stays, so that a mere restart moves nothing. */
  #mostComplete(able: readonly EndpointId[]): EndpointId | undefined {
    const [best] = [...able].sort((a, b) => this.#hearing.compare(b, a))
    const outgoing = able.find((id) => id === this.#outgoing?.id)
    if (best === undefined || outgoing === undefined) return best
    if (this.#hearing.compareLogs(outgoing, best) === 0) return outgoing
    if (this.#hearing.pingOf(outgoing)?.life !== this.#outgoing?.life) reached(situations.restartedPrimaryOvertaken)
    return best
  }

  /**
   * Under replication=sync a promotion must keep every acknowledged write, also if a power cut took some from `wanted`. A shorter log will do only
   * if the outgoing primary says that it acknowledged nothing beyond it. Without sync the operator's choice stands.
   */
  #losesNothing(wanted: EndpointId, best: EndpointId): boolean {
    if (this.#options.replication !== 'sync' || this.#hearing.compareLogs(wanted, best) === 0) return true
    const report = this.#outgoing === null ? null : this.#hearing.pingOf(this.#outgoing.id)
    if (report === null || report.epoch !== this.#map.epoch || report.life !== this.#outgoing?.life) return false
    return (this.#hearing.pingOf(wanted)?.last ?? 0) >= report.promised
  }

  /**
   * Who has every write, after the monitor lost the disk that said so. Nothing is answered any more, so it is the longest log. False: not all have said
   * where theirs ends.
   */
  #findWhole(): boolean {
    const { epoch, backups } = this.#map
    const late = backups.find((id) => this.#hearing.pingOf(id)?.epoch !== epoch)
    const remember = backups.filter((id) => this.#hearing.pingOf(id)?.lost === false)
    if (late !== undefined) this.#waitsFor = `${late} has not said where its log ends`
    else if (remember.length === 0) this.#waitsFor = 'all servers lost their disks'
    if (late !== undefined || remember.length === 0) return false
    const whole = remember.filter((id) => remember.every((other) => this.#hearing.compareLogs(id, other) >= 0))
    const lastOf = (id: EndpointId): number => this.#hearing.pingOf(id)?.last ?? 0
    if (remember.some((id) => whole.some((winner) => lastOf(id) > lastOf(winner)))) reached(situations.longerLogOfOlderEpochLost)
    this.#keep(this.#map, whole)
    return true
  }

  /** There is a primary: who fell away no longer counts, and who has caught up counts again. */
  #tend(primary: EndpointId): void {
    // A backup is taken out so that the primary can go on. One that may be dead itself has no use for that, and the backup is needed to take over.
    if (!this.#hearing.hasJustHeard(primary)) return
    const { backups, others, epoch } = this.#map
    const report = this.#hearing.pingOf(primary)
    // One that only the monitor hears would hold up every write, where writes wait for the backups.
    const holdsUp = this.#options.replication === 'sync'
    const isDeaf = (id: EndpointId): boolean => holdsUp && report?.epoch === epoch && report.silent.includes(id)
    const gone = backups.filter((id) => !this.#hearing.hears(id) || isDeaf(id) || this.#hearing.isLost(id))
    // What the primary knows of an earlier life may have gone with the disk.
    const knows = (id: EndpointId): boolean =>
      report?.epoch === epoch && report.lives.some(([one, life]) => one === id && life >= (this.#hearing.pingOf(id)?.life ?? 0))
    const isNear = (id: EndpointId): boolean => knows(id) && report?.near.includes(id) === true
    const back = others.filter(
      (id) =>
        isNear(id) &&
        !this.#replicas.includes(id) &&
        this.#hearing.hears(id) &&
        this.#hearing.pingOf(id)?.lost === false &&
        this.#hearing.pingOf(id)?.epoch === epoch,
    )
    if (gone.length > 0) reached(situations.backupRemoved)
    if (gone.some((id) => isDeaf(id) && this.#hearing.hears(id))) reached(situations.unreachableBackupRemoved)
    if (back.length > 0) reached(situations.backupReadmitted)
    if (gone.length > 0 || back.length > 0) {
      const stay = backups.filter((id) => !gone.includes(id))
      const whole = this.#bug === 'whole-too-early' ? [...this.#whole, ...back] : this.#whole.filter((id) => !back.includes(id))
      this.#appoint(primary, [...stay, ...back].sort(byNumber), epoch + 1, whole)
      return
    }
    const news = report?.whole.filter((id) => knows(id) && backups.includes(id) && !this.#whole.includes(id)) ?? []
    if (news.length > 0) this.#keep(this.#map, [...this.#whole, ...news].sort(byNumber))
  }

  /** `whole`: who has every write that was answered. */
  #appoint(primary: EndpointId | null, backups: readonly EndpointId[], epoch: number, whole: readonly EndpointId[]): void {
    const others = this.#servers.filter((id) => id !== primary && !backups.includes(id))
    const stays = primary === this.#map.primary
    const life = primary === null ? 0 : stays ? this.#map.life : (this.#hearing.pingOf(primary)?.life ?? 0)
    // Whoever falls out may miss what is written from now on.
    const stillWhole = whole.filter((id) => id === primary || backups.includes(id))
    this.#keep({ epoch, primary, life, backups, others }, stillWhole)
    for (const id of this.#servers) {
      const ping = this.#hearing.pingOf(id)
      this.#tell(id, { type: 'map', map: this.#map, confirms: false, leaseUs: 0, sentUs: 0, life: ping?.life ?? 0 }, false)
    }
  }

  #keep(map: RoleMap, whole: readonly EndpointId[]): void {
    this.#map = map
    this.#whole = whole
    this.#forgot = false
    this.#leaseBoundUs = this.#leases.bound(this.#nowUs, this.#leaseBoundUs, this.#leaseUs)
    this.#keeper.keep(writeAppointment({ map, whole, leaseUs: this.#leaseBoundUs }))
  }

  // -- what people ask

  #answerChange(client: EndpointId, ask: Change): void {
    const { request, attempt } = ask
    const told = this.#promote(ask)
    if (told.state === 'refused') reached(situations.promoteRefused)
    if (told.state === 'done') reached(situations.promoteDone)
    // A request takes effect only if it names the current epoch. While the client is told none, it can report a refusal as certain.
    const term = told.state === 'ask-again' || ask.term > 0 ? this.#map.epoch : 0
    this.#tell(client, { type: 'change-reply', request, attempt, ...told, term, index: 0 }, true)
  }

  /** The primary died before it was confirmed, so the earlier candidates still have every write. */
  #isLastResort(node: EndpointId): boolean {
    const { primary } = this.#map
    return this.#unserved.includes(node) && primary !== null && (!this.#hearing.hears(primary) || this.#hearing.isLost(primary))
  }

  #promote({ request, f, node, term }: Change): ChangeAnswer {
    const { primary, epoch, life } = this.#map
    const waiting = (why: string): ChangeAnswer => ({ state: 'waiting', why })
    if (f !== 'promote') return { state: 'refused', why: `the monitor does not know ${f}` }
    if (!this.#servers.includes(node)) return { state: 'refused', why: `there is no server ${node}` }
    if (this.#replicas.includes(node)) return { state: 'refused', why: `${node} is only there to be read, and never becomes the primary` }
    const askedUs = this.#asked.keep(request, this.#nowUs)
    const obstacle = obstacleTo(node, this.#outlook)
    if (obstacle !== null) {
      const isFinal = this.#nowUs - askedUs >= Math.max(PROMOTE_GRACE_US, 2 * this.#options.pingUs)
      return { state: isFinal ? 'refused' : 'waiting', why: obstacle }
    }
    if (this.#whole.length === 0 || (primary === null && this.#wanted === node)) return waiting(this.#waitsFor ?? 'it has begun')
    const ping = this.#hearing.pingOf(node)
    if (ping?.lost === true || (!this.#whole.includes(node) && !this.#isLastResort(node))) {
      reached(situations.promoteAwaitedCatchUp)
      return waiting(`${node} does not have the whole log yet`)
    }
    // It may have stopped since it was heard last: then it must neither be reported as the primary nor cost the current one its role.
    if (this.#hearing.heardUs(node) <= askedUs) return waiting(`${node} has not been heard since`)
    if (node === primary)
      return ping?.epoch === epoch && ping.life === life ? { state: 'done', why: '' } : waiting(`${node} is taking over`)
    // A copy that comes late must not replace a primary that was chosen since.
    if (term !== epoch) return { state: 'ask-again', why: 'others changed who is what' }
    this.#wanted = node
    if (primary === null) return waiting('the monitor is choosing')
    reached(situations.switchoverBegun)
    this.#replace(primary)
    return waiting('it has begun')
  }
}
