/** Generates small histories of concurrent clients of a store, and makes small edits to them. */
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { pairOperations } from '../../../src/history/operation-pairing.ts'
import type { Random } from '../../../src/protocol/random.ts'

export type Ask = Pick<HistoryEvent, 'f'> & Partial<HistoryEvent>
/** The fields in which a completion differs from its invocation. Its type is `ok` by default. */
export type Answer = Partial<HistoryEvent>

/** A store in which every operation takes effect atomically. */
export interface Store {
  /** Requests that run alone before all others. No edit touches them. */
  readonly first?: readonly Ask[]
  /** Requests that run alone after all others. */
  readonly last?: readonly Ask[]
  /** The most requests between `first` and `last`. Default 8. */
  readonly maxRequests?: number
  ask(client: string): Ask
  /** `nowMs` is on the history's clock, on which each event takes 1 ms. */
  apply(invoke: HistoryEvent, nowMs: number): Answer
  /** Returns a plausible but probably wrong answer in place of a completion, or undefined if it carries no information. */
  spoil(completion: HistoryEvent): Answer | undefined
}

interface Pending {
  readonly invoke: HistoryEvent
  /** The probability that the operation makes no progress in its client's turn. Slow operations span several others. */
  readonly slowness: number
  answer?: Answer
}

/** Some requests get no answer, and take effect later or never. As in Jepsen, their client then goes on as a new process. */
export function historyOf(store: Store, random: Random): HistoryEvent[] {
  const events: HistoryEvent[] = []
  const unknown = random.pick([0, 0.1, 0.3])
  const clients = Array.from({ length: random.between(1, 4) }, (_, at) => ({
    name: `c${at + 1}`,
    process: at,
    pending: null as Pending | null,
  }))
  let nextProcess = clients.length
  const invoke = (process: number, client: string, ask: Ask): HistoryEvent => {
    const event: HistoryEvent = { process, client, type: 'invoke', key: null, value: null, time: 0, ...ask }
    events.push(event)
    return event
  }
  const apply = (event: HistoryEvent): Answer => store.apply(event, events.length)
  const runAlone = (asks: readonly Ask[] = []): void => {
    const process = nextProcess++
    for (const ask of asks) {
      const event = invoke(process, 'c9', ask)
      events.push({ ...event, type: 'ok', ...apply(event) })
    }
  }
  runAlone(store.first)
  const late: HistoryEvent[] = []
  for (let left = random.between(2, store.maxRequests ?? 8); left > 0 || clients.some(({ pending }) => pending !== null);) {
    if (random.chance(0.2)) for (const event of late.splice(0, 1)) apply(event)
    const client = random.pick(clients)
    const { name, process, pending } = client
    if (pending === null) {
      if (left-- > 0) client.pending = { invoke: invoke(process, name, store.ask(name)), slowness: random.pick([0, 0, 0.85]) }
    } else if (pending.answer === undefined && random.chance(unknown)) {
      if (random.chance(0.5)) apply(pending.invoke)
      else late.push(pending.invoke)
      if (random.chance(0.5)) events.push({ ...pending.invoke, type: 'info' })
      Object.assign(client, { pending: null, process: nextProcess++ })
    } else if (pending.answer === undefined) pending.answer = apply(pending.invoke)
    else if (!random.chance(pending.slowness)) {
      events.push({ ...pending.invoke, type: 'ok', ...pending.answer })
      client.pending = null
    }
  }
  runAlone(store.last)
  return withTimes(events)
}

/** Changes one operation: its answer or outcome is another, it ends earlier, it begins later, or it is missing. */
export function withOneEdit(history: readonly HistoryEvent[], store: Store, random: Random): HistoryEvent[] {
  const operations = pairOperations(history).slice(store.first?.length)
  const edited = [...history]
  const move = (from: number, to: number): unknown => edited.splice(to, 0, ...edited.splice(from, 1))
  for (const { invoke, completion, begin, end } of random.shuffle(operations)) {
    const kind = random.pick(['answer', 'answer', 'answer', 'answer', 'outcome', 'end', 'begin', 'missing'] as const)
    if (kind === 'missing') return withTimes(history.filter((event) => event !== invoke && event !== completion))
    if (completion === null || completion.type === 'info') continue
    if (kind === 'answer') {
      const answer = store.spoil(completion)
      if (answer === undefined) continue
      edited[end] = { ...completion, ...answer }
    } else if (kind === 'outcome') edited[end] = { ...invoke, type: 'fail' }
    else if (end === begin + 1) continue
    else if (kind === 'end') move(end, random.between(begin + 1, end - 1))
    else move(begin, random.between(begin + 1, end - 1))
    break
  }
  return withTimes(edited)
}

export function withTimes(events: readonly HistoryEvent[], stepNs = 1e6): HistoryEvent[] {
  return events.map((event, at) => ({ ...event, time: (at + 1) * stepNs }))
}
