/** What a participant or coordinator needs of the process that it runs in: clocks, settings, and a way to reach clients and other sites. */

import type { EndpointId, Message } from '../../../../protocol/machine.ts'
import type { Settings } from '../../../../protocol/mode.ts'
import { aboutRequest, durationSetting, type ReasonDetails, type ReasonEvent, reasonEvent } from '../../../../protocol/recorded-reason.ts'
import { MS } from '../../../../protocol/time.ts'
import { LiveOptions } from '../../../shared/settings-reader.ts'
import { ZoneDistances } from '../../../shared/zone-distances.ts'
import { parseShardOptions } from '../../settings.ts'
import { serversOf } from '../../shard-map/shard-map.ts'
import type { TransactionReply } from '../messages.ts'
import type { PlainWaitReply } from '../plain-wait-messages.ts'
import { parseTransactionOptions, SINGLE_COORDINATOR, type TransactionOptions, transactionSettings } from '../settings.ts'
import { clientOf } from '../state/ended-attempts.ts'
import type { TransactionEvent } from '../status.ts'
import { type TimeInterval, trueTime } from '../true-time.ts'
import type { PeerMessage } from './peer-messages.ts'

/** How long a site waits for an answer before it repeats a message, apart from the distances between zones. */
const RESEND_US = 100 * MS
/** The shortest time between two events of one type, so that a load does not flood the screen. */
const EVENT_INTERVAL_US = 250 * MS
/** Wall clocks count whole milliseconds, so a smaller difference between two of them may be rounding. */
const MIN_AHEAD_MS = 2

interface SiteOptions {
  readonly name: string
  readonly settings: Settings
  readonly bug: string
  send(to: EndpointId, message: Message): void
  emit(event: TransactionEvent | ReasonEvent): void
}

/** A site is a group or the process t0. */
export class Site {
  readonly name: string
  readonly bug: string
  readonly resendUs: number
  readonly settings: LiveOptions<TransactionOptions>
  /** The messages between a group's participant and its own coordinator, which need no network. */
  readonly localMessages: PeerMessage[] = []
  nowUs = 0
  wallMs = 0
  readonly #host: SiteOptions
  readonly #replicas: number
  /** The server of each other group that was heard last, which is probably its leader. */
  readonly #leaders = new Map<string, EndpointId>()
  readonly #emittedUs = new Map<string, number>()

  constructor(options: SiteOptions) {
    this.name = options.name
    this.bug = options.bug
    this.resendUs = RESEND_US + ZoneDistances.ofMachine({ id: options.name, settings: options.settings }).replicatedRequestUs
    this.settings = new LiveOptions(transactionSettings, parseTransactionOptions, options.settings)
    this.#host = options
    this.#replicas = parseShardOptions(options.settings).replicas
  }

  get options(): TransactionOptions {
    return this.settings.now
  }

  get time(): TimeInterval {
    return trueTime(this.wallMs, this.options.uncertaintyUs)
  }

  /** How much longer it takes until the timestamp has certainly passed (Spanner §4.1.2); 0 if it has. */
  commitWaitUs(timestamp: number): number {
    return Math.max(0, timestamp + 1 - this.time.earliest)
  }

  needsCommitWait(isolation: string): boolean {
    return isolation === 'strict' && this.bug !== 'no-commit-wait'
  }

  noteLeader(site: string, server: EndpointId): void {
    this.#leaders.set(site, server)
  }

  /** Sends to the site's leader or, if the leader is unknown or `toAll` is set, to all its servers. */
  sendToSite(site: string, message: PeerMessage, toAll = false): void {
    if (site === this.name) {
      this.localMessages.push(message)
      return
    }
    const leader = site === SINGLE_COORDINATOR ? site : toAll ? undefined : this.#leaders.get(site)
    for (const to of leader === undefined ? serversOf(site, this.#replicas) : [leader]) this.#host.send(to, message)
  }

  /** Sends to the client that runs the transaction or plain operation with this id. */
  reply(id: string, message: TransactionReply | PlainWaitReply): void {
    this.#host.send(clientOf(id), message)
  }

  recordReason(client: EndpointId, details: ReasonDetails): void {
    this.#host.emit(reasonEvent({ about: aboutRequest(client), ...details }))
  }

  explainCommitWait(waitUs: number): ReasonDetails {
    const { earliest, latest } = this.time
    const rule = `it answers only once the timestamp of the write has surely passed, which needs a commit wait of ${Math.ceil(waitUs / MS)} ms`
    const setting = durationSetting('uncertainty', this.options.uncertaintyUs)
    // A timestamp from this site's own clock is at most `latest`, so the uncertainty explains no more than the width of the interval.
    const aheadMs = Math.floor((waitUs - (latest - earliest)) / MS)
    if (aheadMs < MIN_AHEAD_MS) return { code: 'commit-wait', decision: 'waits', rule, setting }
    const cause = `${aheadMs} ms of that because the timestamp comes from a clock that is or was ahead of its own, the rest for the uncertainty`
    return { code: 'clock-ahead', decision: 'waits', rule: `${rule}; ${cause}`, setting }
  }

  emit(event: TransactionEvent): void {
    if (this.nowUs - (this.#emittedUs.get(event.type) ?? Number.NEGATIVE_INFINITY) < EVENT_INTERVAL_US) return
    this.#emittedUs.set(event.type, this.nowUs)
    this.#host.emit(event)
  }
}
