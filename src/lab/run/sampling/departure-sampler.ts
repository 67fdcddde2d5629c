/** In slow motion, emits each message as it departs, so that the screen can show it on its way. */

import { ProbeTraffic } from '../../../events/causality/probe-traffic.ts'
import type { MessageInFlight } from '../../../events/event-types.ts'
import type { Departure, TransitReport } from '../../../network/types.ts'
import type { EndpointId, Message } from '../../../protocol/machine.ts'
import { isRoutineMessage, messageLabel } from '../../../protocol/message-display.ts'
import type { Mode } from '../../../protocol/mode.ts'
import type { MessageFilter } from '../../../protocol/mode-capabilities.ts'
import { DatagramNames, messagesOfDatagram } from '../../../runtime/node/wire/datagram-summary.ts'
import { emitSample } from '../recording/event-emitters.ts'
import type { RunPort } from '../run-interface.ts'
import { PendingMessages } from './pending-messages.ts'

const POLL_MS = 50
/** Limits on one event and one datagram, which keep the event file small under load. Routine messages are left out first. */
const MAX_MESSAGES = 32
const MAX_PER_DATAGRAM = 8

export class DepartureSampler {
  readonly pending = new PendingMessages()
  readonly #run: RunPort
  #reader: DepartureReader
  readonly #unlisten: () => void
  #timer: NodeJS.Timeout | undefined

  constructor(run: RunPort) {
    this.#run = run
    this.#reader = new DepartureReader(run.mode)
    this.#unlisten = run.events.listen(({ type }) => {
      if (type !== 'speed') return
      clearInterval(this.#timer)
      if (run.clock.speed < 1) this.#timer = setInterval(() => void this.poll(), POLL_MS)
      // At full speed the reader misses messages, so what it remembers becomes wrong.
      else this.#reader = new DepartureReader(run.mode)
    })
  }

  close(): void {
    clearInterval(this.#timer)
    this.#unlisten()
  }

  numberAll(): void {
    const messages = this.pending.numberAll()
    if (messages.length > 0) emitSample(this.#run.events, { type: 'numbered-in-flight', messages })
  }

  /** Brings `pending` and the screen up to date. Resolves to null if the relay does not answer. */
  async poll(): Promise<TransitReport | null> {
    const { driver, events, clock } = this.#run
    // Ignore the error: a dead relay is reported through its failure listener.
    const report = (await driver.transitReport?.().catch(() => null)) ?? null
    if (report === null) return null
    // The relay may still hold departures from the end of an earlier period of slow motion.
    const oldestMs = clock.nowMs() - 2 * POLL_MS
    const ended = new Set(report.ended.map(({ id }) => id))
    const down = this.#run.processViews().flatMap(({ id, state }) => (state === 'dead' ? [id] : []))
    const all = report.departures.flatMap((departure) => {
      // The reader must see an old request too, to recognise its reply.
      const decoded = this.#reader.read(departure, down)
      return departure.dueMs > oldestMs || !ended.has(departure.id) ? this.pending.add(departure, decoded) : []
    })
    const messages = (all.length > MAX_MESSAGES ? all.filter(({ isRoutine }) => !isRoutine) : all).slice(0, MAX_MESSAGES)
    if (messages.length > 0) emitSample(events, { type: 'departures', messages })
    const numbers = this.pending.end(report.ended, down)
    if (numbers.length > 0) emitSample(events, { type: 'lost-in-flight', numbers })
    return report
  }
}

/** Decodes departing datagrams. */
export class DepartureReader {
  readonly #mode: Pick<Mode, 'display'>
  readonly #probeTraffic = new ProbeTraffic()
  readonly #names = new DatagramNames()
  readonly #routineFilter: MessageFilter | undefined

  constructor(mode: Pick<Mode, 'display'>) {
    this.#mode = mode
    this.#routineFilter = mode.display?.createRoutineFilter?.()
  }

  read({ from, to, sentMs, dueMs, isDropped, bytes }: Omit<Departure, 'id'>, down: readonly EndpointId[]): MessageInFlight[] {
    const decoded = messagesOfDatagram(bytes, MAX_PER_DATAGRAM)
    const messages = decoded.length > 0 ? decoded : [{ type: this.#names.describe({ from, head: bytes, bytes: bytes.length }) }]
    const lostAt = isDropped ? 'link' : down.includes(to) ? 'receiver' : null
    const flight: Omit<MessageInFlight, 'label'> = {
      from,
      to,
      sentNs: Math.round(sentMs * 1e6),
      dueNs: Math.round(dueMs * 1e6),
      ...(lostAt !== null && { lostAt }),
    }
    return messages.map((message) => {
      const isProbe = this.#probeTraffic.includes(from, to, message) || this.#mode.display?.probeMessages?.includes(message.type) === true
      const isRoutine = this.#routineFilter?.(from, to, message) === true || isProbe || isRoutineMessage(this.#mode, from, to, message)
      return { ...flight, label: labelOf(this.#mode, message), ...(isRoutine && { isRoutine }), ...(isProbe && { isProbe }) }
    })
  }
}

function labelOf(mode: Pick<Mode, 'display'>, message: Message): string {
  const label = messageLabel(mode, message.type)
  const { granted } = message as { granted?: unknown }
  return typeof granted === 'boolean' ? `${label} ${granted ? 'yes' : 'no'}` : label
}
