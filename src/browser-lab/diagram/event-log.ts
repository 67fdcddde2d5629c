/** Records the events of a run that a space-time diagram shows: the messages that are not routine, the operations and the faults. */

import { formatCompletion, formatInvocation } from '../../checkers/explain/verdict-format.ts'
import type { FaultEvent, HistoryEvent } from '../../history/event-types.ts'
import type { Run } from '../../lab/run/run.ts'
import { DepartureReader } from '../../lab/run/sampling/departure-sampler.ts'
import { commandsOf } from '../../language/commands/command-table.ts'
import { isHelper, isNode, isUserClient, PROBE } from '../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import { isIncarnationRefusal } from '../../protocol/message-display.ts'
import { messagesOfDatagram } from '../../runtime/node/wire/datagram-summary.ts'
import { readSendTimestamp } from '../../runtime/node/wire/envelope.ts'
import type { ObservedDatagram, ObservedNode, RunObserver } from '../../runtime/process/run-observer.ts'
import type { RecordedRun } from '../run/recorded-run.ts'
import { TICK_MS } from '../run/recording.ts'
import { HelperConditions } from './helper-conditions.ts'
import { QuorumReplies } from './quorum-replies.ts'
import { MAX_RUN_EVENTS, type RunEvent, type RunEventBody } from './run-event.ts'

/** A token bucket of datagrams. Decoding all of a busier cluster would slow the page. */
const MAX_CREDIT = 3_000
const CREDIT_PER_TICK = 40
const MAX_TEXT = 80
const OUTAGES: Readonly<Record<string, { readonly kind: 'crash' | 'sleep'; readonly text: string }>> = {
  kill: { kind: 'crash', text: 'crashes' },
  exit: { kind: 'crash', text: 'exits' },
  powercut: { kind: 'crash', text: 'loses power' },
  wipe: { kind: 'crash', text: 'loses its disk' },
  sleep: { kind: 'sleep', text: 'falls asleep' },
}

export class EventLog implements RunObserver {
  readonly #run: RecordedRun
  #events: RunEvent[] = []
  /** The events of the current tick, which get their lab time at its end. */
  readonly #ofTick: { readonly body: RunEventBody; readonly atMs: number; readonly stopLabMs: number }[] = []
  #tickStartLabMs = 0
  #cluster: Run
  #reader: DepartureReader
  #faultCount = 0
  /** The numbers of the recent messages, by the name of their datagram. */
  readonly #numbers = new Map<string, number>()
  #sentCount = 0
  #replies = new QuorumReplies()
  #conditions = new HelperConditions()
  /** The processes that are down or asleep, and those that have come back before the lab has recorded that. */
  readonly #absent = new Map<EndpointId, 'crash' | 'sleep'>()
  readonly #returned = new Set<EndpointId>()
  #credit = MAX_CREDIT
  #isBusy = false
  #commandMs = Number.NEGATIVE_INFINITY

  constructor(run: RecordedRun) {
    this.#run = run
    this.#cluster = run.lab.run
    this.#reader = this.#follow(this.#cluster)
    run.observe(this)
    run.lab.on('event', ({ type }) => {
      if (type === 'command') this.#commandMs = run.nowMs
    })
  }

  /** Returns the events of the ticks that have ended since the last call. A repair may be earlier than the events before it. */
  take(): readonly RunEvent[] {
    return this.#events.splice(0).slice(-MAX_RUN_EVENTS)
  }

