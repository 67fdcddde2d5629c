/**
 * Who is the primary. The monitor hears from every server, and gives the primary its lease. A primary that is silent is replaced: first by nobody,
 * so that the others refuse what it sends; and once they have said where their logs end, and its lease is over, by one of them that has every write
 * that was answered. Where there is none, nobody takes over.
 */
import type { EndpointId } from '../../machine/contract.ts'
import { byNumber, isNode } from '../../machine/ids.ts'
import { BoundedMap } from '../bounded-map.ts'
import type { Decider, Keeper } from '../council/decider.ts'
import type { ChangeAnswer, ClientMessage, NodeReply } from '../led/messages.ts'
import type { HelperRoleOptions, Settings } from '../mode.ts'
import { type Bug, readBug } from './bugs.ts'
import { Hearing } from './hearing.ts'
import { type PeerMessage, type Ping, parseMessage } from './messages.ts'
import { type Appointment, readAppointment, writeAppointment } from './record.ts'
import { NO_MAP, type RoleMap, replicasAmong } from './role-map.ts'
import { type PrimaryOptions, readOptions, settings } from './settings.ts'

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
}

const MOST_ASKED = 256
export class Appointer implements Decider {
  readonly #servers: readonly EndpointId[]
  readonly #replicas: readonly EndpointId[]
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
  readonly #asked = new BoundedMap<string, number>(MOST_ASKED)
  #nowUs = 0
  /** The newest lease is over then, whoever had it. */
  #leaseEndsUs = 0
  /**
   * The others that had every write when the primary was chosen. Until it gets a lease it answers nobody, so they still have every write, and may take
   * over if it dies before.
   */
  #unserved: readonly EndpointId[] = []
  /** Its disk was lost: it knows nothing of what it decided. */
  #forgot = false
  #waitsFor: string | null = 'the servers have not been heard yet'

