/** What the transactions of one client share: its clocks, settings and connections, and the deadline of the running operation. */

import type { IsolationLevel } from '../../../../models/transactions.ts'
import type { EndpointId, MachineEvent, Send } from '../../../../protocol/machine.ts'
import type { ClientMachineOptions } from '../../../../protocol/mode.ts'
import { aboutRequest, durationSetting, type ReasonDetails, reasonEvent } from '../../../../protocol/recorded-reason.ts'
import { LiveOptions } from '../../../shared/settings-reader.ts'
import { ZoneDistances } from '../../../shared/zone-distances.ts'
import { controllerIds } from '../../controller/controller-ids.ts'
import { parseShardOptions, type ShardOptions } from '../../settings.ts'
import { parseTransactionOptions, type TransactionOptions, transactionSettings } from '../settings.ts'
import { trueTime } from '../true-time.ts'
import { type ClientTiming, clientTiming } from './client-timing.ts'
import { RequestSender } from './request-sender.ts'
import { ShardLocator } from './shard-locator.ts'
import { type Steps, TransactionError } from './steps.ts'

const TOKEN_RANGE = 36 ** 5

export class ClientContext {
  readonly client: ClientMachineOptions
  readonly sharding: ShardOptions
  readonly timing: ClientTiming
  readonly requests: RequestSender
  readonly locator: ShardLocator
  /** The messages to send at the end of this step. */
  readonly sends: Send[] = []
  /** The events to emit at the end of this step. */
  readonly events: MachineEvent[] = []
  readonly settings: LiveOptions<TransactionOptions>
  incarnation = 1
  nowUs = 0
  wallMs = 0
  /** When the running operation began. */
  startUs = 0
  /** The timeout of the running operation; null once the user has interrupted it. */
  timeoutUs: number | null = null
  /** When the running operation times out. */
  deadlineUs = 0
  /** The server that the running operation must use for that server's group. */
  via: EndpointId | undefined
  /** The key that the running operation names; empty if it names none. */
  key = ''
  /** How many attempts of a transaction the running operation has made. */
  attempts = 1
  #token: string | null = null
  #lastAttempt = 0
  #lastRequest = 0
  /** The highest timestamp that a snapshot of this client has been too early for. */
  #snapshotFloor = 0
  /** An upper bound on the timestamps of this client's finished operations. */
  #ownTimestamp = 0

  constructor(client: ClientMachineOptions) {
    this.client = client
    this.sharding = parseShardOptions(client.settings)
    this.settings = new LiveOptions(transactionSettings, parseTransactionOptions, client.settings)
    this.timing = clientTiming(ZoneDistances.ofMachine(client))
    this.requests = new RequestSender(this.sharding.replicas, this.timing.repeatUs)
    this.locator = new ShardLocator(this, this.sharding.placement, controllerIds(client.settings))
  }

  get options(): TransactionOptions {
    return this.settings.now
  }

  get isOutOfTime(): boolean {
    return this.nowUs >= this.deadlineUs
  }

  /** `TT.now().latest`, the timestamp of a snapshot that begins now (Spanner §4.2.2). */
  get latestTimestamp(): number {
    return trueTime(this.wallMs, this.options.uncertaintyUs).latest
  }

  /** Whether a group is known to have timestamps that this client's clock has not reached. */
  get isBehindGroups(): boolean {
    return this.#snapshotFloor > this.latestTimestamp
  }

  /** A `strict` snapshot stays at `TT.now().latest`, since a later one could show a write whose commit wait is not over. */
  snapshotTimestamp(isolation: IsolationLevel): number {
    if (isolation === 'snapshot') return Math.max(this.latestTimestamp, this.#snapshotFloor, this.#ownTimestamp)
    return Math.max(this.latestTimestamp, isolation === 'strict' ? 0 : this.#snapshotFloor)
  }

  /** At `snapshot` isolation, a transaction that missed its client's earlier write would conflict with it. */
  noteOwnOperation(timestamp: number): void {
    this.#ownTimestamp = Math.max(this.#ownTimestamp, timestamp)
  }

  raiseSnapshots(timestamp: number): void {
    this.#snapshotFloor = Math.max(this.#snapshotFloor, timestamp)
  }

  /** Explains a timeout by what the servers last said. */
  get whyLate(): string {
    return this.requests.waitsFor === '' ? 'no answer in time' : `no answer in time: ${this.requests.waitsFor}`
  }

  recordTimeout(details: Omit<ReasonDetails, 'decision' | 'setting'>): void {
    const clauses = [this.requests.waitsFor, details.rule ?? ''].filter((clause) => clause !== '')
    const rule = clauses.length === 0 ? undefined : clauses.join('; ')
    const setting = this.timeoutUs === null ? undefined : durationSetting('timeout', this.timeoutUs)
    this.events.push(reasonEvent({ about: aboutRequest(this.client.id), decision: 'gives-up', setting, ...details, rule }))
  }

  nextAttemptId(): string {
    return `${this.#idPrefix()}.${++this.#lastAttempt}`
  }

  nextRequestId(): string {
    return `${this.#idPrefix()}.r${++this.#lastRequest}`
  }

  /** Waits for the next input, but at most `maxUs`. Throws if the operation has timed out. */
  *wait(maxUs: number): Steps<void> {
    if (this.isOutOfTime) throw new TransactionError('timeout', this.whyLate, this.requests.waitsFor)
    yield Math.min(this.deadlineUs, this.nowUs + maxUs)
  }

  /** Waits for `durationUs`, or until the operation's deadline. */
  *sleep(durationUs: number): Steps<void> {
    const endUs = this.nowUs + durationUs
    while (this.nowUs < endUs && !this.isOutOfTime) yield Math.min(endUs, this.deadlineUs)
  }

  /** The wall clock is mixed into the token, since a resumed run may repeat both the incarnation and the random seed. */
  #idPrefix(): string {
    const { id, random } = this.client
    this.#token ??= (Math.abs(random.between(0, TOKEN_RANGE) + Math.floor(this.wallMs)) % TOKEN_RANGE).toString(36)
    return `${id}.${this.incarnation}${this.#token}`
  }
}
