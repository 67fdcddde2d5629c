/** Decodes the relay's trace of a span of time into single messages, without those that the health probe caused. */

import { messageKind } from '../../events/causality/message-kind.ts'
import { ProbeTraffic } from '../../events/causality/probe-traffic.ts'
import type { TracedMessage } from '../../events/causality/traced-message.ts'
import { toPlainData } from '../../events/state-changes.ts'
import type { PastTrace, TraceRecord } from '../../network/types.ts'
import type { ZoneMap } from '../../network/zone-map.ts'
import type { Message } from '../../protocol/machine.ts'
import { isRoutineMessage, messageLabel } from '../../protocol/message-display.ts'
import type { Mode } from '../../protocol/mode.ts'
import type { ZoneDistance } from '../../protocol/zones.ts'
import { DatagramNames, describeDatagram, messagesOfDatagram } from '../../runtime/node/wire/datagram-summary.ts'

/** Decoding more datagrams would stall the lab for over a quarter of a second. */
const MAX_DECODED_DATAGRAMS = 20_000
const MAX_LEAD_DATAGRAMS = 3_000

/** The trace has the bytes after the damage, so such a message has no name. */
const DAMAGED = 'damaged message'

export type Fields = Readonly<Record<string, unknown>>

export interface RecordedMessage extends TracedMessage {
  /** The type as the screen shows it, with the message's `code`, or with whether it grants a request. */
  readonly label: string
  /** Empty if the trace has only the beginning of the message. */
  readonly fields: Fields
  /** The distance between the zones of its sender and its receiver. Absent within one zone, and without zones. */
  readonly distance?: ZoneDistance | undefined
}

export interface MessageRecording {
  /** In the order of their sending. A datagram that the link damaged has the fate `corrupt`, since its receiver discards it. */
  readonly messages: readonly RecordedMessage[]
  /** Whether no datagram is missing. */
  readonly isComplete: boolean
  /** Whether the contents of all messages were recorded. */
  readonly hasAllBodies: boolean
}

/**
 * Decodes the trace, after the datagrams of `lead`, which came just before it and may be incomplete. Of a long trace, only the datagrams
 * that `isEssential` selects are sure to be decoded.
 */
export function decodeTrace(
  { mode, zones }: { readonly mode: Pick<Mode, 'display'>; readonly zones: ZoneMap | null },
  { records, isComplete }: PastTrace,
  lead: readonly TraceRecord[],
  isEssential: (record: TraceRecord) => boolean,
): MessageRecording {
  const probes = new ProbeTraffic()
  const names = new DatagramNames()
  const messages: RecordedMessage[] = []
  const hasAllBodies = records.every(({ head, bytes }) => head.length >= bytes && describeDatagram(head, bytes) !== 'fragment')
  const chosen = records.filter((record, at) => at < MAX_DECODED_DATAGRAMS || isEssential(record))
  for (const record of [...lead.slice(-MAX_LEAD_DATAGRAMS), ...chosen]) {
    const { from, to, head, damaged } = record
    const decoded = damaged ? [] : messagesOfDatagram(head, Number.POSITIVE_INFINITY)
    const contents = decoded.length > 0 ? decoded : [{ type: damaged ? DAMAGED : messageKind(names.describe(record)) }]
    const distance = zones?.distance(from, to)
    for (const message of contents)
      if (!probes.includes(from, to, message)) messages.push({ ...toRecorded(mode, record, message, decoded.length > 0), distance })
  }
  return { messages, isComplete: isComplete && chosen.length === records.length, hasAllBodies }
}

function toRecorded(mode: Pick<Mode, 'display'>, record: TraceRecord, message: Message, isWhole: boolean): RecordedMessage {
  const { time, left = time, from, to, damaged } = record
  const readable = isWhole ? (mode.display?.readableMessage?.(message) ?? message) : message
  const fields = isWhole ? (toPlainData(readable) as Fields) : {}
  return {
    time,
    left,
    from,
    to,
    type: message.type,
    fate: damaged && record.fate === 'passed' ? 'corrupt' : record.fate,
    body: isWhole ? JSON.stringify(fields) : '',
    fields,
    label: labelOf(mode, readable.type, fields),
    ...(isRoutineMessage(mode, from, to, message) && { isRoutine: true }),
  }
}

/** The runtime's own messages in a user's protocol begin with `$`. */
function labelOf(mode: Pick<Mode, 'display'>, type: string, { code, granted }: Fields): string {
  const name = messageLabel(mode, type).replace(/^\$/, '')
  if (typeof granted === 'boolean') return `${name} ${granted ? 'yes' : 'no'}`
  return typeof code === 'string' ? `${name} ${messageLabel(mode, code)}` : name
}