  constructor({ nodes, settings: given, bug }: Pick<HelperRoleOptions, 'nodes' | 'settings' | 'bug'>, keeper: Keeper) {
    this.#given = given
    this.#options = readOptions(given)
    this.#servers = [...nodes].sort(byNumber)
    this.#replicas = replicasAmong(nodes, this.#options.replicas)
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
    this.#hearing.begin()
    // Somebody may have given a lease right before.
    if (newest !== null || forgot) this.#leaseEndsUs = this.#nowUs + this.#leaseUs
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
    }
  }

  standby(kept: string | null): MonitorStatus {
    const map = readAppointment(kept)?.map ?? NO_MAP
    return { role: 'standby', epoch: map.epoch, map, whole: [], isSafe: true, silent: [], quiet: [], waitsFor: 'another monitor decides' }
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
      // Without a lease it may have answered at once.
      if (name === 'lease') this.#unserved = []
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
    if (!this.#hearing.hear(from, ping)) return
    const isPrimary = from === this.#map.primary && !ping.lost
    if (isPrimary) this.#leaseEndsUs = Math.max(this.#leaseEndsUs, this.#nowUs + this.#leaseUs)
    this.#unserved = isPrimary ? [] : this.#unserved.filter((id) => id !== from || !ping.lost)
    const { sentUs, life } = ping
    // Who lost its disk takes the answer for a sign that the loss is known: by the one that decides.
    const asDecider = isPrimary || ping.lost
    this.#tell(from, { type: 'map', map: this.#map, leaseUs: isPrimary ? this.#leaseUs : 0, sentUs, life }, asDecider)
  }

  // -- what it decides

  decide(): void {
    const { primary, epoch } = this.#map
    if (epoch === 0) this.#begin()
    else if (primary === null) this.#choose()
    else if (!this.#hearing.hears(primary) || this.#hearing.pingOf(primary)?.lost === true) this.#replaceSilent(primary)
    else this.#tend(primary)
  }

  /** Nobody was ever appointed, or nobody remembers it. */
  #begin(): void {
    const pings = this.#servers.map((id) => this.#hearing.pingOf(id))
    const isNew = !this.#forgot && pings.every((ping) => ping === null || ping.epoch === 0)
    const heard = this.#servers.filter((id) => this.#hearing.pingOf(id) !== null)
    // The one that is not heard may be the one that has the newest writes.
    if (heard.length < this.#servers.length && (!isNew || this.#hearing.sinceUs < this.#options.silenceUs)) return
    const able = heard.filter((id) => !this.#replicas.includes(id))
    if (able.length === 0) return
    // Of those that were there before, one that is behind may lack what was answered. Who that is shows once the old primary has stopped.
    this.#appoint(null, able, Math.max(0, ...pings.map((ping) => ping?.epoch ?? 0)) + 1, isNew ? able : [])
  }

  #replaceSilent(primary: EndpointId): void {
    if (this.#options.failover === 'manual' && this.#wanted === null) {
      this.#waitsFor = `${primary} is silent, and failover=manual: somebody has to promote another one`
      return
    }
    if (this.#able().length === 0 && this.#unserved.length === 0) {
      this.#waitsFor = `${primary} is silent, and no other server has every write that was answered`
      return
    }
    this.#replace(primary)
  }

  /**
   * Nobody is the primary until those that may take over have stopped to follow the old one. Nothing is answered meanwhile, so whoever had every
   * write has it still, and may take over if it is heard again: the old primary too.
   */
  #replace(primary: EndpointId): void {
    const { backups, epoch } = this.#map
    this.#keeper.emit('takes-away', { primary, epoch: epoch + 1 })
    const whole = [...this.#whole, ...this.#unserved]
    const have = whole.filter(
      (id) => (id === primary || backups.includes(id) || this.#unserved.includes(id)) && this.#hearing.pingOf(id)?.lost !== true,
    )
    const able = [...new Set([...have, ...(this.#hearing.pingOf(primary)?.lost === true ? [] : [primary])])].sort(byNumber)
    this.#unserved = []
    this.#appoint(null, able, epoch + 1, [...new Set(whole)])
  }

  /** Those that may take over: they have every write that was answered. */
  #able(): readonly EndpointId[] {
    const { backups } = this.#map
    return this.#whole.filter((id) => backups.includes(id) && this.#hearing.hears(id) && this.#hearing.pingOf(id)?.lost !== true)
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
    // The one that had it may be the very one that is asked, and it has stopped.
    const hasStopped = this.#servers.every((id) => !this.#mayHoldLease(id))
    if (this.#nowUs < this.#leaseEndsUs && !hasStopped) {
      this.#waitsFor = 'the lease of the last primary is not over'
      return
    }
    const [longest] = [...able].sort((a, b) => this.#hearing.compare(b, a))
    const chosen = this.#wanted !== null && able.includes(this.#wanted) ? this.#wanted : longest
    this.#wanted = null
    if (chosen === undefined) return
    this.#keeper.emit('appoints', { primary: chosen, epoch: epoch + 1 })
    this.#unserved = this.#leaseUs === 0 ? [] : this.#whole.filter((id) => id !== chosen && this.#hearing.pingOf(id)?.lost !== true)
    this.#appoint(
      chosen,
      able.filter((id) => id !== chosen),
    )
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
    this.#keep({ map: this.#map, whole: remember.filter((id) => remember.every((other) => this.#hearing.compareLogs(id, other) >= 0)) })
    return true
  }

  /** It may have been the primary before, and not know yet that it is none. */
  #mayHoldLease(id: EndpointId): boolean {
    return this.#hearing.pingOf(id)?.epoch !== this.#map.epoch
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
    const gone = backups.filter((id) => !this.#hearing.hears(id) || isDeaf(id) || this.#hearing.pingOf(id)?.lost === true)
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
    const isIdle = report?.epoch === epoch && report.idle
    if (gone.length > 0 || back.length > 0 || isIdle) {
      const stay = backups.filter((id) => !gone.includes(id))
      const whole = this.#bug === 'whole-too-early' ? [...this.#whole, ...back] : this.#whole.filter((id) => !back.includes(id))
      this.#appoint(primary, [...stay, ...back].sort(byNumber), epoch + 1, whole)
      return
    }
    const news = report?.whole.filter((id) => knows(id) && backups.includes(id) && !this.#whole.includes(id)) ?? []
    if (news.length > 0) this.#keep({ map: this.#map, whole: [...this.#whole, ...news].sort(byNumber) })
  }

  /** `whole`: who has every write that was answered; without it those that had before. */
  #appoint(primary: EndpointId | null, backups: readonly EndpointId[], epoch = this.#map.epoch + 1, whole = this.#whole): void {
    const others = this.#servers.filter((id) => id !== primary && !backups.includes(id))
    // Whoever falls out may miss what is written from now on.
    const life = primary === null ? 0 : (this.#hearing.pingOf(primary)?.life ?? 0)
    this.#keep({ map: { epoch, primary, life, backups, others }, whole: whole.filter((id) => id === primary || backups.includes(id)) })
    for (const id of this.#servers) {
      const ping = this.#hearing.pingOf(id)
      this.#tell(id, { type: 'map', map: this.#map, leaseUs: 0, sentUs: 0, life: ping?.life ?? 0 }, false)
    }
  }

  #keep(appointment: Appointment): void {
    this.#map = appointment.map
    this.#whole = appointment.whole
    this.#forgot = false
    this.#keeper.keep(writeAppointment(appointment))
  }

  // -- what people ask

  #answerChange(client: EndpointId, ask: Extract<ClientMessage, { type: 'change' }>): void {
    const { request, attempt } = ask
    const told = this.#promote(ask)
    this.#tell(client, { type: 'change-reply', request, attempt, ...told, term: this.#map.epoch, index: 0 }, true)
  }

  #promote({ request, f, node, term }: Extract<ClientMessage, { type: 'change' }>): ChangeAnswer {
    const { primary, epoch, others } = this.#map
    if (f !== 'promote') return { state: 'refused', why: `the monitor does not know ${f}` }
    if (node === primary) return { state: 'done', why: '' }
    if (!this.#servers.includes(node)) return { state: 'refused', why: `there is no server ${node}` }
    if (this.#replicas.includes(node)) return { state: 'refused', why: `${node} is only there to be read, and never becomes the primary` }
    if (!this.#hearing.hears(node)) return { state: 'refused', why: `${node} does not answer` }
    if (epoch === 0 || (primary === null && this.#wanted === node)) return { state: 'waiting', why: this.#waitsFor ?? 'it has begun' }
    // A copy that comes late must not replace a primary that was chosen since.
    if (term !== epoch) return { state: 'ask-again', why: 'others changed who is what' }
    if (others.includes(node) || !this.#whole.includes(node)) return { state: 'waiting', why: `${node} does not have the whole log yet` }
    // The primary is taken away first, so the next one has to be there now: it may have stopped since it was heard last.
    if (this.#hearing.heardUs(node) <= this.#asked.keep(request, this.#nowUs))
      return { state: 'waiting', why: `${node} has not been heard since` }
    this.#wanted = node
    if (primary === null) return { state: 'waiting', why: 'the monitor is choosing' }
    this.#replace(primary)
    return { state: 'waiting', why: 'it has begun' }
  }
}
