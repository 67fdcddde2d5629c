/** Finds the anomalies that make a kafka run invalid in Maelstrom, and the near relatives that Maelstrom lets pass. */
import type { HistoryOperation } from '../../../history/operation-pairing.ts'
import { clientOf, describeEntry, describeKey, describeMessage, type Finding, type Findings, offsetToEdn } from './findings.ts'
import { indexOf, type KafkaHistory, type KeyLog, type LogEntry, type Message } from './kafka-history.ts'

/** The anomalies under Jepsen's names. A cause comes before the anomalies that it tends to produce, and the verdict explains the first. */
export const KAFKA_ANOMALIES = [
  'inconsistent-offsets',
  'duplicate',
  'G1a',
  'G1c-realtime',
  'nonmonotonic-send',
  'int-nonmonotonic-poll',
  'nonmonotonic-poll',
  'lost-write',
  'int-poll-skip',
  'poll-skip',
  'unseen',
] as const

export type Anomalies = Findings<(typeof KAFKA_ANOMALIES)[number]>
export type Gaps = Findings<string>

/** Checks that offsets and messages correspond one to one, and that every polled message came from a send that could have stored it. */
export function checkLog(log: KeyLog, anomalies: Anomalies, gaps: Gaps): void {
  const { key } = log
  const places = new Map<Message, LogEntry[]>()
  for (const { slot } of log.ordered) {
    const { entries } = slot
    for (const entry of entries) places.getOrInsert(entry.message, []).push(entry)
    const [first, second] = entries
    if (first === undefined || second === undefined) continue
    anomalies.add('inconsistent-offsets', () => ({
      why: `${clientOf(first.operation)} saw ${describeEntry(first)}, but ${clientOf(second.operation)} saw ${describeMessage(second.message)} at the same offset`,
      operations: [first.operation, second.operation],
      details: { key, offset: offsetToEdn(first.offset), index: indexOf(first), values: new Set(entries.map((one) => one.message.value)) },
    }))
  }
  for (const [message, entries] of places) {
    const { value, sends, firstPoll } = message
    const [firstSend] = sends
    const [entry] = entries
    if (entry === undefined) continue
    const allowed = Math.max(1, sends.filter(({ outcome }) => outcome !== 'fail').length)
    if (entries.length > allowed) {
      const shown = entries.slice(0, allowed + 1)
      anomalies.add('duplicate', () => ({
        why: `${describeMessage(message)} of ${describeKey(log)} is stored more often than it was sent: at offsets ${shown.map(({ offset }) => offset).join(' and ')}`,
        operations: [firstSend, ...shown.map(({ operation }) => operation)],
        details: { key, value, count: entries.length, offsets: entries.map(({ offset }) => offsetToEdn(offset)) },
      }))
    }
    if (firstPoll === null) continue
    const polled = (problem: string): Finding => ({
      why: `${clientOf(firstPoll)} polled ${describeEntry(entry)}, ${problem}`,
      operations: [firstSend, firstPoll],
      details: { key, value },
    })
    if (firstSend === undefined) gaps.add('never-sent', () => polled('which nobody sent'))
    else if (sends.every(({ outcome }) => outcome === 'fail'))
      anomalies.add('G1a', () => polled(`although ${clientOf(firstSend)} was told that its send had failed`))
    if (firstSend !== undefined && firstPoll.end < firstSend.begin)
      anomalies.add('G1c-realtime', () => polled(`before ${clientOf(firstSend)} began to send it`))
  }
}

/**
 * Checks that every acknowledged message was polled. Returns the unpolled messages that no final phase has looked for yet, about which
 * nothing can be said.
 */
export function checkDelivery({ acknowledged, sends }: KafkaHistory, anomalies: Anomalies): LogEntry[] {
  const highestPolled = new Map<KeyLog, LogEntry>()
  const lastFinalAssign = new Map<string, HistoryOperation>()
  for (const one of acknowledged) {
    if (one.f === 'assign' && one.operation.invoke.final) for (const key of one.keys) lastFinalAssign.set(key, one.operation)
    if (one.f !== 'poll') continue
    for (const entries of one.lists.values()) {
      for (const entry of entries)
        if (entry.offset >= (highestPolled.get(entry.log)?.offset ?? entry.offset)) highestPolled.set(entry.log, entry)
    }
  }
  const undecided: LogEntry[] = []
  for (const entry of sends) {
    const { log, message, operation } = entry
    if (message.firstPoll !== null) continue
    const unpolled = (): string => `${clientOf(operation)}'s ${describeEntry(entry)} was acknowledged, but no poll returned it`
    const details = { key: log.key, value: message.value, index: indexOf(entry) }
    const later = highestPolled.get(log)
    const isLost = later !== undefined && later.offset > entry.offset
    if (isLost) {
      anomalies.add('lost-write', () => ({
        why: `${unpolled()}, although ${clientOf(later.operation)} polled the later offset ${later.offset}`,
        operations: [operation, later.operation],
        details,
      }))
    }
    const assign = lastFinalAssign.get(log.key)
    if (operation.end > (assign?.begin ?? -1)) undecided.push(entry)
    else
      anomalies.add('unseen', () => ({
        why: `${unpolled()}, not even in the final phase`,
        missed: true,
        operations: [operation, later?.operation, assign, acknowledged.findLast(({ f }) => f === 'poll')?.operation],
        details,
      }))
  }
  return undecided
}