  endTick(): void {
    this.#catchUp()
    this.#credit = Math.min(MAX_CREDIT, this.#credit + CREDIT_PER_TICK)
    const isBusy = this.#cluster.load.running || this.#credit <= (this.#isBusy ? MAX_CREDIT / 2 : CREDIT_PER_TICK)
    if (isBusy !== this.#isBusy) this.#add({ kind: 'note', text: isBusy ? 'too many messages to draw' : 'messages are drawn again' })
    this.#isBusy = isBusy
    this.#addLabTimes()
    if (this.#events.length > 2 * MAX_RUN_EVENTS) this.#events = this.#events.slice(-MAX_RUN_EVENTS)
  }

  onSend(from: EndpointId, to: EndpointId, bytes: Uint8Array): void {
    this.#onActivity(from)
    if (this.#isBusy || from === PROBE || to === PROBE) return
    this.#credit--
    const messages = this.#reader.read({ from, to, bytes, sentMs: 0, dueMs: 0, isDropped: false }, [])
    const at = messages.findIndex(({ isRoutine }) => !isRoutine)
    if (at < 0) return
    const body = messagesOfDatagram(bytes, at + 1)[at]
    const contents = (body && this.#cluster.mode.display?.describeContents?.(body)) ?? messages[at]?.label ?? ''
    // A node that wakes answers all waiting requests of a client in one datagram.
    const label = isUserClient(to) && messages.length > 1 ? `${contents}, and ${messages.length - 1} more` : contents
    const message = this.#sentCount++
    this.#numbers.set(nameOf(from, to, bytes), message)
    const [oldest] = this.#numbers.keys()
    if (this.#numbers.size > MAX_RUN_EVENTS) this.#numbers.delete(oldest as string)
    const endsHandshake = isUserClient(to) && isIncarnationRefusal(body ?? {})
    this.#add({
      kind: 'send',
      process: from,
      to,
      message,
      label,
      ...(body?.type === 'reply' && { series: body.type }),
      ...(endsHandshake && { endsHandshake }),
    })
    if (this.#absent.get(to) === 'crash') this.#add({ kind: 'loss', message })
  }

  onDatagram({ from, to, bytes, isDropped }: ObservedDatagram): void {
    const message = isDropped ? this.#numbers.get(nameOf(from, to, bytes)) : undefined
    if (message !== undefined) this.#add({ kind: 'loss', message })
  }

  onReceive(from: EndpointId, to: EndpointId, bytes: Uint8Array): void {
    this.#onActivity(to)
    const message = this.#numbers.get(nameOf(from, to, bytes))
    if (message !== undefined) this.#add({ kind: 'receive', process: to, message })
    if (isNode(from)) this.#replies.onReceive(from, to, message)
  }

  onTurn(process: EndpointId, read: () => ObservedNode, isElected: boolean): void {
    this.#onActivity(process)
    for (const message of this.#replies.countedBy(process, () => read().progress.reachedQuorums ?? []))
      this.#add({ kind: 'counted', message })
    if (isHelper(process) && !this.#isBusy) for (const change of this.#conditions.changesIn(process, read().status)) this.#add(change)
    if (isElected) this.#add({ kind: 'elected', process, text: `becomes ${this.#run.lab.scene.leaderLabels.lead}` })
  }

  #onActivity(process: EndpointId): void {
    this.#catchUp()
    const outage = this.#absent.get(process)
    if (outage === undefined) return
    this.#absent.delete(process)
    this.#returned.add(process)
    this.#add({ kind: 'restart', process, text: outage === 'sleep' ? 'wakes' : 'restarts' })
  }

  /** The lab announces neither a new cluster nor a recorded fault, so the log looks for them before each event. */
  #catchUp(): void {
    const { run } = this.#run.lab
    if (run !== this.#cluster) {
      this.#cluster = run
      this.#reader = this.#follow(run)
      this.#faultCount = 0
      this.#replies = new QuorumReplies()
      this.#conditions = new HelperConditions()
      for (const known of [this.#numbers, this.#absent, this.#returned]) known.clear()
      this.#add({ kind: 'reset' })
    }
    const faults = run.history.recorder.faults()
    while (this.#faultCount < faults.length) this.#onFault(faults[this.#faultCount++] as FaultEvent)
  }

  #follow({ history, mode }: Run): DepartureReader {
    history.recorder.listen((event) => this.#onOperation(event))
    return new DepartureReader(mode)
  }

  #onOperation(event: HistoryEvent): void {
    const { client: process = '', type, error } = event
    if (this.#isBusy || !isUserClient(process)) return
    this.#catchUp()
    const answer = (): string => (type === 'info' && error === 'timeout' ? 'no answer' : formatCompletion(event))
    const text = (type === 'invoke' ? formatInvocation(event) : answer()).slice(0, MAX_TEXT)
    this.#add({ kind: type === 'invoke' ? 'invoke' : 'complete', process, text })
  }

  #onFault({ kind, nodes, sides, text }: FaultEvent): void {
    const outage = OUTAGES[kind]
    if (outage !== undefined) {
      for (const process of nodes) {
        if (this.#absent.get(process) !== outage.kind) this.#add({ ...outage, process })
        this.#absent.set(process, outage.kind)
      }
      return
    }
    const isMarkedOnLine = (kind === 'restart' || kind === 'wake') && nodes.some((id) => this.#absent.has(id) || this.#returned.delete(id))
    if (isMarkedOnLine) return
    const record = commandsOf(this.#cluster.mode).find(({ name }) => name === kind)
    // `link clear` is the one `link` that names no process.
    const isRepair = record?.effect === 'repair' || (kind === 'link' && nodes.length === 0)
    // A repair is recorded after it has taken effect, but must stand before the messages that it lets through.
    const isPrompt = isRepair && this.#run.nowMs - this.#commandMs < TICK_MS
    this.#add({ kind: isRepair ? 'recover' : 'fault', text, sides }, isPrompt ? this.#commandMs : undefined)
  }

  #add(body: RunEventBody, atMs = this.#run.nowMs): void {
    this.#ofTick.push({ body, atMs, stopLabMs: this.#cluster.clock.stopNs / 1e6 })
  }

  /**
   * A reading of the lab's clock would change the run, so an event's lab time is computed from the reading at its tick's end. Stopped
   * time may jump several times in a tick, so an event is no later than the time at which it stood.
   */
  #addLabTimes(): void {
    const { nowMs, labNs, lab } = this.#run
    const speed = lab.scene.slowMotion?.speed ?? 1
    const endLabMs = labNs / 1e6
    // After a reset, the tick's start has the time of the earlier cluster.
    const startLabMs = Math.min(this.#tickStartLabMs, endLabMs)
    for (const { body, atMs, stopLabMs } of this.#ofTick.splice(0)) {
      const labMs = Math.max(startLabMs, endLabMs - (nowMs - atMs) * speed)
      this.#events.push({ ...body, atMs, labMs: Math.min(labMs, stopLabMs) })
    }
    this.#tickStartLabMs = endLabMs
  }
}

/** The sender's incarnation and its count of events identify a datagram. */
function nameOf(from: EndpointId, to: EndpointId, bytes: Uint8Array): string {
  const { incarnation, count } = readSendTimestamp(bytes)
  return `${from} ${to} ${incarnation} ${count}`
}