/** What one process last saw of each key. An assign that leaves a key out forgets it, since the client then drops its position. */
interface ProcessMemory {
  readonly sent: Map<string, LogEntry>
  /** `isErased` is set once a later poll returned an empty list for the key, which makes Maelstrom forget the entry. */
  readonly polled: Map<string, { readonly entry: LogEntry; isErased: boolean }>
  assigned: ReadonlySet<string>
}

/** Checks that each process's sends move forwards in the log, and that its polls go through the log one index at a time. */
export function checkProcessOrder({ acknowledged }: KafkaHistory, anomalies: Anomalies, gaps: Gaps): void {
  const memories = new Map<number, ProcessMemory>()
  for (const one of acknowledged) {
    const { process } = one.operation.invoke
    const memory: ProcessMemory = memories.getOrInsertComputed(process, () => ({ sent: new Map(), polled: new Map(), assigned: new Set() }))
    if (one.f === 'assign') {
      memory.assigned = one.keys
      for (const map of [memory.sent, memory.polled]) for (const key of map.keys()) if (!one.keys.has(key)) map.delete(key)
      // The final phase starts again from offset 0, also for keys that the process already holds.
      if (one.operation.invoke.final) memory.polled.clear()
    } else if (one.f === 'send') {
      const { entry } = one
      const previous = memory.sent.get(entry.log.key)
      if (previous !== undefined && entry.offset <= previous.offset)
        anomalies.add('nonmonotonic-send', () => describeSendOrder(previous, entry))
      memory.sent.set(entry.log.key, entry)
    } else for (const [key, entries] of one.lists) checkPolledList(key, entries, memory, anomalies, gaps)
  }
}

function checkPolledList(key: string, entries: readonly LogEntry[], memory: ProcessMemory, anomalies: Anomalies, gaps: Gaps): void {
  const last = memory.polled.get(key)
  const [first] = entries
  if (first === undefined) {
    if (last !== undefined) last.isErased = true
    return
  }
  if (last === undefined) {
    const [start] = first.log.ordered
    if (memory.assigned.has(key) && start !== undefined && start.offset >= 0 && start.offset < first.offset) {
      gaps.add('late-first-poll', () => ({
        why: `${clientOf(first.operation)} polled from offset 0 and got offset ${first.offset} first, which skips ${describeEntry(start)}`,
        operations: [start.operation, first.operation],
      }))
    }
  } else if (indexOf(first) !== indexOf(last.entry) + 1) {
    const name = first.offset > last.entry.offset ? 'poll-skip' : 'nonmonotonic-poll'
    if (last.isErased) gaps.add(name, () => describeStep(last.entry, first, 'in a later poll, after an empty list for that key,'))
    else anomalies.add(name, () => describeStep(last.entry, first, 'in its next poll'))
  }
  let previous = first
  for (const entry of entries.slice(1)) {
    if (indexOf(entry) !== indexOf(previous) + 1) {
      const name = entry.offset > previous.offset ? 'int-poll-skip' : 'int-nonmonotonic-poll'
      anomalies.add(name, () => describeStep(previous, entry, 'next in the same reply'))
    }
    previous = entry
  }
  memory.polled.set(key, { entry: previous, isErased: false })
}

/** Explains why `to` may not follow `from` in what a client polls. */
function describeStep(from: LogEntry, to: LogEntry, when: string): Finding {
  const delta = indexOf(to) - indexOf(from)
  const skipped = delta > 1 ? from.log.ordered[indexOf(from) + 1] : undefined
  const problem =
    skipped === undefined ? 'but offsets must increase' : `which skips ${describeMessage(skipped.message)} at offset ${skipped.offset}`
  return {
    why: `${clientOf(to.operation)} polled offset ${from.offset} of ${describeKey(from.log)} and ${when} offset ${to.offset}, ${problem}`,
    operations: [from.operation, skipped?.operation, to.operation],
    details: { key: from.log.key, values: [from.message.value, to.message.value], delta },
  }
}

export function describeSendOrder(earlier: LogEntry, later: LogEntry): Finding {
  return {
    why: `${clientOf(later.operation)}'s send to ${describeKey(later.log)} got offset ${later.offset}, although a send by ${clientOf(earlier.operation)} had got offset ${earlier.offset} before it began`,
    operations: [earlier.operation, later.operation, later.operation.outcome === 'ok' ? null : later.message.firstPoll],
    details: { key: later.log.key, values: [earlier.message.value, later.message.value], delta: indexOf(later) - indexOf(earlier) },
  }
}
